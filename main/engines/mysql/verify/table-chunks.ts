import { getProblemCode } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import { quoteMysqlIdentifier, quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import { ParseError, ValueUnavailableError } from "../../../remote/probe/probe";
import {
  CopyError,
  type DataIo,
  type DataUnit,
  type Guard,
  type HashedChunk,
  type ItemHashes,
  type Pace,
} from "../../shared/verify/api";
import { getFailureReason, readCopies } from "../../shared/verify/units";
import type { RunningServer } from "../snapshot";
import { markPosition } from "./positions";
import { buildRowHash, buildRowId, buildRowName, compareKey, type Column } from "./row-sql";
import type { Sessions } from "./session";

export interface Table {
  readonly database: string;
  readonly name: string;
  readonly engine: string;
  readonly rowCount: number;
  readonly sizeBytes: number;
}

interface TableContext extends Sessions {
  readonly io: DataIo;
  readonly servers: readonly RunningServer[];
  readonly leader: RunningServer;
  /** The other servers that accept writes, which a lock on the leader does not stop. */
  readonly otherWriters: readonly RunningServer[];
  readonly table: Table;
}

interface Definition {
  readonly columns: readonly Column[];
  readonly uniqueKeys: readonly (readonly Column[])[];
}

/** A table without a key is hashed in one statement. */
const maxKeylessBytes = 32 << 20;

const quoteTable = ({ database, name }: Table): string =>
  `${quoteMysqlIdentifier(database)}.${quoteMysqlIdentifier(name)}`;

/** The first chunk is the table's definition. After it, a cursor is JSON: the rows done, the key, and the last row's ID. */
export function createChunkOpener(context: TableContext): DataUnit["openChunk"] {
  let cached: { readonly definition: Definition; readonly cursor: string | null } | null = null;
  return async (cursor, size, members) => {
    await readCopies(members, context.prepare);
    if (cursor === null) return openDefinitionChunk(context);
    // A chunk that is opened again may have failed because the table was altered.
    const definition =
      cached?.cursor === cursor ? cached.definition : await readDefinition(context, context.leader.member);
    cached = null;
    if (definition === null)
      throw new CopyError("dropped", context.leader.member, createMessage("verify/skip.dropped"));
    const chunk = await openRowChunk(context, definition, cursor, size);
    if (chunk.next !== null) cached = { definition, cursor: chunk.next };
    return chunk;
  };
}

const missingTableCodes: readonly unknown[] = ["1049", "1146"];

/** Returns false if the table does not exist. In `information_schema`, a table without a grant would look the same. */
function touchTable({ send, table }: TableContext, member: string): Promise<boolean> {
  return send(member, `SELECT * FROM ${quoteTable(table)} LIMIT 0`).then(
    () => true,
    (error: unknown) => {
      if (missingTableCodes.includes(getProblemCode(getFailureReason(error).facts))) return false;
      throw error;
    },
  );
}

async function readDefinition(context: TableContext, member: string): Promise<Definition | null> {
  const { query, table } = context;
  if (!(await touchTable(context, member))) return null;
  const where = `WHERE TABLE_SCHEMA = ${quoteMysqlString(table.database)} AND TABLE_NAME = ${quoteMysqlString(table.name)}`;
  const rows = await query(
    member,
    `SELECT COLUMN_NAME, COLUMN_TYPE, IS_NULLABLE, COLLATION_NAME, EXTRA FROM information_schema.COLUMNS ${where} ORDER BY ORDINAL_POSITION`,
  );
  const parts = await query(
    member,
    `SELECT INDEX_NAME, COLUMN_NAME FROM information_schema.STATISTICS ${where} AND NON_UNIQUE = 0 ORDER BY INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX`,
  );
  // Versions differ in whether they print display widths, and in their name for utf8.
  const columns = rows.map((row): Column => ({
    name: row.text("COLUMN_NAME"),
    type: row
      .text("COLUMN_TYPE")
      .replace(/^(\w*int|year)\(\d+\)/, "$1")
      .replace(/ \/\*.*\*\/$/, ""),
    isNullable: row.text("IS_NULLABLE") === "YES",
    isVirtual: row.textOrNull("EXTRA")?.includes("VIRTUAL") === true,
    collation: row.textOrNull("COLLATION_NAME")?.replace(/^utf8_/, "utf8mb3_") ?? null,
  }));
  const uniqueKeys = [...new Set(parts.map((part) => part.text("INDEX_NAME")))]
    .map((index) =>
      parts.filter((part) => part.text("INDEX_NAME") === index).map((part) => part.textOrNull("COLUMN_NAME")),
    )
    // A key on an expression cannot address rows.
    .filter((names) => !names.includes(null))
    .map((names) => names.flatMap((name) => columns.filter((column) => column.name === name)));
  return { columns, uniqueKeys };
}

function findRowKey({ uniqueKeys }: Definition): readonly Column[] | undefined {
  return uniqueKeys.find((one) => one.length > 0 && one.every(({ isNullable }) => !isNullable));
}

function openDefinitionChunk(context: TableContext): HashedChunk {
  // A transaction that has touched a table keeps it from being altered.
  const proof = createLockGuard(context, false, () => touchTable(context, context.leader.member));
  const chunk = { next: "[0]", progress: 0, proof };
  return {
    ...chunk,
    mismatchNote: createMessage("verify/mysql.definition-differs"),
    list: async (member) => new Map([["definition", JSON.stringify(await readDefinition(context, member))]]),
    parts: { ...chunk, list: async (member) => listDefinitionParts(await readDefinition(context, member)) },
  };
}

function listDefinitionParts(definition: Definition | null): ItemHashes {
  const { columns = [], uniqueKeys = [] } = definition ?? {};
  return new Map([
    ...columns.map((column) => [`COLUMN ${column.name}`, JSON.stringify(column)] as const),
    ...uniqueKeys.map((key) => [`UNIQUE (${key.map(({ name }) => name).join(", ")})`, ""] as const),
  ]);
}

async function openRowChunk(
  context: TableContext,
  definition: Definition,
  cursor: string,
  size: number,
): Promise<HashedChunk> {
  const { io, query, queryValue, send, leader, table } = context;
  const from = quoteTable(table);
  const rowHash = buildRowHash(definition.columns, io.salt);
  const selectSum = `SELECT CONCAT_WS(' ', COUNT(*), SUM(${rowHash})) AS Value`;
  const sumRows = `${selectSum} FROM ${from}`;
  const hasRowLocks = table.engine === "InnoDB";
  const lock = (where: string) =>
    send(leader.member, hasRowLocks ? `${sumRows} WHERE ${where} LOCK IN SHARE MODE` : `LOCK TABLES ${from} READ`);
  const readMap = async (member: string, id: string, value: string, rest: string): Promise<ItemHashes> => {
    const rows = await query(member, `SELECT ${id} AS evenkeel_id, ${value} AS evenkeel_value FROM ${from} ${rest}`);
    return new Map(rows.map((row) => [row.text("evenkeel_id"), row.text("evenkeel_value")]));
  };
  const key = findRowKey(definition);
  if (key === undefined) {
    if (table.sizeBytes > maxKeylessBytes) throw new ValueUnavailableError(createMessage("verify/mysql.no-key"));
    const list = async (member: string) => new Map([["rows", String(await queryValue(member, sumRows))]]);
    const chunk = { next: null, progress: 1, proof: createLockGuard(context, true, () => lock("TRUE")) };
    // Without a key, a row is known by its hash, and differs if it occurs another number of times.
    const matchHashes = (ids?: readonly string[]): string =>
      ids === undefined ? "" : `WHERE ${rowHash} IN (${ids.map(Number).join()})`;
    const parts: HashedChunk = {
      ...chunk,
      proof: { ...chunk.proof, maxItems: Infinity },
      list: (member, ids) => readMap(member, rowHash, "COUNT(*)", `${matchHashes(ids)} GROUP BY 1`),
      nameItems: (member, ids) => readMap(member, rowHash, buildRowName(definition.columns), matchHashes(ids)),
    };
    return { ...chunk, list, parts };
  }
  const [savedCount, savedKey, savedId] = JSON.parse(cursor) as [number, unknown?, string?];
  const isContinued = savedId !== undefined && JSON.stringify(savedKey) === JSON.stringify(key);
  // The first and the last range are open, so that they include a replica's extra rows.
  const after = isContinued ? compareKey(key, ">", savedId) : "TRUE";
  const order = `ORDER BY ${key.map(({ name }) => `${from}.${quoteMysqlIdentifier(name)}`).join(", ")}`;
  const rowId = buildRowId(key);
  const lastId = (
    await query(leader.member, `SELECT ${rowId} AS id FROM ${from} WHERE ${after} ${order} LIMIT 1 OFFSET ${size - 1}`)
  )[0]?.text("id");
  const range = lastId === undefined ? after : `${after} AND ${compareKey(key, "<=", lastId)}`;
  const matchRows = (ids: readonly string[]): string => ids.map((id) => compareKey(key, "=", id)).join(" OR ");
  const doneCount = (isContinued ? savedCount : 0) + size;
  return {
    next: lastId === undefined ? null : JSON.stringify([doneCount, key, lastId]),
    progress: doneCount / Math.max(1, table.rowCount),
    hash: async (member, pace) => {
      // Other storage engines lock the table against writers for as long as it is read.
      const sleeps = pace === null || !hasRowLocks ? "0" : buildSleepCount(table, pace);
      const [row] = await query(member, `${selectSum}, ${sleeps} AS sleeps FROM ${from} WHERE ${range}`);
      if (row === undefined) throw new ParseError("a hash query returned no row", "");
      return { value: row.text("Value"), sleepCount: row.numberOrNull("sleeps") ?? 0 };
    },
    // The limit matters only if a replica has thousands of extra rows in the range, and those listed then prove it.
    list: (member, ids) =>
      readMap(
        member,
        rowId,
        rowHash,
        `WHERE ${ids === undefined ? `${range} ${order} LIMIT ${size + 2_000}` : matchRows(ids)}`,
      ),
    nameItems: (member, ids) => readMap(member, rowId, buildRowName(key), `WHERE ${matchRows(ids)}`),
    proof: createLockGuard(context, !hasRowLocks, (ids) => lock(matchRows(ids))),
  };
}

/** The statistics of a table that was just loaded can be far off, and must not cause a sleep after every small row. */
const maxAssumedRowBytes = 1_024;

/** Returns an aggregate that sleeps after random rows, because MySQL 8 deprecates counting them in a variable. */
function buildSleepCount({ sizeBytes, rowCount }: Table, { burstBytes, sleepMs }: Pace): string {
  const rowBytes = Math.min(maxAssumedRowBytes, sizeBytes / Math.max(1, rowCount));
  return `SUM(IF(RAND() < ${(rowBytes / burstBytes).toExponential(2)}, 1 + SLEEP(${sleepMs / 1_000}), 0))`;
}

/** The server ends a session that is silent for this long while it holds a lock, as when a laptop goes to sleep. */
const lockedIdleTimeoutSeconds = 3;
/** A lock wait timeout, and a deadlock, by which Galera also reports that another member's write took the lock. */
const lockConflictCodes: readonly unknown[] = ["1205", "1213"];

/** Locks one row at a time, so that the guard never waits for a lock while it holds another. */
function createLockGuard(
  context: TableContext,
  blocksUnit: boolean,
  lock: (ids: readonly string[]) => Promise<unknown>,
): Guard {
  const {
    io,
    send,
    queryValue,
    servers,
    otherWriters,
    leader: { member },
  } = context;
  const succeeds = (statement: Promise<unknown>): Promise<boolean> =>
    statement.then(
      () => true,
      (error: unknown) => {
        if (lockConflictCodes.includes(getProblemCode(getFailureReason(error).facts))) return false;
        throw error;
      },
    );
  return {
    maxItems: 1,
    blocksUnit,
    acquire: async (ids) => {
      await context.prepare(member);
      await send(member, `SET SESSION wait_timeout = ${lockedIdleTimeoutSeconds}`);
      await send(member, "START TRANSACTION");
      let isHeld = await succeeds(lock(ids));
      return async () => {
        // Another writer's change to the row must reach the leader, where it breaks the lock or waits for it.
        for (const writer of otherWriters) {
          const hasApplied = await markPosition(context, servers, writer, true);
          isHeld &&= await io.waitUntil(() => hasApplied(member), 1_000);
        }
        const isCommitted = await succeeds(send(member, "COMMIT AND NO CHAIN NO RELEASE"));
        if (blocksUnit) await send(member, "UNLOCK TABLES");
        // A lost session is replaced without notice, and its lock is gone.
        const isSameSession =
          Number(await queryValue(member, "SELECT @@session.wait_timeout AS Value")) === lockedIdleTimeoutSeconds;
        await context.prepare(member);
        return isHeld && isCommitted && isSameSession ? [] : ids;
      };
    },
  };
}
