import { createMessage, type MessageParam, type Message } from "../../contract/i18n/message";

/** Each error kind has a message `ssh/<kind>` that gives the problem, the host and the remedy. */
export const sshErrorKinds = [
  "unresolvable",
  "unreachable",
  "connection-refused",
  "not-ssh",
  "no-common-algorithm",
  "nothing-agreed",
  "host-key-unknown",
  "host-key-changed",
  "host-key-revoked",
  "host-key-unchecked",
  "host-certificate-needed",
  "known-hosts-unusable",
  "handshake-unsafe",
  "host-certificate-refused",
  "key-unreadable",
  "key-unsupported",
  "key-needs-system-ssh",
  "ticket-needs-system-ssh",
  "setting-needs-system-ssh",
  "certificate-expired",
  "certificate-not-yet-valid",
  "certificate-not-for-users",
  "certificate-other-accounts",
  "passphrase-wrong",
  "passphrase-missing",
  "login-refused",
  "login-cancelled",
  "login-ended",
  "password-stopped",
  "password-expired",
  "account-unusable",
  "silent",
  "link-lost",
  "lost-to-peers",
  "deadline",
  "channel-refused",
  "dial-refused",
  "shell-unusable",
  "shell-floods",
  "garbled",
  "config-unreadable",
  "dropped",
  "node-busy",
  "no-room",
  "state-unwritable",
  "tool-missing",
  "withdrawn",
  "lease-lost",
  "lease-impossible",
  "way-changed",
  "too-late",
  "sudo-password-missing",
  "sudo-password-wrong",
  "sudo-not-allowed",
  "sudo-needs-terminal",
  "sudo-missing",
  "sudo-refused",
  "system-ssh-unavailable",
  "closed",
] as const;
export type SshErrorKind = (typeof sshErrorKinds)[number];

export class SshError extends Error {
  readonly kind: SshErrorKind;
  readonly node: string;
  readonly facts: Readonly<Record<string, MessageParam>>;

  constructor(kind: SshErrorKind, node: string, facts: Readonly<Record<string, MessageParam>> = {}, cause?: unknown) {
    super(`${node}: ${kind} ${JSON.stringify(facts)}`, cause === undefined ? undefined : { cause });
    this.name = "SshError";
    this.kind = kind;
    this.node = node;
    this.facts = facts;
  }

  get sentence(): Message {
    return createMessage(`ssh/${this.kind}`, { node: this.node, ...this.facts });
  }
}

/** Returns an error's text for use as the `problem` parameter of a message. The text may itself be a message code. */
export function getErrorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
