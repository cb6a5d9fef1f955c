// Reads repmgr's records from its own database, which the `parameters` probe has found by name, owner or sessions.
import { createMessage } from "../../../../../../contract/i18n/message";
import { parseSqlRows, type SqlRow } from "../../../../../remote/probe/parse/rows";
import { createSeriesProbe } from "../../../../../remote/probe/parse/series";
import {
  ValueUnavailableError,
  type PostgresLogin,
  type Probe,
  type Probes,
  type Reading,
  type Readings,
  type SeriesRequest,
  type SeriesResponses,
} from "../../../../../remote/probe/probe";
import type { ServerParameters } from "../../../server/reading/parameters";
import { createHaManagersProbe } from "../../../../shared/safety/other-managers";
import { buildRedactedConninfoSql, parseConninfo } from "../../reading/conninfo";

/** A row of `repmgr.nodes`. */
export interface RepmgrRecord {
  readonly id: number;
  readonly name: string;
  /** `primary`, `standby` or `witness`. */
  readonly type: string;
  readonly isActive: boolean;
  readonly upstreamId: number | null;
  readonly address: { readonly host: string | null; readonly port: number };
  /** Null unless repmgr is set to use replication slots. */
  readonly slotName: string | null;
  readonly configFile: string;
  /** What the node's repmgrd last logged in `repmgr.events`. `stopped` is a shutdown on request. */
  readonly daemonHistory: "never-started" | "started" | "stopped";
}

export interface RepmgrState {
  readonly database: string;
  readonly records: readonly RepmgrRecord[];
  /** This server's node ID. Null until its repmgrd has connected. */
  readonly localId: number | null;
  readonly isPaused: boolean;
}

export interface RepmgrProbes {
  /** The value is null if the database does not have repmgr's tables. */
  readonly repmgr: Probe<RepmgrState | null>;
  /** The server forgets repmgrd's process ID in a restart, so the host is asked. */
  readonly repmgrd: Probe<readonly string[]>;
}

/** Comes first, because a refused query would be written to the server's log in every poll. */
const tablesSql = `SELECT has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT') AS may_read,
 current_database() AS database, current_user AS role
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = 'repmgr' AND c.relname IN ('nodes', 'events')`;

const recordsSql = `SELECT node_id, node_name, type, active, upstream_node_id, slot_name, config_file,
 ${buildRedactedConninfoSql("conninfo")} AS conninfo,
 repmgr.get_local_node_id() AS local_id, coalesce(repmgr.repmgrd_is_paused(), false) AS paused,
 (SELECT CASE WHEN event = 'repmgrd_shutdown' AND details ~ 'signal' THEN 'stopped' ELSE 'started' END FROM repmgr.events e
  WHERE e.node_id = n.node_id AND event IN ('repmgrd_start', 'repmgrd_shutdown') ORDER BY event_timestamp DESC LIMIT 1) AS daemon
FROM repmgr.nodes n ORDER BY node_id`;

const tablesIntervalMs = 60_000;

export function createRepmgrProbes(login: PostgresLogin): RepmgrProbes {
  const isNeeded = (others: Readings<Probes>): boolean =>
    others["state"]?.kind === "value" && findDatabase(others) !== undefined;
  const series = createSeriesProbe<RepmgrState | null>(
    { kind: "postgres", login, statement: recordsSql },
    {
      listRequests: (responses, { others }) => {
        const database = findDatabase(others) ?? login.database;
        const request = (name: string, statement: string): SeriesRequest => ({
          name,
          call: { kind: "postgres", login: { ...login, database }, statement, endsSession: true },
          isEssential: true,
        });
        const tables = readRows(responses, "tables");
        const mayRead = tables.length > 0 && tables.every((row) => row.flag("may_read"));
        return [
          { ...request("tables", tablesSql), everyMs: tablesIntervalMs },
          ...(mayRead ? [request("records", recordsSql)] : []),
        ];
      },
      combine: parseRepmgrState,
    },
  );
  const { ask, parse } = createHaManagersProbe([{ name: "repmgrd" }]);
  return { repmgr: { ...series, isNeeded }, repmgrd: { ask, parse, isNeeded } };
}

function findDatabase(others: Readings<Probes>): string | undefined {
  const parameters = others["parameters"] as Reading<ServerParameters> | undefined;
  return parameters?.kind === "value" ? parameters.value["repmgr_database"] : undefined;
}

function readRows(responses: SeriesResponses, name: string): readonly SqlRow[] {
  const outcome = responses.get(name)?.outcome;
  return typeof outcome === "string" ? parseSqlRows("repmgr's records", outcome) : [];
}

/**
 * Parses rows such as:
 * ```
 * {"node_id":"2","node_name":"pg2","type":"standby","active":"t","upstream_node_id":"1","slot_name":null,"config_file":"/etc/repmgr.conf",
 *  "conninfo":"host=10.0.0.6 user=repmgr dbname=repmgr","local_id":"1","paused":"f","daemon":"started"}
 * ```
 */
function parseRepmgrState(responses: SeriesResponses): RepmgrState | null {
  const tables = readRows(responses, "tables");
  const [table] = tables;
  if (table === undefined) return null;
  const database = table.text("database");
  if (!tables.every((row) => row.flag("may_read")))
    throw new ValueUnavailableError(
      createMessage("postgresql/repmgr.not-readable", { database, role: table.text("role") }),
    );
  const rows = readRows(responses, "records");
  const [first] = rows;
  if (first === undefined) return null;
  return {
    database,
    records: rows.map(parseRecord),
    localId: first.numberOrNull("local_id"),
    isPaused: first.flag("paused"),
  };
}

function parseRecord(row: SqlRow): RepmgrRecord {
  const options = parseConninfo(row.textOrNull("conninfo"));
  const daemon = row.textOrNull("daemon");
  return {
    id: row.number("node_id"),
    name: row.text("node_name"),
    type: row.text("type"),
    isActive: row.flag("active"),
    upstreamId: row.numberOrNull("upstream_node_id"),
    address: {
      host: options.get("host") ?? options.get("hostaddr") ?? null,
      port: Number(options.get("port") ?? 5432),
    },
    slotName: row.textOrNull("slot_name"),
    configFile: row.text("config_file"),
    daemonHistory: daemon === "started" || daemon === "stopped" ? daemon : "never-started",
  };
}
