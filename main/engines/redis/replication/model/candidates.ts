import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { rankTakeoverGroups } from "../../../shared/safety/candidate-ranking";
import type { Shortfall, TakeoverGroup } from "../../../api/safety";
import { checkCommandsAvailable, isCommandMissing } from "../../server/recovery/takeover/access";
import { getReplicaState, hasNeverSynced } from "../../server/model/server";
import {
  hasNoCopy,
  listSetupEvidence,
  listSetupShortfalls,
  listSilenceShortfalls,
  listStateShortfalls,
} from "../../server/recovery/takeover/shortfalls";
import { listSuccessors, toShortfalls } from "../../../shared/safety/takeover";
import {
  isFenced,
  listReplicas,
  type ReplicationSnapshot,
  type ReplicationServer,
  findReplicationSource,
  findServer,
  findSoleMaster,
  isReplicatingFrom,
} from "../snapshot";

/** Lists what rules a server out, whatever the other servers hold. */
function listOwnShortfalls(server: ReplicationServer): readonly Shortfall[] {
  const { member } = server;
  const excluded: Shortfall = {
    kind: "excluded",
    message: createMessage("redis-replication/priority-zero", { member }),
    reportedAs: "redis-replication/NoCandidate",
  };
  return [
    ...listStateShortfalls("redis-replication", server),
    ...(getReplicaState(server)?.priority === 0 ? [excluded] : []),
    ...toShortfalls("down", hasNoCopy(server) ? createMessage("redis-replication/never-synced", { member }) : null),
    ...toShortfalls(
      "cannot-lead",
      isCommandMissing(server, "REPLICAOF") === true
        ? checkCommandsAvailable("redis-replication", server, "REPLICAOF")
        : null,
    ),
  ];
}

export const listTakeoverGroups = rankTakeoverGroups((snapshot: ReplicationSnapshot) => [
  describeTakeoverGroup(snapshot),
]);

export function describeTakeoverGroup(snapshot: ReplicationSnapshot): TakeoverGroup {
  const master = findSoleMaster(snapshot);
  const others = snapshot.servers.filter((server) => server !== master);
  const candidates = others.map((server) => ({
    member: server.member,
    shortfalls: [
      ...listOwnShortfalls(server),
      ...(master === null
        ? listOutageShortfalls(snapshot, server)
        : toShortfalls("not-replicating", checkReceivesWrites(snapshot, server, master))),
      ...listSilenceShortfalls("redis-replication", server, master),
      ...listSetupShortfalls("redis-replication", server, master, listFutureFollowers(snapshot, server)),
    ],
    // While a master writes, the offsets differ only by when they were read.
    penalties: [master === null ? -getReplicaOffsetBytes(server) : 0, getPriority(server)],
  }));
  return { leader: master?.member ?? null, candidates, evidence: snapshot.servers.flatMap(listSetupEvidence) };
}

function listOutageShortfalls(snapshot: ReplicationSnapshot, server: ReplicationServer): readonly Shortfall[] {
  const hasOldData = hasNeverSynced(server) || isFenced(server);
  return [
    ...toShortfalls("behind-peer", findReplicaAhead(snapshot, server)),
    ...toShortfalls(
      "diverged",
      hasOldData ? createMessage("redis-replication/warning.old-data", { member: server.member }) : null,
    ),
  ];
}

function checkReceivesWrites(
  snapshot: ReplicationSnapshot,
  replica: ReplicationServer,
  master: ReplicationServer,
): Message | null {
  const state = getReplicaState(replica);
  const params = { member: replica.member, master: master.member };
  if (state === null) return null;
  if (!isReplicatingFrom(snapshot, replica, master)) return createMessage("redis-replication/copies-other", params);
  return state.isLinkUp ? null : createMessage("redis-replication/link-is-down", params);
}

/** Offsets under another replication ID are not comparable, so the failover plan warns about those replicas instead. */
function findReplicaAhead(snapshot: ReplicationSnapshot, server: ReplicationServer): Message | null {
  const measureLeadBytes = (other: ReplicationServer): number =>
    getReplicaOffsetBytes(other) - getReplicaOffsetBytes(server);
  const ahead = listReplicas(snapshot)
    .filter((other) => listOwnShortfalls(other).length === 0 && hasSameReplicationId(server, other))
    .toSorted((one, other) => measureLeadBytes(other) - measureLeadBytes(one))
    .find((other) => measureLeadBytes(other) > 0);
  return ahead === undefined
    ? null
    : createMessage("redis-replication/other-is-ahead", {
        member: server.member,
        other: ahead.member,
        bytes: measureLeadBytes(ahead),
      });
}

/** Lists the replicas that would follow the candidate directly after its promotion. */
export function listFutureFollowers(
  snapshot: ReplicationSnapshot,
  candidate: ReplicationServer,
): readonly ReplicationServer[] {
  return listReplicas(snapshot).filter(
    (one) =>
      one !== candidate && (needsRepointing(snapshot, one) || findReplicationSource(snapshot, one) === candidate),
  );
}

/**
 * Returns true if a replica must be pointed at the new master after a failover. A replica that replicates from another
 * working replica needs no change. Neither does a former master that Evenkeel has made read-only (fenced), which stays
 * that way until the operator rejoins it.
 */
export function needsRepointing(snapshot: ReplicationSnapshot, replica: ReplicationServer): boolean {
  const source = findReplicationSource(snapshot, replica);
  return !isFenced(replica) && (source === null || getReplicaState(source) === null || isFenced(source));
}

/** Lists the connected replicas that could take over from a running master, best first. */
export function listSwitchoverCandidates(snapshot: ReplicationSnapshot): readonly ReplicationServer[] {
  return listTakeoverGroups(snapshot)
    .flatMap(listSuccessors)
    .flatMap((member) => findServer(snapshot, member) ?? []);
}

export function getReplicaOffsetBytes(replica: ReplicationServer): number {
  return getReplicaState(replica)?.offsetBytes ?? 0;
}

function getPriority(replica: ReplicationServer): number {
  return getReplicaState(replica)?.priority ?? Infinity;
}

/** Returns true if both replicas have the same replication ID. Only then can their offsets be compared. */
export function hasSameReplicationId(one: ReplicationServer, other: ReplicationServer): boolean {
  return getReplicaState(one)?.replicationId === getReplicaState(other)?.replicationId;
}
