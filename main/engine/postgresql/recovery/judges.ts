import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition } from "../../engine";
import { conditionsOf, type OfMember, type OfProcess } from "../../shared/conditions";
import { layout, processChecks } from "../../shared/member-process";
import { promotionResumes, type PreparedTransaction, type Slot } from "../../shared/postgresql-server/probes";
import type { StartLock } from "../on-disk";
import {
  isDelayed,
  isReplayPaused,
  isStreamingFrom,
  primariesOf,
  receivedBytes,
  solePrimary,
  standbysOf,
  type Server,
  type ServersSnapshot,
  type Standing,
} from "../snapshot";
import { countSynchronous, waitedFor } from "../commits";
import { parseConnection } from "../conninfo";
import { objectionsToHistory } from "../strangers";
import { compareTimelines } from "../timelines";
import { isLastResort } from "./candidates";
import { longestRecordBytes, whyPerhapsReplaced } from "./replaced";

interface OfTimeline {
  readonly timeline: number;
}
interface OfSlot extends OfMember {
  readonly slot: string;
}

/** The preconditions and postconditions used by PostgreSQL recovery plans. */
export const {
  holds,
  checks,
  judges: postgresqlJudges,
} = conditionsOf<ServersSnapshot>("postgresql")({
  ...processChecks("postgresql", serverIn),
  primary: (now, { member }: OfMember) => isPrimary(now, member),
  solePrimary: (now, { member }: OfMember) => {
    const primaries = primariesOf(now).map(nameOf);
    return primaries.length === 1 && primaries[0] === member
      ? null
      : sentence("postgresql/not-the-one-primary", { member, primaries: primaries.join(", ") });
  },
  noPrimary: (now) => (primariesOf(now).length === 0 ? null : sentence("postgresql/a-primary-is-there")),
  /** Stricter than `noPrimary`: every other server must be confirmed not to be a primary. */
  noOtherPrimary: (now, { member }: OfMember) => otherPrimary(now, member, []),
  /** Passes if the member is a stopped primary and no other server has been promoted in its place. */
  notReplaced: (now, { member }: OfMember) => {
    const lost = serverIn(now, member);
    return lost?.standing.kind === "stopped"
      ? whyPerhapsReplaced(now, lost)
      : sentence("postgresql/not-proven-stopped", { member });
  },
  /**
   * Like `noOtherPrimary`, but ignores hosts that have been unreachable for a while. Otherwise the old primary could
   * never be restarted.
   */
  noOtherPrimaryInReach: (now, { member }: OfMember) => otherPrimaryInReach(now, member),
  /** Passes only if another primary is actually observed, which remains conclusive even if later readings fail. */
  anotherPrimary: (now, { member }: OfMember) =>
    primariesOf(now).some((server) => server.member !== member)
      ? null
      : sentence("postgresql/no-other-primary-seen", { member }),
  /**
   * Only a promotion creates a timeline, so a standby streaming on a later one proves that another primary exists, even
   * on an unreachable host.
   */
  laterTimeline: (now, { timeline }: OfTimeline) =>
    onLaterTimeline(now, timeline) === null ? sentence("postgresql/no-later-timeline-seen", { timeline }) : null,
  noLaterTimeline: (now, { timeline }: OfTimeline) => followsPromoted(now, timeline),
  /** Like `noOtherPrimary`, but ignores the unreachable servers that the operator has attested are powered off. */
  noOtherPrimaryAttested: (now, { member, attested }: OfMember & { readonly attested: string }) =>
    otherPrimary(now, member, attested.split(", ")),
  standby: (now, { member }: OfMember) => isStandby(now, member),
  unseen: (now, { member }: OfMember) => {
    const kind = serverIn(now, member)?.standing.kind;
    return kind === "unseen" || kind === "stopped" ? null : sentence("postgresql/came-back", { member });
  },
  /** Passes if the server still has this PID and does not respond to Evenkeel. It may still be serving clients. */
  silentAs: (now, { member, pid }: OfProcess) => {
    const standing = serverIn(now, member)?.standing;
    return (standing?.kind === "silent" || standing?.kind === "hung") && standing.pid === pid
      ? null
      : sentence("postgresql/no-longer-hung", { member, pid });
  },
  /** Passes if a recovery.conf file prevents the server from starting. */
  locked: (now, { member }: OfMember) =>
    fileLocksOf(serverIn(now, member)).length > 0 ? null : sentence("postgresql/not-locked", { member }),
  unlocked: (now, { member }: OfMember) => {
    const server = serverIn(now, member);
    return server?.liveness.kind === "value" && fileLocksOf(server).length === 0
      ? null
      : sentence("postgresql/still-locked", { member });
  },
  history: (
    now,
    { member, timeline, systemIdentifier }: OfMember & { readonly timeline: number; readonly systemIdentifier: string },
  ) => {
    const state = stateOf(now, member);
    return state?.timeline === timeline && state.systemIdentifier === systemIdentifier
      ? null
      : sentence("postgresql/other-history", { member, timeline: String(state?.timeline ?? "?") });
  },
  streams: (now, { member, primary }: OfMember & { readonly primary: string }) => streamsFrom(now, member, primary),
  /** The primary has the synchronous standbys that its commits wait for. */
  commitsComplete: (now, { member }: OfMember) => {
    const server = serverIn(now, member);
    if (server?.standing.kind !== "primary") return sentence("postgresql/is-not-primary", { member });
    const awaited = waitedFor(server.standing.state);
    if (awaited === null) return null;
    if (server.replication.kind !== "value") return server.replication.reason;
    const has = countSynchronous(server.replication.value);
    return has >= awaited.needs ? null : sentence("postgresql/commits-wait", { member, ...awaited, has });
  },
  /** A standby may stream from any server, which allows cascading replication. */
  allStream: (now): Sentence | null => {
    const primary = solePrimary(now)?.member;
    if (primary === undefined) return sentence("postgresql/no-sole-primary");
    const fed = standbysOf(now).filter((one) => one.standing.state.receiver?.status === "streaming" || isDelayed(one));
    const other = now.servers.find(({ member }) => member !== primary && !fed.some((one) => one.member === member));
    return other === undefined ? null : sentence("postgresql/does-not-stream", { member: other.member, primary });
  },
  slot: (now, { member, slot }: OfSlot) =>
    slotOf(serverIn(now, member), slot) === null ? sentence("postgresql/slot-not-there", { member, slot }) : null,
  noSlot: (now, { member, slot }: OfSlot) => {
    const slots = serverIn(now, member)?.slots;
    if (slots?.kind !== "value") return sentence("postgresql/slots-not-read", { member });
    return slots.value.some(({ name }) => name === slot) ? sentence("postgresql/slot-there", { member, slot }) : null;
  },
  slotIdle: (now, { member, slot }: OfSlot) => {
    const slots = serverIn(now, member)?.slots;
    if (slots?.kind !== "value") return sentence("postgresql/slots-not-read", { member });
    return slots.value.some(({ name, isActive }) => name === slot && isActive)
      ? sentence("postgresql/slot-in-use", { member, slot })
      : null;
  },
  thisPrepared: (now, facts: OfPrepared & { readonly database: string }) => isPrepared(now, facts),
  thisNotPrepared: (now, facts: OfPrepared) => isNotPrepared(now, facts),
  // Kept for journals from earlier versions, which identified a prepared transaction by name only.
  prepared: (now, facts: OfName & { readonly database: string }) => isPrepared(now, facts),
  notPrepared: (now, facts: OfName) => isNotPrepared(now, facts),
  near: (now, { member, allowedBytes }: OfMember & { readonly allowedBytes: number }) =>
    tooFarBehind(now, member, allowedBytes),
  /** A standby with paused replay may fail to promote, which would leave the cluster without a primary. */
  replays: (now, { member }: OfMember) => {
    const server = serverIn(now, member);
    if (server?.replay.kind !== "value")
      return server?.replay.reason ?? sentence("postgresql/is-not-standby", { member });
    return isReplayPaused(server) ? sentence("postgresql/replay-is-paused", { member }) : null;
  },
  /**
   * A primary's shutdown waits for its standbys to receive all WAL, so only the receive lag matters here, not the
   * replay lag.
   */
  receivesClosely: (now, { member, allowedBytes }: OfMember & { readonly allowedBytes: number }) =>
    receivesTooLate(now, member, allowedBytes),
  // Kept for journals from earlier versions, which compared against the primary's write position at planning time.
  received: (now, { member, bytes }: OfMember & { readonly bytes: number }) => {
    const received = stateOf(now, member)?.receiveBytes ?? null;
    if (received === null) return sentence("postgresql/lag-unknown", { member });
    return bytes <= received ? null : sentence("postgresql/not-received-all", { member, bytes: bytes - received });
  },
  receivedAll: (now, { member, primary }: OfMember & { readonly primary: string }) =>
    lacksOf(now, member, serverIn(now, primary)),
  mostAdvanced: (now, { member }: OfMember) => {
    const target = serverIn(now, member);
    return target === null ? sentence("postgresql/is-not-standby", { member }) : mostAdvanced(now, target);
  },
  pointsAt: (now, { member, connection }: OfMember & { readonly connection: string }) => {
    const set = stateOf(now, member)?.primaryConnection ?? null;
    return set === connection ? null : sentence("postgresql/points-elsewhere", { member, connection: set ?? "?" });
  },
  setAsStandby: (now, { member, mark }: OfMember & { readonly mark: string }) => {
    const liveness = serverIn(now, member)?.liveness;
    return liveness?.kind === "value" && liveness.value.kind === "not-running" && liveness.value.standbyMark === mark
      ? null
      : sentence("postgresql/not-set-as-standby", { member });
  },
});

