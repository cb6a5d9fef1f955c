// The commands with which an operator reads and exports a copy, in a shell on its host.
import { groupBy } from "../../../contract/logic/lists";
import type { BackupCopy } from "../../../contract/model/restore";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { listCopyTables, type CopyTable } from "./copy-tables";
import { formatTableName, type TableName } from "./production-tables";
import { findRecord, listRecords, type Records } from "./records";
import type { Expectation, ProductionRows } from "./store";

/** What one command exports. A table cannot be loaded without its schema or database, so one that is gone goes whole. */
interface Export {
  readonly scope: "database" | "schema" | "tables";
  /** With the views that were dropped too. */
  readonly tables: readonly [CopyTable, ...CopyTable[]];
}

function findScope(table: TableName, production: ProductionRows | null): Export["scope"] {
  if (production?.missingDatabases.includes(table.database)) return "database";
  const isSchemaGone = production?.missingSchemas.includes(formatTableName({ ...table, name: "" })) === true;
  return isSchemaGone && table.schema !== "" ? "schema" : "tables";
}

/** Namesakes get a file each, and the one that production lacks comes first. */
function listExports(records: Records, production: ProductionRows | null): readonly Export[] {
  const views = listRecords(records, "view").map(([database = "", schema = "", name = ""]): CopyTable => ({
    ...{ database, schema, name },
    ...{ wanted: null, rowCount: undefined, flag: "" },
  }));
  const tables = [...listCopyTables(records), ...views];
  const hasNamesake = (own: TableName): boolean =>
    tables.some(({ wanted }) => wanted?.name === own.name && wanted.schema !== own.schema);
  const identify = (table: CopyTable): string => {
    const { database, schema, wanted } = table;
    const scope = findScope(table, production);
    const parts = { database: "", schema, tables: wanted !== null && hasNamesake(wanted) ? wanted.schema : "" };
    return [scope, database, parts[scope]].join(" ");
  };
  const rank = (table: CopyTable): number =>
    (table.wanted === null ? 2 : 0) +
    Number(production?.tables.some(({ name }) => name === formatTableName(table)) ?? 0);
  const ranked = tables.toSorted((one, other) => rank(one) - rank(other));
  return groupBy(ranked, identify).map((group) => ({ scope: findScope(group[0], production), tables: group }));
}

function quotePattern(name: string): string {
  return /^[a-z\d_]+$/.test(name) ? name : `"${name.replaceAll('"', '""')}"`;
}

function listPostgresArguments({ scope, tables }: Export): readonly string[] {
  const [{ database, schema }] = tables;
  const selections = {
    database: ["--create"],
    schema: ["-n", quotePattern(schema)],
    tables: tables.flatMap((one) => ["-t", `${quotePattern(one.schema)}.${quotePattern(one.name)}`]),
  };
  return [...(tables.some(({ flag }) => flag === "unowned") ? ["--no-owner"] : []), ...selections[scope], database];
}

function listMysqlArguments({ scope, tables }: Export): readonly string[] {
  const [{ database }] = tables;
  const selection =
    scope === "database"
      ? ["--routines", "--events", "--databases", database]
      : [database, ...tables.map(({ name }) => name)];
  return ["--hex-blob", "--skip-add-drop-table", ...selection];
}

function nameFile({ scope, tables: [first] }: Export, isSeveral: boolean): string {
  const { database, schema, name } = first.wanted ?? first;
  const parts = {
    database: [database],
    schema: [database, first.schema],
    tables: [database, isSeveral ? schema : "", name],
  };
  return `${parts[scope].filter(Boolean).join(".")}.sql`.replace(/[^\p{L}\p{N}_.]/gu, "_");
}

export function listCommands(
  { copyId }: BackupCopy,
  { dialect, account, directory, databases }: Expectation,
  records: Records,
  production: ProductionRows | null,
): BackupCopy["commands"] {
  const [user = "", client = "", dumper = ""] = findRecord(records, "client") ?? [];
  const work = `${directory}/evenkeel-copy-${copyId}/work`;
  const isPostgres = dialect === "postgres";
  const login = isPostgres
    ? ["-h", work, "-p", "5432", "-U", user]
    : ["--no-defaults", "-S", `${work}/mysql.sock`, "-u", user];
  const format = (program: string, args: readonly string[]): string =>
    quoteShellArgs(["sudo", "-u", account, program, ...login, ...args]);
  const exports = listExports(records, production);
  const commands = exports.map((one) => {
    const args = isPostgres ? listPostgresArguments(one) : listMysqlArguments(one);
    const file = nameFile(one, exports.length > 1);
    // Unlike a umask, this also closes a file that an earlier export has left.
    return { kind: "export", text: `install -m 600 /dev/null ${file} && ${format(dumper, args)} > ${file}` } as const;
  });
  const database = exports[0]?.tables[0].database ?? databases[0] ?? (isPostgres ? "postgres" : "mysql");
  return [{ kind: "connect", text: format(client, [database]) }, ...commands];
}
