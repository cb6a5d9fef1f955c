import { createMessage, type Message } from "../../../../contract/i18n/message";
import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  CrossServerAgreementCheck,
} from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { buildDetailTable } from "../../shared/views/detail-table";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { extractMetric, notApplicable } from "../../shared/views/metric-values";
import { findErrantGtids, findGtidsLostByPrimary } from "../model/divergence";
import { getGaleraStatus, getMembership, listClusteredServers, type Membership } from "../model/groups";
import { abbreviateGtids, uniteGtids } from "../model/gtid";
import {
  listLinks,
  listLinksOfServer,
  measureLagBytes,
  measureLagMs,
  measureLagTransactions,
  type ReplicationLink,
} from "../model/lag";
import { startsReadOnly } from "../reading/option-files";
import { acceptsWrites } from "../reading/server-state";
import {
  assignsGtids,
  findSolePrimary,
  formatSourceName,
  isRunning,
  listRunningServers,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  listClusterChannels,
  listPrimaries,
  listUpstreamServers,
} from "../snapshot";
import { joinNames } from "../recovery/history";
import { getRoleMetric } from "./members";
import { listActiveMasters } from "../model/pair";

export function checkMysqlConsistency(snapshot: MysqlSnapshot): ClusterConsistencyReport {
  const isClustered = snapshot.clustering !== null;
  const hasReplicas = !isClustered || listLinks(snapshot).length > 0;
  return {
    witnesses: isClustered ? compareClusterViews(snapshot) : compareReplicationViews(snapshot),
    tables: [
      ...(isClustered ? [buildMemberTable(snapshot)] : []),
      ...(hasReplicas ? [buildReplicaTable(snapshot)] : []),
      buildSettingsTable(snapshot),
    ],
    maps: [],
  };
}

function compareReplicationViews(snapshot: MysqlSnapshot): CrossServerAgreementCheck[] {
  const compare = (name: string, pick: (server: RunningServer) => string | Message): CrossServerAgreementCheck =>
    checkMembersAgreeOnValue(`mysql/claim.${name}`, snapshot.servers, (server) =>
      extractMetric(server.state, "text", () => (isRunning(server) ? pick(server) : createMessage("probe/not-told"))),
    );
  const hasGtids = listRunningServers(snapshot).every(({ memberState }) => assignsGtids(memberState.state));
  return [
    compare("primary", (server) => findOrigin(snapshot, server)),
    ...(hasGtids ? [compare("errant", (server) => describeExtraTransactions(snapshot, server))] : []),
  ];
}

/** Names the server at the start of a server's replication chain. */
function findOrigin(snapshot: MysqlSnapshot, start: RunningServer): string {
  let server: MysqlServer = start;
  for (const _ of snapshot.servers) {
    const [link] =
      server.memberState.kind === "replica"
        ? listLinksOfServer(snapshot, server).filter(({ replica, channel }) =>
            listClusterChannels(replica).includes(channel),
          )
        : [];
    if (link === undefined) break;
    if (link.source === null) return formatSourceName(snapshot, server, link.channel);
    server = link.source;
  }
  if (server.memberState.kind !== "primary" || !server.isInRing) return server.member;
  // Masters that replicate from each other are one origin.
  const upstream = listUpstreamServers(snapshot.servers, server);
  return joinNames(listPrimaries(snapshot).filter((one) => one === server || upstream.includes(one)));
}

function describeExtraTransactions(snapshot: MysqlSnapshot, server: RunningServer): string | Message {
  const primary = findSolePrimary(snapshot);
  if (primary === null) return createMessage("mysql/no-primary-to-compare");
  if (server === primary) return "mysql/word.none";
  const extra = uniteGtids(findErrantGtids(snapshot, server, primary), findGtidsLostByPrimary(server, primary));
  return abbreviateGtids(extra) || "mysql/word.none";
}

function getMembershipMetric(
  server: MysqlServer,
  unit: "text" | "count",
  pick: (membership: Membership) => string | number | null,
): ObservedMetric {
  return extractMetric<unknown>(server.clustering === "group" ? server.groupMembers : server.status, unit, () => {
    const membership = getMembership(server);
    return membership && pick(membership);
  });
}

function compareClusterViews(snapshot: MysqlSnapshot): CrossServerAgreementCheck[] {
  const servers = listClusteredServers(snapshot);
  return [
    checkMembersAgreeOnValue("mysql/claim.clusterId", servers, (server) =>
      getMembershipMetric(
        server,
        "text",
        () => getGaleraStatus(server)?.clusterUuid ?? server.lastState?.group?.name ?? null,
      ),
    ),
    checkMembersAgreeOnValue("mysql/claim.reachable", servers, (server) =>
      getMembershipMetric(server, "count", ({ reachableCount }) => reachableCount),
    ),
  ];
}

function describeCompleteness({ servers }: MysqlSnapshot): Pick<ConsistencyDetailsTable, "complete" | "evidence"> {
  return {
    complete: listMembersInUnknownState(servers).length === 0,
    evidence: servers.map(({ state }) => state.evidence.id),
  };
}

