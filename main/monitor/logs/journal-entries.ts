import { z } from "zod";

/** A field that is not printable UTF-8 is an array of bytes, and a repeated field is an array of its values. */
const valueSchema = z.union([z.string(), z.array(z.number()).transform((bytes) => Buffer.from(bytes).toString())]);
const fieldSchema = z.union([valueSchema, z.array(valueSchema).transform((values) => values.at(-1))]).nullish();
const entrySchema = z.object({
  __CURSOR: z.string(),
  __REALTIME_TIMESTAMP: z.string(),
  _SOURCE_REALTIME_TIMESTAMP: fieldSchema,
  SYSLOG_IDENTIFIER: fieldSchema,
  _COMM: fieldSchema,
  _PID: fieldSchema,
  _TRANSPORT: fieldSchema,
  PRIORITY: fieldSchema,
  MESSAGE: fieldSchema,
});

export interface JournalEntry {
  readonly cursor: string;
  /** For example `1795517995.773 - etcd[98]: the message`, as `parseLogLines` expects it. A priority, such as `<4>`, replaces the dash. */
  readonly text: string;
}

/**
 * Parses `journalctl -o json`, the only format with Unix times before systemd 230. A last line that the size limit cut
 * off is left for the next read.
 * ```
 * {"__CURSOR":"s=0639…;i=4fc32;…","__REALTIME_TIMESTAMP":"1795517995773221","SYSLOG_IDENTIFIER":"etcd","_PID":"98","MESSAGE":"the message"}
 * ```
 */
export function parseJournalEntries(stdout: string): readonly JournalEntry[] {
  const lines = stdout.split("\n").slice(0, -1);
  return lines.filter((line) => line.startsWith("{")).map(parseEntry);
}

function parseEntry(line: string): JournalEntry {
  const entry = entrySchema.parse(JSON.parse(line));
  const timeMs = Math.floor(Number(entry._SOURCE_REALTIME_TIMESTAMP ?? entry["__REALTIME_TIMESTAMP"]) / 1_000);
  const program = `${entry.SYSLOG_IDENTIFIER ?? entry._COMM ?? "unknown"}${entry._PID ? `[${entry._PID}]` : ""}`;
  // Indented lines cannot pass for the start of another entry.
  const message = (entry.MESSAGE ?? "").trimEnd().replaceAll("\n", "\n  ");
  // Everything on standard output and error has the same priority. PostgreSQL sends each line of an entry to syslog apart.
  const priority = entry._TRANSPORT === "journal" && /^\d$/.test(entry.PRIORITY ?? "") ? `<${entry.PRIORITY}>` : "-";
  return { cursor: entry["__CURSOR"], text: `${(timeMs / 1_000).toFixed(3)} ${priority} ${program}: ${message}\n` };
}
