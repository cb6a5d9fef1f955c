// Parses INI files and exports of the Windows registry, which share their layout.
import { decodeText } from "../../../base/files/decode-text";
import type { FilePosition } from "../parse-result";
import type { ClientFile } from "./connection";

export interface Section {
  readonly name: string;
  readonly at: FilePosition;
  readonly entries: { readonly key: string; readonly value: string; readonly line: number }[];
}

/** The first section has no name and holds the lines before any heading. */
export function parseSections({ text, at }: ClientFile): readonly Section[] {
  const sections: Section[] = [{ name: "", at, entries: [] }];
  for (const [index, written] of text.split(/\r\n|[\r\n]/).entries()) {
    const [content, line] = [written.trim(), index + 1];
    const equalsAt = content.indexOf("=");
    if (content.startsWith("[") && content.endsWith("]"))
      sections.push({ name: content.slice(1, -1), at: { ...at, line }, entries: [] });
    else if (equalsAt > 0 && !content.startsWith(";"))
      sections.at(-1)?.entries.push({
        key: decodeValue(content.slice(0, equalsAt).trim()),
        value: decodeValue(content.slice(equalsAt + 1).trim()),
        line,
      });
  }
  return sections;
}

function decodeValue(text: string): string {
  if (/^dword:[\da-f]+$/i.test(text)) return String(Number.parseInt(text.slice("dword:".length), 16));
  return text.startsWith('"') && text.endsWith('"') ? text.slice(1, -1).replace(/\\(["\\])/g, "$1") : text;
}

/** Returns a function that looks up a key, and gives an empty string for a missing one. */
export function openSection(section: Section | undefined): (key: string) => string {
  return (key) => section?.entries.findLast((entry) => entry.key === key)?.value ?? "";
}

/** Decodes `%XX` escapes. The second byte of a character may be a letter, so each run of ASCII is decoded as a whole. */
export function decodePercentEscapes(text: string, { at, encoding }: ClientFile): string {
  return text.replace(/\p{ASCII}+/gu, (run) => {
    const bytes = run.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
    return /\P{ASCII}/u.test(bytes) ? decodeText(Buffer.from(bytes, "latin1"), at.file, encoding).text : bytes;
  });
}