/**
 * Lists the assumptions of every plan: each server's role, which standbys are streaming, and the primary's timeline and
 * system identifier.
 */
export function layoutOf(snapshot: ServersSnapshot): readonly Condition[] {
  const primary = solePrimary(snapshot);
  const standings = layout("postgresql", snapshot.servers);
  if (primary === null) return standings;
  const { timeline, systemIdentifier } = primary.standing.state;
  const streaming = standbysOf(snapshot).filter(({ standing }) =>
    isStreamingFrom(standing.state, primary.standing.state),
  );
  return [
    ...standings,
    ...(timeline === null ? [] : [holds.history({ member: primary.member, timeline, systemIdentifier })]),
    ...streaming.map(({ member }) => holds.streams({ member, primary: primary.member })),
  ];
}

interface OfName extends OfMember {
  readonly gid: string;
}
/**
 * Identifies a prepared transaction uniquely. The name alone is not enough, because it can be reused after a commit or
 * rollback.
 */
interface OfPrepared extends OfName {
  readonly transactionId: string;
  readonly preparedAt: number;
}

function isPrepared(
  now: ServersSnapshot,
  facts: (OfName | OfPrepared) & { readonly database: string },
): Sentence | null {
  const { member, gid, database } = facts;
  const prepared = serverIn(now, member)?.prepared;
  if (prepared?.kind !== "value") return sentence("postgresql/prepared-not-read", { member });
  return prepared.value.some((one) => one.database === database && isSame(one, facts))
    ? null
    : sentence("postgresql/not-prepared", { member, gid });
}

