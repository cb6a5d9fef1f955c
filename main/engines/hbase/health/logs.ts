import type { EngineLogs } from "../../api/logs";
import { hadoopLogs } from "../../shared/hadoop/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import { createLocalTimeParser } from "../../shared/logs/log-time";
import type { hbaseSettings } from "../settings";
import { hbaseLogMarks } from "./log-marks";

/** The errors that HDFS gives HBase. An exception's message names the file, and the NameNode where that matters. */
export const hdfsErrors = [
  { code: "hbase/log.hdfs-safe-mode", pattern: /SafeModeException|Waiting for dfs to exit safe mode/ },
  { code: "hbase/log.hdfs-quota", pattern: /QuotaExceededException\b.{0,200}quota/ },
  {
    code: "hbase/log.hdfs-no-datanode",
    pattern:
      /could only be (?:written|replicated) to \d+|All datanodes .{0,500} are bad|Failed to replace a bad datanode/,
  },
  { code: "hbase/log.hdfs-missing-block", pattern: /BlockMissingException|Could not obtain block/ },
  { code: "hbase/log.hdfs-denied", pattern: /Permission denied: user=|is not the owner of inode/ },
  {
    code: "hbase/log.hdfs-unreachable",
    pattern: /Call From \S+ to \S+ failed on (?:connection|socket timeout) exception|is not supported in state standby/,
  },
] as const;

/** The other reasons for which a daemon gives up. */
export const abortReasons = [
  { code: "hbase/log.clock-skew", pattern: /ClockOutOfSyncException/ },
  { code: "hbase/log.coprocessor", pattern: /The coprocessor \S+ threw|Failed to load coprocessor/ },
  { code: "hbase/log.corrupt-file", pattern: /CorruptHFileException/ },
  {
    code: "hbase/log.codec",
    pattern: /Compression algorithm '\w+' previously failed|Compression codec \w+ not supported/,
  },
  {
    code: "hbase/log.class-missing",
    pattern: /ClassNotFoundException: Class \S+ not found|Unable to find org\.\S+Codec/,
  },
  { code: "hbase/log.no-version-file", pattern: /file layout needs to be upgraded/ },
  {
    code: "hbase/log.declared-dead",
    pattern: /YouAreDeadException|received expired from ZooKeeper|KeeperErrorCode = Session expired/,
  },
  { code: "hbase/log.zookeeper", pattern: /KeeperErrorCode = ConnectionLoss|ZooKeeper \w+ failed after \d+ attempts/ },
] as const;

export const longPausePattern = /pause of approximately (?<pauseMs>\d{5,})ms/;

export const hbaseLogs: EngineLogs<typeof hbaseSettings> = {
  ...hadoopLogs,
  // `2026-12-30 13:05:11,747 WARN  [JvmPauseMonitor] …`, with a T after the date since 2.5.
  parseTime: createLocalTimeParser(/^(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d),(\d{3})/),
  clientErrors:
    /AccessDeniedException: Insufficient|TableNotFoundException|NoSuchColumnFamilyException|UnknownScannerException|OutOfOrderScannerNextException|RowTooBigException|\((?:response|operation)Too(?:Slow|Large)\)/,
  marks: hbaseLogMarks,
  patterns: [
    ...[...hdfsErrors, ...abortReasons].map((one) => ({ ...one, level: "critical" as const })),
    {
      code: "hbase/log.meta-offline",
      level: "critical",
      keepsRunning: true,
      pattern: /hbase:(?:meta|namespace)\S* is NOT online/,
    },
    { code: "hbase/log.pause", level: "degraded", pattern: longPausePattern },
    {
      code: "hbase/log.region-busy",
      level: "degraded",
      pattern: /Over memstore limit|Blocking updates|has too many store files/,
    },
    { code: "hbase/log.stuck", level: "degraded", pattern: /STUCK Region-In-Transition/ },
    { code: "hbase/log.server-expired", level: "watch", pattern: /RegionServer ephemeral node deleted/ },
    {
      code: "hbase/log.became-active",
      changesRole: true,
      level: "watch",
      noticesLoss: true,
      pattern: /Registered as active master/,
    },
    ...createStartFailurePatterns("hbase", {
      configuration:
        /[Ee]rror parsing conf|allocation for MemStore and BlockCache|heap memory allocation is invalid|Wrong FS: |No FileSystem for scheme/,
    }),
  ],
};
