import type { HealthLevel } from "../../../../../contract/model/health";
import type { EngineLogs, LogPattern } from "../../../api/logs";
import { listRedisLogSources, createRedisLogPatterns, parseRedisLogTime } from "../../server/health/logs";
import type { redisSentinelSettings } from "../settings";
import { redisCrashPattern, redisLogMarks } from "../../server/health/log-marks";

function createLogPattern(name: string, level: HealthLevel, pattern: RegExp): LogPattern {
  return { code: `redis-sentinel/log.${name}`, level, pattern };
}

export const redisSentinelLogs: EngineLogs<typeof redisSentinelSettings> = {
  sources: listRedisLogSources,
  parseTime: parseRedisLogTime,
  marks: redisLogMarks,
  crashes: redisCrashPattern,
  patterns: [
    { ...createLogPattern("switched", "watch", /\+switch-master /), changesRole: true },
    { ...createLogPattern("objectively-down", "critical", /\+odown master /), keepsRunning: true },
    {
      ...createLogPattern("subjectively-down", "watch", /\+sdown (?:master|slave|sentinel) /),
      noticesLoss: /\+sdown master /,
    },
    createLogPattern("back", "ok", /-[so]down /),
    { ...createLogPattern("no-majority", "critical", /-failover-abort-not-elected /), keepsRunning: true },
    { ...createLogPattern("no-good-replica", "critical", /-failover-abort-no-good-slave /), keepsRunning: true },
    createLogPattern("failover-stuck", "degraded", /-failover-abort-slave-timeout |\+failover-end-for-timeout /),
    createLogPattern("failover-begun", "watch", /\+try-failover |\+elected-leader /),
    { ...createLogPattern("promoted", "watch", /\+promoted-slave /), changesRole: true },
    createLogPattern("demoted", "watch", /\+convert-to-slave /),
    createLogPattern("tilt", "degraded", /\+tilt /),
    createLogPattern("config-taken", "watch", /\+config-update-from /),
    ...createRedisLogPatterns("redis-sentinel"),
  ],
};
