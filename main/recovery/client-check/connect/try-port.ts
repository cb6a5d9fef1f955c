// Connects to a server's client port from other hosts.
import { isHostReached, isPortBlocked, type ConnectionOutcome } from "../../../remote/probe/parse/connection-outcomes";
import type { PortRecord } from "./record";
import { maxLoggedTests, type PortTarget } from "./schedule";

/** Without a port, it connects to the host's SSH port. */
export type Connect = (from: string, target: PortTarget, port?: number) => Promise<ConnectionOutcome>;

/** Every testing host reaches the server's host, but not its port. */
export interface ClosedPort {
  readonly kind: "closed";
  readonly host: string;
  readonly testers: readonly string[];
  readonly isRefused: boolean;
}

export type PortTrial =
  | ClosedPort
  | { readonly kind: "open"; readonly testers: readonly string[] }
  /** `never-open`: the port may be closed to these hosts on purpose. */
  | { readonly kind: "never-open" | "unknown" };

export async function tryPort(connect: Connect, target: PortTarget, record: PortRecord): Promise<PortTrial> {
  const { testers, port, host } = target;
  const [first, ...others] = testers;
  if (first === undefined) return { kind: "unknown" };
  const outcomes = [await connect(first, target, port)];
  if (outcomes[0] !== "connected")
    outcomes.push(...(await Promise.all(others.map((one) => connect(one, target, port)))));

  const connected = testers.filter((_, at) => outcomes[at] === "connected");
  if (connected.length > 0) return { kind: "open", testers: connected };
  if (!target.isForMembers && !testers.some((one) => record.openTo.includes(one))) return { kind: "never-open" };
  if (!outcomes.every(isPortBlocked)) return { kind: "unknown" };

  const closed = { kind: "closed", host, testers, isRefused: outcomes.includes("refused") } as const;
  if (closed.isRefused || record.closedAtMs !== undefined) return closed;
  // A partition between the members says nothing about clients.
  return isHostReached(await connect(first, target)) ? closed : { kind: "unknown" };
}

export function recordTrial(record: PortRecord, target: PortTarget, trial: PortTrial, nowMs: number): PortRecord {
  const { openTo, loggedAtMs } = record;
  switch (trial.kind) {
    case "open":
      return {
        openTo: [...new Set([...openTo, ...trial.testers])],
        loggedAtMs: target.isTestLogged === true ? [...loggedAtMs, nowMs].slice(-maxLoggedTests) : [],
      };
    case "closed":
      return { openTo, loggedAtMs, closedAtMs: record.closedAtMs ?? nowMs };
    case "never-open":
      return { openTo, loggedAtMs, triedAtMs: nowMs };
    case "unknown":
      return { openTo, loggedAtMs };
  }
}
