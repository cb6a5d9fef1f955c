// How far the sequences of one database are from their own end, or from that of a column that takes their values.
import type { MeasuredLimit } from "../../../../../contract/model/limits";
import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";

export type KeyUse = Pick<MeasuredLimit, "subject" | "used" | "limit" | "parts" | "command" | "facts">;

export interface KeyPage {
  readonly keys: readonly KeyUse[];
  /** The schemas with a sequence that could run out, and that the role may not read. */
  readonly closedSchemas: readonly string[];
  readonly sequenceCount: number;
}

/** Reading a sequence locks it until the statement ends, and the lock table that all sessions share has room for a few thousand. */
export const sequencesPerPage = 500;

/**
 * A sequence feeds the column that owns it, those whose default calls it without arithmetic, and those that refer to one of
 * these. The narrowest of them sets the limit. A sequence that cycles within its columns has none. Each lookup has
 * `OFFSET 0`, so that it uses its index even if the catalogue has never been analyzed.
 */
export function buildKeysSql(page: number): string {
  return `WITH page AS (SELECT * FROM pg_sequence ORDER BY seqrelid LIMIT ${sequencesPerPage} OFFSET ${page * sequencesPerPage}
), fed AS (
 SELECT seqrelid, relation, number FROM page, LATERAL (
  SELECT refobjid, refobjsubid FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = seqrelid AND deptype IN ('a', 'i')
  UNION SELECT adrelid, adnum FROM pg_depend, LATERAL (SELECT * FROM pg_attrdef WHERE oid = objid OFFSET 0) d
  WHERE refclassid = 'pg_class'::regclass AND refobjid = seqrelid AND classid = 'pg_attrdef'::regclass AND adbin::text NOT LIKE '%OPEXPR%'
  OFFSET 0) columns(relation, number)
), narrowest AS (
 SELECT DISTINCT ON (seqrelid) seqrelid, relation, attname, CASE WHEN attlen = 2 THEN 32767 ELSE 2147483647 END AS column_end
 FROM (SELECT *, 0 AS rank FROM fed UNION ALL SELECT seqrelid, conrelid, conkey[array_position(confkey, number::int2)], 1
  FROM fed JOIN pg_constraint ON contype = 'f' AND confrelid = relation) columns,
 LATERAL (SELECT * FROM pg_attribute WHERE attrelid = relation AND attnum = number OFFSET 0) a
 WHERE (SELECT coalesce(nullif(typbasetype, 0), oid) FROM pg_type WHERE oid = atttypid) IN ('int2'::regtype, 'int4'::regtype)
 ORDER BY seqrelid, attlen, rank, attinhcount, relation
), ranges AS (
 SELECT seqrelid, relation, attname, column_end, seqcycle, abs(seqincrement::numeric) AS step, sign(seqincrement::numeric) AS direction,
  CASE WHEN seqincrement > 0 THEN seqmax ELSE -seqmin::numeric END AS sequence_end,
  greatest(0, CASE WHEN seqincrement > 0 THEN seqmin ELSE -seqmax::numeric END - 1) AS base,
  has_sequence_privilege(seqrelid, 'SELECT, USAGE') AS may_read
 FROM page LEFT JOIN narrowest USING (seqrelid) WHERE (SELECT relpersistence FROM pg_class WHERE oid = seqrelid) <> 't'
), used AS (
 SELECT *, least(sequence_end, column_end) AS last, CASE WHEN may_read THEN direction * pg_sequence_last_value(seqrelid) END AS value
 FROM ranges WHERE NOT seqcycle OR column_end < sequence_end OFFSET 0)
SELECT (SELECT count(*) FROM pg_sequence) AS sequences, may_read, value, last, base, direction, value + step > last AS is_used_up,
 (pg_identify_object('pg_class'::regclass, seqrelid, 0)).identity AS sequence, sequence_end < 9e18 AS is_sequence_narrow,
 (SELECT relnamespace::regnamespace FROM pg_class WHERE oid = seqrelid) AS schema, quote_ident(attname) AS column,
 CASE WHEN column_end <= sequence_end THEN (pg_identify_object('pg_class'::regclass, relation, 0)).identity END AS table
FROM (SELECT set_config('lock_timeout', '500', true) OFFSET 0) always LEFT JOIN (
 (SELECT * FROM used WHERE value IS NOT NULL ORDER BY (value - base) / greatest(1, last - base) DESC LIMIT 10)
 UNION ALL (SELECT * FROM used WHERE NOT may_read AND last < 1e12 ORDER BY seqrelid LIMIT 10)) fullest ON true`;
}

/** Parses rows such as `{"sequences":"2","may_read":"t","value":"2140000000","last":"2147483647","table":"public.events","column":"id",…}`. */
export function parseKeys(database: string, text: string): KeyPage {
  const rows = parseSqlRows("the sequences", text);
  return {
    keys: rows.filter((row) => row.textOrNull("may_read") === "t").map((row) => readKey(database, row)),
    closedSchemas: rows.filter((row) => row.textOrNull("may_read") === "f").map((row) => row.text("schema")),
    sequenceCount: rows[0]?.number("sequences") ?? 0,
  };
}

function readKey(database: string, row: SqlRow): KeyUse {
  const [table, sequence] = [row.textOrNull("table"), row.text("sequence")];
  const [value, last, base, direction] = [
    row.number("value"),
    row.number("last"),
    row.number("base"),
    row.number("direction"),
  ];
  const limit = Math.max(1, last - base);
  const statements = [
    ...(table === null ? [] : [`ALTER TABLE ${table} ALTER COLUMN ${row.text("column")} TYPE bigint;`]),
    ...(row.flag("is_sequence_narrow")
      ? [`ALTER SEQUENCE ${sequence} AS bigint NO ${direction > 0 ? "MAXVALUE" : "MINVALUE"};`]
      : []),
  ];
  return {
    subject: `${database}.${table === null ? sequence : `${table}.${row.text("column")}`}`,
    // The last values of a bigint are equal as JavaScript numbers.
    used: row.flag("is_used_up") ? limit : Math.min(Math.max(0, value - base), limit * (1 - Number.EPSILON)),
    limit,
    parts: "subject",
    command: statements.join(" ") || `ALTER SEQUENCE ${sequence} RESTART WITH <an unused value>;`,
    facts: { database, value: direction * value, last: direction * last, isColumn: table !== null },
  };
}
