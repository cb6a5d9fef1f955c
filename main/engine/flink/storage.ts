import { createMessage } from "../../../contract/i18n/message";
import { ValueUnavailableError, type Probe } from "../../probe/probe";
import { buildForEachProcessScript, type ProcessMatcher } from "../shared/process/process-liveness";
import type { FlinkSnapshot, MountTable } from "./model";

/**
 * Reads the mounts that a process sees, or with null those of the host. The checkpoint directory itself is not touched,
 * because reading from a network file system that hangs would block the shell.
 */
export function createMountsProbe(matcher: ProcessMatcher | null): Probe<MountTable> {
  const listMounts = `while read -r _ _ device root point rest; do case $point in /proc*|/sys*|/dev*|/run/*|/var/lib/kubelet/*) continue;; esac
 rest=\${rest#* - }; echo "mount $device $root $point \${rest% *}"; done <"$p/mountinfo"`;
  const script = matcher === null ? `p=/proc/self; ${listMounts}` : buildForEachProcessScript(matcher, listMounts);
  return { ask: { kind: "read", script }, parse: parseMountTable, everyMs: 600_000, asked: "in-cycles" };
}

const clusterFileSystems = /^(?:nfs|cifs|smb|ceph|fuse|lustre|gpfs|gfs2|ocfs2|beegfs|9p|virtiofs|autofs|wekafs|panfs)/;

/** Parses lines such as `mount 0:52 / /mnt/checkpoints nfs4 nas:/export`. There are none while the process is stopped. */
function parseMountTable(text: string): MountTable {
  const mounts = [...text.matchAll(/^mount (\S+ \S+) (\S+) (\S+) (.*)$/gm)];
  if (mounts.length === 0) throw new ValueUnavailableError(createMessage("flink/storage-unknown"));
  return mounts.map(([, origin = "", point = "", type = "", source = ""]) => ({
    point: point.replaceAll("\\040", " "),
    isRemote: clusterFileSystems.test(type) || /^[^/]+:\/|^\/\//.test(source),
    origin,
  }));
}

/** `single-host`: the directory is on a local disk that every process of the cluster sees. */
export type StorageKind = "shared" | "local" | "single-host" | "unknown";

/** Determines whether every process of the cluster reaches the same files under a checkpoint's path. */
export function classifyStorage({ members, deployment }: FlinkSnapshot, path: string): StorageKind {
  if (/^[a-z][\w+.-]*:/i.test(path) && !path.startsWith("file:")) return "shared";
  const file = path.replace(/^file:(?:\/\/)?/, "");
  const mounts = members.flatMap(({ mounts: table }) =>
    (table?.kind === "value" ? table.value : [])
      .filter(({ point }) => point === "/" || file.startsWith(`${point}/`))
      .sort((one, other) => one.point.length - other.point.length)
      .slice(-1),
  );
  if (mounts.length === 0) return "unknown";
  if (mounts.every(({ isRemote }) => isRemote)) return "shared";
  const isOneHost = deployment.on === "standalone" && new Set(members.map(({ node }) => node)).size === 1;
  return isOneHost && new Set(mounts.map(({ origin }) => origin)).size === 1 ? "single-host" : "local";
}
