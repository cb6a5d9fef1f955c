import type { ObservedMetric } from "../../../../../contract/model/metric";
import { createSource, type MetricReader, type MetricTable } from "../../../shared/views/metric-table";
import { notApplicable } from "../../../shared/views/metric-values";
import { createLagMetrics, getLagBytesMetric, workloadMetrics } from "../../server/views/metrics";
import { getNodeNameById, findNodeById, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { countSlots } from "../model/topology";

const fromNodes = createSource(({ nodes }: ClusterNode) => nodes);

export const clusterNodeMetrics = {
  master: {
    unit: "text",
    read: fromOwnEntry(({ masterId }, snapshot) => (masterId === null ? null : getNodeNameById(snapshot, masterId))),
  },
  slots: { unit: "count", read: fromOwnEntry(({ role, ranges }) => (role === "master" ? countSlots(ranges) : null)) },
  configEpoch: { unit: "count", read: fromOwnEntry(({ configEpoch }) => configEpoch) },
  ...createLagMetrics("redis-cluster", (node: ClusterNode, snapshot: ClusterSnapshot) =>
    getClusterReplicaLagMetric(snapshot, node),
  ),
  ...workloadMetrics,
} satisfies MetricTable<ClusterNode, ClusterSnapshot>;

/** Reads a node's own line of CLUSTER NODES. `select` returns null for a value that its role does not have. */
function fromOwnEntry(
  select: (own: NonNullable<ClusterNode["own"]>, snapshot: ClusterSnapshot) => string | number | null,
): MetricReader<ClusterNode, ClusterSnapshot> {
  return fromNodes((all, _, snapshot) => {
    const own = all.find(({ isMyself }) => isMyself);
    return own && (select(own, snapshot) ?? notApplicable("redis-cluster/not-for-this-role"));
  });
}

/** Returns how many bytes the replica is behind the last polled offset of its master. */
export function getClusterReplicaLagMetric(snapshot: ClusterSnapshot, node: ClusterNode): ObservedMetric {
  return getLagBytesMetric(
    "redis-cluster",
    node,
    node.own?.masterId == null ? null : findNodeById(snapshot, node.own.masterId),
  );
}
