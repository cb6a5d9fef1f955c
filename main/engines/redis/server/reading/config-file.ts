import { createMessage } from "../../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError } from "../../../../remote/probe/probe";
import { labelPasswordDigest } from "../../../../remote/probe/parse/redis-secrets";
import { buildMountCheckScript } from "../../../shared/start/next-start/mounts";
import { type RedisDataFiles, dataFilesScript, parseDataFiles } from "../recovery/next-start/data-files";
import { buildResolvePathCommand } from "../../../shared/control/portable-shell";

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
  /** The owner of each configuration file whose directory has the same owner, who can thus replace the file. */
  readonly owners: ReadonlyMap<string, string>;
  /** The names of all directives. */
  readonly directiveNames: readonly string[];
  /** The names of the ACL users that the files define. Null if the ACL file cannot be read. */
  readonly userNames: readonly string[] | null;
  /** The labels of `client-login` and `master-login`, unless the password is written with escapes. */
  readonly passwordLabels: ReadonlyMap<string, string>;
  /** Null if the data directory cannot be read. */
  readonly dataFiles: RedisDataFiles | null;
}

/**
 * Shell script that prints selected directives from a Redis configuration file and its `include` files, with passwords
 * masked. It also reports which RDB and append-only files exist. It handles the wildcard includes and the multi-file
 * AOF of Redis 7.
 */
const configScanScript = String.raw`data=$2 names=$3
full() { case $(stat -fc "%b $([ "$(id -u)" = 0 ] && echo %f || echo %a)" "$1") in [1-9]*" 0") ;; *) false ;; esac; }
scan() {
 [ -f "$1" ] && [ -r "$1" ] && [ "$2" -lt 8 ] || { echo "unreadable $1"; return; }
 real=$(readlink -f "$1"); [ -w "$real" ] && [ -w "$(dirname "$real")" ] && ! full "$real" && echo "writable $1"
 owner=$(stat -c %U "$real"); [ "$owner" = "$(stat -c %U "$(dirname "$real")")" ] && echo "owner $owner $1"
 awk -v names=" include replicaof slaveof requirepass masterauth primaryauth $names " '{ sub(/\r$/, ""); key = tolower($1) }
  NF > 1 && key ~ /^[a-z0-9_-]+$/ { all = all " " key }
  key == "user" { print "=", "acl-user", $2 }
  NF && index(names, " " key " ") { sub(/^[ \t]*[^ \t]+[ \t]*/, ""); sub(/[ \t]+$/, ""); isPlain = $0 ~ /^"?[^"\047\\ ]+"?$/; gsub(/["\047]/, "")
   if (key ~ /pass$|auth$/ && isPlain && index(names, " digests ")) print "digest-" key, $0
   if (key ~ /pass$|auth$|^user$/ && $0 != "") $0 = "set"; print key, $0 }
  END { print "=", "names" all }' "$1" |
 while read -r key value; do case $key in
  include) case $value in *[*?]*) for one in $value; do [ ! -e "$one" ] || (scan "$one" $(($2 + 1))); done ;;
   *) (scan "$value" $(($2 + 1))) ;; esac ;;
  replicaof|slaveof) echo "role $1"; echo "set replicaof $value" ;;
  requirepass) echo "set client-login $value" ;;
  masterauth|primaryauth) echo "set master-login $value" ;;
  digest-requirepass) echo "digest client-login $(printf %s "$value" | sha256sum)" ;;
  digest-*) echo "digest master-login $(printf %s "$value" | sha256sum)" ;;
  aclfile) echo "set $key $value"; [ -z "$value" ] || awk '$1 == "user" { print "acl-user", $2 }' "$value" 2>/dev/null || echo acl-unread ;;
  =) echo "$value" ;;
  *) echo "set $key $value" ;;
 esac; done
}
cd "$(dirname "$1")" 2>/dev/null
found=$([ -z "$1" ] || scan "$1" 0; printf %s "$4"); printf '%s\n' "$found"
last() { printf 'set %s %s\n%s\n' "$1" "$2" "$found" | sed -n "s/^set $1 //p" | tail -n 1; }
dir=$(last dir .); case $dir in /*) echo "set resolved-dir $(${buildResolvePathCommand('"$dir"')})" ;; esac
${dataFilesScript}
echo end`;

const dataDirectives = ["appendonly", "dbfilename", "appendfilename", "appenddirname", "cluster-config-file"];

/**
 * `options` override the file, as start options do. With `digests` among the directives, the output has the SHA-256 of each
 * password and must pass through `hideScanDigests`.
 */
export function buildRedisConfigScanCommand(
  file: string,
  dataDirectory: string,
  directives: readonly string[] = [],
  options: ReadonlyMap<string, string> = new Map(),
): readonly [string, ...string[]] {
  const overrides = [...options].map(([name, value]) => `set ${name} ${value}\n`).join("");
  const script = `${buildMountCheckScript(...(dataDirectory === "" ? [] : [dataDirectory]))}\n${configScanScript}`;
  return ["/bin/sh", "-c", script, "sh", file, dataDirectory, [...dataDirectives, ...directives].join(" "), overrides];
}

export function hideScanDigests(text: string): string {
  return text.replace(
    /^digest (\S+) (\w+).*/gm,
    (_, name: string, digest: string) => `label ${name} ${labelPasswordDigest(digest)}`,
  );
}

/**
 * Parses the output of the script that scans a Redis configuration file, such as:
 * ```
 * writable /etc/redis/redis.conf
 * owner redis /etc/redis/redis.conf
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
  const selectPairs = (word: string) =>
    new Map(select(word).map((line) => [line.replace(/ .*/, ""), line.replace(/^\S+ ?/, "")]));
  return {
    directives: selectPairs("set"),
    directiveNames: [...new Set(select("names").flatMap((line) => line.split(" ")))],
    userNames: lines.includes("acl-unread") ? null : select("acl-user"),
    passwordLabels: selectPairs("label"),
    roleFiles: [...new Set(select("role"))],
    writableFiles: select("writable"),
    owners: new Map(select("owner").map((line) => [line.replace(/^\S+ /, ""), line.replace(/ .*/, "")])),
    dataFiles: parseDataFiles(text),
  };
}
