import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe } from "../../../remote/probe/probe";
import { getLogDirectoryPaths, type KafkaMemberConfig } from "../settings";
import { buildResolvePathCommand } from "../../shared/control/portable-shell";

/**
 * The state of a log directory, read from the host's file system because a broker reports no details of a directory
 * that it has taken offline.
 */
export interface LogDirectoryDiskState {
  readonly path: string;
  /**
   * What the log directory contains. `closed` means that Kafka's account cannot read or write it. `formatted` means
   * that it has a `meta.properties` file with a cluster ID and node ID.
   */
  readonly holds: "closed" | "nothing" | "lost+found" | "files" | "formatted";
  /** The cluster ID, or an empty string if the directory is not formatted. */
  readonly clusterId: string;
  readonly nodeId: string;
  /**
   * The mount point that should hold this directory according to `/etc/fstab` but is not mounted, or null if there is
   * none. While the disk is not mounted, any files in the directory are not the broker's data.
   */
  readonly missingMount: string | null;
}

/**
 * Shell script that reports each log directory's contents, cluster ID, node ID and missing mount. It starts several
 * processes, so it runs only for recoveries.
 */
const inspectDirectoriesScript = `
for d do
 holds=closed cluster= node=
 if [ -d "$d" ] && [ -w "$d" ] && inside=$(ls -A "$d"); then
  # A broker's lock lies there as long as the directory does.
  case $inside in ''|.lock) holds=nothing ;; *) holds=files ;; esac
  cluster=$(sed -n 's/^cluster\\.id=//p' "$d/meta.properties") node=$(sed -n 's/^\\(node\\|broker\\)\\.id=//p' "$d/meta.properties")
  [ "$cluster" ] && [ "$node" ] && holds=formatted
  [ -d "$d/lost+found" ] && holds=lost+found
 fi
 mount=$(D=$(${buildResolvePathCommand('"$d"')} | sed 's/ /\\\\040/g') awk '
  FNR == NR { mounted[$2]; next }
  { sub("/$", "", $2) }
  $1 !~ /^#/ && $2 ~ /^\\// && index(ENVIRON["D"] "/", $2 "/") == 1 && !($2 in mounted) { print $2; exit }' /proc/self/mounts /etc/fstab)
 printf 'directory %s cluster=%s node=%s mount=%s %s\\n' "$holds" "$cluster" "$node" "$mount" "$d"
done`.trim();

export function createDiskInspectionProbe(memberConfig: KafkaMemberConfig): Probe<readonly LogDirectoryDiskState[]> {
  const { account } = memberConfig.settings;
  const paths = getLogDirectoryPaths(memberConfig);
  return {
    ask: {
      kind: "run",
      command: { argv: ["/bin/sh", "-c", inspectDirectoriesScript, "sh", ...paths], runAs: account },
    },
    parse: parseLogDirectoryDiskStates,
    asked: "for-recoveries",
  };
}

/**
 * Parses the state of each log directory from the output of `inspectDirectoriesScript`:
 * `directory formatted cluster=ZXZlbmtlZWwta2Fma2EtMQ node=3 mount= /var/lib/kafka/a`
 */
export function parseLogDirectoryDiskStates(text: string): readonly LogDirectoryDiskState[] {
  // Empty output means that the SSH user may not run commands as Kafka's service account.
  if (text.trim() === "") throw new ValueUnavailableError(createMessage("kafka/disk-unread"));
  return text
    .trim()
    .split("\n")
    .map((line) => {
      const found =
        /^directory (closed|nothing|lost\+found|files|formatted) cluster=(\S*) node=(\d*) mount=(\S*) (.+)$/.exec(line);
      if (found === null) throw new ParseError("the log directories on the disk", line);
      const [, contents, clusterId = "", nodeId = "", mount = "", path = ""] = found;
      const missingMount = mount === "" ? null : mount.replaceAll("\\040", " ");
      return { path, holds: contents as LogDirectoryDiskState["holds"], clusterId, nodeId, missingMount };
    });
}
