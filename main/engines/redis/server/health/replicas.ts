import type { ConnectedReplica } from "../../../../remote/probe/parse/redis-info";
import type { DetectedProblem } from "../../../api/rules";
import { isFullSyncInProgress, buildLastContactMessageParams, buildLinkDownMessageParams } from "./servers";
import { getReplicationInfo, type RedisEngine, type RedisServer } from "../model/server";

type Detected = Omit<DetectedProblem, "subject" | "evidence">;

/**
 * Replica lag is reported once it exceeds this fraction of the replication backlog. If the lag exceeds the whole
 * backlog, the next disconnect forces a full resync.
 */
const lagWatchBacklogRatio = 0.1;
/**
 * A replica is reported as lagging if it has received nothing from its master for this long. The value is twice the
 * master's ten-second ping interval (`repl-ping-replica-period`), because even a healthy replica sometimes reports a
 * gap of 11 seconds.
 */
const lagWatchSeconds = 20;

export function detectReplicationLinkDown(engine: RedisEngine, server: RedisServer, master: string): Detected | null {
  const replication = getReplicationInfo(server);
  if (replication?.role !== "replica" || replication.isLinkUp || isFullSyncInProgress(replication)) return null;
  return { facts: { member: server.member, master, ...buildLinkDownMessageParams(engine, replication) } };
}

/** Returns how long a replica whose link shows as up has received nothing, if that is too long. */
export function findSilenceMs(server: RedisServer): number | null {
  const replication = getReplicationInfo(server);
  if (replication?.role !== "replica" || !replication.isLinkUp) return null;
  const silentSeconds = replication.lastContactSeconds ?? 0;
  return silentSeconds > lagWatchSeconds ? silentSeconds * 1000 : null;
}

export function detectReplicaLag(engine: RedisEngine, server: RedisServer, lagBytes: number | null): Detected | null {
  const replication = getReplicationInfo(server);
  if (replication?.role !== "replica" || lagBytes === null) return null;
  const { backlogBytes } = replication;
  if (lagBytes <= backlogBytes * lagWatchBacklogRatio && findSilenceMs(server) === null) return null;
  return {
    facts: { member: server.member, lagBytes, backlogBytes, ...buildLastContactMessageParams(engine, replication) },
    level: lagBytes > backlogBytes ? "degraded" : "watch",
  };
}

/**
 * A replica whose last acknowledgement is older than this is treated as unresponsive. A healthy replica acknowledges
 * every second.
 */
const maxAckAgeSeconds = 2;

/**
 * Lists a master's replicas that have not acknowledged data in the last few seconds. Redis still reports their links as
 * up until `repl-timeout`, which is one minute by default.
 */
export function listReplicasWithStaleAck(master: RedisServer): readonly ConnectedReplica[] {
  const replicas = getReplicationInfo(master)?.replicas ?? [];
  return replicas.filter(({ state, lagSeconds }) => state === "online" && lagSeconds > maxAckAgeSeconds);
}
