import { sentence, type Sentence } from "../../../contract/i18n/message";

/** The value of a metric whose field is optional, or the reason why it is missing. */
export function orNotReported<T>(value: T | null): T | Sentence {
  return value ?? sentence("probe/not-told");
}
