import type { HealthLevel } from "../../../../../contract/model/health";
import type { LogPattern, LogSource } from "../../../api/logs";
import { createStartFailurePatterns } from "../../../shared/logs/log-patterns";
import type { ServerEngineId } from "../../../shared/messages";
import { listServiceLogSources } from "../../../shared/control/logs";
import type { RedisServerConfig } from "../settings";

/**
 * Lists where to read a Redis server's log: first its log file, if it has one, and then the output collected by its
 * service manager or container runtime.
 */
export function listRedisLogSources(memberConfig: RedisServerConfig): readonly LogSource[] {
  const { logFile, control } = memberConfig.settings;
  return [...(logFile === "" ? [] : [{ kind: "file", path: logFile } as const]), ...listServiceLogSources(control)];
}

const months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/**
 * Extracts the timestamp from a Redis log line. Redis logs the host's local time without a time zone:
 * ```
 * 80:M 23 Nov 2026 21:54:59.675 # Configuration change detected. Reconfiguring myself as a replica of c3d37c…
 * ```
 */
export function parseRedisLogTime(line: string): string | null {
  const found = /^\d+:[CMSX] (\d{1,2}) (\w{3}) (\d{4}) (\d\d:\d\d:\d\d\.\d{3}) /.exec(line);
  const [, day = "", month = "", year = "", time = ""] = found ?? [];
  const at = months.indexOf(month);
  return at < 0 ? null : `${year}-${String(at + 1).padStart(2, "0")}-${day.padStart(2, "0")}T${time}`;
}

/** Returns the log patterns that apply to any Redis server, in cluster mode or not. */
export function createRedisLogPatterns(engine: ServerEngineId): readonly LogPattern[] {
  const createPattern = (name: string, level: HealthLevel, pattern: RegExp): LogPattern => ({
    code: `${engine}/log.${name}`,
    level,
    pattern,
  });
  return [
    createPattern("output-limit", "degraded", /scheduled to be closed ASAP for overcoming of output buffer limits/),
    createPattern(
      "full-copy",
      "watch",
      /Full resync (?:from master|from primary|requested by replica)|Unable to partial resync|Partial resynchronization not accepted/,
    ),
    {
      ...createPattern(
        "link-lost",
        "watch",
        /Connection with (?:master|primary|replica) .*lost|(?:MASTER|PRIMARY) timeout: no data nor PING/,
      ),
      noticesLoss: /with (?:master|primary)|(?:MASTER|PRIMARY) timeout/,
    },
    createPattern("save-fails", "critical", /MISCONF|Background saving error|Failed opening the (?:temp )?RDB file/),
    createPattern("fork-fails", "critical", /Can't save in background: fork/),
    createPattern(
      "append-fails",
      "critical",
      /Error writing to the AOF file|Short write while writing to the AOF file|Can't recover from AOF write error/,
    ),
    createPattern("append-slow", "watch", /Asynchronous AOF fsync is taking too long/),
    createPattern("out-of-memory", "critical", /Out Of Memory allocating|OOM command not allowed/),
    createPattern(
      "file-damaged",
      "critical",
      /Fatal error loading the DB(?!: Permission denied|, check server logs)|Wrong signature trying to load DB|(?:Bad file format|Unexpected end of file) reading the append only file|Short read or OOM loading DB|Wrong RDB checksum|Internal error in RDB reading|FATAL AOF MANIFEST FILE ERROR/,
    ),
    createPattern(
      "overcommit-off",
      "watch",
      /WARNING (?:Memory overcommit must be enabled|overcommit_memory is set to 0)/,
    ),
    createPattern("log-unopened", "critical", /Can't open the log file: /),
    createPattern("max-clients", "degraded", /max number of clients reached/),
    createPattern("started", "watch", /Ready to accept connections/),
    createPattern("stopping", "watch", /User requested shutdown|Received SIG(?:TERM|INT) scheduling shutdown/),
    ...createStartFailurePatterns(engine, {
      configuration:
        /FATAL CONFIG FILE ERROR|Bad directive or wrong number of arguments|[Cc]orrupted cluster config file|Sentinel config file .{0,300} is not writable/,
      locked: /is already used by a different \w+ Cluster node/,
    }),
  ];
}
