import type { ClusterLoadDistribution, BalancePlan, RunningDataTransfer } from "../../../../contract/model/balance";
import type { EvidenceId } from "../../../../contract/model/metric";
import { createMessage } from "../../../../contract/i18n/message";
import { createMetricWithValue, createMissingMetric } from "../../shared/views/metric-values";
import { computeDistributionAcrossMembers } from "../../shared/views/shares";
import {
  balanceThresholdPercent,
  estimateBytesToMove,
  getDiskBalancerPlan,
  getUtilization,
  listRunningBalancers,
  planHdfsBlockMoves,
  computeMaxUtilizationDeviation,
  listDataNodeStorageUsage,
  sumStorageUsage,
  listVolumeStorageUsage,
  type BlockMove,
  type StorageUsage,
} from "./utilization";
import { lowestBalancerBandwidthLabel, startBalancer, stopBalancer } from "../recovery/balancer";
import { startDiskBalancer, stopDiskBalancer } from "../recovery/disk-balancer";
import { findActiveNameNode, type HdfsSnapshot } from "../snapshot";

type BalanceAction = Pick<BalancePlan, "action" | "target">;

export function assessHdfsBalance(snapshot: HdfsSnapshot): readonly ClusterLoadDistribution[] {
  return [...assessDataNodeBalance(snapshot), ...assessVolumeBalance(snapshot)];
}

export function listRunningHdfsBalancerJobs(snapshot: HdfsSnapshot): readonly RunningDataTransfer[] {
  const balancers = listRunningBalancers(snapshot).map(({ nameNode: { node }, points }) => ({
    id: `balancer ${node}`,
    title: createMessage("hdfs/move.balancer", { node, points }),
    leftBytes: estimateBytesToMove(snapshot, points),
    pause: { action: stopBalancer.action, target: node },
  }));
  const diskBalancers = snapshot.dataNodes.flatMap((dataNode): readonly RunningDataTransfer[] => {
    const plan = getDiskBalancerPlan(dataNode);
    if (plan?.isRunning !== true) return [];
    const { member } = dataNode;
    return [
      {
        id: `disks ${member} ${plan.id}`,
        title: createMessage("hdfs/move.disks", { member }),
        leftBytes: Math.max(0, plan.totalBytes - plan.movedBytes),
        totalBytes: plan.totalBytes,
        pause: { action: stopDiskBalancer.action, target: member },
      },
    ];
  });
  return [...balancers, ...diskBalancers];
}

function assessDataNodeBalance(snapshot: HdfsSnapshot): readonly ClusterLoadDistribution[] {
  const status = findActiveNameNode(snapshot)?.answer;
  if (status?.kind !== "value") {
    const missing = createMissingMetric(createMessage("hdfs/no-one-active"), status?.evidence.id ?? null);
    return [computeDistributionAcrossMembers("hdfs/balance.used", "ratio", [{ member: "HDFS" }], () => missing)];
  }
  const { id } = status.evidence;
  const stores = listDataNodeStorageUsage(snapshot);
  const names = [...new Set(stores.map(({ rack }) => rack))].sort();
  const racks = names.map((name) =>
    sumStorageUsage(
      name,
      stores.filter(({ rack }) => rack === name),
    ),
  );
  return [
    assessStoreBalance("hdfs/balance.used", stores, id, {
      action: startBalancer.action,
      target: lowestBalancerBandwidthLabel,
    }),
    // Show the disk utilization of each rack, but never report racks as unbalanced. A small rack is expected to be
    // fuller, because every block needs a replica in a second rack.
    ...(racks.length > 1
      ? [
          computeDistributionAcrossMembers("hdfs/balance.racks", "ratio", racks, (one) =>
            createMetricWithValue(getUtilization(one), "ratio", id),
          ),
        ]
      : []),
  ];
}

/**
 * Assesses how evenly data is spread over the disks (volumes) of a DataNode. Only the most uneven DataNode is assessed
 * in detail, because a large cluster has tens of thousands of volumes. The others get just an imbalance metric.
 */
