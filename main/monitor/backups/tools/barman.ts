import {
  classifyUnfinished,
  createBackup,
  parseAssignments,
  parseTimeMs,
  type BackupReader,
  type ListedBackup,
  type Listing,
} from "../listing";
import { parseLsn, walRunsFunction } from "../wal-chain";
import { findDamageFunction } from "./base-backup";

/** Defines `barman_files`, which prints Barman's configuration. Its output holds secrets and must be filtered. */
export const barmanFilesFunction = String.raw`barman_files() {
 for file in "$config" ~/.barman.conf /etc/barman.conf /etc/barman/barman.conf; do [ ! -r "$file" ] || break; done
 more=$(sed -n 's/^configuration_files_directory *= *//p' "$file")
 for file in "$file" "$more"/*.conf; do cat "$file"; echo; done
} 2>/dev/null`;

/**
 * Reads Barman's files instead of running it: `barman check` creates directories, and `list-backups` trusts its index.
 * Segments move from `incoming` and `streaming` to `wals`, so those are listed first. A segment counts only if it has
 * the size that the index gives. Newer versions keep backup.info in `meta`.
 */
const script = String.raw`${walRunsFunction}
${findDamageFunction}
${barmanFilesFunction}
setting() { barman_files | awk -v own="[$location]" -v key="$1" -v value="$2" '
 /^\[/ { section = $1 } (section == own || section == "[barman]") && $0 ~ "^" key " *=" { sub(/^[^=]*= */, ""); gsub(/"| +$/, ""); value = $0 }
 END { print value }'; }
case $location in /*) home=$location;; *) home=$(setting backup_directory "$(setting barman_home /var/lib/barman)/$location");; esac
base=$(setting basebackups_directory "$home/base") wals=$(setting wals_directory "$home/wals")
enter "$base"; enter "$wals"
put directories "$base" "$wals" "$(setting incoming_wals_directory "$home/incoming")" "$(setting streaming_wals_directory "$home/streaming")"
case $(setting streaming_archiver off) in [Oo][Nn]|[Tt]*|[Yy]*|1) put slot "$(setting slot_name)";; esac
for info in "$base"/*/backup.info "$home"/meta/*-backup.info; do
 [ -e "$info" ] || continue
 [ -r "$info" ] || fail "$info: Permission denied"
 id=$(echo "$info" | sed 's,.backup\.info$,,; s,.*/,,') files=no
 for file in "$base/$id"/data/global/pg_control "$base/$id"/data/base.tar*; do [ ! -s "$file" ] || files=yes; done
 ! grep -q '^snapshots_info=[^N]' "$info" || files=elsewhere
 time=$(stat -c %Y "$info"); grep -Eq '^status=(DONE|FAILED|WAITING)' "$info" || [ ! -d "$base/$id" ] || time=$(touched "$base/$id")
 put backup "$id" "$time" "$files" "$(grep -E '^(status|error|end_time|begin_xlog|end_xlog|timeline|size|systemid|parent_backup_id)=' "$info" | tr '\n' '\t')"
done
ls -r "$base" | head -n 3 | while read -r id; do ! has_time || put damage "$id" "$(find_damage "$base/$id/data")"; done
{ cat "$wals"/*xlog.db | tag index
  for name in incoming streaming; do list_files "$(setting "$name"_wals_directory "$home/$name")" -type f | tag new; done
  list_files "$wals" -type f | tag kept
} 2>/dev/null | awk '$1 == "index" { size[$2] = $3; next } { sub(/.*\//, "", $4) }
 $2 > 0 && ($1 == "new" || !($4 in size) || size[$4] == $2) { print $4, $3 }' | wal_runs`;

export const barmanReader: BackupReader = {
  locationPattern: /^(?:\w[\w.-]*|\/.+)$/,
  script,
  hasWalArchive: true,
  parse: (listing) => [
    ...new Map(listing.all("backup").map((fields) => [fields[0], parseBackup(listing, fields)])).values(),
  ],
};

function parseBackup(listing: Listing, [label = "", time, files, ...fields]: readonly string[]): ListedBackup {
  const { status, error, size, systemid, timeline, parent_backup_id: parent, ...info } = parseAssignments(fields);
  const at = parseTimeMs(info["end_time"] ?? time);
  if (status === "FAILED") return createBackup(label, at, "failed", error);
  const unfinished = classifyUnfinished(listing, at);
  const isCopied = status === "DONE" || (status === "WAITING_FOR_WALS" && unfinished !== "running");
  if (!isCopied) return createBackup(label, at, unfinished);
  if (files === "no") return createBackup(label, at, "truncated", "global/pg_control");
  return {
    ...createBackup(label, at, files === "yes" ? "usable" : "unverified"),
    sizeBytes: size === undefined ? null : Number(size),
    isIncremental: parent !== undefined,
    needs: parent === undefined ? [] : [parent],
    systemId: systemid,
    wal: { timeline: Number(timeline), startBytes: parseLsn(info["begin_xlog"]), endBytes: parseLsn(info["end_xlog"]) },
  };
}
