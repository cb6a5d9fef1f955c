import type { Backup, BackupTool } from "../../../contract/model/backups";
import type { MysqlLogin, PostgresLogin, Probe } from "../../remote/probe/probe";
import type { EngineRebuild } from "./rebuild";

/** How a backup's position relates to the cluster. With `log-purged`, the backup is sound but cannot be rolled forward. */
export type BackupPositionVerdict = "in-history" | "log-purged" | "diverged" | "foreign";

/** What backups are compared with. Whatever the last poll could not establish is absent. */
export interface BackupReference {
  /** The host of the only server that accepts writes. */
  readonly leaderNode?: string | undefined;
  /** A PostgreSQL server that responds, preferably the primary. */
  readonly postgres?: { readonly node: string; readonly login: PostgresLogin } | undefined;
  readonly mysql?: { readonly node: string; readonly login: MysqlLogin } | undefined;
  /** By host, where a server keeps binary logs that have all of the cluster's transactions. */
  readonly binaryLogDirectories?: Readonly<Record<string, string>>;
  /** The GTIDs that the only writable server has committed. */
  readonly leaderPosition?: string | undefined;
  /** True if a server is known to have its log from this position on. */
  readonly keepsLogAfter?: (position: string) => boolean;
  /** Judges a GTID set, revision or transaction ID. */
  readonly judgePosition?: ((position: string) => BackupPositionVerdict) | undefined;
  readonly catalogue?: BackupCatalogue | undefined;
  /** The parts that a backup may leave out, or how to ask for them. */
  readonly parts?:
    | readonly BackupPart[]
    | { readonly node: string; readonly probe: Probe<readonly BackupPart[]> }
    | undefined;
}

/** A database, index or shard with users' data. */
export interface BackupPart {
  readonly name: string;
  readonly createdAt?: number;
  /** True if nothing has ever been written to it. */
  readonly isEmpty?: boolean;
}

/** How to ask a cluster that keeps the list of its own backups. */
export interface BackupCatalogue {
  /** The host of a server that responds. */
  readonly node: string;
  readonly listLocations: Probe<readonly string[]>;
  /** `dataAt` is the time of a backup's data. */
  listBackups(
    location: string,
  ): Probe<readonly (Backup & { readonly dataAt: number; readonly holds: readonly string[] })[]>;
}

export type SqlDialect = "postgres" | "mysql";

export interface EngineBackups<S> {
  /** Which kind of server a backup is restored into. */
  readonly dialect?: SqlDialect;
  readonly tools: readonly BackupTool[];
  describe?(snapshot: S): BackupReference;
  readonly rebuild?: EngineRebuild<S>;
}

export const postgresBackupTools: readonly BackupTool[] = ["pgbackrest", "barman", "wal-g", "wal-archive", "dump"];

/** For a position that only grows. A backup that is ahead is another cluster's, or dates from before a restore. */
export function compareBackupsWithCounter(current: number | undefined): BackupReference {
  return current === undefined
    ? {}
    : { judgePosition: (position) => (Number(position) > current ? "foreign" : "in-history") };
}
