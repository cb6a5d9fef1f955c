// Finds why a run failed, and whose fault it was, in its diagnostics or its log.
import { redactPossibleSecrets } from "../../../contract/logic/redact";
import type { JobFailure } from "../../../contract/model/jobs";
import { reduceJobError } from "../../engines/shared/logs/stack-trace";

interface Sign {
  readonly name: string;
  readonly side: JobFailure["side"];
  readonly pattern: RegExp;
  /** Set if the other side can cause the same error, as when an outage kept an earlier job from writing the input. */
  readonly isLikely?: true;
}

/** The first sign that fits wins, so the exit code of a container comes after the errors that explain it. */
const signs: readonly Sign[] = [
  {
    name: "memory-limit",
    side: "job",
    pattern: /beyond (?:the ')?physical'? memory limit|killed by YARN for exceeding (?:physical )?memory/i,
  },
  { name: "virtual-memory", side: "unknown", pattern: /beyond (?:the ')?virtual'? memory limit/i },
  { name: "lost-node", side: "platform", pattern: /released on a \*lost\* node|ran on unusable node/ },
  {
    name: "lost-worker",
    side: "platform",
    pattern:
      /TaskManager with id .* (?:timed out|is no longer reachable)|The TaskExecutor is shutting down|closed by remote task manager|Lost connection to task manager|\bworker lost\b/,
    isLikely: true,
  },
  { name: "pre-empted", side: "platform", pattern: /Container preempted by scheduler/ },
  { name: "safe-mode", side: "platform", pattern: /SafeModeException|Name node is in safe mode/ },
  { name: "missing-block", side: "platform", pattern: /BlockMissingException|Could not obtain block/ },
  { name: "no-data-node", side: "platform", pattern: /could only be (?:replicated|written) to 0/, isLikely: true },
  {
    name: "disk",
    side: "platform",
    pattern: /No space left on device|Could not find any valid local directory|Most of the disks failed/,
    isLikely: true,
  },
  { name: "shuffle-service", side: "platform", pattern: /The auxService:\s?\w+ does not exist/ },
  { name: "standby", side: "unknown", pattern: /is not supported in state standby/ },
  { name: "unreachable", side: "platform", pattern: /Call From .* failed on connection exception/, isLikely: true },
  { name: "queue-closed", side: "platform", pattern: /is STOPPED\. Cannot accept|cannot accept submission/ },
  { name: "queue-refused", side: "job", pattern: /to unknown queue|to non-leaf queue|permission to submit/ },
  { name: "lifetime", side: "unknown", pattern: /exceeded the lifetime period/ },
  { name: "no-slots", side: "unknown", pattern: /NoResourceAvailableException/ },
  { name: "network-buffers", side: "unknown", pattern: /Insufficient number of network buffers/ },
  {
    name: "task-timeout",
    side: "job",
    pattern: /AttemptID:\S+ (?:Timed out after \d+ secs|.*task(?:TimedOut|Stuck): true)/,
    isLikely: true,
  },
  {
    name: "jvm-options",
    side: "job",
    pattern: /Unrecognized (?:VM )?option|Invalid (?:maximum|initial) heap size|Error opening zip file or JAR manifest/,
    isLikely: true,
  },
  { name: "heap", side: "job", pattern: /OutOfMemoryError: (?:Java heap space|GC overhead|Metaspace)/ },
  { name: "quota", side: "job", pattern: /QuotaExceededException/, isLikely: true },
  { name: "permission", side: "job", pattern: /Permission denied: user=/, isLikely: true },
  {
    name: "environment",
    side: "job",
    pattern:
      /ClassNotFoundException|NoClassDefFoundError|NoSuchMethodError|UnsupportedClassVersionError|Could not find or load main class|No module named|: command not found|bin\/\w+: No such file/,
    isLikely: true,
  },
  {
    name: "input",
    side: "job",
    pattern: /(?:[Pp]ath|File) does not exist|Table or view not found|TABLE_OR_VIEW_NOT_FOUND/,
    isLikely: true,
  },
  { name: "output", side: "job", pattern: /FileAlreadyExistsException|[Pp]ath \S+ already exists/ },
  {
    name: "code",
    side: "job",
    pattern:
      /\b(?:NullPointer|Arithmetic|NumberFormat|\w*IndexOutOfBounds|ClassCast|Analysis|Parse)Exception|\b(?:Value|Key|Type|Name|Index|Attribute|Syntax|ZeroDivision)Error:/,
    isLikely: true,
  },
  { name: "node-stopped", side: "platform", pattern: /exitCode: -10[01]\b/, isLikely: true },
  { name: "killed", side: "unknown", pattern: /exitCode: 137\b|Exit code is 137\b/ },
];

/** The causes that a server shows by a state. Where the side is not known, a log may still say more. */
const sidesByState = { "lost-node": "platform", executors: "unknown" } as const;

const maxErrorLength = 300;
const maxChainLength = 3;
const maxLineLength = 2_000;
const maxWholeLineCount = 40;
const exceptionPattern = /\b(?:\w+\.)+\w*(?:Exception|Error)\b(?::|$)|^\w*(?:Exception|Error): /;
/** These have no time and level of their own, and do not belong to the entry before them. */
const uncaughtPattern = /^(?:Exception in thread "main"|Traceback \(most recent call last\))/;
const tracePattern = /^(?:\s|Caused by: )/;
/** A failed task is reported at INFO. Other lines below ERROR are about what a job has survived. */
const survivedPattern = /^\S+ \S+ (?:TRACE|DEBUG|INFO|WARN)\b(?!.*(?:Diagnostics report from|Lost task))/;

export function explainDiagnostics(text: string, sign?: keyof typeof sidesByState): JobFailure {
  if (sign !== undefined) return { sign, side: sidesByState[sign], isProved: true, error: "" };
  const lines = splitLines(text);
  const firstLine = lines.find((line) => line.trim() !== "") ?? "";
  const chain = listFirstError(lines);
  return findSign(lines, true) ?? describeUnknown(chain.length > 0 ? chain : [firstLine]);
}

/** A log does not say which error ended the run, so what it shows is never proved. Returns null if it has no error. */
export function explainLog(text: string): JobFailure | null {
  const chain = listFirstError(splitLines(text));
  return chain.length === 0 ? null : (findSign(chain.slice(-1), false) ?? describeUnknown(chain));
}

/** Returns what the server says of a run's end and the first error of its logs, with their values but without secrets. */
export function quoteWholeError(diagnostics: string, logs: readonly string[]): string {
  const said = splitLines(diagnostics.trim()).filter((line) => line.trim() !== "" && !/^\s+at /.test(line));
  const logged = logs.map((log) => listFirstError(splitLines(log))).find((chain) => chain.length > 0) ?? [];
  return [...new Set([...said.slice(0, maxWholeLineCount), ...logged])].map(redactPossibleSecrets).join("\n");
}

function splitLines(text: string): readonly string[] {
  return text.split("\n").map((line) => line.slice(0, maxLineLength));
}

function findSign(lines: readonly string[], mayProve: boolean): JobFailure | null {
  const telling = lines.filter((line) => !/^\s+at /.test(line) && !survivedPattern.test(line));
  for (const { name, side, pattern, isLikely } of signs) {
    const line = telling.find((one) => pattern.test(one));
    if (line !== undefined) return { sign: name, side, isProved: mayProve && !isLikely, error: cleanError(line) };
  }
  return null;
}

/** Lists the last messages in the chain of the first error that the job did not survive. The innermost seldom names its subject. */
function listFirstError(lines: readonly string[]): readonly string[] {
  let isSurvived = false;
  const start = lines.findIndex((line) => {
    if (/^\d\S+ \d\S+ [A-Z]+\b/.test(line)) isSurvived = survivedPattern.test(line);
    if (uncaughtPattern.test(line)) isSurvived = false;
    if (isSurvived || tracePattern.test(line)) return false;
    return exceptionPattern.test(line) || isTaskReport(line) || signs.some(({ pattern }) => pattern.test(line));
  });
  if (start < 0) return [];
  const rest = lines.slice(start + 1);
  const end = rest.findIndex((line) => !tracePattern.test(line));
  const causes = rest.slice(0, end < 0 ? undefined : end).filter((line) => line.startsWith("Caused by: "));
  return [...lines.slice(start, start + 1), ...causes].slice(-maxChainLength);
}

/** MapReduce also reports the containers that it ends itself, after their tasks have succeeded. */
function isTaskReport(line: string): boolean {
  return (
    /Diagnostics report from \w+: ?\S/.test(line) && !/Container killed|Speculation:|Task KILL is received/.test(line)
  );
}

/** A wrapper often only repeats its cause. */
function describeUnknown(chain: readonly string[]): JobFailure {
  const messages = chain.map(cleanError);
  const telling = messages.filter((one, at) => !messages.slice(at + 1).some((inner) => one.endsWith(inner)));
  return { sign: null, side: "unknown", isProved: false, error: telling.join("; caused by: ") };
}

function cleanError(line: string): string {
  const text = line
    .replace(/^.*?(?:Diagnostics report from \w+: (?:Error: )?|Diagnostics: |Caused by: |Task: \w+ - exited : )/, "")
    .replace(/^.*?Lost task \S+ in stage \S+ (?:\([^)]*\) ?)+: /, "")
    .replace(/^\[[\d :.-]+\]/, "");
  return reduceJobError(text.trim()).slice(0, maxErrorLength);
}
