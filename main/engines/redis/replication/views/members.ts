import type { EngineMember } from "../../../api/member";
import { listFigures } from "../../../shared/views/metric-table";
import { createMetricWithValue } from "../../../shared/views/metric-values";
import { getRedisRoleMetric } from "../../server/views/metrics";
import { replicationMetrics } from "./metrics";
import { isFenced, type ReplicationSnapshot } from "../snapshot";

export function listRedisReplicationMembers(snapshot: ReplicationSnapshot): readonly EngineMember[] {
  return snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: isFenced(server)
      ? createMetricWithValue("redis-replication/role.fenced", "text", server.info.evidence.id)
      : getRedisRoleMetric("redis-replication", server),
    figures: listFigures("redis-replication", replicationMetrics, server, snapshot),
  }));
}
