// Tries a connection with the server's own client program, and names the cause of its error.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { redact } from "../../../../contract/logic/redact";
import type { SecretQuery } from "../../../remote/probe/probe";
import type { Command } from "../../../remote/ssh/access";
import type { ConnectionResult } from "../../api/connections";
import type { PlanLookup } from "../../api/recovery";

export interface ClientRun {
  /** It prints `connected`, `failed` followed by the client's error, or `untried` followed by one of `untriedReasons`. */
  readonly command: Command;
  readonly secretInput?: SecretQuery | undefined;
  /** Set if a plan would copy the secret, and so cannot work unless it can be read. */
  readonly withoutSecret?: Message | undefined;
}

/** The scripts give their clients five seconds to connect. */
const deadlineMs = 15_000;
const maxProblemLength = 300;
const untriedReasons = ["no-client", "no-settings", "key-password", "login"] as const;

/** Errors that may pass, or that the connection being replaced may itself cause. */
const inconclusiveError =
  /timeout expired|timed out|\((?:110|115)\)|ERROR (?:2013|1040|1203|1226)|starting up|shutting down|accepting connections|in recovery mode|max_wal_senders|too many clients|max number of clients/i;

/** The wording chooses only the advice, and the first match wins. libpq reports one error for each way that it tried. */
const causePatterns = [
  ["unresolved", /could not translate host name|ERROR 2005|service not known|name resolution/i],
  ["refused", /connection refused|\(111\)/i],
  ["no-route", /no route to host|network is unreachable|\((?:101|113)\)/i],
  [
    "tls-file",
    /certificate file|private key|Invalid (?:CA|client) cert|No such file|Unable to get certificate|verify_paths/i,
  ],
  ["tls-name", /does not match host name|(?:hostname|address) mismatch|certificate validation fail|Validation of SSL/i],
  ["tls", /SSL error|SSL_connect|certificate verify failed|ERROR 2026/i],
  // Redis explains its protected mode with the word "password".
  ["access", /^DENIED/],
  ["password", /password|ERROR (?:1045|1820|1862)/i],
  ["access", /pg_hba|ERROR 1130|REPLICATION SLAVE|is locked|WAL ?sender|not permitted to log in/i],
  ["tls", /SSL|TLS|certificate/],
] as const;

/** Returns null while the lookup is due. */
export function tryWithClient(lookUp: PlanLookup, node: string, run: ClientRun): ConnectionResult | null {
  const { command, secretInput, withoutSecret } = run;
  const reading = lookUp(node, {
    ask: { kind: "run", command, ...(secretInput && { secretInput }) },
    parse: (text) => text,
    condense: redact,
    deadlineMs,
  });
  if (reading === null) return null;
  if (reading.kind === "value") return parseClientOutput(reading.value, node, command);
  return withoutSecret !== undefined && reading.reason.code === "probe/secret-missing"
    ? { kind: "failed", cause: withoutSecret }
    : { kind: "untried", cause: reading.reason };
}

/** Parses a line such as `failed psql: error: connection to server at "p2", port 5432 failed: fe_sendauth: no password supplied`. */
export function parseClientOutput(text: string, node: string, { runAs = "" }: Partial<Command> = {}): ConnectionResult {
  const [, word, rest = ""] = /^(connected|failed|untried)\b(.*)/ms.exec(text) ?? [];
  if (word === "connected") return { kind: "connected" };
  if (word === "failed") return classifyClientError(rest);
  const reason = untriedReasons.find((one) => one === rest.trim());
  if (reason !== undefined) return { kind: "untried", cause: createMessage(`connections/untried.${reason}`, { node }) };
  return { kind: "untried", cause: createMessage("connections/untried.not-run", { node, account: runAs || "root" }) };
}

export function classifyClientError(error: string): ConnectionResult {
  const attempts = error
    .replace(/^\s*psql: (?:error: )?/, "")
    .split(/connection to server (?:at|on socket) .*? failed: /);
  const problem = [...new Set(attempts.map((one) => one.replace(/\s+/g, " ").trim()))]
    .join(" ")
    .trim()
    .slice(0, maxProblemLength);
  if (inconclusiveError.test(problem))
    return { kind: "untried", cause: createMessage("connections/untried.inconclusive", { problem }) };
  const [cause = "other"] = causePatterns.find(([, pattern]) => pattern.test(problem)) ?? [];
  const isOfNetwork = cause === "unresolved" || cause === "refused" || cause === "no-route";
  return { kind: "failed", cause: createMessage(`connections/cause.${cause}`, isOfNetwork ? {} : { problem }) };
}
