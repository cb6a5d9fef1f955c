// The verdict on whether a host can connect to a port, and what each verdict proves.
import { ParseError, type ConnectionTest, type GreetingProtocol, type Probe } from "../probe";

export type ConnectionTarget = ConnectionTest["targets"][number];

/**
 * `forbidden`: the testing host's sshd does not allow the attempt. `unknown`: it could not be made or timed. Neither says
 * anything about the address.
 */
const outcomes = ["connected", "refused", "no-route", "unanswered", "unresolved", "forbidden", "unknown"] as const;
export type ConnectionOutcome = (typeof outcomes)[number];

/** A refusal counts, because the host itself sends it. */
export function isHostReached(outcome: ConnectionOutcome | undefined): boolean {
  return outcome === "connected" || outcome === "refused";
}

/** The host is off, or the network or a firewall is in the way. It may still serve others. */
export function isHostCutOff(outcome: ConnectionOutcome | undefined): boolean {
  return outcome === "no-route" || outcome === "unanswered";
}

/** The address was tried, and took no connection. */
export function isPortBlocked(outcome: ConnectionOutcome | undefined): boolean {
  return outcome === "refused" || isHostCutOff(outcome);
}

/** The testing host is proved unable to connect, if only because it cannot resolve the name. */
export function cannotConnect(outcome: ConnectionOutcome | undefined): outcome is ConnectionFailure {
  return outcome === "unresolved" || isPortBlocked(outcome);
}
type ConnectionFailure = Exclude<ConnectionOutcome, "connected" | "forbidden" | "unknown">;

/** Reads the text of `strerror` or `gai_strerror` that sshd passes on, which glibc and musl word differently. */
export function parseDialProblem(problem: string): ConnectionOutcome {
  if (/connection refused/i.test(problem)) return "refused";
  if (/no route to host|(?:host|network) (?:is )?(?:unreachable|down)/i.test(problem)) return "no-route";
  if (/(?:connection|operation) timed out/i.test(problem)) return "unanswered";
  if (/service not known|name resolution|does not resolve|no address associated/i.test(problem)) return "unresolved";
  return "unknown";
}

/** Creates the probe that tests one address. */
export function createConnectionProbe(
  { host, port }: ConnectionTarget,
  protocol?: GreetingProtocol,
): Probe<ConnectionOutcome> {
  return {
    ask: { kind: "connect", targets: [{ host, port }], ...(protocol && { protocol }) },
    parse: (text) => parseConnectionOutcomes(text).get(formatHostAndPort({ host, port })) ?? "unknown",
  };
}

export function formatHostAndPort({ host, port }: ConnectionTarget): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Parses lines such as `10.0.0.7:9092 refused`, and returns the outcomes by `host:port`. */
export function parseConnectionOutcomes(text: string): ReadonlyMap<string, ConnectionOutcome> {
  const lines = text.split("\n").filter((line) => line !== "");
  return new Map(
    lines.map((line) => {
      const outcome = outcomes.find((one) => line.endsWith(` ${one}`));
      if (outcome === undefined) throw new ParseError("the connection test", line);
      return [line.slice(0, -outcome.length - 1), outcome];
    }),
  );
}
