import type { Duplex } from "node:stream";
import type { HostSshClient } from "./access";
import type { Dialler } from "./dialler";
import type { PerAccountShellPool } from "./shell/account-shells";
import type { SshSessionManager } from "./shell/sessions";
import type { SshConnection } from "./transport";
import { runWithDeadline } from "./deadline";

/** An established connection with its sessions and streams. */
export interface ActiveConnection {
  readonly connection: SshConnection;
  readonly sessions: SshSessionManager;
  readonly accounts: PerAccountShellPool;
  readonly dialler: Dialler;
  /**
   * The open streams to services. They are tracked so that the connection is not replaced in the middle of a
   * database call.
   */
  readonly streams: Set<Duplex>;
  /** Called when the last forwarded stream on this connection has closed. */
  whenQuiet: (() => void) | null;
}

/**
 * Returns the open SSH connection, or establishes a new one. Rejects if no usable connection is available, for example
 * because the SSH route has changed.
 */
export type ConnectionOpener = () => Promise<ActiveConnection>;

export interface SshSessionInfo {
  readonly roundTripMs: number;
  readonly account: string;
  readonly isRoot: boolean;
  readonly lacksRunuser?: true;
  readonly certifiedUntil: number | null;
}

/**
 * Opens a forwarded stream and adds it to the connection's open streams, so that the SSH connection is not replaced
 * while the stream is in use.
 */
export function openTrackedForwardedStream(
  node: string,
  getConnection: ConnectionOpener,
  ...[target, limits]: Parameters<HostSshClient["dial"]>
): Promise<Duplex> {
  return runWithDeadline(
    node,
    limits.deadlineMs,
    async () => {
      const connection = await getConnection();
      const stream = await connection.dialler.dial(target, limits.deadlineMs);
      connection.streams.add(stream);
      stream.once("close", () => {
        connection.streams.delete(stream);
        if (connection.streams.size === 0) connection.whenQuiet?.();
      });
      return stream;
    },
    // If the stream opens after the timeout, destroy it. Nobody listens for its errors, so a lost connection would
    // otherwise crash the process.
    (late) => void late.destroy(),
  );
}
