import type { Balance } from "../../../contract/model/balance";
import { createMessage } from "../../../contract/i18n/message";
import { extractMetric } from "../shared/metric-values";
import { computeBalance } from "../shared/shares";
import { readServerMetric } from "./members";
import type { EnsembleSnapshot } from "./snapshot";

/** Clients do not rebalance after a rolling restart, so some skew in connections is normal. */
const maxConnectionSkew = 1.5;
/** Skew is not meaningful with fewer connections than this. */
const minConnectionsForSkew = 30;

/** Every server stores all the data, so only client load can be unbalanced. */
export function assessZookeeperBalance({ servers }: EnsembleSnapshot): readonly Balance[] {
  const connections = servers.reduce(
    (sum, { measured }) =>
      sum + (measured.kind === "value" ? (measured.value.number("num_alive_connections") ?? 0) : 0),
    0,
  );
  return [
    computeBalance(
      "zookeeper/balance.connections",
      "count",
      servers,
      (server) => readServerMetric(server, "count", "num_alive_connections"),
      { tolerance: connections < minConnectionsForSkew ? null : maxConnectionSkew },
    ),
    computeBalance("zookeeper/balance.watches", "count", servers, (server) =>
      readServerMetric(server, "count", "watch_count"),
    ),
    computeBalance("zookeeper/balance.packets", "per-second", servers, ({ since, measured }) =>
      extractMetric(measured, "per-second", () => {
        if (since === null) return createMessage("zookeeper/needs-two-readings");
        const received = since.grown("packets_received");
        return received === null ? createMessage("zookeeper/not-measured") : received / since.seconds;
      }),
    ),
  ];
}
