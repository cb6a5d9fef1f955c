import { getProblemText } from "../../../../contract/i18n/facts";
import type { Message } from "../../../../contract/i18n/message";
import { isHostCutOff, parseDialProblem } from "../../../remote/probe/parse/connection-outcomes";
import { ParseError, type Probe, type Reading } from "../../../remote/probe/probe";

/**
 * The state of a ZooKeeper server as seen from a host that depends on it. `out`: it has no quorum or its port is
 * closed. `unreached`: the connection timed out or had no route, so the server may still be healthy.
 */
export type ZooKeeperState = "serving" | "out" | "unreached" | "unknown";

/**
 * The timeout for querying a ZooKeeper server. It is short, because a powered-off server delays every poll by this
 * long.
 */
export const zooKeeperDeadlineMs = 2_000;

/**
 * Creates a probe that checks whether a ZooKeeper server is serving. It uses `srvr`, the only four-letter command that
 * is allowed by default.
 */
export function createZooKeeperProbe(address: { readonly host: string; readonly port: number }): Probe<boolean> {
  return {
    ask: { kind: "words", service: "ZooKeeper", target: { kind: "tcp", ...address }, word: "srvr" },
    parse: parseIsServing,
    deadlineMs: zooKeeperDeadlineMs,
  };
}

export function getZooKeeperServingState(
  reading:
    | { readonly kind: "value"; readonly value: unknown }
    | { readonly kind: "not-there" | "failed"; readonly reason: Message },
): ZooKeeperState {
  if (reading.kind === "value") return reading.value === true ? "serving" : "out";
  const { code, facts } = reading.reason;
  // SSH reports a refused connection both if the ZooKeeper port is closed and if sshd has port forwarding disabled.
  // Check the error text to tell the two apart.
  const outcome = code === "ssh/dial-refused" ? parseDialProblem(getProblemText(facts)) : "unknown";
  if (outcome === "refused") return "out";
  return code === "ssh/deadline" || isHostCutOff(outcome) ? "unreached" : "unknown";
}

/**
 * Parses a `srvr` response, which contains either a line such as `Mode: follower` or `This ZooKeeper instance is not
 * currently serving requests`.
 */
export function parseIsServing(text: string): boolean {
  if (/^Mode: (?:leader|follower|observer|standalone)$/m.test(text)) return true;
  if (/^Mode: read-only$|not currently serving requests/m.test(text)) return false;
  throw new ParseError("whether ZooKeeper serves", text);
}

/** One ZooKeeper server as seen from one host. */
export interface ZooKeeperView {
  readonly name: string;
  readonly state: ZooKeeperState;
  readonly answer: Pick<Reading<unknown>, "kind">;
}

/**
 * Returns `lost` if the ZooKeeper ensemble is confirmed to have no quorum, `unreached` if no querying host can connect
 * to a serving ZooKeeper server, and null otherwise.
 */
export function findZooKeeperOutage(views: readonly ZooKeeperView[]): "lost" | "unreached" | null {
  const known = views.filter(({ state }) => state !== "unknown");
  if (known.length === 0 || known.some(({ state }) => state === "serving")) return null;
  const countServers = (some: readonly ZooKeeperView[]): number => new Set(some.map(({ name }) => name)).size;
  const out = known.filter(({ state }) => state === "out");
  if (countServers(out) * 2 >= countServers(views)) return "lost";
  if (countServers(known) < countServers(views)) return null;
  return out.some(({ answer }) => answer.kind === "value") ? "lost" : "unreached";
}
