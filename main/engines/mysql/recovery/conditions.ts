import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition } from "../../api/recovery";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import {
  buildRolesUnchangedConditions,
  createProcessStateConditionChecks,
  isMemberStateUnknown,
} from "../../shared/process/member-process";
import { type ReplicationChannel, removeStatement } from "../reading/channels";
import {
  abbreviateGtids,
  countMissingTransactions,
  type Gtids,
  filterGtidsByServer,
  hasReachedGtids,
  compareGtids,
  intersectGtids,
  uniteGtids,
} from "../model/gtid";
import { startsReadOnly } from "../reading/option-files";
import { acceptsWrites } from "../reading/server-state";
import {
  findChannelSource,
  findServer,
  findSolePrimary,
  getReceivedGtids,
  isRunning,
  listPrimaries,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  listClusterChannels,
  getGtidOrigin,
} from "../snapshot";
import { getNeededFile } from "../model/binary-logs/needs";
import { compareFiles } from "../model/binary-logs/stored-files";
import { listLinks } from "../model/lag";
import { describeBackupLock, listBlockingSessions } from "../model/locks";
import {
  countExtraTransactions,
  findDataFiles,
  findExtraGtids,
  getHeldGtids,
  isKeptDown,
  joinNames,
  listConnectedReplicas,
  omitFlowingGtids,
  selectClusterGtids,
} from "./history";
import { compareVersionToBound } from "../../shared/versions";
import { checkAppliedByPosition, describePosition, formatPosition } from "../model/positions";

type Now = MysqlSnapshot;
type Member = MemberConditionParams;
interface Session extends Member {
  readonly session: string;
}
interface Transactions extends Member {
  readonly gtids: Gtids;
}
interface Pair extends Member {
  readonly primary: string;
}

/** A switchover ends open transactions. One that has written for longer than this is left to the operator. */
const maxOpenWriteSeconds = 60;
/** How long a host must be unreachable before a rollback stops waiting for it. */
const hostLostAfterMs = 15_000;

export const copyUser = "evenkeel_copy";

function checkRunning(now: Now, member: string, check: (server: RunningServer) => Message | null): Message | null {
  const server = findServer(now, member);
  return server !== null && isRunning(server) ? check(server) : createMessage("mysql/not-read", { member });
}

function checkPair(
  now: Now,
  { member, primary }: Pair,
  check: (server: RunningServer, primary: RunningServer) => Message | null,
): Message | null {
  return checkRunning(now, member, (server) => checkRunning(now, primary, (other) => check(server, other)));
}

function checkChannel(
  now: Now,
  member: string,
  check: (channel: ReplicationChannel) => Message | null,
): Message | null {
  return checkRunning(now, member, (server) => {
    const [channel] = listClusterChannels(server);
    return channel === undefined ? createMessage("mysql/is-not-replica", { member }) : check(channel);
  });
}

/**
 * A former primary can lose its last transactions in a crash after a replica has got them. It would skip them by their
 * server ID when they come back, unless it is a semi-synchronous MariaDB replica in strict mode.
 */
function checkKeptOwnTransactions(
  { member, memberState: { state } }: RunningServer,
  primary: RunningServer,
): Message | null {
  const acceptsOwn =
    state.isGtidStrict === true &&
    state.semiSyncReplica?.isEnabled === true &&
    compareVersionToBound(state.version, "10.6") !== -1;
  const own = filterGtidsByServer(primary.memberState.state.gtids.history, (origin) => origin === getGtidOrigin(state));
  return acceptsOwn || hasReachedGtids(state.gtids.executed, own)
    ? null
    : createMessage("mysql/lost-own-transactions", { member, primary: primary.member });
}

function checkFiles(
  now: Now,
  member: string,
  holds: (files: NonNullable<ReturnType<typeof findDataFiles>>) => boolean,
  otherwise: Message,
): Message | null {
  const server = findServer(now, member);
  const files = server === null ? null : findDataFiles(server);
  if (files === null) return createMessage("mysql/files-not-read", { member });
  return holds(files) ? null : otherwise;
}

export function mayBePrimary(server: MysqlServer): boolean {
  const { memberState } = server;
  if (isKeptDown(server)) return false;
  return memberState.kind === "primary" || memberState.kind === "hung" || isMemberStateUnknown(memberState);
}

/**
 * Lists the reasons not to treat the one visible primary as the rightful one. Any server that runs but cannot be read may
 * be a second primary. An unreachable one counts only if it led last, or if a replica is connected to it.
 */
