import { createMessage, type MessageParam, type Message } from "../../contract/i18n/message";

export type StoreErrorKind =
  | "unwritable"
  | "in-use"
  | "newer"
  | "no-sqlite"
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

/**
 * Thrown when a newer version of Evenkeel wrote the file. The file must not be changed, moved or replaced by its
 * backup.
 */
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

/** A library that cannot be loaded is no fault of the file or its disk. */
export function describeDatabaseFailure(kind: "history" | "past", path: string, error: unknown): Message {
  if (error instanceof StoreError && error.kind === "no-sqlite") return error.sentence;
  const code = kind === "history" ? "store/history-unwritable" : "store/past-unwritable";
  return createMessage(code, { path, problem: (error as Error).message });
}

const lastFailures = new Map<string, string>();

/** Logs a failure of background work, unless it repeats the last one. A full disk fails every save of every poll. */
export function logStoreFailure(label: string, error: unknown): void {
  const isUnwritable = error instanceof StoreError && error.kind === "unwritable";
  const text = isUnwritable ? `not saved: ${String(error.facts["problem"])}` : String(error);
  if (lastFailures.get(label) !== text) console.error(`${label}: ${text}`);
  lastFailures.set(label, text);
}
