// How much of their range AUTO_INCREMENT columns and MariaDB's sequences have used.
import type { MeasuredLimit } from "../../../../contract/model/limits";
import { quoteMysqlIdentifier } from "../../../remote/probe/parse/mysql-quote";
import type { SqlRow } from "../../../remote/probe/parse/rows";

export type KeyUse = Omit<MeasuredLimit, "member" | "evidence">;

const bitsByType: Readonly<Record<string, number>> = { tinyint: 8, smallint: 16, mediumint: 24, int: 32, bigint: 64 };

export function parseKeyUse(
  columns: readonly SqlRow[],
  counters: readonly SqlRow[],
  sequences: readonly SqlRow[],
): readonly KeyUse[] {
  const nextByTable = new Map(counters.map((row) => [quoteTable(row), row.numberOrNull("next")]));
  const sequenceByDefault = new Map(sequences.map((row) => [`nextval(${quoteTable(row)})`, row]));
  const ofColumns = columns.flatMap((column) => {
    const source = column.textOrNull("source");
    if (source === null) return describeAutoIncrement(column, nextByTable.get(quoteTable(column)) ?? null);
    const sequence = sequenceByDefault.get(source);
    return sequence === undefined ? [] : describeFedColumn(column, sequence);
  });
  return [...ofColumns, ...sequences.flatMap(describeSequence)];
}

function quoteTable(row: SqlRow): string {
  return `${quoteMysqlIdentifier(row.text("db"))}.${quoteMysqlIdentifier(row.text("name"))}`;
}

/** The type is written like `int(10) unsigned`. Returns null for a floating-point column. */
function describeColumn(column: SqlRow, attributes: string): Omit<KeyUse, "used"> | null {
  const type = column.text("type");
  const bits = bitsByType[type.replace(/\W.*/, "")];
  if (bits === undefined) return null;
  const isUnsigned = type.includes("unsigned");
  const subject = `${column.text("db")}.${column.text("name")}.${column.text("part")}`;
  const limit = 2 ** (isUnsigned ? bits : bits - 1) - 1;
  if (isUnsigned && bits === 64) return { kind: "mysql/limit.widest-keys", subject, limit, parts: "subject" };
  const wider = isUnsigned || bits === 64 ? "BIGINT UNSIGNED" : "BIGINT";
  const command = `ALTER TABLE ${quoteTable(column)} MODIFY ${quoteMysqlIdentifier(column.text("part"))} ${wider} NOT NULL ${attributes};`;
  return { kind: "mysql/limit.keys", subject, limit, parts: "subject", command };
}

/** MySQL's counter stops at the type's last value, so that value counts as used. */
function describeAutoIncrement(column: SqlRow, next: number | null): readonly KeyUse[] {
  const key = describeColumn(column, "AUTO_INCREMENT");
  return key === null || next === null ? [] : [{ ...key, used: next >= key.limit ? key.limit : Math.max(0, next - 1) }];
}

function describeFedColumn(column: SqlRow, sequence: SqlRow): readonly KeyUse[] {
  const key = describeColumn(column, `DEFAULT ${column.text("source")}`);
  if (key === null || sequence.number("increment") < 0 || sequence.number("maximum_value") <= key.limit) return [];
  return [{ ...key, used: countCertainlyUsed(sequence, 0, key.limit) }];
}

function describeSequence(sequence: SqlRow): readonly KeyUse[] {
  if (sequence.number("cycle_option") === 1) return [];
  const isFalling = sequence.number("increment") < 0;
  const limit = sequence.number("maximum_value") - sequence.number("minimum_value") + 1;
  const origin = isFalling ? sequence.number("maximum_value") + 1 : sequence.number("minimum_value") - 1;
  return [
    {
      kind: "mysql/limit.sequences",
      subject: `${sequence.text("db")}.${sequence.text("name")}`,
      used: countCertainlyUsed(sequence, origin, limit),
      limit,
      parts: "subject",
      command: `ALTER SEQUENCE ${quoteTable(sequence)} ${isFalling ? "NO MINVALUE" : "NO MAXVALUE"};`,
    },
  ];
}

/** A sequence shows only where its cache ends. The cached values may not have been handed out. */
function countCertainlyUsed(sequence: SqlRow, origin: number, limit: number): number {
  const increment = sequence.number("increment") || 1;
  const last = sequence.number("next") - increment * Math.max(1, sequence.number("cache_size"));
  return Math.min(limit, Math.max(0, (last - origin) * Math.sign(increment)));
}
