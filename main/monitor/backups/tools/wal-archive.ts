import {
  classifyUnfinished,
  createBackup,
  maxListedBackups,
  parseTimeMs,
  type BackupReader,
  type ListedBackup,
  type Listing,
} from "../listing";
import { parseLsn, walRunsFunction } from "../wal-chain";
import { findDamageFunction } from "./base-backup";

/**
 * A segment's header has the system identifier at byte 24, and pg_control begins with it. pg_basebackup writes
 * backup_manifest last (from version 13). A `.backup` file in the archive proves only that a base backup was once taken.
 */
const script = String.raw`${walRunsFunction}
${findDamageFunction}
enter "$location"
unpack() { case $1 in *.gz) gzip -dc "$1";; *) cat "$1";; esac; }
list_files "$location" -maxdepth 1 -type f -size +0 | awk -v size="$segment" 'length($3) != 24 || size == 0 || $1 == size { print $3, $2 }' | wal_runs
last=$(ls "$location" | grep -E '^[0-9A-F]{24}(\.gz)?$' | tail -n 1)
put system $(unpack "$location/$last" 2>/dev/null | od -An -tu8 -j24 -N8 2>/dev/null)
if [ -z "$bases" ]; then
 newest "$location/*.backup*" ${maxListedBackups} | while read -r time size path; do
  put noted "$path" "$time" "$(unpack "$path" | grep -aE '^(START|STOP) (WAL|TIMELINE)' | tr '\n' ' ')"
 done
else
 enter_pattern "$bases"
 newest "$bases" ${maxListedBackups} | while read -r time size path; do
  [ -d "$path" ] || { put noted "$path" "$time"; continue; }
  [ -r "$path" ] || fail "$path: Permission denied"
  files=no wal=no
  for file in "$path"/global/pg_control "$path"/base.tar*; do [ ! -s "$file" ] || files=yes; done
  for file in "$path"/pg_wal/0* "$path"/pg_wal.tar*; do [ ! -s "$file" ] || wal=yes; done
  [ ! -e "$path/backup_manifest" ] || ! has_time || put damage "$path" "$(find_damage "$path")"
  put base "$path" "$(stat -c %Y "$path/backup_manifest" || touched "$path")" "$files" "$wal" "$(od -An -tu8 -N8 "$path/global/pg_control" | tr -d ' ')" "$(tail -n 6 "$path/backup_manifest" | grep Start-LSN | tail -n 1)"
 done 2>/dev/null
fi`;

export const walArchiveReader: BackupReader = {
  locationPattern: /^\/.+$/,
  script,
  hasWalArchive: true,
  parse: (listing) =>
    [...listing.all("noted").map(parseNote), ...listing.all("base").map((fields) => parseBase(listing, fields))].map(
      (backup) => ({ ...backup, systemId: backup.systemId || listing.text("system") || undefined }),
    ),
};

/** Parses `START WAL LOCATION: 0/2000028 (file …) STOP WAL LOCATION: 0/2000100 (file …) START TIMELINE: 1`. */
function parseNote([path = "", time, text = ""]: readonly string[]): ListedBackup {
  const [, start, end, timeline] = /LOCATION: (\S+).*LOCATION: (\S+).*START TIMELINE: (\d+)/.exec(text) ?? [];
  return { ...createBackup(path, parseTimeMs(time), "unverified"), wal: parseRange(timeline, start, end, true) };
}

/** The last field is like `{ "Timeline": 1, "Start-LSN": "0/2000028", "End-LSN": "0/2000100" }`. */
function parseBase(
  listing: Listing,
  [path = "", time, files, ownWal, systemId, range = ""]: readonly string[],
): ListedBackup {
  const at = parseTimeMs(time);
  if (files !== "yes") return createBackup(path, at, classifyUnfinished(listing, at), "global/pg_control");
  const [, timeline, start, end] = /"Timeline": (\d+), "Start-LSN": "(.+)", "End-LSN": "(.+)"/.exec(range) ?? [];
  const wal = parseRange(timeline, start, end, ownWal === "yes");
  return { ...createBackup(path, at, wal === undefined ? "unverified" : "usable"), systemId, wal };
}

function parseRange(
  timeline: string | undefined,
  start: string | undefined,
  end: string | undefined,
  isIncluded: boolean,
): ListedBackup["wal"] {
  return timeline === undefined
    ? undefined
    : { timeline: Number(timeline), startBytes: parseLsn(start), endBytes: parseLsn(end), isIncluded };
}
