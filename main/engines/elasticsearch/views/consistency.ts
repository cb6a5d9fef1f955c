import { createMessage } from "../../../../contract/i18n/message";
import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  PartitionOrBlockCounts,
  ShardMap,
} from "../../../../contract/model/consistency";
import { memoizeByObject } from "../../shared/memoize";
import { buildDetailTable } from "../../shared/views/detail-table";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import { createMetricWithValue, createMissingMetric, extractMetric } from "../../shared/views/metric-values";
import type { CopyProgress } from "../reading/activity";
import { type Layout, type Shard, isActive } from "../reading/layout";
import type { ClusterView } from "../reading/node";
import { getValue } from "../reading/response";
import { type ShardSummary, listIndices, listShardsOn, summarizeShards } from "../model/shards";
import { type SearchSnapshot, explainUnreadCluster, findZone, getLayoutEvidence, getTier, nameNode } from "../snapshot";
import { buildIndexTable, describeClusterColour } from "./indices";

export function assessSearchConsistency(snapshot: SearchSnapshot): ClusterConsistencyReport {
  const compare = (claim: string, pick: (view: ClusterView) => string) =>
    checkMembersAgreeOnValue(`elasticsearch/claim.${claim}`, snapshot.nodes, ({ view }) =>
      extractMetric(view, "text", pick),
    );
  return {
    witnesses: [
      compare("master", ({ masterId }) => (masterId === null ? "elasticsearch/none" : nameNode(snapshot, masterId))),
      compare("clusterId", ({ clusterUuid }) => clusterUuid ?? "elasticsearch/none"),
      compare(
        "voters",
        ({ voterIds }) =>
          voterIds
            .map((id) => nameNode(snapshot, id))
            .sort()
            .join(", ") || "elasticsearch/none",
      ),
    ],
    headline: describeClusterColour(snapshot),
    tables: [buildCheckpointTable(snapshot), buildIndexTable(snapshot)],
    maps: [],
    states: [countShardStates(snapshot)],
    ...(snapshot.layout !== null && { shards: buildShardMap(snapshot, snapshot.layout) }),
  };
}

/** The findings give the level of a missing replica, which depends on its cause. */
function countShardStates(snapshot: SearchSnapshot): PartitionOrBlockCounts {
  const { layout } = snapshot;
  const evidence = getLayoutEvidence(snapshot);
  const count = (pick: (summary: ShardSummary, all: number) => number) =>
    layout === null
      ? createMissingMetric(explainUnreadCluster(snapshot), evidence)
      : createMetricWithValue(pick(summarizeShards(layout), layout.shards.length), "count", evidence);
  return {
    of: "shards",
    counts: [
      { state: "offline", level: "critical", count: count((one) => one.unassignedPrimaries.length) },
      { state: "under-replicated", level: "watch", count: count((one) => one.unassignedReplicas.length) },
      {
        state: "recovering",
        level: "ok",
        count: count((one) => one.startingPrimaries.length + one.startingReplicas.length),
      },
      { state: "total", level: "ok", count: count((_one, all) => all) },
    ],
  };
}

const maxMappedCopies = 1_500;

/** Selects whole indices, those with a copy that is not simply started first. System indices come last. */
const selectMappedShards = memoizeByObject(({ shards }: Layout): readonly Shard[] => {
  const unsettled = new Set(
    listIndices(shards.filter(({ copies }) => copies.some(({ state }) => state !== "STARTED"))),
  );
  const rank = ({ index }: Shard): number => (unsettled.has(index) ? 0 : index.startsWith(".") ? 2 : 1);
  const selected: Shard[] = [];
  let copyCount = 0;
  for (const shard of [0, 1, 2].flatMap((wanted) => shards.filter((one) => rank(one) === wanted))) {
    if (copyCount >= maxMappedCopies && shard.index !== selected.at(-1)?.index) break;
    selected.push(shard);
    copyCount += shard.copies.length;
  }
  return selected;
});

