import type { Duplex } from "node:stream";
import type { NodeAccess } from "./access";
import type { RunAsShellManager } from "./shell/account-shells";
import type { SshSessionManager } from "./shell/sessions";
import type { SshConnection } from "./transport";
import { runWithDeadline } from "./deadline";

/** An established connection with its sessions and streams. */
export interface ActiveConnection {
  readonly connection: SshConnection;
  readonly sessions: SshSessionManager;
  readonly accounts: RunAsShellManager;
  /** The open forwarded streams. They may be carrying calls that change the cluster. */
  readonly streams: Set<Duplex>;
  /** Called when the last forwarded stream on this connection has closed. */
  whenQuiet: (() => void) | null;
}

/** Returns the open connection, or establishes one. Rejects if the connection must not be used. */
export type ConnectionOpener = () => Promise<ActiveConnection>;

export interface SessionInfo {
  readonly roundTripMs: number;
  readonly account: string;
  readonly isRoot: boolean;
  readonly certifiedUntil: number | null;
}

/**
 * Opens a forwarded stream and adds it to the connection's open streams, so that the SSH connection is not replaced
 * while the stream is in use.
 */
export function openTrackedStream(
  node: string,
  getConnection: ConnectionOpener,
  ...[target, limits]: Parameters<NodeAccess["dial"]>
): Promise<Duplex> {
  return runWithDeadline(
    node,
    limits.deadlineMs,
    async () => {
      const made = await getConnection();
      const stream = await made.connection.dial(target, limits.deadlineMs);
      made.streams.add(stream);
      stream.once("close", () => {
        made.streams.delete(stream);
        if (made.streams.size === 0) made.whenQuiet?.();
      });
      return stream;
    },
    // Destroy a stream that opens after the timeout. It has no error listener, so a lost connection would
    // crash the process.
    (late) => void late.destroy(),
  );
}
