// Explains the errors of the operating system, which every server passes on in nearly the same words.
import { getProblemText } from "../../../../contract/i18n/facts";
import type { MessageCode } from "../../../../contract/i18n/message";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { Finding } from "../../../../contract/model/health";
import type { LogLine } from "../../../../contract/model/logs";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { Inquiry, InvestigatedServer } from "../../api/investigation";
import { createCause, fullHeapPattern, quoteLine } from "./causes";
import { checkPaths, findFileSystemObstacle, findPathObstacle, listDirectories } from "./check-paths";
import { canJudgeRights, createPathStateProbe, listHostPaths } from "./path-state";

interface SystemError {
  readonly pattern: RegExp;
  readonly code: MessageCode;
  /** Set if the host can show what exactly is wrong with the path in the line, or with the server's directories. */
  readonly concerns?: "file-system" | "rights";
}

export const openFilesPattern = /too many open files/i;

/** PostgreSQL's parallel queries keep their data in /dev/shm, and the line names the file without that directory. */
export const sharedMemoryFullPattern = /could not resize shared memory segment .{1,200}No space left on device/;

const systemErrors: readonly SystemError[] = [
  { pattern: sharedMemoryFullPattern, code: "investigate/error.shared-memory" },
  {
    pattern: /no space left on device|disk quota exceeded/i,
    code: "investigate/error.no-space",
    concerns: "file-system",
  },
  { pattern: /read-only file system/i, code: "investigate/error.read-only", concerns: "file-system" },
  // Databases use "permission denied for" about their own privileges, and ssh "Permission denied (publickey)".
  {
    pattern: /permission denied(?! for| to| \(|: user=)|nio\.file\.AccessDeniedException/i,
    code: "investigate/error.denied",
    concerns: "rights",
  },
  { pattern: openFilesPattern, code: "investigate/error.open-files" },
  { pattern: /Input\/output error/, code: "investigate/error.io" },
  { pattern: fullHeapPattern, code: "investigate/error.heap" },
  { pattern: /cannot allocate memory|insufficient memory for the Java/i, code: "investigate/error.memory" },
];

export function hasSystemError({ text }: Pick<LogLine, "text">): boolean {
  return systemErrors.some(({ pattern }) => pattern.test(text));
}

/** A server that fails one of Evenkeel's statements with such an error fails its clients' too, and may not log that. */
export function findAnsweredSystemError({ reason }: Finding): string | null {
  const text = reason?.code === "wire/statement-failed" ? getProblemText(reason.facts) : "";
  return hasSystemError({ text }) ? text : null;
}

/** Explains the first error of the operating system in these lines, or returns null if they have none. */
export async function explainSystemError(
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
  lines: readonly LogLine[],
): Promise<Cause | null> {
  for (const line of lines) {
    const error = systemErrors.find(({ pattern }) => pattern.test(line.text));
    if (error === undefined) continue;
    const exact = await explainPathError(inquiry, server, line);
    return (
      exact ?? createCause(error.code, { member: server.member, node: server.node }, { quotes: [quoteLine(line)] })
    );
  }
  const missing = lines.find(({ text }) => /no such file or directory/i.test(text));
  return missing === undefined ? null : explainMissingDirectory(inquiry, server, missing);
}

/** Looks on the host for the reason of an error about a file. Returns null if the line has no such error, or the host shows none. */
export async function explainPathError(
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
  line: LogLine,
): Promise<Cause | null> {
  const concerns = systemErrors.find(({ pattern }) => pattern.test(line.text))?.concerns;
  if (concerns === undefined) return null;
  const named = findLastPath(line.text);
  // The rights of a path cannot be why the system has reported a full or read-only disk.
  const findObstacle = concerns === "file-system" ? findFileSystemObstacle : findPathObstacle;
  const { causes = [] } = await checkPaths(
    inquiry,
    server,
    named === null ? listDirectories(server) : [named],
    findObstacle,
  );
  return causes[0] === undefined ? null : { ...causes[0], quotes: [quoteLine(line)] };
}

async function explainMissingDirectory(
  { read }: Inquiry<unknown>,
  server: InvestigatedServer,
  line: LogLine,
): Promise<Cause | null> {
  const { member, node, account } = server;
  const paths = listHostPaths(server, [findLastPath(line.text)?.replace(/\/[^/]*$/, "") ?? ""]);
  const reading = paths.length === 0 ? null : await read(node, createPathStateProbe(server, paths));
  const state = reading?.kind === "value" ? reading.value[0] : undefined;
  if (state === undefined || state.seen === state.path || !state.mayEnter) return null;
  const facts = { member, node, account, path: state.path };
  const text = quoteShellArgs(["install", "-d", "-o", account, state.path]);
  const commands = canJudgeRights(server) ? [{ node, text }] : [];
  return createCause("investigate/directory-missing", facts, { quotes: [quoteLine(line)], commands });
}

/**
 * A line names the program first and the file that failed last:
 * ```
 * /bin/cp: cannot create regular file '/archive/000000010000000000000003': Permission denied
 * Failed opening the temp RDB file temp-91.rdb (in server root dir /var/lib/redis) for saving: Permission denied
 * ```
 */
export function findLastPath(text: string): string | null {
  const paths = [...text.matchAll(/(?<=^|[\s"'‘(=[])\/[\w.@+-][\w.@+/#-]{0,500}/g)].map(([path]) => path);
  return paths.at(-1)?.replace(/\.$/, "") ?? null;
}
