// Where a PostgreSQL server logs, with or without Patroni.
import { translateLabel } from "../../../../../contract/logic/postgresql-labels";
import type { LogSource } from "../../../api/logs";
import { convertCsvLog, convertJsonLog } from "./log-records";

/**
 * The logging collector lists its current file for each destination, since version 10. Of several, `stderr` is read, because
 * it also has the output of commands such as `archive_command`.
 */
export function describeCollectedLog(hostDataDirectory: string): Extract<LogSource, { kind: "listed" }> {
  return {
    kind: "listed",
    list: `${hostDataDirectory}/current_logfiles`,
    word: "stderr",
    converters: { csvlog: convertCsvLog, jsonlog: convertJsonLog },
  };
}

/**
 * ```
 * 2027-01-02 16:58:12.345 UTC [57] LOG:  redirecting log output to logging collector process
 * 2027-01-02 16:58:12.345 UTC [57] HINT:  Future log output will appear in directory "log".
 * ```
 */
export function isRedirected(texts: readonly string[]): boolean {
  const last = texts.findLast((text) => /[A-Z]: {2}/.test(translateLabel(text))) ?? "";
  return /HINT: {2}Future log output will |LOG: {2}(?:\w{5}: )?(?:redirecting|ending) log output to /.test(last);
}