function isNotPrepared(now: ServersSnapshot, facts: OfName | OfPrepared): Sentence | null {
  const { member, gid } = facts;
  const prepared = serverIn(now, member)?.prepared;
  if (prepared?.kind !== "value") return sentence("postgresql/prepared-not-read", { member });
  return prepared.value.some((one) => isSame(one, facts))
    ? sentence("postgresql/still-prepared", { member, gid })
    : null;
}

function isSame({ gid, transactionId, preparedAt }: PreparedTransaction, facts: OfName | OfPrepared): boolean {
  if (gid !== facts.gid || !("transactionId" in facts)) return gid === facts.gid;
  return transactionId === facts.transactionId && preparedAt === facts.preparedAt;
}

/** Lists the file-based start locks, whether Evenkeel or an operator created them. */
function fileLocksOf(server: Server | null): readonly StartLock[] {
  const locks = server?.liveness.kind === "value" ? server.liveness.value.locks : [];
  return locks.filter((lock) => lock !== "masked");
}

/** Returns a blocker unless the standby has received all WAL of the cleanly stopped old primary. */
function lacksOf(now: ServersSnapshot, member: string, old: Server | null): Sentence | null {
  const target = serverIn(now, member);
  const received = target === null ? null : receivedBytes(target);
  if (received === null) return sentence("postgresql/lag-unknown", { member });
  if (old?.controlFile.kind !== "value")
    return old?.controlFile.reason ?? sentence("postgresql/lag-unknown", { member });
  const { isShutDown, checkpointBytes } = old.controlFile.value;
  if (!isShutDown) return sentence("postgresql/not-shut-down", { member: old.member });
  // A standby that is this far past the shutdown checkpoint must have received WAL from a clone of the old primary.
  if (received - checkpointBytes > longestRecordBytes) return sentence("postgresql/has-other-wal", { member });
  // The shutdown checkpoint is the last WAL record and starts at `checkpointBytes`, so the standby must be past that
  // position.
  return received > checkpointBytes
    ? null
    : sentence("postgresql/not-received-all", { member, bytes: checkpointBytes - received + 1 });
}

