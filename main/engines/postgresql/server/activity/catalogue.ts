// Reads the tables and sequences of a server's databases. Each database other than the login's needs a brief session.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import { createSeriesProbe } from "../../../../remote/probe/parse/series";
import {
  ParseError,
  type PostgresCall,
  type PostgresLogin,
  type Probe,
  type SeriesRequest,
  type SeriesResponses,
} from "../../../../remote/probe/probe";
import type { ObjectCatalogue } from "../../../api/activity";
import type { PostgresqlEngineId } from "../messages";
import { buildKeysSql, parseKeys, sequencesPerPage, type KeyUse } from "./keys";
import { isClientSql } from "./sessions";
import { maxTables, parseTables, tablesSql } from "./tables";

export interface PostgresCatalogue extends ObjectCatalogue {
  /** Why tables that were read before may be missing this time. */
  readonly interruption: Message | null;
  readonly keys: readonly KeyUse[];
  readonly unreadKeys: readonly { readonly reason: Message; readonly grant?: string }[];
  /** True if reading it again needs no further session and little work. */
  readonly isCheap: boolean;
  /** True for a standby without clients, of which only the settings are read. */
  readonly isUnused: boolean;
}

interface Database {
  readonly id: string;
  readonly name: string;
  readonly quotedName: string;
  readonly quotedUser: string;
  readonly mayConnect: boolean;
  readonly hasClients: boolean;
  readonly isOnStandby: boolean;
  /** Changes with every write or error, but not with Evenkeel's reading. */
  readonly revision: string;
}

const maxDatabases = { forKeys: 32, forTables: 8 };
const maxKeyPages = 40;
const idleIntervalMs = 3_600_000;
const retryIntervalMs = 25_000;
const manyKeysIntervalMs = 15 * 60_000;

const databasesSql = `SELECT oid, datname, quote_ident(datname) AS quoted_name, quote_ident(current_user) AS quoted_user,
 has_database_privilege(oid, 'CONNECT') AS may_connect, pg_is_in_recovery() AS in_recovery,
 oid IN (SELECT datid FROM pg_stat_activity WHERE datid IS NOT NULL AND coalesce(${isClientSql}, true)) AS has_clients,
 pg_stat_get_db_tuples_inserted(oid) + pg_stat_get_db_tuples_updated(oid) + pg_stat_get_db_tuples_deleted(oid) + pg_stat_get_db_xact_rollback(oid) AS revision
FROM pg_database WHERE datallowconn AND NOT datistemplate AND datconnlimit NOT IN (-2, 0, 1)
ORDER BY pg_stat_get_db_xact_commit(oid) DESC, oid LIMIT ${maxDatabases.forKeys + 1}`;

const speedSettings = [
  ...["shared_buffers", "work_mem", "effective_cache_size", "random_page_cost", "max_parallel_workers_per_gather"],
  ...[
    "jit",
    "plan_cache_mode",
    "enable_indexscan",
    "enable_bitmapscan",
    "enable_seqscan",
    "enable_nestloop",
    "enable_hashjoin",
  ],
  ...["fsync", "synchronous_commit", "synchronous_standby_names", "commit_delay", "max_wal_size", "checkpoint_timeout"],
  ...["autovacuum", "log_statement", "log_min_duration_statement"],
];
const settingsSql = `SELECT name, coalesce(current_setting(name, true), '') AS setting FROM unnest('{${speedSettings.join(",")}}'::text[]) name`;

export function createCatalogueProbe(engine: PostgresqlEngineId, login: PostgresLogin): Probe<PostgresCatalogue> {
  const call: PostgresCall = { kind: "postgres", login, statement: databasesSql, isRoutine: true };
  return createSeriesProbe(call, {
    listRequests: (responses, { earlier }) => {
      if (responses.has("databases")) return listDatabaseRequests(login, responses, earlier);
      return [
        { name: "databases", call, isEssential: true },
        { name: "settings", call: { ...call, statement: settingsSql }, isEssential: true },
      ];
    },
    combine: (responses) => combine(engine, login, responses),
  });
}

function readEssential(responses: SeriesResponses, name: string): ReturnType<typeof parseSqlRows> {
  const outcome = responses.get(name)?.outcome;
  if (typeof outcome !== "string") throw new ParseError("the catalogue", name);
  return parseSqlRows(`the ${name}`, outcome);
}

function listDatabases(responses: SeriesResponses): readonly Database[] {
  return readEssential(responses, "databases").map((row) => ({
    id: row.text("oid"),
    name: row.text("datname"),
    quotedName: row.text("quoted_name"),
    quotedUser: row.text("quoted_user"),
    mayConnect: row.flag("may_connect"),
    hasClients: row.flag("has_clients"),
    isOnStandby: row.flag("in_recovery"),
    revision: row.text("revision"),
  }));
}

function selectForTables(databases: readonly Database[]): readonly Database[] {
  return databases
    .filter((one) => one.mayConnect && (one.hasClients || !one.isOnStandby))
    .slice(0, maxDatabases.forTables);
}

function selectForKeys(databases: readonly Database[]): readonly Database[] {
  return databases.filter(({ isOnStandby }) => !isOnStandby).slice(0, maxDatabases.forKeys);
}

