import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import type { ClusterConsistencyReport } from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { createMessage } from "../../../../contract/i18n/message";
import type { EngineMember } from "../../api/member";
import { buildDetailTable } from "../../shared/views/detail-table";
import { extractMetric, createMetricWithValue, createNotApplicableValue } from "../../shared/views/metric-values";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import {
  getLagTimeMetric,
  buildRateMetric,
  getRedisRoleMetric,
  buildSlowLogTable,
  buildRedisInfoMetric,
  buildWorkloadMetrics,
} from "../server/metrics";
import { isServerStateUnknown, getReplicaState } from "../server/server";
import { computeDistributionAcrossMembers } from "../../shared/views/shares";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import {
  isReplicatingFrom,
  isFenced,
  listMasters,
  listReplicas,
  measureReplicaLagBytes,
  getReplicationSourceName,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "./snapshot";

const engine = "redis-replication";
const notReported = createMessage("probe/not-told");

export function listRedisReplicationMembers(snapshot: ReplicationSnapshot): readonly EngineMember[] {
  return snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: isFenced(server)
      ? createMetricWithValue(`${engine}/role.fenced`, "text", server.info.evidence.id)
      : getRedisRoleMetric(engine, server),
    figures: [
      { name: `${engine}/figure.master`, figure: describeSource(snapshot, server) },
      {
        name: `${engine}/figure.lagBytes`,
        notableRise: anomalyThresholds.lagBytes,
        figure: measureReplicaLagBytes(snapshot, server),
      },
      {
        name: `${engine}/figure.lagTime`,
        notableRise: anomalyThresholds.lagMs,
        figure: getLagTimeMetric(engine, server),
      },
      ...buildWorkloadMetrics(engine, server),
    ],
  }));
}

function describeSource(snapshot: ReplicationSnapshot, server: ReplicationServer): ObservedMetric {
  return extractMetric(server.info, "text", ({ replication }) => {
    if (replication === null) return notReported;
    if (replication.role === "master") return createNotApplicableValue(createMessage("redis-replication/is-a-master"));
    return isFenced(server)
      ? createNotApplicableValue(createMessage("redis-replication/is-fenced"))
      : getReplicationSourceName(snapshot, server);
  });
}

/**
 * Compares client connections and command rates across the servers. Data size is not compared, because every server
 * holds the whole dataset.
 */
export function assessReplicationLoadBalance({ servers }: ReplicationSnapshot): readonly ClusterLoadDistribution[] {
  return [
    computeDistributionAcrossMembers("redis-replication/balance.clients", "count", servers, (server) =>
      buildRedisInfoMetric(server, "count", notReported, ({ clients }) => clients.connected),
    ),
    computeDistributionAcrossMembers("redis-replication/balance.commandRate", "per-second", servers, (server) =>
      buildRateMetric(server, "per-second", ({ statistics }) => statistics.commands),
    ),
  ];
}

export function assessReplicationConsistency(snapshot: ReplicationSnapshot): ClusterConsistencyReport {
  const { servers } = snapshot;
  const nameMaster = (server: ReplicationServer): string =>
    listMasters(snapshot).find((master) => master === server || isReplicatingFrom(snapshot, server, master))?.member ??
    getReplicationSourceName(snapshot, server);
  const replicas = buildDetailTable({
    name: "redis-replication/table.replicas",
    rows: listReplicas(snapshot).map((of) => ({ subject: of.member, from: of.info.evidence.id, of })),
    columns: [
      ["redis-replication/column.master", "text", (replica) => describeSource(snapshot, replica)],
      [
        "redis-replication/column.link",
        "text",
        (replica) => `${engine}/link.${getReplicaState(replica)?.isLinkUp === true ? "up" : "down"}`,
      ],
      ["redis-replication/column.lagBytes", "bytes", (replica) => measureReplicaLagBytes(snapshot, replica)],
      ["redis-replication/column.lagTime", "duration", (replica) => getLagTimeMetric(engine, replica)],
      ["redis-replication/column.priority", "count", (replica) => getReplicaState(replica)?.priority ?? notReported],
    ],
    complete: !servers.some(isServerStateUnknown),
    evidence: servers.map(({ info }) => info.evidence.id),
  });
  return {
    witnesses: [
      checkMembersAgreeOnValue("redis-replication/claim.master", servers, (server) =>
        extractMetric(server.info, "text", () => nameMaster(server)),
      ),
      checkMembersAgreeOnValue("redis-replication/claim.replicationId", servers, (server) =>
        buildRedisInfoMetric(server, "text", notReported, ({ replication }) => replication?.replicationId ?? null),
      ),
    ],
    tables: [replicas, buildSlowLogTable(engine, servers)],
    maps: [],
  };
}