function assessVolumeBalance({ dataNodes }: HdfsSnapshot): readonly ClusterLoadDistribution[] {
  const uneven = dataNodes
    .flatMap((dataNode) => {
      const volumes = listVolumeStorageUsage(dataNode);
      return volumes.length > 1 ? [{ dataNode, volumes, points: computeMaxUtilizationDeviation(volumes) }] : [];
    })
    .sort((one, other) => other.points - one.points);
  const [worst] = uneven;
  if (worst === undefined) return [];
  const { member, answer } = worst.dataNode;
  const balance = assessStoreBalance("hdfs/balance.volumes", worst.volumes, answer.evidence.id, {
    action: startDiskBalancer.action,
    target: member,
  });
  // The verdict is "unknown" instead of "balanced" if any DataNode could not be read, because its volumes may be
  // unbalanced.
  const isUnconfirmed = balance.verdict === "balanced" && dataNodes.some((one) => one.answer.kind !== "value");
  const disks = uneven.slice(0, maxDiskRows).map(({ dataNode, volumes }) => {
    const mean = getUtilization(sumStorageUsage("", volumes));
    return {
      member: dataNode.member,
      disks: volumes.map((volume) => ({
        path: volume.member.slice(dataNode.member.length + 1),
        used: getUtilization(volume),
        isOutside: Math.abs(getUtilization(volume) - mean) > balanceThresholdPercent / 100,
      })),
    };
  });
  return [{ ...balance, disks, ...(isUnconfirmed && { verdict: "unknown" }) }];
}

const maxDiskRows = 24;

function assessStoreBalance(
  measure: string,
  stores: readonly (StorageUsage & { readonly rack?: string })[],
  id: EvidenceId,
  balanceAction: BalanceAction,
): ClusterLoadDistribution {
  const moves = planHdfsBlockMoves(stores, balanceThresholdPercent);
  const maxSkew = 1 + balanceThresholdPercent / 100 / getUtilization(sumStorageUsage("", stores));
  // The highest allowed ratio of one DataNode's or volume's utilization to the mean. It is null (no limit) if so little
  // data is stored that the limit could never be exceeded.
  const tolerance = moves.length > 0 || maxSkew < stores.length ? maxSkew : null;
  const shared = computeDistributionAcrossMembers(
    measure,
    "ratio",
    stores,
    (one) => createMetricWithValue(getUtilization(one), "ratio", id),
    { tolerance },
  );
  const mean = getUtilization(sumStorageUsage("", stores));
  const margin = balanceThresholdPercent / 100;
  const predict = createUtilizationPredictor(moves);
  const balance: ClusterLoadDistribution = {
    ...shared,
    shares: stores.map((store) => ({
      member: store.member,
      amount: createMetricWithValue(getUtilization(store), "ratio", id),
      ...(store.rack !== undefined && { group: store.rack }),
      ...(moves.length > 0 && { after: predict(store) }),
    })),
    ...(stores.length > 0 && { limits: { mean, low: Math.max(0, mean - margin), high: Math.min(1, mean + margin) } }),
  };
  // Reports an imbalance whenever Hadoop's balancer would move blocks. That includes under-utilized storage, such as a
  // newly added DataNode.
  if (moves.length > 0)
    return { ...balance, verdict: "skewed", plan: { ...buildPlanPreview(stores, moves, id), ...balanceAction } };
  return tolerance === null ? balance : { ...balance, verdict: "balanced" };
}

function createUtilizationPredictor(moves: readonly BlockMove[]): (store: StorageUsage) => number {
  const gained = new Map<StorageUsage, number>();
  for (const { from, to, bytes } of moves)
    gained.set(from, (gained.get(from) ?? 0) - bytes).set(to, (gained.get(to) ?? 0) + bytes);
  return (store) => (store.usedBytes + (gained.get(store) ?? 0)) / store.capacityBytes;
}

function buildPlanPreview(
  stores: readonly StorageUsage[],
  moves: readonly BlockMove[],
  id: EvidenceId,
): Omit<BalancePlan, keyof BalanceAction> {
  const computeSkew = (all: readonly number[]): number =>
    (Math.max(...all) * all.length) / all.reduce((one, other) => one + other);
  return {
    moves: moves.map(({ from, to, bytes }) => ({
      from: from.member,
      to: to.member,
      what: "hdfs/balance.blocks",
      count: Math.ceil((from.blocks * bytes) / from.usedBytes),
      bytes: createMetricWithValue(bytes, "bytes", id),
    })),
    skewBefore: computeSkew(stores.map(getUtilization)),
    skewAfter: computeSkew(stores.map(createUtilizationPredictor(moves))),
  };
}
