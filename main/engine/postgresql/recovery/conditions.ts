import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition } from "../../api/recovery";
import {
  defineRecoveryConditions,
  type MemberConditionParams,
  type ProcessConditionParams,
} from "../../shared/conditions";
import { buildRolesUnchangedConditions, createProcessStateConditionChecks } from "../../shared/member-process";
import {
  doesPromotionResumeReplay,
  type PreparedTransaction,
  type ReplicationSlot,
} from "../../shared/postgresql-server/probes";
import type { StartupBlocker } from "../on-disk";
import {
  isDelayedStandby,
  isReplayPaused,
  isStreamingFrom,
  listPrimaries,
  getReceivedWalPosition,
  findSolePrimary,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
  type PostgresqlMemberState,
} from "../snapshot";
import { countSynchronousStandbys, getSyncStandbyCommitRequirement } from "../commits";
import { parseConninfo } from "../conninfo";
import { checkSameSystemId } from "../system-identifiers";
import { compareTimelines } from "../timelines";
import { isPausedOrDelayed } from "./candidates";
import { maxCheckpointRecordBytes, checkPrimaryNotReplaced } from "./replacement-checks";

interface TimelineParams {
  readonly timeline: number;
}
interface SlotParams extends MemberConditionParams {
  readonly slot: string;
}

