// Reads a server's files while a plan is made, whether or not the server is running.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { Reachability } from "../../../../../contract/model/health";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { PlanLookup } from "../../../api/recovery";
import { findContainer, mapPathToHost } from "../../control/container";
import { parseServiceControl } from "../../control/service-control";
import { buildMountCheckScript, parseUnmountedData } from "../next-start/mounts";
import type { MemberWithProcess } from "../../process/member-process";

export interface ServerOnHost extends MemberWithProcess {
  readonly reachability: Reachability;
}

/** What it takes to read a server's files. */
export interface FileOwningServer extends Pick<ServerOnHost, "node" | "reachability"> {
  readonly memberConfig: { readonly settings: { readonly control: string; readonly account: string } };
}

export interface Unread {
  readonly kind: "unread";
  readonly reason: Message;
}

const readDeadlineMs = 30_000;

/** `is_absent` succeeds only if no lack of permission can hide the path. */
const scriptPrelude = `export LC_ALL=C
is_absent() { case $1 in /*) ;; *) return 1;; esac; up=$1; until [ -e "$up" ]; do up=\${up%/*}; up=\${up:-/}; done; [ "$up" != "$1" ] && [ -x "$up" ]; }`;

export function isInContainer({ memberConfig }: FileOwningServer): boolean {
  return findContainer(parseServiceControl(memberConfig.settings.control)) !== null;
}

/** Converts a path as the server sees it. Returns null if it is relative, or in a container and not on a volume. */
export function locateOnHost({ memberConfig }: ServerOnHost, path: string | null | undefined): string | null {
  return path?.startsWith("/") === true
    ? mapPathToHost(parseServiceControl(memberConfig.settings.control), path)
    : null;
}

export function getFileOwner(server: FileOwningServer): string {
  return isInContainer(server) ? "root" : server.memberConfig.settings.account;
}

/**
 * Returns the output of a read-only script, which prints `closed` if it lacks permission. The accounts are tried in
 * turn, and null stands for the login.
 */
export function readOnHost(
  server: FileOwningServer,
  lookUp: PlanLookup,
  script: string,
  accounts: readonly (string | null)[] = [null, getFileOwner(server)],
): string | Unread {
  const { node, reachability } = server;
  // A command that sudo refuses prints nothing, which must not pass for an empty directory.
  const argv = ["/bin/sh", "-c", `${scriptPrelude}\n${script}\necho complete`] as const;
  for (const runAs of reachability.state === "reachable" ? accounts : []) {
    const reading = lookUp(node, {
      ask: { kind: "run", command: { argv, ...(runAs !== null && { runAs }) } },
      parse: (text) => text,
      deadlineMs: readDeadlineMs,
    });
    if (reading === null) break;
    if (reading.kind !== "value" && runAs === null) return { kind: "unread", reason: reading.reason };
    if (reading.kind === "value" && /^complete$/m.test(reading.value) && !/^closed$/m.test(reading.value))
      return reading.value;
  }
  return {
    kind: "unread",
    reason: createMessage("safety/start.files-unread", { node, account: getFileOwner(server) }),
  };
}

export type FilteredFile =
  | Unread
  | { readonly kind: "absent"; readonly path: string }
  | { readonly kind: "read"; readonly text: string };

/** Passes a file through a shell command on its host, so that secrets and users' data stay there. */
export function filterFile(
  server: ServerOnHost,
  lookUp: PlanLookup,
  path: string | null,
  filter: string,
): FilteredFile {
  if (path?.startsWith("/") !== true) return describeUnknownPath(server);
  const script = `file=${quoteShellArgs([path])}
if [ -r "$file" ]; then { ${filter}; } <"$file" || echo closed; elif is_absent "$file"; then echo absent; else echo closed; fi`;
  const text = readOnHost(server, lookUp, script);
  if (typeof text !== "string") return text;
  return text.startsWith("absent\n") ? { kind: "absent", path } : { kind: "read", text };
}

/** Returns the numbers of a line such as `last 1 42`, or undefined if the file gave no such line. */
export function findLabelledNumbers(file: FilteredFile, label: string): readonly number[] | undefined {
  if (file.kind !== "read") return undefined;
  return new RegExp(`^${label} (\\d[\\d ]*)$`, "m").exec(file.text)?.[1]?.split(" ").map(Number);
}

export interface DirectoryListing {
  readonly kind: "listed";
  readonly path: string;
  /** Sorted by name. A directory that does not exist has none. */
  readonly entries: readonly { readonly name: string; readonly bytes: number; readonly ageSeconds: number }[];
  /** The time since the directory was created; null if its file system does not record that. */
  readonly ageSeconds: number | null;
  readonly unmounted: ReturnType<typeof parseUnmountedData>;
}

/**
 * Lists a directory, from output with each entry's birth time, modification time and size:
 * ```
 * now 1798428731
 * entry 1798428702 1798428705 100 .
 * entry 1798428705 1798428705 457 ./snapshot.0
 * ```
 */
export function listDirectory(
  server: ServerOnHost,
  lookUp: PlanLookup,
  path: string | null,
): DirectoryListing | Unread {
  if (path?.startsWith("/") !== true) return describeUnknownPath(server);
  const script = `${buildMountCheckScript(path)}
directory=${quoteShellArgs([path])}; date '+now %s'
if is_absent "$directory"; then echo absent
elif [ -r "$directory" ] && cd "$directory" && find . -maxdepth 1 -exec stat -L -c 'entry %W %Y %s %n' {} + | grep .; then :
else echo closed; fi`;
  const text = readOnHost(server, lookUp, script);
  if (typeof text !== "string") return text;
  const now = Number(/^now (\d+)$/m.exec(text)?.[1]);
  const birth = /^entry ([1-9]\d*) \d+ \d+ \.$/m.exec(text)?.[1];
  return {
    kind: "listed",
    path,
    entries: [...text.matchAll(/^entry \S+ (\d+) (\d+) \.\/(.+)$/gm)]
      .map(([, modified, bytes, name = ""]) => ({ name, bytes: Number(bytes), ageSeconds: now - Number(modified) }))
      .sort((one, other) => (one.name < other.name ? -1 : 1)),
    ageSeconds: birth === undefined ? null : now - Number(birth),
    unmounted: parseUnmountedData(text),
  };
}

/** Returns null if the directory could not be read. */
export function hasEntry(listing: DirectoryListing | Unread, pattern: RegExp): boolean | null {
  return listing.kind === "unread" ? null : listing.entries.some(({ name }) => pattern.test(name));
}

function describeUnknownPath({ member }: ServerOnHost): Unread {
  return { kind: "unread", reason: createMessage("safety/start.path-unknown", { member }) };
}
