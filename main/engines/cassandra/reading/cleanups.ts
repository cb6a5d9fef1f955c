import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe } from "../../../remote/probe/probe";
import type { CassandraMemberConfig } from "../settings";

/**
 * The time of each table's last cleanup, keyed by `keyspace.table`. The values are log timestamps, which sort
 * chronologically as strings.
 */
export type LastCleanupTimeByTable = ReadonlyMap<string, string>;

/**
 * Shell script that prints the "cleanup finished" lines of `system.log` and of the logs rotated within the last day. It
 * reads the rotated logs last, so that a concurrent rotation cannot hide a line. gzip also decompresses logback's zip
 * files.
 */
const cleanupLogScript = `[ -r "$1/system.log" ] || { echo closed; exit; }
{ cat "$1/system.log"; find "$1" -maxdepth 1 -name 'system.log?*' -mtime -1 -exec gzip -cdf {} +; } |
 grep -E '(Finished Cleanup|No sstables to CLEANUP) for '`;

/**
 * Reads finished cleanups from the log, because no system table records them (4.1, 5.0). The log can be large, so this
 * probe runs only for recoveries.
 */
export function createCleanupHistoryProbe({
  member,
  settings: { logDirectory },
}: CassandraMemberConfig): Probe<LastCleanupTimeByTable> {
  return {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", cleanupLogScript, "sh", logDirectory] } },
    parse: (text) => {
      if (/^closed$/m.test(text))
        throw new ValueUnavailableError(
          createMessage("cassandra/log-closed", { member, path: `${logDirectory}/system.log` }),
        );
      return parseCleanups(text);
    },
    asked: "for-recoveries",
    deadlineMs: 30_000,
  };
}

/**
 * Parses the time of each table's latest cleanup from log lines such as:
 * ```
 * INFO [RMI TCP Connection(4)-127.0.0.1] 2026-12-17T16:58:25,123 CompactionManager.java:512 - Finished Cleanup for shop.orders successfully
 * INFO [RMI TCP Connection(4)-127.0.0.1] 2026-12-17T16:58:25,130 CompactionManager.java:480 - No sstables to CLEANUP for shop.carts
 * ```
 */
function parseCleanups(text: string): LastCleanupTimeByTable {
  const latest = new Map<string, string>();
  for (const [, at = "", table = ""] of text.matchAll(
    /^.*?(\d{4}-\d\d-\d\d[ T][\d:,.]+).* (?:Cleanup|CLEANUP) for (\S+)/gm,
  ))
    if (at > (latest.get(table) ?? "")) latest.set(table, at);
  return latest;
}
