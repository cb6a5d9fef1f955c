import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { measure } from "../../shared/views/metric-table";
import { getMetricNumber } from "../../shared/views/metric-values";
import { distributeMetric } from "../../shared/views/shares";
import { zookeeperMetrics } from "./metrics";
import type { EnsembleSnapshot } from "../snapshot";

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
export function assessZookeeperBalance(snapshot: EnsembleSnapshot): readonly ClusterLoadDistribution[] {
  const { servers } = snapshot;
  const { connections, watches, requests } = zookeeperMetrics;
  const total = servers.reduce((sum, one) => sum + (getMetricNumber(measure(connections, one, snapshot)) ?? 0), 0);
  const tolerance = total < minConnectionsForSkew ? null : maxConnectionSkew;
  return [
    distributeMetric("zookeeper/balance.connections", connections, servers, snapshot, { tolerance }),
    distributeMetric("zookeeper/balance.watches", watches, servers, snapshot),
    distributeMetric("zookeeper/balance.packets", requests, servers, snapshot),
  ];
}
