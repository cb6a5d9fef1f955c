// Reads a running MapReduce job from its ApplicationMaster.
import type { JobTask, RunProfile } from "../../../../contract/model/jobs";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import type { AskHost } from "../../api/jobs";
import { findMedianTask, findStraggler, isSlowTask } from "../job-runs/straggler";
import { readJson, type WebServer } from "../job-runs/web-server";

interface ListedTask {
  readonly id: string;
  readonly isReduce: boolean;
  readonly hasEnded: boolean;
  readonly runMs: number;
}

/** A task's host and its records take a request each, so only this many slow and usual tasks are read. */
const sampleCount = 3;

export async function readRunningMapReduce(ask: AskHost, master: WebServer, id: string): Promise<RunProfile | null> {
  const path = `/ws/v1/mapreduce/jobs/${encodeURIComponent(id.replace("application", "job"))}/tasks`;
  const tasks = await readJson(ask, master, path, parseTasks);
  const mapCount = tasks?.filter(({ isReduce }) => !isReduce).length ?? 0;
  if (tasks === null || mapCount === 0) return null;
  const sample = await Promise.all(selectSample(tasks).map((task) => readTask(ask, master, path, task)));
  const select = (hasEnded: boolean): JobTask[] =>
    sample.flatMap((one) => (one?.hasEnded === hasEnded ? [one.task] : []));
  return { input: { amount: mapCount, unit: "splits", isWhole: true }, ...findStraggler(select(true), select(false)) };
}

/** Reducers wait for the last map, so they are compared only after it. Returns nothing if no task is slow. */
function selectSample(tasks: readonly ListedTask[]): readonly ListedTask[] {
  const isMapping = tasks.some(({ isReduce, hasEnded }) => !isReduce && !hasEnded);
  const phase = tasks.filter(({ isReduce }) => isReduce !== isMapping).sort((one, other) => other.runMs - one.runMs);
  const ended = phase.filter(({ hasEnded }) => hasEnded);
  const medianMs = findMedianTask(ended)?.runMs ?? Infinity;
  const slow = phase.filter(({ runMs }) => isSlowTask(runMs, medianMs)).slice(0, sampleCount);
  const usual = ended.filter(({ runMs }) => runMs <= medianMs).slice(0, sampleCount);
  return slow.length === 0 ? [] : [...slow, ...usual];
}

async function readTask(
  ask: AskHost,
  master: WebServer,
  tasksPath: string,
  { id, isReduce, hasEnded, runMs }: ListedTask,
): Promise<{ readonly hasEnded: boolean; readonly task: JobTask } | null> {
  const path = `${tasksPath}/${encodeURIComponent(id)}`;
  const host = await readJson(ask, master, `${path}/attempts`, parseHost);
  const counter = isReduce ? "REDUCE_INPUT_RECORDS" : "MAP_INPUT_RECORDS";
  const records = await readJson(ask, master, `${path}/counters`, (json) => parseCounter(json, counter));
  return host === null ? null : { hasEnded, task: { host, runMs, records } };
}

function parseTasks(json: JsonFieldReader): readonly ListedTask[] {
  return (json.objectOrNull("tasks")?.objects("task") ?? []).map((task) => ({
    id: task.text("id"),
    isReduce: task.text("type") === "REDUCE",
    hasEnded: task.text("state") === "SUCCEEDED",
    // The time of a task that waits for a container runs too.
    runMs: /RUNNING|SUCCEEDED/.test(task.text("state")) ? task.number("elapsedTime") : 0,
  }));
}

function parseHost(json: JsonFieldReader): string | null {
  const attempts = json.object("taskAttempts").objects("taskAttempt");
  const attempt = attempts.find((one) => /RUNNING|SUCCE/.test(one.text("state")));
  return attempt?.textOrNull("nodeHttpAddress")?.replace(/:\d+$/, "") ?? null;
}

function parseCounter(json: JsonFieldReader, name: string): number | null {
  const groups = json.object("jobTaskCounters").objects("taskCounterGroup");
  const counter = groups.flatMap((group) => group.objects("counter")).find((one) => one.text("name") === name);
  return counter?.number("value") || null;
}