/** The preconditions and postconditions used by PostgreSQL recovery plans. */
export const {
  conditions,
  checks,
  judges: postgresqlConditionChecks,
} = defineRecoveryConditions<PostgresClusterSnapshot>("postgresql")({
  ...createProcessStateConditionChecks("postgresql", findServer),
  primary: (now, { member }: MemberConditionParams) => checkIsPrimary(now, member),
  solePrimary: (now, { member }: MemberConditionParams) => {
    const primaries = listPrimaries(now).map(getMemberName);
    return primaries.length === 1 && primaries[0] === member
      ? null
      : createMessage("postgresql/not-the-one-primary", { member, primaries: primaries.join(", ") });
  },
  noPrimary: (now) => (listPrimaries(now).length === 0 ? null : createMessage("postgresql/a-primary-is-there")),
  /**
   * Passes if every server other than this member is confirmed not to be a primary. An unreachable server fails the
   * check.
   */
  noOtherPrimary: (now, { member }: MemberConditionParams) => checkNoOtherPrimary(now, member, []),
  /** Passes if the member is a stopped primary and no other server has been promoted in its place. */
  notReplaced: (now, { member }: MemberConditionParams) => {
    const lost = findServer(now, member);
    return lost?.memberState.kind === "stopped"
      ? checkPrimaryNotReplaced(now, lost)
      : createMessage("postgresql/not-proven-stopped", { member });
  },
  /**
   * Passes if no server other than this member could be a primary. Hosts that have been unreachable for at least 15
   * seconds are ignored, because a single lost host would otherwise block every restart of the primary.
   */
  noOtherPrimaryInReach: (now, { member }: MemberConditionParams) => checkNoOtherReachablePrimary(now, member),
  /** Passes if a server other than this member responds as a primary. A server whose role is unknown does not count. */
  anotherPrimary: (now, { member }: MemberConditionParams) =>
    listPrimaries(now).some((server) => server.member !== member)
      ? null
      : createMessage("postgresql/no-other-primary-seen", { member }),
  /**
   * Passes if a standby is streaming on a timeline later than `timeline`. A new timeline proves that some server was
   * promoted, even if Evenkeel cannot reach that server.
   */
  laterTimeline: (now, { timeline }: TimelineParams) =>
    findStandbyOnLaterTimeline(now, timeline) === null
      ? createMessage("postgresql/no-later-timeline-seen", { timeline })
      : null,
  noLaterTimeline: (now, { timeline }: TimelineParams) => checkNoLaterTimeline(now, timeline),
  /**
   * Passes if no other server could be a primary. The servers in `attested` are ignored while they are unreachable,
   * because the operator has confirmed that they are powered off.
   */
  noOtherPrimaryAttested: (now, { member, attested }: MemberConditionParams & { readonly attested: string }) =>
    checkNoOtherPrimary(now, member, attested.split(", ")),
  standby: (now, { member }: MemberConditionParams) => checkIsStandby(now, member),
  unseen: (now, { member }: MemberConditionParams) => {
    const kind = findServer(now, member)?.memberState.kind;
    return kind === "unseen" || kind === "stopped" ? null : createMessage("postgresql/came-back", { member });
  },
  /**
   * Passes if the server is still unresponsive and its postmaster still has the given `pid`. This does not prove that
   * the server is down, because it may still be serving clients other than Evenkeel.
   */
  silentAs: (now, { member, pid }: ProcessConditionParams) => {
    const memberState = findServer(now, member)?.memberState;
    return (memberState?.kind === "silent" || memberState?.kind === "hung") && memberState.pid === pid
      ? null
      : createMessage("postgresql/no-longer-hung", { member, pid });
  },
  /** Passes if a recovery.conf file prevents the server from starting. */
  locked: (now, { member }: MemberConditionParams) =>
    listFileLocks(findServer(now, member)).length > 0 ? null : createMessage("postgresql/not-locked", { member }),
  unlocked: (now, { member }: MemberConditionParams) => {
    const server = findServer(now, member);
    return server?.liveness.kind === "value" && listFileLocks(server).length === 0
      ? null
      : createMessage("postgresql/still-locked", { member });
  },
  history: (
    now,
    {
      member,
      timeline,
      systemIdentifier,
    }: MemberConditionParams & { readonly timeline: number; readonly systemIdentifier: string },
  ) => {
    const state = getServerState(now, member);
    return state?.timeline === timeline && state.systemIdentifier === systemIdentifier
      ? null
      : createMessage("postgresql/other-history", { member, timeline: String(state?.timeline ?? "?") });
  },
  streams: (now, { member, primary }: MemberConditionParams & { readonly primary: string }) =>
    checkStreamsFrom(now, member, primary),
  /**
   * Passes if the member is a primary with enough synchronous standbys for its commits to complete, or does not use
   * synchronous replication.
   */
  commitsComplete: (now, { member }: MemberConditionParams) => {
    const server = findServer(now, member);
    if (server?.memberState.kind !== "primary") return createMessage("postgresql/is-not-primary", { member });
    const syncRequirement = getSyncStandbyCommitRequirement(server.memberState.state);
    if (syncRequirement === null) return null;
    if (server.replication.kind !== "value") return server.replication.reason;
    const has = countSynchronousStandbys(server.replication.value);
    return has >= syncRequirement.needs
      ? null
      : createMessage("postgresql/commits-wait", { member, ...syncRequirement, has });
  },
  /**
   * Passes if there is one primary and every other server is a streaming or delayed standby. A standby may stream from
   * another standby.
   */
  allStream: (now): Message | null => {
    const primary = findSolePrimary(now)?.member;
    if (primary === undefined) return createMessage("postgresql/no-sole-primary");
    const streamingStandbys = listStandbys(now).filter(
      (one) => one.memberState.state.receiver?.status === "streaming" || isDelayedStandby(one),
    );
    const other = now.servers.find(
      ({ member }) => member !== primary && !streamingStandbys.some((one) => one.member === member),
    );
    return other === undefined ? null : createMessage("postgresql/does-not-stream", { member: other.member, primary });
  },
  slot: (now, { member, slot }: SlotParams) =>
    findSlot(findServer(now, member), slot) === null
      ? createMessage("postgresql/slot-not-there", { member, slot })
      : null,
  noSlot: (now, { member, slot }: SlotParams) => {
    const slots = findServer(now, member)?.slots;
    if (slots?.kind !== "value") return createMessage("postgresql/slots-not-read", { member });
    return slots.value.some(({ name }) => name === slot)
      ? createMessage("postgresql/slot-there", { member, slot })
      : null;
  },
  slotIdle: (now, { member, slot }: SlotParams) => {
    const slots = findServer(now, member)?.slots;
    if (slots?.kind !== "value") return createMessage("postgresql/slots-not-read", { member });
    return slots.value.some(({ name, isActive }) => name === slot && isActive)
      ? createMessage("postgresql/slot-in-use", { member, slot })
      : null;
  },
  thisPrepared: (now, facts: PreparedTransactionParams & { readonly database: string }) => checkIsPrepared(now, facts),
  thisNotPrepared: (now, facts: PreparedTransactionParams) => checkNotPrepared(now, facts),
  // Passes if a prepared transaction with this name exists. Only recovery runs saved by older Evenkeel versions use
  // this name-only check.
  prepared: (now, facts: PreparedNameParams & { readonly database: string }) => checkIsPrepared(now, facts),
  notPrepared: (now, facts: PreparedNameParams) => checkNotPrepared(now, facts),
  near: (now, { member, allowedBytes }: MemberConditionParams & { readonly allowedBytes: number }) =>
    checkReplayLag(now, member, allowedBytes),
  /**
   * Passes if WAL replay is not paused on the standby. Promoting a paused standby may fail and leave the cluster
   * without a primary.
   */
  replays: (now, { member }: MemberConditionParams) => {
    const server = findServer(now, member);
    if (server?.replay.kind !== "value")
      return server?.replay.reason ?? createMessage("postgresql/is-not-standby", { member });
    return isReplayPaused(server) ? createMessage("postgresql/replay-is-paused", { member }) : null;
  },
  /**
   * Passes if the standby's receive lag is at most `allowedBytes`, or if the standby is not streaming. Replay lag is
   * ignored, because a primary's shutdown waits only until its streaming standbys have received the WAL.
   */
  receivesClosely: (now, { member, allowedBytes }: MemberConditionParams & { readonly allowedBytes: number }) =>
    checkReceiveLag(now, member, allowedBytes),
  // Passes if the standby has received WAL up to the given position. Only recovery runs saved by older Evenkeel
  // versions use this check.
  received: (now, { member, bytes }: MemberConditionParams & { readonly bytes: number }) => {
    const received = getServerState(now, member)?.receiveBytes ?? null;
    if (received === null) return createMessage("postgresql/lag-unknown", { member });
    return bytes <= received ? null : createMessage("postgresql/not-received-all", { member, bytes: bytes - received });
  },
  receivedAll: (now, { member, primary }: MemberConditionParams & { readonly primary: string }) =>
    checkReceivedAllWal(now, member, findServer(now, primary)),
  mostAdvanced: (now, { member }: MemberConditionParams) => {
    const target = findServer(now, member);
    return target === null
      ? createMessage("postgresql/is-not-standby", { member })
      : checkMostAdvancedStandby(now, target);
  },
  pointsAt: (now, { member, connection }: MemberConditionParams & { readonly connection: string }) => {
    const set = getServerState(now, member)?.primaryConnection ?? null;
    return set === connection ? null : createMessage("postgresql/points-elsewhere", { member, connection: set ?? "?" });
  },
  setAsStandby: (now, { member, mark }: MemberConditionParams & { readonly mark: string }) => {
    const liveness = findServer(now, member)?.liveness;
    return liveness?.kind === "value" && liveness.value.kind === "not-running" && liveness.value.standbyMark === mark
      ? null
      : createMessage("postgresql/not-set-as-standby", { member });
  },
});