export function listSolePrimaryBlockers(now: Now): readonly Message[] {
  if (findSolePrimary(now) === null) return [createMessage("mysql/no-sole-primary")];
  const rivals = now.servers.filter(
    (server) =>
      isMemberStateUnknown(server.memberState) &&
      !isKeptDown(server) &&
      (!isHostUnreachable(server) || server.wasLastLeader || listConnectedReplicas(now, server).length > 0),
  );
  return rivals.length === 0 ? [] : [createMessage("mysql/may-be-primary", { members: joinNames(rivals) })];
}

/** Returns the conditions that the servers keep their roles between planning and running. */
export function listRoleAssumptions(servers: readonly MysqlServer[]): readonly Condition[] {
  return buildRolesUnchangedConditions(
    "mysql",
    servers.filter((server) => !isKeptDown(server)),
  );
}

/** Only then may the operator confirm that the server is off. */
export function isHostUnreachable({ memberState, reachability }: MysqlServer): boolean {
  return memberState.kind === "unseen" && reachability.state !== "reachable";
}

function checkNoOtherPrimary(now: Now, member: string, isExcused: (server: MysqlServer) => boolean): Message | null {
  const other = listPrimaries(now).find((server) => server.member !== member);
  if (other !== undefined) return createMessage("mysql/is-the-primary-now", { primary: other.member });
  const unknown = now.servers.filter(
    (server) => server.member !== member && mayBePrimary(server) && !isExcused(server),
  );
  return unknown.length === 0 ? null : createMessage("mysql/may-be-primary", { members: joinNames(unknown) });
}

/** Returns the transactions that a server holds but cannot send to a replica. */
export function getUnavailableGtids({ memberState: { state }, purgedGtids }: RunningServer): Gtids {
  if (state.gtids.mariadb === null) return state.gtids.purged ?? "";
  if (!state.logsReplicaUpdates) return state.gtids.mariadb.replicaPosition;
  return purgedGtids.kind === "value" ? purgedGtids.value : "";
}

/** Returns a message if `gtids`, which are those of `member`, include transactions that the primary lacks. */
export function checkNoExtraGtids(member: string, gtids: Gtids, primary: RunningServer): Message | null {
  const held = primary.memberState.state.gtids.history;
  const extra = findExtraGtids(gtids, held);
  if (extra === "") return null;
  const count = countExtraTransactions(gtids, held);
  return createMessage("mysql/has-diverged", { member, primary: primary.member, count, gtids: abbreviateGtids(extra) });
}

export function areThreadsStopped({ receiver, applier }: ReplicationChannel): boolean {
  return receiver === "stopped" && applier === "stopped";
}

export function findSource({ servers }: Now, server: RunningServer): MysqlServer | null {
  const [channel] = listClusterChannels(server);
  return channel === undefined ? null : findChannelSource(servers, server, channel);
}

function checkReplicates(server: RunningServer): Message | null {
  const { member } = server;
  const channels = listClusterChannels(server);
  if (channels.length === 0) return createMessage("mysql/is-not-replica", { member });
  const broken = channels.find(({ receiver, applier }) => receiver !== "running" || applier !== "running");
  if (broken === undefined) return null;
  const error = broken.applierError ?? broken.receiverError;
  return error === null
    ? createMessage("mysql/threads-not-running", { member })
    : createMessage("mysql/thread-failed", { member, number: String(error.code), problem: removeStatement(error) });
}

function checkPointsAt(now: Now, params: Pair): Message | null {
  return checkRunning(now, params.member, (server) =>
    findSource(now, server)?.member === params.primary ? null : createMessage("mysql/has-other-source", { ...params }),
  );
}

export function checkNoWaitingCommits({ member, sessions }: RunningServer): Message | null {
  if (sessions.kind !== "value") return sessions.reason;
  const { commitWaitCount, acknowledgementWaitCount, globalLockWaitCount } = sessions.value;
  const waitingCount = commitWaitCount + acknowledgementWaitCount + globalLockWaitCount;
  return waitingCount === 0 ? null : createMessage("mysql/commits-are-waiting", { member });
}