function buildShardMap(snapshot: SearchSnapshot, layout: Layout): ShardMap {
  const holders = [...layout.nodes.values()]
    .map(({ id }) => ({ id, own: snapshot.nodesById.get(id), copyCount: listShardsOn(layout, id).length }))
    .filter(({ own, copyCount }) => copyCount > 0 || (own !== undefined && getTier(own) !== ""))
    .map(({ id, own, copyCount }) => ({
      id,
      copyCount,
      name: nameNode(snapshot, id),
      zone: own && findZone(snapshot, own),
    }))
    .sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }));
  const positions = new Map(holders.map(({ id }, at) => [id, at]));
  return {
    nodes: holders.map(({ name, zone, copyCount }) => ({ name, zone: zone ?? null, copyCount })),
    shards: selectMappedShards(layout).map(({ index, number, copies }) => ({
      index,
      number,
      copies: copies.map((copy) => ({
        node: positions.get(copy.nodeId ?? "") ?? null,
        isPrimary: copy.isPrimary,
        state:
          copy.nodeId === null
            ? "unassigned"
            : !isActive(copy)
              ? "recovering"
              : copy.state === "STARTED"
                ? "started"
                : "moving",
      })),
    })),
    shardCount: layout.shards.length,
    evidence: getLayoutEvidence(snapshot),
  };
}

const maxCheckpointRows = 60;

interface ComparedCopy extends CopyProgress {
  /** Null if the primary was not listed. */
  readonly behindCount: number | null;
}

/** The copies are read at slightly different moments, so a replica can seem ahead. */
const listFurthestBehind = memoizeByObject((copies: readonly CopyProgress[]): readonly ComparedCopy[] => {
  const primaries = new Map(copies.filter(({ isPrimary }) => isPrimary).map((one) => [one.shard, one.maxSequence]));
  const countBehind = ({ shard, localCheckpoint }: CopyProgress): number =>
    Math.max(0, (primaries.get(shard) ?? localCheckpoint) - localCheckpoint);
  const behind = copies
    .filter((one) => countBehind(one) > 0)
    .sort((one, other) => countBehind(other) - countBehind(one));
  return [...new Set([...behind.slice(0, maxCheckpointRows), ...copies.slice(0, maxCheckpointRows)])]
    .slice(0, maxCheckpointRows)
    .map((copy) => ({ ...copy, behindCount: primaries.has(copy.shard) ? countBehind(copy) : null }));
});

function buildCheckpointTable(snapshot: SearchSnapshot): ConsistencyDetailsTable {
  const reading = snapshot.master?.readings.copies;
  const from = reading?.evidence.id ?? getLayoutEvidence(snapshot);
  const copies = getValue(reading);
  return buildDetailTable<ComparedCopy>({
    name: "elasticsearch/table.checkpoints",
    rows: (copies === null ? [] : listFurthestBehind(copies)).map((of) => ({
      subject: `${of.shard} ${nameNode(snapshot, of.nodeId)}`,
      from,
      of,
    })),
    columns: [
      [
        "elasticsearch/column.role",
        "text",
        ({ isPrimary }) => `elasticsearch/role.${isPrimary ? "primary" : "replica"}`,
      ],
      ["elasticsearch/column.behind", "count", ({ behindCount }) => behindCount ?? createMessage("probe/not-told")],
      ["elasticsearch/column.maxSequence", "text", ({ maxSequence }) => String(maxSequence)],
      ["elasticsearch/column.localCheckpoint", "text", ({ localCheckpoint }) => String(localCheckpoint)],
      ["elasticsearch/column.globalCheckpoint", "text", ({ globalCheckpoint }) => String(globalCheckpoint)],
      ["elasticsearch/column.size", "bytes", ({ sizeBytes }) => sizeBytes],
    ],
    complete: copies !== null,
    evidence: [from],
  });
}
