import type { Assessment } from "../../contract/model/assessment";
import { flink } from "../../main/engines/flink";
import type { HttpCall, ProbeResultWithRawResponse } from "../../main/remote/probe/probe";
import { createProbeRunner } from "../../main/remote/probe/run-probes";
import type { HostSshClient } from "../../main/remote/ssh/access";
import { readResponse, replayCase } from "../../tools/record/case";
import { assessMembers } from "../../tools/record/evaluate-case";
import { createFakeClock } from "./fake-clock";

/** A job as the simulated JobManager reports it. Times are by the JobManager's clock. */
export interface SimulatedJob {
  id: string;
  name: string;
  state: string;
  isBatch: boolean;
  /** If true, no vertex has an input, as when each source is chained to its sink. */
  isChained: boolean;
  startTime: number;
  changeTime: number;
  runningTasks: number;
  finishedTasks?: number;
  failureTrace?: string;
  /** If true, a checkpoint has completed just before each request while the job runs. */
  isCheckpointing: boolean;
  checkpoint: { id: number; time: number; durationMs?: number } | null;
  savepoint: { id: number; time: number } | null;
  restored: { id: number; path: string } | null;
  failedCheckpoints: number;
  failureTimes: number[];
  /** The values of each vertex's metrics, either one for all subtasks or `[mean, max]`. Null if Flink has none. */
  metrics: Record<string, number | [number, number]> | null;
}

const leader = "f1:jobmanager";

