import type { ToldReplica } from "../../../probe/parse/redis-info";
import type { Detection } from "../../engine";
import { isCopying, lastHeardFacts, linkDownFacts } from "./health";
import { replicationOf, type RedisEngine, type RedisServer } from "./server";

type Detected = Omit<Detection, "subject" | "evidence">;

const lagWatchShare = 0.1;
/** An idle master pings its replicas every ten seconds (`repl-ping-replica-period`). */
const lagWatchSeconds = 10;

export function detectLinkDown(engine: RedisEngine, server: RedisServer, master: string): Detected | null {
  const replication = replicationOf(server);
  if (replication?.role !== "replica" || replication.isLinkUp || isCopying(replication)) return null;
  return { facts: { member: server.member, master, ...linkDownFacts(engine, replication) } };
}

export function detectLag(engine: RedisEngine, server: RedisServer, lagBytes: number | null): Detected | null {
  const replication = replicationOf(server);
  if (replication?.role !== "replica" || lagBytes === null) return null;
  const { backlogBytes, isLinkUp, lastHeardSeconds } = replication;
  const isSilent = isLinkUp && (lastHeardSeconds ?? 0) > lagWatchSeconds;
  if (lagBytes <= backlogBytes * lagWatchShare && !isSilent) return null;
  return {
    facts: { member: server.member, lagBytes, backlogBytes, ...lastHeardFacts(engine, replication) },
    level: lagBytes > backlogBytes ? "degraded" : "watch",
  };
}

/** A healthy replica sends an acknowledgement every second. */
const maxAckAgeSeconds = 2;

/** A link counts as up until `repl-timeout`, a minute by default, so only a recent acknowledgement shows that data flows. */
export function listSilentReplicas(master: RedisServer): readonly ToldReplica[] {
  const replicas = replicationOf(master)?.replicas ?? [];
  return replicas.filter(({ state, lagSeconds }) => state === "online" && lagSeconds > maxAckAgeSeconds);
}
