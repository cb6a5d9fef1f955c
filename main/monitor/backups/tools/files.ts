// Backups that are single files. Only its content shows whether a file is whole: a failed dump that is piped to gzip
// exits with 0 and leaves a fresh, valid archive.
import { quoteShellArgs } from "../../../remote/ssh/quote";
import {
  createBackup,
  maxListedBackups,
  parseTimeMs,
  rejectListing,
  type BackupReader,
  type ListedBackup,
  type Listing,
} from "../listing";
import { loadScript } from "../../../remote/ssh/script";

/** An inspection has the file in `$f`, and prints `whole`, `cut` or `unknown`, then the position, the data's time and `$holds`. */
const inspectionPrologue = String.raw`f=$1 holds=
say() { printf '%s\t%s\t%s\t%s' "$1" "$2" "$3" "$holds"; exit; }
case $f in *.gz|*.tgz) z='gzip -dc';; *.bz2) z='bzip2 -dc';; *.xz) z='xz -dc';; *.zst) z='zstd -dc';; *.lz4) z='lz4 -dc';; *.gpg|*.age|*.enc|*.zip) z=;; *) z=cat;; esac
[ -s "$f" ] || say cut
set -- $z; [ -n "$z" ] && command -v "$1" >/dev/null || say unknown
first() { $z <"$f" | head -c "$1" | tr -d '\000'; }
last() { if [ "$z" = cat ]; then tail -c "$1" "$f"; else { $z <"$f" || head -c "$1" /dev/zero; } | tail -c "$1"; fi; }
hex() { od -An -v -tx1 | tr -d ' \n'; }
other() { [ "$z" = cat ] || $z <"$f" >/dev/null || say cut; say unknown; }
[ -d "$f" ] || [ -n "$(first 4096)" ] || say cut`;

const dumpContentsScript = loadScript(new URL("./dump-contents.sh", import.meta.url));

/** `pg_restore -l` accepts a truncated file, so the whole dump is converted. A plain dump's marker is not its last line. */
const inspectDump = String.raw`${dumpContentsScript}
restore() { said=$(pg_restore -f /dev/null "$@" 2>&1) && say whole
 case $said in *'end of file'*|*'too short'*|*'could not uncompress'*|*'could not read'*|*'could not open input'*) say cut;; esac; say unknown; }
if [ -d "$f" ]; then [ ! -e "$f/toc.dat" ] || { holds=$(list_archive "$f"); restore "$f"; }; say unknown; fi
[ "$($z <"$f" | head -c 262 | tail -c 5)" != ustar ] || { $z <"$f" | tar -t >/dev/null || say cut
 [ "$(first 7)" = toc.dat ] || say unknown; holds=$($z <"$f" | list_archive -Ft); $z <"$f" | restore -Ft; exit; }
case $(first 300) in
 PGDMP*) holds=$($z <"$f" | list_archive); $z <"$f" | restore; exit;;
 *'PostgreSQL database cluster dump'*) mark='PostgreSQL database cluster dump complete';;
 *'PostgreSQL database dump'*) mark='PostgreSQL database dump complete';;
 *'-- MySQL dump'*|*'-- MariaDB dump'*) mark='Dump completed';;
 Usage:*|*dump:\ *rror*) say cut;;
 *) other;;
esac
ending=$(last 4096 | tr -d '\000')
printf '%s\n' "$ending" | tail -n 8 | grep -aq "^-- $mark" || say cut
holds=$(list_script)
say whole "$({ first 65536; printf '\n%s\n' "$ending"; } | awk '/^(-- |.. )?SET (GLOBAL gtid_slave_pos|@@GLOBAL.GTID_PURGED)=/ { on = 1 } on { printf "%s", $0; if (/;/) exit }' | sed -n "s/.*'\([0-9a-z_:,-]*\)';.*/\1/p")"`;

/** An RDB file ends with the byte FF and a checksum. Its `ctime` gives away a fresh copy of an old snapshot. */
const inspectRedis = String.raw`case $(first 6) in REDIS*|VALKEY) ;; *) other;; esac
case $(last 9 | hex) in ff*) ;; *) say cut;; esac
saved=$($z <"$f" | head -c 200 | hex | sed -nE 's/.*6374696d65c2(..)(..)(..)(..).*/0x\4\3\2\1/p')
check=$(command -v redis-check-rdb || command -v valkey-check-rdb)
if [ "$z" = cat ] && [ -n "$check" ]; then
 case $("$check" "$f" 2>&1 | tail -n 30) in *'RDB format version'*) ;; *'RDB ERROR'*) say cut;; esac
fi
say whole '' "$([ -z "$saved" ] || echo $(($saved)))"`;

/** `snapshot save` appends the SHA-256 of the database. A copied `db` file has none, and consists of whole pages. */
const inspectEtcd = String.raw`[ "$($z <"$f" | head -c 20 | tail -c 4 | hex)" = edda0ced ] || other
tool=$(command -v etcdutl || command -v etcdctl) revision=
[ "$z" = cat ] || tool=
[ -z "$tool" ] || revision=$(ETCDCTL_API=3 "$tool" snapshot status "$f" -w json | sed -n 's/.*"revision":\([0-9]*\).*/\1/p')
[ "$($z <"$f" | head -c -32 | sha256sum | cut -c 1-64)" != "$(last 32 | hex)" ] || say whole "$revision"
[ $(($($z <"$f" | wc -c) % 4096)) = 0 ] || say cut
say unknown "$revision"`;

