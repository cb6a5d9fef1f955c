// Finds what fills the disk of a server that reports a lack of space, which may be long before its host does.
import type { CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { checkDiskUsage } from "./check-disk";
import { createPathStateProbe, listHostPaths, type FileSystemState } from "./path-state";

/** Measures the fullest of the file systems that hold these paths, which are given as the server sees them. */
export async function checkServerDisk(
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
  serverPaths: readonly string[],
): Promise<CheckResult> {
  const paths = listHostPaths(server, serverPaths);
  if (paths.length === 0) return {};
  const states = await inquiry.read(server.node, createPathStateProbe(server, paths));
  if (states.kind !== "value") return { unread: [states.reason] };
  const [fullest] = states.value
    .flatMap(({ fileSystem }) => fileSystem ?? [])
    .sort((one, other) => computeUsedRatio(other) - computeUsedRatio(one));
  return fullest === undefined ? {} : checkDiskUsage(inquiry, server.node, fullest.mountedOn);
}

export function computeUsedRatio({ usedBytes, freeBytes }: FileSystemState): number {
  return usedBytes / Math.max(1, usedBytes + freeBytes);
}
