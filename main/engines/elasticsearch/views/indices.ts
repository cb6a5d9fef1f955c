import { createMessage } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import type { ConsistencyDetailsTable, DataHeadline } from "../../../../contract/model/consistency";
import { memoizeByObject } from "../../shared/memoize";
import { buildDetailTable } from "../../shared/views/detail-table";
import { extractMetric } from "../../shared/views/metric-values";
import type { CopyProgress } from "../reading/activity";
import { type Layout, type Shard, isActive } from "../reading/layout";
import { classifyShard, summarizeShards } from "../model/shards";
import { type SearchSnapshot, explainUnreadCluster, getLayoutEvidence } from "../snapshot";

const coloursWorstFirst = ["red", "yellow", "green"] as const;
type Colour = (typeof coloursWorstFirst)[number];
const levelByColour = { red: "critical", yellow: "watch", green: "ok" } as const;

/** With thousands of indices, those that need attention and the first of the others are enough. */
const maxIndices = 200;

interface IndexState {
  readonly index: string;
  readonly colour: Colour;
  readonly shardCount: number;
  readonly copyCount: number;
  readonly inactiveCount: number;
}

/** As on the server, an index whose primaries are still being created is yellow. */
function rateShards(shards: readonly Shard[]): Colour {
  const faults = shards.filter(({ copies }) => !copies.every(isActive)).map(classifyShard);
  if (faults.length === 0) return "green";
  return faults.includes("no-primary") || faults.includes("primary-starting") ? "red" : "yellow";
}

/** Worst first, and system indices last within a colour. */
const listIndexStates = memoizeByObject(({ shards }: Layout): readonly IndexState[] => {
  const states = groupBy(shards, ({ index }) => index).map((own): IndexState => {
    const copies = own.flatMap((shard) => shard.copies);
    return {
      index: own[0].index,
      colour: rateShards(own),
      shardCount: own.length,
      copyCount: copies.length,
      inactiveCount: copies.filter((copy) => !isActive(copy)).length,
    };
  });
  const rank = ({ colour, index }: IndexState): number =>
    2 * coloursWorstFirst.indexOf(colour) + Number(index.startsWith("."));
  return states.sort((one, other) => rank(one) - rank(other));
});

/** The colour comes from the same reading as the table and the findings, so that they agree. */
export function describeClusterColour(snapshot: SearchSnapshot): DataHeadline {
  const { layout } = snapshot;
  const name = "elasticsearch/headline";
  if (layout === null) return { name, level: "unknown", value: null, note: explainUnreadCluster(snapshot) };
  const colour = listIndexStates(layout)[0]?.colour ?? "green";
  const { copyCount, inactiveCopyCount } = summarizeShards(layout);
  return {
    name,
    level: levelByColour[colour],
    value: createMessage(`elasticsearch/colour.${colour}`),
    note: createMessage("elasticsearch/headline.shards", { count: copyCount - inactiveCopyCount, all: copyCount }),
  };
}

const mapPrimariesByIndex = memoizeByObject((copies: readonly CopyProgress[]) => {
  const primaries = copies.filter(({ isPrimary }) => isPrimary);
  return new Map(groupBy(primaries, ({ index }) => index).map((own) => [own[0].index, own]));
});

export function buildIndexTable(snapshot: SearchSnapshot): ConsistencyDetailsTable {
  const { layout, master } = snapshot;
  const from = getLayoutEvidence(snapshot);
  const states = layout === null ? [] : listIndexStates(layout);
  // A sum over some of the shards would pass for the whole index.
  const sumPrimaries =
    (field: "documentCount" | "sizeBytes") =>
    ({ index, shardCount }: IndexState) =>
      master === null
        ? explainUnreadCluster(snapshot)
        : extractMetric(master.readings.copies, field === "sizeBytes" ? "bytes" : "count", (copies) => {
            const values =
              mapPrimariesByIndex(copies)
                .get(index)
                ?.flatMap((one) => one[field] ?? []) ?? [];
            return values.length === shardCount
              ? values.reduce((sum, one) => sum + one, 0)
              : createMessage("probe/not-told");
          });
  return buildDetailTable<IndexState>({
    name: states.length > maxIndices ? "elasticsearch/table.first-indices" : "elasticsearch/table.indices",
    rows: states.slice(0, maxIndices).map((of) => ({ subject: of.index, from, of })),
    columns: [
      ["elasticsearch/column.colour", "text", ({ colour }) => `elasticsearch/colour.${colour}`],
      ["elasticsearch/column.primaries", "count", ({ shardCount }) => shardCount],
      ["elasticsearch/column.replicas", "count", ({ shardCount, copyCount }) => copyCount / shardCount - 1],
      ["elasticsearch/column.inactive", "count", ({ inactiveCount }) => inactiveCount],
      ["elasticsearch/column.documents", "count", sumPrimaries("documentCount")],
      ["elasticsearch/column.primarySize", "bytes", sumPrimaries("sizeBytes")],
    ],
    complete: layout !== null,
    evidence: [from],
  });
}
