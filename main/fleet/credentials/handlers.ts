import { createMessage } from "../../../contract/i18n/message";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import { updateSshLoginSettings, diffSshLoginSettings } from "../inventory/logins";
import type { Services } from "../../services";
import type { ConnectionsAndCredentials } from "./connections";
import type { SharedHandlerFunctions } from "../inventory/request-helpers";

type RequestName =
  | "host-key:read"
  | "host-key:replace"
  | "logins:read"
  | "logins:change"
  | "logins:stopped"
  | "logins:ask-again"
  | "secrets:read"
  | "secrets:forget"
  | "question:list"
  | "question:answer";

/** Creates the handlers for logins, host keys, saved secrets and prompts. */
export function createCredentialHandlers(
  deps: Services & ConnectionsAndCredentials,
  { getCluster, note, refuseWhileRecovering }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  return {
    "host-key:read": ({ login }) => deps.hostKeys.read(login),
    "host-key:replace": (replacement) => deps.hostKeys.replace(replacement),
    "logins:read": ({ clusterId }) => Promise.resolve(getCluster(clusterId).nodes),
    "logins:change": async ({ clusterId, ...loginRequest }) => {
      const cluster = getCluster(clusterId);
      const changed = await updateSshLoginSettings(deps.inventory, cluster, loginRequest, () => {
        refuseWhileRecovering("request/login-recovering");
        for (const { node, login } of cluster.nodes.filter((one) => loginRequest.nodes.includes(one.node)))
          note(cluster.name, node, diffSshLoginSettings(login, loginRequest.change));
      });
      deps.fleet.syncLogins();
      // Start a poll with the new logins, but do not wait for it. Its result reaches the UI later as an event.
      if (deps.core.watch) for (const one of changed) deps.monitor.refreshSoon(one.clusterId);
      return Promise.resolve(getCluster(clusterId).nodes);
    },
    "logins:stopped": () => Promise.resolve([...deps.secrets.stopped()]),
    "logins:ask-again": () => {
      deps.secrets.askAgain();
      deps.passwords.askAgain();
      return Promise.resolve();
    },
    "secrets:read": () => deps.vault.read(),
    "secrets:forget": async ({ name }) => {
      await deps.vault.forget(name);
      return deps.vault.read();
    },
    "question:list": () => Promise.resolve([...deps.prompts.open()]),
    "question:answer": ({ questionId, answer }) =>
      deps.prompts.answer(questionId, answer)
        ? Promise.resolve()
        : Promise.reject(new RequestError("not-found", createMessage("request/question-gone"))),
  };
}
