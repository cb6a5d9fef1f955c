import type { ClusterLoadDistribution, BalancePlan, RunningDataTransfer } from "../../../../contract/model/balance";
import type { ObservedMetric, MetricUnit } from "../../../../contract/model/metric";
import { createMessage } from "../../../../contract/i18n/message";
import { createMetricWithValue, createMissingMetric, getMetricNumber } from "../../shared/views/metric-values";
import { chooseBalanceGoal, withoutGoal } from "../../shared/views/balance-goal";
import { measure, type Metric } from "../../shared/views/metric-table";
import { computeDistributionAcrossMembers, distributeMetric } from "../../shared/views/shares";
import { formatPartitionName, type LogDirectory } from "../reading/parsers";
import { kafkaMetrics } from "./metrics";
import {
  computeReplicaCopyProgress,
  listPartitionPlacements,
  listBrokerCapacities,
} from "../recovery/placement/placement";
import { allPartitionsTargetName, rebalancePartitions } from "../recovery/move-partitions";
import { checkZooKeeperConfirmsController } from "../recovery/zookeeper-mode";
import { getServerName, type KafkaSnapshot, type KafkaServer } from "../snapshot";
import type { PartitionMove } from "../recovery/placement/placement-model";
import { planPartitionRebalance } from "../recovery/placement/rebalance";

const tolerance = 1.2;

type KafkaMetric = Metric<KafkaServer, KafkaSnapshot>;

export function assessKafkaBalance(snapshot: KafkaSnapshot): readonly ClusterLoadDistribution[] {
  const brokers = snapshot.servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
  const plans = previewRebalance(snapshot);
  const { leaders, replicas, data: bytes, messages } = kafkaMetrics;
  const listBrokerShares = (metric: KafkaMetric): Shares =>
    brokers.map((server) => ({ member: server.member, amount: measure(metric, server, snapshot) }));
  const listAllDirectoryShares = (unit: MetricUnit, getAmount: (directory: LogDirectory) => number): Shares =>
    brokers.flatMap((server) => listDirectoryShares(server, unit, getAmount));
  const disks = listAllDirectoryShares("bytes", ({ usedBytes }) => usedBytes);
  const counts = [
    distributeMetric("kafka/balance.leaders", leaders, brokers, snapshot, { tolerance, plan: plans.leaders }),
    distributeMetric("kafka/balance.replicas", replicas, brokers, snapshot, { tolerance, plan: plans.replicas }),
  ];
  const data = assessLoadBalance("kafka/balance.bytes", "bytes", listBrokerShares(bytes));
  const balances = [
    // One recovery evens both counts, and it would refill a broker that has just been relieved.
    ...(chooseBalanceGoal(plans.replicas, data) === "data" ? counts.map(withoutGoal) : counts),
    data,
    assessLoadBalance("kafka/balance.messages", "per-second", listBrokerShares(messages)),
    ...(disks.length > brokers.length
      ? [
          assessLoadBalance("kafka/balance.directories", "bytes", disks),
          assessCountBalance("kafka/balance.directory-replicas", listAllDirectoryShares("count", countReplicas)),
        ]
      : []),
    ...(snapshot.racks === null
      ? []
      : [
          assessCountBalance("kafka/balance.rack-leaders", sumByRack(snapshot, leaders)),
          assessCountBalance("kafka/balance.rack-replicas", sumByRack(snapshot, replicas)),
          assessLoadBalance("kafka/balance.rack-bytes", "bytes", sumByRack(snapshot, bytes)),
          assessLoadBalance("kafka/balance.rack-messages", "per-second", sumByRack(snapshot, messages)),
        ]),
  ];
  const racks = new Map(snapshot.layout?.brokers.map(({ id, rack }) => [getServerName(snapshot, id), rack]));
  return balances.map((balance) => ({
    ...balance,
    shares: balance.shares.map((share) => {
      const group = racks.get(share.member);
      return group == null ? share : { ...share, group };
    }),
  }));
}

export function listRunningKafkaReassignments(snapshot: KafkaSnapshot): readonly RunningDataTransfer[] {
  const moving = snapshot.layout?.from.moving;
  if (moving?.kind !== "value" || moving.value.size === 0) return [];
  const { copiedBytes, bytes } = computeReplicaCopyProgress(snapshot, [...moving.value.keys()]);
  // Show the remaining bytes only if the size of every moving partition was read from its leader, because missing sizes
  // would make the reassignment look finished.
  const isMeasured = snapshot.partitions.every(
    (one) =>
      !moving.value.has(formatPartitionName(one)) ||
      snapshot.servers.find(({ nodeId }) => nodeId === one.leader)?.directories.kind === "value",
  );
  const title = createMessage("kafka/move.reassignment", { count: moving.value.size });
  return [{ id: "reassignment", title, leftBytes: isMeasured ? bytes - copiedBytes : null, pause: null }];
}

type Shares = ClusterLoadDistribution["shares"];

/**
 * The minimum data size and message rate for reporting an imbalance between brokers. If every broker is below the
 * minimum, an uneven spread is ignored.
 */
const minLoadForImbalance = { bytes: 2 ** 30, "per-second": 1_000 } satisfies Partial<Record<MetricUnit, number>>;

function assessLoadBalance(
  title: string,
  unit: keyof typeof minLoadForImbalance,
  shares: Shares,
): ClusterLoadDistribution {
  const isSignificant = shares.some(({ amount }) => (getMetricNumber(amount) ?? 0) >= minLoadForImbalance[unit]);
  return computeDistributionAcrossMembers(title, unit, shares, ({ amount }) => amount, {
    tolerance: isSignificant ? tolerance : null,
  });
}

