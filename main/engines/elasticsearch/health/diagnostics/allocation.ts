// Asks the allocator why shards are unassigned, and puts its answer into plain words.
import type { MessageCode } from "../../../../../contract/i18n/message";
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { Check } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import { type AllocationExplanation, type NodeDecision, createExplanationProbe } from "../../reading/explanation";
import { findRefusingFilter } from "../../reading/index-filters";
import { type Shard, formatShard } from "../../reading/layout";
import { buildLogin } from "../../settings";
import { summarizeShards } from "../../model/shards";
import { type SearchSnapshot, isDown, listDataNodes, nameNode } from "../../snapshot";

const maxExplainedShards = 6;
const causesByAbsence = [
  "elasticsearch/cause.delayed",
  "elasticsearch/cause.node-needed",
  "elasticsearch/cause.queued",
];

/** Picks one shard of each index, and first one of each kind of history, since those are likely to differ in their cause. */
function selectExamples(shards: readonly Shard[]): readonly Shard[] {
  const pickFirstOfEach = (getKey: (shard: Shard) => string) =>
    new Map(shards.toReversed().map((one) => [getKey(one), one])).values();
  const kinds = pickFirstOfEach(({ copies }) =>
    JSON.stringify([copies.length, copies.find(({ nodeId }) => nodeId === null)?.waiting]),
  );
  return [...new Set([...kinds, ...pickFirstOfEach(({ index }) => index)])].slice(0, maxExplainedShards);
}

export function checkAllocation(copy: "primary" | "replica"): Check<SearchSnapshot> {
  return async ({ snapshot, finding, read }) => {
    const { master, layout } = snapshot;
    if (master === null || layout === null) return {};
    const { unassignedPrimaries, unassignedReplicas } = summarizeShards(layout);
    const login = buildLogin(master.memberConfig.settings);
    const causes = new Map<string, Cause>();
    for (const shard of selectExamples(copy === "primary" ? unassignedPrimaries : unassignedReplicas)) {
      const reading = await read(master.node, createExplanationProbe(login, shard, copy === "primary"));
      if (reading.kind !== "value") return { causes: [...causes.values()], unread: [reading.reason] };
      const cause = explainUnassignedCopy(snapshot, shard, reading.value);
      if (cause === null || causes.has(cause.message.code)) continue;
      // Under the finding of the missing node, these would only name that node again.
      if (finding.explainedBy === null || !causesByAbsence.includes(cause.message.code))
        causes.set(cause.message.code, cause);
    }
    return { causes: [...causes.values()] };
  };
}

/** Returns null if the copy has been assigned meanwhile. */
export function explainUnassignedCopy(
  snapshot: SearchSnapshot,
  shard: Shard,
  explanation: AllocationExplanation,
): Cause | null {
  const { verdict, remainingDelayMs, nodes } = explanation;
  const facts = { shard: formatShard(shard), index: shard.index };
  if (verdict === null) return null;
  if (verdict === "no_valid_shard_copy") return explainLostPrimary(snapshot, shard, explanation);
  if (verdict === "allocation_delayed")
    return createCause(
      "elasticsearch/cause.delayed",
      { ...facts, remainingDelayMs },
      { recoveries: listStarts(snapshot) },
    );
  if (verdict !== "no") return createCause("elasticsearch/cause.queued", facts, { recoveries: [] });
  const free = nodes.filter(({ refusals }) => !refusals.some(({ decider }) => decider === "same_shard"));
  const [closest] = free
    .filter(({ refusals }) => refusals.length > 0)
    .sort((one, other) => one.refusals.length - other.refusals.length);
  return closest === undefined
    ? explainTooFewNodes(snapshot, shard, nodes.length)
    : explainRefusal(snapshot, shard, closest, explanation);
}

function listAbsentNodes(snapshot: SearchSnapshot) {
  return listDataNodes(snapshot).filter(({ id }) => snapshot.layout?.nodes.has(id) !== true);
}

function listStarts(snapshot: SearchSnapshot): NonNullable<Cause["recoveries"]> {
  return listAbsentNodes(snapshot)
    .filter(isDown)
    .map(({ member }) => ({ action: "elasticsearch/restart-node", target: member }));
}

