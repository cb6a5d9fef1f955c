import type { RefereeTarget } from "../target";
import { elasticsearch } from "./elasticsearch";
import { hdfs } from "./hdfs";
import { kafka } from "./kafka";
import { mariadb, mysql } from "./mysql";
import { postgresql } from "./postgresql";
import { redisReplication, redisSentinel } from "./redis";

/** By the name of the lab's cluster. */
export const refereeTargets: Readonly<Record<string, RefereeTarget>> = {
  postgresql,
  mariadb,
  mysql,
  "redis-replication": redisReplication,
  "redis-sentinel": redisSentinel,
  "kafka-combined": kafka,
  hdfs,
  elasticsearch,
};

export function getRefereeTarget(recipe: string): RefereeTarget {
  const target = refereeTargets[recipe];
  if (target === undefined) throw new Error(`name one or more of: ${Object.keys(refereeTargets).join(", ")}`);
  return target;
}
