import { sentence } from "../../../contract/i18n/message";
import { NotThere, ParseError, type Probe, type Readings } from "../../probe/probe";
import { quote } from "../../ssh/quote";
import { listOf } from "../shared/hadoop/configuration";
import type { NameNodeView } from "./name-node";
import type { HdfsSite } from "./settings";
import type { Liveness } from "../shared/process-liveness";

/**
 * Measures the free bytes on the fullest disk of a NameNode's directories. The probe starts `df`, so it runs only while
 * the NameNode reports low resources.
 */
export function createFreeSpaceProbe({ settings }: HdfsSite): Probe<number> {
  return {
    ask: { kind: "run", command: { argv: ["df", "-Pk", "--", ...listOf(settings.nameDirectories)] } },
    parse: (text) => parseFreeSpace(text, listOf(settings.nameDirectories).length),
    isNeeded: ({ nameNode }: Readings<{ nameNode: Probe<NameNodeView> }>) =>
      nameNode.kind === "value" && nameNode.value.safeMode.includes("Resources are low"),
  };
}

/** Parses `df` output with one line per directory, such as `/dev/sda1 1046528 1046000 528 100% /var/lib/hadoop`. */
export function parseFreeSpace(text: string, directoryCount: number): number {
  const freeKb = [...text.matchAll(/ (-?\d+) +\d+% /g)].map(([, free]) => Number(free));
  if (freeKb.length === 0 || freeKb.length !== directoryCount) throw new ParseError("the NameNode's free space", text);
  return Math.min(...freeKb) * 1024;
}

/**
 * Reads the cluster IDs in a stopped DataNode's directories. A DataNode exits on startup if none of them matches the
 * NameNode's.
 */
export function createStoredIdsProbe({ settings }: HdfsSite): Probe<readonly string[]> {
  const script = `for directory in ${quote(listOf(settings.dataDirectories))}; do
[ ! -r "$directory/current/VERSION" ] || while read -r line; do case $line in clusterID=*) echo "$line";; esac; done <"$directory/current/VERSION"
done`;
  return {
    // By default, other accounts cannot read the data directories.
    ask: { kind: "read", script, runAs: settings.account },
    parse: (text) => {
      const ids = [...text.matchAll(/^clusterID=(.+)$/gm)].map(([, id = ""]) => id.replaceAll("\\", ""));
      if (ids.length === 0) throw new NotThere(sentence("probe/not-told"));
      return ids;
    },
    isNeeded: ({ liveness }: Readings<{ liveness: Probe<Liveness> }>) =>
      liveness.kind === "value" && liveness.value.kind === "not-running",
  };
}
