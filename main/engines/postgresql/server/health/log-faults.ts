import type { EngineLogs, LogPattern } from "../../../api/logs";
import { sharedMemoryFullPattern } from "../../../shared/investigate/system-errors";
import type { PostgresqlEngineId } from "../messages";

/** PostgreSQL logs a fault of its files or memory as an error of the statement that met it. */
export const postgresqlLogFaults: Pick<EngineLogs<never>, "clientErrors" | "serverErrors" | "crashes"> = {
  // Only the postmaster names a process with its PID. The last line is Patroni's, whose log may lack the server's own.
  crashes:
    /\(PID \d+\) was terminated by signal|terminating any other active server processes|database system was not properly shut down|doing crash recovery in a single user mode/,
  // A logged statement and the file of a COPY are the client's choice, and autovacuum yields to a client's lock.
  clientErrors:
    /LOG: {2}(?:statement:|duration:|execute )|ERROR: {2}(?:could not open file .{1,500} for (?:reading|writing)|canceling autovacuum task)/,
  // With `log_error_verbosity = verbose`, the SQLSTATE of a system error or of damaged data shows them in any language.
  serverErrors:
    /(?:ERROR|FATAL): {2}(?:(?:58\w{3}|53[12]00|XX00[12]): |could not (?:(?:open|read|write|extend|truncate|access|create|write to|read from) (?:temporary )?(?:file|blocks?|directory|status of)|(?:resize|map) shared memory|load library|connect to the (?:primary|publisher))|out of (?:shared )?memory|(?:missing|unexpected) chunk |unexpected data beyond EOF|compressed \w* ?data is corrupt|index .{1,200} contains (?:unexpected zero|corrupted) page|found xm(?:in|ax) )/,
};

/** The lines of a running server that mean the same with and without Patroni. */
export function listServerLogPatterns(engine: PostgresqlEngineId): readonly LogPattern[] {
  return [
    { code: `${engine}/log.shared-memory`, level: "degraded", pattern: sharedMemoryFullPattern },
    { code: `${engine}/log.corruption`, level: "critical", pattern: /invalid page in block|page verification failed/ },
    {
      code: `${engine}/log.could-not-fsync`,
      level: "critical",
      pattern: /could not fsync file(?!.{0,500}No space left)/,
    },
    {
      code: `${engine}/log.wraparound`,
      keepsRunning: true,
      level: "critical",
      pattern: /is not accepting commands .{0,80}wraparound/,
    },
    { code: `${engine}/log.killed`, level: "degraded", pattern: /was terminated by signal/ },
    {
      code: `${engine}/log.wal-removed`,
      level: "degraded",
      pattern: /requested WAL segment \S+ has already been removed/,
    },
    {
      code: `${engine}/log.slot-invalidated`,
      level: "degraded",
      pattern: /invalidating (obsolete )?(replication )?slot/,
    },
    {
      code: `${engine}/log.too-many-clients`,
      level: "degraded",
      pattern: /too many clients already|remaining connection slots are reserved/,
    },
    {
      code: `${engine}/log.replication-timeout`,
      level: "watch",
      pattern: /terminating walsender process due to replication timeout/,
    },
    {
      code: `${engine}/log.recovery-conflict`,
      level: "degraded",
      pattern: /due to conflict with recovery/,
    },
    {
      // The closing "contains errors" also follows a valid change that needs a restart.
      code: `${engine}/log.setting-refused`,
      keepsRunning: true,
      level: "degraded",
      pattern:
        /LOG: {2}(?:invalid value for parameter|unrecognized configuration parameter|syntax error in file|.{1,60} is outside the valid range for parameter)/,
    },
    { code: `${engine}/log.archive-failed`, level: "degraded", pattern: /archive command failed/ },
    {
      code: `${engine}/log.checkpoints-frequent`,
      level: "watch",
      pattern: /checkpoints are occurring too frequently/,
    },
  ];
}

/** List it last, so that a PANIC which gives a known reason is explained by that. */
export function describePanic(engine: PostgresqlEngineId): LogPattern {
  return { code: `${engine}/log.panic`, level: "critical", pattern: /PANIC: / };
}
