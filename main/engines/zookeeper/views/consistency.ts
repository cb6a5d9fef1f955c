import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  CrossServerAgreementCheck,
} from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { createMessage } from "../../../../contract/i18n/message";
import { buildDetailTable } from "../../shared/views/detail-table";
import { extractMetric, createMetricWithValue, createMissingMetric } from "../../shared/views/metric-values";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import {
  countTransactionsBehind,
  getConfiguredServerList,
  findLeader,
  getServerName,
  listLeaders,
  listServersServingClients,
  type EnsembleSnapshot,
  type ZookeeperServer,
} from "../snapshot";
import { formatServerListsForComparison, formatServerList, type EnsembleMembership } from "../reading/server-lines";

export function assessZookeeperConsistency(snapshot: EnsembleSnapshot): ClusterConsistencyReport {
  const compareValue = (
    name: string,
    getValue: (server: ZookeeperServer) => ObservedMetric,
  ): CrossServerAgreementCheck => checkMembersAgreeOnValue(`zookeeper/claim.${name}`, snapshot.servers, getValue);
  return {
    witnesses: [
      compareValue("leader", (server) => getReportedLeader(snapshot, server)),
      compareValue("epoch", ({ disk }) =>
        extractMetric(disk, "text", ({ currentEpoch }) =>
          currentEpoch === null ? createMessage("zookeeper/epoch-unread") : String(currentEpoch),
        ),
      ),
      compareValue("acceptedEpoch", ({ disk }) =>
        extractMetric(disk, "text", ({ acceptedEpoch }) =>
          acceptedEpoch === null ? createMessage("zookeeper/epoch-unread") : String(acceptedEpoch),
        ),
      ),
      compareValue("servers", ({ list }) => extractMetric(list, "text", (own) => formatComparableList(snapshot, own))),
      compareValue("configuration", (server) =>
        extractMetric(server.disk, "text", () => {
          const file = getConfiguredServerList(server);
          if (file === null || file.servers.length === 0) return createMessage("zookeeper/no-server-lines");
          return formatServerList(resolveWildcards(snapshot, file));
        }),
      ),
    ],
    tables: [buildZxidTable(snapshot), buildServerTable(snapshot)],
    maps: [],
  };
}

const isWildcard = (host: string): boolean => /^(?:0\.0\.0\.0|\[?::\]?)$/.test(host);

/**
 * Replaces `0.0.0.0` in a server list with the address that other servers' configuration files give for that server ID.
 * A server may list itself as 0.0.0.0, which is not a real mismatch.
 */
function resolveWildcards({ servers }: EnsembleSnapshot, file: EnsembleMembership): EnsembleMembership {
  const named = servers
    .flatMap((server) => getConfiguredServerList(server)?.servers ?? [])
    .filter(({ host }) => !isWildcard(host));
  return {
    ...file,
    servers: file.servers.map((line) =>
      isWildcard(line.host) ? { ...line, host: named.find(({ id }) => id === line.id)?.host ?? line.host } : line,
    ),
  };
}

/**
 * Formats one server's list of ensemble members (`own`) for comparison with the lists that the running servers report.
 * A detail that any list omits, such as observers, is left out so that it does not count as a difference.
 */
function formatComparableList({ servers }: EnsembleSnapshot, own: EnsembleMembership): string {
  const all = servers.flatMap(({ list }) => (list.kind === "value" ? [list.value] : []));
  return formatServerListsForComparison([own, ...all])[0] ?? "";
}

/**
 * Returns the name of the ensemble's leader as reported by `server`. A follower reports its leader only through the
 * AdminServer (ZooKeeper's HTTP interface).
 */
function getReportedLeader(snapshot: EnsembleSnapshot, server: ZookeeperServer): ObservedMetric {
  const { leader, memberState, srvr } = server;
  if (leader.kind === "value")
    return createMetricWithValue(getServerName(snapshot, leader.value), "text", leader.evidence.id);
  if (memberState.kind === "leader") return createMetricWithValue(server.member, "text", srvr.evidence.id);
  return createMissingMetric(
    srvr.kind === "value" ? createMessage("zookeeper/leader-untold") : srvr.reason,
    leader.evidence.id,
  );
}

function buildZxidTable(snapshot: EnsembleSnapshot): ConsistencyDetailsTable {
  const leader = findLeader(snapshot);
  const ahead = leader?.srvr.kind === "value" ? leader.srvr.value : null;
  // Beside a second leader, a server in an older epoch may follow that one.
  const isSoleLeader = listLeaders(snapshot).length === 1;
  return buildDetailTable({
    name: "zookeeper/table.transactions",
    rows: listServersServingClients(snapshot).flatMap(({ member, srvr }) =>
      srvr.kind === "value" ? [{ subject: member, from: srvr.evidence.id, of: srvr.value }] : [],
    ),
    columns: [
      ["zookeeper/column.epoch", "count", ({ epoch }) => epoch],
      ["zookeeper/column.counter", "count", ({ counter }) => counter],
      [
        "zookeeper/column.behind",
        "count",
        (own) =>
          (ahead !== null && (isSoleLeader || own.epoch === ahead.epoch)
            ? countTransactionsBehind(own, ahead)
            : null) ?? createMessage("zookeeper/no-leader-to-compare"),
      ],
      ["zookeeper/column.nodes", "count", ({ nodeCount }) => nodeCount],
    ],
    complete: listServersServingClients(snapshot).length === snapshot.servers.length,
    evidence: snapshot.servers.map(({ srvr }) => srvr.evidence.id),
  });
}

function buildServerTable(snapshot: EnsembleSnapshot): ConsistencyDetailsTable {
  const evidence = snapshot.servers.map(({ list }) => list.evidence.id);
  const from = evidence[0] ?? "";
  return buildDetailTable({
    name: "zookeeper/table.servers",
    rows: (snapshot.listed?.servers ?? []).map((of) => ({
      subject: `${of.id} ${getServerName(snapshot, of.id)}`,
      from,
      of,
    })),
    columns: [
      [
        "zookeeper/column.address",
        "text",
        ({ host, quorumPort, electionPort }) => `${host}:${quorumPort}:${electionPort}`,
      ],
      ["zookeeper/column.votes", "flag", ({ role }) => role === "participant"],
    ],
    complete: snapshot.listed?.isComplete === true,
    evidence,
  });
}
