import type { ClusterLoadDistribution } from "../../../../../contract/model/balance";
import { distributeMetric } from "../../../shared/views/shares";
import { postgresqlMetrics } from "./metrics";
import type { PostgresClusterSnapshot } from "../snapshot";

/** Compares the servers' load. Every server holds all the data, and no spread of the load is wrong in itself. */
export function computePostgresqlBalance(snapshot: PostgresClusterSnapshot): readonly ClusterLoadDistribution[] {
  return [
    distributeMetric("postgresql/balance.connections", postgresqlMetrics.connections, snapshot.servers, snapshot),
    distributeMetric("postgresql/figure.transactions", postgresqlMetrics.transactions, snapshot.servers, snapshot),
  ];
}
