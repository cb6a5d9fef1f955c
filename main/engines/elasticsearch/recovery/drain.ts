// Moves all shards off a node, and lets it take shards again.
import { type Message, createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, Step } from "../../api/recovery";
import { defineMemberAction } from "../../shared/plans/member-action";
import { buildGetCall } from "../../shared/rest/details";
import { buildWaitStep } from "../../shared/start/cold-start/steps";
import {
  computeMinFreeBytes,
  exclusionPrefix,
  findDecidingLayer,
  getAllocationMode,
  getSetting,
  listExclusions,
} from "../reading/cluster-settings";
import { createExplanationProbe } from "../reading/explanation";
import { buildIndexSettingsPath, formatShard, isActive, parseIndicesWithSetting } from "../reading/layout";
import { getValue, maxResponseBytes, splitList } from "../reading/response";
import { buildLogin } from "../settings";
import { listShardsOn } from "../model/shards";
import { type SearchNode, type SearchSnapshot, getTier, isInCluster, listDataNodes } from "../snapshot";
import { isExcluded } from "../views/balance";
import { type ReadCluster, isRead } from "./allocation";
import { checkOutsidersRead, checks, conditions } from "./conditions";
import { buildSettingStep } from "./steps";

const drainMs = 24 * 3_600_000;
const maxCheckedIndices = 25;

function buildListStep(
  title: Message,
  { settings, master }: ReadCluster,
  setting: string,
  items: readonly string[],
): Step {
  const layer = findDecidingLayer(settings, setting);
  // An empty transient value would uncover the persistent one, so that gets a pattern that matches no node.
  const isCovering = layer === "transient" && settings.persistent.has(setting);
  const value = items.length === 0 && isCovering ? "_none_" : items.join(",");
  return buildSettingStep(title, master, { layer, setting, value: settings[layer].get(setting) ?? "" }, value);
}

/** The other nodes of its tier take shards until they reach the low watermark. */
function checkRoom(cluster: ReadCluster, node: SearchNode): Message | null {
  const { member } = node;
  const ownTiers = getTier(node).split("+");
  const sharesTier = (other: SearchNode): boolean =>
    [getTier(node), getTier(other)].includes("data") ||
    getTier(other)
      .split("+")
      .some((tier) => ownTiers.includes(tier));
  const takers = listDataNodes(cluster).filter(
    (one) => one !== node && isInCluster(one) && sharesTier(one) && !isExcluded(cluster, one),
  );
  if (takers.length === 0) return createMessage("elasticsearch/no-taker", { member });
  const unread = [node, ...takers].find(({ stats, identity }) => stats.kind !== "value" || identity.kind !== "value");
  if (unread !== undefined) return createMessage("elasticsearch/not-read", { member: unread.member });
  const bytes = getValue(node.stats)?.storeBytes ?? 0;
  const roomBytes = takers
    .flatMap(({ stats }) => getValue(stats)?.dataPaths ?? [])
    .reduce(
      (sum, disk) =>
        sum + Math.max(0, disk.freeBytes - (computeMinFreeBytes(cluster.settings, "low", disk.totalBytes) ?? 0)),
      0,
    );
  return bytes <= roomBytes ? null : createMessage("elasticsearch/no-room", { member, bytes, roomBytes });
}

/** Asks the allocator whether one shard of each index could move. An index that expands to all nodes just loses a replica. */
function assessMovability({ master, layout }: ReadCluster, node: SearchNode, lookUp: PlanLookup): PartialRecoveryPlan {
  const login = buildLogin(master.memberConfig.settings);
  const ask = buildGetCall(login, buildIndexSettingsPath(["index.auto_expand_replicas"]));
  const expanding = lookUp(master.node, { ask, parse: parseIndicesWithSetting, maxBytes: maxResponseBytes });
  if (expanding?.kind !== "value") return { blockers: expanding === null ? [] : [expanding.reason] };
  const byIndex = new Map(listShardsOn(layout, node.id).map((shard) => [shard.index, shard]));
  const examples = [...byIndex.values()]
    .filter(({ index }) => !expanding.value.has(index))
    .sort((one, other) => other.copies.length - one.copies.length);
  const blockers = examples.slice(0, maxCheckedIndices).flatMap((shard) => {
    const copy = shard.copies.find(({ nodeId }) => nodeId === node.id);
    if (copy === undefined || !isActive(copy) || copy.state === "RELOCATING") return [];
    const reading = lookUp(master.node, createExplanationProbe(login, shard, copy.isPrimary, node.id));
    if (reading?.kind !== "value") return reading === null ? [] : [reading.reason];
    const refusals = reading.value.nodes.map(({ refusals: own }) => own[0]);
    if (refusals.length === 0 || refusals.includes(undefined)) return [];
    const { said = "" } = refusals.find((one) => one?.decider !== "same_shard") ?? {};
    const code = said === "" ? "elasticsearch/all-have-copy" : "elasticsearch/cannot-move";
    return [createMessage(code, { shard: formatShard(shard), index: shard.index, said })];
  });
  const unchecked = examples.slice(maxCheckedIndices).map(({ index }) => index);
  return {
    blockers: blockers.slice(0, 3),
    warnings:
      unchecked.length === 0
        ? []
        : [
            createWarning("elasticsearch/warning.moves-unchecked", ["replication-stops unchecked"], {
              indices: formatNameList(unchecked),
            }),
          ],
  };
}

