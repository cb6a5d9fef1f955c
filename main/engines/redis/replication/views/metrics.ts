import type { ObservedMetric } from "../../../../../contract/model/metric";
import type { MetricTable } from "../../../shared/views/metric-table";
import { extractMetric, notApplicable } from "../../../shared/views/metric-values";
import { createLagMetrics, workloadMetrics } from "../../server/views/metrics";
import {
  getReplicationSourceName,
  isFenced,
  measureReplicaLagBytes,
  type ReplicationServer,
  type ReplicationSnapshot,
} from "../snapshot";

export const replicationMetrics = {
  master: { unit: "text", read: (server, snapshot) => describeSource(snapshot, server) },
  ...createLagMetrics("redis-replication", (server: ReplicationServer, snapshot: ReplicationSnapshot) =>
    measureReplicaLagBytes(snapshot, server),
  ),
  ...workloadMetrics,
} satisfies MetricTable<ReplicationServer, ReplicationSnapshot>;

export function describeSource(snapshot: ReplicationSnapshot, server: ReplicationServer): ObservedMetric {
  return extractMetric(server.info, "text", ({ replication }) => {
    if (replication === null) return null;
    if (replication.role === "master") return notApplicable("redis-replication/is-a-master");
    return isFenced(server) ? notApplicable("redis-replication/is-fenced") : getReplicationSourceName(snapshot, server);
  });
}
