import type { ClusterLoadDistribution } from "../../../contract/model/balance";
import { computeDistributionAcrossMembers } from "../shared/views/shares";
import { buildRequestRateMetric, readServerMetric } from "./members";
import type { EnsembleSnapshot } from "./snapshot";

/**
 * The highest acceptable ratio of one server's client connections to the mean. Some skew is normal, because clients do
 * not rebalance after a rolling restart.
 */
const maxConnectionSkew = 1.5;
/** Uneven client connections are reported only if the ensemble has at least this many connections in total. */
const minConnectionsForSkew = 30;

/**
 * Compares client connections, watches and request rates across the ZooKeeper servers. Data size is not compared,
 * because every server stores all the data.
 */
export function assessZookeeperBalance({ servers }: EnsembleSnapshot): readonly ClusterLoadDistribution[] {
  const connections = servers.reduce(
    (sum, { measured }) =>
      sum + (measured.kind === "value" ? (measured.value.number("num_alive_connections") ?? 0) : 0),
    0,
  );
  return [
    computeDistributionAcrossMembers(
      "zookeeper/balance.connections",
      "count",
      servers,
      (server) => readServerMetric(server, "count", "num_alive_connections"),
      { tolerance: connections < minConnectionsForSkew ? null : maxConnectionSkew },
    ),
    computeDistributionAcrossMembers("zookeeper/balance.watches", "count", servers, (server) =>
      readServerMetric(server, "count", "watch_count"),
    ),
    computeDistributionAcrossMembers("zookeeper/balance.packets", "per-second", servers, buildRequestRateMetric),
  ];
}
