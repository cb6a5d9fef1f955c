import { sentence, type Sentence } from "../../../contract/i18n/message";

/** Returns the value of an optional metric, or a message saying that it was not reported. */
export function orNotReported<T>(value: T | null): T | Sentence {
  return value ?? sentence("probe/not-told");
}
