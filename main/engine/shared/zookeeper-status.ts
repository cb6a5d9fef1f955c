import { ParseError, type Probe, type Reading } from "../../probe/probe";

/**
 * A ZooKeeper server as seen from the host of a server that depends on it. `out`: it reports no quorum, or nothing listens there.
 * `unreached`: no connection was established, which proves nothing about the server.
 */
export type ZooKeeperState = "serving" | "out" | "unreached" | "unknown";

/** Every poll waits this long for a server whose host is powered off. */
export const zooKeeperDeadlineMs = 2_000;

/** `srvr` is the one command that needs no entry in the whitelist. */
export function createZooKeeperProbe(address: { readonly host: string; readonly port: number }): Probe<boolean> {
  return {
    ask: { kind: "words", service: "ZooKeeper", target: { kind: "tcp", ...address }, word: "srvr" },
    parse: parseIsServing,
    deadlineMs: zooKeeperDeadlineMs,
  };
}

export function classifyZooKeeper(reading: Reading<unknown>): ZooKeeperState {
  if (reading.kind === "value") return reading.value === true ? "serving" : "out";
  const { code, facts } = reading.reason;
  // An sshd that forbids forwarding refuses too, with another text.
  const refusal = code === "ssh/dial-refused" ? String(facts["problem"]) : "";
  if (/Connection refused/.test(refusal)) return "out";
  return code === "ssh/deadline" || /No route to host|unreachable|timed out/.test(refusal) ? "unreached" : "unknown";
}

/** `Mode: follower`, or `This ZooKeeper instance is not currently serving requests`. */
function parseIsServing(text: string): boolean {
  if (/^Mode: (?:leader|follower|observer|standalone)$/m.test(text)) return true;
  if (/^Mode: read-only$|not currently serving requests/m.test(text)) return false;
  throw new ParseError("whether ZooKeeper serves", text);
}
