import { ParseError } from "../probe";
import type { JsonFieldReader } from "./json";

/**
 * Calls `read` and returns null if it throws ParseError. Use it for nonessential fields, so that one bad field does not
 * fail the whole probe.
 */
export function readOptionalField<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof ParseError) return null;
    throw error;
  }
}

/**
 * Throws ParseError if the object lacks the field. Use it before reading an essential list or nullable field, which
 * would otherwise silently default to empty or null.
 */
export function requireField(what: string, object: JsonFieldReader, name: string): JsonFieldReader {
  if (!object.has(name)) throw new ParseError(`${what}: ${name}`, "");
  return object;
}
