import type { EngineMember } from "../../api/member";
import { listFigures } from "../../shared/views/metric-table";
import { buildRoleMetric } from "../../shared/views/role-metric";
import type { CassandraSnapshot } from "../snapshot";
import { cassandraMetrics } from "./metrics";

export function listCassandraMembers(snapshot: CassandraSnapshot): readonly EngineMember[] {
  return snapshot.nodes.map((node) => ({
    member: node.member,
    node: node.node,
    role: buildRoleMetric("cassandra", node, node.local),
    figures: listFigures("cassandra", cassandraMetrics, node, snapshot),
  }));
}
