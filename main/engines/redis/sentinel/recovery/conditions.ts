import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { defineRecoveryConditions, type MemberConditionParams } from "../../../shared/plans/conditions";
import { getMetricNumber } from "../../../shared/views/metric-values";
import { getServerInfo, isServerStateUnknown, joinMemberNames, getReplicationInfo } from "../../server/model/server";
import { createRedisServerChecks } from "../../server/recovery/steps";
import { formatAddress } from "../../server/model/address";
import { listReplicasWithStaleAck } from "../../server/health/replicas";
import { checkReadingSucceeded } from "../../../shared/health/failed-readings";
import { getReplicaLagMetric } from "../views/metrics";
import {
  findDataServerByAddress,
  hasFailoverQuorum,
  isKnownToSentinels,
  listMasters,
  findSentinelMember,
  getServerNameByAddress,
  listReplicas,
  findSoleMaster,
  getReplicationSource,
  listSentinelsMonitoringMaster,
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
  hasNoDownFlag,
} from "../snapshot";
import {
  getReplicaPriority,
  hasPromotableReplica,
  isSelectableReplica,
  listPreferredReplicas,
} from "./safety/selection";
import { checkOutvoted } from "../../../shared/safety/split-brain";
import { checkNoFailoverExpected } from "./safety/expected-failover";
import { describeRivalry } from "./safety/rivals";
import { getRunningSetting } from "../../server/recovery/takeover/access";

interface AllowedLagParams {
  readonly allowedBytes: number;
}

/** The conditions that Sentinel recovery actions check. */
export const {
  conditions,
  checks,
  evaluators: redisSentinelEvaluators,
} = defineRecoveryConditions<SentinelSnapshot>("redis-sentinel")({
  ...createRedisServerChecks<SentinelSnapshot>("redis-sentinel", findSentinelMember),
  soleMaster: (now, { member }: MemberConditionParams) => checkIsSoleMaster(now, member),
  noMaster: (now) => {
    const masters = listMasters(now);
    return masters.length === 0
      ? null
      : createMessage("redis-sentinel/masters-are", { members: joinMemberNames(masters) });
  },
  anotherMaster: (now, { member }: MemberConditionParams) =>
    listMasters(now).some((one) => one.member !== member)
      ? null
      : createMessage("redis-sentinel/no-other-master", { member }),
  outvoted: (now, { member }: MemberConditionParams) =>
    checkOutvoted(describeRivalry(now, member)) ??
    checkRunningSentinelsRead(now) ??
    checkSentinelsReadyForFailover(now),
  goodReplica: (now, { allowedBytes }: AllowedLagParams) => checkPreferredReplicaLag(now, allowedBytes),
  acknowledged: (now) => checkReplicaAcksAreRecent(now),
  patient: (now, { neededMs }: { readonly neededMs: number }) => {
    const tooSensitive = listSentinelsMonitoringMaster(now).find(
      ({ master }) => master.kind === "value" && master.value.downAfterMs < neededMs,
    );
    return tooSensitive === undefined
      ? null
      : createMessage("redis-sentinel/down-after-differs", { member: tooSensitive.member });
  },
  downAfter: (now, { member, ms }: MemberConditionParams & { readonly ms: string }) => {
    const master = findSentinel(now, member)?.master;
    return master?.kind === "value" && String(master.value.downAfterMs) === ms
      ? null
      : createMessage("redis-sentinel/down-after-differs", { member });
  },
  preferred: (now, { member }: MemberConditionParams) => checkIsPreferred(now, member),
  priority: (now, { member, priority }: MemberConditionParams & { readonly priority: string }) =>
    now.data.some((one) => one.member === member && getRunningSetting(one, "replica-priority") === priority)
      ? null
      : createMessage("redis-sentinel/priority-differs", { member, priority }),
  mayResume: (now, { member }: MemberConditionParams) =>
    listReplicas(now).some((replica) => replica.member === member)
      ? null
      : (checkIsSoleMaster(now, member) ?? checkSentinelsAgree(now, member) ?? checkSentinelsReadyForFailover(now)),
  promotable: (now, { member }: MemberConditionParams) => {
    const sentinel = findSentinel(now, member);
    return sentinel !== null && hasPromotableReplica(now, sentinel)
      ? null
      : createMessage("redis-sentinel/promotes-nobody", { member });
  },
  agree: (now, { member }: MemberConditionParams) => checkSentinelsAgree(now, member),
  noVotes: (now) => checkNoSentinelQuorum(now),
  noElection: (now) => checkNoFailoverExpected(now),
  replicaRolesKnown: (now) => checkReplicaRolesKnown(now),
  calm: (now) => checkSentinelsReadyForFailover(now),
  candidatesSeen: (now) => checkPromotionCandidatesReachable(now),
  unheard: (now, { member }: MemberConditionParams) => checkNoSentinelReachesMaster(now, member),
  movedOn: (now, { member, configEpoch }: MemberConditionParams & { readonly configEpoch: number }) =>
    checkFailoverComplete(now, member, configEpoch),
  demoted: (now, { member }: MemberConditionParams) => {
    const one = findSentinelMember(now, member);
    const replication = one === null ? null : getReplicationInfo(one);
    return replication?.role === "replica" && replication.isLinkUp
      ? null
      : createMessage("redis-sentinel/not-demoted", { member });
  },
  copies: (now, { member, master }: MemberConditionParams & { readonly master: string }) =>
    checkReplicatesFrom(now, member, master),
  pointsAt: (now, { member, master }: MemberConditionParams & { readonly master: string }) => {
    const problem = checkReplicatesFrom(now, member, master);
    return problem?.code === "redis-sentinel/link-is-down" ? null : problem;
  },
  allCopy: (now) => checkDeploymentHealthy(now),
  countsOnly: (now, { member, sentinels, replicas }: MemberConditionParams & MemberCountParams) => {
    const one = findSentinel(now, member);
    const counted = one?.master.kind === "value" ? one.master.value : null;
    const counts = {
      sentinels: counted === null ? -1 : counted.otherSentinelCount + 1,
      replicas: counted?.replicaCount ?? -1,
    };
    return counts.sentinels === sentinels && counts.replicas === replicas
      ? null
      : createMessage("redis-sentinel/counts-other", { member, ...counts });
  },
  watchedFor: (now, { member, neededMs }: MemberConditionParams & { readonly neededMs: number }) => {
    const one = findSentinel(now, member);
    const times = one?.replicas.kind === "value" ? one.replicas.value.map(({ knownForMs }) => knownForMs) : [];
    const knownForMs = times.length === 0 ? 0 : Math.min(...times);
    return knownForMs >= neededMs ? null : createMessage("redis-sentinel/watched-lately", { member, knownForMs });
  },
  watches: (now, { member }: MemberConditionParams) =>
    listSentinelsMonitoringMaster(now).some((one) => one.member === member)
      ? null
      : createMessage("redis-sentinel/does-not-watch", { member }),
});

