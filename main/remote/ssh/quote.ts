/** Matches a word that has no special characters for a POSIX shell. */
const plainWord = /^[A-Za-z0-9_@%+:,./-]+$/;

/**
 * Builds a POSIX shell command line whose arguments are exactly `argv`. No other code joins arguments. Throws
 * RangeError for a NUL, which an argument cannot contain, or a lone surrogate, which cannot be encoded.
 */
export function quoteShellArgs(argv: readonly string[]): string {
  return argv.map(quoteWord).join(" ");
}

function quoteWord(word: string): string {
  if (word.includes("\0")) throw new RangeError("an argument holds a NUL byte");
  // A lone surrogate would be sent as U+FFFD, so the argument would differ from the one shown to the user.
  if (/\p{Surrogate}/u.test(word)) throw new RangeError("an argument holds half a surrogate pair");
  // Leave a plain word unquoted, because this exact text is shown to the user for approval.
  if (plainWord.test(word)) return word;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
