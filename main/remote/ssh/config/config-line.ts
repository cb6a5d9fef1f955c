/** A non-empty, non-comment line of ssh_config, split as OpenSSH splits it. */
export interface ConfigLine {
  /** The keyword, in lower case. */
  readonly keyword: string;
  /** The raw text after the keyword. */
  readonly rest: string;
  /** The unquoted arguments, up to any comment. Null if a quote is not closed. */
  readonly words: readonly string[] | null;
}

/**
 * Parses a line such as `Keyword value`, `Keyword=value` or `Keyword "a b" c # why`. Returns null for an empty line or
 * a comment.
 */
export function parseConfigLine(raw: string): ConfigLine | null {
  // Trim trailing whitespace. As in OpenSSH, the line's first character is kept even if it is whitespace.
  const line = raw.slice(0, 1) + raw.slice(1).replace(/[ \t\r\n\f]+$/, "");
  const first = splitFirstToken(line);
  const found = first?.word === "" ? splitFirstToken(first.rest) : first;
  if (found === null || found.word === "" || found.word.startsWith("#")) return null;
  const rest = found.rest.replace(/^[ \t\r\n]+/, "");
  return { keyword: found.word.toLowerCase(), rest, words: splitArguments(rest) };
}

/**
 * Splits off the first token, like OpenSSH's `strdelim`: up to whitespace, one `=` or the closing quote. Returns null
 * if a quote is not closed.
 */
export function splitFirstToken(text: string): { readonly word: string; readonly rest: string } | null {
  const skipBlanks = (behind: string): string => behind.replace(/^[ \t\r\n]+/, "");
  const end = text.search(/[ \t\r\n"=]/);
  if (end < 0) return { word: text, rest: "" };
  if (text[end] === '"') {
    const close = text.indexOf('"', end + 1);
    const word = text.slice(0, end) + text.slice(end + 1, close);
    return close < 0 ? null : { word, rest: skipBlanks(text.slice(close + 1)) };
  }
  const rest = skipBlanks(text.slice(end + 1));
  const isBeforeSign = text[end] !== "=" && rest.startsWith("=");
  return { word: text.slice(0, end), rest: isBeforeSign ? skipBlanks(rest.slice(1)) : rest };
}

/**
 * Splits arguments like OpenSSH's `argv_split`: a quote may appear anywhere in a word, and `#` starts a comment only at
 * the beginning of a word.
 */
function splitArguments(text: string): readonly string[] | null {
  const words: string[] = [];
  let word: string | null = null;
  let quote: string | null = null;
  for (let at = 0; at < text.length; at += 1) {
    const letter = text[at] ?? "";
    const next = text[at + 1] ?? "";
    const isBlank = letter === " " || letter === "\t";
    if (word === null && isBlank) continue;
    if (word === null && letter === "#") break;
    word ??= "";
    if (letter === "\\" && (/^['"\\]$/.test(next) || (quote === null && next === " "))) {
      word += next;
      at += 1;
    } else if (quote === null && isBlank) {
      words.push(word);
      word = null;
    } else if (quote === null && (letter === '"' || letter === "'")) quote = letter;
    else if (letter === quote) quote = null;
    else word += letter;
  }
  if (quote !== null) return null;
  return word === null ? words : [...words, word];
}