interface MemberCountParams {
  readonly sentinels: number;
  readonly replicas: number;
}

/**
 * Passes if there is exactly one master, all other data servers replicate from it, and every sentinel is connected to
 * every replica. The sentinels must also agree on the master and have no failover in progress.
 */
function checkDeploymentHealthy(now: SentinelSnapshot): Message | null {
  const master = findSoleMaster(now);
  if (master === null) return createMessage("redis-sentinel/no-sole-master");
  const checkSentinel = (one: Sentinel): Message | null => {
    const { member } = one;
    if (!listSentinelsMonitoringMaster(now).includes(one))
      return createMessage("redis-sentinel/does-not-watch", { member });
    const connected =
      one.replicas.kind === "value" ? one.replicas.value.filter(({ flags }) => hasNoDownFlag(flags)) : [];
    const isListedAsConnected = (replica: RedisDataServer): boolean =>
      connected.some(({ runId }) => runId === getServerInfo(replica)?.runId);
    const disconnected = listReplicas(now).filter((replica) => !isListedAsConnected(replica));
    return disconnected.length === 0
      ? null
      : createMessage("redis-sentinel/does-not-hear", { member, members: joinMemberNames(disconnected) });
  };
  const reasons = [
    ...now.data.filter((one) => one !== master).map(({ member }) => checkReplicatesFrom(now, member, master.member)),
    ...now.sentinels.map(checkSentinel),
  ];
  return (
    reasons.find((one) => one !== null) ??
    checkSentinelsAgree(now, master.member) ??
    checkSentinelsReadyForFailover(now)
  );
}

function findSentinel(now: SentinelSnapshot, member: string): Sentinel | null {
  return now.sentinels.find((one) => one.member === member) ?? null;
}

function checkIsSoleMaster(now: SentinelSnapshot, member: string): Message | null {
  return findSoleMaster(now)?.member === member
    ? null
    : createMessage("redis-sentinel/masters-are", { members: joinMemberNames(listMasters(now)) });
}

/**
 * Checks that every replica with the best (lowest) `replica-priority` is at most `allowedBytes` behind. Sentinel
 * compares priority before offset, so it may promote any of them.
 */
