// The busiest tables of one database, with their indexes.
import { groupBy } from "../../../../../contract/logic/lists";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import type { CatalogueTable } from "../../../api/activity";

export const maxTables = 200;

/**
 * pg_get_indexdef would wait for a lock on the table, and print the values in an expression or predicate. This statement
 * builds the definition instead, and only for an index on plain columns.
 */
const definitionSql = `(SELECT CASE WHEN indisprimary THEN format('ALTER TABLE %s ADD CONSTRAINT %I PRIMARY KEY (%s);', t.name, x.relname, list)
  ELSE format('CREATE %sINDEX CONCURRENTLY %I ON %s USING %I (%s);', CASE WHEN indisunique THEN 'UNIQUE ' END, x.relname, t.name,
   (SELECT amname FROM pg_am WHERE oid = x.relam), list) END
 FROM (SELECT string_agg(quote_ident(attname) || CASE WHEN indoption[n] = 3 THEN ' DESC' ELSE '' END, ', ' ORDER BY n) AS list, count(*) AS plain
  FROM unnest(ARRAY(SELECT generate_series(0, indnatts - 1))) n JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[n]
  WHERE indoption[n] IN (0, 3) AND indcollation[n] = attcollation AND (SELECT opcdefault FROM pg_opclass WHERE oid = indclass[n])) columns
 WHERE plain = indnatts AND indpred IS NULL AND indimmediate AND NOT indisexclusion
  AND to_jsonb(i) ->> 'indnullsnotdistinct' IS DISTINCT FROM 'true')`;

/** pg_stat_user_tables would join and group every index of the database before the limit applies. */
export const tablesSql = `SELECT t.name, t.storage, pg_stat_get_numscans(t.oid) AS scans, pg_stat_get_tuples_returned(t.oid) AS scanned,
 pg_stat_get_tuples_inserted(t.oid) + pg_stat_get_tuples_updated(t.oid) AS written, pg_stat_get_tuples_deleted(t.oid) AS deleted,
 pg_stat_get_live_tuples(t.oid) AS live, pg_stat_get_dead_tuples(t.oid) AS dead, x.relname AS index, ${definitionSql} AS definition
FROM (SELECT oid, format('%s.%I', relnamespace::regnamespace, relname) AS name,
 concat_ws('/', (SELECT oid FROM pg_database WHERE datname = current_database()), oid, relfilenode) AS storage
 FROM (SELECT oid, relnamespace, relname, relfilenode FROM pg_class
 WHERE relkind IN ('r', 'm') AND relpersistence <> 't' AND oid >= 16384 ORDER BY pg_stat_get_blocks_fetched(oid) DESC, oid LIMIT ${maxTables}) busiest) t
LEFT JOIN pg_index i ON indrelid = t.oid AND indisvalid LEFT JOIN pg_class x ON x.oid = indexrelid`;

/** Parses a row per index, such as `{"name":"public.orders","scans":"3","scanned":"9000",…,"index":"orders_pkey","definition":"ALTER TABLE …"}`. */
export function parseTables(database: string, text: string): readonly CatalogueTable[] {
  return groupBy(parseSqlRows("the tables", text), (row) => row.text("name")).map((rows) => {
    const [row] = rows;
    return {
      name: `${database}.${row.text("name")}`,
      ...(row.has("storage") && { storageId: row.text("storage") }),
      fullScans: row.number("scans"),
      scannedRows: row.number("scanned"),
      writtenRows: row.number("written"),
      deletedRows: row.number("deleted"),
      liveRows: row.number("live"),
      deadRows: row.number("dead"),
      indexes: rows.flatMap((one) => {
        const [name, definition] = [one.textOrNull("index"), one.textOrNull("definition")];
        return name === null ? [] : { name, ...(definition !== null && { definition }) };
      }),
    };
  });
}
