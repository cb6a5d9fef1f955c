import type { HealthLevel } from "../../../../../contract/model/health";
import type { EngineLogs, LogPattern } from "../../../api/logs";
import { listRedisLogSources, createRedisLogPatterns, parseRedisLogTime } from "../../server/health/logs";
import type { redisClusterSettings } from "../settings";
import { redisCrashPattern, redisLogMarks } from "../../server/health/log-marks";

function createLogPattern(name: string, level: HealthLevel, pattern: RegExp): LogPattern {
  return { code: `redis-cluster/log.${name}`, level, pattern };
}

export const redisClusterLogs: EngineLogs<typeof redisClusterSettings> = {
  sources: listRedisLogSources,
  parseTime: parseRedisLogTime,
  marks: redisLogMarks,
  crashes: redisCrashPattern,
  patterns: [
    {
      ...createLogPattern(
        "peer-failed",
        "degraded",
        /Marking node \S+ .*as failing \(quorum reached\)|FAIL message received from/,
      ),
      noticesLoss: true,
    },
    createLogPattern("peer-back", "ok", /Clear FAIL state for node/),
    { ...createLogPattern("state-fail", "critical", /Cluster state changed: fail/), keepsRunning: true },
    createLogPattern("state-ok", "ok", /Cluster state changed: ok/),
    createLogPattern("vote-denied", "watch", /Failover auth denied to/),
    createLogPattern("vote-granted", "watch", /Failover auth granted to/),
    createLogPattern("election-waits", "watch", /Start of election delayed|Needed quorum: .* votes received so far/),
    createLogPattern("cannot-fail-over", "degraded", /Currently unable to failover/),
    createLogPattern("failover-timed-out", "degraded", /Manual failover timed out/),
    {
      ...createLogPattern("failover-won", "watch", /Failover election won: I'm the new (?:master|primary)/),
      changesRole: true,
    },
    {
      ...createLogPattern(
        "became-replica",
        "watch",
        /Configuration change detected\. Reconfiguring myself as a replica/,
      ),
      changesRole: true,
    },
    ...createRedisLogPatterns("redis-cluster"),
  ],
};