/**
 * Lists conditions that verify that the cluster has not changed since the recovery was planned. They cover each
 * server's role, which standbys are streaming, and the primary's timeline and system identifier. Every PostgreSQL
 * recovery checks them when it starts.
 */
export function listUnchangedTopologyPreconditions(snapshot: PostgresClusterSnapshot): readonly Condition[] {
  const primary = findSolePrimary(snapshot);
  const roleConditions = buildRolesUnchangedConditions("postgresql", snapshot.servers);
  if (primary === null) return roleConditions;
  const { timeline, systemIdentifier } = primary.memberState.state;
  const streaming = listStandbys(snapshot).filter(({ memberState }) =>
    isStreamingFrom(memberState.state, primary.memberState.state),
  );
  return [
    ...roleConditions,
    ...(timeline === null ? [] : [conditions.history({ member: primary.member, timeline, systemIdentifier })]),
    ...streaming.map(({ member }) => conditions.streams({ member, primary: primary.member })),
  ];
}

interface PreparedNameParams extends MemberConditionParams {
  readonly gid: string;
}
/**
 * Identifies a prepared transaction uniquely. The name alone is not enough, because it can be reused after a commit or
 * rollback.
 */
interface PreparedTransactionParams extends PreparedNameParams {
  readonly transactionId: string;
  readonly preparedAt: number;
}

