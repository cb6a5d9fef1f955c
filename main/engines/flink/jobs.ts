// Reads Flink's jobs as runs.
import type { JobRun, JobTask, RunProfile } from "../../../contract/model/jobs";
import type { JsonFieldReader } from "../../remote/probe/parse/json";
import type { AskHost, JobSource, ReportedRun } from "../api/jobs";
import { findStraggler } from "../shared/job-runs/straggler";
import { formatPageUrl, readJson, type WebServer } from "../shared/job-runs/web-server";
import { getDetailValue } from "../shared/rest/details";
import type { FlinkSnapshot, Job } from "./model/types";

interface MeasuredVertex {
  readonly id: string;
  readonly runMs: number;
  /** Zero unless it is a source. */
  readonly inputRecords: number;
}

const outcomesByState: Readonly<Record<string, JobRun["outcome"]>> = {
  FINISHED: "succeeded",
  FAILED: "failed",
  CANCELED: "killed",
};

/** The poll has read the list already. */
export function findFlinkJobSource(snapshot: FlinkSnapshot): JobSource | null {
  const { endpoint, rememberedJobs } = snapshot;
  const jobs = getDetailValue(snapshot.report)?.jobs;
  if (endpoint === null || jobs === undefined) return null;
  const isBatch = ({ id, graph }: Job): boolean =>
    getDetailValue(graph)?.isBatch ?? rememberedJobs.some((one) => one.id === id && one.isBatch);
  // Flink does not record who submitted a job. It runs as the cluster's account.
  const owner = snapshot.members.find(({ member }) => member === endpoint.member)?.memberConfig.settings.account ?? "";
  const listRuns = (): ReportedRun[] => jobs.map((job) => toRun(endpoint, job, { owner, isBatch: isBatch(job) }));
  return () => Promise.resolve({ kind: "value", value: listRuns() });
}

function toRun(server: WebServer, job: Job, { owner, isBatch }: { owner: string; isBatch: boolean }): ReportedRun {
  const { id, name, state, hasEnded, tasks } = job;
  const isWaiting = tasks.running + tasks.finished === 0;
  return {
    // An application cluster gives every submission of a job the same ID.
    id: /^(?:0{8}|f{8})/.test(id) ? `${id}-${job.startTime}` : id,
    ...{ name, owner, queue: "", attemptCount: null, memoryMbSeconds: null, diagnostics: "" },
    ...{ submittedAt: job.startedAtMs, startedAt: null, endedAt: hasEnded ? job.changedAtMs : null },
    outcome: outcomesByState[state] ?? (isWaiting ? "waiting" : "running"),
    ...(!isBatch && state !== "FINISHED" && { isStream: true }),
    lookAt: formatPageUrl(server, `/jobs/${id}${hasEnded ? "/exceptions" : ""}`),
    readProfile: (ask) => readProfile(ask, server, job),
    async *readLogs(ask) {
      const trace = await readJson(ask, server, `/jobs/${id}/exceptions?maxExceptions=1`, parseLastTrace);
      if (trace !== null) yield trace;
    },
  };
}

async function readProfile(ask: AskHost, server: WebServer, { id, state }: Job): Promise<RunProfile | null> {
  const vertices = await readJson(ask, server, `/jobs/${id}`, parseVertices);
  const [longest] = vertices?.toSorted((one, other) => other.runMs - one.runMs) ?? [];
  if (vertices === null || longest === undefined) return null;
  const amount = vertices.reduce((sum, { inputRecords }) => sum + inputRecords, 0);
  const input = { amount, unit: "records", isWhole: state === "FINISHED" } as const;
  const straggler = await readJson(
    ask,
    server,
    `/jobs/${id}/vertices/${encodeURIComponent(longest.id)}`,
    parseStraggler,
  );
  return { ...(amount > 0 && { input }), ...straggler };
}

function parseLastTrace(json: JsonFieldReader): string | null {
  return json.object("exceptionHistory").objects("entries")[0]?.text("stacktrace") ?? null;
}

function parseVertices(json: JsonFieldReader): readonly MeasuredVertex[] {
  const nodes = json.objectOrNull("plan")?.objects("nodes") ?? [];
  const sources = new Set(nodes.filter((node) => node.objects("inputs").length === 0).map((node) => node.text("id")));
  return json.objects("vertices").map((vertex) => ({
    id: vertex.text("id"),
    runMs: vertex.number("duration"),
    inputRecords: sources.has(vertex.text("id")) ? vertex.object("metrics").number("write-records") : 0,
  }));
}

function parseStraggler(json: JsonFieldReader): Pick<RunProfile, "straggler"> {
  const select = (status: string): JobTask[] =>
    json
      .objects("subtasks")
      .filter((subtask) => subtask.text("status") === status)
      .map((subtask) => ({
        // Flink 2 has only the endpoint.
        host: (subtask.textOrNull("endpoint") ?? subtask.text("host")).replace(/:\d+$/, ""),
        runMs: subtask.number("duration"),
        records: subtask.object("metrics").number("read-records") || null,
      }));
  return findStraggler(select("FINISHED"), select("RUNNING"));
}
