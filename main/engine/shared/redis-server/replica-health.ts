import type { ConnectedReplica } from "../../../probe/parse/redis-info";
import type { Detection } from "../../api/rules";
import { isFullSyncInProgress, buildLastContactParams, buildLinkDownParams } from "./health";
import { getReplicationInfo, type RedisEngine, type RedisServer } from "./server";

type Detected = Omit<Detection, "subject" | "evidence">;

/** A fraction of the replication backlog. If the lag exceeds the whole backlog, the next disconnect forces a full resync. */
const lagWatchBacklogRatio = 0.1;
/**
 * Twice the interval at which an idle master pings its replicas (`repl-ping-replica-period`). The timer runs slightly
 * late and the age is reported in whole seconds, so a healthy replica sometimes reports 11.
 */
const lagWatchSeconds = 20;

export function detectLinkDown(engine: RedisEngine, server: RedisServer, master: string): Detected | null {
  const replication = getReplicationInfo(server);
  if (replication?.role !== "replica" || replication.isLinkUp || isFullSyncInProgress(replication)) return null;
  return { facts: { member: server.member, master, ...buildLinkDownParams(engine, replication) } };
}

export function detectLag(engine: RedisEngine, server: RedisServer, lagBytes: number | null): Detected | null {
  const replication = getReplicationInfo(server);
  if (replication?.role !== "replica" || lagBytes === null) return null;
  const { backlogBytes, isLinkUp, lastContactSeconds } = replication;
  const isUnresponsive = isLinkUp && (lastContactSeconds ?? 0) > lagWatchSeconds;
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
