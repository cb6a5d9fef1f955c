import type { ClusterConsistencyReport } from "../../../../../contract/model/consistency";
import { createMessage } from "../../../../../contract/i18n/message";
import { buildDetailTable } from "../../../shared/views/detail-table";
import { extractMetric } from "../../../shared/views/metric-values";
import { getLagTimeMetric, buildSlowLogTable } from "../../server/views/metrics";
import { isServerStateUnknown, getReplicaState } from "../../server/model/server";
import { checkMembersAgreeOnValue } from "../../../shared/views/member-agreement";
import {
  isReplicatingFrom,
  listMasters,
  listReplicas,
  measureReplicaLagBytes,
  getReplicationSourceName,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "../snapshot";
import { describeSource } from "./metrics";

const engine = "redis-replication";
const notReported = createMessage("probe/not-told");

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
        extractMetric(server.info, "text", ({ replication }) => replication?.replicationId),
      ),
    ],
    tables: [replicas, buildSlowLogTable(engine, servers)],
    maps: [],
  };
}
