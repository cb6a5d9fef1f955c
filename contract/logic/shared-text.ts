import { escapeInvisibleChars } from "./escape-invisible";
import { redact } from "./redact";

/** The limit of a text in a record on a host, which other installations read too. */
export const maxSharedTextLength = 300;

/** Makes a text fit a record on the hosts. A second call changes nothing, so a record that was read can be written again. */
export function fitSharedText(text: string): string {
  const visible = escapeInvisibleChars(text.replaceAll("\r\n", "\n"));
  if (visible.length <= maxSharedTextLength) return visible;
  const withoutHalfPair = visible.slice(0, maxSharedTextLength - 1).replace(/\p{Surrogate}$/u, "");
  return `${withoutHalfPair}…`;
}

/** Every account on a host can read the reason for its maintenance. */
export function formatSharedReason(reason: string): string {
  return fitSharedText(redact(reason));
}