function stateOf(
  snapshot: ServersSnapshot,
  member: string,
): (Standing & { kind: "primary" | "standby" })["state"] | null {
  const standing = serverIn(snapshot, member)?.standing;
  return standing?.kind === "primary" || standing?.kind === "standby" ? standing.state : null;
}

export function serverIn(snapshot: ServersSnapshot, member: string): Server | null {
  return snapshot.servers.find((server) => server.member === member) ?? null;
}

/**
 * Returns a blocker if any other server is or may be a primary. A server that the operator has attested is powered off
 * is ignored as long as it stays unreachable.
 */
function otherPrimary(now: ServersSnapshot, member: string, attested: readonly string[]): Sentence | null {
  if (primariesOf(now).some((server) => server.member !== member)) return sentence("postgresql/a-primary-is-there");
  const undetermined = now.servers.filter(
    (server) =>
      server.member !== member && mayBePrimary(server) && !(attested.includes(server.member) && canBeAttested(server)),
  );
  return undetermined.length === 0
    ? null
    : sentence("postgresql/may-be-primary", { members: undetermined.map(nameOf).join(", ") });
}

export function otherPrimaryInReach(now: ServersSnapshot, member: string): Sentence | null {
  return otherPrimary(now, member, now.servers.filter(isHostLost).map(nameOf));
}

/** Returns a blocker if a standby is streaming on a later timeline, which means that another server was promoted. */
export function followsPromoted(now: ServersSnapshot, timeline: number): Sentence | null {
  const member = onLaterTimeline(now, timeline)?.member;
  return member === undefined ? null : sentence("postgresql/on-later-timeline", { member, timeline });
}

/** Finds a standby on a later timeline. A standby reports its timeline only while it is streaming. */
function onLaterTimeline(now: ServersSnapshot, timeline: number): Server | null {
  return standbysOf(now).find(({ standing: { state } }) => (state.timeline ?? 0) > timeline) ?? null;
}

/**
 * Returns true if the server is a primary or its role is unknown, because it may have been promoted without Evenkeel
 * seeing it.
 */
