import type { FindingCode } from "../../../../../contract/model/health";
import { type Message, type MessageCode, createMessage } from "../../../../../contract/i18n/message";
import type { Shortfall, ShortfallKind, TakeoverCandidate, TakeoverGroup } from "../../../api/safety";
import { isDisqualifying } from "../../../shared/safety/takeover";
import { isLoopback } from "../../../shared/network/loopback";
import { type Gtids, abbreviateGtids, subtractGtids } from "../../model/gtid";
import {
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  findSolePrimary,
  isDown,
  isDownstreamOf,
  isRunning,
  listPrimaries,
  listReplicas,
  listRunningServers,
  listUpstreamServers,
  assignsGtids,
} from "../../snapshot";
import { acceptsWrites } from "../../reading/server-state";
import { countLead, isDelayed, listCandidatePenalties, isAheadOf } from "../candidates";
import { checks } from "../conditions";
import { describeBackupLock } from "../../model/locks";
import { findErrantGtids } from "../../model/divergence";
import { findKnownGtids, findLastPrimary, findOwnGtids, hasSource, joinNames } from "../history";
import { listLinksOfServer, measureProvenLagMs, silenceLimitMs } from "../../model/lag";
import { removeStatement } from "../../reading/channels";
import { findLocalOnlySetting, listDifferences } from "./differences";
import { listBinlogFilters, listHiddenConflicts, listReplicationFilters, listStatementFilters } from "./filters";
import { compareReceivedPositions, findPositionedChannel, usesFilePositions } from "../../model/positions";

/** The causes that `NoCandidate` reports if every replica has one, with that finding's words for them. */
export const unfitReasons: Readonly<Partial<Record<string, MessageCode>>> = {
  "mysql/candidate.no-binary-log": "mysql/unfit.no-binary-log",
  "mysql/candidate.no-replica-updates": "mysql/unfit.no-replica-updates",
  "mysql/innodb-restricted": "mysql/unfit.innodb-restricted",
  "mysql/has-several-sources": "mysql/unfit.several-sources",
  "mysql/candidate.filtered": "mysql/unfit.filters",
  "mysql/candidate.delayed": "mysql/unfit.delayed",
};

function classify(
  kind: ShortfallKind,
  message: Message | null | false,
  reportedAs?: FindingCode,
): readonly Shortfall[] {
  return message ? [{ kind, message, ...(reportedAs !== undefined && { reportedAs }) }] : [];
}

/** Group Replication and Galera elect their own writers, and several primaries have no order of succession. */
export function listTakeoverGroups(snapshot: MysqlSnapshot): readonly TakeoverGroup[] {
  if (snapshot.clustering !== null || listPrimaries(snapshot).length > 1) return [];
  const primary = findSolePrimary(snapshot);
  const leader = primary ?? findLastPrimary(snapshot);
  const own = new Map(
    listReplicas(snapshot).map((replica) => [
      replica,
      [
        ...listSetupShortfalls(snapshot, replica),
        ...listDataShortfalls(snapshot, replica, leader),
        ...(primary === null
          ? listOutageShortfalls(snapshot, replica, leader)
          : listLinkShortfalls(snapshot, replica, primary)),
        ...(leader === null ? [] : listDifferences(replica, leader)),
        ...classify("busy", describeBackupLock(replica)),
      ],
    ]),
  );
  const fit = listReplicas(snapshot).filter((replica) => own.get(replica)?.some(isDisqualifying) === false);
  const candidates = [
    ...listReplicas(snapshot).map((replica) => ({
      penalties: listCandidatePenalties(snapshot, replica),
      member: replica.member,
      shortfalls: [
        ...(own.get(replica) ?? []),
        ...classify("behind-peer", primary === null && describeBetterPeer(snapshot, replica, fit)),
      ],
    })),
    ...snapshot.servers
      .filter((server) => server !== leader && server.memberState.kind !== "replica")
      .map(describeOtherServer),
  ];
  return [
    {
      leader: primary?.member ?? null,
      shortfalls: listCommonShortfalls(snapshot, leader),
      candidates: markNoCandidate(candidates),
      evidence: snapshot.servers.map(({ state }) => state.evidence.id),
    },
  ];
}

function describeOtherServer(server: MysqlServer): TakeoverCandidate {
  const { member } = server;
  const kind = isRunning(server) ? "not-replicating" : isDown(server) ? "down" : "unread";
  return { member, shortfalls: classify(kind, createMessage("mysql/is-not-replica", { member })) };
}

