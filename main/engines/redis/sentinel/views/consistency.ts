import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  CrossServerAgreementCheck,
} from "../../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../../contract/model/metric";
import { createMessage } from "../../../../../contract/i18n/message";
import { buildDetailTable } from "../../../shared/views/detail-table";
import { extractMetric } from "../../../shared/views/metric-values";
import { getLagTimeMetric, buildSlowLogTable } from "../../server/views/metrics";
import { isServerStateUnknown, getReplicationInfo } from "../../server/model/server";
import { checkMembersAgreeOnValue } from "../../../shared/views/member-agreement";
import { listStaleSentinelEntries, getMemberNameByAddress } from "../health/sentinels";
import { getReplicaLagMetric } from "./metrics";
import {
  getServerNameByAddress,
  listReplicas,
  getReplicationSource,
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";
import type { SentinelMasterEntry } from "../reading/parsers";

export function assessSentinelConsistency(snapshot: SentinelSnapshot): ClusterConsistencyReport {
  const compareSentinelValue = (
    comparedValue: string,
    pick: (master: SentinelMasterEntry) => number,
  ): CrossServerAgreementCheck =>
    checkMembersAgreeOnValue(`redis-sentinel/claim.${comparedValue}`, snapshot.sentinels, ({ master }) =>
      extractMetric(master, "count", pick),
    );
  return {
    witnesses: [
      compareReportedMasters(snapshot),
      compareSentinelValue("configEpoch", ({ configEpoch }) => configEpoch),
      compareSentinelValue("quorum", ({ quorum }) => quorum),
      compareSentinelValue("sentinels", ({ otherSentinelCount }) => otherSentinelCount + 1),
      compareSentinelValue("replicas", ({ replicaCount }) => replicaCount),
    ],
    tables: [
      buildReplicaTable(snapshot),
      buildStaleEntryTable(snapshot),
      buildSlowLogTable("redis-sentinel", snapshot.data),
    ],
    maps: [],
  };
}

/**
 * Compares which server each member considers the master. A sentinel reports the address that it gives to clients, a
 * master reports itself, and a replica reports its source.
 */
function compareReportedMasters(snapshot: SentinelSnapshot): CrossServerAgreementCheck {
  const getReportedMaster = (one: RedisDataServer | Sentinel): ObservedMetric => {
    if (one.kind === "sentinel")
      return extractMetric(one.master, "text", ({ address }) => getServerNameByAddress(snapshot, address));
    const source = getReplicationSource(one);
    return extractMetric(one.info, "text", () =>
      source === null ? one.member : getServerNameByAddress(snapshot, source),
    );
  };
  return checkMembersAgreeOnValue("redis-sentinel/claim.master", snapshot.members, getReportedMaster);
}

function buildReplicaTable(snapshot: SentinelSnapshot): ConsistencyDetailsTable {
  const getReplicaState = (one: RedisDataServer) => {
    const replication = getReplicationInfo(one);
    return replication?.role === "replica" ? replication : null;
  };
  return buildDetailTable({
    name: "redis-sentinel/table.replicas",
    rows: listReplicas(snapshot).map((of) => ({ subject: of.member, from: of.info.evidence.id, of })),
    columns: [
      [
        "redis-sentinel/column.master",
        "text",
        (one) => getServerNameByAddress(snapshot, getReplicationSource(one) ?? "?"),
      ],
      [
        "redis-sentinel/column.link",
        "text",
        (one) => `redis-sentinel/link.${getReplicaState(one)?.isLinkUp === true ? "up" : "down"}`,
      ],
      ["redis-sentinel/column.lagBytes", "bytes", (one) => getReplicaLagMetric(snapshot, one)],
      ["redis-sentinel/column.lagTime", "duration", (one) => getLagTimeMetric("redis-sentinel", one)],
      [
        "redis-sentinel/column.priority",
        "count",
        (one) =>
          extractMetric(
            one.info,
            "count",
            () => getReplicaState(one)?.priority ?? createMessage("redis-sentinel/is-a-master"),
          ),
      ],
    ],
    complete: !snapshot.data.some(isServerStateUnknown),
    evidence: snapshot.data.map(({ info }) => info.evidence.id),
  });
}

function buildStaleEntryTable(snapshot: SentinelSnapshot): ConsistencyDetailsTable {
  return buildDetailTable({
    name: "redis-sentinel/table.ghosts",
    rows: listStaleSentinelEntries(snapshot).map((of) => ({
      subject: getMemberNameByAddress(snapshot, of.address),
      from: of.by[0]?.master.evidence.id ?? "",
      of,
    })),
    columns: [
      ["redis-sentinel/column.kind", "text", ({ kind }) => `redis-sentinel/role.${kind}`],
      ["redis-sentinel/column.countedBy", "text", ({ by }) => by.map(({ member }) => member).join(", ")],
    ],
    complete: !snapshot.sentinels.some(isServerStateUnknown),
    evidence: snapshot.sentinels.flatMap(({ replicas, sentinels }) => [replicas.evidence.id, sentinels.evidence.id]),
  });
}