function checkCommitsComplete(server: RunningServer): Message | null {
  const { member, memberState, status } = server;
  const { state } = memberState;
  if (!acceptsWrites(state) || state.isOffline) return createMessage("mysql/refuses-clients", { member });
  if (state.innodbRestriction?.refusesWrites === true)
    return createMessage("mysql/innodb-restricted", { member, setting: state.innodbRestriction.setting });
  if (status.kind !== "value") return status.reason;
  const waiting = checkNoWaitingCommits(server);
  if (waiting !== null) return waiting;
  const [settings, current] = [state.semiSyncSource, status.value.semiSyncSource];
  if (settings?.isEnabled !== true || !settings.waitsWithoutReplicas || current?.isActive !== true) return null;
  return current.replicaCount >= settings.requiredReplicaCount
    ? null
    : createMessage("mysql/too-few-acknowledge", { member, count: settings.requiredReplicaCount });
}

function checkCopyAccount(now: Now, member: string, isWanted: boolean): Message | null {
  return checkRunning(now, member, ({ privileges }) => {
    if (privileges.kind !== "value") return privileges.reason;
    if (privileges.value.some(({ user }) => user === copyUser) === isWanted) return null;
    return createMessage(isWanted ? "mysql/copy-account-missing" : "mysql/copy-account-exists", { member });
  });
}

function checkSessionBlocks(now: Now, { member, session }: Session, isWanted: boolean): Message | null {
  return checkRunning(now, member, (server) => {
    if (server.sessions.kind !== "value") return server.sessions.reason;
    const blocks = listBlockingSessions(server).some(({ id }) => String(id) === session);
    if (blocks !== isWanted)
      return createMessage(blocks ? "mysql/session-blocks" : "mysql/session-blocks-nothing", { member, session });
    const unread = [server.status, server.rowLockWaits, server.metadataLockWaits].find((one) => one.kind === "failed");
    return blocks ? null : (unread?.reason ?? null);
  });
}

