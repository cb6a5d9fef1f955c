// Estimates the room that a text needs, because a report is laid out without a browser.

/** Measures in Latin characters. A Chinese character is twice as wide. */
export function measureWidth(text: string): number {
  return text.length + (text.match(/[\u2e80-\uffef]/g)?.length ?? 0);
}

export function countLines(text: string, lineWidth: number): number {
  return Math.ceil(measureWidth(text) / lineWidth);
}

/** Cuts the middle, because similar names tend to differ at the end. */
export function shortenToWidth(text: string, maxWidth: number): string {
  if (measureWidth(text) <= maxWidth) return text;
  const characters = Array.from(text);
  const keptCount = Math.floor((characters.length * (maxWidth - 1)) / measureWidth(text) / 2);
  return `${characters.slice(0, keptCount).join("")}…${characters.slice(-keptCount).join("")}`;
}
