import type { ProbeQuery } from "../../probe/probe";
import { quoteShellArgs } from "../../ssh/quote";
import { findContainer, mapPathToHost } from "../shared/control/container";
import { buildForEachProcessScript, type ProcessMatcher } from "../shared/process/process-liveness";
import { parseServiceControl } from "../shared/control/service-control";
import type { ZookeeperMemberConfig } from "./settings";

/**
 * Builds the script that reads a ZooKeeper server's ID, epochs and server list from its files, including any
 * `dynamicConfigFile`. It uses only shell builtins. A container's files are read through /proc while it runs, and from
 * its volumes while it is stopped.
 */
export function buildDataDirectoryInspectionQuery(
  { settings }: ZookeeperMemberConfig,
  process: ProcessMatcher,
): ProbeQuery {
  const { configFile, dataDirectory } = settings;
  const control = parseServiceControl(settings.control);
  const container = findContainer(control);
  // Maps a server's file path to its path on the host. A container file that is not on a volume maps to a nonexistent
  // path, so it is reported as unreadable while the container is stopped.
  const locate = (path: string): string =>
    quoteShellArgs([path === "" ? "" : (mapPathToHost(control, path) ?? "/proc/0/none")]);
  const inside = `root=$p/root; data=$root${quoteShellArgs([dataDirectory])}; file=\${file:+$root${quoteShellArgs([configFile])}}; break`;
  const script = `root= data=${locate(dataDirectory)} file=${locate(configFile)}
${container === null ? "" : buildForEachProcessScript(process, inside)}
for name in myid version-2/currentEpoch version-2/acceptedEpoch; do line=
 if [ -r "$data/$name" ]; then read -r line <"$data/$name"; echo "\${name#*/} $line"
 elif [ -e "$data/$name" ] || [ ! -x "$data" ]; then echo "closed \${name#*/}"; fi
done
for round in 1 2; do
 [ -n "$file" ] || break
 next=; if [ -r "$file" ]; then while read -r line || [ -n "$line" ]; do
  case $line in server.*|group.*|weight.*) echo "$line";; dynamicConfigFile=*) next=\${line#dynamicConfigFile=}; echo "dynamic \${next##*/}";; esac
 done <"$file"; else echo "closed configuration"; fi
 ${container === null ? "file=$next" : 'if [ "$root" ]; then file=${next:+$root$next}; else file=${next:+${file%/*}/${next##*/}}; fi'}
done`;
  const needsRoot = container !== null && container.runtime !== "other" && container.runAs === "root";
  return { kind: "read", script, ...(needsRoot && { runAs: "root" }) };
}
