// Interprets what search-wal.sh found.
import { posix } from "node:path";
import { createMessage } from "../../../contract/i18n/message";
import type { Backup } from "../../../contract/model/backups";
import { defaultSegmentBytes, parseLsn } from "../../monitor/backups/wal-chain";
import { Refusal } from "./deps";
import { formatLogTime, parseExtent, splitList, type LogFormat, type Loss } from "./losses";
import type { LostTable } from "./lost-table";
import { formatTableName } from "./production-tables";
import type { ProgramSettings } from "./program";
import { findRecord, listRecords, type Records } from "./records";

/** A DELETE is logged while it runs, which can be long before its commit. */
const longTransactionMs = 3_600_000;
const nameBytes = 64;
/** A partitioned table has no file of its own. */
const partitionedFile = "0";
/** A tool that resets a database drops this schema and creates it again, with another OID. */
const firstPublicSchemaId = "2200";

export const walFormat: LogFormat = {
  buildSearch: ({ reading: { server, lastTimeline } }, { wal, label }, { fromMs, untilMs }, table) => {
    if (wal === undefined) throw new Refusal(createMessage("restore/no-position", { label }));
    const segmentBytes = server?.segmentBytes ?? defaultSegmentBytes;
    return {
      segment_bytes: segmentBytes,
      first_segment: Math.floor(wal.startBytes / segmentBytes),
      last_segment: Math.floor(wal.reachedBytes / segmentBytes),
      last_timeline: Math.max(wal.timeline, lastTimeline ?? server?.timeline ?? 0),
      since: formatLogTime(fromMs && fromMs - (table === null ? 0 : longTransactionMs)),
      from: formatLogTime(fromMs),
      until: formatLogTime(untilMs),
      files: table === null ? "" : formatFiles(listKnownIds(table)),
      name_pattern: table === null ? "" : buildNamePattern(table),
    };
  },
  listLosses: (records, backup, table) => {
    const found = [
      ...classifyUnlinks(records, table),
      ...listRecords(records, "deletes").map((fields) => parseDeletes(fields, table)),
      ...listRecords(records, "database").map((fields) => parseDatabaseDrop(fields, table)),
    ];
    return found
      .filter(({ lsn }) => isAfter(lsn, backup))
      .map(({ lsn, ...loss }) => ({ ...loss, place: parseLsn(lsn), stop: stopAtLsn(lsn, "off") }));
  },
  // A target time would replay on to the next commit, and DROP DATABASE removes its files before it commits.
  stopAtTime: (records, backup) => {
    const [lsn] = findRecord(records, "last") ?? [];
    return lsn !== undefined && isAfter(lsn, backup)
      ? stopAtLsn(lsn, "on")
      : { recovery_target: ["recovery_target = immediate"] };
  },
};

type FoundLoss = Omit<Loss, "place" | "stop"> & { readonly lsn: string };

/** A table is known in the search by the place of its first file in this list. */
function formatFiles(ids: readonly StorageId[]): string {
  const numberTable = (name: string): number => ids.findIndex((one) => one.name === name);
  return ids.map(({ database, file, name }) => `${database}/${file}=${numberTable(name)}`).join(" ");
}

function parseDeletes([number, lsn = "", ...fields]: readonly string[], lost: LostTable): FoundLoss {
  const table = listKnownIds(lost)[Number(number)]?.name ?? lost.name;
  return { kind: "rows", table, lsn, ...parseExtent(fields), taken: { lost_files: splitList(fields[6]) } };
}

/** The record has the OIDs of the database and its tablespace, in an order that depends on the version. */
function parseDatabaseDrop(
  [lsn = "", time = "", transaction = "", ids]: readonly string[],
  { name }: LostTable,
): FoundLoss {
  const taken = { lost_databases: splitList(ids, "/") };
  return { kind: "database", table: name, lsn, ...parseExtent([time, transaction]), taken };
}

function isAfter(lsn: string, { wal }: Backup): boolean {
  return parseLsn(lsn) >= (wal?.endBytes ?? 0);
}

function stopAtLsn(lsn: string, inclusive: "on" | "off"): ProgramSettings {
  return { recovery_target: [`recovery_target_lsn = '${lsn}'`, `recovery_target_inclusive = ${inclusive}`] };
}

/** Matches the table's name as pg_class stores it, padded with zeros. */
function buildNamePattern({ name, present }: LostTable): string {
  const bytes = Buffer.from(present[0]?.name ?? name.replace(/.*\./, "")).subarray(0, nameBytes - 1);
  return `${bytes.toString("hex").replace(/../g, "\\x$&")}\\x00{${nameBytes - bytes.length}}`;
}

/** `name` is that of the whole table, in full if production has its database and schema. */
type StorageId = Readonly<Record<"database" | "table" | "file" | "name", string>>;

function listKnownIds({ present, markers }: LostTable): readonly StorageId[] {
  const marked = markers.flatMap(({ storageId, table: name }) => {
    const [database, table = "", file = ""] = storageId?.split("/") ?? [];
    return database === undefined ? [] : { database, table, file, name };
  });
  return [...present.flatMap(({ ids, root }) => (ids === undefined ? [] : { ...ids, name: root })), ...marked];
}