/** Returns the parsed bodies of the responses in the healthy recording, by the first part of each request's name. */
function readTemplates(): Record<string, string> {
  const sections = readResponse("flink", "healthy", leader, "report").matchAll(/^# ([\w-]+).*\nHTTP.*\n\n(.*)$/gm);
  return Object.fromEntries([...sections].map(([, name = "", body = ""]) => [name, body]));
}

/**
 * Simulates the leader of the recorded healthy cluster, for what takes too long or needs too many jobs on a real one.
 * Its responses are the recorded ones with other values. The real probe runner polls it, and what the engine remembers
 * passes through JSON.
 */
export function simulateFlinkCluster(clockOffsetMs = 0) {
  const clock = createFakeClock();
  const templates = readTemplates();
  const now = (): number => clock.nowMs() + clockOffsetMs;
  const cluster = {
    jobs: [] as SimulatedJob[],
    jvmMetrics: {} as Record<string, number>,
    dismissedJobs: "",
    /** The paths that the last poll requested. */
    requests: [] as string[],
    /** Requests whose path matches fail with HTTP status 500. */
    broken: null as RegExp | null,
    now,
    addJob: (changes: Partial<SimulatedJob> = {}): SimulatedJob => {
      const job = { ...createJob((jobCount += 1), now()), ...changes };
      cluster.jobs.push(job);
      return job;
    },
    setState: (job: SimulatedJob, state: string): void => void Object.assign(job, { state, changeTime: now() }),
    /** Lets time pass and polls once. */
    poll: (afterMs = 5_000): Promise<Assessment> => {
      clock.pass(afterMs);
      cluster.requests = [];
      return poll();
    },
    pollFor: async (durationMs: number): Promise<Assessment> => {
      for (let leftMs = durationMs; leftMs > 30_000; leftMs -= 30_000) await cluster.poll(30_000);
      return cluster.poll(30_000);
    },
    restartEvenkeel: (): void => {
      memory = JSON.parse(JSON.stringify(memory));
      previous = new Map();
    },
  };
  let jobCount = 0;
  let memory: unknown = null;
  let previous = new Map<string, ProbeResultWithRawResponse>();

  function respond(path: string): string {
    cluster.requests.push(path);
    if (cluster.broken?.test(path) === true)
      return 'HTTP/1.1 500 Internal Server Error\n\n{"errors":["Internal server error."]}';
    const [, id, rest = ""] = /^\/jobs\/(\w{32})(.*)$/.exec(path) ?? [];
    const job = cluster.jobs.find((one) => one.id === id);
    const jvm = Object.entries(cluster.jvmMetrics).map(([name, value]) => ({
      id: `Status.JVM.${name}`,
      value: String(value),
    }));
    const body =
      job !== undefined
        ? describeJob(templates, job, rest, now())
        : path === "/jobs/overview"
          ? JSON.stringify({ jobs: cluster.jobs.map((one) => listJob(one, now())) })
          : path === "/taskmanagers"
            ? templates["taskmanagers"]
            : jvm.length > 0
              ? JSON.stringify(jvm)
              : templates["jvm"];
    return `HTTP/1.1 200 OK\n\n${body}`;
  }

  const take = createProbeRunner({
    clock,
    wire: { call: (_, call) => Promise.resolve(respond((call as HttpCall).path)), close: () => undefined },
  });
  const poll = (): Promise<Assessment> =>
    flink.open(async (engine) => {
      const recorded = replayCase(engine, "healthy");
      const { ask, series, parse } = engine.reading.probes(recorded[0]!.memberConfig)["report"]!;
      const { report } = await take(
        { node: "f1" } as HostSshClient,
        leader,
        { report: { ask, series: series!, parse } },
        previous,
      );
      previous = new Map([[report!.reading.evidence.id, report!]]);
      const listMembers = () =>
        recorded.map(({ memberConfig, readings, reachability }) => {
          const current = Object.entries(readings).map(([name, one]) => [
            name,
            { ...one, evidence: { ...one.evidence, takenAt: clock.nowMs() } },
          ]);
          return {
            memberConfig: {
              ...memberConfig,
              settings: { ...memberConfig.settings, dismissedJobs: cluster.dismissedJobs },
            },
            readings: {
              ...Object.fromEntries(current),
              ...(memberConfig.member === leader && { report: report!.reading }),
            },
            reachability,
            memory,
          };
        });
      memory = engine.reading.remember?.(engine.reading.snapshot(listMembers())).value;
      return assessMembers(engine, "healthy", listMembers());
    });
  return cluster;
}

function createJob(number: number, time: number): SimulatedJob {
  return {
    id: number.toString(16).padStart(8, "0").repeat(4),
    name: `job-${number}`,
    state: "RUNNING",
    isBatch: false,
    isChained: false,
    startTime: time,
    changeTime: time,
    runningTasks: 4,
    isCheckpointing: true,
    checkpoint: null,
    savepoint: null,
    restored: null,
    failedCheckpoints: 0,
    failureTimes: [],
    metrics: {
      backPressuredTimeMsPerSecond: 0,
      busyTimeMsPerSecond: 10,
      numRecordsInPerSecond: 20,
      numRecordsOutPerSecond: 20,
    },
  };
}

function listJob(
  { id, name, state, startTime, changeTime, runningTasks, finishedTasks = 0 }: SimulatedJob,
  time: number,
): object {
  const endTime = ["FINISHED", "CANCELED", "FAILED"].includes(state) ? changeTime : -1;
  const running = state === "RUNNING" ? runningTasks : 0;
  return {
    jid: id,
    name,
    state,
    "start-time": startTime,
    "end-time": endTime,
    duration: (endTime < 0 ? time : endTime) - startTime,
    "last-modification": changeTime,
    tasks: { total: 4, running, finished: finishedTasks, created: 0, scheduled: 4 - running - finishedTasks },
  };
}

export function getCheckpointPath({ id, checkpoint }: SimulatedJob): string {
  return `file:/mnt/shared/flink/checkpoints/${id}/chk-${checkpoint?.id}`;
}

function describeJob(
  templates: Record<string, string>,
  job: SimulatedJob,
  path: string,
  time: number,
): string | undefined {
  if (path === "")
    return templates["graph"]
      ?.replaceAll("STREAMING", job.isBatch ? "BATCH" : "STREAMING")
      .replaceAll('"inputs"', job.isChained ? '"unused"' : '"inputs"');
  if (path === "/config") return templates["execution"];
  if (path === "/checkpoints/config") return templates["checkpointing"];
  if (path === "/checkpoints") return JSON.stringify(describeCheckpoints(templates["checkpoints"] ?? "", job, time));
  if (path.startsWith("/exceptions")) {
    const stacktrace =
      job.failureTrace ??
      "org.apache.flink.runtime.JobException: restart\n\tat a.B\nCaused by: java.io.IOException: broken\n\tat a.C";
    return JSON.stringify({
      exceptionHistory: { entries: job.failureTimes.slice(-6).map((timestamp) => ({ timestamp, stacktrace })) },
    });
  }
  const wanted = /[?]get=([^&]*)/.exec(path)?.[1]?.split(",");
  const items = (wanted ?? Object.keys(job.metrics ?? {})).flatMap((id) => {
    const [, subtask, name = ""] = /^(?:(\d+)\.)?(.*)$/.exec(id) ?? [];
    const value = job.metrics?.[name];
    if (value === undefined) return [];
    const [avg, max] = typeof value === "number" ? [value, value] : value;
    const min = 2 * avg - max;
    return [
      subtask === undefined ? { id, min, max, avg, sum: 2 * avg } : { id, value: String(subtask === "0" ? max : min) },
    ];
  });
  return JSON.stringify(items);
}

function describeCheckpoints(template: string, job: SimulatedJob, time: number): object {
  if (job.isCheckpointing && job.state === "RUNNING")
    job.checkpoint = { ...job.checkpoint, id: (job.checkpoint?.id ?? job.restored?.id ?? 0) + 1, time: time - 1_000 };
  const recorded = JSON.parse(template) as { counts: object; latest: { completed: object }; history: object[] };
  const { checkpoint, savepoint, restored } = job;
  const describe = (one: NonNullable<SimulatedJob["checkpoint"]>, path: string): object => ({
    ...recorded.latest.completed,
    id: one.id,
    trigger_timestamp: one.time,
    end_to_end_duration: one.durationMs ?? 50,
    external_path: path,
    is_savepoint: one === savepoint,
  });
  const failures = Array.from({ length: job.failedCheckpoints }, (_, at) => ({
    id: (checkpoint?.id ?? 0) + 1 + at,
    status: "FAILED",
  }));
  return {
    ...recorded,
    counts: { ...recorded.counts, completed: checkpoint?.id ?? 0, failed: job.failedCheckpoints, in_progress: 0 },
    latest: {
      completed: checkpoint && describe(checkpoint, getCheckpointPath(job)),
      savepoint: savepoint && describe(savepoint, `file:/mnt/shared/flink/savepoints/savepoint-${savepoint.id}`),
      failed: failures.length === 0 ? null : { failure_message: "Checkpoint expired before completing." },
      restored: restored && {
        id: restored.id,
        external_path: restored.path,
        is_savepoint: restored.path.includes("savepoint"),
        restore_timestamp: job.changeTime,
      },
    },
    history: failures.length > 0 ? failures : recorded.history.map((entry) => ({ ...entry, status: "COMPLETED" })),
  };
}
