// The runs of a few batch jobs, judged by the core's own code.
import type { JobRun, JobsOverview } from "../../contract/model/jobs";
import { judgeJobs } from "../../main/monitor/jobs/judge";
import { buildJobsOverview } from "../../main/monitor/jobs/overview";

const minuteMs = 60_000;
const dayMs = 86_400_000;

export function readExampleJobs(nowMs: number, search?: string): JobsOverview {
  const listNights = (name: string, tookMs: number, last: Partial<JobRun>): JobRun[] =>
    Array.from({ length: 14 }, (_, age) => {
      const submittedAt = nowMs - age * dayMs - 150 * minuteMs;
      const times = { submittedAt, startedAt: submittedAt, endedAt: submittedAt + tookMs * (1 + (age % 4) / 20) };
      const run = {
        id: `${name}-${age}`,
        name,
        owner: "etl",
        queue: "default",
        attemptCount: 1,
        memoryMbSeconds: null,
      };
      return { ...run, ...times, outcome: "succeeded", ...(age === 0 && last) };
    });
  const failure = {
    sign: "heap",
    side: "job",
    isProved: true,
    error: "java.lang.OutOfMemoryError: Java heap space",
  } as const;
  const runs = [
    ...listNights("billing", 40 * minuteMs, { outcome: "failed", failure }),
    ...listNights("sessions", 50 * minuteMs, { outcome: "running", endedAt: null, attemptCount: 2 }),
    ...listNights("export", 10 * minuteMs, {}),
  ];
  const jobs = judgeJobs(runs, { importantJobs: [{ name: "billing" }] }, nowMs);
  return buildJobsOverview({ jobs, readAt: nowMs, problem: null }, search);
}
