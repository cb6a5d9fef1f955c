// Tells the user of a terminal what a command is waiting for. Commands that change something show their own progress.
import { createMessage, type MessageCode } from "../../../contract/i18n/message";
import type { RequestName } from "../../../contract/ipc/channel-names";
import type { BackendApi } from "../../base/ipc/port";
import type { CommandOutput } from "./context";

/** These requests only read, so Ctrl-C may end the command at any moment. */
const activities: Partial<Record<RequestName, MessageCode>> = {
  "status:read": "cli/waiting.servers",
  "cluster:refresh": "cli/waiting.servers",
  "log-patterns:read": "cli/waiting.servers",
  "load:read": "cli/waiting.servers",
  "drift:read": "cli/waiting.servers",
  "recovery:plan": "cli/waiting.checks",
  "preflight:run": "cli/waiting.checks",
  "host:predict": "cli/waiting.checks",
  "patch:plan": "cli/waiting.checks",
  "report:export": "cli/waiting.report",
};

/** Wraps a core so that a request that takes longer than a second has a progress line. */
export function showSlowRequests(core: BackendApi, { deps, translate }: CommandOutput): BackendApi {
  const { showProgress } = deps;
  if (showProgress === undefined) return core;
  const timers = new Set<NodeJS.Timeout>();
  const stop = (timer: NodeJS.Timeout): void => {
    clearInterval(timer);
    if (timers.delete(timer)) showProgress(null);
  };
  // The line would overwrite a prompt for a password.
  core.onEvent((name) => name === "question:raised" && timers.forEach(stop));
  return {
    ...core,
    handle: (name, argument) => {
      const activity = activities[name];
      if (activity === undefined || timers.size > 0) return core.handle(name, argument);
      let seconds = 0;
      const timer = setInterval(() => {
        seconds += 1;
        showProgress(translate(createMessage("cli/waiting", { activity, seconds })));
      }, 1_000);
      timers.add(timer);
      return core.handle(name, argument).finally(() => stop(timer));
    },
  };
}
