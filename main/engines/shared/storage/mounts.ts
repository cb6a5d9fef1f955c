import { createMessage } from "../../../../contract/i18n/message";
import { type Probe, ValueUnavailableError } from "../../../remote/probe/probe";
import type { ServerEngineId } from "../messages";
import { type ProcessMatcher, buildForEachProcessScript } from "../process/process-liveness";

interface Mount {
  readonly point: string;
  readonly isRemote: boolean;
  /** The device and its directory that is mounted. Containers on one host that share a volume have the same origin. */
  readonly origin: string;
}

export type MountTable = readonly Mount[];

/**
 * Reads the mounts that a process sees, or with null those of the host. No directory is touched,
 * because reading from a network file system that hangs would block the shell.
 */
export function createMountsProbe(engine: ServerEngineId, matcher: ProcessMatcher | null): Probe<MountTable> {
  const listMounts = `while read -r _ _ device root point rest; do case $point in /proc*|/sys*|/dev*|/run/*|/var/lib/kubelet/*) continue;; esac
 rest=\${rest#* - }; echo "mount $device $root $point \${rest% *}"; done <"$p/mountinfo"`;
  const script = matcher === null ? `p=/proc/self; ${listMounts}` : buildForEachProcessScript(matcher, listMounts);
  return {
    ask: { kind: "read", script },
    parse: (text) => parseMountTable(engine, text),
    everyMs: 600_000,
    asked: "in-cycles",
  };
}

const clusterFileSystems = /^(?:nfs|cifs|smb|ceph|fuse|lustre|gpfs|gfs2|ocfs2|beegfs|9p|virtiofs|autofs|wekafs|panfs)/;

/** Parses lines such as `mount 0:52 / /mnt/checkpoints nfs4 nas:/export`. There are none while the process is stopped. */
function parseMountTable(engine: ServerEngineId, text: string): MountTable {
  const mounts = [...text.matchAll(/^mount (\S+ \S+) (\S+) (\S+) (.*)$/gm)];
  if (mounts.length === 0) throw new ValueUnavailableError(createMessage(`${engine}/storage-unknown`));
  return mounts.map(([, origin = "", point = "", type = "", source = ""]) => ({
    point: point.replaceAll("\\040", " "),
    isRemote: clusterFileSystems.test(type) || /^[^/]+:\/|^\/\//.test(source),
    origin,
  }));
}

/** Returns the innermost mount that holds a path. */
export function findMountOfPath<M extends { readonly point: string }>(all: readonly M[], path: string): M | undefined {
  return all
    .filter(({ point }) => point === "/" || `${path}/`.startsWith(`${point}/`))
    .sort((one, other) => one.point.length - other.point.length)
    .at(-1);
}