function checkIsPrepared(
  now: PostgresClusterSnapshot,
  facts: (PreparedNameParams | PreparedTransactionParams) & { readonly database: string },
): Message | null {
  const { member, gid, database } = facts;
  const prepared = findServer(now, member)?.prepared;
  if (prepared?.kind !== "value") return createMessage("postgresql/prepared-not-read", { member });
  return prepared.value.some((one) => one.database === database && isSameTransaction(one, facts))
    ? null
    : createMessage("postgresql/not-prepared", { member, gid });
}

function checkNotPrepared(
  now: PostgresClusterSnapshot,
  facts: PreparedNameParams | PreparedTransactionParams,
): Message | null {
  const { member, gid } = facts;
  const prepared = findServer(now, member)?.prepared;
  if (prepared?.kind !== "value") return createMessage("postgresql/prepared-not-read", { member });
  return prepared.value.some((one) => isSameTransaction(one, facts))
    ? createMessage("postgresql/still-prepared", { member, gid })
    : null;
}

function isSameTransaction(
  { gid, transactionId, preparedAt }: PreparedTransaction,
  facts: PreparedNameParams | PreparedTransactionParams,
): boolean {
  if (gid !== facts.gid || !("transactionId" in facts)) return gid === facts.gid;
  return transactionId === facts.transactionId && preparedAt === facts.preparedAt;
}

/**
 * Lists the recovery.conf files that prevent the server from starting, whether Evenkeel or an operator created them. A
 * masked systemd unit is not included.
 */
function listFileLocks(server: PostgresServerSnapshot | null): readonly StartupBlocker[] {
  const locks = server?.liveness.kind === "value" ? server.liveness.value.locks : [];
  return locks.filter((lock) => lock !== "masked");
}

/** Returns a blocker unless the standby has received all WAL of the cleanly stopped old primary. */
function checkReceivedAllWal(
  now: PostgresClusterSnapshot,
  member: string,
  old: PostgresServerSnapshot | null,
): Message | null {
  const target = findServer(now, member);
  const received = target === null ? null : getReceivedWalPosition(target);
  if (received === null) return createMessage("postgresql/lag-unknown", { member });
  if (old?.controlFile.kind !== "value")
    return old?.controlFile.reason ?? createMessage("postgresql/lag-unknown", { member });
  const { isShutDown, checkpointBytes } = old.controlFile.value;
  if (!isShutDown) return createMessage("postgresql/not-shut-down", { member: old.member });
  // Fail if the standby has WAL far beyond the old primary's shutdown checkpoint. The old primary wrote nothing after
  // that checkpoint, so the extra WAL must have come from a clone of it.
  if (received - checkpointBytes > maxCheckpointRecordBytes)
    return createMessage("postgresql/has-other-wal", { member });
  // The standby has all WAL only if it has received the old primary's last record, the shutdown checkpoint. That record
  // starts at `checkpointBytes`, so the received position must be greater.
  return received > checkpointBytes
    ? null
    : createMessage("postgresql/not-received-all", { member, bytes: checkpointBytes - received + 1 });
}

function getServerState(
  snapshot: PostgresClusterSnapshot,
  member: string,
): (PostgresqlMemberState & { kind: "primary" | "standby" })["state"] | null {
  const memberState = findServer(snapshot, member)?.memberState;
  return memberState?.kind === "primary" || memberState?.kind === "standby" ? memberState.state : null;
}

