import type { ClusterLoadDistribution } from "../../../../../contract/model/balance";
import type { ObservedMetric } from "../../../../../contract/model/metric";
import { createMessage } from "../../../../../contract/i18n/message";
import { extractMetric, createMetricWithValue } from "../../../shared/views/metric-values";
import { computeDistributionAcrossMembers } from "../../../shared/views/shares";
import { getSessionActivityMetric } from "./members";
import type { PostgresServerSnapshot, PostgresClusterSnapshot } from "../snapshot";

/**
 * Computes how connections, database size and WAL rate are spread across the servers. An uneven spread is not a fault,
 * because every server holds all the data.
 */
export function computePostgresqlBalance({ servers }: PostgresClusterSnapshot): readonly ClusterLoadDistribution[] {
  return [
    computeDistributionAcrossMembers("postgresql/balance.connections", "count", servers, (server) =>
      getSessionActivityMetric(server, "count", (activity) => activity.connectionCount),
    ),
    computeDistributionAcrossMembers("postgresql/balance.databaseBytes", "bytes", servers, (server) =>
      extractMetric(server.sizes, "bytes", (sizes) => sizes.databaseBytes),
    ),
    computeDistributionAcrossMembers("postgresql/balance.walRate", "bytes-per-second", servers, getWalRateMetric),
  ];
}

function getWalRateMetric(server: PostgresServerSnapshot): ObservedMetric {
  const { id } = server.state.evidence;
  if (server.walBytesPerSecond !== null) return createMetricWithValue(server.walBytesPerSecond, "bytes-per-second", id);
  return extractMetric(server.state, "bytes-per-second", () => createMessage("postgresql/needs-two-readings"));
}
