/**
 * What draws nothing or turns the direction of other characters: control characters, all that Unicode lets a font leave out (soft hyphen,
 * joiners, direction marks, tags), the two separators of lines, halves of a pair, notes between lines, the empty Braille cell. Tabs and line
 * feeds stay, and so does the mark that makes the sign before it a coloured one.
 */
const inert =
  /(?![\t\n])(?!(?<=\p{Extended_Pictographic})\uFE0F)[\p{Cc}\p{Default_Ignorable_Code_Point}\p{Zl}\p{Zp}\p{Cs}\uFFF9-\uFFFB\u2800]/gu;

/** Makes text of hosts inert: characters that cannot be seen, or turn the direction of others, are shown by their number. */
export function visible(text: string): string {
  return text.replace(inert, (character) => `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`);
}
