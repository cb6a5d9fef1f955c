// Reads the storage directories that a daemon would use at its next start.
import { createMessage } from "../../../../../contract/i18n/message";
import { ValueUnavailableError } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { PlanLookup } from "../../../api/recovery";
import { findContainer, mapPathToHost } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { getDaemonAccount } from "../../../shared/hadoop/account";
import { splitCommaList } from "../../../shared/hadoop/configuration";
import { absenceCheckScript } from "../../../shared/hadoop/site-syntax";
import { buildMountCheckScript, parseUnmountedData } from "../../../shared/start/next-start/mounts";
import { getJournalId } from "../../settings";
import type { HdfsDaemon } from "../../snapshot";
import { parseDirectoryList } from "../../reading/storage";
import { listSettingNames } from "./file-spec";
import { hdfsFileChecks } from "./start-files";

export interface StorageDirectory {
  readonly path: string;
  readonly exists: boolean;
  readonly hasImage: boolean;
  /** From the VERSION file; null if the directory is not formatted. */
  readonly clusterId: string | null;
  readonly namespaceId: string | null;
  /** The mount point that should hold the directory, if nothing is mounted there. */
  readonly missingMount: string | null;
}

const directorySettings = {
  namenode: "dfs.namenode.name.dir",
  journalnode: "dfs.journalnode.edits.dir",
  datanode: "dfs.datanode.data.dir",
} as const;

/** The site files count, because they may have been edited since discovery. */
function listDirectoryPaths(daemon: HdfsDaemon, lookUp: PlanLookup): readonly (string | null)[] {
  const { kind, memberConfig } = daemon;
  if (kind === "zkfc" || kind === "secondarynamenode") return [];
  const { control, nameDirectories, dataDirectories } = memberConfig.settings;
  const site = hdfsFileChecks.completeFiles(daemon, lookUp).startFiles?.site;
  const value = listSettingNames(memberConfig, directorySettings[kind])
    .map((name) => (site?.state === "read" ? site.configuration.setting(name) : null))
    .find((one) => one !== null);
  if (value === undefined || value.includes("${")) return splitCommaList(nameDirectories || dataDirectories);
  const suffix = kind === "journalnode" ? `/${getJournalId(memberConfig)}` : "";
  return parseDirectoryList(value).map((path) => mapPathToHost(parseServiceControl(control), `${path}${suffix}`));
}

/** An upgrade, rollback or checkpoint that was interrupted leaves the data under another name, which a start recovers. */
const readDirectoryScript = `${absenceCheckScript}
read_directory() {
  printf 'directory %s\\n' "$1"; [ ! -d "$1" ] || echo exists
  for part in current previous.tmp lastcheckpoint.tmp removed.tmp; do
    hx_absent "$1/$part/VERSION" && continue
    grep -E '^(clusterID|namespaceID)=' "$1/$part/VERSION" || [ $? = 1 ] || echo closed
    for image in "$1/$part"/fsimage_*[0-9][0-9]; do [ ! -s "$image" ] || echo image; done
  done 2>/dev/null
}`;

/**
 * Parses one section for each directory:
 * ```
 * directory /var/lib/hadoop/name
 * exists
 * namespaceID=918418842
 * clusterID=CID-lab
 * image
 * ```
 */
function parseDirectories(text: string): readonly StorageDirectory[] {
  if (!text.endsWith("end\n") || /^closed$/m.test(text))
    throw new ValueUnavailableError(createMessage("probe/not-told"));
  return text
    .split(/^directory /m)
    .slice(1)
    .map((section) => ({
      path: section.split("\n", 1)[0] ?? "",
      exists: /^exists$/m.test(section),
      hasImage: /^image$/m.test(section),
      clusterId: /^clusterID=(.+)$/m.exec(section)?.[1]?.replaceAll("\\", "") ?? null,
      namespaceId: /^namespaceID=(\d+)$/m.exec(section)?.[1] ?? null,
      missingMount: parseUnmountedData(section)?.path ?? null,
    }));
}

/** Returns null if the directories are unknown or could not be read. */
export function lookUpDirectories(daemon: HdfsDaemon, lookUp: PlanLookup): readonly StorageDirectory[] | null {
  if (daemon.reachability.state === "unreachable") return null;
  const paths = listDirectoryPaths(daemon, lookUp);
  if (paths.length === 0 || !paths.every((path): path is string => path?.startsWith("/") === true)) return null;
  const reads = paths.map((path) => `read_directory ${quoteShellArgs([path])}\n${buildMountCheckScript(path)}`);
  const argv = ["/bin/sh", "-c", [readDirectoryScript, ...reads, "echo end"].join("\n")] as const;
  const { settings } = daemon.memberConfig;
  const runAs = findContainer(parseServiceControl(settings.control)) === null ? getDaemonAccount(settings) : "root";
  for (const command of [{ argv }, { argv, runAs }]) {
    const reading = lookUp(daemon.node, { ask: { kind: "run", command }, parse: parseDirectories, deadlineMs: 15_000 });
    if (reading === null) return null;
    if (reading.kind === "value") return reading.value;
  }
  return null;
}
