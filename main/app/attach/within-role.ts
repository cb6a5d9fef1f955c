// The one way from a caller with a role to the core.
import { userInfo } from "node:os";
import type { RequestInput, RequestName, RequestReply } from "../../../contract/ipc/channels";
import type { AlertChannelStatus } from "../../../contract/model/alerts";
import type { RequestCaller } from "../../base/ipc/caller";
import { type ControlAnswer, type ControlRequest, createFailure } from "../../base/ipc/control-protocol";
import type { BackendApi } from "../../base/ipc/port";
import { findRoleRefusal, hideChannelSecrets } from "./roles";
import { serveRequest } from "./serve-request";

export async function serveWithinRole(
  deps: Parameters<typeof serveRequest>[0],
  caller: Omit<RequestCaller, "files">,
  name: RequestName,
  request: Pick<ControlRequest, "argument" | "file">,
): Promise<ControlAnswer> {
  const refusal = findRoleRefusal(caller, name, request.argument);
  if (refusal !== null) return { reply: createFailure("refused", refusal) };
  const served = await serveRequest(deps, caller, name, request);
  if (name !== "alerts:list" || caller.role === "admin" || !served.reply.ok) return served;
  return { reply: { ok: true, value: (served.reply.value as AlertChannelStatus[]).map(hideChannelSecrets) } };
}

/** Makes a core of this process answer as it would answer an attached viewer. Its events are unfiltered, so none is passed on. */
export function restrictToViewer(core: BackendApi, directory: string): BackendApi {
  const viewer = { person: userInfo().username, role: "view", notify: null } as const;
  return {
    handle: async <N extends RequestName>(name: N, argument: RequestInput<N>) =>
      (await serveWithinRole({ core, directory }, viewer, name, { argument })).reply as RequestReply<N>,
    onEvent: () => () => undefined,
    power: (state) => core.power(state),
    close: () => core.close(),
  };
}
