import { ParseError } from "../probe";
import type { JsonObject } from "./json";

/** Reads a field that no verdict depends on. If this server omits it or reports something unusable, only that metric is missing. */
export function readOptional<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof ParseError) return null;
    throw error;
  }
}

/** For a list or nullable field that a verdict depends on, whose absence would otherwise be read as "none". */
export function requireField(what: string, object: JsonObject, name: string): JsonObject {
  if (!object.has(name)) throw new ParseError(`${what}: ${name}`, "");
  return object;
}
