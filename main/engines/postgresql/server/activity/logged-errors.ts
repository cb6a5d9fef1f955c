// Names the errors that PostgreSQL has sent to its clients. It counts them only as rollbacks.
import { groupLogEntries } from "../../../../../contract/logic/log-patterns";
import { toTextPattern } from "../../../../../contract/logic/text-pattern";
import type { LogLine } from "../../../../../contract/model/logs";
import { unnamedError } from "../../../api/activity";

/** The other messages of this level refuse a login, or end a session at a shutdown. */
const failedRequestPattern =
  /^(?:terminating connection due to (?:conflict|(?:idle-in-)?transaction timeout)|out of (?:shared )?memory|permission denied|could not open file)/;
const maxNameLength = 300;

/** The first label counts, because a logged statement can contain another. */
const entryPattern = /(?:^|[^\p{L}])(\p{Lu}{3,}|\p{Script=Han}+|エラー): {2}(?:([0-9A-Z]{5}): )?(.*)/u;
const errorLabels = ["ERROR", "错误", "FEHLER", "ERREUR", "ERRORE", "ERRO", "ОШИБКА", "エラー"];
/** These follow from another error, or reach no client. */
const ignoredPattern = /^(?:current transaction is aborted|canceling autovacuum task|requested WAL|replication slot)/;

/** Parses `2026-12-31 22:31:07.412 CST [812] shop@shop ERROR:  integer out of range`. */
export function parseLoggedError(line: string): string | null {
  const [, label = "", sqlState, message = ""] = entryPattern.exec(line) ?? [];
  if (line.startsWith("\t") || ignoredPattern.test(message)) return null;
  const isFailure = label === "FATAL" ? failedRequestPattern.test(message) : errorLabels.includes(label);
  if (!isFailure) return null;
  // A pattern keeps only English words.
  const name = label === "ERROR" || label === "FATAL" ? nameError(message) : "";
  if (/[a-z]{3}/i.test(name)) return name;
  return sqlState === undefined ? unnamedError : `SQLSTATE ${sqlState}`;
}

/** Errors that differ only in a value, a size or a position get one name. */
function nameError(message: string): string {
  return toTextPattern(message.replace(/ at character (?:\d+|<\*>)$/, ""))
    .replace(/\b\d+(?= ?(?:bytes|[kMGT]B)\b)/g, "<*>")
    .replace(/(?:[:,]? \(?(?:<\*>|\[removed\])\)?)+$/, "")
    .slice(0, maxNameLength);
}

/** Only a `log_line_prefix` that ends in `%u@%d`, as Debian's does, names the account. */
export function findLoggedAccount(line: string): string | undefined {
  return /^(?:(?!: {2}).){0,200}? ([^\s@]+)@\S+ \S+: {2}/.exec(line)?.[1];
}

/** No health check sends data that is too large or out of range. */
const lostDataPattern = /^(?:index row|row is too big|value too long|nextval)|out of range|overflow/;

/** A client is named `role/application`. */
export function isOfOtherClient(line: string, clients: readonly string[]): boolean {
  if (lostDataPattern.test(parseLoggedError(line) ?? "")) return false;
  const account = findLoggedAccount(line);
  return account !== undefined && !clients.some((client) => client === account || client.startsWith(`${account}/`));
}

/**
 * Lists the table of each statement that failed while it waited for a row, as in a deadlock or at a lock timeout.
 * ```
 * ERROR:  deadlock detected
 * CONTEXT:  while updating tuple (0,3) in relation "stock"
 * ```
 */
export function listContendedTables(log: readonly LogLine[]): readonly string[] {
  const findTable = ({ text }: LogLine): string | undefined =>
    /CONTEXT: {2}while [a-z ]{1,40}\(\d+,\d+\) (?:of tuple )?in relation "([^"]{1,130})"/.exec(text)?.[1];
  return groupLogEntries(log)
    .flatMap(({ entries }) => entries)
    .filter(([head]) => parseLoggedError(head.text) !== null)
    .flatMap((entry) => entry.flatMap((line) => findTable(line) ?? []));
}
