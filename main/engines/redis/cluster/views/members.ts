import type { EngineMember } from "../../../api/member";
import { listFigures } from "../../../shared/views/metric-table";
import { getRedisRoleMetric } from "../../server/views/metrics";
import { type ClusterSnapshot } from "../snapshot";
import { clusterNodeMetrics } from "./metrics";

/** Returns one entry per server, with the metrics shown in the members table. */
export function listRedisClusterMembers(snapshot: ClusterSnapshot): readonly EngineMember[] {
  return snapshot.nodes.map((node) => ({
    member: node.member,
    node: node.node,
    role: getRedisRoleMetric("redis-cluster", node),
    figures: listFigures("redis-cluster", clusterNodeMetrics, node, snapshot),
  }));
}
