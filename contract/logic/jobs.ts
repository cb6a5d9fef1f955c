// What the window, the command line and the findings say about a job's runs.
import { createMessage, type Message } from "../i18n/message";
import type { Diagnosis } from "../model/diagnosis";
import type { Job, JobFailure, JobRun, RunTimeline } from "../model/jobs";

export function measureRunMs({ submittedAt, endedAt }: JobRun, nowMs: number): number {
  return Math.max(0, (endedAt ?? nowMs) - submittedAt);
}

export function findLastEnded({ runs }: Pick<Job, "runs">): JobRun | undefined {
  return runs.find(({ endedAt }) => endedAt !== null);
}

/** Returns the run whose failure is the job's problem. */
export function findFailedRun(job: Job): JobRun | undefined {
  const run = findLastEnded(job);
  return job.problem !== null && run?.outcome === job.state ? run : undefined;
}

/** An important job that is slow but can still meet its deadline only warns. Returns null if the job has no problem. */
export function getJobLevel({ kind, problem }: Job): "degraded" | "watch" | null {
  if (problem === null) return null;
  return kind === "important" && problem.code !== "jobs/Late" ? "degraded" : "watch";
}

export function describeUsualRun({ kind, mark, everyMs, usualMs }: Job): readonly Message[] {
  return [
    ...(kind === "important" ? [createMessage("jobs/important")] : []),
    ...(mark?.deadline === undefined ? [] : [createMessage("jobs/deadline", { deadline: mark.deadline })]),
    ...(everyMs === null ? [] : [createMessage("jobs/every", { everyMs })]),
    ...(usualMs === null ? [] : [createMessage("jobs/takes", { usualMs })]),
  ];
}

/** Says why a run failed, why it was slow, or why its outcome is not known. */
export function describeRunEnd(run: Job["runs"][number]): readonly Message[] {
  const { failure, doubt, delays = [] } = run;
  if (failure === undefined) return doubt === undefined ? delays : [...delays, doubt];
  const error = failure.error === "" ? null : createMessage("jobs/error", { error: failure.error });
  const lines = [
    describeJobFailure(failure),
    error,
    ...(failure.meanwhile ?? []),
    describeJobRepair(failure),
    failure.unread,
  ];
  const place = run.lookAt === undefined || failure.unread !== undefined ? [] : [pointToRun(run)];
  return [...lines.filter((line) => line != null), ...place];
}

export function pointToRun({ id, lookAt = `evenkeel jobs CLUSTER ${id}` }: JobRun): Message {
  return createMessage("jobs/look-at", { lookAt });
}

function describeJobFailure({ sign, side, isProved }: JobFailure): Message | null {
  if (sign === null) return null;
  return createMessage("jobs/cause", { what: `jobs/sign.${sign}`, blame: isProved ? side : `${side}Likely` });
}

function describeJobRepair({ sign }: JobFailure): Message | null {
  return sign === null ? null : { code: `jobs/sign.${sign}.repair`, facts: {} };
}

export function diagnoseRun(run: JobRun): Diagnosis | undefined {
  const { id, endedAt, submittedAt, failure } = run;
  if (failure === undefined) return undefined;
  const quotes = failure.error === "" ? [] : [{ member: id, at: endedAt, text: failure.error }];
  const empty = {
    takenAt: endedAt ?? submittedAt,
    causes: [],
    ruledOut: [],
    unread: [],
    lastErrors: [],
    changes: failure.meanwhile ?? [],
  };
  const unread = failure.unread ? [failure.unread] : [];
  // The error with which a run ended is its reason, even if no sign knows a repair for it.
  const message = describeJobFailure(failure) ?? (quotes.length === 0 ? null : createMessage("jobs/ended-with"));
  if (message === null) return { ...empty, unread };
  const advice = describeJobRepair(failure);
  const repair = advice && createMessage("jobs/repair", { ...pointToRun(run).facts, repair: advice.code });
  const certainty = failure.isProved ? "proved" : "likely";
  return { ...empty, unread, causes: [{ message, certainty, quotes, repair, commands: [] }] };
}

/** No event means a quiet platform only if it was monitored. */
export function describeTimelineGap({ events, wasWatched }: RunTimeline): Message | null {
  if (!wasWatched) return createMessage("jobs/timeline.unwatched");
  return events.length === 0 ? createMessage("jobs/timeline.quiet") : null;
}
