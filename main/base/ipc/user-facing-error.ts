import type { Message } from "../../../contract/i18n/message";

/** An error, from any layer, that carries a user-facing message. */
interface UserFacingError {
  readonly sentence: Message;
}

/** Returns the user-facing message attached to an error, or null if the error has none. */
export function getUserFacingMessage(error: unknown): Message | null {
  return isUserFacingError(error) ? error.sentence : null;
}

function isUserFacingError(error: unknown): error is Error & UserFacingError {
  if (!(error instanceof Error) || !("sentence" in error)) return false;
  const userMessage = error.sentence;
  return typeof userMessage === "object" && userMessage !== null && "code" in userMessage && "facts" in userMessage;
}
