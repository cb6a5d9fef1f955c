import type { ConnectedReplica } from "../../../probe/parse/redis-info";
import type { Detection } from "../../engine";
import { isFullSyncInProgress, buildLastContactParams, buildLinkDownParams } from "./health";
import { getReplicationInfo, type RedisEngine, type RedisServer } from "./server";

type Detected = Omit<Detection, "subject" | "evidence">;

const lagWatchBacklogRatio = 0.1;
/** An idle master pings its replicas every ten seconds (`repl-ping-replica-period`). */
const lagWatchSeconds = 10;

export function detectLinkDown(engine: RedisEngine, server: RedisServer, master: string): Detected | null {
  const replication = getReplicationInfo(server);
  if (replication?.role !== "replica" || replication.isLinkUp || isFullSyncInProgress(replication)) return null;
  return { facts: { member: server.member, master, ...buildLinkDownParams(engine, replication) } };
}

export function detectLag(engine: RedisEngine, server: RedisServer, lagBytes: number | null): Detected | null {
  const replication = getReplicationInfo(server);
  if (replication?.role !== "replica" || lagBytes === null) return null;
  const { backlogBytes, isLinkUp, lastHeardSeconds } = replication;
  const isUnresponsive = isLinkUp && (lastHeardSeconds ?? 0) > lagWatchSeconds;
  if (lagBytes <= backlogBytes * lagWatchBacklogRatio && !isUnresponsive) return null;
  return {
    facts: { member: server.member, lagBytes, backlogBytes, ...buildLastContactParams(engine, replication) },
    level: lagBytes > backlogBytes ? "degraded" : "watch",
  };
}

/** A healthy replica sends an acknowledgement every second. */
const maxAckAgeSeconds = 2;

/** A link counts as up until `repl-timeout`, a minute by default, so only a recent acknowledgement shows that data flows. */
export function listReplicasWithStaleAck(master: RedisServer): readonly ConnectedReplica[] {
  const replicas = getReplicationInfo(master)?.replicas ?? [];
  return replicas.filter(({ state, lagSeconds }) => state === "online" && lagSeconds > maxAckAgeSeconds);
}
