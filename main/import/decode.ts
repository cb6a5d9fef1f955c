import { isUtf8 } from "node:buffer";
import iconv from "iconv-lite";

export interface DecodedText {
  readonly text: string;
  readonly encoding: "UTF-8" | "UTF-16LE" | "UTF-16BE" | "GBK" | "Windows-1252";
}

/** Decodes a file in one of the encodings that spreadsheets and Windows editors save. Returns null if it is not text. */
export function decodeText(bytes: Buffer): DecodedText | null {
  const encoding = detectEncoding(bytes);
  const text = iconv.decode(bytes, encoding === "GBK" ? "gb18030" : encoding);
  return text.includes("\0") ? null : { text, encoding };
}

function detectEncoding(bytes: Buffer): DecodedText["encoding"] {
  const start = bytes.toString("hex", 0, 4);
  // Without a byte order mark, UTF-16 is recognized by the zero bytes in its ASCII characters.
  if (/^fffe|^(?!00)..00(?!00)..00/.test(start)) return "UTF-16LE";
  if (/^feff|^00(?!00)..00(?!00)../.test(start)) return "UTF-16BE";
  if (isUtf8(bytes)) return "UTF-8";
  return looksLikeGbk(bytes) ? "GBK" : "Windows-1252";
}

/**
 * Guesses whether non-UTF-8 text is GBK rather than Windows-1252. Common Chinese characters in GBK are pairs of bytes
 * of 0xA1 or above, and such pairs are rare in Western text.
 */
function looksLikeGbk(bytes: Buffer): boolean {
  let common = 0;
  let other = 0;
  for (let at = 0; at < bytes.length; at += 1) {
    const lead = bytes[at] ?? 0;
    if (lead < 0x80) continue;
    at += 1;
    if (lead >= 0xa1 && (bytes[at] ?? 0) >= 0xa1) common += 1;
    else other += 1;
  }
  return common > 2 * other;
}
