import type { ObservedMetric } from "../../../../../contract/model/metric";
import { createSource, type MetricTable } from "../../../shared/views/metric-table";
import { createMetricWithValue, notApplicable } from "../../../shared/views/metric-values";
import { createLagMetrics, fromInfo, getLagBytesMetric, workloadMetrics } from "../../server/views/metrics";
import {
  findDataServerByAddress,
  getServerNameByAddress,
  getReplicationSource,
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";

const fromDataServer = createSource(({ info }: RedisDataServer) => info);
const fromMaster = createSource(({ master }: Sentinel) => master);
const fromQuorum = createSource(({ quorum }: Sentinel) => quorum);

export const dataServerMetrics = {
  master: {
    unit: "text",
    read: fromDataServer(({ replication }, server, snapshot) => {
      if (replication === null) return null;
      const source = getReplicationSource(server);
      return source === null ? notApplicable("redis-sentinel/is-a-master") : getServerNameByAddress(snapshot, source);
    }),
  },
  ...createLagMetrics("redis-sentinel", (server: RedisDataServer, snapshot: SentinelSnapshot) =>
    getReplicaLagMetric(snapshot, server),
  ),
  goodReplicas: {
    unit: "count",
    read: fromInfo(({ replication }) => {
      if (replication === null) return null;
      if (replication.role === "replica") return notApplicable("redis-sentinel/is-a-replica");
      return replication.goodReplicaCount ?? notApplicable("redis-sentinel/no-gate");
    }),
  },
  ...workloadMetrics,
  address: {
    unit: "text",
    read: ({ memberConfig, info }) => createMetricWithValue(memberConfig.settings.announced, "text", info.evidence.id),
  },
} satisfies MetricTable<RedisDataServer, SentinelSnapshot>;

export const sentinelMetrics = {
  master: { unit: "text", read: fromMaster(({ address }, _, snapshot) => getServerNameByAddress(snapshot, address)) },
  configEpoch: { unit: "count", read: fromMaster(({ configEpoch }) => configEpoch) },
  quorum: { unit: "count", read: fromMaster(({ quorum }) => quorum) },
  usable: { unit: "count", read: fromQuorum(({ usableCount }) => usableCount) },
  downAfter: { unit: "duration", read: fromMaster(({ downAfterMs }) => downAfterMs) },
  failoverTimeout: { unit: "duration", read: fromMaster(({ failoverTimeoutMs }) => failoverTimeoutMs) },
  tilt: { unit: "flag", read: fromInfo(({ sentinel }) => sentinel?.isTilted) },
  version: workloadMetrics.version,
  uptime: workloadMetrics.uptime,
} satisfies MetricTable<Sentinel, SentinelSnapshot>;

/** Returns how many bytes the replica is behind the last polled offset of its master. */
export function getReplicaLagMetric(snapshot: SentinelSnapshot, one: RedisDataServer): ObservedMetric {
  return getLagBytesMetric("redis-sentinel", one, findDataServerByAddress(snapshot, getReplicationSource(one) ?? ""));
}
