// Investigates a server that has exited, also if it failed before it could open its log.
import { getNamedMember } from "../../../../contract/i18n/facts";
import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import { explainExit, selectJvmComplaint } from "../../../../contract/logic/exit-cause";
import { splitIntoRuns } from "../../../../contract/logic/log-entries";
import type { Cause } from "../../../../contract/model/diagnosis";
import type { QuotedRepairFacts } from "../../../../contract/model/message-facts";
import { loadScript } from "../../../remote/ssh/script";
import type { Check, Inquiry, InvestigatedServer, LogExcerpt } from "../../api/investigation";
import type { LogSource } from "../../api/logs";
import { listServiceLogSources } from "../control/logs";
import { selectSubject, type ServerSelector } from "../investigate/causes";
import { listEditedFiles } from "../investigate/edited-files";
import type { ServerEngineId } from "../messages";
import { checkPortConflict } from "../network/port-conflict";
import { checkJavaFailure } from "./java-exit";
import { checkRejectedNumber } from "./rejected-number";

/** A start script's file for standard output and error, which it empties at each start, and the log beside it. A `*` stands for Flink's number. */
export interface OutputFile {
  readonly path: string;
  readonly logPath: string;
}

export interface ExitOptions<S> {
  /** Must select the servers that the checks do. The default is the finding's subject. */
  readonly select?: ServerSelector<S>;
  readonly findOutputFile?: (snapshot: S, member: string) => OutputFile | null;
  /** The log patterns that say only that the server failed. The exception itself is given in their place. */
  readonly announcements?: readonly MessageCode[];
}

const outputScript = loadScript(new URL("./read-newer-output.sh", import.meta.url));

/** A server that logs to both places reports the same failure in both within this time. */
const sameFailureMs = 5_000;

/**
 * Puts the checks of the port and of a rejected number before an engine's own, and that for an unknown Java exception after
 * them. In place of the log, all of them get the server's output if only that explains the exit: a rejected option or
 * configuration never reaches the log file.
 */
export function listExitChecks<S>(
  engine: ServerEngineId,
  checks: readonly Check<S>[],
  { select = selectSubject, findOutputFile, announcements = [] }: ExitOptions<S> = {},
): readonly Check<S>[] {
  const all = [checkPortConflict(engine, select), checkRejectedNumber(select), ...checks, checkJavaFailure(select)];
  return all.map((check) => async (original: Inquiry<S>) => {
    const readLog: Inquiry<S>["readLog"] = (server, source) =>
      source === undefined
        ? readTellingLog(original, server, findOutputFile?.(original.snapshot, server.member) ?? null)
        : original.readLog(server, source);
    const inquiry = { ...original, readLog };
    const { causes = [], ...rest } = await check(inquiry);
    const telling = causes.filter(({ message }) => !announcements.includes(message.code as MessageCode));
    return { ...rest, causes: await Promise.all(telling.map((cause) => addEditedFile(engine, inquiry, cause))) };
  });
}

/** Lists the causes that a wrong setting can have, and that do not say which file holds it. */
function listConfigurationCauses(engine: ServerEngineId): readonly string[] {
  const patterns = ["bad-configuration", "java-option", "wrong-java"];
  return ["investigate/java-failure", ...patterns.map((name) => `${engine}/log.${name}`)];
}

async function addEditedFile(engine: ServerEngineId, inquiry: Inquiry<unknown>, cause: Cause): Promise<Cause> {
  const { message, repair } = cause;
  const server = inquiry.servers.find(({ member }) => member === getNamedMember(message.facts));
  if (server === undefined || repair === null || !listConfigurationCauses(engine).includes(message.code)) return cause;
  const [newest] = await listEditedFiles(inquiry, server);
  if (newest === undefined) return cause;
  const facts = { ...repair.facts, ...newest, repair: repair.code } satisfies QuotedRepairFacts;
  return { ...cause, repair: createMessage("investigate/repair-after-edit", facts) };
}

/** Returns `hadoop-hdfs-namenode-h1.out` for `hadoop-hdfs-namenode-h1.log`. */
export function findOutputBesideLog(logPath = ""): OutputFile | null {
  return /^\/.+\.log$/.test(logPath) ? { path: logPath.replace(/log$/, "out"), logPath } : null;
}

async function readTellingLog(
  { readLog }: Inquiry<unknown>,
  server: InvestigatedServer,
  file: OutputFile | null,
): Promise<LogExcerpt> {
  const log = await readLog(server);
  const [service] = listServiceLogSources(server.control);
  const output = service === undefined ? null : await readLog(server, service);
  if (output !== null && (hasLaterFailure(output, log) || hasUnloggedStart(output, log)))
    return { ...log, lines: output.lines, problem: null };
  if (file === null) return log;

  const written = await readLog(server, describeNewerOutput(file));
  // If Java did not start, an error in the log is from an earlier run.
  const telling = explainExit(log).lines.length > 0 ? selectJvmComplaint(written.lines) : explainExit(written).lines;
  return telling.length > 0 ? { ...log, lines: written.lines, problem: null } : log;
}

function hasLaterFailure(output: LogExcerpt, log: LogExcerpt): boolean {
  const failedAtMs = explainExit(output).lines.at(-1)?.at ?? null;
  const loggedAtMs = log.lines.at(-1)?.at ?? null;
  if (failedAtMs === null || loggedAtMs === null) return false;
  const mayBeSame = explainExit(log).lines.length > 0 && selectJvmComplaint(output.lines).length === 0;
  return failedAtMs - loggedAtMs > (mayBeSame ? sameFailureMs : 0);
}

/** If a start has failed without a line in the log, whatever ends the log is about an earlier run. */
function hasUnloggedStart(output: LogExcerpt, log: LogExcerpt): boolean {
  const run = splitIntoRuns(output.lines).at(-1) ?? [];
  const [startedAtMs, loggedAtMs] = [run[0]?.at, log.lines.at(-1)?.at];
  const toleranceMs = explainExit(log).lines.length > 0 ? sameFailureMs : 0;
  if (startedAtMs == null || loggedAtMs == null || startedAtMs - loggedAtMs <= toleranceMs) return false;
  return run.some(({ text }) => /process exited, code=exited,? status=[1-9]/.test(text));
}

/** Output that is older than the log is from an earlier start. */
function describeNewerOutput({ path, logPath }: OutputFile): LogSource {
  return { kind: "command", command: { argv: ["/bin/sh", "-c", outputScript, "sh", path, logPath] } };
}
