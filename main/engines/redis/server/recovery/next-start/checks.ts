import type { HostPrerequisite } from "../../../../api/recovery";
import { createValidatorCheck } from "../../../../shared/start/next-start/checks";
import { findContainer } from "../../../../shared/control/container";
import { type RedisServer, getServerInfo } from "../../model/server";
import { getRedisServiceControl } from "../../settings";
import { isOlderThan } from "../takeover/access";

/**
 * Redis has no test mode. It parses its options after the file, so an invalid last option ends it before it opens a port
 * or a data file. The offending line may hold a password, so only its number is printed. A relative path depends on the
 * real start's directory, and the service manager or an entry script may create the log directory or a file in /run,
 * so none of these counts.
 */
const validatorScript = String.raw`file=$1 mode=$2; shift 2; [ -r "$file" ] || exit; cd "$(dirname "$file")"; problem=
[ -z "$mode" ] || [ -w "$file" ] || { echo "invalid: $file is not writable"; exit; }
for program; do [ -x "$program" ] || continue
 problem=$("$program" "$file" --port end of check $mode 2>&1 </dev/null | awk '
  /can.t open config file .\// && !/ .(\/var)?\/run\// { sub(/.*Fatal error, /, ""); print }
  /configuration file, at line/ { line = $NF; getline
   if ($0 ~ /port .end. .of. .check|^>>> .(dir +"?[^\/" ]|logfile)/) exit
   getline; sub(/declaration \047.*\047/, "declaration"); print "line " line ": " $0 }')
 [ "$problem" ] || exit
done
[ -z "$problem" ] || echo "invalid: $file, $problem"`;

/**
 * Checks what Redis needs only after it has parsed the file: its modules, its log directory and its addresses. The last
 * `logfile` and `bind` count. An address with a leading `-` is optional, and before 6.2 so is any.
 */
const resourcesScript = String.raw`file=$1 binds=$2; [ -r "$file" ] || exit
list() { tr -d '"\047\r' <"$file" | awk -v name="$1" 'tolower($1) == name { $1 = ""; print }'; }
is_missing() { case $1 in /run/*|/var/run/*) false ;; /*) LC_ALL=C ls -d "$1" 2>&1 | grep -q 'No such file' ;; *) false ;; esac; }
list loadmodule | while read -r module _; do ! is_missing "$module" || echo "invalid: loadmodule $module: No such file"; done
list logfile | tail -n 1 | { read -r log && is_missing "$(dirname "$log")" && echo "invalid: logfile $log: No such directory"; }
[ "$binds" ] && grep -qx 0 /proc/sys/net/ipv4/ip_nonlocal_bind && [ -r /proc/net/fib_trie ] || exit
list bind | tail -n 1 | tr ' ' '\n' | grep -Ex '([0-9]+[.]){3}[0-9]+' | grep -Ev '^(0|127)[.]' | while read -r address; do
 grep -A 2 -e "-- $address\$" /proc/net/fib_trie | grep -q LOCAL || echo "invalid: bind $address: not an address of this host"; done`;

export function listRedisStartChecks(server: RedisServer | null): readonly HostPrerequisite[] {
  if (server === null) return [];
  const { settings } = server.memberConfig;
  const info = getServerInfo(server);
  const isOnHost = findContainer(getRedisServiceControl(server.memberConfig)) === null;
  const file = info?.configFile ?? (isOnHost ? settings.configFile : "");
  if (file === "") return [];
  // A stopped server's product is unknown, so its file is invalid only if each installed product rejects it.
  const products = info === null ? ["redis", "valkey"] : [info.product.toLowerCase()];
  const programs = products.map((product) => `${settings.programDirectory}/${product}-server`);
  const mode = "kind" in settings && settings.kind === "sentinel" ? "--sentinel" : "";
  const check = (script: string, ...args: readonly string[]): HostPrerequisite =>
    createValidatorCheck(server, {
      argv: ["/bin/sh", "-c", script, "sh", file, ...args],
      complaint: /^invalid: (.+)/m,
    });
  // A stopped server loses nothing by a failed start, and a container's entry script may override the file.
  const isAtRisk = info !== null && isOnHost;
  return [
    check(validatorScript, mode, ...programs),
    ...(isAtRisk ? [check(resourcesScript, isOlderThan(server, "6.2") ? "" : "binds")] : []),
  ];
}
