import { createBackup, parseTimeMs, type BackupReader } from "../listing";

/**
 * `list-backups` deletes the index entries of backups that it cannot find, so it runs in Medusa's own Python with that
 * method disabled. Without --show-all, it lists only the backups that include this node. Its times have no zone.
 */
const script = String.raw`[ "$location" != default ] || location=/etc/medusa/medusa.ini
python=$(sed -n '1s,^#!\(/[^ ]*python[^ ]*\).*,\1,p' "$(command -v medusa)" 2>/dev/null)
for python in "$python" /usr/share/cassandra-medusa/bin/python python3; do [ ! -x "$python" ] || break; done
program='from medusa.medusacli import cli; from medusa.storage import Storage; Storage.remove_backup_from_index = lambda *_: None; cli()'
said=$(TZ=UTC LC_ALL=C.UTF-8 "$python" -B -c "$program" --config-file "$location" list-backups --show-all 2>&1) || fail "$said"
printf '%s\n' "$said" | grep ' (started: ' | tag backup`;

/** Medusa does not say whether an incomplete backup is still running. */
const maxRunningMs = 6 * 3_600_000;

export const medusaReader: BackupReader = {
  locationPattern: /^(?:default|\/.+)$/,
  script,
  // nightly (started: 2025-03-01 02:00:07, finished: Incomplete [2 of 3 nodes finished])
  parse: (listing, { everyMs }) =>
    listing.all("backup").map(([line = ""]) => {
      const [, label = "", started, finished = ""] = /^(.*) \(started: (.*?), finished: ([^,)]*)/.exec(line) ?? [];
      const dataAt = parseTimeMs(`${started ?? line}Z`);
      if (!finished.startsWith("Incomplete"))
        return { ...createBackup(label, parseTimeMs(`${finished}Z`), "usable"), dataAt };
      const isRunning = listing.nowMs - dataAt < Math.min(everyMs, maxRunningMs);
      return createBackup(label, dataAt, isRunning ? "running" : "truncated", finished);
    }),
};
