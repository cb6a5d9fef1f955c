import { sentence } from "../../../contract/i18n/message";
import { NotThere, type Probe } from "../../probe/probe";
import type { CassandraSite } from "./settings";

/** The moment at which a table was cleaned up last, as the node's log writes it: its texts sort as the moments do. By `keyspace.table`. */
export type Cleanups = ReadonlyMap<string, string>;

/**
 * The log goes on in a new file when it is large enough, and the old one is packed: what was written there within a day, as long as a cleanup may
 * take, is read too. After the new one, so that no line slips from the one to the other unseen. gzip unpacks logback's zip files as well.
 */
const script = `[ -r "$1/system.log" ] || { echo closed; exit; }
{ cat "$1/system.log"; find "$1" -maxdepth 1 -name 'system.log?*' -mtime -1 -exec gzip -cdf {} +; } |
 grep -E '(Finished Cleanup|No sstables to CLEANUP) for '`;

/** No table tells of a cleanup that is over (4.1, 5.0), its log alone does. A log may be large, so only a recovery asks. */
export function cleanupsProbe({ member, settings: { logDirectory } }: CassandraSite): Probe<Cleanups> {
  return {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", script, "sh", logDirectory] } },
    parse: (text) => {
      if (/^closed$/m.test(text))
        throw new NotThere(sentence("cassandra/log-closed", { member, path: `${logDirectory}/system.log` }));
      return parseCleanups(text);
    },
    asked: "for-recoveries",
    deadlineMs: 30_000,
  };
}

/**
 * ```
 * INFO  [RMI TCP Connection(4)-127.0.0.1] 2026-12-17T16:58:25,123 CompactionManager.java:512 - Finished Cleanup for shop.orders successfully
 * INFO  [RMI TCP Connection(4)-127.0.0.1] 2026-12-17T16:58:25,130 CompactionManager.java:480 - No sstables to CLEANUP for shop.carts
 * ```
 */
function parseCleanups(text: string): Cleanups {
  const latest = new Map<string, string>();
  for (const [, at = "", table = ""] of text.matchAll(
    /^.*?(\d{4}-\d\d-\d\d[ T][\d:,.]+).* (?:Cleanup|CLEANUP) for (\S+)/gm,
  ))
    if (at > (latest.get(table) ?? "")) latest.set(table, at);
  return latest;
}
