import type { EngineLogs } from "../../../api/logs";
import { createStartFailurePatterns } from "../../../shared/logs/log-patterns";
import { describePanic, listServerLogPatterns, postgresqlLogFaults } from "../../server/health/log-faults";
import { describeCollectedLog, isRedirected } from "../../server/health/log-sources";
import { parseServerLogTime } from "../../server/health/log-time";
import { postgresqlStartFailures } from "../../server/health/start-failures";
import { listServiceLogSources } from "../../../shared/control/logs";
import { type postgresqlSettings } from "../settings";
import { findHostDataDirectory, translateContainerPathToHost } from "../reading/tools";
import { postgresqlLogMarks } from "../../server/health/log-marks";

/** Log sources and patterns for PostgreSQL 15 to 18. In a language other than English, only the labels are recognized. */
export const postgresqlLogs: EngineLogs<typeof postgresqlSettings> = {
  sources: (memberConfig) => {
    const { logFile, control } = memberConfig.settings;
    const file = logFile === "" ? null : translateContainerPathToHost(memberConfig, logFile);
    return [
      describeCollectedLog(findHostDataDirectory(memberConfig)),
      ...(file === null ? [] : [{ kind: "file", path: file } as const]),
      ...listServiceLogSources(control),
    ];
  },
  isRedirected,
  parseTime: parseServerLogTime,
  ...postgresqlLogFaults,
  marks: postgresqlLogMarks,
  patterns: [
    { code: "postgresql/log.cannot-load", level: "critical", pattern: postgresqlStartFailures.damaged },
    ...listServerLogPatterns("postgresql"),
    { code: "postgresql/log.disk-full", level: "critical", pattern: /No space left on device/ },
    {
      code: "postgresql/log.diverged",
      level: "degraded",
      pattern: /forked off current database system timeline|is behind recovery timeline/,
    },
    {
      code: "postgresql/log.link-lost",
      level: "watch",
      noticesLoss: true,
      pattern: /could not receive data from WAL stream: (?!ERROR)|terminating walreceiver due to timeout/,
    },
    {
      code: "postgresql/log.promoted",
      changesRole: true,
      level: "ok",
      pattern: /received promote request|selected new timeline ID/,
    },
    { code: "postgresql/log.ready", level: "ok", pattern: /database system is ready to accept/ },
    {
      code: "postgresql/log.interrupted",
      level: "watch",
      pattern: /database system was (not properly shut down|interrupted)/,
    },
    ...createStartFailurePatterns("postgresql", {
      configuration: postgresqlStartFailures.configuration,
      locked: postgresqlStartFailures.locked,
    }),
    describePanic("postgresql"),
  ],
};
