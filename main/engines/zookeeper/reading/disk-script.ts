import type { ProbeQuery } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { loadScript } from "../../../remote/ssh/script";
import { findContainer, mapPathToHost } from "../../shared/control/container";
import { buildForEachProcessScript, type ProcessMatcher } from "../../shared/process/process-liveness";
import { parseServiceControl } from "../../shared/control/service-control";
import { hbaseSiteFilter } from "./hbase-site";
import type { ZookeeperMemberConfig } from "../settings";

const readDiskScript = loadScript(new URL("./read-disk.sh", import.meta.url));

/**
 * Builds the script that reads a ZooKeeper server's ID, epochs and server list from its files, including any
 * `dynamicConfigFile`. It uses only shell builtins. A container's files are read through /proc while it runs, and from
 * its volumes while it is stopped.
 */
export function buildDataDirectoryInspectionQuery(
  { settings }: ZookeeperMemberConfig,
  process: ProcessMatcher,
  reader: "login" | "owner",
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
set -- "$data" "$file" ${container === null ? "host" : "container"} "$root"
${readDiskScript}${settings.isRunByHbase ? `\n${hbaseSiteFilter}\nhx_read "$4" "$2"` : ""}`;
  const owner = container === null ? settings.account : "root";
  const needsRoot = container !== null && container.runtime !== "other" && container.runAs === "root";
  return { kind: "read", script, ...((needsRoot || reader === "owner") && { runAs: owner }) };
}
