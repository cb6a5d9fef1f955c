import { ParseError } from "../probe";
import type { JsonObject } from "./json";

/**
 * Reads a field that no health check depends on. Returns null if the field is missing or invalid, so that only that
 * metric is lost.
 */
export function readOptional<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof ParseError) return null;
    throw error;
  }
}

/**
 * Throws if a field is missing. Use it for a list or nullable field that a health check depends on, where a missing
 * field would otherwise be read as "none".
 */
export function requireField(what: string, object: JsonObject, name: string): JsonObject {
  if (!object.has(name)) throw new ParseError(`${what}: ${name}`, "");
  return object;
}
