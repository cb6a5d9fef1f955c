import { createMessage, type Message } from "../../../../contract/i18n/message";

/** Returns the value of an optional metric, or a message saying that it was not reported. */
export function getValueOrNotReportedMessage<T>(value: T | null): T | Message {
  return value ?? createMessage("probe/not-told");
}
