import { z } from "zod";
import { ParseError } from "../probe";

/** Typed accessors for one row of a PostgreSQL result. All values arrive in PostgreSQL's text format. */
export interface PostgresRow {
  text(column: string): string;
  textOrNull(column: string): string | null;
  number(column: string): number;
  numberOrNull(column: string): number | null;
  /** Reads a boolean column, which PostgreSQL returns as `t` or `f`. */
  flag(column: string): boolean;
  /**
   * Returns true if the result has this column. Older test recordings lack columns that were added to a query later.
   */
  has(column: string): boolean;
}

const rowsSchema = z.array(z.record(z.string(), z.string().nullable()));

/**
 * Parses a PostgreSQL result encoded as `[{"column":"text",…},…]`. Throws ParseError for any other input; `what` names
 * the query in the error.
 */
export function parsePostgresRows(what: string, text: string): readonly PostgresRow[] {
  const rows = rowsSchema.safeParse(parseJson(what, text));
  if (!rows.success) throw new ParseError(what, text);
  return rows.data.map((columns) => createRow(what, columns));
}

function parseJson(what: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) throw new ParseError(what, text);
    throw error;
  }
}

function createRow(what: string, columns: Readonly<Record<string, string | null>>): PostgresRow {
  const textOrNull = (column: string): string | null => {
    if (!Object.hasOwn(columns, column)) throw new ParseError(`${what}: no column ${column}`, JSON.stringify(columns));
    return columns[column] ?? null;
  };
  const text = (column: string): string => {
    const value = textOrNull(column);
    if (value === null) throw new ParseError(`${what}: ${column} is null`, JSON.stringify(columns));
    return value;
  };
  const parseNumber = (column: string, value: string): number => {
    if (!/^-?\d+(\.\d+)?$/.test(value)) throw new ParseError(`${what}: ${column} is no number`, value);
    return Number(value);
  };
  return {
    text,
    textOrNull,
    has: (column) => Object.hasOwn(columns, column),
    number: (column) => parseNumber(column, text(column)),
    numberOrNull: (column) => {
      const value = textOrNull(column);
      return value === null ? null : parseNumber(column, value);
    },
    flag: (column) => {
      const value = text(column);
      if (value !== "t" && value !== "f") throw new ParseError(`${what}: ${column} is neither t nor f`, value);
      return value === "t";
    },
  };
}