function listKeyPages({ id, name }: Database, responses: SeriesResponses): readonly string[] {
  const first = responses.get(`keys-${id}-0`)?.outcome;
  const count = typeof first === "string" ? Math.ceil(parseKeys(name, first).sequenceCount / sequencesPerPage) : 1;
  return Array.from({ length: Math.min(maxKeyPages + 1, Math.max(1, count)) }, (_, page) => `keys-${id}-${page}`);
}

function isRefusal(outcome: string | Message | undefined): boolean {
  return typeof outcome === "object" && /^wire\/(login-|password-|permission-)/.test(outcome.code);
}

function listDatabaseRequests(
  login: PostgresLogin,
  responses: SeriesResponses,
  earlier: SeriesResponses,
): readonly SeriesRequest[] {
  const createRequest = (database: Database, name: string, statement: string): SeriesRequest => {
    const isOwn = database.name === login.database;
    const call: PostgresCall = {
      kind: "postgres",
      login: { ...login, database: database.name },
      statement,
      serverTimeoutMs: 4_000,
      ...(isOwn ? { isRoutine: true } : { endsSession: true }),
    };
    // Each refusal is written to the server's log.
    if (isRefusal(earlier.get(name)?.outcome)) return { name, call, everyMs: idleIntervalMs, cachesFailure: true };
    const everyMs = database.hasClients ? retryIntervalMs : idleIntervalMs;
    return { name, call, everyMs, revision: `${database.revision} ${database.hasClients}` };
  };
  const listKeyRequests = (database: Database): readonly SeriesRequest[] =>
    listKeyPages(database, responses)
      .slice(0, maxKeyPages)
      .map((name, page) => {
        const request = createRequest(database, name, buildKeysSql(page));
        return page === 0 ? request : { ...request, everyMs: manyKeysIntervalMs, revision: "" };
      });
  const databases = listDatabases(responses);
  return [
    ...selectForTables(databases).map((database) => createRequest(database, `tables-${database.id}`, tablesSql)),
    ...selectForKeys(databases)
      .filter(({ mayConnect }) => mayConnect)
      .flatMap(listKeyRequests),
  ];
}

function combine(engine: PostgresqlEngineId, login: PostgresLogin, responses: SeriesResponses): PostgresCatalogue {
  const databases = listDatabases(responses);
  const unsent = createMessage(`${engine}/catalogue.too-large`);
  const outcomes = selectForTables(databases).map(({ id, name }) => ({
    name,
    outcome: responses.get(`tables-${id}`)?.outcome ?? unsent,
  }));
  const lists = outcomes.flatMap(({ name, outcome }) =>
    typeof outcome === "string" ? [parseTables(name, outcome)] : [],
  );
  const problems = outcomes.flatMap(({ outcome }) => (typeof outcome === "string" ? [] : [outcome]));
  const keys = selectForKeys(databases).map((database) => combineKeys(engine, database, responses));
  const isSmall = lists.every(({ length }) => length < maxTables);
  return {
    tables: lists.flat(),
    isComplete: isSmall && lists.length === databases.length,
    settings: Object.fromEntries(
      readEssential(responses, "settings").map((row) => [row.text("name"), row.text("setting")]),
    ),
    interruption: problems.find((one) => !isRefusal(one)) ?? null,
    keys: keys.flatMap((one) => one.keys),
    unreadKeys: [
      ...keys.flatMap((one) => one.unreadKeys),
      ...(databases.length > maxDatabases.forKeys ? [{ reason: unsent }] : []),
    ],
    isUnused: databases.every(({ isOnStandby, hasClients }) => isOnStandby && !hasClients),
    isCheap: isSmall && outcomes.every(({ name }) => name === login.database),
  };
}

function combineKeys(
  engine: PostgresqlEngineId,
  database: Database,
  responses: SeriesResponses,
): Pick<PostgresCatalogue, "keys" | "unreadKeys"> {
  const { name, quotedName, quotedUser } = database;
  const reason = createMessage(`${engine}/catalogue.closed`, { database: name });
  if (!database.mayConnect)
    return { keys: [], unreadKeys: [{ reason, grant: `GRANT CONNECT ON DATABASE ${quotedName} TO ${quotedUser};` }] };
  const outcomes = listKeyPages(database, responses).map(
    (page) => responses.get(page)?.outcome ?? createMessage(`${engine}/catalogue.too-large`),
  );
  const pages = outcomes.flatMap((outcome) => (typeof outcome === "string" ? [parseKeys(name, outcome)] : []));
  const schemas = [...new Set(pages.flatMap(({ closedSchemas }) => closedSchemas))];
  const grant = `GRANT SELECT ON ALL SEQUENCES IN SCHEMA ${schemas.join(", ")} TO ${quotedUser}; -- in ${quotedName}`;
  return {
    keys: pages.flatMap(({ keys }) => keys),
    unreadKeys: [
      ...outcomes.flatMap((outcome) => (typeof outcome === "string" ? [] : [{ reason: outcome }])),
      ...(schemas.length === 0 ? [] : [{ reason, grant }]),
    ],
  };
}
