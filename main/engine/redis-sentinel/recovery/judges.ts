import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { conditionsOf, type OfMember } from "../../shared/conditions";
import { numberOf } from "../../shared/figure-of";
import { infoOf, isUndetermined, namesOf, replicationOf } from "../../shared/redis-server/server";
import { serverChecks } from "../../shared/redis-server/steps";
import { lagBytes } from "../members";
import {
  dataAt,
  hasVotes,
  isEligible,
  mastersOf,
  memberIn,
  nameAt,
  replicasOf,
  soleMaster,
  sourceOf,
  watchingSentinels,
  wouldPromote,
  type DataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";
import { formatAddress } from "../../shared/redis-server/address";
import { listSilentReplicas } from "../../shared/redis-server/replica-health";

interface OfAllowed {
  readonly allowedBytes: number;
}

/** What the recoveries of Sentinel ask of its servers. */
export const {
  holds,
  checks,
  judges: redisSentinelJudges,
} = conditionsOf<SentinelSnapshot>("redis-sentinel")({
  ...serverChecks<SentinelSnapshot>("redis-sentinel", memberIn),
  soleMaster: (now, { member }: OfMember) => notSoleMaster(now, member),
  noMaster: (now) => {
    const masters = mastersOf(now);
    return masters.length === 0 ? null : sentence("redis-sentinel/masters-are", { members: namesOf(masters) });
  },
  anotherMaster: (now, { member }: OfMember) =>
    mastersOf(now).some((one) => one.member !== member) ? null : sentence("redis-sentinel/no-other-master", { member }),
  goodReplica: (now, { allowedBytes }: OfAllowed) => noGoodReplica(now, allowedBytes),
  acknowledged: (now) => checkAcknowledged(now),
  patient: (now, { neededMs }: { readonly neededMs: number }) => {
    const hasty = watchingSentinels(now).find(
      ({ master }) => master.kind === "value" && master.value.downAfterMs < neededMs,
    );
    return hasty === undefined ? null : sentence("redis-sentinel/down-after-differs", { member: hasty.member });
  },
  downAfter: (now, { member, ms }: OfMember & { readonly ms: string }) => {
    const master = sentinelIn(now, member)?.master;
    return master?.kind === "value" && String(master.value.downAfterMs) === ms
      ? null
      : sentence("redis-sentinel/down-after-differs", { member });
  },
  mayResume: (now, { member }: OfMember) =>
    replicasOf(now).some((replica) => replica.member === member)
      ? null
      : (notSoleMaster(now, member) ?? disagreement(now, member) ?? notCalm(now)),
  promotable: (now, { member }: OfMember) => {
    const asked = sentinelIn(now, member);
    return asked !== null && wouldPromote(now, asked) ? null : sentence("redis-sentinel/promotes-nobody", { member });
  },
  agree: (now, { member }: OfMember) => disagreement(now, member),
  noVotes: (now) => votesAreThere(now),
  calm: (now) => notCalm(now),
  candidatesSeen: (now) => unseenCandidate(now),
  unheard: (now, { member }: OfMember) => stillHeard(now, member),
  movedOn: (now, { member, configEpoch }: OfMember & { readonly configEpoch: number }) =>
    notMovedOn(now, member, configEpoch),
  demoted: (now, { member }: OfMember) => {
    const one = memberIn(now, member);
    const replication = one === null ? null : replicationOf(one);
    return replication?.role === "replica" && replication.isLinkUp
      ? null
      : sentence("redis-sentinel/not-demoted", { member });
  },
  copies: (now, { member, master }: OfMember & { readonly master: string }) => copies(now, member, master),
  allCopy: (now) => notAllWell(now),
  countsOnly: (now, { member, sentinels, replicas }: OfMember & OfCounts) => {
    const one = sentinelIn(now, member);
    const counted = one?.master.kind === "value" ? one.master.value : null;
    const counts = {
      sentinels: counted === null ? -1 : counted.otherSentinelCount + 1,
      replicas: counted?.replicaCount ?? -1,
    };
    return counts.sentinels === sentinels && counts.replicas === replicas
      ? null
      : sentence("redis-sentinel/counts-other", { member, ...counts });
  },
  watchedFor: (now, { member, neededMs }: OfMember & { readonly neededMs: number }) => {
    const one = sentinelIn(now, member);
    const times = one?.replicas.kind === "value" ? one.replicas.value.map(({ knownForMs }) => knownForMs) : [];
    const knownForMs = times.length === 0 ? 0 : Math.min(...times);
    return knownForMs >= neededMs ? null : sentence("redis-sentinel/watched-lately", { member, knownForMs });
  },
  watches: (now, { member }: OfMember) =>
    watchingSentinels(now).some((one) => one.member === member)
      ? null
      : sentence("redis-sentinel/does-not-watch", { member }),
});

interface OfCounts {
  readonly sentinels: number;
  readonly replicas: number;
}

/** One master that all others copy, and every sentinel hears them as they run now. */
function notAllWell(now: SentinelSnapshot): Sentence | null {
  const master = soleMaster(now);
  if (master === null) return sentence("redis-sentinel/no-sole-master");
  const ofSentinel = (one: Sentinel): Sentence | null => {
    const { member } = one;
    if (!watchingSentinels(now).includes(one)) return sentence("redis-sentinel/does-not-watch", { member });
    const heard = one.replicas.kind === "value" ? one.replicas.value.filter(({ flags }) => isHeard(flags)) : [];
    const isHeardNow = (replica: DataServer): boolean => heard.some(({ runId }) => runId === infoOf(replica)?.runId);
    const unheard = replicasOf(now).filter((replica) => !isHeardNow(replica));
    return unheard.length === 0
      ? null
      : sentence("redis-sentinel/does-not-hear", { member, members: namesOf(unheard) });
  };
  const reasons = [
    ...now.data.filter((one) => one !== master).map(({ member }) => copies(now, member, master.member)),
    ...now.sentinels.map(ofSentinel),
  ];
  return reasons.find((one) => one !== null) ?? disagreement(now, master.member) ?? notCalm(now);
}

function sentinelIn(now: SentinelSnapshot, member: string): Sentinel | null {
  return now.sentinels.find((one) => one.member === member) ?? null;
}

export function notSoleMaster(now: SentinelSnapshot, member: string): Sentence | null {
  return soleMaster(now)?.member === member
    ? null
    : sentence("redis-sentinel/masters-are", { members: namesOf(mastersOf(now)) });
}

/** A sentinel promotes by priority before it looks at the offset: none of those it prefers is further behind than allowed. */
export function noGoodReplica(now: SentinelSnapshot, allowedBytes: number): Sentence | null {
  const eligible = now.data.filter((one) => isEligible(now, one));
  if (eligible.length === 0) return sentence("redis-sentinel/no-good-replica");
  const lowest = Math.min(...eligible.map(priorityOf));
  const behind = eligible.filter(
    (one) => priorityOf(one) === lowest && (numberOf(lagBytes(now, one)) ?? Infinity) > allowedBytes,
  );
  return behind.length === 0 ? null : sentence("redis-sentinel/preferred-behind", { members: namesOf(behind) });
}

/** Sentinel could promote a replica whose link is silently cut, so every replica that it may choose must have acknowledged recently. */
export function checkAcknowledged(now: SentinelSnapshot): Sentence | null {
  const master = soleMaster(now);
  const silent = (master === null ? [] : listSilentReplicas(master)).find((replica) => {
    const server = dataAt(now, formatAddress(replica));
    const isChoosable = watchingSentinels(now).some(
      ({ replicas }) =>
        replicas.kind !== "value" ||
        replicas.value.some(({ address, flags }) => isHeard(flags) && dataAt(now, address) === server),
    );
    return isChoosable && (server === null || priorityOf(server) !== 0);
  });
  return silent === undefined
    ? null
    : sentence("redis-sentinel/replica-silent", {
        member: nameAt(now, formatAddress(silent)),
        silentMs: silent.lagSeconds * 1000,
      });
}

export function priorityOf(one: DataServer): number {
  const replication = replicationOf(one);
  return replication?.role === "replica" ? replication.priority : Infinity;
}

/** Every sentinel that watches gives this member's address to clients, and knows of the same failover: one behind would be outvoted. */
export function disagreement(now: SentinelSnapshot, member: string): Sentence | null {
  const watching = watchingSentinels(now);
  if (watching.length === 0) return sentence("redis-sentinel/nobody-watches");
  const other = watching.find(({ master }) => master.kind === "value" && nameAt(now, master.value.address) !== member);
  if (other !== undefined) return sentence("redis-sentinel/names-other", { member: other.member, master: member });
  const latest = now.told?.configEpoch ?? 0;
  const behind = watching.find(({ master }) => master.kind === "value" && master.value.configEpoch !== latest);
  return behind === undefined ? null : sentence("redis-sentinel/knows-earlier", { member: behind.member });
}

/** A server that a sentinel hears and that is not seen here may be the one it promotes, and nobody here could tell. */
export function unseenCandidate(now: SentinelSnapshot): Sentence | null {
  const heard = watchingSentinels(now).flatMap(({ replicas }) =>
    replicas.kind === "value" ? replicas.value.filter(({ flags, priority }) => isHeard(flags) && priority !== 0) : [],
  );
  const unseen = heard.filter(({ address }) => {
    const server = dataAt(now, address);
    return server === null || isUndetermined(server);
  });
  if (unseen.length === 0) return null;
  const names = new Set(unseen.map(({ address }) => nameAt(now, address)));
  return sentence("redis-sentinel/promotable-unseen", { members: [...names].join(", ") });
}

function isHeard(flags: readonly string[]): boolean {
  return !["s_down", "o_down", "disconnected"].some((flag) => flags.includes(flag));
}

/** A sentinel hears the master it tells, so that this desktop asks at a wrong place or it is back. */
export function stillHeard(now: SentinelSnapshot, member: string): Sentence | null {
  const one = watchingSentinels(now).find(
    ({ master }) =>
      master.kind === "value" && nameAt(now, master.value.address) === member && isHeard(master.value.flags),
  );
  return one === undefined ? null : sentence("redis-sentinel/hears-it", { member: one.member, master: member });
}

/** Sentinels that have the votes fail over by themselves; one that did so without them would make a second master. */
export function votesAreThere(now: SentinelSnapshot): Sentence | null {
  const one = watchingSentinels(now).find(hasVotes);
  return one === undefined ? null : sentence("redis-sentinel/votes-are-there", { member: one.member });
}

/** No sentinel is in tilt, acts, or holds the master for down: who acts already must not be doubled. */
export function notCalm(now: SentinelSnapshot): Sentence | null {
  for (const one of watchingSentinels(now)) {
    if (infoOf(one)?.sentinel?.isTilted === true) return sentence("redis-sentinel/tilted", { member: one.member });
    const flags = one.master.kind === "value" ? one.master.value.flags : [];
    if (flags.includes("failover_in_progress")) return sentence("redis-sentinel/acts-already", { member: one.member });
  }
  return null;
}

/** All that watch name one other master, by a later failover; it alone says that it is one, and every replica that answers copies it. */
function notMovedOn(now: SentinelSnapshot, member: string, before: number): Sentence | null {
  const watching = watchingSentinels(now);
  const first = watching[0];
  if (first?.master.kind !== "value") return sentence("redis-sentinel/nobody-watches");
  const name = nameAt(now, first.master.value.address);
  const reason = disagreement(now, name);
  if (reason !== null) return reason;
  const isEarlier = ({ master }: Sentinel): boolean => master.kind !== "value" || master.value.configEpoch <= before;
  if (name === member || watching.some(isEarlier)) return sentence("redis-sentinel/not-moved-on", { member });
  const other = notSoleMaster(now, name);
  if (other !== null) return other;
  const astray = replicasOf(now).map((one) => copies(now, one.member, name));
  return astray.find((one) => one !== null) ?? null;
}

export function copies(now: SentinelSnapshot, member: string, master: string): Sentence | null {
  const one = now.data.find((server) => server.member === member);
  const replication = one === undefined ? null : replicationOf(one);
  if (one === undefined || replication?.role !== "replica")
    return sentence("redis-sentinel/is-not-replica", { member });
  if (nameAt(now, sourceOf(one) ?? "") !== master) return sentence("redis-sentinel/copies-other", { member, master });
  return replication.isLinkUp ? null : sentence("redis-sentinel/link-is-down", { member, master });
}
