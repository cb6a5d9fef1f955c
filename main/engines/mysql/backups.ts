import type { BackupPart, BackupPositionVerdict, EngineBackups } from "../api/backups";
import { filterGtidsByServer, hasReachedGtids, subtractGtids, uniteGtids } from "./model/gtid";
import type { GtidState } from "./reading/server-state";
import { findSolePrimary, listRunningServers, type MysqlSnapshot, type RunningServer } from "./snapshot";
import { parseSqlRows } from "../../remote/probe/parse/rows";
import { createSqlProbe } from "./reading/sql-probe";
import { buildMysqlLogin, isInContainer } from "./settings";
import { mysqlRebuild } from "./recovery/from-backup";
import { getBinaryLogDirectory } from "./recovery/salvage/scan-log";
import { otherDatabasesSql } from "./reading/catalog";

/** Asking only for names opens no table. */
const databasesSql = `SELECT DISTINCT table_schema AS name FROM information_schema.tables
WHERE table_schema NOT IN ${otherDatabasesSql} AND table_schema <> 'mysql_innodb_cluster_metadata' ORDER BY 1`;

function parseDatabases(text: string): readonly BackupPart[] {
  return parseSqlRows("the databases", text).map((row) => ({ name: row.text("name") }));
}

export const mysqlBackups: EngineBackups<MysqlSnapshot> = {
  tools: ["mariadb-backup", "xtrabackup", "dump"],
  dialect: "mysql",
  rebuild: mysqlRebuild,
  describe: (snapshot) => {
    const states = listRunningServers(snapshot).map(describeLog);
    const primary = findSolePrimary(snapshot);
    // Without the writer, a sound backup can be ahead of every server that responds.
    const isHistoryKnown =
      (primary !== null || states.length === snapshot.servers.length) && states.some(({ history }) => history !== "");
    const asked = primary ?? listRunningServers(snapshot)[0];
    return {
      parts: asked && {
        node: asked.node,
        probe: createSqlProbe(asked.memberConfig.settings, [databasesSql], parseDatabases),
      },
      mysql: asked && { node: asked.node, login: buildMysqlLogin(asked.memberConfig.settings) },
      binaryLogDirectories: Object.fromEntries(
        listLoggingServers(snapshot).map((one) => [one.node, getBinaryLogDirectory(one)]),
      ),
      keepsLogAfter: (position) =>
        listLoggingServers(snapshot).length > 0 &&
        states.some(({ purged }) => purged !== null && hasReachedGtids(position, purged)),
      leaderNode: primary?.node,
      leaderPosition: listRunningServers(snapshot).find(({ member }) => member === primary?.member)?.memberState.state
        .gtids.executed,
      judgePosition: isHistoryKnown ? (position) => judgeGtids(states, position) : undefined,
    };
  },
};

/** A server that is down may have the only logs. Galera's members number their transactions independently. */
function listLoggingServers(snapshot: MysqlSnapshot): MysqlSnapshot["servers"] {
  const incomplete = listRunningServers(snapshot)
    .filter(
      ({ memberState: { kind, state } }) => !state.hasBinaryLog || (kind === "replica" && !state.logsReplicaUpdates),
    )
    .map(({ member }) => member);
  return snapshot.servers.filter(
    ({ member, memberConfig: { settings } }) =>
      !incomplete.includes(member) && settings.clustering === "" && !isInContainer(settings),
  );
}

/** A MariaDB replica that does not log what it applies cannot supply any of it. */
function describeLog({ memberState: { kind, state }, purgedGtids }: RunningServer): GtidState {
  const { gtids, hasBinaryLog, logsReplicaUpdates } = state;
  if (gtids.purged !== null) return gtids;
  if (kind === "replica" && !(hasBinaryLog && logsReplicaUpdates)) return { ...gtids, purged: gtids.history };
  return { ...gtids, purged: purgedGtids.kind === "value" ? purgedGtids.value : null };
}

function judgeGtids(states: readonly GtidState[], position: string): BackupPositionVerdict {
  const history = uniteGtids(...states.map((one) => one.history));
  const isKnownServer = (server: string): boolean => filterGtidsByServer(history, (own) => own === server) !== "";
  if (subtractGtids(position, history) !== "")
    return filterGtidsByServer(position, isKnownServer) === "" ? "foreign" : "diverged";
  return states.every(({ purged }) => purged !== null && !hasReachedGtids(position, purged))
    ? "log-purged"
    : "in-history";
}
