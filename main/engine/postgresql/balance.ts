import type { Balance } from "../../../contract/model/balance";
import type { ObservedMetric } from "../../../contract/model/metric";
import { createMessage } from "../../../contract/i18n/message";
import { extractMetric, createKnownMetric } from "../shared/metric-values";
import { computeBalance } from "../shared/shares";
import { getSessionActivityMetric } from "./members";
import type { PostgresServerSnapshot, PostgresClusterSnapshot } from "./snapshot";

/**
 * Computes how connections, database size and WAL rate are spread across the servers. An uneven spread is not a fault,
 * because every server holds all the data.
 */
export function computePostgresqlBalance({ servers }: PostgresClusterSnapshot): readonly Balance[] {
  return [
    computeBalance("postgresql/balance.connections", "count", servers, (server) =>
      getSessionActivityMetric(server, "count", (activity) => activity.connectionCount),
    ),
    computeBalance("postgresql/balance.databaseBytes", "bytes", servers, (server) =>
      extractMetric(server.sizes, "bytes", (sizes) => sizes.databaseBytes),
    ),
    computeBalance("postgresql/balance.walRate", "bytes-per-second", servers, getWalRateMetric),
  ];
}

function getWalRateMetric(server: PostgresServerSnapshot): ObservedMetric {
  const { id } = server.state.evidence;
  if (server.walBytesPerSecond !== null) return createKnownMetric(server.walBytesPerSecond, "bytes-per-second", id);
  return extractMetric(server.state, "bytes-per-second", () => createMessage("postgresql/needs-two-readings"));
}
