import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { restoreTestsSchema } from "./restore";

export const backupTools = [
  "pgbackrest",
  "barman",
  "wal-g",
  "wal-archive",
  "mariadb-backup",
  "xtrabackup",
  "dump",
  "redis-snapshot",
  "etcd-snapshot",
  "snapshot-repository",
  "medusa",
  "hdfs-image",
] as const;
const backupToolSchema = z.enum(backupTools);
export type BackupTool = z.infer<typeof backupToolSchema>;

export const defaultBackupIntervalMs = 86_400_000;
export const maxBackupIntervalDays = 366;

const lineSchema = z
  .string()
  .max(1024)
  .regex(/^\P{Cc}*$/u);

/** Where backups are kept, and how often a new one is expected. */
export const backupSourceSettingsSchema = z.object({
  tool: backupToolSchema,
  /** The host on which to read. It need not belong to the cluster. */
  node: lineSchema.min(1),
  /** A stanza, server name, path or file pattern; the message `backup/location.<tool>` says which. */
  location: lineSchema,
  /** The OS account that reads. Empty for the SSH account. */
  account: lineSchema,
  everyMs: z
    .number()
    .min(60_000)
    .max(maxBackupIntervalDays * 86_400_000),
  /** For pgBackRest and Barman, a configuration file other than the default. */
  configFile: lineSchema.optional(),
  /** For a plain WAL archive, the pattern of the directories that pg_basebackup wrote. */
  baseBackups: lineSchema.optional(),
  /** For MySQL and MariaDB, a directory with copies of the binary logs. Only a restore reads it. */
  binaryLogs: lineSchema.optional(),
});
export type BackupSourceSettings = z.infer<typeof backupSourceSettingsSchema>;

/** A source that the user has confirmed. Its name is unique within the cluster. */
export const backupSourceSchema = backupSourceSettingsSchema.extend({ name: z.string() });
export type BackupSource = z.infer<typeof backupSourceSchema>;

export const backupDiscoverySchema = z.object({
  /** A candidate's location is empty if it could not be worked out. */
  candidates: z.array(z.object({ source: backupSourceSettingsSchema, foundIn: z.array(z.string()) })),
  problems: z.array(messageSchema),
});
export type BackupDiscovery = z.infer<typeof backupDiscoverySchema>;

const backupSchema = z.object({
  label: z.string(),
  /** When the backup ended, or was last written to. */
  at: z.number(),
  /** The time of its data, if that is known to be earlier, as a dump has the data of its start. */
  dataAt: z.number().optional(),
  /**
   * `usable` passed every check for its tool, and `unverified` could not be checked. `broken` lacks an earlier backup or
   * the log that it needs. `foreign` is another cluster's, and `diverged` holds writes that this cluster's history lacks.
   */
  state: z.enum(["usable", "unverified", "running", "failed", "truncated", "broken", "foreign", "diverged"]),
  sizeBytes: z.number().nullable(),
  isIncremental: z.boolean(),
  /** The tool's error, or the name of what is missing. */
  detail: z.string(),
  /** The place in the cluster's log from which a restore continues, such as a GTID set. */
  position: z.string().optional(),
  /** The label of the backup that an increment builds on. */
  parent: z.string().optional(),
  /** What a dump holds, if it says so. */
  databases: z.array(z.string()).optional(),
  /** The backup's own WAL, the end of the unbroken archive after it, and the file that is missing there. */
  wal: z
    .object({
      timeline: z.number(),
      startBytes: z.number(),
      endBytes: z.number(),
      reachedBytes: z.number(),
      missing: z.string().nullable(),
    })
    .optional(),
  /** How far the log after it reaches: that archive, or for MySQL and MariaDB a server's own binary logs. */
  replaysUntil: z.number().optional(),
});
export type Backup = z.infer<typeof backupSchema>;

/** What the last successful reading of a source showed. */
export const backupReadingSchema = z.object({
  readAt: z.number(),
  /** Newest first, including failed attempts. */
  backups: z.array(backupSchema),
  /** The latest time that a usable backup and an unbroken log after it reach. */
  recoveryPointAt: z.number().nullable(),
  /** The first part of the log that is missing after the newest usable backup. */
  missingLog: z.string().nullable(),
  /** A timeline in the archive that is later than the primary's. */
  strayTimeline: z.number().nullable(),
  /** What PostgreSQL last reported. It is kept through an outage, when a restore needs it most. */
  server: z.object({ timeline: z.number(), segmentBytes: z.number(), version: z.number().optional() }).optional(),
  /** The timeline along which the archive was judged, and which a restore therefore follows. */
  lastTimeline: z.number().optional(),
  /** Barman's directories of base backups, and of stored, incoming and streamed WAL. */
  directories: z.array(z.string()).optional(),
  /** The replication slot through which Barman streams WAL. */
  slot: z.string().optional(),
  /** Null if it is not known where the backups or the data are stored. */
  sharesDataDisk: z.boolean().nullable(),
  scheduledOn: z.array(z.string()),
  /** The primary's host, if it has no job and no backup has succeeded since it took over. */
  unscheduledLeader: z.string().nullable(),
  /** Absent if the recent backups hold the whole cluster by their nature. Null if their content is not known. */
  coverage: z
    .object({
      /** The databases, indices or shards that no recent backup is known to hold. */
      missing: z.array(z.string()),
      /** How many backups of the last run hold one of them, without saying which. */
      unnamedCount: z.number(),
    })
    .nullish(),
});
export type BackupReading = z.infer<typeof backupReadingSchema>;

export const backupStatusSchema = z.object({
  source: backupSourceSchema,
  reading: backupReadingSchema.nullable(),
  /** Why the latest attempt to read the source failed. `reading` is then an earlier one. */
  problem: messageSchema.nullable(),
  evidence: z.string().nullable(),
  /** Absent if no restore test was ever run or scheduled. */
  tests: restoreTestsSchema.optional(),
});
export type BackupStatus = z.infer<typeof backupStatusSchema>;

export const clusterBackupsSchema = z.object({
  /** The tools that apply to the cluster's engine. */
  tools: z.array(backupToolSchema),
  sources: z.array(backupStatusSchema),
});
export type ClusterBackups = z.infer<typeof clusterBackupsSchema>;

/** The newest successful backup of a cluster, or the reason why there is none to show. */
export const lastBackupSchema = z.union([
  z.object({ state: z.enum(["usable", "unverified", "out-of-reach"]), atMs: z.number() }),
  z.object({ state: z.enum(["none", "unread", "no-source", "not-tracked", "not-needed"]) }),
]);
export type LastBackup = z.infer<typeof lastBackupSchema>;
