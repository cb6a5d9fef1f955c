import type { EngineLogs } from "../../api/logs";
import { listServiceLogSources } from "../../shared/control/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import type { searchSettings } from "../settings";
import { searchLogMarks } from "./log-marks";

export const searchLogs: EngineLogs<typeof searchSettings> = {
  sources: ({ settings: { logFile, control } }) => [
    ...(logFile === "" ? [] : [{ kind: "file", path: logFile } as const]),
    ...listServiceLogSources(control),
  ],
  // `[2026-12-30T15:31:43,571][INFO ][o.e.n.Node] …`, or in a container `{"@timestamp":"2026-12-30T07:31:43.571Z",…`.
  parseTime: (line) => {
    const [, time, fraction, zone = ""] =
      /^(?:\[|\{.{0,40}timestamp": ?")(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)[.,](\d{3})(Z|[+-]\d\d:?\d\d)?/.exec(line) ?? [];
    return time === undefined ? null : `${time}.${fraction}${zone}`;
  },
  clientErrors:
    /(?:Mapper|Document|\.)ParsingException|QueryShardException|VersionConflictEngineException|IndexNotFoundException|Authentication to realm|received plaintext http traffic/,
  clientText:
    /ParsingException|(?:QueryShard|VersionConflictEngine|Script)Exception|\.suppressed|[Ff]ailed to execute (?:bulk|\[)/,
  marks: searchLogMarks,
  patterns: [
    { code: "elasticsearch/log.map-count", level: "critical", pattern: /vm\.max_map_count \[\d+\] is too low/ },
    {
      code: "elasticsearch/log.memory-lock",
      level: "critical",
      pattern: /memory locking requested .{0,60} not locked/,
    },
    {
      code: "elasticsearch/log.bootstrap-check",
      level: "critical",
      pattern: /bootstrap check failure \[|^\[\d+\]: [a-zA-Z]/,
    },
    { code: "elasticsearch/log.as-root", level: "critical", pattern: /can not run \w+ as root/ },
    { code: "elasticsearch/log.plugin-version", level: "critical", pattern: /Plugin \[[^\]]+\] was built for / },
    {
      code: "elasticsearch/log.data-version",
      level: "critical",
      pattern: /cannot (?:downgrade|upgrade) a node from version/,
    },
    {
      code: "elasticsearch/log.cannot-load",
      level: "critical",
      pattern: /CorruptStateException|failed to load metadata/,
    },
    {
      code: "elasticsearch/log.other-cluster",
      level: "degraded",
      pattern: /different cluster uuid|previously joined a cluster with UUID/,
    },
    {
      code: "elasticsearch/log.tls-failed",
      level: "degraded",
      pattern: /failed to establish trust with|did not trust this server's certificate|SSLHandshakeException/,
    },
    {
      code: "elasticsearch/log.no-master",
      level: "degraded",
      pattern: /(?:master|manager) not discovered (?:or elected )?yet/,
    },
    {
      code: "elasticsearch/log.flood-stage",
      level: "degraded",
      pattern: /flood stage disk watermark \[[^\]]*\] exceeded/,
    },
    { code: "elasticsearch/log.breaker", level: "degraded", pattern: /Data too large, data for / },
    {
      code: "elasticsearch/log.shard-failed",
      level: "degraded",
      pattern: /marking and sending shard failed|failing shard /,
    },
    {
      code: "elasticsearch/log.long-collection",
      level: "watch",
      pattern: /\[WARN \].{0,200}\[gc\]\[\d+\] overhead, spent/,
    },
    {
      code: "elasticsearch/log.leader-lost",
      level: "watch",
      noticesLoss: true,
      pattern: /(?:master|manager) node \[.{0,600}(?:failed|disconnected), restarting discovery/,
    },
    { code: "elasticsearch/log.node-left", level: "watch", pattern: /\bnode-left(?:\[|: )/ },
    {
      code: "elasticsearch/log.promoted",
      changesRole: true,
      level: "ok",
      pattern: /elected-as-(?:master|cluster-manager)/,
    },
    ...createStartFailurePatterns("elasticsearch", {
      configuration:
        /unknown (?:secure )?setting \[|Failed to load settings from|Duplicate field '|[Ff]ailed to parse (?:value|setting) \[/,
      locked: /failed to obtain node locks/,
    }),
  ],
};
