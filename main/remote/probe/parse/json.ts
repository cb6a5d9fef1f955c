import { ParseError } from "../probe";

/**
 * Typed accessors for the fields of a JSON object. A missing or mistyped field throws a ParseError that names the
 * field.
 */
export interface JsonFieldReader {
  has(name: string): boolean;
  text(name: string): string;
  textOrNull(name: string): string | null;
  /** Reads a non-negative integer, given as a number or as a decimal string (protobuf's encoding for 64-bit values). */
  count(name: string): number;
  countOrNull(name: string): number | null;
  /** Like `count`, but returns 0 for a missing field, because protobuf's JSON omits zero values. */
  countOrZero(name: string): number;
  number(name: string): number;
  /** Reads a boolean. A missing field is false, as in protobuf's JSON. */
  flag(name: string): boolean;
  object(name: string): JsonFieldReader;
  objectOrNull(name: string): JsonFieldReader | null;
  /** Reads a list of objects. A missing field is an empty list. */
  objects(name: string): readonly JsonFieldReader[];
  texts(name: string): readonly string[];
  numbers(name: string): readonly number[];
  names(): readonly string[];
  /** Returns a field's value without checking its type, or null if the field is missing. */
  untyped(name: string): unknown;
}

export function parseJsonObject(what: string, text: string): JsonFieldReader {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) throw new ParseError(what, text);
    throw error;
  }
  return toJsonObject(what, value);
}

/**
 * Formats a value for an error message. A missing field becomes an empty string, because JSON cannot represent
 * undefined.
 */
function formatValue(value: unknown): string {
  return value === undefined ? "" : JSON.stringify(value);
}

function toJsonObject(what: string, value: unknown): JsonFieldReader {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw new ParseError(what, formatValue(value));
  return new ParsedObject(what, value as Readonly<Record<string, unknown>>);
}

/**
 * Implements the typed field accessors for a JSON object. It is a class because a response can have 100,000 objects,
 * and creating closures for each would be slower than parsing.
 */
class ParsedObject implements JsonFieldReader {
  constructor(
    private readonly what: string,
    private readonly fields: Readonly<Record<string, unknown>>,
  ) {}

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  text(name: string): string {
    const found = this.textOrNull(name);
    if (found === null) throw this.wrong(name);
    return found;
  }

  textOrNull(name: string): string | null {
    const found = this.get(name);
    if (found === undefined || found === null) return null;
    if (typeof found !== "string") throw this.wrong(name);
    return found;
  }

  count(name: string): number {
    const found = this.get(name);
    const number = typeof found === "string" && /^\d+$/.test(found) ? Number(found) : found;
    if (typeof number !== "number" || !Number.isSafeInteger(number) || number < 0) throw this.wrong(name);
    return number;
  }

  countOrNull(name: string): number | null {
    return (this.get(name) ?? null) === null ? null : this.count(name);
  }

  countOrZero(name: string): number {
    return this.has(name) ? this.count(name) : 0;
  }

  number(name: string): number {
    const found = this.get(name);
    if (typeof found !== "number" || !Number.isFinite(found)) throw this.wrong(name);
    return found;
  }

  flag(name: string): boolean {
    const found = this.get(name) ?? false;
    if (typeof found !== "boolean") throw this.wrong(name);
    return found;
  }

  object(name: string): JsonFieldReader {
    return toJsonObject(`${this.what}: ${name}`, this.get(name));
  }

  objectOrNull(name: string): JsonFieldReader | null {
    return (this.get(name) ?? null) === null ? null : this.object(name);
  }

  objects(name: string): readonly JsonFieldReader[] {
    const what = `${this.what}: ${name}`;
    return this.list(name).map((entry) => toJsonObject(what, entry));
  }

  texts(name: string): readonly string[] {
    return this.list(name).map((entry) => {
      if (typeof entry !== "string") throw this.wrong(name);
      return entry;
    });
  }

  numbers(name: string): readonly number[] {
    return this.list(name).map((entry) => {
      if (typeof entry !== "number") throw this.wrong(name);
      return entry;
    });
  }

  names(): readonly string[] {
    return Object.keys(this.fields);
  }

  untyped(name: string): unknown {
    return this.get(name) ?? null;
  }

  private get(name: string): unknown {
    return Object.hasOwn(this.fields, name) ? this.fields[name] : undefined;
  }

  private wrong(name: string): ParseError {
    return new ParseError(`${this.what}: ${name}`, formatValue(this.get(name)));
  }

  private list(name: string): readonly unknown[] {
    const found = this.get(name);
    if (found === undefined || found === null) return [];
    if (!Array.isArray(found)) throw this.wrong(name);
    return found as readonly unknown[];
  }
}
