// Gives the records of PostgreSQL's csvlog and jsonlog the form that they have on stderr, with Debian's `log_line_prefix`.

/** By jsonlog's keys. They are the same from version 10 to 18, which have only added columns at the end. */
const csvColumns = {
  timestamp: 0,
  user: 1,
  dbname: 2,
  pid: 3,
  error_severity: 11,
  message: 13,
  detail: 14,
  hint: 15,
  internal_query: 16,
  context: 18,
  statement: 19,
};

type LogRecord = Readonly<Partial<Record<keyof typeof csvColumns, string>>>;

/** Matches up to the session's ID and line number, which a line within a quoted statement does not have. */
const csvStartPattern =
  /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3} [^,\n]{1,10},(?:(?:"(?:[^"\n]|"")*")?,){2}\d*,(?:"[^"\n]*")?,[\da-f]+\.[\da-f]+,\d+,/gm;

/**
 * A quoted field may span lines. A read may begin within one, so whatever precedes the first record is dropped.
 * ```
 * 2027-01-02 16:58:12.345 UTC,"shop","shop",812,"10.0.0.7:41234",6957f8a4.32c,1,"INSERT",2027-01-02 16:58:10 UTC,3/7,0,ERROR,22012,"division by zero",,,,,,"select
 * 1/0",,,"psql","client backend",,0
 * ```
 */
export function convertCsvLog(text: string): string {
  const entries: string[] = [];
  const starts = new RegExp(csvStartPattern);
  for (let start = starts.exec(text); start !== null; start = starts.exec(text)) {
    const { fields, endAt } = readCsvFields(text, start.index);
    starts.lastIndex = endAt;
    const named = Object.entries(csvColumns).map(([name, column]) => [name, fields[column]] as const);
    entries.push(formatRecord(Object.fromEntries(named)));
  }
  return entries.join("");
}

/** An empty field without quotes is absent. So is a last field that the end of the text has cut. */
function readCsvFields(text: string, startAt: number): { fields: readonly (string | undefined)[]; endAt: number } {
  const fields: (string | undefined)[] = [];
  for (let at = startAt; ;) {
    const endAt = findFieldEnd(text, at);
    if (endAt === null) return { fields, endAt: text.length };
    const field = text.slice(at, endAt);
    fields.push(field.startsWith('"') ? field.slice(1, -1).replaceAll('""', '"') : field || undefined);
    if (text[endAt] !== ",") return { fields, endAt };
    at = endAt + 1;
  }
}

/** Returns null if a quote is not closed. */
function findFieldEnd(text: string, startAt: number): number | null {
  let at = startAt;
  while (text[at] === '"') {
    at = text.indexOf('"', at + 1) + 1;
    if (at === 0) return null;
  }
  while (at < text.length && text[at] !== "," && text[at] !== "\n") at += 1;
  return at;
}

/**
 * Each record is one line, since version 15.
 * ```
 * {"timestamp":"2027-01-02 16:58:12.345 UTC","user":"shop","dbname":"shop","pid":812,"error_severity":"ERROR","state_code":"22012","message":"division by zero"}
 * ```
 */
export function convertJsonLog(text: string): string {
  const lines = text.split("\n").filter((line) => line.startsWith('{"timestamp":'));
  return lines.map((line) => formatRecord(parseJsonLine(line))).join("");
}

/** A full disk or a crash leaves a record unfinished, and the next one continues its line. */
function parseJsonLine(line: string): LogRecord {
  try {
    const fields = JSON.parse(line.slice(line.lastIndexOf('{"timestamp":'))) as Record<string, string | number>;
    return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, String(value)]));
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}

/** Gives no line for an unfinished record. */
function formatRecord(record: LogRecord): string {
  if (record.message === undefined) return "";
  const { timestamp = "", pid = "0", user, dbname } = record;
  const prefix = `${timestamp} [${pid}] ${user === undefined ? "" : `${user || "[unknown]"}@${dbname || "[unknown]"} `}`;
  const parts = [
    [record.error_severity ?? "LOG", record.message],
    ["DETAIL", record.detail],
    ["HINT", record.hint],
    ["QUERY", record.internal_query],
    ["CONTEXT", record.context],
    ["STATEMENT", record.statement],
  ] as const;
  return parts
    .map(([label, text]) => (text === undefined ? "" : `${prefix}${label}:  ${text.replaceAll("\n", "\n\t")}\n`))
    .join("");
}