function markNoCandidate(candidates: readonly TakeoverCandidate[]): readonly TakeoverCandidate[] {
  const isUnfit = ({ kind, message }: Shortfall): boolean => kind !== "cannot-feed" && message.code in unfitReasons;
  if (!candidates.every(({ shortfalls }) => shortfalls.some(isUnfit))) return candidates;
  return candidates.map(({ shortfalls, ...candidate }) => ({
    ...candidate,
    shortfalls: shortfalls.map((one): Shortfall => (isUnfit(one) ? { ...one, reportedAs: "mysql/NoCandidate" } : one)),
  }));
}

function listCommonShortfalls(snapshot: MysqlSnapshot, leader: MysqlServer | null): readonly Shortfall[] {
  const flavors = new Set(listRunningServers(snapshot).map(({ memberState }) => memberState.state.flavor));
  const mixed = classify("cannot-lead", flavors.size > 1 && createMessage("mysql/flavors-differ"));
  if (leader === null) return mixed;
  const filters = listBinlogFilters(leader).join(", ");
  const byStatement = listStatementFilters(leader, snapshot.servers).join(", ");
  return [
    ...mixed,
    ...classify(
      "missing-data",
      filters !== "" && createMessage("mysql/primary-filters", { primary: leader.member, filters }),
    ),
    ...classify(
      "may-miss-writes",
      byStatement !== "" && createMessage("mysql/statement-filters", { primary: leader.member, filters: byStatement }),
    ),
    ...classify("busy", isRunning(leader) && describeBackupLock(leader)),
  ];
}

function listSetupShortfalls(snapshot: MysqlSnapshot, replica: RunningServer): readonly Shortfall[] {
  const {
    member,
    memberState: { state },
    memberConfig,
  } = replica;
  const { flavor, channels, hasBinaryLog, logsReplicaUpdates, isOffline, innodbRestriction } = state;
  const [error] = channels.flatMap(({ applierError }) => applierError ?? []);
  const { peerHost: host } = memberConfig.settings;
  const hasRemotePeers = snapshot.servers.some(({ node }) => node !== replica.node);
  const withoutLog = listReplicas(snapshot).length > 1 ? "cannot-lead" : "cannot-feed";
  const binding = hasRemotePeers ? findLocalOnlySetting(state) : null;
  return [
    // Its promotion would have to wait for the whole delay, or discard the relay log.
    ...classify("excluded", isDelayed(replica) && createMessage("mysql/candidate.delayed", { member })),
    ...classify("excluded", channels.length > 1 && createMessage("mysql/has-several-sources", { member })),
    ...classify(
      "excluded",
      memberConfig.settings.neverPromote && createMessage("mysql/candidate.never-promoted", { member }),
    ),
    ...classify(withoutLog, !hasBinaryLog && createMessage("mysql/candidate.no-binary-log", { member })),
    ...classify(
      withoutLog,
      hasBinaryLog &&
        flavor === "mysql" &&
        assignsGtids(state) &&
        !logsReplicaUpdates &&
        createMessage("mysql/candidate.no-replica-updates", { member }),
    ),
    ...classify("cannot-lead", isOffline && createMessage("mysql/refuses-clients", { member }), "mysql/OfflineMode"),
    ...classify(
      "cannot-lead",
      innodbRestriction && createMessage("mysql/innodb-restricted", { member, setting: innodbRestriction.setting }),
      "mysql/InnodbRestricted",
    ),
    ...classify(
      "cannot-lead",
      error !== undefined &&
        createMessage("mysql/thread-failed", { member, number: String(error.code), problem: removeStatement(error) }),
      "mysql/ApplierStopped",
    ),
    ...classify(
      "cannot-lead",
      hasRemotePeers && isLoopback(host) && createMessage("mysql/candidate.local-only", { member, host }),
    ),
    ...classify(
      "cannot-lead",
      binding !== null && createMessage("mysql/candidate.listens-locally", { member, binding }),
    ),
  ];
}

