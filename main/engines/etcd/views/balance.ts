import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { distributeMetric } from "../../shared/views/shares";
import { etcdMetrics, readRate } from "./metrics";
import type { EtcdSnapshot } from "../snapshot";

/**
 * Shows how client load is distributed across etcd members, without raising findings. Data is never unbalanced, because
 * every member stores all keys.
 */
export function computeEtcdBalance(snapshot: EtcdSnapshot): readonly ClusterLoadDistribution[] {
  const clientTraffic = { unit: "bytes-per-second", read: readRate((one) => one.clientSentBytesPerSecond) } as const;
  return [
    distributeMetric("etcd/balance.watchers", etcdMetrics.watchers, snapshot.members, snapshot),
    distributeMetric("etcd/balance.requests", etcdMetrics.requests, snapshot.members, snapshot),
    distributeMetric("etcd/balance.clientTraffic", clientTraffic, snapshot.members, snapshot),
  ];
}
