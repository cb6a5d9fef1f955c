import { once } from "node:events";
import { connect } from "node:net";
import type { Lab } from "../../lab/start-lab";
import type { DrillClient, DrillTarget, ServerContents } from "../drill-target";
import { responseTimeoutMs } from "../writes";

function connectToRedis(host: string): Promise<DrillClient> {
  const socket = connect({ host, port: 6379 }).on("error", () => socket.destroy());
  const waitFor = (event: string) => once(socket, event, { signal: AbortSignal.timeout(responseTimeoutMs) });
  return Promise.resolve({
    close: () => void socket.destroy(),
    write: async (id) => {
      // A promotion closes the server's connections, and a closed socket reports nothing more.
      if (socket.destroyed) throw new Error("the connection is closed");
      socket.write(`SADD drill ${id}\r\n`);
      return String(await waitFor("data")) === ":1\r\n";
    },
    read: async () => {
      let text = "";
      socket.on("data", (chunk) => (text += String(chunk)));
      // READONLY lets a replica in Redis Cluster answer. Other servers reject it, which does no harm.
      socket.write("READONLY\r\nINFO replication\r\nSMEMBERS drill\r\nQUIT\r\n");
      await waitFor("end");
      return parseRedisContents(text);
    },
  });
}

// $412 # Replication role:master ... *2 $2 17 $2 18 +OK
// A node of another shard answers SMEMBERS with: -MOVED 5798 198.18.0.12:6379
function parseRedisContents(text: string): ServerContents {
  if (/^-MOVED /m.test(text)) return { ids: new Set(), isLeader: false };
  if (!/^\*\d+\r$/m.test(text)) throw new Error(`the rows cannot be read: ${text.slice(-200)}`);
  return { ids: new Set(text.match(/^\d+(?=\r$)/gm)?.map(Number)), isLeader: text.includes("role:master") };
}

/** Redis ignores a request to stop while it writes its first append-only file, and its unit then waits without limit. */
const awaitRewriteScript =
  "while redis-cli info persistence | grep -qE '^aof_rewrite_(in_progress|scheduled):1'; do sleep 0.2; done";

export async function configureRedis(lab: Lab, hosts: readonly string[], settings: string): Promise<void> {
  const script = `redis-cli -e config set ${settings} && redis-cli -e config rewrite && ${awaitRewriteScript}`;
  for (const host of hosts) await lab.run(host, script);
}

function defineTarget(engine: string, hosts: DrillTarget["hosts"], settings: string): DrillTarget {
  return {
    engine,
    hosts,
    unit: "redis-server",
    keptScript: "redis-cli smembers drill",
    prepare: (lab) => configureRedis(lab, hosts, settings),
    connect: connectToRedis,
  };
}

/** Without these, a restarted master has no data. */
const durable = "appendonly yes appendfsync always";
/** A failover is refused until the replicas have noticed the loss of their master. */
export const replicationSettings = `${durable} repl-timeout 10 repl-ping-replica-period 2`;

export const redisReplication: DrillTarget = {
  ...defineTarget("redis-replication", ["g1", "g2", "g3"], replicationSettings),
  switchover: "redis-replication/switchover",
  attestedFailover: "redis-replication/failover",
};

/** Without min-replicas-to-write, a partitioned master keeps accepting writes alongside the new master. */
export const redisSentinel: DrillTarget = {
  ...defineTarget("redis-sentinel", ["s1", "s2", "s3"], `${durable} min-replicas-to-write 1 min-replicas-max-lag 1`),
  switchover: "redis-sentinel/failover",
};

/**
 * The client writes to one key, so the leader is the master of that key's shard. The drill must be able to read a
 * server's rows while the cluster is down.
 */
export const redisCluster: DrillTarget = {
  ...defineTarget("redis-cluster", ["r1", "r2", "r3", "r4", "r5", "r6"], "cluster-allow-reads-when-down yes"),
  switchover: "redis-cluster/failover",
};
