// Decides which backups a copy is made of, on which hosts it could run, and with which settings.
import { createMessage } from "../../../contract/i18n/message";
import { getBackupSeries, isSuccessfulBackup } from "../../../contract/logic/backups";
import { hasIncrementFiles } from "../../../contract/logic/restore";
import type { Backup } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import type { KnownSource } from "./deps";
import type { ProgramSettings } from "./program";

/** Lists, newest first, the backups that a restore can start from. */
export function listRestorable({ source, reading }: KnownSource, untilMs = Infinity): readonly Backup[] {
  if (source.tool === "wal-archive" && !source.baseBackups) return [];
  return reading.backups.filter((one) => isSuccessfulBackup(one) && one.at <= untilMs && one.databases?.length !== 0);
}

/** A test is of the newest backup. If that is known to be incomplete, an older one must not pass in its place. */
export function includeDefectiveBackup(known: KnownSource): KnownSource {
  const { reading } = known;
  const newest = reading.backups.find(({ state }) => state !== "running" && state !== "failed");
  if (newest?.state !== "truncated" && newest?.state !== "broken") return known;
  const backups = reading.backups.map((one): Backup => (one === newest ? { ...one, state: "unverified" } : one));
  return {
    ...known,
    reading: { ...reading, backups },
    defect: createMessage("restore/defective", { label: newest.label }),
  };
}

/** Lists what is restored together with `backup`, in order: its parents, or the other files of the same run. */
export function listBackupSet(known: KnownSource, backup: Backup): readonly Backup[] {
  const { source, reading } = known;
  if (hasIncrementFiles(source)) {
    const parent = reading.backups.find(({ label }) => label === backup.parent);
    return [...(parent === undefined ? [] : listBackupSet(known, parent)), backup];
  }
  const sameRun = listRestorable(known, backup.at).filter(({ at }) => backup.at - at < source.everyMs / 2);
  if (source.tool === "redis-snapshot") {
    const { parts } = known.reference;
    return sameRun.slice(0, Math.max(1, parts === undefined || "probe" in parts ? 0 : parts.length));
  }
  if (source.tool !== "dump") return [backup];
  const overlaps = (one: Backup, other: Backup): boolean =>
    one.databases && other.databases
      ? one.databases.some((name) => other.databases?.includes(name))
      : getBackupSeries(one, source) === getBackupSeries(other, source);
  return sameRun.filter((one, index) => !sameRun.slice(0, index).some((newer) => overlaps(newer, one)));
}

/** A host outside the cluster comes first, and the primary's last. A MySQL dump's position may hold only on its own host. */
export function listCandidateHosts({ cluster, source, reference, dialect }: KnownSource): readonly string[] {
  const nodes = [...new Set([source.node, ...cluster.members.map(({ node }) => node)])];
  if (dialect === "mysql" && source.tool === "dump") return nodes;
  return nodes.toSorted((one, other) => Number(one === reference.leaderNode) - Number(other === reference.leaderNode));
}

/** A plain dump of PostgreSQL does not name its database. */
export function nameDumpDatabase({ databases }: Backup, index: number): string {
  return databases?.[0] ?? (index === 0 ? "restored" : `restored_${index + 1}`);
}

export interface Placement {
  readonly node: string;
  readonly directory: string;
  readonly isTest: boolean;
  readonly isForRebuild?: boolean;
  /** Every saved cluster, because their data on the host is hidden from the copy too. */
  readonly fleet: readonly Cluster[];
}

function readSetting({ members }: Cluster, node: string, ...names: readonly string[]): string {
  const { settings = {} } = members.find((one) => one.node === node) ?? members[0] ?? {};
  return String(names.map((name) => settings[name]).find(Boolean) ?? "");
}

function isReadByRoot({ source: { account } }: KnownSource): boolean {
  return account === "" || account === "root";
}

/** A copy never runs as root. */
export function chooseAccount(known: KnownSource, node: string): string {
  const account = isReadByRoot(known) ? readSetting(known.cluster, node, "account") : known.source.account;
  return account === "" || account === "root" ? "nobody" : account;
}

/** A test reads a member's own log only if the source has no archive of it. */
export function findLiveLog({ cluster, source, reference, dialect }: KnownSource, { node, isTest }: Placement): string {
  if (dialect === "mysql") return isTest && source.binaryLogs ? "" : (reference.binaryLogDirectories?.[node] ?? "");
  const isMember = cluster.members.some((one) => one.node === node);
  return isMember && !isTest ? `${readSetting(cluster, node, "dataDirectory")}/pg_wal` : "";
}

/** Returns the file with which a MySQL replica logs in to its source. A test is of the backups alone. */
export function findReplicaFile({ cluster, reference, dialect }: KnownSource, { node, isTest }: Placement): string {
  const isReplica = cluster.members.some((one) => one.node === node) && node !== (reference.leaderNode ?? node);
  return dialect === "mysql" && isReplica && !isTest
    ? `${readSetting(cluster, node, "dataDirectory")}/master.info`
    : "";
}

/** Returns the settings for a restore of `backup` to the end of its log. */
export function buildSettings(known: KnownSource, placement: Placement, backup: Backup): ProgramSettings {
  const { cluster, source, reading, production } = known;
  const { node, directory, fleet } = placement;
  const set = listBackupSet(known, backup);
  const neighbours = fleet.flatMap(({ members }) => members.filter((one) => one.node === node));
  const timeline = reading.lastTimeline ?? reading.server?.timeline ?? 0;
  return {
    parent: directory,
    account: chooseAccount(known, node),
    reads_as_root: isReadByRoot(known) ? "yes" : "",
    programs: readSetting(cluster, node, "binDirectory", "baseDirectory", "programDirectory") || "/usr/bin",
    data_directories: neighbours.map(({ settings }) => String(settings["dataDirectory"] ?? "")).filter(Boolean),
    users: [readSetting(cluster, node, "user"), readSetting(cluster, node, "account")],
    location: source.location,
    config: source.configFile ?? "",
    directories: reading.directories ?? [],
    backups: set.map(({ label }) => label),
    databases: set.map(nameDumpDatabase),
    version: reading.server?.version ?? "",
    // The archive has no history file of a timeline that began before archiving did.
    timeline: timeline > (backup.wal?.timeline ?? 1) ? timeline : "current",
    live_log: findLiveLog(known, placement),
    archived_log: source.binaryLogs ?? "",
    replica_file: findReplicaFile(known, placement),
    is_source_host: node === source.node ? "yes" : "",
    follows_logs: "yes",
    is_for_rebuild: Number(placement.isForRebuild === true),
    server_options: production.serverOptions,
    collations: set.map(
      ({ databases }) => production.collations.get(databases?.[0] ?? "") ?? production.collations.get("") ?? "",
    ),
    zone_name: production.zone?.name ?? "",
    zone_rule: production.zone?.rule ?? "",
    ...{ lost_tables: [], lost_ids: [], lost_files: [], lost_databases: [], is_drop: 0, follows_cascades: "" },
    transaction: "",
    recovery_target: [],
    stop_gtid: "",
    from: "",
    until: "",
    table: "",
  };
}
