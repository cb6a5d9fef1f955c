import { createMessage } from "../../../../contract/i18n/message";
import type { LoadTable } from "../../../../contract/model/balance";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import { type Probe, ValueUnavailableError } from "../../../remote/probe/probe";
import type { LoadReader } from "../../api/load-reader";
import { buildRateTable, sampleCounterRates } from "../../shared/load/load-table";
import { fallBackToPollSession } from "../../shared/load/reserved-connection";
import { buildSessionTables, buildTableSizes, parseNamedAmounts, parseSessionRow } from "../../shared/load/sql";
import { buildRowWaitsStatement, metadataWaitsStatement, parseLockWaits, systemTime } from "../readings/locks";
import { type MysqlMemberConfig, buildMysqlLogin } from "../settings";
import { otherDatabasesSql } from "../readings/catalog";
import { canaryName } from "../../api/clients";

const sessionsStatement = `SELECT p.ID AS id, p.DB AS db, t.trx_rows_locked AS locks,
  CONCAT(p.USER, '@', IF(p.HOST LIKE '%:%', LEFT(p.HOST, CHAR_LENGTH(p.HOST) - LOCATE(':', REVERSE(p.HOST))), p.HOST)) AS account,
  COALESCE(NULLIF(p.STATE, ''), p.COMMAND) AS state,
  1000 * COALESCE(TIMESTAMPDIFF(SECOND, t.trx_started, ${systemTime}), IF(p.COMMAND = 'Sleep', NULL, p.TIME)) AS age_ms
FROM information_schema.PROCESSLIST p LEFT JOIN information_schema.INNODB_TRX t ON t.trx_mysql_thread_id = p.ID
WHERE p.ID <> CONNECTION_ID() AND p.USER NOT IN ('system user', 'event_scheduler', '${canaryName}') AND p.COMMAND NOT LIKE 'Binlog Dump%'`;

const sizesStatement = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name, DATA_LENGTH + INDEX_LENGTH AS amount
FROM information_schema.TABLES WHERE TABLE_SCHEMA NOT IN ${otherDatabasesSql} AND DATA_LENGTH + INDEX_LENGTH > 0 ORDER BY 2 DESC LIMIT 10`;

/** The row without a name shows whether the Performance Schema is on. MariaDB turns it off by default. */
const activityStatement = `(SELECT CONCAT(OBJECT_SCHEMA, '.', OBJECT_NAME) AS name, COUNT_STAR AS amount
FROM performance_schema.table_io_waits_summary_by_table WHERE OBJECT_SCHEMA NOT IN ${otherDatabasesSql} ORDER BY 2 DESC LIMIT 2000)
UNION ALL SELECT '', @@performance_schema`;

function parseActivity(text: string): ReadonlyMap<string, number> {
  const counts = parseNamedAmounts(text);
  if (counts.get("") === 0) throw new ValueUnavailableError(createMessage("load/needs-performance-schema"));
  return counts;
}

export async function readMysqlLoad({ settings }: MysqlMemberConfig, given: LoadReader): Promise<readonly LoadTable[]> {
  const reader = fallBackToPollSession(given);
  const createQuery = <T>(
    [statement, ...fallbackStatements]: readonly [string, ...string[]],
    parse: (text: string) => T,
  ): Probe<T> => ({
    ask: { kind: "mysql", login: buildMysqlLogin(settings), statement, fallbackStatements, endsSession: true },
    parse,
    deadlineMs: 10_000,
    maxBytes: 4 << 20,
  });
  const rowWaits = await reader.read(
    createQuery(
      [
        buildRowWaitsStatement("information_schema.INNODB_LOCK_WAITS", "trx_id"),
        buildRowWaitsStatement("performance_schema.data_lock_waits", "engine_transaction_id"),
      ],
      parseLockWaits,
    ),
  );
  const metadataWaits = await reader.read(createQuery([metadataWaitsStatement], parseLockWaits));
  const waits = [rowWaits, metadataWaits].flatMap((one) => (one.kind === "value" ? one.value : []));
  const listBlockers = (id: number): readonly string[] => [
    ...new Set(waits.filter(({ waiterId }) => waiterId === id).map(({ holder }) => String(holder.id))),
  ];
  const sessions = await reader.read(
    createQuery([sessionsStatement], (text) =>
      parseSqlRows("the sessions", text).map((row) => ({
        ...parseSessionRow(row),
        blockerIds: listBlockers(row.number("id")),
      })),
    ),
  );
  const sizes = await reader.read(createQuery([sizesStatement], (text) => [...parseNamedAmounts(text)]));
  const rates = await sampleCounterRates(reader, createQuery([activityStatement], parseActivity));
  return [
    ...buildSessionTables(sessions, "load/column.row-locks"),
    ...(rowWaits.kind === "value"
      ? []
      : [
          {
            title: createMessage("load/lock-waits"),
            columns: [],
            rows: [],
            ask: rowWaits.evidence.ask,
            problem: rowWaits.reason,
          },
        ]),
    buildTableSizes(createMessage("load/largest-tables"), sizes),
    buildRateTable(createMessage("load/busiest-tables"), rates, ["load/column.table", "load/column.rows"]),
  ];
}
