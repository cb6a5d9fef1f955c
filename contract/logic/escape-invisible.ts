/**
 * Matches characters that are invisible or change the text direction: control characters, default-ignorable code points
 * (soft hyphen, joiners, direction marks, tags), line and paragraph separators, lone surrogates, interlinear
 * annotations and the blank Braille pattern. Tabs, line feeds and the emoji variation selector are allowed.
 */
const invisibleCharPattern =
  /(?![\t\n])(?!(?<=\p{Extended_Pictographic})\uFE0F)[\p{Cc}\p{Default_Ignorable_Code_Point}\p{Zl}\p{Zp}\p{Cs}\uFFF9-\uFFFB\u2800]/gu;

/**
 * Makes text from a host safe to display by replacing invisible and direction-changing characters with their code
 * points.
 */
export function escapeInvisibleChars(text: string): string {
  if (/^[ -~]*$/.test(text)) return text;
  return text.replace(invisibleCharPattern, (character) => `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`);
}