/**
 * Shows how replica or leader counts are spread over racks or disks. The result is never flagged as an imbalance,
 * because racks and brokers differ in size and uneven counts are normal.
 */
const assessCountBalance = (title: string, shares: Shares): ClusterLoadDistribution =>
  computeDistributionAcrossMembers(title, "count", shares, ({ amount }) => amount);

const countReplicas = ({ sizes }: LogDirectory): number => [...sizes.values()].reduce((sum, { size }) => sum + size, 0);

function listDirectoryShares(
  { member, directories }: KafkaServer,
  unit: MetricUnit,
  getAmount: (directory: LogDirectory) => number,
): Shares {
  const { id } = directories.evidence;
  if (directories.kind !== "value") return [{ member, amount: createMissingMetric(directories.reason, id) }];
  return directories.value.map((directory) => ({
    member: `${member}:${directory.path}`,
    amount: directory.hasFailed
      ? createMissingMetric(createMessage("kafka/directory-unread"), id)
      : createMetricWithValue(getAmount(directory), unit, id),
  }));
}

/** Sums a metric over each rack's active brokers. A rack's sum is missing if any of its brokers' values is missing. */
function sumByRack(snapshot: KafkaSnapshot, metric: KafkaMetric): Shares {
  const { layout, servers } = snapshot;
  const sums = new Map<string, ObservedMetric>();
  for (const { id, host, rack } of layout?.brokers ?? []) {
    const server = servers.find(({ nodeId }) => nodeId === id);
    const own =
      server === undefined
        ? createMissingMetric(createMessage("kafka/not-in-inventory", { host }), null)
        : measure(metric, server, snapshot);
    const sum = sums.get(rack ?? "");
    if (sum !== undefined && sum.state !== "known") continue;
    sums.set(rack ?? "", own.state === "known" ? { ...own, value: Number(own.value) + Number(sum?.value ?? 0) } : own);
  }
  return [...sums].map(([member, amount]) => ({ member, amount }));
}

/** Previews the effect of the partition rebalancing action on the leader and replica counts. */
function previewRebalance(snapshot: KafkaSnapshot): Readonly<Record<"leaders" | "replicas", BalancePlan | null>> {
  const brokers = listBrokerCapacities(snapshot, "offer");
  if (
    "code" in brokers ||
    checkZooKeeperConfirmsController(snapshot) !== null ||
    rebalancePartitions.blockers(snapshot).length > 0
  )
    return { leaders: null, replicas: null };
  const partitions = listPartitionPlacements(snapshot);
  const { moves } = planPartitionRebalance(partitions, brokers, (snapshot.racks?.crowded.length ?? 0) > 0);
  const seen = { snapshot, moves, ids: brokers.map(({ id }) => id) };
  return {
    leaders: buildBalancePlan(seen, "kafka/moved.leaders", (replicas) => replicas.slice(0, 1)),
    replicas: buildBalancePlan(seen, "kafka/moved.replicas", (replicas) => replicas),
  };
}

interface PlannedMoves {
  readonly snapshot: KafkaSnapshot;
  readonly ids: readonly number[];
  readonly moves: readonly PartitionMove[];
}

/**
 * Summarizes how the planned partition moves change the leader or replica count of each broker. `selectReplicas` picks
 * the replicas to count: all of them, or only the preferred leader.
 */
function buildBalancePlan(
  { snapshot, ids, moves }: PlannedMoves,
  what: string,
  selectReplicas: (replicas: readonly number[]) => readonly number[],
): BalancePlan | null {
  const counts = new Map(ids.map((id) => [id, 0]));
  const count = (id: number, change: number): void => void counts.set(id, (counts.get(id) ?? 0) + change);
  for (const { replicas } of snapshot.partitions) for (const id of selectReplicas(replicas)) count(id, 1);
  const skewBefore = computeSkew([...counts.values()]);
  const transfers = new Map<string, { from: number; to: number; count: number; bytes: number }>();
  for (const { replicas, to: replicasAfter, bytes } of moves) {
    const [before, after] = [selectReplicas(replicas), selectReplicas(replicasAfter)];
    const removed = before.filter((id) => !after.includes(id));
    for (const [at, to] of after.filter((id) => !before.includes(id)).entries()) {
      const from = removed[at] ?? to;
      const transfer = transfers.get(`${from} ${to}`) ?? { from, to, count: 0, bytes: 0 };
      transfer.count += 1;
      transfer.bytes += replicas.includes(to) ? 0 : bytes;
      transfers.set(`${from} ${to}`, transfer);
      count(from, -1);
      count(to, 1);
    }
  }
  if (transfers.size === 0) return null;
  const evidence = snapshot.layout?.from.directories.evidence.id ?? "";
  const moveSummaries = [...transfers.values()].map(({ from, to, bytes, ...transfer }) => ({
    ...{ from: getServerName(snapshot, from), to: getServerName(snapshot, to), what, count: transfer.count },
    bytes: createMetricWithValue(bytes, "bytes", evidence),
  }));
  const { action } = rebalancePartitions;
  return {
    moves: moveSummaries,
    skewBefore,
    skewAfter: computeSkew([...counts.values()]),
    action,
    target: allPartitionsTargetName,
  };
}

const computeSkew = (counts: readonly number[]): number =>
  (Math.max(...counts) * counts.length) / counts.reduce((sum, one) => sum + one, 0);
