import { ParseError } from "../probe";

/** Typed accessors for one row of a SQL result. All values arrive as the server's text. */
export interface SqlRow {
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

type Columns = Readonly<Record<string, string | null>>;

/**
 * Parses a SQL result encoded as `[{"column":"text",…},…]`. Throws ParseError for any other input; `what` names
 * the query in the error.
 */
export function parseSqlRows(what: string, text: string): readonly SqlRow[] {
  const rows = parseJson(what, text);
  if (!Array.isArray(rows) || !rows.every(isColumns)) throw new ParseError(what, text);
  return rows.map((columns) => createRow(what, columns));
}

/** A schema library would copy every row, which took a tenth of the CPU time of a MySQL poll. */
function isColumns(row: unknown): row is Columns {
  if (typeof row !== "object" || row === null || Array.isArray(row)) return false;
  return Object.values(row).every((value) => value === null || typeof value === "string");
}

function parseJson(what: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) throw new ParseError(what, text);
    throw error;
  }
}

function createRow(what: string, columns: Columns): SqlRow {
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
