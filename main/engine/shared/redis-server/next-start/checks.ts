import type { HostPrerequisite } from "../../../api/recovery";
import { createValidatorCheck } from "../../next-start/checks";
import { findContainer } from "../../control/container";
import { type RedisServer, getServerInfo } from "../server";
import { getRedisServiceControl } from "../settings";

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
  return [
    createValidatorCheck(server, {
      argv: ["/bin/sh", "-c", validatorScript, "sh", file, mode, ...programs],
      complaint: /^invalid: (.+)/m,
    }),
  ];
}
