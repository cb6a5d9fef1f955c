// The tables and clients whose statements fail, as the error log names them.
import { readFacts } from "../../../../../contract/i18n/facts";
import type { LogErrorFacts } from "../../../../../contract/model/finding-facts";
import { quoteMysqlString } from "../../../../remote/probe/parse/mysql-quote";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { createCause, selectSubject } from "../../../shared/investigate/causes";
import type { LogSign } from "../../../shared/investigate/check-logs";
import type { MysqlSnapshot } from "../../snapshot";
import { findSubject, query } from "./sessions";

/**
 * ```
 * [ERROR] mariadbd: Index for table './shop/sessions.MYI' is corrupt; try to repair it
 * [ERROR] mysqld: Table './shop/item' is marked as crashed and last (automatic?) repair failed
 * ```
 * "Should be repaired" is left out, because by default the server then does so.
 */
export const damagedTableSign: LogSign = {
  code: "mysql/cause.table-damaged",
  pattern:
    /[Tt]able '(?:\.\/)?(?<table>[^']{1,300}?)(?:\.M[YA]I)?' is (?:corrupt; try to repair|marked as crashed and last)/,
};

/** `Aborted connection 431 to db: 'shop' user: 'mailer' host: '10.0.0.7' (Got a packet bigger than 'max_allowed_packet' bytes)` */
export const oversizedPacketSign: LogSign = {
  code: "mysql/cause.packet-too-large",
  pattern: /user: '(?<account>[^']{1,128})' host: '(?<client>[^']{1,255})' \(Got a packet bigger than/,
};

/** `[ERROR] mariadbd: The table 'sessions' is full` */
export const fullTablePattern = /The table '([^']{1,300})' is full/;

/** A full disk gives the same error, so the table must be one that is kept in memory. The line omits its database. */
export async function checkFullTable(inquiry: Inquiry<MysqlSnapshot>): Promise<CheckResult> {
  const [subject, server] = [selectSubject(inquiry)[0], findSubject(inquiry)];
  if (
    subject === undefined ||
    server === null ||
    readFacts<LogErrorFacts>(inquiry.finding.facts).pattern !== "mysql/log.table-full"
  )
    return {};
  const { lines } = await inquiry.readLog(subject);
  const name = lines.flatMap(({ text }) => fullTablePattern.exec(text)?.[1] ?? []).at(-1);
  if (name === undefined) return {};
  const statement = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name FROM information_schema.TABLES
WHERE TABLE_NAME = ${quoteMysqlString(name)} AND ENGINE = 'MEMORY' ORDER BY DATA_LENGTH + INDEX_LENGTH DESC LIMIT 1`;
  const rows = await query(inquiry, server, statement);
  if (rows.kind !== "value") return { unread: [rows.reason] };
  const causes = rows.value.map((row) =>
    createCause("mysql/cause.memory-table-full", { member: server.member, table: row.text("name") }),
  );
  return { causes };
}
