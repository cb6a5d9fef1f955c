import { nameOfPartition, type Partition } from "./answers";

const mostNamed = 5;

/** A few by name. */
export const firstOf = (names: readonly string[]): string =>
  `${names.slice(0, mostNamed).join(", ")}${names.length > mostNamed ? ", …" : ""}`;

/** How many, and a few by name. */
export function toldOf(found: readonly Pick<Partition, "topic" | "index">[]): {
  readonly count: number;
  readonly partitions: string;
} {
  return { count: found.length, partitions: firstOf(found.slice(0, mostNamed + 1).map(nameOfPartition)) };
}
