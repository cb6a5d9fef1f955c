import { createMessage } from "../../../../contract/i18n/message";
import type { LoadTable } from "../../../../contract/model/balance";
import { type Probe, ValueUnavailableError } from "../../../remote/probe/probe";
import type { LoadReader } from "../../api/load-reader";
import { buildRateTable, sampleCounterRates } from "../../shared/load/load-table";
import { fallBackToPollSession } from "../../shared/load/reserved-connection";
import { buildTableSizes, parseNamedAmounts } from "../../shared/load/sql";
import { type MysqlMemberConfig, buildMysqlLogin } from "../settings";
import { otherDatabasesSql } from "../reading/catalog";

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
  const createQuery = <T>(statement: string, parse: (text: string) => T): Probe<T> => ({
    ask: { kind: "mysql", login: buildMysqlLogin(settings), statement, endsSession: true },
    parse,
    deadlineMs: 10_000,
    maxBytes: 4 << 20,
  });
  const sizes = await reader.read(createQuery(sizesStatement, (text) => [...parseNamedAmounts(text)]));
  const rates = await sampleCounterRates(reader, createQuery(activityStatement, parseActivity));
  return [
    buildTableSizes(createMessage("load/largest-tables"), sizes),
    buildRateTable(createMessage("load/busiest-tables"), rates, ["load/column.table", "load/column.rows"]),
  ];
}
