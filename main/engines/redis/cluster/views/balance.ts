import type { ClusterLoadDistribution, BalancePlan } from "../../../../../contract/model/balance";
import type { ObservedMetric, MetricUnit } from "../../../../../contract/model/metric";
import { createMessage } from "../../../../../contract/i18n/message";
import {
  createMetricWithValue,
  createMissingMetric,
  getMetricNumber,
  extractMetric,
} from "../../../shared/views/metric-values";
import { countedCommands } from "../../server/views/metrics";
import { chooseBalanceGoal, movesRealData, withoutGoal } from "../../../shared/views/balance-goal";
import { computeDistributionAcrossMembers } from "../../../shared/views/shares";
import { getNodeName, findNodeById, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { countSlots, type ClusterNodesEntry } from "../model/topology";
import type { RedisInfo } from "../../../../remote/probe/parse/redis-info";
import { measure } from "../../../shared/views/metric-table";

/**
 * A master counts as balanced if it owns at most 2% more slots than an even share. redis-cli uses the same threshold.
 */
const slotTolerance = 1.02;
const loadTolerance = 1.3;
const clientCountTolerance = 1.5;

/** A planned move of `count` hash slots from one master to another. */
export interface SlotMove {
  readonly from: string;
  readonly to: string;
  readonly count: number;
  /**
   * The estimated size of the data to move, based on the mean slot size on the source master. An individual slot can be
   * much larger.
   */
  readonly bytes: number | null;
}

/** Whether a rebalance equalizes the number of slots or the size of the data. */
export type SlotBalanceCriterion = "slots" | "bytes";

export function assessRedisClusterBalance(snapshot: ClusterSnapshot): readonly ClusterLoadDistribution[] {
  const masters = listBalanceMasters(snapshot);
  const buildShare = (
    name: string,
    unit: MetricUnit,
    getAmount: (master: Master) => ObservedMetric,
    tolerance: number | null,
    plan: BalancePlan | null = null,
  ): ClusterLoadDistribution =>
    computeDistributionAcrossMembers(`redis-cluster/balance.${name}`, unit, masters, getAmount, { tolerance, plan });
  const info = (unit: MetricUnit, pick: (info: RedisInfo) => number | null) => (master: Master) =>
    master.node === null ? unmonitoredMetric : extractMetric(master.node.info, unit, pick);
  const keys = info("count", ({ keyCount }) => keyCount);
  const clients = info("count", ({ clients: { connected } }) => connected);
  const slots = buildShare("slots", "count", getSlotCountMetric, slotTolerance, buildRebalancePlan(snapshot, "slots"));
  const bytes = buildShare(
    "bytes",
    "bytes",
    getDatasetSizeMetric,
    loadTolerance,
    buildRebalancePlan(snapshot, "bytes"),
  );
  const keyCounts = buildShare("keys", "count", keys, loadTolerance);
  const isDataUneven = chooseBalanceGoal(slots.plan, bytes) === "data";
  const isNoise = bytes.plan !== null && !movesRealData(bytes.plan);
  return [
    isDataUneven ? withoutGoal(slots) : slots,
    isNoise || (!isDataUneven && slots.plan !== null) ? withoutGoal(bytes) : bytes,
    isNoise || isDataUneven ? withoutGoal(keyCounts) : keyCounts,
    buildShare("commandRate", "per-second", getCommandRateMetric, null),
    buildShare("clients", "count", clients, clientCountTolerance),
    assessVotesByHost(masters),
  ];
}

const unmonitoredMetric = createMissingMetric(createMessage("redis-cluster/not-in-inventory"), null);

interface Master {
  readonly member: string;
  readonly known: ClusterNodesEntry;
  readonly node: ClusterNode | null;
}

/**
 * Lists the masters that take part in a rebalance: all that have not failed. Masters without slots are included,
 * because they can receive some.
 */
function listBalanceMasters(snapshot: ClusterSnapshot): readonly Master[] {
  return (snapshot.leading?.known ?? [])
    .filter(({ role, failure, flags }) => role === "master" && failure !== "agreed" && !flags.includes("handshake"))
    .map((known) => ({ member: getNodeName(snapshot, known), known, node: findNodeById(snapshot, known.id) }))
    .sort((one, other) => one.member.localeCompare(other.member));
}

function getSlotCountMetric({ known: { ranges }, node }: Master): ObservedMetric {
  return node === null ? unmonitoredMetric : createMetricWithValue(countSlots(ranges), "count", node.nodes.evidence.id);
}

function getDatasetSizeMetric({ node }: Master): ObservedMetric {
  return node === null
    ? unmonitoredMetric
    : extractMetric(node.info, "bytes", ({ memory }) => memory?.datasetBytes ?? null);
}

function getCommandRateMetric({ node }: Master): ObservedMetric {
  return node === null ? unmonitoredMetric : measure(countedCommands, node, null);
}

/**
 * Compares how many slot-owning masters each host runs. Each such master has one failover vote, so losing a host with
 * half of them takes the whole cluster down.
 */
function assessVotesByHost(masters: readonly Master[]): ClusterLoadDistribution {
  const hosts = new Map<string, { count: number; evidence: string }>();
  for (const {
    node,
    known: { ranges },
  } of masters) {
    if (node === null || ranges.length === 0) continue;
    const { count } = hosts.get(node.node) ?? { count: 0 };
    hosts.set(node.node, { count: count + 1, evidence: node.nodes.evidence.id });
  }
  const votes = [...hosts].map(([member, host]) => ({ member, ...host }));
  const getAmount = ({ count, evidence }: (typeof votes)[number]): ObservedMetric =>
    createMetricWithValue(count, "count", evidence);
  return computeDistributionAcrossMembers("redis-cluster/balance.votesByHost", "count", votes, getAmount, {
    tolerance: loadTolerance,
  });
}

/**
 * Returns the slot moves that balance the masters. Returns null if there are fewer than two masters or a required size
 * is unknown.
 */
export function planSlotMoves(snapshot: ClusterSnapshot, balanceBy: SlotBalanceCriterion): readonly SlotMove[] | null {
  const masters = listBalanceMasters(snapshot);
  const measured = masters.map((master) => ({
    member: master.member,
    slots: countSlots(master.known.ranges),
    bytes: getMetricNumber(getDatasetSizeMetric(master)),
  }));
  if (measured.length < 2) return null;
  const bytesPerSlot = (one: (typeof measured)[number]): number | null =>
    one.bytes === null || one.slots === 0 ? null : one.bytes / one.slots;
  if (balanceBy === "bytes" && measured.some(({ bytes }) => bytes === null)) return null;
  const load = (one: (typeof measured)[number]): number => (balanceBy === "slots" ? one.slots : (one.bytes ?? 0));
  const mean = measured.reduce((sum, one) => sum + load(one), 0) / measured.length;
  const tolerance = balanceBy === "slots" ? slotTolerance : loadTolerance;
  if (mean === 0 || Math.max(...measured.map(load)) / mean <= tolerance) return [];
  const sources = measured.map((one) => ({ ...one, over: load(one) - mean })).filter(({ over }) => over > 0);
  const destinations = measured.map((one) => ({ ...one, under: mean - load(one) })).filter(({ under }) => under > 0);
  const moves: SlotMove[] = [];
  for (const source of sources) {
    const size = bytesPerSlot(source);
    for (const destination of destinations) {
      const amount = Math.max(0, Math.min(source.over, destination.under));
      const count = balanceBy === "slots" ? Math.floor(amount) : roundSlotCount(amount / (size ?? Infinity));
      if (count < 1) continue;
      moves.push({
        from: source.member,
        to: destination.member,
        count,
        bytes: size === null ? null : Math.round(size * count),
      });
      const moved = balanceBy === "slots" ? count : count * (size ?? 0);
      source.over -= moved;
      destination.under -= moved;
    }
  }
  return moves;
}

/**
 * Rounds a slot count to three significant bits (for example, 1000 becomes 1024). This keeps the rebalance plan
 * stable when data sizes change slightly between polls.
 */
export function roundSlotCount(amount: number, round = Math.round): number {
  const step = 2 ** Math.max(0, Math.floor(Math.log2(amount)) - 2);
  return round(amount / step) * step;
}

function buildRebalancePlan(snapshot: ClusterSnapshot, balanceBy: SlotBalanceCriterion): BalancePlan | null {
  const moves = planSlotMoves(snapshot, balanceBy);
  if (moves === null || moves.length === 0) return null;
  const masters = listBalanceMasters(snapshot);
  const loads = new Map(
    masters.map((master) => [
      master.member,
      balanceBy === "slots" ? countSlots(master.known.ranges) : (getMetricNumber(getDatasetSizeMetric(master)) ?? 0),
    ]),
  );
  const skew = (): number => {
    const all = [...loads.values()];
    return (Math.max(...all) * all.length) / all.reduce((sum, one) => sum + one, 0);
  };
  const skewBefore = skew();
  for (const { from, to, count, bytes } of moves) {
    const moved = balanceBy === "slots" ? count : (bytes ?? 0);
    loads.set(from, (loads.get(from) ?? 0) - moved);
    loads.set(to, (loads.get(to) ?? 0) + moved);
  }
  const evidence = snapshot.leading?.node.nodes.evidence.id ?? null;
  return {
    moves: moves.map(({ from, to, count, bytes }) => ({
      from,
      to,
      what: "redis-cluster/slots",
      count,
      bytes:
        bytes === null || evidence === null
          ? createMissingMetric(createMessage("probe/not-told"), evidence)
          : createMetricWithValue(bytes, "bytes", evidence),
    })),
    skewBefore,
    skewAfter: skew(),
    action: `redis-cluster/rebalance-by-${balanceBy}`,
    target: allMastersTargetLabel,
  };
}

/** The name shown as the target of a rebalance, which applies to all masters instead of a single server. */
export const allMastersTargetLabel = "all masters";
