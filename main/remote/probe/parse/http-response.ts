import { ParseError } from "../probe";

export interface HttpProbeResponse {
  readonly status: number;
  readonly body: string;
}

/**
 * Parses the text of an HTTP probe response: the status line, an empty line and the body.
 * ```
 * HTTP/1.1 200 OK
 *
 * {"health":"true"}
 * ```
 */
export function parseHttpResponse(what: string, text: string): HttpProbeResponse {
  const found = /^HTTP\/1\.\d (\d{3})[^\n]*\n\n/.exec(text);
  if (found?.[1] === undefined) throw new ParseError(what, text);
  return { status: Number(found[1]), body: text.slice(found[0].length) };
}
