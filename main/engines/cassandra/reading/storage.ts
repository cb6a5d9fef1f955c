import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe } from "../../../remote/probe/probe";
import type { CassandraMemberConfig } from "../settings";

/** A data directory that must be empty before the node can bootstrap again. */
export interface StorageDirectory {
  readonly path: string;
  /**
   * Whether the directory is empty or has files. `closed` means that the SSH user cannot read it or that it is a broken
   * symlink.
   */
  readonly holds: "nothing" | "files" | "closed";
  /**
   * True if the directory is a mount point or a symlink, so it cannot be backed up by renaming. Renaming a symlink
   * would make Cassandra write to the wrong disk.
   */
  readonly isDiskOrLink: boolean;
  /** The free space, or null if `df` does not report it. */
  readonly availableBytes: number | null;
}

/**
 * A made-up cassandra.yaml property that keeps a removed node from starting. Cassandra refuses to start with an unknown
 * property and names it in the error (4.1, 5.0).
 */
export const startupBlockingConfigLine = "removed_from_the_ring_do_not_start_with_old_data: true";

/** The state of a node's data directories and the seed list in its configuration. */
export interface NodeStorageState {
  /** The node's directories. The first is the data directory that holds the SSTables. */
  readonly directories: readonly StorageDirectory[];
  readonly seeds: SeedList | null;
  /** The highest N among existing backup directories named `*.kept-N`, or 0 if there are none. */
  readonly lastBackupNumber: number;
  /**
   * The time since the last write to the commit log; null if there is no commit log. A failed attempt to start the node
   * also counts as a write.
   */
  readonly idleMs: number | null;
  /** True if the configuration blocks startup because the node was removed from the ring. */
  readonly isStartBlocked: boolean;
}

export interface SeedList {
  /** The `seeds` line exactly as it appears in the file. */
  readonly line: string;
  /** The `seeds` line with this node removed. Null if the node is not a seed or is the only seed. */
  readonly lineWithout: string | null;
  readonly includesSelf: boolean;
}

/**
 * Shell script that reports the contents and free space of the node's data directories, and its seed list. Paths come
 * from cassandra.yaml or default to subdirectories of `cassandra.storagedir`. A missing directory counts as empty only
 * if its parent is accessible. The script starts several processes, so it runs only for recoveries.
 */
const storageScript = `
file=$1 storage=$2 data=$3
[ -r "$file" ] || { echo closed; exit 0; }
named=$(awk '
function bare(text) { sub(/[ \\t]+#.*/, "", text); gsub(/^[ \\t"\\047\\[]+|[ \\t"\\047\\]]+$/, "", text); return text }
/^[a-z_]+ *:/ { top = $0; sub(/ *:.*/, "", top); sub(/^[^:]*:/, ""); count = split($0, each, ",")
 if (top ~ /^(data_file_directories|(commitlog|hints|saved_caches|local_system_data_file)_directory)$/) {
  if (/\\[/ && !/\\]/) print top, top
  else for (at = 1; at <= count; at++) if (bare(each[at]) != "") print top, bare(each[at])
 } next }
top == "data_file_directories" && /^ *- / { sub(/^ *- */, ""); print top, bare($0) }' "$file")
told() { echo "$named" | sed -n "s/^$1 //p"; }
[ "$storage" ] || [ "$(told data_file_directories)" ] || storage=\${data%/*}
place() {
 found=$(told "$1")
 echo "\${found:-\${storage:+$storage/$2}}" | sed "s/^$/$1/"
}
{
 place data_file_directories data
 place commitlog_directory commitlog
 place hints_directory hints
 place saved_caches_directory saved_caches
 told local_system_data_file_directory
} | sed 's,\\(.\\)/*$,\\1,' | while read -r path; do
 case $path in /*) ;; '') continue ;; *) echo "directory closed no - $path"; continue ;; esac
 holds=nothing own=no at=$path
 until [ -e "$at" ] || [ -L "$at" ]; do at=\${at%/*}; at=\${at:-/}; done
 if [ "$at" = "$path" ]; then
  inside=$(ls -A "$path/") || holds=closed
  echo "$inside" | grep -qvx -e lost+found -e '' && holds=files
  { [ -L "$path" ] || mountpoint -q "$path"; } && own=yes
 else [ -x "$at" ] || holds=closed; fi
 for one in "$path".kept-*; do [ -e "$one" ] && echo "kept \${one##*.kept-}"; done
 free=$(df -Pk "$at" | awk 'NR == 2 { print $4 }')
 echo "directory $holds $own \${free:--} $path"
done
log=$(place commitlog_directory commitlog)
last=$(stat -c %Y "$log" "$log"/* | sort -n | tail -n 1)
[ "$last" ] && echo "idle $(($(date +%s) - last))"
grep -qx '${startupBlockingConfigLine}' "$file" && echo barred
line=$(grep -m 1 -E '^ *-? *seeds *:' "$file") || exit 0
echo "seeds $line"
echo "$line" | sed 's/^[^:]*://; s/#.*//' | tr -d "\\"' " | tr , '\\n' | while read -r seed; do
 host=$(echo "$seed" | sed -E 's/^\\[(.*)\\](:[0-9]+)?$/\\1/; s/^([^:]+):[0-9]+$/\\1/')
 getent ahosts "$host" | awk -v seed="$seed" '!seen[$1]++ { print "seed", seed, $1 }'
done`.trim();