export const {
  checks,
  conditions,
  evaluators: mysqlConditionChecks,
} = defineRecoveryConditions<Now>("mysql")({
  ...createProcessStateConditionChecks<Now>("mysql", findServer),
  runs: (now: Now, { member }: Member) => checkRunning(now, member, () => null),
  primary: (now: Now, { member }: Member) =>
    findServer(now, member)?.memberState.kind === "primary" ? null : createMessage("mysql/is-not-primary", { member }),
  solePrimary: (now: Now, { member }: Member) =>
    findSolePrimary(now)?.member === member ? null : createMessage("mysql/is-not-sole-primary", { member }),
  noOtherPrimary: (now: Now, { member }: Member) => checkNoOtherPrimary(now, member, () => false),
  noOtherPrimaryAttested: (now: Now, { member, attested }: Member & { readonly attested: string }) =>
    checkNoOtherPrimary(now, member, (one) => isHostUnreachable(one) && attested.split(", ").includes(one.member)),
  noOtherReachablePrimary: (now: Now, { member }: Member) =>
    checkNoOtherPrimary(
      now,
      member,
      ({ reachability, state }) =>
        reachability.state === "unreachable" && state.evidence.takenAt - reachability.since >= hostLostAfterMs,
    ),
  otherPrimary: (now: Now, { member }: Member) =>
    listPrimaries(now).some((server) => server.member !== member) ? null : createMessage("mysql/no-second-primary"),
  noWritablePrimary: (now: Now) => {
    const [primary] = listPrimaries(now);
    return primary === undefined ? null : createMessage("mysql/is-the-primary-now", { primary: primary.member });
  },
  readOnly: (now: Now, { member }: Member) =>
    checkRunning(now, member, ({ memberState: { state } }) =>
      state.isReadOnly && (state.flavor === "mariadb" || state.isSuperReadOnly !== false)
        ? null
        : createMessage("mysql/is-writable", { member }),
    ),
  replicates: (now: Now, { member }: Member) => checkRunning(now, member, checkReplicates),
  logsNotNeeded: (now: Now, { member, file }: Member & { readonly file: string }) => {
    const links = listLinks(now).filter(({ source }) => source?.member === member);
    const behind = links.find((link) => compareFiles(getNeededFile(link), file) < 0);
    return behind === undefined
      ? null
      : createMessage("mysql/purge.kept-for-replica", { other: behind.replica.member });
  },
  logsPurged: (now: Now, { member, file }: Member & { readonly file: string }) =>
    checkRunning(now, member, ({ binaryLogFiles: logs }) => {
      if (logs.kind !== "value") return logs.reason;
      const left = logs.value.find((one) => compareFiles(one.file, file) < 0);
      return left === undefined ? null : createMessage("mysql/purge.left", { member, file: left.file });
    }),
  logWritable: (now: Now, { member }: Member) =>
    checkRunning(now, member, ({ binaryLog }) =>
      binaryLog.kind === "value" ? null : createMessage("mysql/purge.commits-wait", { member }),
    ),
  pointsAt: checkPointsAt,
  follows: (now: Now, params: Pair) => checkPointsAt(now, params) ?? checkRunning(now, params.member, checkReplicates),
  allReplicate: (now: Now) => {
    const primary = findSolePrimary(now);
    if (primary === null) return createMessage("mysql/no-sole-primary");
    const others = now.servers.filter(({ member }) => member !== primary.member);
    return others.map(({ member }) => checkRunning(now, member, checkReplicates)).find((one) => one !== null) ?? null;
  },
  threadRuns: (now: Now, { member }: Member) =>
    checkRunning(now, member, ({ memberState: { state } }) =>
      state.channels.some(areThreadsStopped) ? createMessage("mysql/would-discard-relay-log", { member }) : null,
    ),
  relayLogApplied: (now: Now, { member }: Member) =>
    checkRunning(now, member, (server) => {
      const { state } = server.memberState;
      const count = Number(countMissingTransactions(state.gtids.executed, getReceivedGtids(state)));
      const left =
        count === 0 ? checkAppliedByPosition(server) : createMessage("mysql/relay-log-left", { member, count });
      const hasFailed = state.channels.some(({ applierError }) => applierError !== null);
      return left !== null && hasFailed ? (checkReplicates(server) ?? left) : left;
    }),
  receiverStopped: (now: Now, { member }: Member) =>
    checkChannel(now, member, ({ receiver }) =>
      receiver === "stopped" ? null : createMessage("mysql/receiver-runs", { member }),
    ),
  receivedUpTo: (now: Now, { member, position }: Member & { readonly position: string }) =>
    checkChannel(now, member, ({ readPosition }) =>
      formatPosition(readPosition) === position ? null : describePosition(member, readPosition, position),
    ),
  appliedLogOf: (now: Now, params: Pair) =>
    checkPointsAt(now, params) ??
    checkRunning(now, params.primary, ({ binaryLog }) => {
      if (binaryLog.kind !== "value") return binaryLog.reason;
      const end = formatPosition(binaryLog.value);
      return checkChannel(now, params.member, ({ appliedPosition }) =>
        formatPosition(appliedPosition) === end ? null : describePosition(params.member, appliedPosition, end),
      );
    }),
  hasGtids: (now: Now, { member, gtids }: Transactions) =>
    checkRunning(now, member, ({ memberState: { state } }) => {
      const count = Number(countMissingTransactions(state.gtids.executed, gtids));
      return count === 0 ? null : createMessage("mysql/replay-left", { member, count });
    }),
  lacksGtids: (now: Now, { member, gtids }: Transactions) =>
    checkRunning(now, member, (server) =>
      hasReachedGtids(getHeldGtids(server), gtids) ? createMessage("mysql/received-more", { member }) : null,
    ),
  /** Passes if `member` has committed everything that each of `others` has committed or received. */
  holdsAllOf: (now: Now, { member, others }: Member & { readonly others: string }) =>
    others
      .split(", ")
      .map((other) =>
        checkPair(now, { member, primary: other }, (server, holder) => {
          const count = countExtraTransactions(
            selectClusterGtids(now, holder, getHeldGtids(holder)),
            server.memberState.state.gtids.history,
          );
          return count === 0 ? null : createMessage("mysql/is-behind", { member, other, count });
        }),
      )
      .find((one) => one !== null) ?? null,
  notDiverged: (now: Now, params: Pair) =>
    checkPair(now, params, (server, primary) => {
      const gtids = selectClusterGtids(now, server, server.memberState.state.gtids.history);
      return checkNoExtraGtids(server.member, omitFlowingGtids(now, server, primary, gtids), primary);
    }),
  /** Passes if `gtids` are all that the primary lacks, and the two servers' histories part exactly after `kept`. */
  divergedOnlyBy: (now: Now, { gtids, kept, ...params }: Pair & Transactions & { readonly kept: Gtids }) =>
    checkPair(now, params, ({ member, memberState: { state } }, primary) => {
      const held = primary.memberState.state.gtids.history;
      if (findExtraGtids(state.gtids.history, uniteGtids(held, gtids)) !== "")
        return checkNoExtraGtids(member, state.gtids.history, primary);
      // MySQL subtracts `gtids` itself, whereas MariaDB is given the state that it keeps.
      const isKeptExact =
        state.flavor === "mysql" || compareGtids(intersectGtids(state.gtids.history, held), kept) === "equal";
      return isKeptExact ? null : createMessage("mysql/canary.history-differs", { member });
    }),
  canCatchUp: (now: Now, params: Pair) =>
    checkPair(now, params, (server, primary) =>
      countMissingTransactions(server.memberState.state.gtids.executed, getUnavailableGtids(primary)) === 0n
        ? checkKeptOwnTransactions(server, primary)
        : createMessage("mysql/needs-purged-logs", { ...params }),
    ),
  commitsComplete: (now: Now, { member }: Member) => checkRunning(now, member, checkCommitsComplete),
  acknowledged: (now: Now, { member, count }: Member & { readonly count: number }) =>
    checkRunning(now, member, ({ memberState, status }) => {
      if (status.kind !== "value") return status.reason;
      const isEnabled = memberState.state.semiSyncSource?.isEnabled === true;
      return isEnabled && (status.value.semiSyncSource?.replicaCount ?? 0) >= count
        ? null
        : createMessage("mysql/too-few-acknowledge", { member, count });
    }),
  noLongWrite: (now: Now, { member }: Member) =>
    checkRunning(now, member, ({ longestWrite }) => {
      if (longestWrite.kind !== "value") return longestWrite.reason;
      const ageMs = longestWrite.value * 1_000;
      return longestWrite.value < maxOpenWriteSeconds ? null : createMessage("mysql/has-long-write", { member, ageMs });
    }),
  noBackupLock: (now: Now, { member }: Member) => checkRunning(now, member, describeBackupLock),
  sessionBlocks: (now: Now, params: Session) => checkSessionBlocks(now, params, true),
  sessionReleased: (now: Now, params: Session) => checkSessionBlocks(now, params, false),
  eventsEnabled: (now: Now, { member, events: names }: Member & { readonly events: string }) =>
    checkRunning(now, member, ({ events }) => {
      if (events.kind !== "value") return events.reason;
      const isListed = (name: string): boolean => `, ${names}, `.includes(`, ${name}, `);
      const left = events.value.filter(
        ({ schema, name, status }) => status !== "ENABLED" && isListed(`${schema}.${name}`),
      );
      return left.length === 0 ? null : createMessage("mysql/warning.events-disabled", { member, events: names });
    }),
  startsReadOnly: (now: Now, { member }: Member) => {
    const boot = findServer(now, member)?.bootOptions;
    return boot?.kind === "value" && startsReadOnly(boot.value) === true
      ? null
      : createMessage("mysql/would-start-writable", { member });
  },
  startsWritable: (now: Now, { member }: Member) => {
    const boot = findServer(now, member)?.bootOptions;
    return boot?.kind === "value" && startsReadOnly(boot.value) === false
      ? null
      : createMessage("mysql/would-start-read-only", { member });
  },
  fenced: (now: Now, { member }: Member) =>
    checkFiles(now, member, (files) => files.isFenced, createMessage("mysql/is-not-fenced", { member })),
  unfenced: (now: Now, { member }: Member) =>
    checkFiles(now, member, (files) => !files.isFenced, createMessage("mysql/is-fenced", { member })),
  loginSaved: (now: Now, { member }: Member) =>
    checkFiles(now, member, (files) => files.savedLogin !== null, createMessage("mysql/login-not-saved", { member })),
  copyAccount: (now: Now, { member }: Member) => checkCopyAccount(now, member, true),
  noCopyAccount: (now: Now, { member }: Member) => checkCopyAccount(now, member, false),
  copyComplete: (now: Now, { member }: Member) =>
    checkFiles(now, member, ({ copy }) => copy === "complete", createMessage("mysql/copy-incomplete", { member })),
  dataAbsent: (now: Now, { member }: Member) =>
    checkFiles(
      now,
      member,
      ({ absence }) => absence?.kind === "empty",
      createMessage("safety/total-loss.not-empty", { member }),
    ),
  dataPresent: (now: Now, { member }: Member) =>
    checkFiles(
      now,
      member,
      ({ absence }) => absence === null,
      createMessage("safety/total-loss.not-present", { member }),
    ),
  copyInstalled: (now: Now, { member }: Member) =>
    checkFiles(now, member, ({ copy }) => copy === "absent", createMessage("mysql/copy-not-installed", { member })),
});
