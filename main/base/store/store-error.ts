import { getProblemText } from "../../../contract/i18n/facts";
import { createMessage, type MessageParam, type Message } from "../../../contract/i18n/message";

export type StoreErrorKind =
  | "unreadable"
  | "unwritable"
  | "in-use"
  | "newer"
  | "upgrade-blocked"
  | "upgrade-no-space"
  | "upgrade-failed"
  | "audit-damaged"
  | "audit-unknown-record"
  | "secrets-no-desktop"
  | "secrets-unavailable"
  | "secrets-plain-text"
  | "secrets-foreign";

/** Thrown when one of Evenkeel's own files cannot be read or written. The file is unchanged. */
export class StoreError extends Error {
  constructor(
    readonly kind: StoreErrorKind,
    readonly facts: Readonly<Record<string, MessageParam>>,
  ) {
    super(`${kind} ${JSON.stringify(facts)}`);
    this.name = "StoreError";
  }
  get sentence(): Message {
    return createMessage(`store/${this.kind}`, this.facts);
  }
}

/** Thrown when a newer version of Evenkeel wrote the file. The file must not be changed, moved or repaired. */
export class NewerFormatError extends StoreError {
  constructor(
    readonly path: string,
    format: number,
    supported: number,
  ) {
    super("newer", { path, format: String(format), supported: String(supported) });
    this.message = `${path} was written by a newer version of Evenkeel (format ${format})`;
  }
}

const lastFailures = new Map<string, string>();

/** Logs a failure of background work, unless it repeats the last one. A full disk fails every save of every poll. */
export function logStoreFailure(label: string, error: unknown): void {
  const isUnwritable = error instanceof StoreError && error.kind === "unwritable";
  const text = isUnwritable ? `not saved: ${getProblemText(error.facts)}` : String(error);
  if (lastFailures.get(label) !== text) console.error(`${label}: ${text}`);
  lastFailures.set(label, text);
}
