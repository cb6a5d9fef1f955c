import type { Level } from "../../../../contract/model/health";
import type { LogPattern, LogSource } from "../../engine";
import { controlLogSources } from "../control/logs";
import type { RedisServerSite } from "./settings";

/** Lists the server's log file first. A server without a log file logs to its service manager. */
export function serverLogSources(site: RedisServerSite): readonly LogSource[] {
  const { logFile, control } = site.settings;
  return [...(logFile === "" ? [] : [{ kind: "file", path: logFile } as const]), ...controlLogSources(control)];
}

const months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/**
 * Redis logs the host's local time without a time zone:
 * ```
 * 80:M 23 Nov 2026 21:54:59.675 # Configuration change detected. Reconfiguring myself as a replica of c3d37c…
 * ```
 */
export function timeOfServerLine(line: string): string | null {
  const found = /^\d+:[CMSX] (\d{1,2}) (\w{3}) (\d{4}) (\d\d:\d\d:\d\d\.\d{3}) /.exec(line);
  const [, day = "", month = "", year = "", time = ""] = found ?? [];
  const at = months.indexOf(month);
  return at < 0 ? null : `${year}-${String(at + 1).padStart(2, "0")}-${day.padStart(2, "0")}T${time}`;
}

/** Returns the log patterns that apply to any Redis server, in cluster mode or not. */
export function serverPatterns(engine: string): readonly LogPattern[] {
  const of = (name: string, level: Level, pattern: RegExp): LogPattern => ({
    code: `${engine}/log.${name}`,
    level,
    pattern,
  });
  return [
    of("output-limit", "degraded", /scheduled to be closed ASAP for overcoming of output buffer limits/),
    of(
      "full-copy",
      "watch",
      /Full resync (?:from master|from primary|requested by replica)|Unable to partial resync|Partial resynchronization not accepted/,
    ),
    {
      ...of(
        "link-lost",
        "watch",
        /Connection with (?:master|primary|replica) .*lost|(?:MASTER|PRIMARY) timeout: no data nor PING/,
      ),
      noticesLoss: /with (?:master|primary)|(?:MASTER|PRIMARY) timeout/,
    },
    of(
      "save-fails",
      "critical",
      /MISCONF|Background saving error|Failed opening the (?:temp )?RDB file|Can't save in background: fork/,
    ),
    of(
      "append-fails",
      "critical",
      /Error writing to the AOF file|Short write while writing to the AOF file|AOF write error/,
    ),
    of("append-slow", "watch", /Asynchronous AOF fsync is taking too long/),
    of("out-of-memory", "critical", /Out Of Memory allocating|OOM command not allowed/),
    of(
      "file-damaged",
      "critical",
      /Fatal error loading the DB|Bad file format reading the append only file|Unexpected end of file reading the append only file/,
    ),
    of("overcommit-off", "watch", /WARNING (?:Memory overcommit must be enabled|overcommit_memory is set to 0)/),
    of("max-clients", "degraded", /max number of clients reached/),
    of("started", "watch", /Ready to accept connections/),
    of("stopping", "watch", /User requested shutdown|Received SIG(?:TERM|INT) scheduling shutdown/),
  ];
}
