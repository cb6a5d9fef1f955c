import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { Condition } from "../../../api/recovery";
import {
  defineRecoveryConditions,
  type MemberConditionParams,
  type ProcessConditionParams,
} from "../../../shared/plans/conditions";
import {
  buildRolesUnchangedConditions,
  createProcessStateConditionChecks,
} from "../../../shared/process/member-process";
import type { StartupBlocker } from "../reading/on-disk";
import {
  isDelayedStandby,
  isReplayPaused,
  isStreamingFrom,
  listPrimaries,
  findSolePrimary,
  listStandbys,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { countSynchronousStandbys, getSyncStandbyCommitRequirement } from "../model/commits";
import { checkPrimaryNotReplaced } from "./replacement-checks";
import {
  type PreparedNameParams,
  type PreparedTransactionParams,
  checkIsPrepared,
  checkNotPrepared,
} from "./prepared-checks";
import { findServer, getServerState, findSlot } from "../model/server-lookup";
import {
  checkIsPrimary,
  checkIsStandby,
  checkNoOtherPrimary,
  checkNoOtherReachablePrimary,
  checkNoLaterTimeline,
  findStandbyOnLaterTimeline,
  getMemberName,
} from "./role-checks";
import {
  checkStreamsFrom,
  checkReplayLag,
  checkReceiveLag,
  checkReceivedAllWal,
  checkMostAdvancedStandby,
} from "./replication-checks";
import { repmgrChecks } from "./repmgr/checks";
import { checkDataFiles } from "../../server/reading/data-files";
import { checkBlocksNobody } from "../../server/recovery/end-session";
import { checkNoLongStatement, type ClientConditionParams } from "../../server/activity/cancel-statements";

interface TimelineParams {
  readonly timeline: number;
}
interface PositionParams extends MemberConditionParams {
  readonly bytes: number;
}
interface SlotParams extends MemberConditionParams {
  readonly slot: string;
}

/** The preconditions and postconditions used by PostgreSQL recovery plans. */
export const {
  conditions,
  checks,
  evaluators: postgresqlConditionChecks,
} = defineRecoveryConditions<PostgresClusterSnapshot>("postgresql")({
  ...createProcessStateConditionChecks("postgresql", findServer),
  ...repmgrChecks,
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
  replayRuns: (now, { member }: MemberConditionParams) => {
    const replay = findServer(now, member)?.replay;
    return replay?.kind === "value" && replay.value.isPaused === false
      ? null
      : createMessage("postgresql/replay.not-resumed", { member });
  },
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
    const has = countSynchronousStandbys(now, server, server.replication.value);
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
  thisPrepared: (now, params: PreparedTransactionParams & { readonly database: string }) =>
    checkIsPrepared(now, params),
  thisNotPrepared: (now, params: PreparedTransactionParams) => checkNotPrepared(now, params),
  // Passes if a prepared transaction with this name exists. Only recovery runs saved by older Evenkeel versions use
  // this name-only check.
  prepared: (now, params: PreparedNameParams & { readonly database: string }) => checkIsPrepared(now, params),
  notPrepared: (now, params: PreparedNameParams) => checkNotPrepared(now, params),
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
  replayed: (now, { member, bytes }: PositionParams) => {
    const replayed = getServerState(now, member)?.replayBytes ?? null;
    if (replayed === null) return createMessage("postgresql/lag-unknown", { member });
    return bytes <= replayed ? null : createMessage("postgresql/not-replayed", { member, bytes: bytes - replayed });
  },
  /** Passes if the member's history left `timeline` no earlier than the given position. */
  keptWal: (now, { member, timeline, bytes }: PositionParams & TimelineParams) => {
    const switches = findServer(now, member)?.timelineSwitches;
    return switches?.kind === "value" &&
      switches.value.some((one) => one.timeline === timeline && one.endBytes >= bytes)
      ? null
      : createMessage("postgresql/salvage.not-kept", { member });
  },
  noLongStatement: (now, params: ClientConditionParams) =>
    checkNoLongStatement("postgresql", params, findServer(now, params.member)),
  blocksNobody: (now, params: ProcessConditionParams) => {
    const server = findServer(now, params.member);
    return checkBlocksNobody("postgresql", params, server?.state, server?.lockQueues);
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
  dataAbsent: (now, { member }: MemberConditionParams) =>
    checkDataFiles(member, findServer(now, member)?.dataFiles, "empty"),
  dataPresent: (now, { member }: MemberConditionParams) =>
    checkDataFiles(member, findServer(now, member)?.dataFiles, "present"),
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

/**
 * Lists the recovery.conf files that prevent the server from starting, whether Evenkeel or an operator created them. A
 * masked systemd unit is not included.
 */
function listFileLocks(server: PostgresServerSnapshot | null): readonly StartupBlocker[] {
  const locks = server?.liveness.kind === "value" ? server.liveness.value.locks : [];
  return locks.filter((lock) => lock !== "masked");
}
