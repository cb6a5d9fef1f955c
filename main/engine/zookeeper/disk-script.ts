import type { Ask } from "../../probe/probe";
import { quote } from "../../ssh/quote";
import { findContainer, hostPath } from "../shared/control/container";
import { ofEachProcess, type WantedProcess } from "../shared/process-liveness";
import { controlOf } from "../shared/service-control";
import type { ZookeeperSite } from "./settings";

/**
 * Reads the server's ID, epochs and server list using only shell builtins, following `dynamicConfigFile` if it is set.
 * A container's files are read through its process while it is running, and from its volumes while it is stopped.
 */
export function askDisk({ settings }: ZookeeperSite, process: WantedProcess): Ask {
  const { configFile, dataDirectory } = settings;
  const control = controlOf(settings.control);
  const container = findContainer(control);
  // A file that is not on a volume cannot be read while the container is stopped.
  const locate = (path: string): string => quote([path === "" ? "" : (hostPath(control, path) ?? "/proc/0/none")]);
  const inside = `root=$p/root; data=$root${quote([dataDirectory])}; file=\${file:+$root${quote([configFile])}}; break`;
  const script = `root= data=${locate(dataDirectory)} file=${locate(configFile)}
${container === null ? "" : ofEachProcess(process, inside)}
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
