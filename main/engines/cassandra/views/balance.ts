import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { computeImbalanceThresholds } from "../../../../contract/logic/balance-limits";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { createMessage } from "../../../../contract/i18n/message";
import { createMetricWithValue, createMissingMetric, getMetricNumber } from "../../shared/views/metric-values";
import { computeDistributionAcrossMembers } from "../../shared/views/shares";
import { getDataSizeMetric, computeRequestRate } from "./metrics";
import { computeEffectiveOwnership } from "../model/ring";
import { unknownTokenOwnershipMessage, findRingMember, type CassandraSnapshot, type CassandraNode } from "../snapshot";

/**
 * Token ring ownership counts as balanced if the largest node's share is at most this multiple of the mean. That much
 * variation is normal with 16 automatically chosen tokens per node.
 */
const shareTolerance = 1.25;
const loadTolerance = 1.5;
/**
 * Data size imbalance is not reported if every node stores less than this, because system tables then make up most of
 * the data.
 */
const minComparableLoadBytes = 1 << 30;

export function assessCassandraBalance(snapshot: CassandraSnapshot): readonly ClusterLoadDistribution[] {
  const { nodes } = snapshot;
  const isLittle = nodes.every((node) => (getMetricNumber(getDataSizeMetric(node)) ?? 0) < minComparableLoadBytes);
  return [
    assessOwnershipBalance(snapshot),
    assessPerDataCentre(snapshot, (some) =>
      computeDistributionAcrossMembers("cassandra/balance.load", "bytes", some, getDataSizeMetric, {
        tolerance: isLittle ? null : loadTolerance,
      }),
    ),
    assessPerDataCentre(snapshot, (some) =>
      computeDistributionAcrossMembers("cassandra/balance.requests", "per-second", some, computeRequestRate),
    ),
  ];
}

/**
 * Compares each node only with the nodes in its own data centre, because node counts and replication factors differ
 * between data centres. Reports the most uneven data centre.
 */
function assessPerDataCentre(
  { nodes, ringMembers }: CassandraSnapshot,
  assessNodes: (some: readonly CassandraNode[]) => ClusterLoadDistribution,
): ClusterLoadDistribution {
  const centres = new Map(ringMembers.map(({ node, details }) => [node, details.dataCentre]));
  const racks = new Map(ringMembers.map(({ name, details }) => [name, `${details.dataCentre} ${details.rack}`]));
  const ungrouped = assessNodes(nodes);
  const shares = ungrouped.shares.map((share) => {
    const group = racks.get(share.member);
    return group === undefined ? share : { ...share, group };
  });
  const all = { ...ungrouped, shares };
  if (all.skew.state === "missing") return all;
  const [worst = all] = [...new Set(nodes.map((node) => centres.get(node)))]
    .map((centre) => assessNodes(nodes.filter((node) => centres.get(node) === centre)))
    .sort((one, other) => (getMetricNumber(other.skew) ?? 0) - (getMetricNumber(one.skew) ?? 0));
  // With several data centres, report the mean over all nodes but no low and high limits, because each data centre has
  // its own normal range.
  const mean = computeImbalanceThresholds(all)?.mean;
  const hasSeveral = worst.shares.length < shares.length && mean !== undefined;
  return { ...worst, shares, ...(hasSeveral && { limits: { mean, low: null, high: null } }) };
}

/**
 * Assesses ring ownership for the keyspace with the most replicas, because that keyspace determines how much data a
 * node stores.
 */
function assessOwnershipBalance(snapshot: CassandraSnapshot): ClusterLoadDistribution {
  const { ring, ringMembers, keyspaces } = snapshot;
  const [widest] = keyspaces
    .filter(({ replicas }) => replicas.length > 0)
    .sort(
      (one, other) =>
        Number(one.isOwn) - Number(other.isOwn) ||
        (other.replicas[0]?.length ?? 0) - (one.replicas[0]?.length ?? 0) ||
        one.name.localeCompare(other.name),
    );
  const shares = ring === null || widest === undefined ? [] : computeEffectiveOwnership(ring, widest.replicas);
  const getOwnershipMetric = (node: CassandraNode): ObservedMetric => {
    const { id } = node.local.evidence;
    const ringMember = findRingMember(snapshot, node.member);
    const share = ringMember === null ? undefined : shares[ringMembers.indexOf(ringMember)];
    if (share !== undefined) return createMetricWithValue(share, "ratio", id);
    return createMissingMetric(
      ring === null ? unknownTokenOwnershipMessage : createMessage("cassandra/not-in-ring", { member: node.member }),
      id,
    );
  };
  return assessPerDataCentre(snapshot, (some) =>
    computeDistributionAcrossMembers("cassandra/balance.ownership", "ratio", some, getOwnershipMetric, {
      tolerance: shareTolerance,
    }),
  );
}
