// Reads a Spark application from its driver or from a history server, which have the same API.
import type { JobTask, RunProfile } from "../../../../contract/model/jobs";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import type { ArchivedRun, AskHost } from "../../api/jobs";
import { findStraggler } from "./straggler";
import { readJson, type WebServer } from "./web-server";

interface Stage {
  readonly path: string;
  readonly isActive: boolean;
  readonly startedAt: number;
  readonly endedAt: number | null;
  readonly inputBytes: number;
  readonly failure: string | null;
}

/** A sample for the median, the slowest that have ended, and those that still run. */
const taskQueries = ["length=500", "sortBy=-runtime&length=10", "sortBy=runtime&status=running&length=50"];

export async function readRunningSpark(ask: AskHost, driver: WebServer, id: string): Promise<RunProfile | null> {
  const path = `/api/v1/applications/${encodeURIComponent(id)}`;
  const stages = await readJson(ask, driver, `${path}/stages`, parseStages);
  return stages && readProfile(ask, driver, path, stages, false);
}

export async function readArchivedSpark(ask: AskHost, history: WebServer, id: string): Promise<ArchivedRun | null> {
  const application = `/api/v1/applications/${encodeURIComponent(id)}`;
  const attempt = await readJson(ask, history, application, parseCompleteAttempt);
  if (attempt === null) return null;
  const path = application + attempt;
  const stages = await readJson(ask, history, `${path}/stages`, parseStages);
  return stages && { error: findLastError(stages), profile: await readProfile(ask, history, path, stages, true) };
}

async function readProfile(
  ask: AskHost,
  server: WebServer,
  path: string,
  stages: readonly Stage[],
  isWhole: boolean,
): Promise<RunProfile> {
  const amount = stages.reduce((sum, { inputBytes }) => sum + inputBytes, 0);
  const profile = amount === 0 ? {} : { input: { amount, unit: "bytes", isWhole } as const };
  const stage = selectStage(stages);
  if (stage === undefined) return profile;
  const lists = await Promise.all(
    taskQueries.map((query) => readJson(ask, server, `${path}${stage.path}/taskList?${query}`, parseTasks)),
  );
  const tasks = [...new Map(lists.flatMap((list) => list ?? []).map((one) => [one.id, one])).values()];
  const select = (status: string): JobTask[] => tasks.filter((one) => one.status === status).map(({ task }) => task);
  return { ...profile, ...findStraggler(select("SUCCESS"), select("RUNNING")) };
}

/** Returns the stage that has been active for longest, or else the one that took longest. */
function selectStage(stages: readonly Stage[]): Stage | undefined {
  const [active] = stages.filter(({ isActive }) => isActive).sort((one, other) => one.startedAt - other.startedAt);
  const measureMs = ({ startedAt, endedAt }: Stage): number => (endedAt ?? startedAt) - startedAt;
  return active ?? stages.toSorted((one, other) => measureMs(other) - measureMs(one))[0];
}

/** A driver may survive a failed job, so only one after which no stage began counts. Spark also fails the stages that it cancels. */
function findLastError(stages: readonly Stage[]): string | null {
  const aborted = stages.filter(({ failure }) => failure !== null && !/^(?:Job|Stage) (?:\d+ )?cancel/.test(failure));
  const last = aborted.find(({ endedAt }) => stages.every(({ startedAt }) => startedAt <= (endedAt ?? Infinity)));
  return last?.failure ?? null;
}

/** Returns the last attempt's part of a path. Only cluster mode on YARN numbers its attempts. */
function parseCompleteAttempt(json: JsonFieldReader): string | null {
  const [last] = json.objects("attempts");
  if (last?.flag("completed") !== true) return null;
  return last.has("attemptId") ? `/${encodeURIComponent(last.text("attemptId"))}` : "";
}

function parseStages(json: JsonFieldReader): readonly Stage[] {
  return json.objects("items").flatMap((stage) => {
    const startedAt = readSparkTimeMs(stage, "submissionTime");
    if (startedAt === null) return [];
    return {
      path: `/stages/${stage.count("stageId")}/${stage.count("attemptId")}`,
      isActive: stage.text("status") === "ACTIVE",
      startedAt,
      endedAt: readSparkTimeMs(stage, "completionTime"),
      inputBytes: stage.number("inputBytes"),
      failure: stage.textOrNull("failureReason"),
    };
  });
}

function parseTasks(json: JsonFieldReader): readonly { id: number; status: string; task: JobTask }[] {
  return json.objects("items").map((one) => ({
    id: one.number("taskId"),
    status: one.text("status"),
    task: {
      host: one.text("host"),
      runMs: one.has("duration") ? one.number("duration") : 0,
      records: countRecords(one),
    },
  }));
}

/** A running task has metrics from its executor's first heartbeat on. */
function countRecords(task: JsonFieldReader): number | null {
  const metrics = task.objectOrNull("taskMetrics");
  if (metrics === null) return null;
  const count = (name: string): number => Math.max(0, metrics.object(name).number("recordsRead"));
  return count("inputMetrics") + count("shuffleReadMetrics") || null;
}

/** Reads a time such as `2026-12-28T11:31:07.412GMT`. */
export function readSparkTimeMs(json: JsonFieldReader, name: string): number | null {
  return Date.parse(json.textOrNull(name)?.replace("GMT", "Z") ?? "") || null;
}
