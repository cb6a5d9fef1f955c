import type { AnyEngine } from "./engine";
import { cassandra } from "./cassandra";
import { etcd } from "./etcd";
import { kafka } from "./kafka";
import { hdfs } from "./hdfs";
import { linux } from "./linux";
import { patroni } from "./patroni";
import { postgresql } from "./postgresql";
import { redisCluster } from "./redis-cluster";
import { redisReplication } from "./redis-replication";
import { redisSentinel } from "./redis-sentinel";
import { yarn } from "./yarn";
import { zookeeper } from "./zookeeper";

/** The engine that reads the hosts themselves, beside every cluster's own. */
export const hostEngine: AnyEngine = linux;

/** Every engine whose clusters Evenkeel finds, in the order in which it looks for them. A new engine is one import and one name here. */
export const engines: readonly AnyEngine[] = [
  patroni,
  postgresql,
  etcd,
  kafka,
  hdfs,
  yarn,
  cassandra,
  zookeeper,
  redisCluster,
  redisSentinel,
  redisReplication,
];
