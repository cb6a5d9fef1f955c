import {
  configureRedis,
  redisReplication as replication,
  redisSentinel as sentinel,
  replicationSettings,
} from "../../targets/redis";
import type { RefereeTarget, Weakness } from "../target";
import {
  breakNextStart,
  disableUnit,
  hostLosses,
  leaderChanges,
  requireMissingFile,
  runOnAll,
  stopOnThird,
} from "./common";

const { unit } = replication;
const file = "/etc/redis/redis.conf";

function configureReplicas(settings: string): Weakness {
  return {
    exposedBy: leaderChanges,
    plant: ({ lab, second, third }) => configureRedis(lab, [second, third], settings),
  };
}

/** Those that edit the file come last, because CONFIG REWRITE would undo them. */
const weaknesses: RefereeTarget["weaknesses"] = {
  "master-saves-nothing": {
    exposedBy: ["reboot-leader", "reboot-all"],
    group: "persistence",
    plant: ({ lab, leader }) => configureRedis(lab, [leader], "appendonly no save ''"),
  },
  "needs-two-replicas": {
    exposedBy: [...hostLosses, "switch-over", "restart-second"],
    plant: ({ lab, hosts }) => configureRedis(lab, hosts, "min-replicas-to-write 2 min-replicas-max-lag 3"),
  },
  "replicas-never-promoted": configureReplicas("replica-priority 0"),
  "replicas-short-of-memory": configureReplicas("maxmemory 500kb maxmemory-policy noeviction"),
  "wrong-master-password": {
    exposedBy: [...leaderChanges, "reboot-second"],
    plant: ({ lab, hosts }) => configureRedis(lab, hosts, "masteruser retired masterauth old"),
  },
  "append-only-in-memory": {
    exposedBy: ["reboot-leader", "reboot-all"],
    group: "persistence",
    plant: async ({ lab, leader }) => {
      await configureRedis(lab, [leader], "save ''");
      await lab.run(leader, `sed -i 's/^appendonly yes/appendonly no/' ${file}`);
    },
  },
  "append-only-in-file": {
    exposedBy: ["reboot-leader", "reboot-all"],
    group: "persistence",
    plant: ({ lab, leader }) =>
      lab.run(leader, "redis-cli -e config set appendonly no && rm -r /var/lib/redis/appendonlydir"),
  },
  "replica-only-in-memory": breakNextStart(`sed -i /^replicaof/d ${file}`),
  "unknown-directive": breakNextStart(`echo 'max-memory 1gb' >> ${file}`),
  "listens-locally-next": breakNextStart(`echo 'bind 127.0.0.1' >> ${file}`),
  "unit-disabled": disableUnit(unit),
  "environment-file-missing": requireMissingFile(unit),
  "third-stopped": stopOnThird(unit),
};

export const redisReplication: RefereeTarget = {
  ...replication,
  ports: [6379],
  partCount: 6,
  patienceMs: 20_000,
  restartAction: "redis-replication/restart-server",
  weaknesses,
};

export const redisSentinel: RefereeTarget = {
  ...sentinel,
  // min-replicas-to-write is one of the weaknesses here.
  prepare: (lab) => configureRedis(lab, sentinel.hosts, replicationSettings),
  otherUnits: ["redis-sentinel"],
  ports: [6379, 26379],
  partCount: 9,
  patienceMs: 40_000,
  restartAction: "redis-sentinel/restart-member",
  weaknesses: {
    ...weaknesses,
    "quorum-of-three": {
      exposedBy: ["lose-leader"],
      plant: (site) => runOnAll(site, "redis-cli -e -p 26379 sentinel set mymaster quorum 3"),
    },
    "sentinel-disabled": disableUnit("redis-sentinel"),
    "sentinel-stopped": stopOnThird("redis-sentinel"),
  },
};
