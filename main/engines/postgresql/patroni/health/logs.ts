import type { EngineLogs, LogSource } from "../../../api/logs";
import { createStartFailurePatterns } from "../../../shared/logs/log-patterns";
import { describePanic, listServerLogPatterns, postgresqlLogFaults } from "../../server/health/log-faults";
import { describeCollectedLog, isRedirected } from "../../server/health/log-sources";
import { parseServerLogTime } from "../../server/health/log-time";
import { postgresqlStartFailures } from "../../server/health/start-failures";
import { mapPathToHost } from "../../../shared/control/container";
import { listServiceLogSources } from "../../../shared/control/logs";
import { createLocalTimeParser } from "../../../shared/logs/log-time";
import { parseServiceControl } from "../../../shared/control/service-control";
import type { patroniSettings } from "../settings";
import { postgresqlLogMarks } from "../../server/health/log-marks";

const parsePatroniTime = createLocalTimeParser(/^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d),(\d{3})/);

/**
 * Patroni's log sources and patterns. Timestamps are in the host's local time with no zone; under systemd the journal
 * supplies the time. Example:
 * `2026-11-24 12:07:13,204 INFO: demoted self because DCS is not accessible and I was a leader`
 */
export const patroniLogs: EngineLogs<typeof patroniSettings> = {
  sources: ({ settings }) => {
    const toHostPath = (path: string): string | null =>
      path === "" ? null : mapPathToHost(parseServiceControl(settings.control), path);
    const [file, directory] = [toHostPath(settings.logFile), toHostPath(settings.dataDirectory)];
    const output = listServiceLogSources(settings.control);
    // PostgreSQL writes to Patroni's output, unless its logging collector is on.
    const collected = directory === null ? [] : [describeCollectedLog(directory)];
    const [own, additional]: readonly [readonly LogSource[], readonly LogSource[]] =
      file === null ? [output, collected] : [[{ kind: "file", path: file }], [...collected, ...output]];
    return [...own, ...additional.map((source) => ({ ...source, isAdditional: true }) as const)];
  },
  isRedirected,
  parseTime: (line) => parsePatroniTime(line) ?? parseServerLogTime(line),
  ...postgresqlLogFaults,
  marks: postgresqlLogMarks,
  patterns: [
    {
      code: "patroni/log.store-lost",
      level: "critical",
      pattern: /DCS is not accessible|Error communicating with DCS/,
    },
    {
      code: "patroni/log.demoting",
      changesRole: true,
      level: "degraded",
      pattern: /Demoting self|demoted self|Lost lock while starting up/,
    },
    { code: "patroni/log.primary-crashed", level: "degraded", pattern: /(Primary|Leader) crashed\. Failing over/ },
    {
      code: "patroni/log.rewind-failed",
      level: "degraded",
      // Patroni 3.0 and earlier spell it "healty".
      pattern: /Failed to rewind from health?y (?:primary|master)|Can not run pg_rewind/i,
    },
    {
      code: "patroni/log.diverged",
      level: "degraded",
      pattern:
        /forked off current database system timeline|does not contain minimum recovery point|is not in this server's history/,
    },
    { code: "patroni/log.rewind", level: "watch", pattern: /running pg_rewind from|pg_rewind exit code=/ },
    {
      code: "patroni/log.watchdog",
      level: "degraded",
      pattern: /watchdog could not be activated|Could not activate .{0,40}watchdog/i,
    },
    { code: "patroni/log.too-far-behind", level: "watch", pattern: /Member .{1,80} exceeds maximum replication lag/ },
    {
      code: "patroni/log.strict-waits",
      level: "critical",
      pattern: /No standbys available!|No active replication connections and synchronous_mode_strict is requested/,
    },
    ...listServerLogPatterns("patroni"),
    { code: "patroni/log.slow-loop", level: "watch", pattern: /Loop time exceeded, rescheduling immediately/ },
    { code: "patroni/log.reinitialize", level: "watch", pattern: /Removing data directory|trying to bootstrap from/ },
    { code: "patroni/log.failover-request", level: "watch", pattern: /received (?:failover|switchover) request/ },
    {
      code: "patroni/log.promoted",
      changesRole: true,
      level: "ok",
      noticesLoss: true,
      pattern: /promoted self to leader/,
    },
    { code: "patroni/log.system-id", level: "critical", pattern: /system ID mismatch/ },
    { code: "patroni/log.cannot-load", level: "critical", pattern: postgresqlStartFailures.damaged },
    {
      code: "patroni/log.bad-configuration",
      level: "critical",
      pattern:
        /Can not find suitable configuration of distributed configuration store|yaml\.(?:scanner|parser)\.\w+Error/,
    },
    ...createStartFailurePatterns("patroni", {
      configuration: postgresqlStartFailures.configuration,
      locked: postgresqlStartFailures.locked,
    }),
    describePanic("patroni"),
  ],
};
