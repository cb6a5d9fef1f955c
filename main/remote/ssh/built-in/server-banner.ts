import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";

/**
 * The maximum length of the server's pre-login banner. This is enough for any legal notice, but stops a server from
 * flooding the client with text.
 */
const maxBannerLength = 16_384;

/**
 * Collects the server's pre-login banner, truncated and with control characters escaped. The text is only displayed,
 * never parsed.
 */
export function createBannerBuffer(): { note(text: string): void; said(): string } {
  let banner = "";
  return {
    note: (text) => {
      banner = (banner + text.slice(0, maxBannerLength)).slice(0, maxBannerLength);
    },
    said: () => escapeInvisibleChars(banner.replaceAll("\r\n", "\n").trim()).slice(0, maxBannerLength),
  };
}