export function findServer(snapshot: PostgresClusterSnapshot, member: string): PostgresServerSnapshot | null {
  return snapshot.servers.find((server) => server.member === member) ?? null;
}

/**
 * Returns a blocker if any other server could be a primary. An unreachable server is ignored if the operator has
 * confirmed that it is powered off.
 */
function checkNoOtherPrimary(
  now: PostgresClusterSnapshot,
  member: string,
  attested: readonly string[],
): Message | null {
  if (listPrimaries(now).some((server) => server.member !== member))
    return createMessage("postgresql/a-primary-is-there");
  const undetermined = now.servers.filter(
    (server) =>
      server.member !== member &&
      mayBePrimary(server) &&
      !(attested.includes(server.member) && mayHostBePoweredOff(server)),
  );
  return undetermined.length === 0
    ? null
    : createMessage("postgresql/may-be-primary", { members: undetermined.map(getMemberName).join(", ") });
}

export function checkNoOtherReachablePrimary(now: PostgresClusterSnapshot, member: string): Message | null {
  return checkNoOtherPrimary(now, member, now.servers.filter(isHostLost).map(getMemberName));
}

/** Returns a blocker if a standby is streaming on a later timeline, which means that another server was promoted. */
export function checkNoLaterTimeline(now: PostgresClusterSnapshot, timeline: number): Message | null {
  const member = findStandbyOnLaterTimeline(now, timeline)?.member;
  return member === undefined ? null : createMessage("postgresql/on-later-timeline", { member, timeline });
}

/** Finds a standby on a later timeline. A standby reports its timeline only while it is streaming. */
function findStandbyOnLaterTimeline(now: PostgresClusterSnapshot, timeline: number): PostgresServerSnapshot | null {
  return listStandbys(now).find(({ memberState: { state } }) => (state.timeline ?? 0) > timeline) ?? null;
}

/**
 * Returns true if the server is a primary or its role is unknown, because it may have been promoted without Evenkeel
 * seeing it.
 */
export function mayBePrimary({ memberState }: PostgresServerSnapshot): boolean {
  switch (memberState.kind) {
    case "primary":
    case "unseen":
    case "refusing":
    case "silent":
    case "hung":
      return true;
    case "standby":
    case "stopped":
      return false;
  }
}

/**
 * Returns true if the server's host is unreachable. Only then may the operator confirm that the server is powered off.
 */
export function mayHostBePoweredOff({ memberState, reachability }: PostgresServerSnapshot): boolean {
  return memberState.kind === "unseen" && reachability.state !== "reachable";
}

/**
 * How long a host must be unreachable before it counts as lost. A dropped connection usually recovers within seconds.
 */
const hostLostAfterMs = 15_000;

function isHostLost({ reachability, state }: PostgresServerSnapshot): boolean {
  return reachability.state === "unreachable" && state.evidence.takenAt - reachability.since >= hostLostAfterMs;
}

function getMemberName({ member }: PostgresServerSnapshot): string {
  return member;
}

function checkIsPrimary(snapshot: PostgresClusterSnapshot, member: string): Message | null {
  return findServer(snapshot, member)?.memberState.kind === "primary"
    ? null
    : createMessage("postgresql/is-not-primary", { member });
}

function checkIsStandby(snapshot: PostgresClusterSnapshot, member: string): Message | null {
  return findServer(snapshot, member)?.memberState.kind === "standby"
    ? null
    : createMessage("postgresql/is-not-standby", { member });
}

function checkStreamsFrom(now: PostgresClusterSnapshot, member: string, primaryMember: string): Message | null {
  const primary = findServer(now, primaryMember)?.memberState;
  const standby = findServer(now, member)?.memberState;
  if (primary?.kind !== "primary") return createMessage("postgresql/is-not-primary", { member: primaryMember });
  if (standby?.kind !== "standby") return createMessage("postgresql/is-not-standby", { member });
  return isStreamingFrom(standby.state, primary.state)
    ? null
    : createMessage("postgresql/does-not-stream", { member, primary: primaryMember });
}

