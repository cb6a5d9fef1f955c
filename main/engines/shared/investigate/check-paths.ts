// Finds what keeps a server from writing: a full or read-only file system, or a directory that is missing or not its own.
import { readSubject } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import type { Cause } from "../../../../contract/model/diagnosis";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { checkEach, createCause, selectSubject, type ServerSelector } from "./causes";
import { canJudgeRights, createPathStateProbe, listHostPaths, type PathState } from "./path-state";

type PathServer = Pick<InvestigatedServer, "member" | "node" | "control" | "account" | "files">;

/** With less than this, no server can write. A larger write can fail earlier, which its log then shows. */
const fullBelowBytes = 1 << 20;

/** Checks the directories that the selected servers must write. */
export function checkDirectories<S>(select: ServerSelector<S> = selectSubject): Check<S> {
  return (inquiry) => checkEach(select(inquiry), (server) => checkPaths(inquiry, server, listDirectories(server)));
}

export function listDirectories({ files }: PathServer): readonly string[] {
  return files.directories.map(({ path }) => path);
}

/** Checks that a server could write these paths, which are given as the server sees them. */
export async function checkPaths(
  { read }: Inquiry<unknown>,
  server: InvestigatedServer,
  serverPaths: readonly string[],
  findObstacle = findPathObstacle,
): Promise<CheckResult> {
  const { member, node } = server;
  const paths = listHostPaths(server, serverPaths);
  if (paths.length === 0) return {};
  const reading = await read(node, createPathStateProbe(server, paths));
  if (reading.kind !== "value") return { unread: [reading.reason] };
  const [cause] = reading.value.flatMap((state) => findObstacle(server, state) ?? []);
  if (cause !== undefined) return { causes: [addOrigin(cause, server)] };
  const freeBytes = Math.min(...reading.value.map(({ fileSystem }) => fileSystem?.freeBytes ?? Infinity));
  if (freeBytes === Infinity) return {};
  const code = canJudgeRights(server) ? "investigate/paths-writable" : "investigate/paths-have-space";
  return { ruledOut: [createMessage(code, { member, paths: paths.join(", "), freeBytes })] };
}

/** A client can make a server try any path, so only one in its own directories shows a fault of the server. */
function addOrigin(cause: Cause, server: PathServer): Cause {
  const isOwn = findOwnDirectory(server, String(readSubject(cause.message.facts).path)) !== undefined;
  return isOwn ? { ...cause, origin: server.member } : cause;
}

function findOwnDirectory(server: PathServer, path: string): string | undefined {
  return listHostPaths(server, listDirectories(server)).find((one) => `${path}/`.startsWith(`${one}/`));
}

export function findPathObstacle(server: PathServer, state: PathState): Cause | null {
  return findFileSystemObstacle(server, state) ?? (canJudgeRights(server) ? findRightsObstacle(server, state) : null);
}

export function findFileSystemObstacle({ member, node }: PathServer, { path, fileSystem }: PathState): Cause | null {
  if (fileSystem === null) return null;
  const { mountedOn, freeBytes } = fileSystem;
  const facts = { member, node, path, mountedOn, freeBytes };
  if (fileSystem.isReadOnly) return createCause("investigate/read-only", facts);
  if (freeBytes < fullBelowBytes) return createCause("investigate/disk-full", facts);
  return fileSystem.hasFreeInodes ? null : createCause("investigate/no-inodes", facts);
}

function findRightsObstacle(server: PathServer, state: PathState): Cause | null {
  const { member, node, account } = server;
  const { path, seen, owner, mode, isDirectory, mayEnter } = state;
  if (state.mayRead && state.mayWrite && (mayEnter || !isDirectory)) return null;
  const facts = { member, node, account, path, seen, owner, mode };
  const ownDirectory = findOwnDirectory(server, seen);
  // A path from a log line can be anything, so only the server's own directories get a command that changes an owner.
  if (ownDirectory !== undefined && isSafeToHandOver(ownDirectory)) {
    const argv = owner === account ? ["chmod", "u+rwX", seen] : ["chown", "-R", `${account}:`, ownDirectory];
    return createCause("investigate/own-path-denied", facts, { commands: [{ node, text: quoteShellArgs(argv) }] });
  }
  // Few servers write their configuration, so the error may be from before its repair.
  if (state.mayRead && !isDirectory && isConfiguration(server, seen))
    return createCause("investigate/path-denied", facts, { certainty: "likely" });
  const isMissing = seen !== path && isDirectory && mayEnter;
  return createCause(isMissing ? "investigate/cannot-create" : "investigate/path-denied", facts);
}

function isConfiguration(server: PathServer, path: string): boolean {
  return listHostPaths(server, server.files.configuration).some((file) => path.startsWith(file.replace(/[^/]*$/, "")));
}

/** A server that was started by hand may have `/`, `/tmp` or `/var/log` as a directory, which others need too. */
export function isSafeToHandOver(directory: string): boolean {
  return !/^\/(?:|tmp|root|etc|home|opt|srv|mnt|run|usr(?:\/local)?|var(?:\/(?:log|lib|tmp|run))?)$/.test(directory);
}
