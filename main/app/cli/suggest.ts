import { createMessage, type Message } from "../../../contract/i18n/message";

/**
 * Returns a "Did you mean …?" message with the candidates closest to a mistyped word, or an empty list if none is
 * close.
 */
export function suggestCorrections(typed: string, candidates: readonly string[]): readonly Message[] {
  const word = typed.toLowerCase();
  const distances = candidates.map((candidate) => {
    const lower = candidate.toLowerCase();
    return word.length >= 3 && lower.startsWith(word) ? 1 : countEdits(word, lower);
  });
  const best = Math.min(word.length > 4 ? 2 : 1, ...distances);
  const closest = candidates.filter((_candidate, index) => distances[index] === best).slice(0, 3);
  return closest.length === 0 ? [] : [createMessage("cli/did-you-mean", { names: closest.join(", ") })];
}

/** What other tools call a command. */
const commandsBySynonym: ReadonlyMap<string, string> = new Map([
  ["health", "status"],
  ["ls", "list"],
  ["top", "activity"],
  ["metrics", "activity"],
  ["delete", "remove"],
  ["rm", "remove"],
  ["promote", "failover"],
  ["restart", "recover"],
  ["silence", "mute"],
  ["version", "--version"],
]);

/** Also recognises a synonym, and a subcommand that was typed without its command. */
export function suggestCommands(typed: string, names: readonly string[]): readonly Message[] {
  const word = typed.toLowerCase();
  const meant = [commandsBySynonym.get(word) ?? names.filter((name) => name.endsWith(` ${word}`))].flat();
  if (meant.length > 0) return [createMessage("cli/did-you-mean", { names: meant.join(", ") })];
  return suggestCorrections(typed, [...names.filter((name) => !name.includes(" ")), "help"]);
}

/**
 * Returns the optimal string alignment distance, which counts insertions, deletions, substitutions and swaps of
 * adjacent characters.
 */
function countEdits(one: string, other: string): number {
  let [beforeLast, last]: [number[], number[]] = [[], Array.from({ length: other.length + 1 }, (_, index) => index)];
  for (let row = 1; row <= one.length; row += 1) {
    const current = [row];
    for (let column = 1; column <= other.length; column += 1) {
      const isSwap = one[row - 1] === other[column - 2] && one[row - 2] === other[column - 1];
      current[column] = Math.min(
        (last[column] ?? Infinity) + 1,
        (current[column - 1] ?? Infinity) + 1,
        (last[column - 1] ?? Infinity) + Number(one[row - 1] !== other[column - 1]),
        isSwap ? (beforeLast[column - 2] ?? Infinity) + 1 : Infinity,
      );
    }
    [beforeLast, last] = [last, current];
  }
  return last[other.length] ?? Infinity;
}