export function checkPreferredReplicaLag(now: SentinelSnapshot, allowedBytes: number): Message | null {
  const eligible = now.data.filter((one) => isSelectableReplica(now, one));
  if (eligible.length === 0) return createMessage("redis-sentinel/no-good-replica");
  const lowest = Math.min(...eligible.map(getReplicaPriority));
  const lagging = eligible.filter(
    (one) =>
      getReplicaPriority(one) === lowest && (getMetricNumber(getReplicaLagMetric(now, one)) ?? Infinity) > allowedBytes,
  );
  // Also count as behind any disconnected replica with a lower (more preferred) `replica-priority`, because Sentinel
  // may still promote that replica.
  const behind = [
    ...lagging,
    ...listSentinelPromotionCandidates(now).filter((one) => getReplicaPriority(one) < lowest),
  ];
  return behind.length === 0
    ? null
    : createMessage("redis-sentinel/preferred-behind", { members: joinMemberNames(behind) });
}

/**
 * Checks that every replica that Sentinel could promote has acknowledged replication in the last few seconds. Otherwise
 * Sentinel might promote a replica whose link has failed unnoticed.
 */
export function checkReplicaAcksAreRecent(now: SentinelSnapshot): Message | null {
  const master = findSoleMaster(now);
  const unresponsive = (master === null ? [] : listReplicasWithStaleAck(master)).find((replica) => {
    const server = findDataServerByAddress(now, formatAddress(replica));
    const isChoosable = listSentinelsMonitoringMaster(now).some(
      ({ replicas }) =>
        replicas.kind !== "value" ||
        replicas.value.some(
          ({ address, flags }) => hasNoDownFlag(flags) && findDataServerByAddress(now, address) === server,
        ),
    );
    return isChoosable && (server === null || getReplicaPriority(server) !== 0);
  });
  return unresponsive === undefined
    ? null
    : createMessage("redis-sentinel/replica-silent", {
        member: getServerNameByAddress(now, formatAddress(unresponsive)),
        silentMs: unresponsive.lagSeconds * 1000,
      });
}

/** Lists the replicas that Sentinel might promote, whatever the state of their links, in its order of preference. */
export function listSentinelPromotionCandidates(now: SentinelSnapshot): readonly RedisDataServer[] {
  return listReplicas(now)
    .filter((one) => getReplicaPriority(one) !== 0 && isKnownToSentinels(now, one) !== false)
    .toSorted(
      (one, other) =>
        getReplicaPriority(one) - getReplicaPriority(other) ||
        getReplicationOffsetBytes(other) - getReplicationOffsetBytes(one),
    );
}

export function getReplicationOffsetBytes(one: RedisDataServer): number {
  return getReplicationInfo(one)?.offsetBytes ?? 0;
}

/**
 * Passes if every active sentinel advertises this member as master and has the latest configuration epoch. A sentinel
 * with an older epoch would be overruled.
 */
export function checkSentinelsAgree(now: SentinelSnapshot, member: string): Message | null {
  const watching = listSentinelsMonitoringMaster(now);
  if (watching.length === 0) return createMessage("redis-sentinel/nobody-watches");
  const other = watching.find(
    ({ master }) => master.kind === "value" && getServerNameByAddress(now, master.value.address) !== member,
  );
  if (other !== undefined) return createMessage("redis-sentinel/names-other", { member: other.member, master: member });
  const latest = now.advertisedMaster?.configEpoch ?? 0;
  const behind = watching.find(({ master }) => master.kind === "value" && master.value.configEpoch !== latest);
  return behind === undefined ? null : createMessage("redis-sentinel/knows-earlier", { member: behind.member });
}

/**
 * Fails if a sentinel is connected to a replica that Evenkeel cannot read. The sentinel might promote it, and Evenkeel
 * could not verify the result.
 */
export function checkPromotionCandidatesReachable(now: SentinelSnapshot): Message | null {
  const connected = listSentinelsMonitoringMaster(now).flatMap(({ replicas }) =>
    replicas.kind === "value"
      ? replicas.value.filter(({ flags, priority }) => hasNoDownFlag(flags) && priority !== 0)
      : [],
  );
  const unreachable = connected.filter(({ address }) => {
    const server = findDataServerByAddress(now, address);
    return server === null || isServerStateUnknown(server);
  });
  if (unreachable.length === 0) return null;
  const names = new Set(unreachable.map(({ address }) => getServerNameByAddress(now, address)));
  return createMessage("redis-sentinel/promotable-unseen", { members: [...names].join(", ") });
}

/**
 * Fails if a sentinel is still connected to the master that Evenkeel considers down. In that case, either the master
 * has come back or Evenkeel is polling the wrong address.
 */
export function checkNoSentinelReachesMaster(now: SentinelSnapshot, member: string): Message | null {
  const one = listSentinelsMonitoringMaster(now).find(
    ({ master }) =>
      master.kind === "value" &&
      getServerNameByAddress(now, master.value.address) === member &&
      hasNoDownFlag(master.value.flags),
  );
  return one === undefined ? null : createMessage("redis-sentinel/hears-it", { member: one.member, master: member });
}

