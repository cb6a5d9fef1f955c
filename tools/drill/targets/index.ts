import type { DrillTarget } from "../drill-target";
import { elasticsearch } from "./elasticsearch";
import { etcd } from "./etcd";
import { hdfs } from "./hdfs";
import { kafka } from "./kafka";
import { mariadb, mysql } from "./mysql";
import { patroni, postgresql } from "./postgresql";
import { redisCluster, redisReplication, redisSentinel } from "./redis";
import { zookeeper } from "./zookeeper";

export { buildPsqlCommand, password } from "./postgresql";

/** By the name of the lab's cluster. */
export const drillTargets: Readonly<Record<string, DrillTarget>> = {
  postgresql,
  patroni,
  "patroni-4": patroni,
  mariadb,
  mysql,
  "redis-replication": redisReplication,
  "redis-sentinel": redisSentinel,
  "redis-cluster": redisCluster,
  etcd,
  zookeeper,
  "kafka-combined": kafka,
  hdfs,
  elasticsearch,
};
