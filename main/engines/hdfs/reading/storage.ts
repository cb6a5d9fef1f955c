import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe, type Readings } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { getDaemonAccount } from "../../shared/hadoop/account";
import { splitCommaList } from "../../shared/hadoop/configuration";
import type { NameNodeStatus } from "./name-node";
import type { HdfsMemberConfig } from "../settings";
import type { ProcessRunningState } from "../../shared/process/process-liveness";

/**
 * Measures the free bytes on the fullest disk of a NameNode's directories. The probe starts `df`, so it runs only while
 * the NameNode reports low resources.
 */
export function createFreeSpaceProbe({ settings }: HdfsMemberConfig): Probe<number> {
  return {
    ask: { kind: "run", command: { argv: ["df", "-Pk", "--", ...splitCommaList(settings.nameDirectories)] } },
    parse: (text) => parseFreeSpace(text, splitCommaList(settings.nameDirectories).length),
    isNeeded: ({ nameNode }: Readings<{ nameNode: Probe<NameNodeStatus> }>) =>
      nameNode.kind === "value" && nameNode.value.safeMode.includes("Resources are low"),
  };
}

/**
 * Returns the lowest free space, in bytes, in `df -Pk` output with one line per directory, such as `/dev/sda1 1046528
 * 1046000 528 100% /var/lib/hadoop`.
 */
export function parseFreeSpace(text: string, directoryCount: number): number {
  const freeKb = [...text.matchAll(/ (-?\d+) +\d+% /g)].map(([, free]) => Number(free));
  if (freeKb.length === 0 || freeKb.length !== directoryCount) throw new ParseError("the NameNode's free space", text);
  return Math.min(...freeKb) * 1024;
}

/**
 * Reads the cluster IDs in a stopped DataNode's directories. A DataNode exits on startup if none of them matches the
 * NameNode's.
 */
export function createStoredClusterIdsProbe({ settings }: HdfsMemberConfig): Probe<readonly string[]> {
  const script = `for directory in ${quoteShellArgs(splitCommaList(settings.dataDirectories))}; do
[ ! -r "$directory/current/VERSION" ] || while read -r line; do case $line in clusterID=*) echo "$line";; esac; done <"$directory/current/VERSION"
done`;
  return {
    // Runs as the HDFS account, because by default no other account can read the DataNode's data directories.
    ask: { kind: "read", script, runAs: getDaemonAccount(settings) },
    parse: (text) => {
      const ids = [...text.matchAll(/^clusterID=(.+)$/gm)].map(([, id = ""]) => id.replaceAll("\\", ""));
      if (ids.length === 0) throw new ValueUnavailableError(createMessage("probe/not-told"));
      return ids;
    },
    isNeeded: ({ liveness }: Readings<{ liveness: Probe<ProcessRunningState> }>) =>
      liveness.kind === "value" && liveness.value.kind === "not-running",
  };
}

/** Returns the plain paths from a directory setting such as `file:///data/1/name,[SSD]/data/2/name`. */
export function parseDirectoryList(value: string): readonly string[] {
  return [...new Set(splitCommaList(value).map((path) => path.replace(/^(?:\[\w+\]\s*)?(?:file:(?:\/\/)?)?/, "")))];
}
