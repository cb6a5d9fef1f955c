// Reads a job's last exception in full, and decides what it means.
import type { MessageCode } from "../../../../../contract/i18n/message";
import type { Facts } from "../../../shared/investigate/causes";
import { parseRestResponse } from "../../reading/rest/response";

export interface JobException {
  readonly trace: string;
  /** Both are empty for a failure of the whole job, which includes a task's failure that Flink does not restart. */
  readonly task: string;
  readonly location: string;
}

/**
 * Returns null if the job has had no exception. Flink 1.19 renamed `location` to `endpoint`.
 * ```
 * {"exceptionHistory":{"entries":[{"exceptionName":"java.lang.IllegalStateException","stacktrace":"java.lang.Illegal…",
 *   "timestamp":1797526639198,"taskName":"count -> Sink: discard (1/2) - execution #3","endpoint":"f2:41231"}]}}
 * ```
 */
export function parseLastException(text: string): JobException | null {
  const entries = parseRestResponse("the job's exceptions", text).object("exceptionHistory").objects("entries");
  const [last] = entries.toSorted((one, other) => other.number("timestamp") - one.number("timestamp"));
  if (last === undefined) return null;
  return {
    trace: last.text("stacktrace"),
    task: (last.textOrNull("taskName") ?? "").replace(/ - execution #\d+$/, "").slice(0, 120),
    location: last.textOrNull("endpoint") ?? last.textOrNull("location") ?? "",
  };
}

/** The first that matches anywhere in the chain of exceptions decides. */
const signs: readonly (readonly [MessageCode, RegExp])[] = [
  ["flink/cause.metaspace", /OutOfMemoryError: Metaspace/],
  ["flink/cause.direct-memory", /OutOfMemoryError: (?:Direct buffer memory|Cannot reserve \d+ bytes of direct)/],
  ["flink/cause.heap", /OutOfMemoryError: (?:Java heap space|GC overhead limit)/],
  ["flink/cause.network-memory", /Insufficient number of network buffers/],
  ["flink/cause.no-slots", /NoResourceAvailableException/],
  [
    "flink/cause.class-missing",
    /(?:ClassNotFoundException|NoClassDefFoundError): (?!Could not)(?<name>[\w.$/]{1,200})/,
  ],
  ["flink/cause.class-conflict", /NoSuchMethodError|AbstractMethodError|LinkageError|InvalidClassException/],
  ["flink/cause.file-system", /Could not find a file system implementation for scheme '(?<scheme>\w{1,20})'/],
  ["flink/log.state-mismatch", /StateMigrationException|Cannot map checkpoint\/savepoint state for operator/],
  [
    "flink/cause.taskmanager-lost",
    /Heartbeat of TaskManager with id \S+ +timed out|is no longer reachable|TaskExecutor is shutting down|closed by remote task manager|Lost connection to task manager/,
  ],
  ["flink/cause.name-unresolved", /UnknownHostException: (?<host>[\w.-]{1,253})/],
  ["flink/cause.kafka-unreached", /kafka\.common\.errors\.TimeoutException/],
  ["flink/cause.connection", /java\.net\.(?:ConnectException|NoRouteToHostException|SocketTimeoutException)/],
];

const runtimeFramePattern = /^(?:java|javax|jdk|sun|scala|akka|org\.apache\.(?:flink|pekko|hadoop|kafka))\b/;

export function isCheckpointFailure({ trace }: JobException): boolean {
  return trace.includes("checkpoint tolerable failure threshold");
}

/** Returns null for an exception that is not known, and came neither from a task nor from the job's own code. */
export function classifyException({ trace, task, location }: JobException): { code: MessageCode; facts: Facts } | null {
  const headings = trace.split("\n").filter((line) => !/^\s/.test(line));
  for (const [code, pattern] of signs) {
    const found = headings.map((line) => pattern.exec(line)).findLast((match) => match !== null);
    if (found) return { code, facts: { task, location, ...found.groups } };
  }
  // Java omits the frames that an exception shares with the one around it, which may be all of them.
  const innermost = trace.split("\nCaused by: ").findLast((part) => /^\s+at /m.test(part)) ?? "";
  const frames = [...innermost.matchAll(/^\s+at (?:\S+\/)?(\S+\(.*\))/gm)];
  const frame = frames.map(([, text = ""]) => text).find((text) => !runtimeFramePattern.test(text));
  if (task === "") return frame === undefined ? null : { code: "flink/cause.job-code-ended", facts: { frame } };
  return frame === undefined
    ? { code: "flink/cause.task", facts: { task, location } }
    : { code: "flink/cause.job-code", facts: { task, location, frame } };
}
