import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, RecoveryAction, Step } from "../../api/recovery";
import { createExplanationProbe } from "../reading/explanation";
import { findRefusingFilter } from "../reading/index-filters";
import type { Shard } from "../reading/layout";
import { buildLogin } from "../settings";
import { summarizeShards } from "../model/shards";
import type { SearchNode, SearchSnapshot } from "../snapshot";
import { isRead, warnOfAbsentNodes, type ReadCluster } from "./allocation";
import { checks, conditions, countUnassignedCopies } from "./conditions";
import { buildCall, buildRequest } from "./steps";

const maxTargets = 100;

type Filter = readonly [setting: string, value: string];

/** Removes the filter that the allocator names as its only reason not to assign a shard. The target is an index. */
export const removeIndexFilter: RecoveryAction<SearchSnapshot> = {
  action: "elasticsearch/remove-index-filter",
  baseEffect: "change",
  answers: [],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => [checks.hasMaster(snapshot) ?? []].flat(),
  targets: (snapshot) => {
    const indices = new Set(listFilteredUnassignedShards(snapshot).map(({ index }) => index));
    return [...indices].slice(0, maxTargets).map((target) => ({ target, blockers: [] }));
  },
  plan: (snapshot, target, _options, lookUp) => {
    const shard = listFilteredUnassignedShards(snapshot).find(({ index }) => index === target);
    if (!isRead(snapshot) || shard === undefined)
      return mergePartialRecoveryPlans({ blockers: [createMessage("recovery/target-unknown", { target })] });
    return mergePartialRecoveryPlans(planRemoval(snapshot, shard, lookUp));
  },
};

function listFilters({ layout }: SearchSnapshot, index: string): readonly Filter[] {
  return layout?.filters?.kind === "value" ? [...(layout.filters.value.get(index) ?? [])] : [];
}

function listFilteredUnassignedShards(snapshot: SearchSnapshot): readonly Shard[] {
  if (snapshot.layout === null) return [];
  const { unassignedPrimaries, unassignedReplicas } = summarizeShards(snapshot.layout);
  return [...unassignedPrimaries, ...unassignedReplicas].filter(({ index }) => listFilters(snapshot, index).length > 0);
}

function planRemoval(cluster: ReadCluster, shard: Shard, lookUp?: PlanLookup): PartialRecoveryPlan {
  const { master, layout } = cluster;
  const { index, copies } = shard;
  const isPrimary = copies.some((one) => one.isPrimary && one.nodeId === null);
  const login = buildLogin(master.memberConfig.settings);
  const reading = lookUp?.(master.node, createExplanationProbe(login, shard, isPrimary));
  if (reading?.kind !== "value") return { blockers: reading == null ? [] : [reading.reason] };

  const { verdict, nodes } = reading.value;
  const [prefix] = nodes.flatMap((node) => findRefusingFilter(node) ?? []).sort();
  const filters = listFilters(cluster, index).filter(([name]) => prefix !== undefined && name.startsWith(prefix));
  if (verdict !== "no" || filters.length === 0)
    return { blockers: [createMessage("elasticsearch/filter-not-cause", { index })] };

  const step = buildRemovalStep(master, index, filters);
  return {
    steps: [step],
    warnings: [createWarning("elasticsearch/warning.filter-removed", [], { index }), ...warnOfAbsentNodes(cluster)],
    goal: [conditions.fewerUnassigned({ index, count: countUnassignedCopies(layout, index) }), ...step.postconditions],
  };
}

function buildRemovalStep(master: SearchNode, index: string, filters: readonly Filter[]): Step {
  const buildChange = (title: Message, wanted: readonly Filter[]) => {
    const body = Object.fromEntries(wanted.map(([setting, value]) => [setting, value === "" ? null : value]));
    const call = buildCall(master, "PUT", `/${encodeURIComponent(index)}/_settings`, body);
    const results = wanted.map(([setting, value]) => conditions.filterIs({ index, setting, value }));
    return buildRequest(title, master, call, results);
  };
  const facts = { setting: filters.map((filter) => filter.join("=")).join(", ") };
  const restore = buildChange(createMessage("elasticsearch/step.restore-setting", facts), filters);
  const removed = filters.map(([setting]): Filter => [setting, ""]);
  return {
    ...buildChange(createMessage("elasticsearch/step.remove-filter", facts), removed),
    preconditions: restore.postconditions,
    changes: true,
    undo: { kind: "by", ...restore },
  };
}