export function createStorageProbe({ settings }: CassandraMemberConfig): Probe<NodeStorageState> {
  const { configFile, storageDirectory, dataDirectory, address } = settings;
  const argv = ["/bin/sh", "-c", storageScript, "sh", configFile, storageDirectory, dataDirectory] as const;
  return {
    ask: { kind: "run", command: { argv } },
    parse: (text) => parseNodeStorageState(text, address.replace(/:\d+$/, "").replace(/^\[|\]$/g, "")),
    asked: "for-recoveries",
  };
}

/**
 * Parses the node's data directories, backups, idle time and seed list from the output of `storageScript`:
 * ```
 * kept 1
 * directory files no 471852 /var/lib/cassandra/data
 * idle 42
 * seeds - seeds: "10.0.0.31,10.0.0.32"
 * seed 10.0.0.31 10.0.0.31
 * ```
 */
export function parseNodeStorageState(text: string, ownAddress: string): NodeStorageState {
  if (/^closed$/m.test(text)) throw new ValueUnavailableError(createMessage("cassandra/configuration-not-read"));
  const directories = [...text.matchAll(/^directory .*$/gm)].map(([line]) => parseDirectory(line));
  if (directories.length === 0) throw new ParseError("the directories of the node", text);
  const own = [...text.matchAll(/^seed (\S+) (\S+)$/gm)].flatMap(([, seed, address]) =>
    address === ownAddress ? [seed ?? ""] : [],
  );
  const line = /^seeds (.*)$/m.exec(text)?.[1];
  const backupNumbers = [...text.matchAll(/^kept (\d+)$/gm)].map(([, number]) => Number(number));
  const idle = /^idle (\d+)$/m.exec(text)?.[1];
  return {
    directories,
    lastBackupNumber: Math.max(0, ...backupNumbers),
    idleMs: idle === undefined ? null : Number(idle) * 1000,
    isStartBlocked: /^barred$/m.test(text),
    seeds: line === undefined ? null : parseSeeds(line, own),
  };
}

/**
 * Parses one `directory` line of the storage script's output. Throws on a malformed line, because an overlooked
 * directory would leave old data on a replacement node.
 */
function parseDirectory(line: string): StorageDirectory {
  const found = /^directory (nothing|files|closed) (yes|no) (\d+|-) (.+)$/.exec(line);
  if (found === null) throw new ParseError("a directory of the node", line);
  const [, contents, own, kilobytes, path = ""] = found;
  return {
    path,
    holds: contents as StorageDirectory["holds"],
    isDiskOrLink: own === "yes",
    availableBytes: kilobytes === "-" ? null : Number(kilobytes) * 1024,
  };
}

function parseSeeds(line: string, own: readonly string[]): SeedList {
  const [, before = "", list = "", after = ""] = /^([^:]*:\s*["']?)([^"'#]*?)(\s*(?:["'#].*)?)$/.exec(line) ?? [];
  const others = list.split(",").filter((seed) => !own.includes(seed.trim()));
  const includesSelf = own.length > 0;
  const lineWithout = includesSelf && others.length > 0 ? `${before}${others.join(",").trim()}${after}` : null;
  return { line, lineWithout, includesSelf };
}
