// The recoveries that let the cluster assign shards, or accept writes, again.
import { type Message, createMessage } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans } from "../../api/plan-parts";
import type { PlanLookup, RecoveryAction } from "../../api/recovery";
import { findFullDisk } from "../model/full-disk";
import { type ClusterSettings, allocationSetting, getAllocationMode } from "../reading/cluster-settings";
import { createExplanationProbe } from "../reading/explanation";
import { type Layout, blockIds, formatShard } from "../reading/layout";
import { getValue } from "../reading/response";
import { buildLogin } from "../settings";
import { listBlockedIndices, listShardsOn, summarizeShards } from "../model/shards";
import { type SearchNode, type SearchSnapshot, isInCluster, listDataNodes } from "../snapshot";
import { checks, conditions } from "./conditions";
import { buildCall, buildRequest, buildSettingStep } from "./steps";

/** A snapshot whose master has been read. */
export type ReadCluster = SearchSnapshot & {
  readonly master: SearchNode;
  readonly layout: Layout;
  readonly settings: ClusterSettings;
};

export function isRead(snapshot: SearchSnapshot): snapshot is ReadCluster {
  return checks.hasMaster(snapshot) === null;
}

interface ClusterAction extends Pick<RecoveryAction<SearchSnapshot>, "action" | "answers"> {
  isNeeded(cluster: ReadCluster): boolean;
  listBlockers?(cluster: ReadCluster): readonly Message[];
  plan(cluster: ReadCluster, lookUp?: PlanLookup): PartialRecoveryPlan;
}

function defineClusterAction({ action, answers, ...own }: ClusterAction): RecoveryAction<SearchSnapshot> {
  return {
    action,
    answers,
    baseEffect: "change",
    verifyWithinMs: 60_000,
    blockers: (snapshot) => [checks.hasMaster(snapshot) ?? []].flat(),
    targets: (snapshot) =>
      isRead(snapshot) && own.isNeeded(snapshot)
        ? [{ target: "all", blockers: own.listBlockers?.(snapshot) ?? [] }]
        : [],
    plan: (snapshot, _target, _options, lookUp) =>
      mergePartialRecoveryPlans(isRead(snapshot) ? own.plan(snapshot, lookUp) : {}),
  };
}

export function warnOfAbsentNodes(cluster: ReadCluster): readonly Warning[] {
  const members = listDataNodes(cluster)
    .flatMap((node) => (isInCluster(node) ? [] : node.member))
    .join(", ");
  return members === "" ? [] : [createWarning("elasticsearch/warning.copies-elsewhere", [], { members })];
}

export const enableAllocation = defineClusterAction({
  action: "elasticsearch/enable-allocation",
  answers: ["elasticsearch/AllocationDisabled"],
  isNeeded: ({ settings }) => getAllocationMode(settings) !== "all",
  plan: (cluster) => {
    const { settings, master } = cluster;
    const setting = allocationSetting;
    const isOff = (value = "all"): boolean => value.toLowerCase() !== "all";
    // A value in the master's file has to be overridden. Otherwise the default returns when the others are removed.
    const wanted = { persistent: isOff(settings.defaults.get(setting)) ? "all" : "", transient: "" };
    const steps = (["persistent", "transient"] as const).flatMap((layer) => {
      const value = settings[layer].get(setting);
      if (!isOff(value ?? (wanted[layer] === "all" ? "none" : "all"))) return [];
      const title = createMessage("elasticsearch/step.enable-allocation", { layer });
      return [buildSettingStep(title, master, { layer, setting, value: value ?? "" }, wanted[layer])];
    });
    return {
      steps,
      warnings: warnOfAbsentNodes(cluster),
      goal: steps.flatMap(({ postconditions }) => postconditions),
    };
  },
});

export const retryAllocation = defineClusterAction({
  action: "elasticsearch/retry-allocation",
  answers: [],
  isNeeded: ({ layout }) => summarizeShards(layout).failed.length > 0,
  listBlockers: ({ settings }) => {
    const mode = getAllocationMode(settings);
    return mode === "all" ? [] : [createMessage("elasticsearch/enable-first", { mode })];
  },
  plan: ({ master, layout }, lookUp) => {
    const failures = summarizeShards(layout)
      .failed.slice(0, 3)
      .flatMap((shard) => {
        const isPrimary = shard.copies.some((one) => one.isPrimary && one.nodeId === null);
        const probe = createExplanationProbe(buildLogin(master.memberConfig.settings), shard, isPrimary);
        const failure = getValue(lookUp?.(master.node, probe))?.failure;
        return failure
          ? [createWarning("elasticsearch/warning.last-failure", [], { shard: formatShard(shard), failure })]
          : [];
      });
    const goal = [conditions.noFailedAllocation()];
    const call = buildCall(master, "POST", "/_cluster/reroute?retry_failed=true&filter_path=acknowledged");
    const request = buildRequest(createMessage("elasticsearch/step.retry"), master, call, goal);
    const undo = { kind: "needless", reason: createMessage("elasticsearch/no-undo.retried") } as const;
    // A shard that fails again shows that within seconds. As an independent part, the step then fails instead of staying in doubt.
    return {
      steps: [{ ...request, changes: true, undo, independentPart: "retry" }],
      warnings: failures,
      goal,
      watchMs: 5_000,
    };
  },
});

/** The server accepts a request line of 4 KB. */
const maxIndexListLength = 3_000;

function joinIntoLists(indices: readonly string[]): readonly string[] {
  const lists: string[] = [];
  for (const name of indices.map(encodeURIComponent)) {
    const fits = (lists.at(-1)?.length ?? Infinity) + name.length < maxIndexListLength;
    lists.push(fits ? `${lists.pop()},${name}` : name);
  }
  return lists;
}

export const clearDiskBlock = defineClusterAction({
  action: "elasticsearch/clear-disk-block",
  answers: ["elasticsearch/IndicesBlockedByDisk"],
  isNeeded: ({ layout }) => listBlockedIndices(layout, blockIds.diskFull).length > 0,
  listBlockers: (cluster) => {
    const blocked = new Set(listBlockedIndices(cluster.layout, blockIds.diskFull));
    const holders = cluster.nodes.filter(({ id }) =>
      listShardsOn(cluster.layout, id).some(({ index }) => blocked.has(index)),
    );
    return holders.flatMap((node) => {
      const { member } = node;
      if (node.stats.kind !== "value") return [createMessage("elasticsearch/not-read", { member })];
      return findFullDisk(cluster, node)?.watermark === "flood_stage"
        ? [createMessage("elasticsearch/disk-still-full", { member })]
        : [];
    });
  },
  plan: ({ master, layout }) => {
    const [first, ...rest] = joinIntoLists(listBlockedIndices(layout, blockIds.diskFull)).map((list) =>
      buildCall(master, "PUT", `/${list}/_settings`, { "index.blocks.read_only_allow_delete": null }),
    );
    if (first === undefined) return {};
    const goal = [conditions.noDiskBlock()];
    const request = buildRequest(
      createMessage("elasticsearch/step.clear-block"),
      master,
      { kind: "calls", calls: [first, ...rest] },
      goal,
    );
    const undo = { kind: "needless", reason: createMessage("elasticsearch/no-undo.block") } as const;
    return { steps: [{ ...request, changes: true, undo }], goal };
  },
});
