import type { ClusterLoadDistribution } from "../../../../../contract/model/balance";
import { distributeMetric } from "../../../shared/views/shares";
import { countedCommands, workloadMetrics } from "../../server/views/metrics";
import type { ReplicationSnapshot } from "../snapshot";

/**
 * Compares client connections and command rates across the servers. Data size is not compared, because every server
 * holds the whole dataset.
 */
export function assessReplicationLoadBalance(snapshot: ReplicationSnapshot): readonly ClusterLoadDistribution[] {
  return [
    distributeMetric("redis-replication/balance.clients", workloadMetrics.clients, snapshot.servers, snapshot),
    distributeMetric("redis-replication/balance.commandRate", countedCommands, snapshot.servers, snapshot),
  ];
}
