import { sentence } from "../../../../contract/i18n/message";
import type { Effect, Step } from "../../engine";
import { toolCommand } from "../../shared/control/container";
import { processSteps } from "../../shared/member-process";
import { controlOf } from "../../shared/service-control";
import type { Server } from "../snapshot";
import { holds } from "./judges";

export const serverSteps = processSteps("zookeeper", holds);

/**
 * Returns the name of the directory that preserves a server's old data until an operator deletes it. The name includes
 * the last epoch.
 */
export function keptDirectory(server: Server): string {
  const epoch = server.disk.kind === "value" ? (server.disk.value.currentEpoch ?? 0) : 0;
  const pid =
    server.liveness.kind === "value" && server.liveness.value.kind === "running" ? server.liveness.value.pid : 0;
  return `version-2.kept-epoch-${epoch}-${pid}`;
}

/** Renames the `version-2` directories in place. No data is deleted. */
export function keepDataAside(server: Server): Step {
  const { member, node, site } = server;
  const { dataDirectory, dataLogDirectory, account } = site.settings;
  const kept = keptDirectory(server);
  const directories = [...new Set([dataDirectory, dataLogDirectory].filter((one) => one !== ""))];
  const move = (from: string, to: string): Effect => {
    const script = `for one in "$@"; do [ ! -e "$one/${to}" ] && mv "$one/${from}" "$one/${to}" || exit 1; done`;
    const argv = ["/bin/sh", "-c", script, "sh", ...directories] as const;
    return { kind: "run", command: toolCommand(controlOf(site.settings.control), account, argv, "stopped") };
  };
  return {
    title: sentence("zookeeper/step.keepAside", { member, kept }),
    node,
    effect: move("version-2", kept),
    changes: true,
    deadlineMs: 30_000,
    preconditions: [holds.stopped(member), holds.majorityWithout(member)],
    postconditions: [holds.emptied(member)],
    undo: {
      kind: "by",
      title: sentence("zookeeper/step.putBack", { member, kept }),
      node,
      effect: move(kept, "version-2"),
      deadlineMs: 30_000,
      preconditions: [holds.stopped(member), holds.emptied(member)],
      postconditions: [holds.hasData(member)],
    },
  };
}