export const drainNode = defineMemberAction<SearchSnapshot, SearchNode>({
  action: "elasticsearch/drain-node",
  baseEffect: "change",
  answers: [],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => {
    if (!isRead(snapshot)) return [checks.hasMaster(snapshot)];
    const mode = getAllocationMode(snapshot.settings);
    return [mode === "all" ? checkOutsidersRead(snapshot) : createMessage("elasticsearch/enable-first", { mode })];
  },
  listMembers: (snapshot) => listDataNodes(snapshot).filter((node) => !isExcluded(snapshot, node)),
  listMemberBlockers: (snapshot, node) => [
    checks.joined(snapshot, node) ?? (isRead(snapshot) ? checkRoom(snapshot, node) : null),
  ],
  plan: (snapshot, node, _options, lookUp = () => null) => {
    if (!isRead(snapshot)) return {};
    const { member, name, id } = node;
    const isNameExact =
      !/[*,]/.test(name) && [...snapshot.layout.nodes.values()].filter((one) => one.name === name).length === 1;
    const setting = `${exclusionPrefix}${isNameExact ? "_name" : "_id"}`;
    const items = [...splitList(getSetting(snapshot.settings, setting)), isNameExact ? name : id];
    const goal = [conditions.drained(member)];
    return {
      ...assessMovability(snapshot, node, lookUp),
      steps: [
        buildListStep(createMessage("elasticsearch/step.exclude", { member }), snapshot, setting, items),
        buildWaitStep(
          createMessage("elasticsearch/step.wait-for-drain", { member }),
          snapshot.master.node,
          goal,
          drainMs,
        ),
      ],
      goal,
    };
  },
});

function listOwnExclusions({ settings }: SearchSnapshot, { identity }: SearchNode) {
  return settings === null || identity.kind !== "value" ? [] : listExclusions(settings, identity.value);
}

export const returnNode = defineMemberAction<SearchSnapshot, SearchNode>({
  action: "elasticsearch/return-node",
  baseEffect: "change",
  answers: ["elasticsearch/NodeExcluded"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => [checks.hasMaster(snapshot)],
  listMembers: (snapshot) => listDataNodes(snapshot).filter((node) => isExcluded(snapshot, node)),
  listMemberBlockers: (snapshot, node) =>
    listOwnExclusions(snapshot, node).map(({ setting, pattern }) => {
      const matchesOther = snapshot.nodes.some(
        (other) =>
          other !== node &&
          listOwnExclusions(snapshot, other).some((one) => one.setting === setting && one.pattern === pattern),
      );
      return matchesOther ? createMessage("elasticsearch/exclusion-shared", { setting, pattern }) : null;
    }),
  plan: (snapshot, node) => {
    if (!isRead(snapshot)) return {};
    const own = listOwnExclusions(snapshot, node);
    const steps = [...new Set(own.map(({ setting }) => setting))].map((setting) => {
      const kept = splitList(getSetting(snapshot.settings, setting)).filter(
        (item) => !own.some((one) => one.setting === setting && one.pattern === item),
      );
      return buildListStep(
        createMessage("elasticsearch/step.include", { member: node.member, setting }),
        snapshot,
        setting,
        kept,
      );
    });
    return { steps, goal: steps.flatMap(({ postconditions }) => postconditions) };
  },
});
