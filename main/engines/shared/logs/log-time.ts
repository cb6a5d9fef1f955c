/**
 * Creates a timestamp parser for logs in the host's local time without a zone, as log4j and Python write them.
 * `pattern` must capture the date, the time and the milliseconds.
 */
export function createLocalTimeParser(pattern: RegExp): (line: string) => string | null {
  return (line) => {
    const [, day, time, milliseconds] = pattern.exec(line) ?? [];
    return day === undefined ? null : `${day}T${time ?? ""}.${milliseconds ?? ""}`;
  };
}
