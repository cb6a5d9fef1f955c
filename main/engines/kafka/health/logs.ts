import type { EngineLogs } from "../../api/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { listServiceLogSources } from "../../shared/control/logs";
import { createLocalTimeParser } from "../../shared/logs/log-time";

import type { kafkaSettings } from "../settings";
import { kafkaLogMarks } from "./log-marks";

/**
 * Kafka's log sources and patterns. Timestamps are in the host's local time, without a time zone:
 * ```
 * [2026-12-17 09:14:02,118] INFO [Partition orders-0 broker=1] Shrinking ISR from 1,2,3 to 1,2. … (kafka.cluster.Partition)
 * ```
 */
export const kafkaLogs: EngineLogs<typeof kafkaSettings> = {
  sources: ({ settings }) => {
    // With Kafka's default logging configuration, a controller logs the fencing of brokers to controller.log.
    const controllerLog = settings.isBroker ? "" : settings.logFile.replace(/[^/]+$/, "controller.log");
    return [
      ...(controllerLog === "" ? [] : [{ kind: "file", path: controllerLog } as const]),
      ...(settings.logFile === "" ? [] : [{ kind: "file", path: settings.logFile } as const]),
      ...listServiceLogSources(settings.control),
    ];
  },
  parseTime: createLocalTimeParser(/\[(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d),(\d{3})\]/),
  clientErrors:
    /RecordTooLargeException|InvalidRecordException|InvalidProducerEpochException|ProducerFencedException|OutOfOrderSequenceException|UnknownProducerIdException|InvalidRequestException|Failed authentication with /,
  clientText: null,
  marks: kafkaLogMarks,
  patterns: [
    {
      code: "kafka/log.all-directories-failed",
      level: "critical",
      pattern: /Shutdown broker because (?:all log dirs in|none of the specified log dirs)/,
    },
    {
      code: "kafka/log.offsets-topic",
      failsRequests: true,
      level: "degraded",
      pattern:
        /does not meet the required replication factor .{1,20} for the offsets topic|creation failed for __consumer_offsets with error .INVALID_REPLICATION_FACTOR/,
    },
    { code: "kafka/log.login-refused", level: "watch", pattern: /Failed authentication with / },
    {
      code: "kafka/log.stale-isr",
      level: "degraded",
      pattern: /Cached zkVersion .{1,20} not equal to that in zookeeper/,
    },
    {
      code: "kafka/log.cluster-id-mismatch",
      level: "critical",
      pattern: /InconsistentClusterIdException|Invalid cluster\.id in|INCONSISTENT_CLUSTER_ID/,
    },
    {
      code: "kafka/log.id-mismatch",
      level: "critical",
      pattern: /Inconsistent(?:Broker|Node)IdException|Stored node id \d+ doesn't match/,
    },
    { code: "kafka/log.port-in-use", level: "critical", pattern: /Socket server failed to bind/ },
    { code: "kafka/log.no-zookeeper", level: "critical", pattern: /ZooKeeperClientTimeoutException/ },
    { code: "kafka/log.no-controller", level: "critical", pattern: /unable to register with the controller quorum/ },
    { code: "kafka/log.foreign-directory", level: "critical", pattern: /is not in the form of topic-partition/ },
    { code: "kafka/log.map-limit", level: "critical", pattern: /(?:IOException|OutOfMemoryError): Map failed/ },
    {
      code: "kafka/log.id-registered",
      level: "critical",
      pattern: /Error while creating ephemeral at \S{0,200}\/brokers\/ids\/\d+, node already exists/,
    },
    {
      code: "kafka/log.unformatted",
      level: "critical",
      pattern: /No `meta\.properties` found|No readable meta\.properties files found/,
    },
    {
      code: "kafka/log.cleaner-failed",
      keepsRunning: true,
      level: "degraded",
      pattern:
        /kafka-log-cleaner-thread-\d+\]:? (?:Error due to|Unexpected exception)|Uncaught exception in thread 'kafka-log-cleaner/,
    },
    { code: "kafka/log.directory-failed", level: "critical", pattern: /Stopping serving logs in dir|marked offline/ },
    { code: "kafka/log.broker-fenced", level: "watch", pattern: /Fencing broker \d+ at epoch/ },
    {
      code: "kafka/log.became-active",
      changesRole: true,
      level: "ok",
      noticesLoss: true,
      pattern: /Becoming the active controller at epoch/,
    },
    { code: "kafka/log.replica-left", level: "watch", pattern: /Shrinking ISR from/ },
    { code: "kafka/log.heartbeat", level: "watch", pattern: /Unable to send a heartbeat/ },
    { code: "kafka/log.unclean-stop", level: "watch", pattern: /since no clean shutdown file was found/ },
    ...createStartFailurePatterns("kafka", {
      configuration: /ConfigException|IllegalArgumentException: requirement failed/,
      locked: /Failed to acquire lock on file \.lock/,
    }),
  ],
};
