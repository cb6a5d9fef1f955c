/** Parses a URL. Returns null if the text is not a valid URL. */
export function tryParseUrl(text: string): URL | null {
  try {
    return new URL(text);
  } catch {
    return null;
  }
}
