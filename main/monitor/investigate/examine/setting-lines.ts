// Reduces a configuration file of any format to its settings, without their secrets.
import { createHash } from "node:crypto";
import { XMLValidator } from "fast-xml-parser";
import { z } from "zod";
import { redact } from "../../../../contract/logic/redact";
import { mentionsSecret } from "../../../../contract/logic/secret-words";

export const settingLineSchema = z.object({
  line: z.number(),
  /** The first word, which names the setting in most formats. */
  name: z.string(),
  text: z.string(),
  /** Twelve bits of a hash of a line that is not kept whole. They show nearly every change, and cannot confirm a guess. */
  mark: z.string().optional(),
  /** Set for the line at which a file breaks its syntax. It has no text, because that may be part of a secret. */
  isMalformed: z.literal(true).optional(),
});
export type SettingLine = z.infer<typeof settingLineSchema>;

/** What holds a secret in a configuration file without naming one. */
const secretSettingPattern =
  /auth|cred|digest|salt|private|rename-command|-----BEGIN|key(?![\w.-]*(?:file|path|size))|^user \S+ |:\/\/[^/\s]*@/i;
/** A long run of letters and digits may be a key, whatever its name. */
const randomWord = /[A-Za-z0-9+_]{20,}/g;
const maxTextLength = 200;
/** Where fingerprint.sh cuts a file, whose syntax can then not be judged. */
const readLimits = { lines: 1_500, bytes: 262_144, lineBytes: 2_000 };

/**
 * Parses numbered lines. A property of Hadoop's XML becomes one setting:
 * ```
 * 87:maxmemory 100mb   # half of the host
 * 12:  <property><name>dfs.replication</name>
 * 13:    <value>3</value></property>
 * ```
 */
export function parseSettingLines(numbered: string): SettingLine[] {
  if (!/^\d+:\s*<[?!a-z]/i.test(numbered)) return listPlainLines(numbered).map(toSettingLine);
  return [...listXmlErrors(numbered), ...listXmlProperties(numbered).map(toSettingLine)];
}

function toSettingLine({ line, text }: { readonly line: number; readonly text: string }): SettingLine {
  const name = /^[^\s=:]{0,80}/.exec(text)?.[0] ?? "";
  const shown = mayHoldSecret(text) ? `${redact(name)} …` : hideRandomWords(redact(text)).slice(0, maxTextLength);
  if (shown === text) return { line, name, text };
  const mark = createHash("sha256").update(text).digest("hex").slice(0, 3);
  return { line, name: shown.startsWith(name) ? name : "", text: shown, mark };
}

/** Errs on the side of hiding, because such a line loses only its value. */
function mayHoldSecret(text: string): boolean {
  return mentionsSecret(text) || secretSettingPattern.test(text);
}

function listXmlErrors(numbered: string): SettingLine[] {
  const lines = numbered.split("\n");
  const isCut = lines.length >= readLimits.lines || Buffer.byteLength(numbered) >= readLimits.bytes;
  if (isCut || lines.some((one) => Buffer.byteLength(one) >= readLimits.lineBytes)) return [];
  // oxlint-disable-next-line typescript/no-deprecated -- the replacement is a separate package
  const verdict = XMLValidator.validate(numbered.replace(/^\d+:/gm, ""));
  if (verdict === true) return [];
  const line = Number.parseInt(lines[verdict.err.line - 1] ?? "1", 10);
  return [{ line, name: "", text: "", isMalformed: true }];
}

function hideRandomWords(text: string): string {
  return text.replace(randomWord, (word) => (/\d/.test(word) && /[a-z]/.test(word) ? "…" : word));
}

/** A value that goes on in further lines is joined to its name, so that it is hidden with it. */
function listPlainLines(numbered: string): { line: number; text: string }[] {
  const lines: { line: number; indent: number; text: string }[] = [];
  for (const [, line, indent = "", rest = ""] of numbered.matchAll(/^(\d+):([ \t]*)(.*)$/gm)) {
    const text = rest.replace(/\s#.*/, "").replace(/\s+/g, " ").trim();
    const last = lines.at(-1);
    const isInsideSecret = last !== undefined && indent.length > last.indent && mayHoldSecret(last.text);
    const isInsideBlock = last !== undefined && /-----BEGIN/.test(last.text) && !/-----END/.test(last.text);
    if (last !== undefined && (last.text.endsWith("\\") || isInsideSecret || isInsideBlock)) last.text += ` ${text}`;
    else lines.push({ line: Number(line), indent: indent.length, text });
  }
  return lines;
}

function listXmlProperties(numbered: string): { line: number; text: string }[] {
  const blank = (comment: string): string => comment.replace(/^(\d+:)?.*$/gm, "$1");
  const xml = numbered.replace(/<!--[^]*?-->/g, blank);
  return [...xml.matchAll(/<property\b[^]*?<\/property>/g)].map((property) => {
    const body = property[0].replace(/\n\d+:\s*/g, " ");
    const read = (tag: string): string => new RegExp(`<${tag}>([^<]*)`).exec(body)?.[1]?.trim() ?? "";
    const line = Number.parseInt(xml.slice(xml.lastIndexOf("\n", property.index) + 1), 10);
    return { line, text: `${read("name")}=${read("value")}` };
  });
}
