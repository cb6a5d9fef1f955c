import type { ObservedMetric } from "../../../../contract/model/metric";
import type { NamedMetric } from "../../../../contract/model/health";
import { createMessage } from "../../../../contract/i18n/message";
import type { EngineMember } from "../../api/member";
import { extractMetric, createNotApplicableValue } from "../../shared/views/metric-values";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { getLagBytesMetric, getLagTimeMetric, getRedisRoleMetric, buildWorkloadMetrics } from "../server/metrics";
import { getNodeNameById, findNodeById, type ClusterNode, type ClusterSnapshot } from "./snapshot";
import { countSlots } from "./topology";

/** Returns one entry per server, with the metrics shown in the members table. */
export function listRedisClusterMembers(snapshot: ClusterSnapshot): readonly EngineMember[] {
  return snapshot.nodes.map((node) => ({
    member: node.member,
    node: node.node,
    role: getRedisRoleMetric("redis-cluster", node),
    figures: [...buildClusterMetrics(snapshot, node), ...buildWorkloadMetrics("redis-cluster", node)],
  }));
}

function buildClusterMetrics(snapshot: ClusterSnapshot, node: ClusterNode): readonly NamedMetric[] {
  const own = (
    unit: "text" | "count",
    pick: (own: NonNullable<ClusterNode["own"]>) => string | number | null,
  ): ObservedMetric =>
    extractMetric(node.nodes, unit, (all) => {
      const ownEntry = all.find(({ isMyself }) => isMyself);
      if (ownEntry === undefined) return createMessage("probe/not-told");
      return pick(ownEntry) ?? createNotApplicableValue(createMessage("redis-cluster/not-for-this-role"));
    });
  return [
    {
      name: "redis-cluster/figure.master",
      figure: own("text", ({ masterId }) => (masterId === null ? null : getNodeNameById(snapshot, masterId))),
    },
    {
      name: "redis-cluster/figure.slots",
      figure: own("count", ({ role, ranges }) => (role === "master" ? countSlots(ranges) : null)),
    },
    { name: "redis-cluster/figure.configEpoch", figure: own("count", ({ configEpoch }) => configEpoch) },
    {
      name: "redis-cluster/figure.lagBytes",
      notableRise: anomalyThresholds.lagBytes,
      figure: getClusterReplicaLagMetric(snapshot, node),
    },
    {
      name: "redis-cluster/figure.lagTime",
      notableRise: anomalyThresholds.lagMs,
      figure: getLagTimeMetric("redis-cluster", node),
    },
  ];
}

/** Returns how many bytes the replica is behind the last polled offset of its master. */
export function getClusterReplicaLagMetric(snapshot: ClusterSnapshot, node: ClusterNode): ObservedMetric {
  return getLagBytesMetric(
    "redis-cluster",
    node,
    node.own?.masterId == null ? null : findNodeById(snapshot, node.own.masterId),
  );
}
