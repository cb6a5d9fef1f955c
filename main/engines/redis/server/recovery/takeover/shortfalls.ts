// The facts about a promotion that are the same under replication, Sentinel and Cluster.
import { createMessage } from "../../../../../../contract/i18n/message";
import type { Shortfall } from "../../../../api/safety";
import { toShortfalls } from "../../../../shared/safety/takeover";
import {
  type RedisEngine,
  type RedisServer,
  getReplicaState,
  getServerInfo,
  hasNeverSynced,
  isServerStateUnknown,
} from "../../model/server";
import { doesPersistenceStopWrites } from "../../health/servers";
import { findSilenceMs, listReplicasWithStaleAck } from "../../health/replicas";
import { findRemoteAccessObstacle, getRunningSetting, acceptsReplicaLogin } from "./access";
import { listSuccessorDifferences } from "./differences";

/** Lists why the server holds no usable copy now. */
export function listStateShortfalls(engine: RedisEngine, server: RedisServer): readonly Shortfall[] {
  const { member } = server;
  if (getReplicaState(server) === null)
    return toShortfalls(
      isServerStateUnknown(server) ? "unread" : "down",
      createMessage(`${engine}/is-not-replica`, { member }),
    );
  return getServerInfo(server)?.persistence?.isLoading === true
    ? toShortfalls("down", createMessage(`${engine}/still-loads`, { member }))
    : [];
}

/**
 * A replica that is cut off shows its link as up until `repl-timeout`. The master must miss acknowledgements too, because
 * a long `repl-ping-replica-period` also keeps an idle link silent.
 */
export function listSilenceShortfalls(
  engine: RedisEngine,
  replica: RedisServer,
  master: RedisServer | null,
): readonly Shortfall[] {
  const silentMs = findSilenceMs(replica);
  if (master === null || silentMs === null || listReplicasWithStaleAck(master).length === 0) return [];
  return toShortfalls(
    "not-replicating",
    createMessage(`${engine}/replica-silent`, { member: replica.member, silentMs }),
  );
}

/** Returns true if the replica is empty only because it has not synchronized since it started. */
export function hasNoCopy(replica: RedisServer): boolean {
  return hasNeverSynced(replica) && getServerInfo(replica)?.keyCount === 0;
}

/**
 * Lists how the replica's settings fall short. `master` is null in an outage, and `followers` are the other replicas that
 * would follow this one.
 */
export function listSetupShortfalls(
  engine: RedisEngine,
  replica: RedisServer,
  master: RedisServer | null,
  followers: readonly RedisServer[],
): readonly Shortfall[] {
  if (getReplicaState(replica) === null) return [];
  const { member, node } = replica;
  const setting = findRemoteAccessObstacle(replica);
  const hasRemotePeers = [master ?? replica, ...followers].some((other) => other.node !== node);
  // Servers that all listen on loopback are reached through tunnels, or share one host.
  const isMasterOpen =
    master === null
      ? hasRemotePeers
      : getRunningSetting(master, "bind") !== undefined && findRemoteAccessObstacle(master) === null;
  return [
    ...toShortfalls(
      hasRemotePeers ? "refuses-writes" : "refuses-clients",
      setting !== null && isMasterOpen ? createMessage(`${engine}/local-clients-only`, { member, setting }) : null,
    ),
    ...listMinReplicasShortfalls(engine, replica, followers.length, master !== null),
    ...(master !== null && findWriteObstacle(master) !== null ? [] : listWriteShortfalls(engine, replica)),
    // The link outlives a change of password, but a failover makes every replica log in again.
    ...toShortfalls(
      "refuses-replicas",
      master !== null && getReplicaState(replica)?.isLinkUp === true && acceptsReplicaLogin(master, replica) === false
        ? createMessage(`${engine}/masterauth-missing`, { member, master: master.member })
        : null,
    ),
    ...(master === null ? [] : listSuccessorDifferences(engine, replica, master)),
  ];
}

/** A replica applies its master's writes in these states, and begins to reject writes when it is promoted. */
function findWriteObstacle(server: RedisServer): "PersistenceFails" | "MemoryNearLimit" | null {
  if (doesPersistenceStopWrites(server)) return "PersistenceFails";
  const memory = getServerInfo(server)?.memory;
  return memory?.policy === "noeviction" && memory.mostBytes > 0 && memory.usedBytes >= memory.mostBytes
    ? "MemoryNearLimit"
    : null;
}

function listWriteShortfalls(engine: RedisEngine, replica: RedisServer): readonly Shortfall[] {
  const finding = findWriteObstacle(replica);
  if (finding === null) return [];
  const message = createMessage(`${engine}/would-reject.${finding === "PersistenceFails" ? "disk" : "memory"}`, {
    member: replica.member,
  });
  return [{ kind: "refuses-writes", message, reportedAs: `${engine}/${finding}` }];
}

/** Returns min-replicas-to-write, or Redis's default if the setting could not be read. */
export function countNeededReplicas({ replicasNeeded }: RedisServer): number {
  return replicasNeeded?.kind === "value" ? replicasNeeded.value : 0;
}

function listMinReplicasShortfalls(
  engine: RedisEngine,
  replica: RedisServer,
  count: number,
  hasMaster: boolean,
): readonly Shortfall[] {
  const needed = countNeededReplicas(replica);
  const params = { member: replica.member, needed, count };
  if (needed <= count) return [];
  if (hasMaster && needed === count + 1)
    return toShortfalls("needs-old-leader", createMessage(`${engine}/needs-old-master`, params));
  const code =
    engine === "redis-sentinel" ? "redis-sentinel/warning.writes-will-fail" : (`${engine}/too-few-replicas` as const);
  return toShortfalls("refuses-writes", createMessage(code, params));
}

/** Counts the servers that may fail, given that the last master still needs its min-replicas-to-write. */
export function countToleratedFailures(
  master: RedisServer | null,
  successors: readonly RedisServer[],
  replicaCount: number,
): number {
  const masters = master === null ? successors : [master, ...successors];
  return Math.max(0, Math.min(successors.length, ...masters.map((one) => replicaCount - countNeededReplicas(one))));
}

export function listSetupEvidence({ info, setup }: RedisServer): readonly string[] {
  return [info, ...Object.values(setup)].flatMap((reading) => (reading?.kind === "value" ? reading.evidence.id : []));
}
