import { quoteShellArgs } from "../../../remote/ssh/quote";
import { mapPathToHost } from "../../shared/control/container";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { buildSiteXmlFilterScript } from "../../shared/hadoop/site-filter";
import { parseServiceControl } from "../../shared/control/service-control";
import type { HdfsMemberConfig } from "../settings";

const settingPatterns = ["dfs.ha.fencing.*", "dfs.ha.automatic-failover.enabled*", "dfs.namenode.handler.count"];

/**
 * A script that prints sshd's `AuthorizedKeysFile` settings and whether `AuthorizedKeysCommand` is set. Either can
 * authorize keys that are not in the account's own files.
 */
const keySourcesScript = `for file in /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf; do
 if [ -r "$file" ]; then while read -r word rest || [ "$word" ]; do
  case $word in [Aa]uthorized[Kk]eys[Ff]ile) echo "source $rest" ;; [Aa]uthorized[Kk]eys[Cc]ommand) [ "$rest" = none ] || echo "source command" ;; esac
 done <"$file"; elif [ -e "$file" ] || [ ! -r "\${file%/*}" -a -e "\${file%/*}" ]; then echo "source closed"; fi
done`;

/** Prints the account's authorized keys without their options and comments. */
const buildAuthorizedKeysScript = (account: string): string => `while IFS=: read -r name _ _ _ _ home _; do
 [ "$name" = ${quoteShellArgs([account])} ] && [ -x "$home" ] && { [ -x "$home/.ssh" ] || [ ! -e "$home/.ssh" ]; } || continue
 echo "home seen"
 for file in "$home/.ssh/authorized_keys" "$home/.ssh/authorized_keys2"; do
  if [ -r "$file" ]; then while read -r line || [ "$line" ]; do
   case $line in "#"*) ;; *[[:blank:]]AAAA*) line=\${line#*[[:blank:]]AAAA}; echo "authorized AAAA\${line%%[[:space:]]*}" ;; esac
  done <"$file"; elif [ -e "$file" ]; then echo "source closed"; fi
 done
done </etc/passwd`;

/** Builds the script that reads the fencing setup. It uses only shell builtins and never opens a private key. */
export function buildReadFencingConfigScript(settings: HdfsMemberConfig["settings"]): string {
  const { fencingKeys, account } = settings;
  const configurationDirectory = mapPathToHost(parseServiceControl(settings.control), settings.configurationDirectory);
  if (configurationDirectory === null) return "echo closed";
  const core = quoteShellArgs([`${configurationDirectory}/core-site.xml`]);
  const own = quoteShellArgs([`${configurationDirectory}/hdfs-site.xml`]);
  return `for key in /etc/ssh/ssh_host_*_key.pub; do [ ! -e "$key" ] || echo "key $key"; done
for key in ${quoteShellArgs(splitCommaList(fencingKeys))}; do case $key in /*)
 above=\${key%/*}; while [ "$above" ] && [ ! -e "$above" ]; do above=\${above%/*}; done
 [ -e "$key" ] || [ ! -x "$above/" ] || echo "absent $key"
 [ ! -r "$key.pub" ] || { read -r _ word _ <"$key.pub"; echo "public $key $word"; } ;;
esac; done
${keySourcesScript}
${buildAuthorizedKeysScript(account)}
${buildSiteXmlFilterScript(settingPatterns)}
if [ -r ${own} ]; then hx_read "" ${core} ${own}; else echo closed; fi`;
}
