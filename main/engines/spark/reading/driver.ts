import { redact } from "../../../../contract/logic/redact";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { ParseError } from "../../../remote/probe/probe";
import { parseAddress } from "../../shared/hadoop/configuration";
import { readSparkTimeMs } from "../../shared/job-runs/spark-application";
import { parseSparkJson } from "./daemons";

// Parsers for what the master and the driver say about one application.

export interface ApplicationPage {
  /** Empty if the driver has no web server. */
  readonly driverUrl: string;
  /** Newest first. */
  readonly launches: readonly { readonly id: number; readonly workerId: string; readonly state: string }[];
}

/** Reduces the master's page of an application, the only place with the driver's address and each executor's outcome. */
export function condenseApplicationPage(text: string): string {
  if (!text.includes("Executor Summary")) return text.slice(0, 500);
  const driverUrl = /href="([^"]*)"[^<>]*>\s*Application Detail UI/.exec(text)?.[1] ?? "";
  const launches = text.split("<tr>").flatMap((row) => {
    const [, id, workerId] = /^\s*<td>(\d+)<\/td>\s*<td>\s*<a [^>]*>\s*([^<\s]+)/.exec(row) ?? [];
    const state = /<td>([A-Z]{4,})<\/td>/.exec(row)?.[1];
    return id === undefined || state === undefined ? [] : [{ id: Number(id), workerId, state }];
  });
  return `HTTP/1.1 200 OK\n\n${JSON.stringify({ driverUrl, launches: launches.sort((one, other) => other.id - one.id).slice(0, 200) })}`;
}

export function parseApplicationPage(text: string): ApplicationPage {
  const json = parseSparkJson("the application's page", text);
  return {
    driverUrl: json.text("driverUrl"),
    launches: json
      .objects("launches")
      .map((one) => ({ id: one.count("id"), workerId: one.text("workerId"), state: one.text("state") })),
  };
}

const keptFields =
  `id hostPort isActive numActiveTasks removeTime removeReason totalDuration totalGCTime completedTasks status stageId attemptId numCompleteTasks
submissionTime completionTime failureReason executorRunTime executorId host duration taskMetrics inputMetrics shuffleReadMetrics recordsRead readRecords`.split(
    /\s/,
  );

/** Keeps only the fields that are read. A stage's description and stack traces can quote queries and data. */
export function condenseDriverResponse(text: string): string {
  const json = parseSparkJson("the driver's response", text);
  const value = json.untyped("items") ?? Object.fromEntries(json.names().map((name) => [name, json.untyped(name)]));
  const shorten = (_all: string, reason: string): string =>
    JSON.stringify(
      redact(
        String(JSON.parse(reason))
          .replaceAll(/\n\s+at .*/g, "")
          .replaceAll(/\s+/g, " ")
          .slice(0, 500),
      ),
    );
  return `HTTP/1.1 200 OK\n\n${JSON.stringify(value, keptFields).replaceAll(/(?<=Reason":)("(?:[^"\\]|\\.)*")/g, shorten)}`;
}

export function listItems(what: string, text: string): readonly JsonFieldReader[] {
  const json = parseSparkJson(what, text);
  if (!json.has("items")) throw new ParseError(what, text);
  return json.objects("items");
}

export function parseExecutors(text: string) {
  return listItems("the executors", text)
    .filter((one) => one.text("id") !== "driver")
    .map((one) => ({
      id: one.text("id"),
      host: parseAddress(one.textOrNull("hostPort") ?? "", 0).host,
      isActive: one.untyped("isActive") !== false,
      endedAtMs: readSparkTimeMs(one, "removeTime"),
      reason: one.textOrNull("removeReason") ?? "",
      completedTasks: one.has("completedTasks") ? one.number("completedTasks") : null,
      taskMs: one.number("totalDuration"),
      collectionMs: one.number("totalGCTime"),
    }));
}