function explainLostPrimary(
  snapshot: SearchSnapshot,
  shard: Shard,
  { nodes, departedId, failure }: AllocationExplanation,
): Cause {
  const facts = { shard: formatShard(shard), index: shard.index };
  const absent = listAbsentNodes(snapshot);
  const holders = absent.some(({ id }) => id === departedId) ? absent.filter(({ id }) => id === departedId) : absent;
  const [stale, damaged] = (["stale", "damaged"] as const).map((store) => nodes.find((one) => one.store === store));
  const acceptStale =
    stale === undefined ? [] : [{ action: "elasticsearch/accept-stale-primary", target: facts.shard }];
  if (holders.length > 0) {
    const members = holders.map(({ member }) => member).join(", ");
    const starts = listStarts(snapshot).filter(({ target }) => holders.some(({ member }) => member === target));
    return createCause(
      "elasticsearch/cause.holder-absent",
      { ...facts, members },
      { recoveries: starts.length > 0 ? starts : acceptStale },
    );
  }
  if (damaged !== undefined)
    return createCause(
      "elasticsearch/cause.copy-damaged",
      { ...facts, member: nameNode(snapshot, damaged.id), failure },
      { recoveries: acceptStale },
    );
  return stale === undefined
    ? createCause("elasticsearch/cause.no-copy", facts, { recoveries: [] })
    : createCause(
        "elasticsearch/cause.only-stale",
        { ...facts, member: nameNode(snapshot, stale.id) },
        { recoveries: acceptStale },
      );
}

function explainTooFewNodes(snapshot: SearchSnapshot, shard: Shard, nodeCount: number): Cause {
  const facts = { shard: formatShard(shard), index: shard.index, copyCount: shard.copies.length, nodeCount };
  const absent = listAbsentNodes(snapshot).map(({ member }) => member);
  if (absent.length + nodeCount >= shard.copies.length && absent.length > 0)
    return createCause(
      "elasticsearch/cause.node-needed",
      { ...facts, members: absent.join(", ") },
      { recoveries: listStarts(snapshot) },
    );
  const replicas = Math.max(0, nodeCount + absent.length - 1);
  const text = `PUT /${encodeURIComponent(shard.index)}/_settings {"index.number_of_replicas":${replicas}}`;
  return createCause("elasticsearch/cause.too-few-nodes", facts, {
    recoveries: [],
    commands: [{ node: snapshot.master?.node ?? "", place: "elsewhere" as const, text }],
  });
}

/** The deciders that have words of their own, most fundamental first, each with the recovery that lifts its refusal. */
const knownDeciders: readonly (readonly [decider: string, code: MessageCode, action?: string])[] = [
  ["restore_in_progress", "elasticsearch/cause.restore-failed"],
  ["enable", "elasticsearch/cause.allocation-off", "elasticsearch/enable-allocation"],
  ["disk_threshold", "elasticsearch/cause.disk"],
  ["max_retry", "elasticsearch/cause.retries-used", "elasticsearch/retry-allocation"],
  ["data_tier", "elasticsearch/cause.tier"],
  ["filter", "elasticsearch/cause.filter"],
  ["awareness", "elasticsearch/cause.awareness"],
  ["shards_limit", "elasticsearch/cause.shards-per-node"],
  ["node_version", "elasticsearch/cause.older-node"],
];

/** Replaces the ID in `failed shard on node [Vo1npEWQRJCwF34LqH-N4g]`. */
function nameNodesIn(snapshot: SearchSnapshot, text: string): string {
  return text.replaceAll(/(?<=node )\[([\w-]{22})\]/g, (_whole, id: string) => nameNode(snapshot, id));
}

function explainRefusal(
  snapshot: SearchSnapshot,
  shard: Shard,
  node: NodeDecision,
  { failure }: AllocationExplanation,
): Cause {
  const known = knownDeciders.find(([name]) => node.refusals.some(({ decider }) => decider === name));
  const { decider = "", said = "" } = node.refusals.find((one) => one.decider === known?.[0]) ?? node.refusals[0] ?? {};
  const member = nameNode(snapshot, node.id);
  const facts = {
    shard: formatShard(shard),
    index: shard.index,
    member,
    decider,
    failure: nameNodesIn(snapshot, failure),
  };
  const quotes = decider === "max_retry" ? [] : [{ member: snapshot.master?.member ?? member, at: null, text: said }];
  const [, code = "elasticsearch/cause.refused", action] = known ?? [];
  if (decider === "enable" && said.includes("index setting"))
    return createCause("elasticsearch/cause.index-allocation-off", facts, { quotes, recoveries: [] });
  if (decider === "filter" && said.includes("cluster setting [cluster.routing.allocation.exclude"))
    return createCause("elasticsearch/cause.excluded", facts, {
      quotes,
      recoveries: [{ action: "elasticsearch/return-node", target: member }],
    });
  // The filter may be right, if a node that it asks for is only away.
  if (findRefusingFilter(node) !== null && listAbsentNodes(snapshot).length === 0)
    return createCause(code, facts, {
      quotes,
      recoveries: [{ action: "elasticsearch/remove-index-filter", target: shard.index }],
    });
  return createCause(code, facts, { quotes, recoveries: action === undefined ? [] : [{ action }] });
}
