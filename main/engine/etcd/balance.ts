import type { Balance } from "../../../contract/model/balance";
import { createMessage } from "../../../contract/i18n/message";
import { extractMetric } from "../shared/metric-values";
import { computeBalance } from "../shared/shares";
import { getRateMetric } from "./members";
import type { EtcdSnapshot } from "./snapshot";

/**
 * Shows how client load is distributed across etcd members, without raising findings. Data is never unbalanced, because
 * every member stores all keys.
 */
export function computeEtcdBalance({ members }: EtcdSnapshot): readonly Balance[] {
  return [
    computeBalance("etcd/balance.watchers", "count", members, ({ metrics }) =>
      extractMetric(metrics, "count", ({ watchers }) => watchers ?? createMessage("etcd/not-measured")),
    ),
    computeBalance("etcd/balance.requests", "per-second", members, (member) =>
      getRateMetric(member, "per-second", (since) => since.requestsPerSecond),
    ),
    computeBalance("etcd/balance.clientTraffic", "bytes-per-second", members, (member) =>
      getRateMetric(member, "bytes-per-second", (since) => since.clientSentBytesPerSecond),
    ),
  ];
}