/** A replica lacks whatever it drops itself, and whatever a server between it and the primary drops. */
function listDataShortfalls(
  snapshot: MysqlSnapshot,
  replica: RunningServer,
  leader: MysqlServer | null,
): readonly Shortfall[] {
  const { member } = replica;
  const upstream = listUpstreamServers(
    snapshot.servers.filter((one) => one !== leader),
    replica,
  ).filter((one) => one !== replica);
  const filters = listReplicationFilters(replica).join(", ");
  const conflicts = listHiddenConflicts(replica).join(", ");
  return [
    ...classify(
      "other-cluster",
      leader !== null &&
        isOfOtherCluster(snapshot, replica, leader) &&
        createMessage("mysql/candidate.other-cluster", { member, primary: leader.member }),
    ),
    ...classify("missing-data", filters !== "" && createMessage("mysql/candidate.filtered", { member, filters })),
    ...classify(
      "missing-data",
      conflicts !== "" && createMessage("mysql/candidate.hides-conflicts", { member, settings: conflicts }),
      "mysql/ConflictsHidden",
    ),
    ...upstream.flatMap((source) => {
      const settings = [
        ...listReplicationFilters(source),
        ...listBinlogFilters(source),
        ...listHiddenConflicts(source),
        ...(source.lastState?.logsReplicaUpdates === false && hasSource(source) === true
          ? ["log_slave_updates = OFF"]
          : []),
      ].join(", ");
      return classify(
        "missing-data",
        settings !== "" &&
          createMessage("mysql/candidate.source-filters", {
            member,
            source: source.member,
            settings,
            setting: source.member,
          }),
      );
    }),
  ];
}

/** A cluster has no ID, but its servers share transactions. MariaDB's GTIDs repeat among clusters, so they prove nothing. */
function isOfOtherCluster({ servers }: MysqlSnapshot, replica: RunningServer, leader: MysqlServer): boolean {
  const { flavor, gtids } = replica.memberState.state;
  if (flavor !== "mysql" || gtids.history === "" || isDownstreamOf(servers, replica, leader)) return false;
  const known = findKnownGtids(leader) ?? "";
  return known !== "" && subtractGtids(gtids.history, known) === gtids.history;
}

function describeErrant({ member }: RunningServer, gtids: Gtids): readonly Shortfall[] {
  return classify(
    "diverged",
    gtids !== "" && createMessage("mysql/candidate.errant", { member, gtids: abbreviateGtids(gtids) }),
    "mysql/ErrantTransactions",
  );
}

function listLinkShortfalls(
  snapshot: MysqlSnapshot,
  replica: RunningServer,
  primary: RunningServer,
): readonly Shortfall[] {
  const params = { member: replica.member, primary: primary.member };
  const isSilent = listLinksOfServer(snapshot, replica).some(
    (link) => measureProvenLagMs(link, "received") >= silenceLimitMs,
  );
  const problem = isDownstreamOf(snapshot.servers, replica, primary)
    ? (checks.replicates(snapshot, replica) ?? (isSilent && createMessage("mysql/candidate.not-receiving", params)))
    : createMessage("mysql/has-other-source", params);
  return [
    ...classify("not-replicating", problem),
    ...describeErrant(replica, findErrantGtids(snapshot, replica, primary)),
  ];
}

/** A writable replica is taken for a second master if it has writes of its own, or if the failed primary had a source too. */
function listOutageShortfalls(
  snapshot: MysqlSnapshot,
  replica: RunningServer,
  leader: MysqlServer | null,
): readonly Shortfall[] {
  const writable = listReplicas(snapshot).filter(({ memberState }) => acceptsWrites(memberState.state));
  const writing = writable.filter((one) => findOwnGtids(snapshot, one) !== "");
  const masters = writing.length === 0 && leader !== null && hasSource(leader) === true ? writable : writing;
  const isThird = masters.length > 0 && !masters.includes(replica);
  return [
    ...classify(
      "cannot-lead",
      isThird && createMessage("mysql/second-master", { member: replica.member, members: joinNames(masters) }),
    ),
    ...describeErrant(replica, findOwnGtids(snapshot, replica)),
    ...classify(
      "diverged",
      usesFilePositions(replica) &&
        findPositionedChannel(snapshot, replica, leader) === null &&
        createMessage("mysql/candidate.position-unknown", { member: replica.member }),
    ),
  ];
}

function describeBetterPeer(
  snapshot: MysqlSnapshot,
  replica: RunningServer,
  peers: readonly RunningServer[],
): Message | null {
  const ahead = peers.filter((other) => isAheadOf(snapshot, other, replica) && !isAheadOf(snapshot, replica, other));
  const better = ahead.find((one) => !ahead.some((other) => isAheadOf(snapshot, other, one))) ?? ahead[0];
  if (better === undefined) return null;
  const params = { member: replica.member, other: better.member };
  return compareReceivedPositions(snapshot, better, replica) === null
    ? createMessage("mysql/is-behind", { ...params, count: countLead(snapshot, better, replica) })
    : createMessage("mysql/behind-by-position", params);
}
