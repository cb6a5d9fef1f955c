// Questions about the shard list that several rules, views and recoveries ask.
import { formatNameList } from "../../../../contract/logic/verdicts";
import { canaryName } from "../../api/clients";
import { memoizeByObject } from "../../shared/memoize";
import { type Layout, type Shard, type ShardCopy, isActive } from "../reading/layout";
import { type SearchSnapshot, isIdDown } from "../snapshot";

export interface ShardSummary {
  /** The shards whose primary no node is about to start. */
  readonly unassignedPrimaries: readonly Shard[];
  /** The shards whose primary is being opened or restored, apart from those of a new index. */
  readonly startingPrimaries: readonly Shard[];
  /** The shards that serve, and lack a replica. */
  readonly unassignedReplicas: readonly Shard[];
  readonly startingReplicas: readonly Shard[];
  /** The shards with an unassigned copy whose last assignment failed. */
  readonly failed: readonly Shard[];
  readonly unreplicated: readonly Shard[];
  readonly inactiveCopyCount: number;
  readonly copyCount: number;
  readonly shardsByNodeId: ReadonlyMap<string, readonly Shard[]>;
}

export const summarizeShards = memoizeByObject(({ shards }: Layout): ShardSummary => {
  const incomplete = shards.filter(({ copies }) => !copies.every(isActive));
  const select = (state: ReturnType<typeof classifyShard>) => incomplete.filter((one) => classifyShard(one) === state);
  return {
    unassignedPrimaries: select("no-primary"),
    startingPrimaries: select("primary-starting"),
    unassignedReplicas: select("no-replica"),
    startingReplicas: select("replica-starting"),
    failed: incomplete.filter(({ copies }) => copies.some(hasFailed)),
    unreplicated: shards.filter(({ index, copies }) => copies.length === 1 && index !== canaryName),
    inactiveCopyCount: incomplete.flatMap(({ copies }) => copies.filter((one) => !isActive(one))).length,
    copyCount: shards.reduce((sum, { copies }) => sum + copies.length, 0),
    shardsByNodeId: groupByNode(shards),
  };
});

/** The allocator is at work on a primary with one of these states. */
const passingStatuses = ["no_attempt", "fetching_shard_data", "throttled", "deciders_throttled"];

/** For a shard with a copy that is not active. */
export function classifyShard({ copies }: Shard) {
  const primary = copies.find(({ isPrimary }) => isPrimary);
  if (primary === undefined) return "no-primary";
  if (isActive(primary)) return copies.some(({ nodeId }) => nodeId === null) ? "no-replica" : "replica-starting";
  const isPassing = primary.nodeId !== null || passingStatuses.includes(primary.waiting?.status ?? "");
  if (!isPassing) return "no-primary";
  return primary.waiting?.reason === "INDEX_CREATED" ? "new" : "primary-starting";
}

function hasFailed({ nodeId, waiting }: ShardCopy): boolean {
  return nodeId === null && (waiting?.failedAttempts ?? 0) > 0;
}

function groupByNode(shards: readonly Shard[]): ReadonlyMap<string, readonly Shard[]> {
  const groups = new Map<string, Shard[]>();
  for (const shard of shards)
    for (const { nodeId } of shard.copies) {
      if (nodeId === null) continue;
      const group = groups.get(nodeId) ?? [];
      if (group.push(shard) === 1) groups.set(nodeId, group);
    }
  return groups;
}

export function listShardsOn(layout: Layout, nodeId: string): readonly Shard[] {
  return summarizeShards(layout).shardsByNodeId.get(nodeId) ?? [];
}

export function isServing(snapshot: SearchSnapshot, copy: ShardCopy): boolean {
  return copy.nodeId !== null && isActive(copy) && !isIdDown(snapshot, copy.nodeId);
}

/** Lists the shards that the node serves, and that would have no copy left without it and the nodes in `alsoGone`. The canary's are left out. */
export function listLastCopies(
  snapshot: SearchSnapshot,
  layout: Layout,
  nodeId: string,
  alsoGone: ReadonlySet<string> = new Set(),
): readonly Shard[] {
  const survives = (copy: ShardCopy): boolean =>
    copy.nodeId !== nodeId && !alsoGone.has(copy.nodeId ?? "") && isServing(snapshot, copy);
  return listShardsOn(layout, nodeId).filter(
    ({ index, copies }) => index !== canaryName && !copies.some(survives) && copies.some(isActive),
  );
}

export function listIndices(shards: readonly Shard[]): readonly string[] {
  return [...new Set(shards.map(({ index }) => index))];
}

/** The facts of a message about some shards. */
export function describeShards(shards: readonly Shard[]): { readonly count: number; readonly indices: string } {
  return { count: shards.length, indices: formatNameList(listIndices(shards)) };
}

export function listBlockedIndices({ blocks }: Layout, ...ids: readonly string[]): readonly string[] {
  return [...blocks].flatMap(([index, own]) => (own.some((id) => ids.includes(id)) ? index : [])).sort();
}
