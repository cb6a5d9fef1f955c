// Turns the judged jobs into findings.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { pointToRun, diagnoseRun, findFailedRun, findLastEnded, getJobLevel } from "../../../contract/logic/jobs";
import { groupBy } from "../../../contract/logic/lists";
import type { Finding, FindingCode } from "../../../contract/model/health";
import type { ImportantJobStatus, Job, JobRun } from "../../../contract/model/jobs";

const outbreakMs = 30 * 60_000;
const minOutbreakJobCount = 3;
const maxWarningCount = 20;
const ownSigns = ["code", "input", "output", "heap", "memory-limit"];

export function listJobFindings(jobs: readonly Job[], nowMs: number): readonly Finding[] {
  const outbreaks = findOutbreaks(jobs, nowMs);
  const covered = new Set(outbreaks.flat());
  const warned = jobs.filter((job) => job.problem !== null && job.kind !== "important" && !covered.has(job));
  const important = jobs.filter(({ kind }) => kind === "important");
  return [
    ...outbreaks.map(describeOutbreak),
    ...[...important, ...warned.slice(0, maxWarningCount)].flatMap(describeProblem),
  ];
}

export function listImportantJobs(jobs: readonly Job[]): ImportantJobStatus[] {
  return jobs
    .filter(({ mark }) => mark !== null)
    .map(({ name, mark, state, dueAt, runs }) => ({
      ...{ name, owner: mark?.owner ?? "", state, dueAt },
      isActive: runs.some(({ endedAt }) => endedAt === null),
      lastSuccessAt: runs.find(({ outcome }) => outcome === "succeeded")?.endedAt ?? null,
    }));
}

export function describeUnread(reason: Message): Finding {
  return { ...createFinding(createMessage("jobs/Unread"), "", "unknown"), reason };
}

function describeProblem(job: Job): Finding | [] {
  const level = getJobLevel(job);
  if (job.problem === null || level === null) return [];
  return createFinding(job.problem, job.key, level, findFailedRun(job));
}

/** Is equal for runs that have failed alike. Empty if only the run's own code or data can be at fault. */
function identifyFailure({ outcome, failure }: JobRun): string {
  if (failure?.side === "platform") return failure.sign ?? "";
  const isOwnFault = ownSigns.includes(failure?.sign ?? "");
  return outcome === "failed" && !isOwnFault ? (failure?.error ?? "") : "";
}

/** Different jobs that have failed alike. A run that is submitted afterwards and succeeds ends the outbreak. */
function findOutbreaks(jobs: readonly Job[], nowMs: number): readonly (readonly Job[])[] {
  const failures = jobs.flatMap((job) => {
    const run = findLastEnded(job);
    const isRecent = nowMs - (run?.endedAt ?? 0) <= outbreakMs;
    return isRecent && run !== undefined && identifyFailure(run) !== "" ? [{ job, run }] : [];
  });
  const hasWorkedSince = ({ run: failed }: { readonly run: JobRun }): boolean =>
    jobs.some(({ runs }) => runs.some((run) => run.outcome === "succeeded" && run.submittedAt > (failed.endedAt ?? 0)));
  return groupBy(failures, ({ run }) => identifyFailure(run))
    .filter((alike) => alike.length >= minOutbreakJobCount && !alike.every(hasWorkedSince))
    .map((alike) => alike.map(({ job }) => job));
}

function describeOutbreak(jobs: readonly Job[]): Finding {
  const run = jobs[0] && findLastEnded(jobs[0]);
  const names = jobs.slice(0, 3).map(({ name }) => name);
  const facts = { count: jobs.length, names: names.join(", "), ...(run && pointToRun(run).facts) };
  const isProved = run?.failure?.isProved === true && run.failure.side === "platform";
  return createFinding(
    createMessage("jobs/ManyFailed", facts),
    run ? identifyFailure(run) : "",
    isProved ? "degraded" : "watch",
    run,
  );
}

function createFinding({ code, facts }: Message, object: string, level: Finding["level"], run?: JobRun): Finding {
  const diagnosis = run && diagnoseRun(run);
  return {
    code: code as FindingCode,
    kind: "other",
    level,
    subject: { kind: "object", object, member: "" },
    facts,
    traits: level === "unknown" ? ["about-job"] : ["about-job", "past-event"],
    consequences: [],
    evidence: [],
    firstSeenAt: 0,
    explainedBy: null,
    ...(diagnosis && { diagnosis }),
  };
}