/** A row of pg_class in the log counts unless production shows that it is in another database or schema. */
function listLoggedIds(classes: Records, database: string, { name, production }: LostTable): readonly StorageId[] {
  const [bareName = "", wantedSchema, wantedDatabase] = name.split(".").reverse();
  const all = production?.schemas ?? [];
  if (wantedDatabase && all.some((one) => (one.ids?.database === database) !== (one.database === wantedDatabase)))
    return [];
  const schemas = all.filter(({ ids }) => ids?.database === database);
  return classes.flatMap(([table = "", schemaId, file = ""]) => {
    const home = schemas.find(({ ids, schema }) =>
      schemaId === firstPublicSchemaId ? schema === "public" : ids?.schema === schemaId,
    );
    if (home === undefined) return { database, table, file, name };
    const isWanted = home.schema === (wantedSchema ?? home.schema);
    return isWanted ? { database, table, file, name: formatTableName({ ...home, name: bareName }) } : [];
  });
}

/** A transaction that unlinked files. Paths are like `base/5/16384`, and locked tables like `5/16384`. */
interface Unlink {
  readonly lsn: string;
  readonly extent: ReturnType<typeof parseExtent>;
  readonly removed: readonly string[];
  readonly locked: readonly string[];
  readonly created: readonly string[];
  readonly hasUncatalogued: boolean;
}

function parseUnlink(fields: readonly string[]): Unlink {
  const [removed = [], locked = [], created = []] = fields.slice(3, 6).map((list) => splitList(list, " "));
  const extent = parseExtent(fields.slice(1, 3));
  return { lsn: fields[0] ?? "", extent, removed, locked, created, hasUncatalogued: Number(fields[6]) > 0 };
}

/** Returns, for each transaction, which of the table's identities it concerns. The table is followed into its new files. */
function matchUnlinks(
  unlinks: readonly Unlink[],
  classes: Records,
  lost: LostTable,
): readonly (StorageId | undefined)[] {
  const databases = new Set(unlinks.flatMap(({ locked }) => locked.map((one) => posix.dirname(one))));
  const ids = [...listKnownIds(lost), ...[...databases].flatMap((database) => listLoggedIds(classes, database, lost))];
  return unlinks.map(({ removed, locked, created }) => {
    // A migration may drop the table and create another of that name, whose first file has the number of its OID.
    const replacements = created.filter((path) => !locked.some((table) => path.endsWith(`/${table}`)));
    const files = [...removed, ...replacements].map((path) => posix.basename(path));
    const match = ids.find(
      ({ database, table, file }) =>
        locked.includes(`${database}/${table}`) && (file === partitionedFile || files.includes(file)),
    );
    if (match !== undefined) ids.push(...created.map((path) => ({ ...match, file: posix.basename(path) })));
    return match;
  });
}

/**
 * DROP, TRUNCATE, SET TABLESPACE and a rewrite such as VACUUM FULL all lock the table and unlink its file. TRUNCATE and SET
 * TABLESPACE delete nothing from the catalogue, a rewrite fills a transient table, and only after DROP is the OID gone.
 */
function classifyUnlinks(records: Records, lost: LostTable): readonly FoundLoss[] {
  const unlinks = listRecords(records, "unlink").map(parseUnlink);
  const classes = listRecords(records, "class");
  const transientFiles = new Set(listRecords(records, "transient").map(([, , file]) => file));
  const matches = matchUnlinks(unlinks, classes, lost);
  const isRewrite = ({ created }: Unlink): boolean => created.some((path) => transientFiles.has(posix.basename(path)));
  const classify = (unlink: Unlink, index: number): Loss["kind"] | null => {
    const { removed, created, hasUncatalogued } = unlink;
    const match = matches[index];
    if (match === undefined) return created.length === 0 && lost.present.length === 0 ? "unnamed" : null;
    const staysInPlace = created.some((path) => removed.some((old) => posix.dirname(old) === posix.dirname(path)));
    if (!hasUncatalogued && created.length > 0) return staysInPlace ? "truncate" : null;
    const isSame = (id: Omit<StorageId, "name"> | undefined): boolean =>
      id?.database === match.database && id.table === match.table;
    const livesOn = matches.findLastIndex(isSame) > index || lost.production?.tables.some(({ ids }) => isSame(ids));
    return livesOn || isRewrite(unlink) ? null : "drop";
  };
  return unlinks.flatMap((unlink, index) => {
    const kind = classify(unlink, index);
    if (kind === null) return [];
    const table = matches[index]?.name ?? lost.name;
    return { kind, table, lsn: unlink.lsn, ...unlink.extent, taken: listTaken(unlink, matches[index], lost) };
  });
}

/** A transaction also locks tables that it only refers to, so a lock counts only if production has lost its relation. */
function listTaken(
  { removed, locked }: Unlink,
  match: StorageId | undefined,
  { production }: LostTable,
): Loss["taken"] {
  const formatId = (id: Pick<StorageId, "database" | "table"> | undefined): string => `${id?.database}/${id?.table}`;
  const kept = production && new Set([...production.tables, ...production.views].map(({ ids }) => formatId(ids)));
  return {
    lost_ids: locked.filter((id) => (kept === null ? id === formatId(match) : !kept.has(id))),
    lost_files: removed.map((path) => path.split("/").slice(-2).join("/")),
  };
}
