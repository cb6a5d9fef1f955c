import { ParseError } from "../probe";

/** Splits text into lines and each line into words, skipping empty lines. */
export function splitLinesIntoWords(text: string): readonly (readonly string[])[] {
  return text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "")
    .map((line) => line.split(/\s+/));
}

/** Parses a non-negative integer. Throws ParseError if the text is invalid; `what` names the value in the error. */
export function parseNonNegativeInt(what: string, text: string | undefined): number {
  if (text === undefined || !/^\d+$/.test(text)) throw new ParseError(what, text ?? "");
  return Number(text);
}

/** Parses a decimal number. Throws ParseError if the text is invalid; `what` names the value in the error. */
export function parseDecimal(what: string, text: string | undefined): number {
  if (text === undefined || !/^-?\d+(\.\d+)?$/.test(text)) throw new ParseError(what, text ?? "");
  return Number(text);
}

/** Parses `name=value` lines. If a name is repeated, the last value wins. */
export function parseKeyValueLines(text: string): ReadonlyMap<string, string> {
  return new Map(
    text.split("\n").flatMap((line) => {
      const at = line.indexOf("=");
      return at < 1 ? [] : [[line.slice(0, at).trim(), line.slice(at + 1).trim()] as const];
    }),
  );
}
