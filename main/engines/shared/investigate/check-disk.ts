// Finds what fills a file system, by content.
import { readSubject } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Cause, DiskUsage } from "../../../../contract/model/diagnosis";
import type { Reading } from "../../../remote/probe/probe";
import { loadScript } from "../../../remote/ssh/script";
import type { CheckResult, Inquiry, MeasuredContent } from "../../api/investigation";
import { createCause } from "./causes";
import {
  findLargestOther,
  findMainFiles,
  listMeasured,
  parseDirectorySizes,
  parseFileSystemSizes,
  sumContents,
  type DirectorySizes,
  type FileSystemSizes,
  type OwnedDirectory,
} from "./disk-usage";
import { listHostPaths } from "./path-state";
import { runWithMostRights } from "./run-script";

/** One of the things that fill a disk, and the cause to give if it is the largest. */
interface DiskPart {
  readonly content: Message;
  readonly bytes: number;
  readonly cause: Cause;
  readonly measured?: MeasuredContent;
}

const directoriesScript = loadScript(new URL("./measure-directories.sh", import.meta.url));
const fileSystemScript = loadScript(new URL("./measure-file-system.sh", import.meta.url));
/** `du` is ended after this long, because it loads a disk that is in trouble already. */
const measureDeadlineMs = 15_000;
const maxParts = 5;

/** Measures the servers' directories on a file system. The rest of it is measured only if it may hold more than any of them. */
export async function checkDiskUsage(inquiry: Inquiry<unknown>, node: string, mountedOn: string): Promise<CheckResult> {
  const owned = listOwnedDirectories(inquiry, node);
  const args = [mountedOn, ...owned.map(({ hostPath }) => hostPath)];
  const sizes = await measure(inquiry, node, directoriesScript, args, parseDirectorySizes);
  if (sizes.kind !== "value") return { unread: [sizes.reason] };
  const { usedBytes, freeBytes } = sizes.value;
  const own = sumContents(owned, sizes.value).map((one) => describeContent(one, usedBytes));

  const otherBytes = usedBytes - sumBytes(own);
  const isOtherLarger = otherBytes > (own[0]?.bytes ?? 0);
  const rest = isOtherLarger ? await measure(inquiry, node, fileSystemScript, [mountedOn], parseFileSystemSizes) : null;
  const others = rest?.kind === "value" ? describeOthers(node, mountedOn, rest.value, sizes.value) : [];
  const parts = [...own, ...others].sort((one, other) => other.bytes - one.bytes).slice(0, maxParts);
  const diskUsage = summarizeUsage(parts, usedBytes, freeBytes);

  // What could not be measured, or not be read by this login, may be larger than all that could.
  const [largest] = parts;
  const seenBytes = rest?.kind === "value" ? Math.max(sumBytes(parts), rest.value.paths[0]?.bytes ?? 0) : sumBytes(own);
  if (largest === undefined || usedBytes - seenBytes > largest.bytes) {
    const partly = createMessage("investigate/disk.unmeasured", { mountedOn, bytes: usedBytes - seenBytes });
    return { diskUsage, unread: [partly, ...(rest === null || rest.kind === "value" ? [] : [rest.reason])] };
  }
  const explained = largest.measured === undefined ? null : await inquiry.explainContent(largest.measured);
  return { diskUsage, causes: [explained ?? (await narrowToFiles(inquiry, node, mountedOn, largest.cause))] };
}

/** A database's directory says less than the tables in it, and a server on a full disk may not list those. */
async function narrowToFiles(inquiry: Inquiry<unknown>, node: string, mountedOn: string, cause: Cause): Promise<Cause> {
  const { code, facts } = cause.message;
  if (code !== "investigate/disk.entry") return cause;
  const sizes = await measure(
    inquiry,
    node,
    directoriesScript,
    [mountedOn, String(readSubject(facts).path)],
    parseDirectorySizes,
  );
  const [directory] = sizes.kind === "value" ? sizes.value.directories : [];
  const files = directory === undefined ? null : findMainFiles(directory);
  return files === null ? cause : createCause(code, { ...facts, ...files });
}

function listOwnedDirectories(
  { servers }: Inquiry<unknown>,
  node: string,
): readonly (OwnedDirectory & { readonly hostPath: string })[] {
  return servers
    .filter((server) => server.node === node)
    .flatMap((server) =>
      server.files.directories.flatMap((directory) =>
        listHostPaths(server, [directory.path]).map((hostPath) => ({ server, directory, hostPath })),
      ),
    );
}

function measure<T>(
  { read, servers }: Inquiry<unknown>,
  node: string,
  script: string,
  args: readonly string[],
  parse: (text: string) => T,
): Promise<Reading<T>> {
  const account = servers.find((one) => one.node === node)?.account ?? "";
  return runWithMostRights(read, { node, account }, { script, args, parse, deadlineMs: measureDeadlineMs });
}

function describeContent(measured: MeasuredContent, usedBytes: number): DiskPart {
  const { server, content, name, path, bytes } = measured;
  const facts = { member: server.member, node: server.node, name, path };
  const repair = { code: `${content}.remedy`, facts };
  // A dump or an archive may lie beside the data.
  const entry = content === "investigate/content.data" ? measured.mainEntry : undefined;
  const cause =
    entry !== undefined && entry.bytes > bytes / 2
      ? createCause("investigate/disk.entry", { ...facts, ...entry, usedBytes })
      : createCause("investigate/disk.largest", { ...facts, content, bytes, usedBytes }, { repair });
  return { content: createMessage(content, facts), bytes, cause, measured };
}

function describeOthers(
  node: string,
  mountedOn: string,
  { paths, deleted }: FileSystemSizes,
  own: DirectorySizes,
): readonly DiskPart[] {
  const { usedBytes } = own;
  const parts: DiskPart[] = [];
  const other = findLargestOther(mountedOn, paths, listMeasured(own));
  if (other !== null) {
    const cause = createCause("investigate/disk.foreign", { node, ...other, usedBytes });
    parts.push({ content: createMessage("investigate/content.path", { path: other.path }), bytes: other.bytes, cause });
  }
  const [holder] = deleted.toSorted((one, next) => next.bytes - one.bytes);
  if (holder !== undefined) {
    const bytes = sumBytes(deleted);
    const cause = createCause("investigate/disk.deleted-file", { node, ...holder, bytes, usedBytes });
    parts.push({ content: createMessage("investigate/content.deleted"), bytes, cause });
  }
  return parts;
}

function summarizeUsage(parts: readonly DiskPart[], usedBytes: number, freeBytes: number): DiskUsage {
  const shown = parts.filter(({ bytes }) => bytes >= usedBytes / 100).map(({ content, bytes }) => ({ content, bytes }));
  const rest = { content: createMessage("investigate/content.other"), bytes: usedBytes - sumBytes(shown) };
  return { freeBytes, parts: rest.bytes >= usedBytes / 100 ? [...shown, rest] : shown };
}

function sumBytes(all: readonly { readonly bytes: number }[]): number {
  return all.reduce((sum, { bytes }) => sum + bytes, 0);
}