function buildMemberTable(snapshot: MysqlSnapshot): ConsistencyDetailsTable {
  const servers = listRunningServers(snapshot, "clustered");
  return buildDetailTable({
    name: "mysql/table.roles",
    rows: servers.map((of) => ({ subject: of.member, from: of.state.evidence.id, of })),
    columns: [
      ["mysql/column.role", "text", getRoleMetric],
      ["mysql/column.ownState", "text", (server) => getMembershipMetric(server, "text", ({ state }) => state)],
      [
        "mysql/column.reachable",
        "count",
        (server) => getMembershipMetric(server, "count", (one) => one.reachableCount),
      ],
      ["mysql/column.queue", "count", (server) => getMembershipMetric(server, "count", (one) => one.queueLength)],
    ],
    ...describeCompleteness(snapshot),
  });
}

function describeLink({ channel }: ReplicationLink): string {
  if (channel.receiver !== "running") return `mysql/link.${channel.receiver}`;
  return channel.applier === "running" ? "mysql/link.up" : "mysql/link.applier-stopped";
}

function buildReplicaTable(snapshot: MysqlSnapshot): ConsistencyDetailsTable {
  // The topology is drawn from this table as a tree, so the way back into the active master is shown only as its metric.
  const [root] = [...listActiveMasters(snapshot), ...listPrimaries(snapshot).filter(({ isInRing }) => isInRing)];
  const links = listLinks(snapshot).filter(
    ({ replica }) => replica.memberState.kind !== "primary" || (replica.isInRing && replica !== root),
  );
  return buildDetailTable({
    name: "mysql/table.replicas",
    rows: links.map((of) => {
      const { member, memberState, channels } = of.replica;
      const isFirst = memberState.state.channels[0] === of.channel;
      return { subject: isFirst ? member : `${member} / ${of.channel.name}`, from: channels.evidence.id, of };
    }),
    columns: [
      ["mysql/column.upstream", "text", ({ replica, channel }) => formatSourceName(snapshot, replica, channel)],
      ["mysql/column.link", "text", describeLink],
      ["mysql/column.lagBytes", "bytes", (link) => measureLagBytes(link)],
      ["mysql/column.lagTransactions", "count", (link) => measureLagTransactions(snapshot, link)],
      ["mysql/column.lagTime", "duration", (link) => measureLagMs(snapshot, link)],
      [
        "mysql/column.delay",
        "duration",
        ({ channel }) => channel.delaySeconds * 1_000 || notApplicable("mysql/no-delay"),
      ],
      ["mysql/column.filters", "text", ({ channel }) => channel.filters.join("; ") || "mysql/word.none"],
    ],
    ...describeCompleteness(snapshot),
  });
}

function describeSemiSync(server: RunningServer): ObservedMetric {
  const { kind, state } = server.memberState;
  return extractMetric(server.status, "text", ({ semiSyncSource, isSemiSyncReplica }) => {
    if (kind === "replica") return isSemiSyncReplica === true ? "mysql/semi-sync.acknowledges" : "mysql/semi-sync.off";
    if (state.semiSyncSource?.isEnabled !== true) return "mysql/semi-sync.off";
    if (semiSyncSource?.isActive !== true) return "mysql/semi-sync.fell-back";
    return state.semiSyncSource.waitPoint === "AFTER_COMMIT"
      ? "mysql/semi-sync.waits-after-commit"
      : "mysql/semi-sync.waits";
  });
}

function describeNextStart({ bootOptions }: RunningServer): ObservedMetric {
  return extractMetric(bootOptions, "flag", (options) => {
    const isReadOnly = startsReadOnly(options);
    return isReadOnly === null
      ? createMessage("mysql/option-file-closed", { file: options.unreadableFiles[0] ?? "" })
      : !isReadOnly;
  });
}

/** A cluster member without a quorum cannot commit, although its `read_only` is off. */
function canClientsWrite(server: RunningServer): boolean {
  const { state } = server.memberState;
  const kind = getMembership(server)?.kind;
  const isCutOff = kind === "minority" || (kind === "outside" && server.clustering === "galera");
  return acceptsWrites(state) && !isCutOff && state.innodbRestriction?.refusesWrites !== true;
}

function canAdministratorsWrite({ memberState: { state } }: RunningServer): boolean {
  return (
    state.isSuperReadOnly !== true && !state.hasReadOnlySessions && state.innodbRestriction?.refusesWrites !== true
  );
}

function buildSettingsTable(snapshot: MysqlSnapshot): ConsistencyDetailsTable {
  const ofReplication = [
    ["mysql/column.adminWritable", "flag", canAdministratorsWrite],
    ["mysql/column.startsWritable", "flag", describeNextStart],
    ["mysql/column.semiSync", "text", describeSemiSync],
  ] as const;
  return buildDetailTable<RunningServer>({
    name: "mysql/table.servers",
    rows: listRunningServers(snapshot).map((of) => ({ subject: of.member, from: of.state.evidence.id, of })),
    columns: [
      ["mysql/column.serverId", "text", ({ memberState }) => memberState.state.serverId],
      ["mysql/column.writable", "flag", canClientsWrite],
      ...(snapshot.clustering === null ? ofReplication : []),
      [
        "mysql/column.executed",
        "text",
        (server) =>
          getGaleraStatus(server)?.lastCommitted ??
          extractMetric(server.gtids, "text", ({ executed }) => abbreviateGtids(executed) || "mysql/word.none"),
      ],
    ],
    ...describeCompleteness(snapshot),
  });
}
