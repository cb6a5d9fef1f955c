import { canaryName } from "../../api/clients";
import { formatPartitionName, type Partition } from "../reading/parsers";

const maxListedNames = 5;

/** Joins the first few names and appends an ellipsis if there are more. */
export const formatTruncatedList = (names: readonly string[]): string =>
  `${names.slice(0, maxListedNames).join(", ")}${names.length > maxListedNames ? ", …" : ""}`;

export const isCanaryPartition = ({ topic }: Pick<Partition, "topic">): boolean => topic === canaryName;

export const isUserPartition = ({ topic }: Pick<Partition, "topic">): boolean =>
  !topic.startsWith("__") && !isCanaryPartition({ topic });

/** Returns the number of partitions and the names of the first few. Internal topics come last. */
export function summarizePartitionCountAndNames(found: readonly Pick<Partition, "topic" | "index">[]): {
  readonly count: number;
  readonly partitions: string;
} {
  return {
    count: found.length,
    partitions: formatTruncatedList(
      putInternalTopicsLast(found)
        .slice(0, maxListedNames + 1)
        .map(formatPartitionName),
    ),
  };
}

export function putInternalTopicsLast<T extends Pick<Partition, "topic">>(partitions: readonly T[]): readonly T[] {
  return [...partitions.filter(isUserPartition), ...partitions.filter((one) => !isUserPartition(one))];
}
