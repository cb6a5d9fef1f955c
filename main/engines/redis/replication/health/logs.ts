import type { EngineLogs } from "../../../api/logs";
import { listRedisLogSources, createRedisLogPatterns, parseRedisLogTime } from "../../server/health/logs";
import type { replicationSettings } from "../settings";
import { redisCrashPattern, redisLogMarks } from "../../server/health/log-marks";

/**
 * The log sources and log patterns for Redis replication. Valkey 8 and later write "PRIMARY" where Redis writes
 * "MASTER", so the patterns match both.
 */
export const redisLogSourcesAndPatterns: EngineLogs<typeof replicationSettings> = {
  sources: listRedisLogSources,
  parseTime: parseRedisLogTime,
  marks: redisLogMarks,
  crashes: redisCrashPattern,
  patterns: [
    {
      code: "redis-replication/log.promoted",
      changesRole: true,
      level: "watch",
      pattern: /(?:MASTER|PRIMARY) MODE enabled/,
    },
    { code: "redis-replication/log.repointed", changesRole: true, level: "watch", pattern: /REPLICAOF \S+ enabled/ },
    {
      code: "redis-replication/log.switchover-aborted",
      level: "degraded",
      pattern: /FAILOVER to [^\n]{1,300} aborted/,
    },
    {
      code: "redis-replication/log.login-rejected",
      level: "degraded",
      pattern: /Unable to AUTH to (?:MASTER|PRIMARY)|reply to PSYNC from (?:master|primary): -NOAUTH/,
    },
    { code: "redis-replication/log.rewrite-failed", level: "degraded", pattern: /CONFIG REWRITE failed/ },
    ...createRedisLogPatterns("redis-replication"),
  ],
};
