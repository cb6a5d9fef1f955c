import { isDeepStrictEqual } from "node:util";
import { formatMessage } from "../../../contract/i18n/format-message";
import { type Message, createMessage } from "../../../contract/i18n/message";
import type { Preferences } from "../../../contract/model/preferences";
import type { ServerLink } from "../../../contract/model/ssh/server";
import { catalogues } from "../../catalogue";
import { type IpcRequestHandlers, dispatchRequest } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { BackendApi, CoreDeps, CoreListener } from "../../base/ipc/port";
import { createAttachedCore, unwrapReply } from "./attached-core";
import type { ServerAddress } from "../attach/open-stream";
import { describeAttachError } from "../attach/server-session";

const retryMs = { unreachable: 2_000, refused: 15_000 };
const alarmAfterMs = 30_000;

/** These belong to the server. Quiet hours are among them because they also hold its channels' alerts. */
export function pickSharedPreferences(preferences: Preferences) {
  const {
    readOnly,
    readOnlyEnvironments,
    readOnlyClusters,
    cycleSeconds,
    automaticOff,
    debugLog,
    quietHours,
    thresholds,
  } = preferences;
  return {
    readOnly,
    readOnlyEnvironments,
    readOnlyClusters,
    cycleSeconds,
    automaticOff,
    debugLog,
    quietHours,
    thresholds,
  };
}

/** Keeps a window attached: it reconnects, reports the link's state, and keeps the user's own preferences local. */
export function attachWindow(deps: CoreDeps, address: ServerAddress, emit: CoreListener): Omit<BackendApi, "onEvent"> {
  const { server } = address;
  const core = createAttachedCore(deps, address);
  let link: ServerLink = { server, identity: null, problem: null };
  let shared = pickSharedPreferences(core.preferences.read());
  let retry: NodeJS.Timeout | undefined;
  let alarm: NodeJS.Timeout | undefined;
  let isClosed = false;
  const mergePreferences = (): Preferences => ({ ...core.preferences.read(), ...shared });

  function raiseAlarm(): void {
    const { language, notifies } = core.preferences.read();
    const body = formatMessage(
      catalogues[language],
      language,
      link.problem ?? createMessage("attach/link-lost", { server }),
    );
    if (notifies !== false) emit("alarm:raised", { clusterId: "", kind: "critical", title: server, body });
  }

  function setLink(identity: ServerLink["identity"], problem: Message | null): void {
    link = { server, identity, problem };
    emit("server:changed", link);
    emit("core:state", { state: identity === null ? "stopped" : "running" });
  }

  function noteLoss(problem: Message, afterMs: number): void {
    if (isClosed) return;
    setLink(null, problem);
    alarm ??= setTimeout(raiseAlarm, alarmAfterMs);
    retry = setTimeout(() => void connect(), afterMs);
  }

  function noteServerPreferences(preferences: Preferences): void {
    shared = pickSharedPreferences(preferences);
    emit("preferences:changed", mergePreferences());
  }

  async function connect(): Promise<void> {
    try {
      const { person, role } = await core.connect();
      if (isClosed) return;
      clearTimeout(alarm);
      alarm = undefined;
      setLink({ person, role }, null);
    } catch (error) {
      return noteLoss(
        describeAttachError(error),
        retryMs[error instanceof RequestError && error.kind === "refused" ? "refused" : "unreachable"],
      );
    }
    const reply = await core.handle("preferences:read", undefined);
    if (reply.ok) noteServerPreferences(reply.value);
  }

  core.onEvent((name, payload) => {
    if (name === "preferences:changed") noteServerPreferences(payload as Preferences);
    else if (name === "core:state") {
      if (link.identity !== null) noteLoss(createMessage("attach/link-lost", { server }), retryMs.unreachable);
    } else if (name !== "alarm:raised" || core.preferences.read().notifies !== false) emit(name, payload);
  });
  const local: Partial<IpcRequestHandlers> = {
    "server:read": () => Promise.resolve(link),
    "preferences:read": () => Promise.resolve(mergePreferences()),
    "preferences:write": async (preferences) => {
      if (!isDeepStrictEqual(pickSharedPreferences(preferences), shared)) {
        const theirs = unwrapReply(await core.handle("preferences:read", undefined));
        unwrapReply(await core.handle("preferences:write", { ...theirs, ...pickSharedPreferences(preferences) }));
      }
      await core.preferences.write({ ...preferences, ...pickSharedPreferences(core.preferences.read()) });
      noteServerPreferences(preferences);
      return preferences;
    },
  };
  void connect();
  return {
    handle: (name, argument) =>
      name in local ? dispatchRequest(local as IpcRequestHandlers, name, argument) : core.handle(name, argument),
    power: (state) => core.power(state),
    close: () => {
      isClosed = true;
      [retry, alarm].forEach(clearTimeout);
      return core.close();
    },
  };
}
