import type { Message } from "../../../contract/i18n/message";

export type RequestErrorKind = "not-found" | "refused" | "unavailable";

/** Thrown for a valid request that cannot be fulfilled. */
export class RequestError extends Error {
  readonly kind: RequestErrorKind;
  readonly sentence: Message;
  constructor(kind: RequestErrorKind, reason: Message) {
    super(`${kind}: ${reason.code} ${JSON.stringify(reason.facts)}`);
    this.name = "RequestError";
    this.kind = kind;
    this.sentence = reason;
  }
}
