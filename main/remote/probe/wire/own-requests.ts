// Counts what Evenkeel sends to each server, so that it can be left out of the server's own counters.
import type { ProbeQuery } from "../probe";
import { ServiceProtocolError } from "../wire-error";

interface OwnCounts {
  readonly ownRequests: number;
  readonly ownFailures: number;
}

export interface OwnRequestCounter {
  /** Counts the call once the server has answered it, and passes its outcome on. */
  track(node: string, call: ProbeQuery, response: Promise<string>): Promise<string>;
  /** Returns the totals for the server that the call goes to. Undefined for protocols whose servers count by method. */
  count(this: void, node: string, call: ProbeQuery): OwnCounts | undefined;
}

export function createOwnRequestCounter(): OwnRequestCounter {
  const counts = new Map<string, OwnCounts>();
  return {
    track: (node, call, response) => {
      const server = identifyServer(node, call);
      if (server === null) return response;
      const add = (failures: number): void => {
        const { ownRequests = 0, ownFailures = 0 } = counts.get(server) ?? {};
        counts.set(server, { ownRequests: ownRequests + countRequests(call), ownFailures: ownFailures + failures });
      };
      return response.then(
        (text) => {
          add(call.kind === "redis" && text.startsWith('{"error":') ? 1 : 0);
          return text;
        },
        (error: unknown) => {
          if (error instanceof ServiceProtocolError && ["statement-failed", "permission-denied"].includes(error.kind))
            add(1);
          throw error;
        },
      );
    },
    count: (node, call) => counts.get(identifyServer(node, call) ?? ""),
  };
}

function identifyServer(node: string, call: ProbeQuery): string | null {
  if (call.kind !== "postgres" && call.kind !== "mysql" && call.kind !== "redis") return null;
  const { target } = call.login;
  return `${node} ${target.kind === "tcp" ? `${target.host}:${target.port}` : target.path}`;
}

/** PostgreSQL counts a login as a transaction, and so is the setting of a new session's timeout. */
function countRequests(call: ProbeQuery): number {
  if (call.kind === "mysql") return 1 + (call.prelude?.length ?? 0);
  if (call.kind !== "postgres" || !call.endsSession) return 1;
  return call.isRoutine || call.serverTimeoutMs !== undefined ? 3 : 2;
}
