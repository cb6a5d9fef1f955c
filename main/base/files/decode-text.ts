// Node's own TextDecoder will not do, because some releases read windows-1252 as ISO 8859-1.
import { getBOMEncoding, labelToName, TextDecoder } from "@exodus/bytes/encoding.js";

export { labelToName as findEncodingName };

export interface DecodedText {
  readonly text: string;
  readonly encoding: string;
}

export class EncodingError extends Error {
  readonly path: string;
  readonly encoding: string;

  constructor(path: string, encoding: string, options?: ErrorOptions) {
    super(`${path} is not ${encoding} text`, options);
    this.path = path;
    this.encoding = encoding;
  }
}

/**
 * Decodes what a user has saved: by its byte order mark, or else in the given encoding. Nothing is guessed or replaced,
 * because that would store wrong names. Throws `EncodingError`.
 */
export function decodeText(bytes: Uint8Array, path: string, unmarkedEncoding = "UTF-8"): DecodedText {
  const encoding = getBOMEncoding(bytes)?.toUpperCase() ?? unmarkedEncoding;
  const decoder = new TextDecoder(encoding, { fatal: true });
  let text: string;
  try {
    text = decoder.decode(bytes);
  } catch (error) {
    throw new EncodingError(path, encoding, { cause: error });
  }
  // Binary data and UTF-16 without a mark are often valid in another encoding.
  if (text.includes("\0")) throw new EncodingError(path, encoding);
  return { text, encoding };
}
