// Splits SQL into tokens that hold no value. Where it is not certain whether text is inside a string, the tokens end.
import { queryKeywords } from "./sql-keywords";

export type SqlDialect = "postgresql" | "mysql";

export interface SqlToken {
  /** A `name` is a quoted identifier. `cut` stands for the rest of the text, and is always last. */
  readonly kind: "word" | "name" | "symbol" | "value" | "cut";
  readonly text: string;
}

interface Scanned {
  /** Null for white space and comments. */
  readonly token: SqlToken | null;
  readonly end: number;
  readonly isString?: true;
}

export const valueToken: SqlToken = { kind: "value", text: "?" };
const cutToken: SqlToken = { kind: "cut", text: "…" };
const uncertain: Scanned = { token: cutToken, end: Infinity };

// Both servers take every character beyond ASCII for a letter.
const word = /[A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*/y;
const dollarQuote = /\$(?:[A-Za-z_\u0080-\uffff][\w\u0080-\uffff]*)?\$/y;
/** `12`, `1.5e-3`, `0xFF`, `1_000`, and the placeholders `$1`, `?` and MySQL's `...`. */
const numberOrPlaceholder = /\.?\d(?:[eE][+-]\d|[\w.])*|\$\d+|\?|\.\.\./y;
const symbol = /<=>|->>|->|::|:=|<=|>=|<>|!=|\|\||&&|<<|>>|@>|<@|@@|[-+*/%^&|~!<>=@#:.,;()[\]]/y;

const syntaxes = {
  postgresql: { blank: /[ \t\n\r\f\v]+|--[^\n\r]*/y, stringStart: /(?:[ebxn]|u&)?'/iy, nameQuote: '"' },
  // Double quotes enclose a name only with ANSI_QUOTES, and another session's mode is not known.
  mysql: {
    blank: /[ \t\n\r\f\v]+|(?:#|--(?![!-~\u0080-\uffff]))[^\n]*/y,
    stringStart: /(?:[bxn]|_\w+ ?)?['"]/iy,
    nameQuote: "`",
  },
} as const;

export function tokenizeSql(text: string, dialect: SqlDialect): readonly SqlToken[] {
  const tokens: SqlToken[] = [];
  let isAfterString = false;
  for (let at = 0; at < text.length;) {
    const { token, end, isString } = scanToken(text, at, dialect);
    at = end;
    if (token === null) continue;
    if (isAfterString && !mayFollowString(token)) return [...tokens, cutToken];
    tokens.push(token);
    isAfterString = isString === true;
  }
  return tokens;
}

/** A name after a string is probably the rest of a value whose quote was not escaped, as in `'O'Brien'`. */
function mayFollowString({ kind, text }: SqlToken): boolean {
  return kind === "word" ? queryKeywords.has(text.toUpperCase()) : kind !== "name";
}

function scanToken(text: string, at: number, dialect: SqlDialect): Scanned {
  const syntax = syntaxes[dialect];
  const match = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = at;
    return pattern.exec(text)?.[0];
  };
  const blank = match(syntax.blank);
  if (blank !== undefined) return { token: null, end: at + blank.length };
  if (text.startsWith("/*", at)) return dialect === "mysql" ? scanMysqlComment(text, at) : scanNestedComment(text, at);
  const opening = match(syntax.stringStart);
  if (opening !== undefined) return scanString(text, at + opening.length - 1);
  const tag = match(dollarQuote);
  if (tag !== undefined) return dialect === "mysql" ? uncertain : scanDollarString(text, at, tag);
  if (text[at] === syntax.nameQuote) return scanName(text, at);
  const number = match(numberOrPlaceholder);
  if (number !== undefined) return { token: valueToken, end: at + number.length };
  const sign = match(symbol);
  if (sign !== undefined) return { token: { kind: "symbol", text: sign }, end: at + sign.length };
  const letters = match(word);
  // Typographic quotes make a word of what was meant as a string.
  if (letters === undefined || /[^\p{L}\p{M}\p{N}_$]/u.test(letters)) return uncertain;
  return { token: { kind: "word", text: letters }, end: at + letters.length };
}

/** Returns the position after the quote that closes the one at `start`. A doubled quote stands for itself. */
function findQuotedEnd(text: string, start: number): number | null {
  const quote = text.charAt(start);
  for (let at = text.indexOf(quote, start + 1); at >= 0; at = text.indexOf(quote, at + 2)) {
    // Whether a backslash escapes the quote depends on the session's settings and character set.
    if (text[at - 1] === "\\") return null;
    if (text[at + 1] !== quote) return at + 1;
  }
  return null;
}

function scanString(text: string, at: number): Scanned {
  const end = findQuotedEnd(text, at);
  return end === null ? uncertain : { token: valueToken, end, isString: true };
}

function scanDollarString(text: string, at: number, tag: string): Scanned {
  const closing = text.indexOf(tag, at + tag.length);
  return closing < 0 ? uncertain : { token: valueToken, end: closing + tag.length, isString: true };
}

/** Only a plain name is kept, because `"ann@example.org"` is more likely a string in the wrong quotes. */
function scanName(text: string, at: number): Scanned {
  const end = findQuotedEnd(text, at);
  if (end === null) return uncertain;
  const name = text.slice(at + 1, end - 1);
  return { token: /^[\p{L}_][\p{L}\p{N}_$]{0,63}$/u.test(name) ? { kind: "name", text: name } : valueToken, end };
}

function scanNestedComment(text: string, start: number): Scanned {
  let depth = 0;
  for (const mark of text.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark[0] === "/*" ? 1 : -1;
    if (depth === 0) return { token: null, end: start + mark.index + 2 };
  }
  return uncertain;
}

/** The server parses hints and versioned comments, so their apparent end may be inside a string or another comment. */
function scanMysqlComment(text: string, at: number): Scanned {
  const closing = text.indexOf("*/", at + 2);
  if (closing < 0) return uncertain;
  const isEndInDoubt = /^(?:M?!|\+).*(?:['"`#]|--|\/\*)/s.test(text.slice(at + 2, closing));
  return isEndInDoubt ? uncertain : { token: null, end: closing + 2 };
}
