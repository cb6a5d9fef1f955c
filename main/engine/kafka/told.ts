import { nameOfPartition, type Partition } from "./answers";

const mostNamed = 5;

/** Joins the first few names and appends an ellipsis if there are more. */
export const firstOf = (names: readonly string[]): string =>
  `${names.slice(0, mostNamed).join(", ")}${names.length > mostNamed ? ", …" : ""}`;

/** Returns the number of partitions and the names of the first few. */
export function toldOf(found: readonly Pick<Partition, "topic" | "index">[]): {
  readonly count: number;
  readonly partitions: string;
} {
  return { count: found.length, partitions: firstOf(found.slice(0, mostNamed + 1).map(nameOfPartition)) };
}
