import type { ClusterLoadDistribution } from "../../../contract/model/balance";
import { createMessage } from "../../../contract/i18n/message";
import { extractMetric } from "../shared/views/metric-values";
import { computeDistributionAcrossMembers } from "../shared/views/shares";
import { computeRateBetweenPolls } from "./members";
import type { EtcdSnapshot } from "./snapshot";

/**
 * Shows how client load is distributed across etcd members, without raising findings. Data is never unbalanced, because
 * every member stores all keys.
 */
export function computeEtcdBalance({ members }: EtcdSnapshot): readonly ClusterLoadDistribution[] {
  return [
    computeDistributionAcrossMembers("etcd/balance.watchers", "count", members, ({ metrics }) =>
      extractMetric(metrics, "count", ({ watchers }) => watchers ?? createMessage("etcd/not-measured")),
    ),
    computeDistributionAcrossMembers("etcd/balance.requests", "per-second", members, (member) =>
      computeRateBetweenPolls(member, "per-second", (since) => since.requestsPerSecond),
    ),
    computeDistributionAcrossMembers("etcd/balance.clientTraffic", "bytes-per-second", members, (member) =>
      computeRateBetweenPolls(member, "bytes-per-second", (since) => since.clientSentBytesPerSecond),
    ),
  ];
}
