// Submits and reads the counting job of the `flink` layer (layers/flink/CountingJob.java) with curl on a lab host.
import { setTimeout as pause } from "node:timers/promises";
import type { HostScriptRunner } from "./cluster-recipe";

/** The job's accumulators. */
export interface JobCount {
  readonly jobId: string;
  /** When the count began at zero. A restored job reports the time of the job whose state it has. */
  readonly startedAtMs: number;
  readonly count: number;
  /** The count from which the running attempt continued, or 0 if the attempt restored nothing. */
  readonly resumedAt: number;
  /** The number of records that the keyed state did not expect. Above 0 if only a part of the state was restored. */
  readonly mismatches: number;
}

export interface JobSubmission {
  readonly parallelism?: number;
  /** The job's arguments, such as `["--name", "orders", "--set", "execution.checkpointing.interval=1h"]`. */
  readonly programArgsList?: readonly string[];
  readonly savepointPath?: string;
  readonly allowNonRestoredState?: boolean;
}

export interface JobSummary {
  readonly jid: string;
  readonly name: string;
  readonly state: string;
}

export interface FlinkClient {
  /** Sends a request and returns the parsed response. Sends POST if there is a body. Rejects on an HTTP error. */
  request<Response>(path: string, body?: unknown, method?: string): Promise<Response>;
  listJobs(): Promise<readonly JobSummary[]>;
  /** Uploads the jar, runs it (with parallelism 2 by default) and returns the job's ID. */
  submitJob(jarPath: string, submission?: JobSubmission): Promise<string>;
  /** Waits until exactly one job with this name is running and has counted a record. */
  readCount(name?: string): Promise<JobCount>;
  /** Waits until the job has completed a checkpoint that began after this call, and returns the checkpoint's path. */
  waitForCheckpoint(name?: string): Promise<string>;
  /** Waits until the job has been restored since `before` and has counted past it. Rejects if the job lost any state. */
  waitForRestoredCount(before: JobCount, name?: string): Promise<JobCount>;
}

export type JobSwitch = "fail" | "fail-for-good" | "backpressure" | "skew";

/** The directory that all hosts of a Flink cluster share, as they would share an NFS mount. */
export const sharedDirectory = "/mnt/shared";

/** Returns a script that sets a switch for all counting jobs that use the default directory of switches. */
export function buildSwitchScript(name: JobSwitch, isOn: boolean): string {
  const directory = `${sharedDirectory}/switches`;
  return isOn ? `mkdir -p ${directory} && touch ${directory}/${name}` : `rm -f ${directory}/${name}`;
}

const waitLimitMs = 180_000;
const keyCount = 16;

/**
 * `endpoint` is `host:port`, or a function that finds it for each request, because a JobManager on YARN moves.
 * `defaultName` is the job that the client's methods read unless they are given a name.
 */
export function createFlinkClient(
  runOn: HostScriptRunner,
  host: string,
  endpoint: string | (() => Promise<string>) = `${host}:8081`,
  defaultName = "count",
): FlinkClient {
  const curl = async <Response>(path: string, options: string): Promise<Response> => {
    const url = `http://${typeof endpoint === "string" ? endpoint : await endpoint()}${path}`;
    return JSON.parse(await runOn(host, `curl -sS --fail-with-body ${options} '${url}'`)) as Response;
  };
  const request: FlinkClient["request"] = (path, body, method = body === undefined ? "GET" : "POST") => {
    const data = body === undefined ? "" : `--json '${JSON.stringify(body).replaceAll("'", String.raw`'\''`)}'`;
    return curl(path, `-m ${method === "GET" ? 10 : 120} -X ${method} ${data}`);
  };
  const listJobs = async (): Promise<readonly JobSummary[]> =>
    (await request<{ jobs: readonly JobSummary[] }>("/jobs/overview")).jobs;
  const findRunningJob = async (name: string): Promise<string> => {
    const jobs = await listJobs();
    const [job, ...others] = jobs.filter((one) => one.name === name && one.state === "RUNNING");
    if (job === undefined || others.length > 0) throw new Error(`the jobs are ${JSON.stringify(jobs)}`);
    return job.jid;
  };
  const readCountOnce = async (name: string): Promise<JobCount> => {
    const jobId = await findRunningJob(name);
    return parseCount(jobId, await request(`/jobs/${jobId}/accumulators`));
  };
  return {
    request,
    listJobs,
    submitJob: async (jarPath, submission = {}) => {
      const { filename } = await curl<{ filename: string }>("/jars/upload", `-m 120 -F jarfile=@${jarPath}`);
      const jarId = filename.replace(/^.*\//, "");
      return (await request<{ jobid: string }>(`/jars/${jarId}/run`, { parallelism: 2, ...submission })).jobid;
    },
    readCount: (name = defaultName) => retry(`one running job "${name}" that counts`, () => readCountOnce(name)),
    waitForCheckpoint: (name = defaultName) => {
      const sinceMs = Date.now();
      return retry(`a checkpoint of the job "${name}"`, async () => {
        const { latest } = await request<Checkpoints>(`/jobs/${await findRunningJob(name)}/checkpoints`);
        if (latest.completed !== null && latest.completed.trigger_timestamp >= sinceMs)
          return latest.completed.external_path;
        throw new Error(`the latest checkpoints are ${JSON.stringify(latest)}`);
      });
    },
    waitForRestoredCount: async (before, name = defaultName) => {
      const after = await retry(`the job "${name}" to continue from ${JSON.stringify(before)}`, async () => {
        const now = await readCountOnce(name);
        // Lost keyed state shows only when a record of that key arrives.
        const hasContinued =
          now.resumedAt > before.resumedAt && now.count > Math.max(before.count, now.resumedAt + keyCount);
        if (hasContinued || now.startedAtMs !== before.startedAtMs) return now;
        throw new Error(`the count is ${JSON.stringify(now)}`);
      });
      if (after.startedAtMs === before.startedAtMs && after.mismatches === 0) return after;
      throw new Error(`the job "${name}" lost state: ${JSON.stringify({ before, after })}`);
    },
  };
}

interface Checkpoints {
  readonly latest: {
    readonly completed: { readonly trigger_timestamp: number; readonly external_path: string } | null;
  };
}

interface Accumulators {
  readonly "user-task-accumulators": readonly { readonly name: string; readonly value: string }[];
}

// {"job-accumulators":[],"user-task-accumulators":[{"name":"count","type":"LongMaximum","value":"212"}, …]}
function parseCount(jobId: string, { "user-task-accumulators": accumulators }: Accumulators): JobCount {
  const read = (name: string): number => Number(accumulators.find((one) => one.name === name)?.value);
  // Before the first record, a LongMaximum is the smallest long.
  if (!(read("count") > 0)) throw new Error(`the accumulators are ${JSON.stringify(accumulators)}`);
  return {
    jobId,
    startedAtMs: read("startedAtMs"),
    count: read("count"),
    resumedAt: read("resumedAt"),
    mismatches: read("mismatches"),
  };
}

async function retry<Result>(what: string, attempt: () => Promise<Result>): Promise<Result> {
  for (const deadline = Date.now() + waitLimitMs; ; await pause(700))
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > deadline)
        throw new Error(`waited ${waitLimitMs / 1000} s for ${what}: ${String(error)}`, { cause: error });
    }
}