/** `dfsadmin -fetchImage` writes no .md5 file. An image ends with the list of its sections and that list's length. */
const inspectImage = String.raw`[ "$(first 8)" = HDFSIMG1 ] || other
[ ! -r "$f.md5" ] || [ "$(md5sum <"$f" | cut -c 1-32)" = "$(cut -c 1-32 "$f.md5")" ] || say cut
case $(last 4 | hex) in 0000*) last 65536 | grep -aq STRING_TABLE || say cut;; *) say cut;; esac
say whole "$(echo "$f" | sed -nE 's,.*fsimage_([0-9]{19})[^/]*$,\1,p')"`;

/** The files that a running Redis server or NameNode itself uses are no backup. */
const isLiveFunction = String.raw`is_live() { case $1 in
 */current/fsimage_*) [ -e "$(dirname "$1")/../in_use.lock" ] && grep -qs NameNode "/proc/$(cut -d@ -f1 "$(dirname "$1")/../in_use.lock")/cmdline" &&
  ls -l "/proc/$(cut -d@ -f1 "$(dirname "$1")/../in_use.lock")/fd" | grep -qF " $(readlink -f "$(dirname "$1")/../in_use.lock")";;
 */dump.rdb) for pid in $(pgrep -x 'redis-server|valkey-server'); do [ ! "$1" -ef "/proc/$pid/cwd/dump.rdb" ] || return 0; done; false;;
 *) false;; esac; } 2>/dev/null`;

type ContentsParser = (text: string) => ListedBackup["holds"];

/** Parses `=shop/billing/` or `one`. */
function parseDumpContents(text: string): ListedBackup["holds"] {
  if (text.startsWith("=")) return text.slice(1).split("/").slice(0, -1);
  return text === "one" ? "one" : "unknown";
}

function createFileReader(inspection: string, parseContents?: ContentsParser): BackupReader {
  const script = String.raw`${isLiveFunction}
inspection=${quoteShellArgs([`${inspectionPrologue}\n${inspection}`])}
[ ! -d "$location" ] || [ -e "$location/toc.dat" ] || location="$location/*"
enter_pattern "$location"
newest "$location" ${maxListedBackups} | while read -r time size path; do
 if is_live "$path"; then put live "$path"; continue; fi
 [ -r "$path" ] || fail "$path: Permission denied"
 [ ! -d "$path" ] || { time=$(touched "$path"); size=$(du -sb "$path" | cut -f 1); }
 key=$(put "$path" "$time" "$size")
 result=$(printf '%s\n' "$known" | grep -F -- "$key$tab" | head -n 1 | cut -f 4-)
 if [ -z "$result" ] && has_time; then
  result=$(timeout "$budget" /bin/sh -c "$inspection" sh "$path" 2>/dev/null </dev/null) || result=slow
 fi
 put inspected "$key" "$result"
 put born "$path" "$(stat -Lc %W "$path" 2>/dev/null)"
done`;
  return { locationPattern: /^\/.+$/, script, parse: (listing) => parseFiles(listing, parseContents) };
}

/** A file that was written to this recently may still be growing. */
const growingMs = 60_000;

function parseFiles(listing: Listing, parseContents?: ContentsParser): readonly ListedBackup[] {
  const files = listing.all("inspected");
  if (files.length === 0 && listing.all("live").length > 0) rejectListing("backup/live-files");
  return files.map(([path = "", time, size, verdict, position, saved, contents = ""]) => {
    const at = parseTimeMs(time);
    const settled = verdict === "cut" ? "truncated" : "unverified";
    return {
      ...createBackup(path, at, verdict === "whole" ? "usable" : listing.nowMs - at < growingMs ? "running" : settled),
      sizeBytes: Number(size),
      holds: parseContents?.(contents),
      position: position || undefined,
      dataAt: saved ? parseTimeMs(saved) : undefined,
    };
  });
}

/** Lists the records of the files that need not be read again. A file that took too long gets one unhurried attempt. */
export function listInspectedFiles(listing: Listing, known: readonly string[], isHurried: boolean): string[] {
  return listing
    .all("inspected")
    .filter((fields) => fields[3] !== "" && (fields[3] !== "slow" || !isHurried || known.includes(fields.join("\t"))))
    .map((fields) => fields.join("\t"));
}

/** A dump has the data of its start, which is when its file was created, unless each run overwrites the same file. */
function addStarts(dumps: readonly ListedBackup[], listing: Listing, everyMs: number): readonly ListedBackup[] {
  const bornAt = new Map(listing.all("born").map(([path, seconds]) => [path, Number(seconds) * 1_000]));
  return dumps.map((dump) => {
    const dataAt = bornAt.get(dump.label) ?? 0;
    return dataAt < dump.at && dump.at - dataAt < everyMs / 2 ? { ...dump, dataAt } : dump;
  });
}

const dumpFiles = createFileReader(inspectDump, parseDumpContents);
export const dumpReader: BackupReader = {
  ...dumpFiles,
  parse: (listing, source) => addStarts(dumpFiles.parse(listing, source), listing, source.everyMs),
};
export const redisSnapshotReader = createFileReader(inspectRedis, () => "one");
export const etcdSnapshotReader = createFileReader(inspectEtcd);
export const hdfsImageReader = createFileReader(inspectImage);
