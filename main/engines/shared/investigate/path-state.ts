// Reads whether a server's account can write a path, and whether its file system has room.
import type { PathStateFacts } from "../../../../contract/model/message-facts";
import { ParseError, type Probe } from "../../../remote/probe/probe";
import { loadScript } from "../../../remote/ssh/script";
import { findContainer, mapPathToHost } from "../control/container";
import { parseServiceControl } from "../control/service-control";

export interface PathState {
  /** On the host. */
  readonly path: string;
  /** The path itself, or its nearest ancestor that the account can see. */
  readonly seen: string;
  readonly owner: string;
  readonly mode: string;
  readonly isDirectory: boolean;
  readonly mayRead: boolean;
  readonly mayWrite: boolean;
  readonly mayEnter: boolean;
  /** Null if it is not known. */
  readonly fileSystem: FileSystemState | null;
}

export interface FileSystemState {
  readonly mountedOn: string;
  readonly usedBytes: number;
  readonly freeBytes: number;
  readonly hasFreeInodes: boolean;
  readonly isReadOnly: boolean;
}

interface PathOwner {
  readonly control: string;
  readonly account: string;
}

const script = loadScript(new URL("./inspect-paths.sh", import.meta.url));

/** A container's accounts differ from the host's, so only its file systems can be judged. */
export function canJudgeRights({ control, account }: PathOwner): boolean {
  return account !== "" && findContainer(parseServiceControl(control)) === null;
}

/** Leaves out the paths that are empty or relative, or that lie outside a container's volumes. */
export function listHostPaths({ control }: PathOwner, serverPaths: readonly string[]): readonly string[] {
  const parsed = parseServiceControl(control);
  const absolute = serverPaths.filter((path) => /^\/[^\n]*$/.test(path));
  return [...new Set(absolute.flatMap((path) => mapPathToHost(parsed, path.replace(/(?<=.)\/+$/, "")) ?? []))];
}

export function createPathStateProbe(
  owner: PathOwner,
  hostPaths: readonly string[],
  as: "server" | "login" = "server",
): Probe<readonly PathState[]> {
  const runAs = canJudgeRights(owner) ? owner.account : "root";
  return {
    ask: {
      kind: "run",
      command: { argv: ["/bin/sh", "-c", script, "sh", ...hostPaths], ...(as === "server" && { runAs }) },
    },
    parse: (text) => parsePathStates(text, hostPaths),
  };
}

/**
 * ```
 * path drx root 755 /var/lib/redis
 * space /dev/vda 263112772 12018700 83000000 13% /
 * inodes /dev/vda 16777216 410022 16367194 3% /
 * mount rw /
 * ```
 */
export function parsePathStates(text: string, paths: readonly string[]): readonly PathState[] {
  const sections = text.split(/^(?=path )/m).filter((one) => one.startsWith("path "));
  if (sections.length !== paths.length) throw new ParseError("the server's directories", text);
  // A later mount hides an earlier one at the same point.
  const accessByMount = new Map([...text.matchAll(/^mount (\w+) (.*)$/gm)].map(([, access, point]) => [point, access]));
  return sections.map((section, at) => {
    const [, rights = "", owner, mode = "", seen = ""] = /^path (\S+) (\S+) (\d+) (.*)/.exec(section) ?? [];
    if (owner === undefined) throw new ParseError("the server's directories", section);
    const path = paths[at] ?? "";
    // Another file system may be mounted behind a directory that cannot be entered.
    const isHidden = seen !== path && !rights.includes("x");
    return {
      ...({ path, seen, owner, mode } satisfies PathStateFacts),
      isDirectory: rights.startsWith("d"),
      mayRead: rights.includes("r"),
      mayWrite: rights.includes("w"),
      mayEnter: rights.includes("x"),
      fileSystem: isHidden ? null : parseFileSystem(section, (point) => accessByMount.get(point) === "ro"),
    };
  });
}

function parseFileSystem(section: string, isReadOnly: (point: string) => boolean): FileSystemState | null {
  const [, used, free, mountedOn] = /^space .* (\d+) +(\d+) +\d+% +(\/.*)$/m.exec(section) ?? [];
  if (mountedOn === undefined) return null;
  // Btrfs and others have no fixed number of inodes, and report 0 in all.
  const [, inodes = "0", freeInodes] = /^inodes .* (\d+) +\d+ +(\d+) +\S+ +\/.*$/m.exec(section) ?? [];
  return {
    mountedOn,
    usedBytes: Number(used) * 1024,
    freeBytes: Number(free) * 1024,
    hasFreeInodes: inodes === "0" || freeInodes !== "0",
    isReadOnly: isReadOnly(mountedOn),
  };
}
