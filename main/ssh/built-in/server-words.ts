import { visible } from "../../../contract/logic/visible";

/** The maximum length of the pre-login banner. It fits any legal notice but limits a flood of text. */
const mostCharacters = 16_384;

/**
 * Collects the server's pre-login banner, truncated and with control characters escaped. The text is only displayed,
 * never parsed.
 */
export function createServerWords(): { note(text: string): void; said(): string } {
  let words = "";
  return {
    note: (text) => {
      words = (words + text.slice(0, mostCharacters)).slice(0, mostCharacters);
    },
    said: () => visible(words.replaceAll("\r\n", "\n").trim()).slice(0, mostCharacters),
  };
}
