import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { defineRecoveryConditions, type MemberConditionParams } from "../../../shared/plans/conditions";
import { getMetricNumber } from "../../../shared/views/metric-values";
import { detectPersistenceFailure, detectTooFewReplicas } from "../../server/health/servers";
import { isServerDown, joinMemberNames, getReplicationInfo, getReplicaState } from "../../server/model/server";
import { createRedisServerChecks } from "../../server/recovery/steps";
import { listReplicasWithStaleAck } from "../../server/health/replicas";
import { checkReadingSucceeded } from "../../../shared/health/failed-readings";
import { listPromotionBlockers } from "../../../shared/safety/takeover";
import {
  findReplicaInSourceInfo,
  findServer,
  findSoleMaster,
  findReplicationSource,
  isReplicatingFrom,
  isFenced,
  listMasters,
  listReplicas,
  measureReplicaLagBytes,
  getReplicationSourceName,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "../snapshot";
import { describeTakeoverGroup } from "../model/candidates";
import { getConfiguredMasterAddress } from "./saved-role";

type Snapshot = ReplicationSnapshot;
type WithMaster = MemberConditionParams & { readonly master: string };

/**
 * A replication link that has been idle for this long is treated as dead. The value is three times the master's ping
 * interval; Redis itself reports a link to a dead host as up until `repl-timeout`.
 */
const maxLinkIdleSeconds = 30;

export const {
  conditions,
  checks,
  evaluators: judges,
} = defineRecoveryConditions<Snapshot>("redis-replication")({
  ...createRedisServerChecks<Snapshot>("redis-replication", findServer),
  noSentinel: (now) => checkNoSentinel(now),
  noMaster: (now) => (listMasters(now).length === 0 ? null : describeMasters(now)),
  soleMaster: (now, { member }: MemberConditionParams) =>
    findSoleMaster(now)?.member === member ? null : describeMasters(now),
  master: (now, { member }: MemberConditionParams) =>
    listMasters(now).some((master) => master.member === member)
      ? null
      : createMessage("redis-replication/is-not-master", { member }),
  replica: (now, { member }: MemberConditionParams) =>
    listReplicas(now).some((replica) => replica.member === member)
      ? null
      : createMessage("redis-replication/is-not-replica", { member }),
  handedOver: (now, { member }: MemberConditionParams) => {
    const server = findServer(now, member);
    return server !== null && getReplicaState(server)?.isFailingOver === false
      ? null
      : createMessage("redis-replication/SwitchoverPending", { member });
  },
  acceptsWrites: (now, { member }: MemberConditionParams) => checkAcceptsWrites(now, member),
  rejectsWrites: (now, { member }: MemberConditionParams) => {
    const server = findServer(now, member);
    return server !== null && detectTooFewReplicas(server) !== null
      ? null
      : createMessage("redis-replication/still-accepts-writes", { member });
  },
  minReplicas: (now, { member, count }: MemberConditionParams & { readonly count: number }) => {
    const reading = findServer(now, member)?.replicasNeeded;
    return reading?.kind === "value" && reading.value === count
      ? null
      : createMessage("redis-replication/min-replicas-differs", { member, count });
  },
  follows: (now, params: WithMaster) => checkFollows(now, params),
  copies: (now, params: WithMaster) => checkLinkUp(now, params),
  near: (now, { member, allowedBytes }: MemberConditionParams & { readonly allowedBytes: number }) =>
    checkLagWithinLimit(now, member, allowedBytes),
  fenced: (now, { member }: MemberConditionParams) => {
    const server = findServer(now, member);
    return server !== null && isFenced(server) ? null : createMessage("redis-replication/not-fenced", { member });
  },
  /**
   * Passes if the member's configuration file names `address` as its master. An empty `address` means that the file
   * must name no master.
   */
  savedMaster: (now, { member, address }: MemberConditionParams & { readonly address: string }) => {
    const server = findServer(now, member);
    return server !== null && getConfiguredMasterAddress(server) === address
      ? null
      : createMessage("redis-replication/role-not-saved", { member });
  },
  noLiveSource: (now) => checkNoLiveSource(now),
  mostAdvanced: (now, { member }: MemberConditionParams) =>
    listReplicas(now).some((replica) => replica.member === member)
      ? (listPromotionBlockers(describeTakeoverGroup(now), member)[0] ?? null)
      : createMessage("redis-replication/is-not-replica", { member }),
  allReplicate: (now) => checkAllReplicate(now),
});

function describeMasters(now: Snapshot): Message {
  const masters = listMasters(now);
  return masters.length === 0
    ? createMessage("redis-replication/no-master")
    : createMessage("redis-replication/masters-are", { members: joinMemberNames(masters) });
}

/**
 * Fails unless every running server confirms that no sentinel manages it. Sentinel would undo Evenkeel's role changes
 * or start a competing failover.
 */
function checkNoSentinel({ servers }: Snapshot): Message | null {
  for (const { member, memberState, sentinelCount } of servers) {
    if (memberState.kind !== "serving") continue;
    if (sentinelCount.kind !== "value") return createMessage("redis-replication/sentinel-unknown", { member });
    if (sentinelCount.value > 0) return createMessage("redis-replication/sentinel-manages", { member });
  }
  return null;
}

function checkAcceptsWrites(now: Snapshot, member: string): Message | null {
  const master = findSoleMaster(now);
  if (master?.member !== member) return describeMasters(now);
  const isRejecting =
    getReplicationInfo(master)?.isFailingOver === true ||
    detectTooFewReplicas(master) !== null ||
    detectPersistenceFailure("redis-replication", master)?.level === "critical";
  return isRejecting ? createMessage("redis-replication/rejects-writes", { member }) : null;
}

function checkLagWithinLimit(now: Snapshot, member: string, allowedBytes: number): Message | null {
  const server = findServer(now, member);
  const source = server === null ? null : findReplicationSource(now, server);
  const bytes = server === null ? null : getMetricNumber(measureReplicaLagBytes(now, server));
  if (server === null || source === null || bytes === null)
    return createMessage("redis-replication/lag-unknown", { member });
  if (bytes > allowedBytes) return createMessage("redis-replication/too-far-behind", { member, bytes, allowedBytes });
  const listing = findReplicaInSourceInfo(now, source, server);
  return listing !== null && listReplicasWithStaleAck(source).includes(listing)
    ? createMessage("redis-replication/replica-silent", { member, silentMs: listing.lagSeconds * 1000 })
    : null;
}

function checkFollows(now: Snapshot, { member, master }: WithMaster): Message | null {
  const server = findServer(now, member);
  if (server === null || getReplicaState(server) === null)
    return createMessage("redis-replication/is-not-replica", { member });
  return getReplicationSourceName(now, server) === master
    ? null
    : createMessage("redis-replication/copies-other", { member, master });
}

function checkLinkUp(now: Snapshot, params: WithMaster): Message | null {
  const server = findServer(now, params.member);
  const isLinkUp = server !== null && getReplicaState(server)?.isLinkUp === true;
  return (
    checkFollows(now, params) ?? (isLinkUp ? null : createMessage("redis-replication/link-is-down", { ...params }))
  );
}

/**
 * Fails if a replica is synchronizing with a master, or has heard from one within `maxLinkIdleSeconds`. The master may
 * then be alive, even if Evenkeel cannot reach it.
 */
function checkNoLiveSource(now: Snapshot): Message | null {
  const [receiver] = listLiveReceivers(now);
  return receiver === undefined
    ? null
    : createMessage("redis-replication/source-alive", {
        member: receiver.member,
        source: getReplicationSourceName(now, receiver),
      });
}

/** Lists the replicas that still receive data from a server that may be a working master. */
export function listLiveReceivers(now: Snapshot): readonly ReplicationServer[] {
  return listReplicas(now).filter((replica) => {
    const state = getReplicaState(replica);
    const source = findReplicationSource(now, replica);
    if (source !== null && (isServerDown(source) || getReplicaState(source) !== null)) return false;
    return (
      state?.isSyncing === true || (state?.isLinkUp === true && (state.lastContactSeconds ?? 0) < maxLinkIdleSeconds)
    );
  });
}

function checkAllReplicate(now: Snapshot): Message | null {
  const master = findSoleMaster(now);
  if (master === null) return describeMasters(now);
  const broken = now.servers.find(
    (one) => one !== master && (!isReplicatingFrom(now, one, master) || getReplicaState(one)?.isLinkUp !== true),
  );
  return broken === undefined
    ? null
    : createMessage("redis-replication/copies-other", { member: broken.member, master: master.member });
}

export function omitNullBlockers(...reasons: readonly (Message | null)[]): readonly Message[] {
  return reasons.filter((reason) => reason !== null);
}

/**
 * Returns a blocker if a running server may be a second master: its INFO could not be read, and no other server lists
 * it as a replica.
 */
export function checkNoUnreadMaster(snapshot: ReplicationSnapshot): Message | null {
  const { servers } = snapshot;
  const [blocker] = servers.flatMap((server) => {
    const unread = checkReadingSucceeded("redis-replication", server, "status", server.info);
    return unread === null || servers.some((source) => findReplicaInSourceInfo(snapshot, source, server) !== null)
      ? []
      : [unread];
  });
  return blocker ?? null;
}
