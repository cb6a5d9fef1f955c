import { createHash } from "node:crypto";

/**
 * Each value depends only on the seed and on the name under which it is drawn. A round can thus be repeated alone, and a
 * new setting leaves the rest of a seed's round as it was.
 */
export function createDice(seed: number) {
  const roll = (name: string, sides: number): number =>
    createHash("sha256").update(`${seed} ${name}`).digest().readUInt32BE() % sides;
  const choose = <Value>(name: string, values: readonly Value[]): Value =>
    requireValue(name, values[roll(name, values.length)]);
  /** Consecutive seeds take the values in order, so that a few rounds cover all. Seed 1 takes the first. */
  const takeInTurn = <Value>(name: string, values: readonly Value[]): Value =>
    requireValue(name, values[(seed - 1) % values.length]);
  return { roll, choose, takeInTurn };
}

function requireValue<Value>(name: string, value: Value | undefined): Value {
  if (value === undefined) throw new Error(`${name} has no values to draw from`);
  return value;
}
