import { ParseError } from "../probe";
import { parseNonNegativeInt } from "./key-values";

/**
 * Parses the output of `df -Pk PATH` and returns the bytes available to an unprivileged user.
 * ```
 * Filesystem     1024-blocks     Used Available Capacity Mounted on
 * /dev/vda         263112772 12018700  83000000      13% /
 * ```
 */
export function parseAvailableBytes(what: string, text: string): number {
  const found = /\s\d+\s+\d+\s+(\d+)\s+\d+%\s/.exec(text);
  if (found === null) throw new ParseError(what, text);
  return parseNonNegativeInt("free space", found[1]) * 1024;
}