/**
 * Fails if any sentinel has enough votes to fail over automatically. A forced failover in parallel would create a
 * second master.
 */
export function checkNoSentinelQuorum(now: SentinelSnapshot): Message | null {
  const one = listSentinelsMonitoringMaster(now).find(hasFailoverQuorum);
  return one === undefined ? null : createMessage("redis-sentinel/votes-are-there", { member: one.member });
}

/**
 * Fails if a running sentinel could not be read. That sentinel may advertise another master, be in TILT mode or be
 * running a failover.
 */
export function checkRunningSentinelsRead({ sentinels }: SentinelSnapshot): Message | null {
  const [blocker] = sentinels.flatMap((one) =>
    [one.info, one.master].flatMap((reading) => checkReadingSucceeded("redis-sentinel", one, "status", reading) ?? []),
  );
  return blocker ?? null;
}

/** Passes if no sentinel is in TILT mode or already running a failover. */
export function checkSentinelsReadyForFailover(now: SentinelSnapshot): Message | null {
  for (const one of listSentinelsMonitoringMaster(now)) {
    if (getServerInfo(one)?.sentinel?.isTilted === true)
      return createMessage("redis-sentinel/tilted", { member: one.member });
    const flags = one.master.kind === "value" ? one.master.value.flags : [];
    if (flags.includes("failover_in_progress"))
      return createMessage("redis-sentinel/acts-already", { member: one.member });
  }
  return null;
}

/**
 * Passes if all active sentinels advertise the same new master with a higher epoch, that server is the only master, and
 * every responding replica follows it.
 */
function checkFailoverComplete(now: SentinelSnapshot, member: string, before: number): Message | null {
  const watching = listSentinelsMonitoringMaster(now);
  const first = watching[0];
  if (first?.master.kind !== "value") return createMessage("redis-sentinel/nobody-watches");
  const name = getServerNameByAddress(now, first.master.value.address);
  const reason = checkSentinelsAgree(now, name);
  if (reason !== null) return reason;
  const isEarlier = ({ master }: Sentinel): boolean => master.kind !== "value" || master.value.configEpoch <= before;
  if (name === member || watching.some(isEarlier)) return createMessage("redis-sentinel/not-moved-on", { member });
  const other = checkIsSoleMaster(now, name);
  if (other !== null) return other;
  const replicaProblems = listReplicas(now).map((one) => checkReplicatesFrom(now, one.member, name));
  return replicaProblems.find((one) => one !== null) ?? null;
}

function checkReplicatesFrom(now: SentinelSnapshot, member: string, master: string): Message | null {
  const one = now.data.find((server) => server.member === member);
  const replication = one === undefined ? null : getReplicationInfo(one);
  if (one === undefined || replication?.role !== "replica")
    return createMessage("redis-sentinel/is-not-replica", { member });
  if (getServerNameByAddress(now, getReplicationSource(one) ?? "") !== master)
    return createMessage("redis-sentinel/copies-other", { member, master });
  return replication.isLinkUp ? null : createMessage("redis-sentinel/link-is-down", { member, master });
}

/**
 * A sentinel can take ten seconds to notice that a former master has become a replica. If that server is promoted
 * meanwhile, the sentinel believes that it has been a second master all along, and demotes it at once.
 */
function checkReplicaRolesKnown(now: SentinelSnapshot): Message | null {
  const preferred = listPreferredReplicas(now);
  const outdated = listSentinelsMonitoringMaster(now).find(
    ({ replicas }) =>
      replicas.kind === "value" &&
      replicas.value.some(
        (entry) =>
          entry.wasLastSeenAsMaster &&
          !entry.flags.includes("s_down") &&
          preferred.some((one) => one === findDataServerByAddress(now, entry.address)),
      ),
  );
  return outdated === undefined
    ? null
    : createMessage("redis-sentinel/replica-role-outdated", { member: outdated.member });
}

/** Passes if every sentinel has seen that this replica has a better priority than all others. */
function checkIsPreferred(now: SentinelSnapshot, member: string): Message | null {
  const unaware = listSentinelsMonitoringMaster(now).find(({ replicas }) => {
    const entries = replicas.kind === "value" ? replicas.value.filter(({ priority }) => priority > 0) : [];
    const own = entries.find(({ address }) => findDataServerByAddress(now, address)?.member === member);
    return own === undefined || entries.some((other) => other !== own && other.priority <= own.priority);
  });
  return unaware === undefined
    ? null
    : createMessage("redis-sentinel/not-preferred", { member, sentinel: unaware.member });
}
