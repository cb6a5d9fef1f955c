import type { ClusterLoadDistribution } from "../../../../../contract/model/balance";
import { countedCommands, workloadMetrics } from "../../server/views/metrics";
import { distributeMetric } from "../../../shared/views/shares";
import type { SentinelSnapshot } from "../snapshot";

/**
 * Compares client connections and command rates across the data servers. Data size is not compared, because each server
 * holds the whole dataset.
 */
export function assessSentinelBalance(snapshot: SentinelSnapshot): readonly ClusterLoadDistribution[] {
  return [
    distributeMetric("redis-sentinel/balance.clients", workloadMetrics.clients, snapshot.data, snapshot),
    distributeMetric("redis-sentinel/balance.commandRate", countedCommands, snapshot.data, snapshot),
  ];
}
