import { ParseError, type Probe } from "../../../remote/probe/probe";
import { mapPathToHost } from "../control/container";
import { parseServiceControl } from "../control/service-control";
import { findMountOfPath } from "./mounts";

export interface FileSystemSpace {
  readonly point: string;
  readonly usedBytes: number;
  readonly freeBytes: number;
}

/** Lists every file system, because each job can have its own directory. A mount that hangs blocks only this process. */
export const storageSpaceProbe: Probe<readonly FileSystemSpace[]> = {
  ask: { kind: "run", command: { argv: ["/bin/sh", "-c", "df -Pka 2>/dev/null; :"] } },
  parse: parseFileSystems,
  deadlineMs: 3_000,
  everyMs: 60_000,
  cachesFailure: true,
  asked: "in-cycles",
};

/** Parses lines such as `nas:/export 524288 1204 523084 1% /mnt/shared`. */
function parseFileSystems(text: string): readonly FileSystemSpace[] {
  const rows = [...text.matchAll(/ (\d+) +(\d+) +(?:\d+%|-) +(\/.*)$/gm)];
  if (rows.length === 0) throw new ParseError("the file systems", text);
  return rows.map(([, used, free, point = ""]) => ({
    point,
    usedBytes: Number(used) * 1024,
    freeBytes: Number(free) * 1024,
  }));
}

/** Returns the file system that holds a path as a server sees it, or null if it is unknown or reports no size. */
export function findSpaceOfPath(
  all: readonly FileSystemSpace[],
  control: string,
  serverPath: string,
): FileSystemSpace | null {
  const path = mapPathToHost(parseServiceControl(control), serverPath);
  const found = path === null ? undefined : findMountOfPath(all, path);
  return found !== undefined && found.usedBytes + found.freeBytes > 0 ? found : null;
}
