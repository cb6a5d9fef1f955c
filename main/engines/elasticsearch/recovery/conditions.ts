import { type Message, createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { type MemberConditionParams, defineRecoveryConditions } from "../../shared/plans/conditions";
import { createProcessStateConditionChecks, createStopStartStepBuilders } from "../../shared/process/member-process";
import { hasProcess } from "../../shared/quorum/voter-start";
import { createQuorumChecks } from "../../shared/quorum/voting";
import type { SettingLayer } from "../reading/cluster-settings";
import type { ManagedLayout } from "../reading/probes";
import { blockIds, formatShard, isActive } from "../reading/layout";
import { isMounted } from "../model/mounted";
import { describeShards, listBlockedIndices, listLastCopies, listShardsOn, summarizeShards } from "../model/shards";
import { type SearchSnapshot, explainUnreadCluster, findNode, isDown, isInCluster, quorumAdapter } from "../snapshot";

const { stopped, hung, ended } = createProcessStateConditionChecks<SearchSnapshot>("elasticsearch", findNode);
const { leads, majorityWithout } = createQuorumChecks("elasticsearch", quorumAdapter);

export interface SettingParams {
  readonly layer: SettingLayer;
  readonly setting: string;
  /** Empty if the layer does not have the setting. */
  readonly value: string;
}

function checkLayout(now: SearchSnapshot, check: (layout: ManagedLayout) => Message | null): Message | null {
  return now.layout === null ? explainUnreadCluster(now) : check(now.layout);
}

function checkJoined(now: SearchSnapshot, { member }: MemberConditionParams): Message | null {
  const node = findNode(now, member);
  return node !== null && isInCluster(node) ? null : createMessage("elasticsearch/not-joined", { member });
}

/** Passes if there is one master, and the shards and settings could be read from it. */
function checkHasMaster(now: SearchSnapshot): Message | null {
  if (now.masters.length > 1)
    return createMessage("elasticsearch/TwoMasters", { members: now.masters.map(({ member }) => member).join(", ") });
  return now.layout === null || now.settings === null ? explainUnreadCluster(now) : null;
}

/** A running node that is not in the master's cluster may lead another, unless its own responses show otherwise. */
export function checkOutsidersRead({ nodes, layout }: SearchSnapshot): Message | null {
  const unread = nodes
    .filter((node) => hasProcess(node) && !isDown(node) && layout?.nodes.has(node.id) === false)
    .find(({ view, identity }) => view.kind !== "value" || identity.kind !== "value");
  return unread === undefined ? null : createMessage("elasticsearch/not-read", { member: unread.member });
}

/** `allowed` is the number of copies that were not started when the plan was made. */
function checkCopiesStarted(now: SearchSnapshot, { allowed }: { readonly allowed: number }): Message | null {
  return checkLayout(now, (layout) => {
    if (summarizeShards(layout).inactiveCopyCount <= allowed) return null;
    const waiting = layout.shards.filter(({ copies }) => !copies.every(isActive));
    return createMessage("elasticsearch/copies-not-started", describeShards(waiting));
  });
}

const defined = defineRecoveryConditions<SearchSnapshot>("elasticsearch")({
  stopped,
  hung,
  ended,
  leads,
  majorityWithout,
  joined: checkJoined,
  hasMaster: checkHasMaster,
  copiesStarted: checkCopiesStarted,
  processRuns: (now, { member }: MemberConditionParams) => {
    const node = findNode(now, member);
    return node !== null && hasProcess(node) ? null : createMessage("elasticsearch/no-process", { member });
  },
  /** Any HTTP response will do, because a node without a master may be unable to check a login. */
  runs: (now, { member }: MemberConditionParams) =>
    (findNode(now, member)?.view.kind ?? "failed") === "failed"
      ? createMessage("elasticsearch/does-not-serve", { member })
      : null,
  whole: (now) =>
    checkHasMaster(now) ??
    now.nodes.map((node) => checkJoined(now, node)).find(Boolean) ??
    checkCopiesStarted(now, { allowed: 0 }),
  leadsOwnCluster: (now, { member }: MemberConditionParams) =>
    now.masters.length > 1 && now.masters.some((one) => one.member === member)
      ? null
      : createMessage("elasticsearch/no-second-cluster", { member }),
  hasOtherCopies: (now, { member }: MemberConditionParams) =>
    checkLayout(now, (layout) => {
      const last = listLastCopies(now, layout, findNode(now, member)?.id ?? "").filter(
        (one) => !isMounted(layout, one),
      );
      return last.length === 0
        ? null
        : createMessage("elasticsearch/has-last-copies", { member, ...describeShards(last) });
    }),
  drained: (now, { member }: MemberConditionParams) =>
    checkJoined(now, { member }) ??
    checkLayout(now, (layout) => {
      const left = listShardsOn(layout, findNode(now, member)?.id ?? "");
      return left.length === 0
        ? null
        : createMessage("elasticsearch/holds-shards", { member, ...describeShards(left) });
    }),
  settingIs: (now, { layer, setting, value }: SettingParams) => {
    if (now.settings === null) return explainUnreadCluster(now);
    const actual = now.settings[layer].get(setting) ?? "";
    return actual === value ? null : createMessage("elasticsearch/setting-differs", { setting, actual });
  },
  filterIs: (now, { index, setting, value }: Readonly<Record<"index" | "setting" | "value", string>>) =>
    checkLayout(now, ({ filters }) => {
      if (filters?.kind !== "value") return filters?.reason ?? explainUnreadCluster(now);
      const actual = filters.value.get(index)?.get(setting) ?? "";
      return actual === value ? null : createMessage("elasticsearch/setting-differs", { setting, actual });
    }),
  fewerUnassigned: (now, { index, count }: { readonly index: string; readonly count: number }) =>
    checkLayout(now, (layout) =>
      countUnassignedCopies(layout, index) < count ? null : createMessage("elasticsearch/still-unassigned", { index }),
    ),
  allMayVote: (now) => {
    if (now.master === null || now.view === null) return explainUnreadCluster(now);
    const members = now.view.exclusions.map(({ name }) => name).join(", ");
    return members === "" ? null : createMessage("elasticsearch/voters-excluded", { members });
  },
  hasVoters: ({ view }, { count }: { readonly count: number }) =>
    (view?.voterIds.length ?? 0) >= count ? null : createMessage("elasticsearch/too-few-voters", { count }),
  noFailedAllocation: (now) =>
    checkLayout(now, (layout) => {
      const { failed } = summarizeShards(layout);
      return failed.length === 0 ? null : createMessage("elasticsearch/allocation-failed", describeShards(failed));
    }),
  noDiskBlock: (now) =>
    checkLayout(now, (layout) => {
      const indices = listBlockedIndices(layout, blockIds.diskFull);
      return indices.length === 0
        ? null
        : createMessage("elasticsearch/still-blocked", { indices: formatNameList(indices) });
    }),
  primaryLost: (now, { shard }: { readonly shard: string }) =>
    checkLayout(now, (layout) =>
      listLostPrimaries(layout).some((one) => formatShard(one) === shard)
        ? null
        : createMessage("elasticsearch/primary-not-lost", { shard }),
    ),
  primaryStarted: (now, { shard }: { readonly shard: string }) =>
    checkLayout(now, ({ shards }) =>
      shards.some((one) => one.copies.some(isActive) && formatShard(one) === shard)
        ? null
        : createMessage("elasticsearch/primary-not-started", { shard }),
    ),
});
export const { checks, conditions, evaluators: searchEvaluators } = defined;

export function countUnassignedCopies({ shards }: ManagedLayout, index: string): number {
  const copies = shards.filter((one) => one.index === index).flatMap((one) => one.copies);
  return copies.filter(({ nodeId }) => nodeId === null).length;
}

/** Lists the shards of which the master has found no current copy on any node. */
export function listLostPrimaries(layout: ManagedLayout) {
  return summarizeShards(layout).unassignedPrimaries.filter(({ copies }) =>
    copies.some(({ isPrimary, waiting }) => isPrimary && waiting?.status === "no_valid_shard_copy"),
  );
}

/** A node with many shards takes minutes to close them, and to join. */
export const nodeTimeoutMs = 300_000;

export const nodeSteps = createStopStartStepBuilders("elasticsearch", conditions, {
  stopMs: nodeTimeoutMs,
  startMs: nodeTimeoutMs,
});
