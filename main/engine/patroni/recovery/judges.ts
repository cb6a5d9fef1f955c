import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition } from "../../engine";
import { conditionsOf, type OfMember, type OfProcess } from "../../shared/conditions";
import { layout, processChecks } from "../../shared/member-process";
import { isSynchronous, listedSynchronous, obstaclesTo } from "../candidates";
import { storeSaid } from "../store";
import {
  answering,
  isBeingCreated,
  isPaused,
  lagBytes,
  leaderIn,
  memberIn,
  memberNamed,
  namedLeaders,
  serverPid,
  soleLeader,
  streams,
  streamsFrom,
  timelineOf,
  walPosition,
  writers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";

/** The preconditions and postconditions used by Patroni recovery plans. */
export const {
  holds,
  checks,
  judges: patroniJudges,
} = conditionsOf<PatroniSnapshot>("patroni")({
  ...processChecks("patroni", memberIn),
  leads: (now, { member }: OfMember) => leads(now, member),
  timeline: (now, { member, timeline: wanted }: OfMember & { readonly timeline: number }) => {
    const target = memberIn(now, member);
    const timeline = target === null ? null : timelineOf(target);
    return timeline === wanted
      ? null
      : sentence("patroni/timeline-moved", { member, timeline: String(timeline ?? "?") });
  },
  timelineAfter: (now, { timeline: before }: { readonly timeline: number }) => {
    const leader = soleLeader(now);
    const timeline = leader === null ? null : timelineOf(leader);
    if (timeline === null) return sentence("patroni/no-sole-leader");
    return timeline > before ? null : sentence("patroni/timeline-as-before", { timeline });
  },
  noLeader: (now) => noLeader(now),
  candidate: (now, { member }: OfMember) => {
    const target = memberIn(now, member);
    return target === null ? sentence("patroni/is-not-replica", { member }) : (obstaclesTo(now, target)[0] ?? null);
  },
  streamsFromLeader: (now, { member }: OfMember) => {
    const target = memberIn(now, member);
    return target === null ? sentence("patroni/is-not-replica", { member }) : notFed(now, target);
  },
  mostAdvanced: (now, { member }: OfMember) => {
    const target = memberIn(now, member);
    return target === null ? sentence("patroni/is-not-replica", { member }) : mostAdvanced(now, target);
  },
  follows: (now, { member }: OfMember) => follows(now, member),
  /** Also requires that Patroni is not paused, because a paused Patroni leaves PostgreSQL running when it stops. */
  allFollow: (now): Sentence | null => {
    const leader = soleLeader(now)?.member;
    if (leader === undefined) return sentence("patroni/no-sole-leader");
    const reasons = now.members.map(({ member }) => (member === leader ? leads : follows)(now, member));
    return reasons.find((one) => one !== null) ?? pauseIs(now, false);
  },
  paused: (now) => pauseIs(now, true),
  notPaused: (now) => pauseIs(now, false),
  /** Requires both that synchronous mode is enabled and that a synchronous replica exists. */
  synchronous: (now) =>
    now.settings?.isSynchronous === true && listedSynchronous(now).length > 0
      ? null
      : sentence("patroni/not-synchronous-yet"),
  asynchronous: (now) => (now.settings?.isSynchronous === false ? null : sentence("patroni/synchronous-is-on")),
  startedAfter: (now, { member, startedAt: before }: OfMember & { readonly startedAt: number }) => {
    const status = memberIn(now, member)?.status;
    const startedAt = status?.kind === "value" ? status.value.startedAt : null;
    return startedAt !== null && startedAt > before ? null : sentence("patroni/not-started-anew", { member });
  },
  takesWrites: (now, { member }: OfMember) =>
    memberIn(now, member)?.takesWrites === true ? null : sentence("patroni/does-not-take-writes", { member }),
  takesNoWrites: (now, { member }: OfMember) =>
    memberIn(now, member)?.takesWrites === false ? null : sentence("patroni/may-take-writes", { member }),
  anotherTakesWrites: (now, { member }: OfMember) => anotherTakesWrites(now, member),
  writesAs: (now, { member, pid }: OfProcess) =>
    writers(now).some((one) => one.member === member && serverPid(one) === pid)
      ? null
      : sentence("patroni/does-not-take-writes", { member }),
  replaced: (now, { member }: OfMember) => anotherTakesWrites(now, member) ?? notReplaced(now, member),
  answers: (now, { member }: OfMember) =>
    memberIn(now, member)?.status.kind === "value" ? null : sentence("patroni/does-not-answer", { member }),
});

/**
 * Returns a blocker unless the member streams directly from the leader. At shutdown PostgreSQL waits only for directly
 * connected replicas (tested on 15), so a cascading replica could miss acknowledged commits.
 */
export function notFed(now: PatroniSnapshot, target: PatroniMember): Sentence | null {
  const leader = soleLeader(now);
  if (leader === null) return sentence("patroni/no-sole-leader");
  return streamsFrom(leader, target)
    ? null
    : sentence("patroni/does-not-stream", { member: target.member, leader: leader.member });
}

/**
 * Checks the leader by name, because Patroni returns 200 even if it promoted a different member than the one requested.
 */
function leads(now: PatroniSnapshot, member: string): Sentence | null {
  const leader = soleLeader(now);
  if (leader?.member === member) return null;
  if (leader === null)
    return sentence("patroni/leads-not-yet", { member, named: namedText(now), writing: writersText(now) });
  return sentence("patroni/another-leads", { member, leader: leader.member });
}

function namedText(now: PatroniSnapshot): string {
  return namedLeaders(now)
    .map((name) => (name === null ? "-" : memberNamed(now, name)))
    .join(", ");
}

function writersText(now: PatroniSnapshot): string {
  return writers(now)
    .map(({ member }) => member)
    .join(", ");
}

/** Passes if no responding member reports a leader and no server is known to accept writes. */
export function noLeader(now: PatroniSnapshot): Sentence | null {
  if (writers(now).length > 0) return sentence("patroni/somebody-takes-writes", { members: writersText(now) });
  const named = namedLeaders(now).filter((name) => name !== null);
  const isUnlocked = answering(now).length > 0 && answering(now).every(({ standing }) => standing.status.isUnlocked);
  return named.length === 0 && isUnlocked
    ? null
    : sentence("patroni/leader-is-named", { leader: named.map((name) => memberNamed(now, name)).join(", ") });
}

export function follows(now: PatroniSnapshot, member: string): Sentence | null {
  const target = memberIn(now, member);
  const leader = soleLeader(now);
  if (leader === null) return sentence("patroni/no-sole-leader");
  if (target?.standing.kind !== "replica") return sentence("patroni/is-not-replica", { member });
  if (!streams(now, target)) return sentence("patroni/does-not-stream", { member, leader: leader.member });
  const [timeline, wanted] = [timelineOf(target), timelineOf(leader)];
  const listed = target.listed?.timeline ?? timeline;
  return timeline === wanted && listed === wanted
    ? null
    : sentence("patroni/other-timeline", { member, timeline: listed ?? 0, leaderTimeline: wanted ?? 0 });
}

/**
 * Checks the pause flag both in the DCS and in each member's own status, because a member applies the change only in
 * its next HA loop.
 */
function pauseIs(now: PatroniSnapshot, wanted: boolean): Sentence | null {
  const told = now.members.flatMap(({ cluster, status }) =>
    [cluster, status].flatMap((reading) => (reading.kind === "value" ? [reading.value.isPaused] : [])),
  );
  if (told.length === 0) return sentence("patroni/nobody-answers");
  return told.every((isPaused) => isPaused === wanted)
    ? null
    : sentence(wanted ? "patroni/is-not-paused" : "patroni/is-paused");
}

export function anotherTakesWrites(now: PatroniSnapshot, member: string): Sentence | null {
  const others = writers(now).filter((writer) => writer.member !== member);
  const [other] = others;
  const isNamed =
    other !== undefined &&
    answering(now).some(({ cluster }) => cluster.kind === "value" && leaderIn(cluster.value) === other.name);
  return others.length === 1 && isNamed ? null : sentence("patroni/no-other-leader", { member });
}

/**
 * Returns a blocker unless the other primary really replaced this member. A leader of a different DCS, a new empty
 * cluster in a wiped DCS, and a manual promotion during a pause do not count. In a two-member cluster, the other
 * member's report is the only evidence.
 */
function notReplaced(now: PatroniSnapshot, member: string): Sentence | null {
  const witnesses = now.members.filter(({ cluster }) => cluster.kind === "value").length;
  const isAgreed = namedLeaders(now).length === 1 && witnesses * 2 > now.members.length - 1;
  const [own, theirs] = [memberIn(now, member), writers(now).find((one) => one.member !== member)].map((one) =>
    one == null ? null : timelineOf(one),
  );
  const wasPromoted = (theirs ?? 0) > (own ?? 1);
  return isAgreed && wasPromoted ? pauseIs(now, false) : sentence("patroni/not-replaced", { member });
}

/**
 * Passes if no responding replica has a later timeline or more WAL than the target. WAL that the target lacks would be
 * lost.
 */
export function mostAdvanced(now: PatroniSnapshot, target: PatroniMember): Sentence | null {
  const own = reachOf(target);
  if (own === null) return sentence("patroni/lag-unknown", { member: target.member });
  for (const other of answering(now)) {
    if (other.member === target.member) continue;
    const reach = reachOf(other);
    if (reach === null) return sentence("patroni/lag-unknown", { member: other.member });
    const isAhead = reach.timeline > own.timeline || (reach.timeline === own.timeline && reach.bytes > own.bytes);
    if (isAhead)
      return sentence("patroni/another-has-more", {
        member: target.member,
        other: other.member,
        bytes: Math.max(0, reach.bytes - own.bytes),
      });
  }
  return null;
}

function reachOf(member: PatroniMember): { readonly timeline: number; readonly bytes: number } | null {
  if (member.status.kind !== "value") return null;
  const bytes = walPosition(member.status.value);
  const timeline = timelineOf(member);
  return bytes === null || timeline === null ? null : { timeline, bytes };
}

/** Lists the assumptions of every plan: each member's role and the leader's timeline. */
export function layoutOf(snapshot: PatroniSnapshot): readonly Condition[] {
  const leader = soleLeader(snapshot);
  const timeline = leader === null ? null : timelineOf(leader);
  return [
    ...layout("patroni", snapshot.members),
    ...(leader === null ? [] : [holds.leads(leader.member)]),
    ...(leader === null || timeline === null ? [] : [holds.timeline({ member: leader.member, timeline })]),
  ];
}

/** Lists the reasons why the member's REST API would not accept a change. */
export function changeObjections({ site, member, status }: PatroniMember): readonly Sentence[] {
  return [
    ...(status.kind === "value" ? [] : [sentence("patroni/does-not-answer", { member })]),
    ...(site.settings.changesNeedLogin && !site.settings.restUser
      ? [sentence("patroni/changes-need-login", { member })]
      : []),
  ];
}

/**
 * Blocks an action on a replica that is still being created, because it would start a second copy into the same
 * directory.
 */
export function createdObjections(target: PatroniMember): readonly Sentence[] {
  return isBeingCreated(target) ? [sentence("patroni/being-created", { member: target.member })] : [];
}

/** Blocks an action if the DCS is down, because no request to Patroni can take effect then. */
export function storeObjections(snapshot: PatroniSnapshot): readonly Sentence[] {
  return storeSaid(snapshot).isLost ? [sentence("patroni/store-has-no-majority")] : [];
}

/**
 * Warns if the target is the only synchronous replica. While it is stopped, commits block in strict mode and are
 * asynchronous otherwise.
 */
export function synchronousWarnings(snapshot: PatroniSnapshot, target: PatroniMember): readonly Sentence[] {
  const isOnlyOne = isSynchronous(target) && listedSynchronous(snapshot).every(({ name }) => name === target.name);
  if (snapshot.settings?.isSynchronous !== true || !isOnlyOne) return [];
  const code = snapshot.settings.isStrict
    ? "patroni/warning.commits-wait"
    : "patroni/warning.not-synchronous-meanwhile";
  return [sentence(code, { member: target.member })];
}

/**
 * Warns about lagging replicas that can delay a switchover. A clean shutdown waits until every replica has received all
 * WAL or has been unresponsive for wal_sender_timeout (PostgreSQL 15).
 */
export function stopWarnings(snapshot: PatroniSnapshot, target: string): readonly Sentence[] {
  const allowedBytes = snapshot.settings?.allowedLagBytes ?? 0;
  const behind = snapshot.members.filter(
    (other) => other.member !== target && streams(snapshot, other) && (lagBytes(snapshot, other) ?? 0) > allowedBytes,
  );
  return behind.length === 0
    ? []
    : [sentence("patroni/warning.stop-waits", { members: behind.map(({ member }) => member).join(", ") })];
}

/** Warns that, while Patroni is paused, no other member is promoted if the target fails to become leader. */
export function pauseWarnings(snapshot: PatroniSnapshot, target: string): readonly Sentence[] {
  return isPaused(snapshot) ? [sentence("patroni/warning.paused-meanwhile", { member: target })] : [];
}
