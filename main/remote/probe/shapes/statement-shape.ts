import { ParseError } from "../probe";
import { modifiers, objectKinds, objectVerbs, otherVerbs, queryKeywords, queryVerbs } from "./sql-keywords";
import { tokenizeSql, valueToken, type SqlDialect, type SqlToken } from "./sql-tokens";

export const maxShapeLength = 400;
const maxTextLength = 8_192;

/**
 * Reduces a statement to its keywords, names and operators. Any text is accepted, also one whose end is cut off.
 * ```
 * select * from users where mail = 'a@b.c' and id in (1, 2)   SELECT * FROM users WHERE mail = ? AND id IN (?)
 * alter table users add note text default 'none'              ALTER TABLE users
 * ```
 */
export function reduceStatement(text: string, dialect: SqlDialect): string {
  const statements = splitStatements(tokenizeSql(text.slice(0, maxTextLength), dialect));
  const shapes = statements.map((tokens) => (isQuery(tokens) ? formatQuery(tokens) : formatVerbAndObject(tokens)));
  return shorten([...new Set(shapes)].join("; "));
}

/**
 * Creates the `condense` of a SQL probe, which replaces the statements in these columns by their shapes before the
 * response is parsed or kept. Select such a column only if `MemberConfig.readsShapes` is set.
 */
export function condenseStatements(dialect: SqlDialect, ...columns: readonly string[]): (response: string) => string {
  const reduceColumn = (column: string, value: unknown): unknown =>
    typeof value === "string" && columns.includes(column) ? reduceStatement(value, dialect) : value;
  return (response) => {
    try {
      return JSON.stringify(JSON.parse(response), reduceColumn);
    } catch (error) {
      // The parser's own message would quote the response.
      throw error instanceof SyntaxError ? new ParseError("a list of statements", "") : error;
    }
  };
}

function splitStatements(tokens: readonly SqlToken[]): readonly (readonly SqlToken[])[] {
  const statements: SqlToken[][] = [[]];
  for (const token of tokens) {
    if (token.text === ";") statements.push([]);
    else statements.at(-1)?.push(token);
  }
  return statements.filter((one) => one.length > 0);
}

function toKeyword(token: SqlToken | undefined): string {
  return token?.kind === "word" ? token.text.toUpperCase() : "";
}

function isName(token: SqlToken | undefined): boolean {
  return token?.kind === "name" || (token?.kind === "word" && !queryKeywords.has(toKeyword(token)));
}

function isQuery(tokens: readonly SqlToken[]): boolean {
  return queryVerbs.has(toKeyword(tokens.find(({ text }) => text !== "(")));
}

function formatQuery(tokens: readonly SqlToken[]): string {
  const unsigned = tokens.filter((_, at) => !isSignOfNumber(tokens, at));
  const words = unsigned.map((token, at) => {
    const before = unsigned[at - 1];
    return (needsSpace(before, token) ? " " : "") + formatToken(before, token);
  });
  return collapseLists(words.join(""));
}

function isSignOfNumber(tokens: readonly SqlToken[], at: number): boolean {
  if (tokens[at]?.text !== "-" || tokens[at + 1]?.kind !== "value") return false;
  const before = tokens[at - 1];
  return !isName(before) && before?.kind !== "value" && before?.text !== ")";
}

function formatToken(before: SqlToken | undefined, token: SqlToken): string {
  const keyword = toKeyword(token);
  if (keyword === "TRUE" || keyword === "FALSE") return valueToken.text;
  if (keyword === "NULL" && !["IS", "NOT"].includes(toKeyword(before))) return valueToken.text;
  return queryKeywords.has(keyword) ? keyword : token.text;
}

function needsSpace(before: SqlToken | undefined, { text }: SqlToken): boolean {
  if (before === undefined || ["(", "[", ".", "::", "@", "@@"].includes(before.text)) return false;
  return text === "(" ? !isName(before) : ![")", "[", "]", ",", ".", "::"].includes(text);
}

/** Gives lists of any length one shape, wherever the server has cut them off. */
function collapseLists(shape: string): string {
  return shape
    .replace(/\?(?:, \?)+/g, "?")
    .replace(/\((?:\?,? ?)?…?$/, "(?)")
    .replace(/(\((?:[^()]|\([^()]*\))*\))(?:, \1)+/g, "$1")
    .replace(/,$/, "");
}

/** Other statements take values without quotes, as in `SET app.tenant = acme`, so only known words and the object stay. */
function formatVerbAndObject(tokens: readonly SqlToken[]): string {
  const keywords = tokens.map(toKeyword);
  const [verb = ""] = keywords;
  if (!objectVerbs.has(verb) && !otherVerbs.has(verb)) return valueToken.text;
  const end = keywords.findIndex((one, at) => at > 0 && !modifiers.has(one) && !objectKinds.has(one));
  if (end < 0) return keywords.join(" ");
  const opening = keywords.slice(0, end);
  const hasObject = objectVerbs.has(verb) || opening.some((one) => objectKinds.has(one));
  return [...opening, ...(hasObject ? formatObject(tokens.slice(end)) : [])].join(" ");
}

/** `shop.orders`, or for an index `by_day ON shop.orders`. */
function formatObject(tokens: readonly SqlToken[]): readonly string[] {
  if (!isName(tokens[0])) return [];
  const length = tokens[1]?.text === "." && isName(tokens[2]) ? 3 : 1;
  const name = tokens
    .slice(0, length)
    .map(({ text }) => text)
    .join("");
  return toKeyword(tokens[length]) === "ON" ? [name, "ON", ...formatObject(tokens.slice(length + 1))] : [name];
}

/** A long list of columns goes first, because the tables and conditions after it say more. */
function shorten(shape: string): string {
  if (shape.length <= maxShapeLength) return shape;
  const short = shape.replace(/^SELECT .*? FROM /, "SELECT … FROM ");
  return short.length <= maxShapeLength ? short : `${short.slice(0, maxShapeLength - 1)}…`;
}
