// Parses the sizes of what lies on a file system, and adds them up by content.
import { sumBy } from "../../../../contract/logic/activity";
import { groupBy } from "../../../../contract/logic/lists";
import { ParseError } from "../../../remote/probe/probe";
import type { InvestigatedServer, MeasuredContent, ServerDirectory } from "../../api/investigation";

export interface SizedPath {
  readonly path: string;
  readonly bytes: number;
}

export interface DirectorySizes {
  readonly usedBytes: number;
  readonly freeBytes: number;
  /** In the order of the request. The path is empty for a directory on another file system. */
  readonly directories: readonly (SizedPath & { readonly entries: readonly SizedPath[] })[];
}

export interface DeletedFile {
  readonly pid: number;
  readonly program: string;
  /** The file's former path, and the link in /proc that still leads to it. */
  readonly path: string;
  readonly link: string;
  readonly bytes: number;
}

export interface FileSystemSizes {
  readonly paths: readonly SizedPath[];
  readonly deleted: readonly DeletedFile[];
}

export interface OwnedDirectory {
  readonly server: InvestigatedServer;
  readonly directory: ServerDirectory;
}

/**
 * ```
 * space /dev/vdb 511652 502112 9540 99% /var/lib/mysql
 * directory /var/lib/mysql
 * 502100	/var/lib/mysql
 * 16388	/var/lib/mysql/binlog.000004
 * ```
 */
export function parseDirectorySizes(text: string): DirectorySizes {
  const [head = "", ...sections] = text.split(/^directory ?/m);
  const [, used, free] = /^space .* (\d+) +(\d+) +\d+% +\//.exec(head) ?? [];
  if (used === undefined) throw new ParseError("the disk usage", text);
  const directories = sections.map((section) => {
    const path = section.slice(0, section.indexOf("\n"));
    const all = parseSizedPaths(section);
    const entries = all.filter((one) => one.path !== path);
    return { path, bytes: all.find((one) => one.path === path)?.bytes ?? 0, entries };
  });
  return { usedBytes: Number(used) * 1024, freeBytes: Number(free) * 1024, directories };
}

/**
 * Parses the output of `du`, followed by lines such as `deleted 131 204800 /proc/412/fd/7 java`: inode, blocks, link, program.
 * The next line has the former path: `target /proc/412/fd/7 /var/log/gc.log (deleted)`.
 */
export function parseFileSystemSizes(text: string): FileSystemSizes {
  const rows = [...text.matchAll(/^deleted (\d+) (\d+) (\/proc\/(\d+)\/\S+) (.*)(?:\ntarget \3 (.*) \(deleted\))?$/gm)];
  const byInode = new Map(
    rows.map(([, inode, blocks, link = "", pid, program = "", path]) => [
      inode,
      { pid: Number(pid), program, path: path ?? link, link, bytes: Number(blocks) * 512 },
    ]),
  );
  return { paths: parseSizedPaths(text), deleted: [...byInode.values()] };
}

function parseSizedPaths(text: string): readonly SizedPath[] {
  return [...text.matchAll(/^(\d+)\t(\/.*)$/gm)].map(([, size, path = ""]) => ({ path, bytes: Number(size) * 1024 }));
}

export function isInside(path: string, directory: string): boolean {
  return `${path}/`.startsWith(`${directory.replace(/\/$/, "")}/`);
}

/** Adds up the directories by content, largest first. A directory inside another counts once, as its own content. */
export function sumContents(owned: readonly OwnedDirectory[], sizes: DirectorySizes): readonly MeasuredContent[] {
  const measured = listMeasured(sizes);
  const totals = new Map<string, MeasuredContent>();
  const add = (one: MeasuredContent): void => {
    const key = JSON.stringify([one.server.member, one.content, one.name]);
    const known = totals.get(key);
    totals.set(key, known === undefined ? one : { ...known, bytes: known.bytes + one.bytes });
  };
  for (const { path, bytes, entries, at } of measured) {
    const owner = owned[at];
    if (owner === undefined) continue;
    const { server, directory } = owner;
    const inner = measured.filter((one) => one.path !== path && isInside(one.path, path));
    const unknown: SizedPath[] = [];
    let restBytes = bytes - sumOutermost(inner);
    for (const entry of entries.filter((one) => !inner.some((other) => isInside(other.path, one.path)))) {
      const fileName = entry.path.slice(entry.path.lastIndexOf("/") + 1);
      const kind = directory.entries?.find(({ pattern }) => pattern.test(fileName));
      if (kind === undefined) {
        unknown.push(entry);
        continue;
      }
      const name = kind.pattern.exec(fileName)?.groups?.["name"] ?? "";
      add({ server, content: kind.content, name, path, bytes: entry.bytes });
      restBytes -= entry.bytes;
    }
    const mainEntry = unknown.find((one) => one.bytes > restBytes / 2);
    add({ server, content: directory.content, name: "", path, bytes: restBytes, ...(mainEntry && { mainEntry }) });
  }
  return [...totals.values()].filter(({ bytes }) => bytes > 0).sort((one, other) => other.bytes - one.bytes);
}

/** Lists each directory on the file system once, with its place in the request. */
export function listMeasured({
  directories,
}: DirectorySizes): readonly (DirectorySizes["directories"][0] & { at: number })[] {
  return directories
    .map((one, at) => ({ ...one, at }))
    .filter(({ path, at }) => path !== "" && directories.findIndex((one) => one.path === path) === at);
}

function sumOutermost(all: readonly SizedPath[]): number {
  const outermost = all.filter((one) => !all.some((other) => other !== one && isInside(one.path, other.path)));
  return outermost.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Finds what takes the most space outside `known`. It descends as long as one entry has most of its parent's size. */
export function findLargestOther(
  mountedOn: string,
  paths: readonly SizedPath[],
  known: readonly SizedPath[],
): SizedPath | null {
  const others = paths
    .filter(({ path }) => path !== mountedOn && !known.some((one) => isInside(path, one.path)))
    .map(({ path, bytes }) => ({ path, bytes: bytes - sumOutermost(known.filter((one) => isInside(one.path, path))) }))
    .sort((one, other) => other.bytes - one.bytes || one.path.length - other.path.length);
  let [largest = null] = others;
  for (const one of others)
    if (largest !== null && isInside(one.path, largest.path) && one.bytes > largest.bytes * 0.7) largest = one;
  return largest;
}

/** Returns the files that take most of a directory, if their names differ only in numbers, as in `orders_*.ibd`. */
export function findMainFiles({ bytes, entries }: DirectorySizes["directories"][0]): SizedPath | null {
  const toPattern = ({ path }: SizedPath): string => path.replace(/\d+(?=[^/]*$)/g, "*");
  const groups = groupBy(entries, toPattern).map((same) => ({
    path: same.length === 1 ? same[0].path : toPattern(same[0]),
    bytes: sumBy(same, (one) => one.bytes),
  }));
  // A name that is only a number, as PostgreSQL's are, tells nothing.
  return groups.find((one) => one.bytes > bytes / 2 && /\/[^/]*\p{L}[^/]*$/u.test(one.path)) ?? null;
}
