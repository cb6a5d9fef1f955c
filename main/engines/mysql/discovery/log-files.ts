// Which files MySQL writes its error log to. From version 8.0, the sinks in `log_error_services` decide that.
import type { LogSource } from "../../api/logs";

const jsonSuffix = ".00.json";

/**
 * `path` is that of `log_error`. Returns null if the server logs to its standard error, and an empty path if it logs only to
 * syslog or nowhere. Without the built-in sink, the file of `log_error` stays readable and gets no more errors.
 */
export function findWrittenLogFile(path: string | null, services: string | null): string | null {
  if (services === null || /log_sink_internal/i.test(services)) return path;
  if (/log_sink_json/i.test(services)) return path === null ? null : path + jsonSuffix;
  return "";
}

/** The report of a crash goes to the file of `log_error`, whatever the sinks are. */
export function listLogFiles(path: string): readonly (LogSource & { readonly isAdditional?: true })[] {
  if (!path.endsWith(jsonSuffix)) return [{ kind: "file", path }];
  return [
    { kind: "file", path, convert: convertJsonLog },
    { kind: "file", path: path.slice(0, -jsonSuffix.length), isAdditional: true },
  ];
}

/**
 * Gives each record the form that the built-in sink writes.
 * ```
 * { "prio" : 2, "err_code" : 10055, "subsystem" : "Server", "msg" : "…", "time" : "2027-01-03T10:05:12.345678Z", "thread" : 8, "label" : "Warning" }
 * ```
 */
function convertJsonLog(text: string): string {
  return text.replace(/^\{.*\}$/gm, (line) => {
    try {
      return formatRecord(JSON.parse(line) as Record<string, string | number>);
    } catch (error) {
      // A full disk leaves a record unfinished, and the next one continues its line.
      if (error instanceof SyntaxError) return line;
      throw error;
    }
  });
}

function formatRecord(record: Readonly<Record<string, string | number>>): string {
  const { time = "", thread = 0, label = "Note", err_code: code = 0, subsystem = "Server", msg = "" } = record;
  const level = label === "Error" ? "ERROR" : label;
  return `${time} ${thread} [${level}] [MY-${String(code).padStart(6, "0")}] [${subsystem}] ${msg}`;
}
