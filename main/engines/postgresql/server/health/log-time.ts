/**
 * Parses the timestamp of a log line with the default log_line_prefix `%m [%p]`:
 * ```
 * 2026-11-24 10:58:12.345 UTC [57] LOG: database system is ready to accept connections
 * ```
 * The zone comes from `log_timezone`. It is an abbreviation (`CST`) or, if the zone has none, an offset (`+03`,
 * `+0545`).
 */
export function parseServerLogTime(line: string): string | null {
  const [, day, time, zone] =
    /^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d(?:\.\d{1,3})?) ([A-Z]{2,6}|[+-]\d\d(?:\d\d)?)\b/.exec(line) ?? [];
  return day === undefined ? null : `${day}T${time ?? ""} ${zone ?? ""}`;
}
