import { getProblemCode, getProblemText } from "../../../contract/i18n/facts";
import { createMessage, type MessageParam, type Message } from "../../../contract/i18n/message";

/**
 * The kinds of protocol error in calls to a service. Each kind has a user-facing message with the code `wire/<kind>`.
 */
export const wireProtocolErrorKinds = [
  "login-refused",
  "password-missing",
  "database-missing",
  "too-many-clients",
  "host-blocked",
  "starting-up",
  "shutting-down",
  "silent",
  "permission-denied",
  "statement-failed",
  "connection-lost",
  "garbled",
  "too-large",
  "interrupted",
  "login-unsupported",
  "kerberos-ticket-missing",
  "kerberos-keytab-refused",
  "kerberos-failed",
  "request-unknown",
  "tls-refused",
  "tls-missing",
  "takes-tls",
  "certificate-changed",
  "client-certificate-missing",
  "client-certificate-refused",
  "certificate-unreadable",
] as const;
export type WireProtocolErrorKind = (typeof wireProtocolErrorKinds)[number];

/**
 * Thrown when a call to a service fails at the level of the service's protocol. The SSH connection itself is healthy.
 */
export class ServiceProtocolError extends Error {
  readonly kind: WireProtocolErrorKind;
  readonly facts: Readonly<Record<string, MessageParam>>;

  constructor(kind: WireProtocolErrorKind, params: Readonly<Record<string, MessageParam>>, cause?: unknown) {
    super(`${kind} ${JSON.stringify(params)}`, cause === undefined ? undefined : { cause });
    this.name = "ServiceProtocolError";
    this.kind = kind;
    this.facts = params;
  }

  get sentence(): Message {
    return createMessage(`wire/${this.kind}`, this.facts);
  }
}

/** Judges the facts of a PostgreSQL error. Even a login needs a lock. The code alone also stands for a process that lacks memory. */
export function isLockTableFull(facts: Message["facts"]): boolean {
  return getProblemCode(facts) === "53200" && getProblemText(facts) === "out of shared memory";
}
