import { ParseError, type ConnectionTest } from "../probe";

const outcomes = ["connected", "refused", "no-route", "unresolved", "unanswered", "unknown"] as const;
/** `unknown` means that the attempt says nothing about the address, for example because sshd forbids forwarding. */
export type ConnectionOutcome = (typeof outcomes)[number];

export function formatHostAndPort({ host, port }: ConnectionTest["targets"][number]): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Returns the outcomes by `host:port`. */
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
