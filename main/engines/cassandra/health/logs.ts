import type { EngineLogs } from "../../api/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { listServiceLogSources } from "../../shared/control/logs";
import { createLocalTimeParser } from "../../shared/logs/log-time";

import type { cassandraSettings } from "../settings";
import { cassandraLogMarks } from "./log-marks";

/**
 * Cassandra's log sources and patterns. Timestamps are in the host's local time, without a time zone:
 * ```
 * INFO [GossipTasks:1] 2026-12-17T16:47:41,748 Gossiper.java:1352 - InetAddress /10.0.0.33:7000 is now DOWN
 * ```
 */
export const cassandraLogs: EngineLogs<typeof cassandraSettings> = {
  sources: ({ settings: { logDirectory, control } }) => [
    ...(logDirectory === "" ? [] : [{ kind: "file", path: `${logDirectory}/system.log` } as const]),
    ...listServiceLogSources(control),
  ],
  parseTime: createLocalTimeParser(/(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)[,.](\d{3})/),
  clientErrors:
    /InvalidRequestException|SyntaxException|UnauthorizedException|AuthenticationException|ProtocolException|Batch for .{1,500} is of size/,
  marks: cassandraLogMarks,
  patterns: [
    {
      code: "cassandra/log.commit-log-damaged",
      level: "critical",
      pattern: /Exiting due to error while processing commit log|CommitLog(?:Read|Replay)Exception/,
    },
    {
      code: "cassandra/log.file-denied",
      level: "critical",
      pattern: /Insufficient permissions on directory|Has no permission to create directory/,
    },
    {
      code: "cassandra/log.port-in-use",
      level: "critical",
      pattern: /is in use by another process|Port already in use: |Failed to bind port \d/,
    },
    {
      code: "cassandra/log.no-seeds",
      level: "critical",
      pattern: /Unable to gossip with any (?:seeds|peers)(?! but continuing)/,
    },
    {
      code: "cassandra/log.address-taken",
      level: "critical",
      pattern: /A node with address \S+ already exists, cancelling join/,
    },
    {
      code: "cassandra/log.start-refused",
      level: "critical",
      pattern:
        /Exception encountered during startup|Saved cluster name .{1,200} != configured name|Cannot start node if snitch's/,
    },
    { code: "cassandra/log.disk-full", level: "critical", pattern: /No space left on device|Insufficient disk space/ },
    {
      code: "cassandra/log.data-damaged",
      level: "critical",
      pattern: /CorruptSSTableException/,
    },
    {
      code: "cassandra/log.disk-failed",
      level: "critical",
      pattern: /FS(?:Write|Read)Error|JVM state determined to be unstable|Stopping transports as disk/,
    },
    { code: "cassandra/log.node-down", level: "watch", pattern: /is now DOWN/ },
    { code: "cassandra/log.node-up", level: "ok", pattern: /is now UP/ },
    { code: "cassandra/log.long-pause", level: "degraded", pattern: /Not marking nodes down due to local pause of/ },
    { code: "cassandra/log.collection", level: "watch", pattern: /GCInspector.* GC in \d{4,}ms/ },
    {
      code: "cassandra/log.messages-dropped",
      level: "degraded",
      pattern: /\w+ messages were dropped in last \d+ ms/,
    },
    {
      code: "cassandra/log.tombstones",
      level: "degraded",
      pattern: /live rows and \d+ tombstone cells|TombstoneOverwhelmingException/,
    },
    {
      code: "cassandra/log.schema",
      level: "watch",
      pattern: /Schema (?:version )?mismatch|UnknownTableException|INCOMPATIBLE_SCHEMA/i,
    },
    {
      code: "cassandra/log.repair-failed",
      level: "degraded",
      pattern: /Repair (?:session|command) .* (?:failed|error)/i,
    },
    ...createStartFailurePatterns("cassandra", { configuration: /ConfigurationException|Invalid yaml/ }),
  ],
};
