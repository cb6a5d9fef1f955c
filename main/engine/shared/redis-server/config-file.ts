import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError } from "../../../probe/probe";

/**
 * The parsed contents of a Redis configuration file, and the data files that the server would load at its next start.
 */
export interface RedisConfigFile {
  /**
   * The last value of each requested directive. A password is never included: its value is the word `set` if one is
   * configured, and empty otherwise.
   */
  readonly directives: ReadonlyMap<string, string>;
  /** The files, main or included, that contain a `replicaof` directive. */
  readonly roleFiles: readonly string[];
  /**
   * The configuration files, main or included, that Evenkeel can overwrite using the same OS user with which it read
   * them.
   */
  readonly writableFiles: readonly string[];
  /** The RDB and append-only files found in the data directory. Null if that directory cannot be read. */
  readonly dataFiles: {
    /** The age of the RDB file, or null if there is none. */
    readonly snapshotAgeSeconds: number | null;
    readonly hasAppendOnlyFile: boolean;
  } | null;
}

/**
 * Shell script that prints selected directives from a Redis configuration file and its `include` files, with passwords
 * masked. It also reports which RDB and append-only files exist. It handles the wildcard includes and the multi-file
 * AOF of Redis 7.
 */
const configScanScript = String.raw`data=$2 names=$3
scan() {
 [ -f "$1" ] && [ -r "$1" ] && [ "$2" -lt 8 ] || { echo "unreadable $1"; return; }
 real=$(readlink -f "$1"); [ -w "$real" ] && [ -w "$(dirname "$real")" ] && echo "writable $1"
 awk -v names=" include replicaof slaveof requirepass masterauth primaryauth $names " '{ sub(/\r$/, ""); key = tolower($1) }
  NF && index(names, " " key " ") { sub(/^[ \t]*[^ \t]+[ \t]*/, ""); gsub(/["\047]/, ""); sub(/[ \t]+$/, "")
   if (key ~ /pass$|auth$|^user$/ && $0 != "") $0 = "set"; print key, $0 }' "$1" |
 while read -r key value; do case $key in
  include) case $value in *[*?]*) for one in $value; do [ ! -e "$one" ] || (scan "$one" $(($2 + 1))); done ;;
   *) (scan "$value" $(($2 + 1))) ;; esac ;;
  replicaof|slaveof) echo "role $1"; echo "set replicaof $value" ;;
  requirepass) echo "set client-login $value" ;;
  masterauth|primaryauth) echo "set master-login $value" ;;
  *) echo "set $key $value" ;;
 esac; done
}
cd "$(dirname "$1")" 2>/dev/null
found=$(scan "$1" 0); printf '%s\n' "$found"
last() { printf 'set %s %s\n%s\n' "$1" "$2" "$found" | sed -n "s/^set $1 //p" | tail -n 1; }
if [ -n "$data" ] && cd "$data" 2>/dev/null; then echo data
 rdb=$(last dbfilename dump.rdb) aof=$(last appendfilename appendonly.aof)
 [ ! -s "$rdb" ] || echo "snapshot $(($(date +%s) - $(stat -c %Y "$rdb")))"
 [ ! -s "$aof" ] && [ ! -s "$(last appenddirname appendonlydir)/$aof.manifest" ] || echo append-only
fi; echo end`;

const dataDirectives = ["appendonly", "dbfilename", "appendfilename", "appenddirname"];

export function buildRedisConfigScanCommand(
  file: string,
  dataDirectory: string,
  directives: readonly string[] = [],
): readonly [string, ...string[]] {
  return ["/bin/sh", "-c", configScanScript, "sh", file, dataDirectory, [...dataDirectives, ...directives].join(" ")];
}

/**
 * Parses the output of the script that scans a Redis configuration file, such as:
 * ```
 * writable /etc/redis/redis.conf
 * set client-login set
 * role /etc/redis/redis.conf
 * set replicaof 10.0.0.1 6379
 * data
 * snapshot 512
 * end
 * ```
 */
export function parseRedisConfigScan(text: string): RedisConfigFile {
  const lines = text.trimEnd().split("\n");
  if (lines.at(-1) !== "end") throw new ParseError("the configuration file", text);
  const select = (word: string): readonly string[] =>
    lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
  const [file] = select("unreadable");
  if (file !== undefined)
    throw new ValueUnavailableError(createMessage("redis-replication/config-unreadable", { file }));
  const [age] = select("snapshot");
  return {
    directives: new Map(select("set").map((line) => [line.replace(/ .*/, ""), line.replace(/^\S+ ?/, "")])),
    roleFiles: [...new Set(select("role"))],
    writableFiles: select("writable"),
    dataFiles: lines.includes("data")
      ? { snapshotAgeSeconds: age === undefined ? null : Number(age), hasAppendOnlyFile: lines.includes("append-only") }
      : null,
  };
}
