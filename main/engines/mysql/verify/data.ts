import { createMessage, type Message } from "../../../../contract/i18n/message";
import { quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import type { DataIo, DataPlan, DataUnit } from "../../shared/verify/api";
import { createSkippedUnit, readCopies, requireLeader } from "../../shared/verify/units";
import { getMembership, isClusterWriter } from "../model/groups";
import { listReplicationFilters } from "../recovery/safety/filters";
import {
  isDownstreamOf,
  isRunning,
  listClusterChannels,
  listPrimaries,
  listRunningServers,
  listUpstreamServers,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
} from "../snapshot";
import { createMysqlFence } from "./positions";
import { createSessions, type Sessions } from "./session";
import { createChunkOpener, type Table } from "./table-chunks";
import { otherDatabasesSql } from "../reading/catalog";

/** A MariaDB sequence reads as a table of one row, which no row lock protects. */
const tablesStatement = `SELECT TABLE_SCHEMA, TABLE_NAME, IF(TABLE_TYPE = 'SEQUENCE', TABLE_TYPE, ENGINE) AS ENGINE, TABLE_ROWS, DATA_LENGTH FROM information_schema.TABLES
WHERE TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE') AND TABLE_SCHEMA NOT IN ${otherDatabasesSql}`;

const foreignEnginePattern = /^(BLACKHOLE|FEDERATED|CONNECT|SPIDER|SPHINX|MRG_MyISAM|S3)$/i;

export async function planMysqlData(snapshot: MysqlSnapshot, io: DataIo): Promise<DataPlan> {
  const servers = listRunningServers(snapshot);
  const writers = snapshot.clustering === null ? listPrimaries(snapshot) : servers.filter(isClusterWriter);
  const isSplit = writers.length > 1 && writers.some(({ clustering, isInRing }) => clustering === null && !isInRing);
  const leader = requireLeader(isSplit ? null : writers[0]);
  const sessions = createSessions(io, servers);
  const compared = servers.filter((server) => explainSkip(snapshot, leader, server) === undefined);
  const names = compared.map(({ member }) => member);
  const tablesByMember = await readCopies(names, (member) => readTables(sessions, member));
  const onLeader = tablesByMember.get(leader.member) ?? [];
  const databasesByMember = await readCopies(
    names,
    async (member) => new Set((await sessions.query(member, "SHOW DATABASES")).map((row) => row.text("Database"))),
  );
  // A replica may keep a database of its own. If most servers have one that the leader lacks, the leader has lost it.
  const explainOwnDatabase = ({ database }: Table): Message | undefined => {
    const holders = names.filter((member) => databasesByMember.get(member)?.has(database));
    return holders.includes(leader.member) || holders.length * 2 > names.length
      ? undefined
      : createMessage("verify/mysql.own-database");
  };
  const hasOtherSources = servers.some(({ foreignChannelNames }) => foreignChannelNames.length > 0);
  const tables = new Map(
    [...[...tablesByMember.values()].flat(), ...onLeader].map((table) => [
      JSON.stringify([table.database, table.name]),
      table,
    ]),
  );
  const context = { ...sessions, io, servers, leader, otherWriters: writers.filter((one) => one !== leader) };
  const replication = createMysqlFence(sessions, servers, leader);
  const units = [...tables.values()]
    // Each Galera member reserves values of its own.
    .filter(({ engine }) => engine !== "SEQUENCE" || leader.clustering === null)
    .map((table): DataUnit => ({
      name: `${table.database}.${table.name}`,
      sizeBytes: table.sizeBytes,
      leader: leader.member,
      copies: snapshot.servers.map((server) => ({
        member: server.member,
        skipped:
          explainSkip(snapshot, leader, server) ??
          explainOwnDatabase(table) ??
          (server === leader ? undefined : explainFilter(snapshot, leader, server, table)),
      })),
      exemption: foreignEnginePattern.test(table.engine)
        ? createMessage("verify/mysql.foreign-engine", { engine: table.engine })
        : hasOtherSources
          ? explainOwnDatabase(table)
          : undefined,
      replication,
      chunkSizes: { listed: 1_000, max: 1_000_000 },
      openChunk: createChunkOpener({ ...context, table }),
    }))
    .sort((one, other) => one.name.localeCompare(other.name));
  // Without the global privilege, the server does not even list the other tables.
  const seesAll = (await listMissingPrivileges(sessions, leader.member, ["SELECT"])).length === 0;
  return {
    units: seesAll
      ? units
      : [...units, createSkippedUnit("*", 0, snapshot.servers, createMessage("verify/skip.no-grant"))],
  };
}

async function readTables({ query }: Sessions, member: string): Promise<readonly Table[]> {
  return (await query(member, tablesStatement)).map((row) => ({
    database: row.text("TABLE_SCHEMA"),
    name: row.text("TABLE_NAME"),
    engine: row.textOrNull("ENGINE") ?? "",
    rowCount: row.numberOrNull("TABLE_ROWS") ?? 0,
    sizeBytes: row.numberOrNull("DATA_LENGTH") ?? 0,
  }));
}

function explainSkip({ servers }: MysqlSnapshot, leader: RunningServer, server: MysqlServer): Message | undefined {
  if (server.state.kind !== "value") return server.state.reason;
  if (server === leader || getMembership(server)?.kind === "synced") return undefined;
  const channels = isRunning(server) ? listClusterChannels(server) : [];
  if (channels.some(({ delaySeconds }) => delaySeconds > 0)) return createMessage("verify/skip.delayed");
  const follows = servers.some(
    (source) => (source === leader || source.clustering !== null) && isDownstreamOf(servers, server, source),
  );
  return follows && channels.some(({ receiver, applier }) => receiver === "running" && applier === "running")
    ? undefined
    : createMessage("verify/skip.not-replicating");
}

function explainFilter(
  { servers }: MysqlSnapshot,
  leader: MysqlServer,
  server: MysqlServer,
  table: Table,
): Message | undefined {
  const filters = [server, ...listUpstreamServers(servers, server)]
    .filter((one) => one !== leader)
    .map(listReplicationFilters)
    .find((own) => isFilteredOut(own, table));
  return filters === undefined ? undefined : createMessage("verify/mysql.filtered", { filters: filters.join("; ") });
}

/** Applies filters such as `Replicate_Wild_Ignore_Table=shop.tmp%` in the order in which a replica does. */
export function isFilteredOut(
  filters: readonly string[],
  { database, name }: Pick<Table, "database" | "name">,
): boolean {
  const list = (kind: string): readonly string[] =>
    filters.flatMap((one) => new RegExp(`^Replicate_${kind}=(.*)`, "is").exec(one)?.[1]?.split(",") ?? []);
  const table = `${database}.${name}`;
  const matches = (pattern: string): boolean => {
    const source = pattern.replace(/\\?./gs, (token) =>
      token === "%" ? ".*" : token === "_" ? "." : token.slice(-1).replace(/\W/, "\\$&"),
    );
    return new RegExp(`^${source}$`, "is").test(table);
  };
  if (list("Rewrite_DB").some((part) => part.split(/[()\s]|->/).includes(database))) return true;
  if (list("Do_DB").length > 0 ? !list("Do_DB").includes(database) : list("Ignore_DB").includes(database)) return true;
  if (list("Do_Table").includes(table)) return false;
  if (list("Ignore_Table").includes(table)) return true;
  if (list("Wild_Do_Table").some(matches)) return false;
  return list("Wild_Ignore_Table").some(matches) || list("Do_Table").length + list("Wild_Do_Table").length > 0;
}

async function listMissingPrivileges(
  { send }: Sessions,
  member: string,
  wanted: readonly string[],
): Promise<readonly string[]> {
  const held = [...(await send(member, "SHOW GRANTS")).matchAll(/"GRANT ([A-Z_, ]+) ON \*\.\* /g)].flatMap(
    ([, list = ""]) => list.split(/, ?/),
  );
  return held.includes("ALL PRIVILEGES") ? [] : wanted.filter((privilege) => !held.includes(privilege));
}

export async function listMissingMysqlGrants(snapshot: MysqlSnapshot, io: DataIo): Promise<readonly Message[]> {
  const servers = listRunningServers(snapshot);
  const sessions = createSessions(io, servers);
  const statements = await readCopies(
    servers.map(({ member }) => member),
    async (member) => {
      const missing = await listMissingPrivileges(sessions, member, ["SELECT", "LOCK TABLES"]);
      const account =
        /^(.*)@(.*)$/s.exec((await sessions.queryValue(member, "SELECT CURRENT_USER() AS Value")) ?? "")?.slice(1) ??
        [];
      return missing.length === 0
        ? []
        : [`GRANT ${missing.join(", ")} ON *.* TO ${account.map(quoteMysqlString).join("@")};`];
    },
  );
  // A grant on a replica would be an errant transaction.
  return [...new Set([...statements.values()].flat())].map((text) =>
    createMessage("verify/grant.on-primary", { statements: text }),
  );
}
