// The open terminals of this process. They are never served to an attached client.
import { randomUUID } from "node:crypto";
import { createMessage } from "../../../contract/i18n/message";
import type { RequestInput, RequestOutput } from "../../../contract/ipc/channels";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { SeparateConnections } from "../../remote/ssh/pool";
import { formatSshRoute } from "../../remote/ssh/config/route";
import { openRemoteTerminal, type RemoteTerminal } from "../../remote/ssh/terminal/terminal";
import { findOwnLogin, findWorkingPassword, type OwnLoginDeps } from "./own-login";

type ClusterRequest = "terminal:locate" | "terminal:record";
type SessionRequest = Exclude<Extract<keyof IpcRequestHandlers, `terminal:${string}`>, ClusterRequest>;

/** Sends a request to the core that polls the cluster, and rejects if that refuses. */
export type AskCore = <N extends ClusterRequest>(name: N, argument: RequestInput<N>) => Promise<RequestOutput<N>>;

/** Closing the connection pool ends all terminals. */
export function createTerminalHandlers(
  deps: OwnLoginDeps & SeparateConnections,
  ask: AskCore,
): Pick<IpcRequestHandlers, SessionRequest> {
  const terminals = new Map<string, RemoteTerminal>();

  return {
    "terminal:open": async ({ size, ...request }) => {
      const { clusterId } = request;
      const target = await ask("terminal:locate", request);
      const { heading, launch } = target;
      const password =
        launch?.password && (await findWorkingPassword(deps, clusterId, heading.node, launch.password.login));
      const connection = await deps.connectAlone(heading.node, await findOwnLogin(deps, clusterId, target));
      const terminal = await openRemoteTerminal(connection, size, launch && { launch, password: password ?? null });
      try {
        await ask("terminal:record", { clusterId, member: heading.member, client: heading.client });
      } catch (error) {
        terminal.close();
        throw error;
      }
      const terminalId = randomUUID();
      terminals.set(terminalId, terminal);
      return { terminalId, route: formatSshRoute(connection.login), heading };
    },
    "terminal:read": async ({ terminalId }) => {
      const terminal = terminals.get(terminalId);
      if (terminal === undefined) throw new RequestError("not-found", createMessage("terminal/gone"));
      const next = await terminal.read();
      if (typeof next === "string") return { kind: "output", text: next };
      terminals.delete(terminalId);
      return { kind: "ended", exitCode: next.exitCode, problem: next.error?.sentence ?? null };
    },
    // Keys and sizes that arrive after the end are dropped, because `terminal:read` reports it.
    "terminal:write": ({ terminalId, text }) => Promise.resolve(terminals.get(terminalId)?.write(text)),
    "terminal:resize": ({ terminalId, size }) => Promise.resolve(terminals.get(terminalId)?.resize(size)),
    "terminal:close": ({ terminalId }) => {
      terminals.get(terminalId)?.close();
      terminals.delete(terminalId);
      return Promise.resolve();
    },
  };
}
