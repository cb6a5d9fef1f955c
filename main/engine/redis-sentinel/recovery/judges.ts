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

/** The conditions that Sentinel recovery actions check. */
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

/**
 * Passes if there is one master, all other data servers replicate from it, and every sentinel is connected to the
 * current process of each replica.
 */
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

/**
 * Passes if every replica with the best priority is within the allowed lag. Sentinel compares priority before offset,
 * so it may promote any of them.
 */
export function noGoodReplica(now: SentinelSnapshot, allowedBytes: number): Sentence | null {
  const eligible = now.data.filter((one) => isEligible(now, one));
  if (eligible.length === 0) return sentence("redis-sentinel/no-good-replica");
  const lowest = Math.min(...eligible.map(priorityOf));
  const behind = eligible.filter(
    (one) => priorityOf(one) === lowest && (numberOf(lagBytes(now, one)) ?? Infinity) > allowedBytes,
  );
  return behind.length === 0 ? null : sentence("redis-sentinel/preferred-behind", { members: namesOf(behind) });
}

/**
 * Sentinel could promote a replica whose link has failed unnoticed, so every replica that it may choose must have
 * acknowledged data recently.
 */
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

/**
 * Passes if every active sentinel advertises this member as master and has the latest configuration epoch. A sentinel
 * with an older epoch would be overruled.
 */
export function disagreement(now: SentinelSnapshot, member: string): Sentence | null {
  const watching = watchingSentinels(now);
  if (watching.length === 0) return sentence("redis-sentinel/nobody-watches");
  const other = watching.find(({ master }) => master.kind === "value" && nameAt(now, master.value.address) !== member);
  if (other !== undefined) return sentence("redis-sentinel/names-other", { member: other.member, master: member });
  const latest = now.told?.configEpoch ?? 0;
  const behind = watching.find(({ master }) => master.kind === "value" && master.value.configEpoch !== latest);
  return behind === undefined ? null : sentence("redis-sentinel/knows-earlier", { member: behind.member });
}

/**
 * Fails if a sentinel is connected to a replica that Evenkeel cannot read. The sentinel might promote it, and Evenkeel
 * could not verify the result.
 */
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

/**
 * Fails if a sentinel is still connected to this master, which means that Evenkeel is polling the wrong address or the
 * master has returned.
 */
export function stillHeard(now: SentinelSnapshot, member: string): Sentence | null {
  const one = watchingSentinels(now).find(
    ({ master }) =>
      master.kind === "value" && nameAt(now, master.value.address) === member && isHeard(master.value.flags),
  );
  return one === undefined ? null : sentence("redis-sentinel/hears-it", { member: one.member, master: member });
}

/**
 * Fails if any sentinel has enough votes to fail over automatically. A forced failover in parallel would create a
 * second master.
 */
export function votesAreThere(now: SentinelSnapshot): Sentence | null {
  const one = watchingSentinels(now).find(hasVotes);
  return one === undefined ? null : sentence("redis-sentinel/votes-are-there", { member: one.member });
}

/** Passes if no sentinel is in TILT mode or already running a failover. */
export function notCalm(now: SentinelSnapshot): Sentence | null {
  for (const one of watchingSentinels(now)) {
    if (infoOf(one)?.sentinel?.isTilted === true) return sentence("redis-sentinel/tilted", { member: one.member });
    const flags = one.master.kind === "value" ? one.master.value.flags : [];
    if (flags.includes("failover_in_progress")) return sentence("redis-sentinel/acts-already", { member: one.member });
  }
  return null;
}

/**
 * Passes if all active sentinels advertise the same new master with a higher epoch, that server is the only master, and
 * every responding replica follows it.
 */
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
