import type { EngineLogs } from "../../api/logs";
import { mapPathToHost } from "../../shared/control/container";
import { listServiceLogSources } from "../../shared/control/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { parseServiceControl } from "../../shared/control/service-control";
import type { mysqlSettings } from "../settings";
import { damagedTableSign, fullTablePattern } from "./diagnostics/failing-tables";
import { listLogFiles } from "../discovery/log-files";
import { mysqlLogMarks } from "./log-marks";

/**
 * Parses the timestamp of a line of MySQL, or of MariaDB, which uses local time and pads the hour with a space:
 * ```
 * 2026-11-24T10:58:12.345678Z 0 [System] [MY-010931] [Server] /usr/sbin/mysqld: ready for connections.
 * 2026-11-24  9:58:12 0 [Note] /usr/sbin/mariadbd: ready for connections.
 * ```
 */
function parseLogTime(line: string): string | null {
  const [, day, hour = "", rest = "", fraction = "", zone = ""] =
    /^(\d{4}-\d\d-\d\d)(?:T| {1,2})(\d\d?)(:\d\d:\d\d)(?:(\.\d{3})\d*)?(Z|[+-]\d\d:\d\d)?/.exec(line) ?? [];
  return day === undefined ? null : `${day}T${hour.padStart(2, "0")}${rest}${fraction}${zone}`;
}

export const mysqlLogs: EngineLogs<typeof mysqlSettings> = {
  sources: ({ settings: { logFile, control } }) => {
    const path = logFile === "" ? null : mapPathToHost(parseServiceControl(control), logFile);
    return [...(path === null ? [] : listLogFiles(path)), ...listServiceLogSources(control)];
  },
  parseTime: parseLogTime,
  // "Invalid (old?)" is logged whenever a client, Evenkeel too, lists the databases beside a directory like lost+found.
  clientErrors:
    /(?:Note|Warning|Server)\] Access denied for user|\(Got a packet bigger than|Sort aborted|Unsafe statement written|Statement may not be safe|Invalid \(old\?\) table or database name/,
  clientText: /Event Scheduler: \[|Sort aborted|Unsafe statement written|Statement may not be safe/,
  marks: mysqlLogMarks,
  crashes: /(?:mysqld|mariadbd) got signal \d|InnoDB: Starting crash recovery|was not shut ?down normally/,
  patterns: [
    { code: "mysql/log.fenced", level: "critical", pattern: /ibtmp1' is not a regular (?:InnoDB data )?file/ },
    { code: "mysql/log.disk-full", level: "critical", pattern: /Disk is full writing|Disk full \(/ },
    {
      code: "mysql/log.file-denied",
      level: "critical",
      pattern: /13 (?:- |")Permission denied|does not have the access rights to the directory|must be writable/,
    },
    {
      code: "mysql/log.cannot-load",
      level: "critical",
      // "Data Dictionary initialization failed" is left out, because MySQL logs it after any failure of InnoDB.
      pattern:
        /Database page corruption (?:on disk|of tablespace)|No valid checkpoint was found|Can't init tc log|Missing (?:M|FILE_)\w{0,12}CHECKPOINT/,
    },
    { code: "mysql/log.crashed", level: "critical", pattern: /(?:mysqld|mariadbd) got signal \d|Assertion failure/ },
    {
      code: "mysql/log.no-quorum",
      level: "critical",
      noticesLoss: true,
      pattern: /not able to reach a majority of members|Received NON-PRIMARY|failed to reach primary view/,
    },
    {
      code: "mysql/log.expelled",
      level: "degraded",
      pattern: /Member was expelled from the group|Inconsistency detected|Node consistency compromised/,
    },
    { code: "mysql/log.unsafe-bootstrap", level: "critical", pattern: /may not be safe to bootstrap/ },
    {
      code: "mysql/log.logs-purged",
      level: "degraded",
      pattern:
        /purged (?:required )?binary logs|Could not find first log file name|required binlog files have been purged/,
    },
    {
      code: "mysql/log.diverged",
      level: "degraded",
      pattern: /has more GTIDs than the|which is not in the master's binlog|out-of-order sequence number/,
    },
    {
      code: "mysql/log.same-id",
      level: "degraded",
      pattern: /have equal (?:MySQL|MariaDB) server|with the same server_uuid/,
    },
    {
      code: "mysql/log.applier-failed",
      level: "degraded",
      pattern: /Error running query, (?:slave|replica) SQL thread aborted|Could not execute \w{1,30} event/,
    },
    { code: "mysql/log.table-damaged", level: "degraded", failsRequests: true, pattern: damagedTableSign.pattern },
    { code: "mysql/log.table-full", level: "degraded", failsRequests: true, pattern: fullTablePattern },
    { code: "mysql/log.fell-back", level: "degraded", pattern: /Timeout waiting for reply of binlog/ },
    { code: "mysql/log.too-many-clients", level: "degraded", pattern: /Too many connections/ },
    { code: "mysql/log.host-blocked", level: "degraded", pattern: /is blocked because of many connection errors/ },
    {
      code: "mysql/log.link-lost",
      level: "watch",
      noticesLoss: true,
      pattern: /Error reading packet from server|Failed reading log event, reconnecting/,
    },
    { code: "mysql/log.cannot-connect", level: "watch", pattern: /error (?:re)?connecting to (?:master|source)/i },
    // MySQL 5.7 counts neither of these two, and logs them only as notes.
    { code: "mysql/log.login-refused", level: "watch", pattern: /(?:Note|Warning|Server)\] Access denied for user/ },
    { code: "mysql/log.packet-too-large", level: "watch", pattern: /\(Got a packet bigger than/ },
    {
      code: "mysql/log.client-lost",
      level: "ok",
      pattern: /Got (?:an error|timeout) (?:reading|writing) communication packets/,
    },
    {
      code: "mysql/log.no-host-name",
      level: "ok",
      pattern: /could not be resolved: |has been resolved to the host name/,
    },
    {
      code: "mysql/log.crash-recovery",
      level: "watch",
      // A page that was torn by the crash is normally restored from the doublewrite buffer.
      pattern:
        /Starting (?:XA |table )?crash recovery|was not shut ?down normally|Trying to recover it from the doublewrite/,
    },
    { code: "mysql/log.ready", level: "ok", pattern: /: ready for connections/ },
    ...createStartFailurePatterns("mysql", {
      configuration: /unknown (?:variable|option) '|Fatal error in defaults handling|Error while setting value/,
      locked: /Unable to lock \S{1,300} error: 11|Can't lock aria control file/,
    }),
  ],
};