/** Returns the named slot, or null if it does not exist or the slots could not be read. */
export function findSlot(server: PostgresServerSnapshot | null, slot: string): ReplicationSlot | null {
  return (server?.slots.kind === "value" ? server.slots.value.find(({ name }) => name === slot) : null) ?? null;
}

export function checkReplayLag(
  snapshot: PostgresClusterSnapshot,
  member: string,
  allowedBytes: number,
): Message | null {
  const written = findSolePrimary(snapshot)?.memberState.state.writeBytes ?? null;
  const memberState = findServer(snapshot, member)?.memberState;
  if (written === null || memberState?.kind !== "standby" || memberState.state.replayBytes === null)
    return createMessage("postgresql/lag-unknown", { member });
  const bytes = written - memberState.state.replayBytes;
  return bytes > allowedBytes ? createMessage("postgresql/too-far-behind", { member, bytes, allowedBytes }) : null;
}

/**
 * Returns a blocker if a streaming standby's receive lag is too high. A standby that is not streaming passes, because
 * the primary's shutdown does not wait for it.
 */
export function checkReceiveLag(
  snapshot: PostgresClusterSnapshot,
  member: string,
  allowedBytes: number,
): Message | null {
  const primary = findSolePrimary(snapshot);
  const server = findServer(snapshot, member);
  const written = primary?.memberState.state.writeBytes ?? null;
  if (primary === null || written === null || server?.memberState.kind !== "standby")
    return createMessage("postgresql/lag-unknown", { member });
  if (!isStreamingFrom(server.memberState.state, primary.memberState.state)) return null;
  const received = getReceivedWalPosition(server);
  if (received === null) return createMessage("postgresql/lag-unknown", { member });
  const bytes = written - received;
  return bytes > allowedBytes ? createMessage("postgresql/too-far-behind", { member, bytes, allowedBytes }) : null;
}

/** Returns a blocker if a responding standby has received more WAL than the target, because that WAL would be lost. */
export function checkMostAdvancedStandby(
  snapshot: PostgresClusterSnapshot,
  target: PostgresServerSnapshot,
): Message | null {
  const own = getReceivedWalPosition(target);
  if (own === null) return createMessage("postgresql/lag-unknown", { member: target.member });
  for (const other of listStandbys(snapshot)) {
    // Skip a standby with a different system identifier, because its WAL positions are not comparable.
    if (checkSameSystemId(target, other).length > 0) continue;
    // Do not let a paused or delayed standby block the promotion of a normal standby (`target`). If the skipped standby
    // has more WAL than the target, the failover plan warns about data loss instead.
    if (isPausedOrDelayed(other) && !isPausedOrDelayed(target)) continue;
    const later = compareTimelines(other, target);
    if (later > 0)
      return createMessage("postgresql/another-on-later-timeline", { member: target.member, other: other.member });
    if (later < 0) continue;
    const received = getReceivedWalPosition(other);
    if (received === null) return createMessage("postgresql/lag-unknown", { member: other.member });
    if (received > own)
      return createMessage("postgresql/another-has-more", {
        member: target.member,
        other: other.member,
        bytes: received - own,
      });
  }
  return null;
}

/**
 * Returns an error message if WAL replay is paused and the server runs PostgreSQL 12 or older, where a pause prevents
 * promotion. Newer versions resume replay when promoted.
 */
export function findPausedReplayBlocker(server: PostgresServerSnapshot): Message | null {
  const { state, member } = server;
  return isReplayPaused(server) && state.kind === "value" && !doesPromotionResumeReplay(state.value.versionNumber)
    ? createMessage("postgresql/replay-paused-holds", { member })
    : null;
}

/** Returns whether the server has a readable `primary_conninfo` that another standby can copy. */
export function hasReadableConninfo({ state }: PostgresServerSnapshot): boolean {
  return state.kind === "value" && parseConninfo(state.value.primaryConnection).size > 0;
}
