import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { createMessage } from "../../../../contract/i18n/message";
import { buildRateMetric, buildRedisInfoMetric } from "../server/metrics";
import { computeDistributionAcrossMembers } from "../../shared/views/shares";
import type { SentinelSnapshot } from "./snapshot";

/**
 * Compares client connections and command rates across the data servers. Data size is not compared, because each server
 * holds the whole dataset.
 */
export function assessSentinelBalance({ data }: SentinelSnapshot): readonly ClusterLoadDistribution[] {
  const none = createMessage("probe/not-told");
  return [
    computeDistributionAcrossMembers("redis-sentinel/balance.clients", "count", data, (one) =>
      buildRedisInfoMetric(one, "count", none, ({ clients }) => clients.connected),
    ),
    computeDistributionAcrossMembers("redis-sentinel/balance.commandRate", "per-second", data, (one) =>
      buildRateMetric(one, "per-second", ({ statistics }) => statistics.commands),
    ),
  ];
}
