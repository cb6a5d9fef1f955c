import { quote } from "../../ssh/quote";
import { hostPath } from "../shared/control/container";
import { listOf } from "../shared/hadoop/configuration";
import { defineSiteFilter } from "../shared/hadoop/site-filter";
import { controlOf } from "../shared/service-control";
import type { HdfsSite } from "./settings";

const wantedSettings = ["dfs.ha.fencing.*", "dfs.ha.automatic-failover.enabled*", "dfs.namenode.handler.count"];

/** Prints the sources of authorized keys that sshd is configured with, which may go beyond the account's own files. */
const keySources = `for file in /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf; do
 if [ -r "$file" ]; then while read -r word rest || [ "$word" ]; do
  case $word in [Aa]uthorized[Kk]eys[Ff]ile) echo "source $rest" ;; [Aa]uthorized[Kk]eys[Cc]ommand) [ "$rest" = none ] || echo "source command" ;; esac
 done <"$file"; elif [ -e "$file" ] || [ ! -r "\${file%/*}" -a -e "\${file%/*}" ]; then echo "source closed"; fi
done`;

/** Prints the account's authorized keys without their options and comments. */
const authorizedKeys = (account: string): string => `while IFS=: read -r name _ _ _ _ home _; do
 [ "$name" = ${quote([account])} ] && [ -x "$home" ] && { [ -x "$home/.ssh" ] || [ ! -e "$home/.ssh" ]; } || continue
 echo "home seen"
 for file in "$home/.ssh/authorized_keys" "$home/.ssh/authorized_keys2"; do
  if [ -r "$file" ]; then while read -r line || [ "$line" ]; do
   case $line in "#"*) ;; *[[:blank:]]AAAA*) line=\${line#*[[:blank:]]AAAA}; echo "authorized AAAA\${line%%[[:space:]]*}" ;; esac
  done <"$file"; elif [ -e "$file" ]; then echo "source closed"; fi
 done
done </etc/passwd`;

/** Builds the script that reads the fencing setup. It uses only shell builtins and never opens a private key. */
export function fencingScript(settings: HdfsSite["settings"]): string {
  const { fencingKeys, account } = settings;
  const configurationDirectory = hostPath(controlOf(settings.control), settings.configurationDirectory);
  if (configurationDirectory === null) return "echo closed";
  const core = quote([`${configurationDirectory}/core-site.xml`]);
  const own = quote([`${configurationDirectory}/hdfs-site.xml`]);
  return `for key in /etc/ssh/ssh_host_*_key.pub; do [ ! -e "$key" ] || echo "key $key"; done
for key in ${quote(listOf(fencingKeys))}; do case $key in /*)
 above=\${key%/*}; while [ "$above" ] && [ ! -e "$above" ]; do above=\${above%/*}; done
 [ -e "$key" ] || [ ! -x "$above/" ] || echo "absent $key"
 [ ! -r "$key.pub" ] || { read -r _ word _ <"$key.pub"; echo "public $key $word"; } ;;
esac; done
${keySources}
${authorizedKeys(account)}
${defineSiteFilter(wantedSettings)}
if [ -r ${own} ]; then hx_read "" ${core} ${own}; else echo closed; fi`;
}