export function parseStages(text: string) {
  return listItems("the stages", text).map((one) => ({
    id: one.count("stageId"),
    attempt: one.count("attemptId"),
    isActive: one.text("status") === "ACTIVE",
    activeTasks: one.number("numActiveTasks"),
    completeTasks: one.number("numCompleteTasks"),
    startedAtMs: readSparkTimeMs(one, "submissionTime"),
    endedAtMs: readSparkTimeMs(one, "completionTime"),
    reason: one.textOrNull("failureReason") ?? "",
  }));
}

/** Parses the summary of a stage's completed tasks at the quantile 0.5. */
export function parseMedianTask(text: string) {
  const json = parseSparkJson("the task summary", text);
  const [runMs] = json.numbers("executorRunTime");
  const [input] = json.object("inputMetrics").numbers("recordsRead");
  const [shuffled] = json.object("shuffleReadMetrics").numbers("readRecords");
  if (runMs === undefined || input === undefined || shuffled === undefined)
    throw new ParseError("the task summary", text);
  return { runMs, records: input + shuffled };
}

export function parseTasks(text: string) {
  return listItems("the tasks", text)
    .filter((one) => /RUNNING|SUCCESS/.test(one.text("status")))
    .map((one) => {
      // A running task has metrics from its executor's first heartbeat on.
      const countRecords = (name: string): number =>
        Math.max(0, one.objectOrNull("taskMetrics")?.object(name).number("recordsRead") ?? 0);
      return {
        executor: one.text("executorId"),
        host: one.text("host"),
        runMs: one.has("duration") ? one.number("duration") : 0,
        records: countRecords("inputMetrics") + countRecords("shuffleReadMetrics"),
      };
    });
}

const streamGauge =
  /\.(?:spark\.streaming\.(.+)\.(inputRate-total|processingRate-total|latency)|StreamingMetrics\.streaming\.(waitingBatches|lastCompletedBatch_totalDelay|lastReceivedBatch_submissionTime))$/;

export function condenseMetrics(text: string): string {
  const json = parseSparkJson("the driver's metrics", text);
  const [all, counters] = [json.object("gauges"), json.object("counters")];
  const droppedEvents = counters
    .names()
    .filter((name) => /(?:appStatus|executorManagement|eventLog)\.numDroppedEvents$/.test(name))
    .map((name) => counters.object(name).count("count"));
  const writesEventLog = counters.names().some((name) => name.includes(".queue.eventLog."));
  const gauges = Object.fromEntries(
    all
      .names()
      .filter((name) => streamGauge.test(name))
      .map((name) => [name, all.untyped(name)]),
  );
  return `HTTP/1.1 200 OK\n\n${JSON.stringify({ gauges, droppedEvents, writesEventLog })}`;
}

/** Parses `{"gauges":{"app-….driver.spark.streaming.ticks.inputRate-total":{"value":10.0}}}`. A rate can be `"NaN"`. */
export function parseStreams(text: string) {
  const gauges = parseSparkJson("the driver's metrics", text).object("gauges");
  const streams = new Map<string, Record<string, number>>();
  for (const name of gauges.names()) {
    const [, stream = "DStream", ofQuery, ofBatches] = streamGauge.exec(name) ?? [];
    const value = gauges.object(name).untyped("value");
    if (typeof value === "number" && value >= 0)
      streams.set(stream, { ...streams.get(stream), [ofQuery ?? ofBatches ?? ""]: value });
  }
  return [...streams].map(([name, values]) => ({
    name,
    inputRate: values["inputRate-total"] ?? null,
    processingRate: values["processingRate-total"] ?? null,
    delayMs: values["latency"] ?? values["lastCompletedBatch_totalDelay"] ?? null,
    lastBatchAtMs: values["lastReceivedBatch_submissionTime"] ?? null,
    waitingBatches: values["waitingBatches"] ?? null,
  }));
}

export function parseEventQueues(text: string) {
  const json = parseSparkJson("the driver's metrics", text);
  return {
    droppedEvents: Math.max(0, ...json.numbers("droppedEvents")),
    writesEventLog: json.untyped("writesEventLog") === true,
  };
}

export type Executor = ReturnType<typeof parseExecutors>[number];
export type Stage = ReturnType<typeof parseStages>[number];
export type Task = ReturnType<typeof parseTasks>[number];
export type Stream = ReturnType<typeof parseStreams>[number];
