// A server blocks a host after `max_connect_errors` handshakes in a row have failed, as one with a bad certificate does. Only
// a successful login resets that count, and a rejected one leaves it alone. So a try with TLS is made only while there is room.
import { createMessage } from "../../../../../contract/i18n/message";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import { ParseError, type Reading } from "../../../../remote/probe/probe";
import type { ConnectionResult } from "../../../api/connections";
import type { PlanLookup } from "../../../api/recovery";
import { parseOnlyRow } from "../../reading/server-state";
import { buildMysqlLogin } from "../../settings";
import type { MysqlServer } from "../../snapshot";

const limitStatement = `SELECT @@global.max_connect_errors AS max_errors, @@global.performance_schema AS has_table,
 NOT @@global.skip_name_resolve AND @@global.host_cache_size > 0 AS is_used`;
/** The replica's address may be translated on its way, so the worst host counts. One that is blocked has nothing to lose. */
const tableStatement = `SELECT COALESCE(MAX(SUM_CONNECT_ERRORS), 0) AS errors FROM performance_schema.host_cache
 WHERE SUM_CONNECT_ERRORS < @@global.max_connect_errors`;
/** The second counter, of MariaDB 10.4, leaves out the rejected logins, such as those of Evenkeel's own port tests. */
const totalStatement = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Aborted_connects', 'Aborted_connects_preauth')";

/** Half of the allowance is left to the replica itself. Returns null while a lookup is due. */
export function checkHandshakeAllowance(source: MysqlServer, lookUp: PlanLookup): "allowed" | ConnectionResult | null {
  const read = <T>(statement: string, parse: (text: string) => T): Reading<T> | null =>
    lookUp(source.node, {
      ask: { kind: "mysql", login: buildMysqlLogin(source.memberConfig.settings), statement },
      parse,
    });
  const cache = read(limitStatement, parseHostCache);
  if (cache?.kind !== "value") return cache && { kind: "untried", cause: cache.reason };
  const { isUsed, hasTable, limit } = cache.value;
  if (!isUsed) return "allowed";
  const exact = hasTable
    ? read(tableStatement, (text) => parseOnlyRow("the host cache", text).number("errors"))
    : undefined;
  // MariaDB has no Performance Schema by default. No host can have failed more often than all together.
  const errors = exact === null || exact?.kind === "value" ? exact : read(totalStatement, parseTotal);
  if (errors?.kind !== "value") return errors && { kind: "untried", cause: errors.reason };
  if (errors.value + 1 <= limit / 2) return "allowed";
  return {
    kind: "untried",
    cause: createMessage("mysql/connection.could-block", { peer: source.member, count: errors.value, limit }),
  };
}

function parseHostCache(text: string): {
  readonly isUsed: boolean;
  readonly hasTable: boolean;
  readonly limit: number;
} {
  const row = parseOnlyRow("the host cache", text);
  return {
    isUsed: row.number("is_used") === 1,
    hasTable: row.number("has_table") === 1,
    limit: row.number("max_errors"),
  };
}

/** Parses `[{"Variable_name":"Aborted_connects","Value":"3"}]`. */
function parseTotal(text: string): number {
  const counts = parseSqlRows("the aborted connections", text).map((row) => row.number("Value"));
  if (counts.length === 0) throw new ParseError("the aborted connections", text);
  return Math.min(...counts);
}
