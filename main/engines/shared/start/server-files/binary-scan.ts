import { quoteShellArgs } from "../../../../remote/ssh/quote";

/** A line of base64 holds 57 bytes. Unlike the output of `od`, the lines between two records cost almost nothing. */
const readerFunctions = String.raw`
function seek(position) {
  while (lines < int(position / 57) + 2) {
    current = following; if ((getline following) <= 0) following = ""
    if (++lines > 1 && current == "") return 0
  }
  window = current following; start = position % 57
  return current != ""
}
function byte(at,  part, char) {
  at += start; part = at % 3; char = int(at / 3) * 4 + part + 1
  return (sextet[substr(window, char, 1)] * 4 ^ (part + 1) + int(sextet[substr(window, char + 1, 1)] / 4 ^ (2 - part))) % 256
}
function bigEndian(at, count,  value) { while (count-- > 0) value = value * 256 + byte(at++); return value }
BEGIN {
  for (i = 0; i < 64; i++) sextet[substr("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", i + 1, 1)] = i
  OFMT = CONVFMT = "%.0f"
}`;

/**
 * Builds a filter that runs an awk program on a binary file. The program moves forward with `seek(position)`, which
 * returns 0 at the end, and reads the next 57 bytes with `byte(offset)` and `bigEndian(offset, count)`. It can return
 * to a position by restoring `window` and `start`.
 */
export function buildBinaryScanFilter(program: string, variables: Readonly<Record<string, number>> = {}): string {
  const assignments = Object.entries(variables).flatMap(([name, value]) => ["-v", `${name}=${value}`]);
  return `base64 | ${quoteShellArgs(["awk", ...assignments, `${readerFunctions}\n${program}`])}`;
}
