// Reads the virtual tables that have one row for each table (4.0 and newer).
import type { Probe } from "../../../remote/probe/probe";
import { canaryName } from "../../api/clients";
import type { Counts } from "../../shared/load/increases";
import { buildCqlRequest, type CassandraMemberConfig } from "../settings";
import { parseJsonRows } from "./parsers";

export interface TableActivityProbes {
  readonly tableReads: Probe<Counts>;
  readonly tableWrites: Probe<Counts>;
  /** The most tombstones that one read of the last minutes has passed. */
  readonly tombstones: Probe<Counts>;
}

const maxTables = 2_000;
const systemKeyspacePattern = /^system(?:_(?:auth|schema|distributed|traces))?$/;

export function createTableActivityProbes(memberConfig: CassandraMemberConfig): TableActivityProbes {
  const createProbe = (view: string, column: string): Probe<Counts> => ({
    ask: buildCqlRequest(
      memberConfig,
      `SELECT JSON keyspace_name, table_name, ${column} FROM system_views.${view} LIMIT ${maxTables}`,
    ),
    parse: (text) => parseColumn(text, column),
    everyMs: 60_000,
    cachesFailure: true,
    asked: "in-cycles",
  });
  return {
    tableReads: createProbe("local_read_latency", "count"),
    tableWrites: createProbe("local_write_latency", "count"),
    tombstones: createProbe("tombstones_per_read", "max"),
  };
}

/** `[{"keyspace_name": "shop", "table_name": "orders", "count": 120}]` */
function parseColumn(text: string, column: string): Counts {
  return new Map(
    parseJsonRows("the tables' metrics", text)
      .filter((row) => !systemKeyspacePattern.test(row.text("keyspace_name")))
      .filter((row) => row.text("keyspace_name") !== canaryName)
      .map((row) => [`${row.text("keyspace_name")}.${row.text("table_name")}`, row.number(column)]),
  );
}
