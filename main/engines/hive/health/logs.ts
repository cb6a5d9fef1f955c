import type { EngineLogs } from "../../api/logs";
import { hadoopLogs } from "../../shared/hadoop/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { createLocalTimeParser } from "../../shared/logs/log-time";
import type { hiveSettings } from "../settings";
import { hiveLogMarks } from "./log-marks";

/** The errors for which a daemon refuses requests or does not start. They appear in its log, and in its responses. */
export const knownErrors = [
  {
    code: "hive/log.impersonation",
    pattern: /User: \S+ is not allowed to impersonate|Unauthorized connection for super-user/,
  },
  { code: "hive/log.hdfs-safe-mode", pattern: /SafeModeException|Name node is in safe mode/ },
  {
    code: "hive/log.scratch-directory",
    pattern: /on HDFS should be writable|Permission denied: user=\S+ access=\w+, inode=/,
  },
  {
    code: "hive/log.hdfs-quota",
    pattern: /QuotaExceededException|MaxDirectoryItemsExceededException|The (?:NameSpace|DiskSpace) quota /,
  },
  {
    code: "hive/log.hdfs-unreachable",
    pattern: /Call From \S+ to \S+ failed on (?:connection|socket timeout) exception|is not supported in state standby/,
  },
  {
    code: "hive/log.database-login",
    pattern:
      /Access denied for user |Your password has expired|password authentication failed for user|no pg_hba\.conf entry|is not allowed to connect to this/,
  },
  {
    code: "hive/log.database-full",
    pattern: /Too many connections|too many clients already|remaining connection slots are reserved/,
  },
  {
    code: "hive/log.database-read-only",
    pattern: /running with the --(?:super-)?read-only option|in a read-only transaction/,
  },
  {
    code: "hive/log.no-driver",
    pattern:
      /was not found in the CLASSPATH|No suitable driver|Failed to load driver class|Failed to get driver instance/,
  },
  {
    code: "hive/log.schema",
    pattern:
      /Version information not found in metastore|Required table missing|Hive Schema version \S+ does not match|Unknown database '|database "\S+" does not exist|Table '[^']+' doesn't exist/,
  },
  {
    code: "hive/log.local-scratch",
    pattern: /Failed to create directory \S+ on fs file:|Unable to create (?:log|scratch) directory/,
  },
  { code: "hive/log.notifications", pattern: /Internal error processing get_current_notificationEventId/ },
  { code: "hive/log.no-tez", pattern: /(?:NoClassDefFoundError|ClassNotFoundException): org.apache.tez/ },
  { code: "hive/log.derby-locked", pattern: /Another instance of Derby may have already booted/ },
  { code: "hive/log.jar-conflict", pattern: /NoSuchMethodError: .{0,40}com\.google\.common/ },
  {
    code: "hive/log.too-new-java",
    pattern: /AppClassLoader cannot be cast to (?:class )?java\.net\.URLClassLoader|InaccessibleObjectException/,
  },
  {
    code: "hive/log.database-unreachable",
    pattern:
      /Communications link failure|Connection to \S+ refused\. Check that|The connection attempt failed|Socket fail to connect to/,
  },
  { code: "hive/log.no-metastore", pattern: /Could not connect to meta store using any of the URIs/ },
] as const;

export const hiveLogs: EngineLogs<typeof hiveSettings> = {
  ...hadoopLogs,
  // `2026-12-30T13:05:11,747  INFO [main] …`, with a space for the T before Hive 2.
  parseTime: createLocalTimeParser(/^(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d),(\d{3})/),
  clientErrors:
    /SemanticException|ParseException|NoSuchObjectException|AlreadyExistsException|InvalidTableException|HiveAccessControlException|Error validating the login|TSaslTransportException|Socket is closed by peer/,
  clientText: /(?:Compiling|Executing|Parsing) command|(?:Semantic|Parse|HiveSQL|Hive)Exception|FAILED: /,
  marks: hiveLogMarks,
  patterns: [
    ...knownErrors.map((one) => ({ ...one, level: "critical" as const })),
    { code: "hive/log.pause", level: "degraded", pattern: /pause of approximately \d{5,}ms/ },
    { code: "hive/log.started", level: "ok", pattern: /Starting HiveServer2$|Started the new metaserver on port/ },
    ...createStartFailurePatterns("hive", {
      configuration:
        /[Ee]rror parsing conf|WstxParsingException|Relative path in absolute URI: \$\{system:|Invalid value\.\. expects/,
    }),
  ],
};
