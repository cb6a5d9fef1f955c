import type { BackupTool } from "../../../../contract/model/backups";
import type { BackupReader } from "../listing";
import { barmanReader } from "./barman";
import { dumpReader, etcdSnapshotReader, hdfsImageReader, redisSnapshotReader } from "./files";
import { innodbReader } from "./innodb";
import { medusaReader } from "./medusa";
import { pgBackRestReader } from "./pgbackrest";
import { walArchiveReader } from "./wal-archive";
import { walGReader } from "./wal-g";

/** The tool whose backups the cluster lists itself, through its engine's `BackupCatalogue`. The others have a script. */
export const catalogueTool = "snapshot-repository";

export function getLocationPattern(tool: BackupTool): RegExp {
  return tool === catalogueTool ? /^[^\s_,*/][^\s,*/]*$/ : backupReaders[tool].locationPattern;
}

export const backupReaders: Readonly<Record<Exclude<BackupTool, typeof catalogueTool>, BackupReader>> = {
  pgbackrest: pgBackRestReader,
  barman: barmanReader,
  "wal-g": walGReader,
  "wal-archive": walArchiveReader,
  "mariadb-backup": innodbReader,
  xtrabackup: innodbReader,
  dump: dumpReader,
  "redis-snapshot": redisSnapshotReader,
  "etcd-snapshot": etcdSnapshotReader,
  medusa: medusaReader,
  "hdfs-image": hdfsImageReader,
};
