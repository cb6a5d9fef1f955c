// Decides what each job is, and whether it has failed, is late or is missing.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { pointToRun, findLastEnded, measureRunMs } from "../../../contract/logic/jobs";
import type { Job, JobRun } from "../../../contract/model/jobs";
import { getStartAt, isSlowRun, listDelays } from "./delays";
import { groupRuns, type JobRules, type RunGroup } from "./names";
import { dayMs, findDeadlineAt, findDueAt, findPeriodMs, findUsualMs, hasFailed } from "./schedule";

type JobFacts = Omit<Job, "state" | "problem">;
type Trouble = Pick<Job, "state"> & { readonly problem: Message };

/** A nightly job needs this long to show its schedule. */
const learningMs = 5 * dayMs;

/** `nowMs` is when the runs were read, so that no job is called missing for want of a reading. */
export function judgeJobs(runs: readonly JobRun[], rules: JobRules, nowMs: number): readonly Job[] {
  const isLearning = runs.every(({ submittedAt }) => nowMs - submittedAt < learningMs);
  return groupRuns(runs, rules).map((group) => {
    const job = describeJob(group, isLearning);
    const trouble = job.kind === "ad-hoc" ? null : findTrouble(job, runs, nowMs);
    return { ...job, ...(trouble ?? { state: job.runs[0]?.outcome ?? "never-seen", problem: null }) };
  });
}

function describeJob(group: RunGroup, isLearning: boolean): JobFacts {
  const { key, name, mark, runs } = group;
  const everyMs = findPeriodMs(runs);
  const kind = getKind(group, everyMs, isLearning);
  const isScheduled = everyMs !== null && (kind === "important" || kind === "regular");
  return {
    key,
    name,
    mark,
    kind,
    runs: [...runs],
    usualMs: findUsualMs(runs),
    ...(group.group && { group: group.group }),
    owner: runs[0]?.owner ?? mark?.owner ?? "",
    queue: runs[0]?.queue ?? "",
    everyMs: isScheduled ? everyMs : null,
    dueAt: isScheduled ? findDueAt(runs, everyMs) : null,
  };
}

/** A backfill runs steadily too, but for hours. */
function getKind({ mark, runs }: RunGroup, everyMs: number | null, isLearning: boolean): Job["kind"] {
  if (mark !== null) return "important";
  const spanMs = (runs[0]?.submittedAt ?? 0) - (runs.at(-1)?.submittedAt ?? 0);
  if (everyMs !== null && spanMs >= dayMs) return "regular";
  const [first] = runs.slice(-1);
  return isLearning && runs.length > 1 && first?.outcome === "succeeded" ? "new" : "ad-hoc";
}

function findTrouble(job: JobFacts, all: readonly JobRun[], nowMs: number): Trouble | null {
  return findFailure(job, nowMs) ?? findDelay(job, all, nowMs) ?? findAbsence(job, nowMs);
}

/** A job that is not important may have been retired, so its warning ends. */
function isForgotten({ kind, everyMs }: JobFacts, ageMs: number): boolean {
  return kind !== "important" && ageMs > Math.max(dayMs, 3 * (everyMs ?? 0));
}

function findFailure(job: JobFacts, nowMs: number): Trouble | null {
  const run = findLastEnded(job);
  if (run?.endedAt == null || !hasFailed(run) || isForgotten(job, nowMs - run.endedAt)) return null;
  if (run.isStream) return null;
  // Whoever killed a job knows of it, but need not be the one who waits for it.
  if (run.outcome === "killed" && job.kind !== "important" && run.failure?.sign == null) return null;
  const facts = {
    job: job.name,
    owner: run.owner,
    id: run.id,
    at: run.endedAt,
    outcome: run.outcome,
    ...pointToRun(run).facts,
  };
  return { state: run.outcome, problem: createMessage("jobs/Failed", facts) };
}

function findDelay(job: JobFacts, all: readonly JobRun[], nowMs: number): Trouble | null {
  const { name, usualMs } = job;
  const run = job.runs.findLast(({ endedAt, isSettling }) => endedAt === null && !isSettling);
  if (run === undefined || job.kind === "new") return null;
  const elapsedMs = measureRunMs(run, nowMs);
  const deadlineAt = getDeadlineAt(job, run, nowMs);
  const expectedEndAt = Math.max(nowMs, (run.outcome === "waiting" ? nowMs : getStartAt(run)) + (usualMs ?? 0));
  if (expectedEndAt <= deadlineAt && !isSlowRun(run, usualMs, nowMs)) return null;

  const isSubmittedLate = usualMs !== null && run.submittedAt + usualMs > deadlineAt;
  const lateStart = createMessage("jobs/delay.submitted", { at: run.submittedAt, usualMs: usualMs ?? 0 });
  const [delay = isSubmittedLate ? lateStart : createMessage("jobs/delay.unknown")] = listDelays(run, job, all, nowMs);
  const facts = {
    ...delay.facts,
    ...pointToRun(run).facts,
    job: name,
    id: run.id,
    elapsedMs,
    delay: delay.code,
    advice: `${delay.code}.advice`,
  };
  if (expectedEndAt <= deadlineAt)
    return { state: "late", problem: createMessage("jobs/Late", { ...facts, usualMs: usualMs ?? 0 }) };
  const tense = nowMs > deadlineAt ? "past" : "future";
  return { state: "late", problem: createMessage("jobs/MissesDeadline", { ...facts, deadlineAt, tense }) };
}

/** Without a deadline, an important run that has become slow must end before the next one is due. */
function getDeadlineAt({ mark, dueAt, usualMs }: JobFacts, run: JobRun, nowMs: number): number {
  if (mark?.deadline !== undefined) return findDeadlineAt(mark.deadline, run.submittedAt);
  return mark !== null && dueAt !== null && isSlowRun(run, usualMs, nowMs) ? dueAt : Infinity;
}

/** A scheduler may hold a run back until the one before it has ended. */
function findAbsence(job: JobFacts, nowMs: number): Trouble | null {
  const { name, dueAt, everyMs, runs } = job;
  if (dueAt === null || everyMs === null || runs.some(({ endedAt }) => endedAt === null)) return null;
  const graceMs = Math.min(Math.max(everyMs / 2, 30_000), 3_600_000);
  const overdueMs = nowMs - Math.max(dueAt, runs[0]?.endedAt ?? 0);
  if (overdueMs <= graceMs || isForgotten(job, overdueMs)) return null;
  return { state: "missing", problem: createMessage("jobs/Missing", { job: name, dueAt, everyMs }) };
}
