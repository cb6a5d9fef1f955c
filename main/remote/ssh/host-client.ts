import type { Message } from "../../../contract/i18n/message";
import type { HostSshClient, SshConnectionState } from "./access";
import {
  type ActiveConnection,
  type ConnectionOpener,
  type SshSessionInfo,
  openTrackedForwardedStream,
} from "./active-connection";
import { formatSshRoute } from "./config/route";
import { runWithDeadline } from "./deadline";
import { createRemoteCommandRunner, type NodeCommandDeps } from "./node-commands";
import type { PerAccountShellPool } from "./shell/account-shells";
import { buildCommandLine } from "./shell/launch";
import { SshError } from "./ssh-error";

interface HostSshClientDeps extends NodeCommandDeps {
  readonly transport: () => Message | null;
}

/** Gives access to a host's SSH connection, which is replaced whenever it is lost. */
interface ReconnectingConnection {
  readonly open: ConnectionOpener;
  readonly getState: () => SshConnectionState;
  /** Returns the open connection, or null if there is none. */
  readonly getCurrent: () => ActiveConnection | null;
  /** Returns the connection attempt that is in progress, or null if there is none. */
  readonly getOpening: () => Promise<ActiveConnection> | null;
  /** Returns true while the host is known to be off the network. */
  readonly isOffNetwork: () => boolean;
  readonly requireSessionInfo: () => SshSessionInfo;
}

/** Creates the client that sends scripts, commands and forwarded streams over one host's SSH connection. */
export function createHostSshClient(deps: HostSshClientDeps, link: ReconnectingConnection): HostSshClient {
  const commands = createRemoteCommandRunner(deps, link.requireSessionInfo);

  async function openOnRoute(route: string): Promise<ActiveConnection> {
    const connection = await link.open();
    const after = formatSshRoute(connection.connection.login);
    if (after !== route) throw new SshError("way-changed", deps.node, { before: route, after });
    return connection;
  }

  /**
   * Connects if necessary and returns the manager of the remote shells that run as other accounts through sudo. The
   * timeout covers only connecting, so it cannot expire later while the user types a sudo password.
   */
  async function openAccounts(getConnection: ConnectionOpener, deadlineMs: number): Promise<PerAccountShellPool> {
    const { accounts } = await runWithDeadline(deps.node, deadlineMs, async () => {
      if (!link.isOffNetwork()) await link.getOpening();
      return getConnection();
    });
    return accounts;
  }

  function createClient(getConnection: ConnectionOpener): HostSshClient {
    return {
      node: deps.node,
      state: link.getState,
      transport: () => {
        const how = deps.transport();
        return how === null ? null : { how, isOpen: link.getCurrent() !== null };
      },
      login: () => link.getCurrent()?.connection.login ?? null,
      by: (route) => createClient(() => openOnRoute(route)),
      ready: async () => void (await getConnection()),
      read: async (script, { runAs, ...limits }) => {
        if (runAs !== undefined)
          return (await openAccounts(getConnection, limits.deadlineMs)).read(runAs, script, limits);
        // The sessions keep the deadline themselves, so a second timer is needed only while connecting.
        if (link.getCurrent() !== null) return (await getConnection()).sessions.read(script, limits);
        return runWithDeadline(deps.node, limits.deadlineMs, async (signal) => {
          const { sessions } = await getConnection();
          signal.throwIfAborted();
          return sessions.read(script, limits);
        });
      },
      shown: (command) => buildCommandLine(command, link.requireSessionInfo()),
      run: (command, limits) => commands.run(getConnection, command, limits),
      runDurably: (id, command, limits, held) => commands.runDurably(getConnection, id, command, limits, held),
      ensureRecordSpace: () => commands.ensureRecordDirectory(getConnection),
      lease: (request) => commands.sendLeaseRequest(getConnection, request),
      reattach: (id) => commands.queryDurableCommand(getConnection, "report", id),
      withdraw: (id) => commands.queryDurableCommand(getConnection, "withdraw", id),
      cancel: (id) => commands.queryDurableCommand(getConnection, "cancel", id),
      pingRelay: async () => (await getConnection()).dialler.pingRelay(),
      dial: async (target, limits) =>
        target.kind === "socket" && target.relay !== undefined
          ? (await openAccounts(getConnection, limits.deadlineMs)).dial(target.path, target.relay, limits.deadlineMs)
          : openTrackedForwardedStream(deps.node, getConnection, target, limits),
    };
  }

  return createClient(link.open);
}
