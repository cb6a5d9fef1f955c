import type { Message } from "../../../contract/i18n/message";

export type RecoveryErrorKind = "refused" | "not-found" | "journal" | "in-use";

/** Thrown when a recovery is not started, with a user-facing reason. Nothing was sent to any node. */
export class RecoveryError extends Error {
  constructor(
    readonly kind: RecoveryErrorKind,
    readonly sentence: Message,
  ) {
    super(`${kind}: ${sentence.code} ${JSON.stringify(sentence.facts)}`);
    this.name = "RecoveryError";
  }
}