export function mayBePrimary({ standing }: Server): boolean {
  switch (standing.kind) {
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

/** The operator can attest that a server is powered off only if its host is unreachable. */
export function canBeAttested({ standing, reachability }: Server): boolean {
  return standing.kind === "unseen" && reachability.state !== "reachable";
}

/**
 * How long a host must be unreachable before it counts as lost. A dropped connection usually recovers within seconds.
 */
const hostLostMs = 15_000;

function isHostLost({ reachability, state }: Server): boolean {
  return reachability.state === "unreachable" && state.evidence.takenAt - reachability.since >= hostLostMs;
}

function nameOf({ member }: Server): string {
  return member;
}

function isPrimary(snapshot: ServersSnapshot, member: string): Sentence | null {
  return serverIn(snapshot, member)?.standing.kind === "primary"
    ? null
    : sentence("postgresql/is-not-primary", { member });
}

function isStandby(snapshot: ServersSnapshot, member: string): Sentence | null {
  return serverIn(snapshot, member)?.standing.kind === "standby"
    ? null
    : sentence("postgresql/is-not-standby", { member });
}

function streamsFrom(now: ServersSnapshot, member: string, primaryMember: string): Sentence | null {
  const primary = serverIn(now, primaryMember)?.standing;
  const standby = serverIn(now, member)?.standing;
  if (primary?.kind !== "primary") return sentence("postgresql/is-not-primary", { member: primaryMember });
  if (standby?.kind !== "standby") return sentence("postgresql/is-not-standby", { member });
  return isStreamingFrom(standby.state, primary.state)
    ? null
    : sentence("postgresql/does-not-stream", { member, primary: primaryMember });
}

/** Returns the named slot, or null if it does not exist or the slots could not be read. */
export function slotOf(server: Server | null, slot: string): Slot | null {
  return (server?.slots.kind === "value" ? server.slots.value.find(({ name }) => name === slot) : null) ?? null;
}

export function tooFarBehind(snapshot: ServersSnapshot, member: string, allowedBytes: number): Sentence | null {
  const written = solePrimary(snapshot)?.standing.state.writeBytes ?? null;
  const standing = serverIn(snapshot, member)?.standing;
  if (written === null || standing?.kind !== "standby" || standing.state.replayBytes === null)
    return sentence("postgresql/lag-unknown", { member });
  const bytes = written - standing.state.replayBytes;
  return bytes > allowedBytes ? sentence("postgresql/too-far-behind", { member, bytes, allowedBytes }) : null;
}

/**
 * Returns a blocker if a streaming standby's receive lag is too high. A standby that is not streaming passes, because
 * the primary's shutdown does not wait for it.
 */
export function receivesTooLate(snapshot: ServersSnapshot, member: string, allowedBytes: number): Sentence | null {
  const primary = solePrimary(snapshot);
  const server = serverIn(snapshot, member);
  const written = primary?.standing.state.writeBytes ?? null;
  if (primary === null || written === null || server?.standing.kind !== "standby")
    return sentence("postgresql/lag-unknown", { member });
  if (!isStreamingFrom(server.standing.state, primary.standing.state)) return null;
  const received = receivedBytes(server);
  if (received === null) return sentence("postgresql/lag-unknown", { member });
  const bytes = written - received;
  return bytes > allowedBytes ? sentence("postgresql/too-far-behind", { member, bytes, allowedBytes }) : null;
}

/** Returns a blocker if a responding standby has received more WAL than the target, because that WAL would be lost. */
export function mostAdvanced(snapshot: ServersSnapshot, target: Server): Sentence | null {
  const own = receivedBytes(target);
  if (own === null) return sentence("postgresql/lag-unknown", { member: target.member });
  for (const other of standbysOf(snapshot)) {
    // WAL positions from a different database cluster are not comparable.
    if (objectionsToHistory(target, other).length > 0) continue;
    // Skip paused or delayed standbys. The plan warns about WAL that only they have, and gets the highest risk level.
    if (isLastResort(other) && !isLastResort(target)) continue;
    const later = compareTimelines(other, target);
    if (later > 0)
      return sentence("postgresql/another-on-later-timeline", { member: target.member, other: other.member });
    if (later < 0) continue;
    const received = receivedBytes(other);
    if (received === null) return sentence("postgresql/lag-unknown", { member: other.member });
    if (received > own)
      return sentence("postgresql/another-has-more", {
        member: target.member,
        other: other.member,
        bytes: received - own,
      });
  }
  return null;
}

/** Returns a blocker if paused replay would prevent promotion. Since PostgreSQL 13, promotion ends the pause. */
export function heldByPause(server: Server): Sentence | null {
  const { state, member } = server;
  return isReplayPaused(server) && state.kind === "value" && !promotionResumes(state.value.versionNumber)
    ? sentence("postgresql/replay-paused-holds", { member })
    : null;
}

/** Returns whether the server has a readable `primary_conninfo` that another standby can copy. */
export function canBeModel({ state }: Server): boolean {
  return state.kind === "value" && parseConnection(state.value.primaryConnection).size > 0;
}
