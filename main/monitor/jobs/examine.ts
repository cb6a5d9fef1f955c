// Reads what the list of runs lacks: the logs of failures, the history server's record, and profiles.
import { createMessage } from "../../../contract/i18n/message";
import type { JobFailure, JobRun, RunProfile } from "../../../contract/model/jobs";
import type { ArchivedRun, AskHost, ReportedRun, RunArchive } from "../../engines/api/jobs";
import { explainDiagnostics, explainLog } from "./failure";
import { nearMs, type PlatformProblem } from "./meanwhile";
import { cleanRunName } from "./names";

export interface RunReader {
  readonly ask: AskHost;
  readonly archives: readonly RunArchive[];
  readonly listProblemsAt: (atMs: number) => Promise<readonly PlatformProblem[]>;
  /** Returns false for a run of an ad hoc job, which is only listed. */
  readonly isJudged: (run: JobRun) => boolean;
  /** Set if another reading follows soon, for which a run that has just ended may wait. */
  readonly mayWait: boolean;
  /** Nothing further is read once this returns true, because a poll may be waiting. */
  readonly isOutOfTime: () => boolean;
}

type Run = ReportedRun & JobRun;

/** After a long pause, the other runs have only what the list says. */
const maxExaminedCount = 20;
/** A history server replays an event log for each of these. */
const maxArchivedCount = 5;
/** A history server looks for new event logs every ten seconds. */
const archiveWaitMs = 60_000;
const minProfileAgeMs = 15_000;

/** `postponed` runs count as active until the next reading. */
export async function examineEndedRuns(
  reader: RunReader,
  runs: readonly Run[],
  nowMs: number,
): Promise<{ readonly ended: readonly JobRun[]; readonly postponed: readonly JobRun[] }> {
  const result = { ended: [] as JobRun[], postponed: [] as JobRun[] };
  const [mayExamine, mayAskArchive] = [createBudget(reader, maxExaminedCount), createBudget(reader, maxArchivedCount)];
  for (const listed of sortByImportance(reader, runs)) {
    const isYoungerThan = (ms: number): boolean => reader.mayWait && Math.abs(nowMs - (listed.endedAt ?? 0)) < ms;
    const needsArchive = isWorthArchive(reader, listed);
    const archived = needsArchive && mayAskArchive() ? await askArchives(reader, listed.id) : null;
    const run = archived === null ? listed : applyArchive(listed, archived);
    const awaitsArchive = needsArchive && archived === null && isYoungerThan(archiveWaitMs);
    // A failure waits until the polls have shown what came with it.
    if (awaitsArchive || (run.outcome === "failed" && isYoungerThan(nearMs.after)))
      result.postponed.push({
        ...toStoredRun(listed),
        outcome: "running",
        endedAt: null,
        doubt: undefined,
        isSettling: true,
      });
    else result.ended.push(await examineEnd(reader, run, mayExamine));
  }
  return result;
}

export async function examineActiveRuns(reader: RunReader, runs: readonly Run[], nowMs: number): Promise<JobRun[]> {
  const mayRead = createBudget(reader, maxExaminedCount);
  const examined: JobRun[] = [];
  for (const run of runs) {
    const isRead = isProfileDue(run, nowMs) && reader.isJudged(run) && mayRead();
    const profile = isRead ? await run.readProfile?.(reader.ask) : undefined;
    examined.push(toStoredRun(isRead ? addProfile(run, { ...profile, readAt: nowMs }) : run));
  }
  return examined;
}

function createBudget({ isOutOfTime }: RunReader, maxCount: number): () => boolean {
  let count = 0;
  return () => !isOutOfTime() && (count += 1) <= maxCount;
}

function sortByImportance({ isJudged }: RunReader, runs: readonly Run[]): readonly Run[] {
  const newest = runs.toSorted((one, other) => other.submittedAt - one.submittedAt);
  const judged = new Set(newest.filter(isJudged));
  return [...judged, ...newest.filter((run) => !judged.has(run))];
}

/** A long run is read about ten times, and as often again whenever its age has tripled. */
function isProfileDue({ outcome, submittedAt, profile }: Run, nowMs: number): boolean {
  const ageMs = nowMs - (profile?.readAt ?? submittedAt);
  return outcome === "running" && ageMs >= Math.max(minProfileAgeMs, (nowMs - submittedAt) / 10);
}

function isWorthArchive({ archives, isJudged }: RunReader, run: Run): boolean {
  if (run.isArchived !== true || archives.length === 0) return false;
  return run.outcome === "unknown" || (run.outcome === "succeeded" && isJudged(run));
}

async function askArchives({ archives, ask }: RunReader, runId: string): Promise<ArchivedRun | null> {
  for (const archive of archives) {
    const archived = await archive(ask, runId);
    if (archived !== null) return archived;
  }
  return null;
}

/** A history server can show that a run failed, but never that its driver did all of its work. */
function applyArchive(listed: Run, { error, profile }: ArchivedRun): Run {
  const run = addProfile(listed, profile);
  if (run.outcome !== "unknown") return run;
  if (error === null) return { ...run, doubt: createMessage("jobs/outcome-no-stage-failed") };
  return { ...run, outcome: "failed", doubt: undefined, diagnostics: error };
}

/** The straggler of an earlier stage stays, unless a later one took longer. */
function addProfile(run: Run, profile: RunProfile): Run {
  const [earlier, later] = [run.profile?.straggler, profile.straggler];
  const straggler = (earlier?.runMs ?? 0) > (later?.runMs ?? 0) ? earlier : later;
  return { ...run, profile: { ...run.profile, ...profile, straggler } };
}

async function examineEnd(reader: RunReader, run: Run, mayExamine: () => boolean): Promise<JobRun> {
  if (run.outcome === "killed") return { ...toStoredRun(run), failure: explainDiagnostics(run.diagnostics) };
  if (run.outcome === "failed") {
    const told = explainDiagnostics(run.diagnostics, run.sign);
    return { ...toStoredRun(run), failure: mayExamine() ? await examineFailure(reader, run, told) : told };
  }
  const profile = reader.isJudged(run) && mayExamine() ? await run.readProfile?.(reader.ask) : null;
  return toStoredRun(profile ? addProfile(run, profile) : run);
}

async function examineFailure(reader: RunReader, run: Run, told: JobFailure): Promise<JobFailure> {
  const failure =
    told.sign === null || (told.side === "unknown" && told.error === "")
      ? await explainByLogs(reader, run, told)
      : told;
  if (failure.side === "job" || run.endedAt === null || run.isEndUnknown) return failure;
  const problems = await reader.listProblemsAt(run.endedAt);
  if (problems.length === 0) return failure;
  const meanwhile = problems.map(({ message }) => message);
  const isDueToOutage = failure.sign === null && problems.some(({ isOutage }) => isOutage);
  return { ...failure, meanwhile, ...(isDueToOutage && { sign: "outage", side: "platform" }) };
}

async function explainByLogs({ ask }: RunReader, { readLogs, logAdvice }: Run, told: JobFailure): Promise<JobFailure> {
  let best: JobFailure | null = null;
  for await (const log of readLogs?.(ask) ?? []) {
    const logged = explainLog(log);
    if (logged?.sign != null) return logged;
    if (best === null || best === told) best = logged === null ? told : { ...told, error: logged.error };
  }
  return best ?? { ...told, unread: logAdvice ?? createMessage("jobs/no-log") };
}

function toStoredRun(run: Run): JobRun {
  const { diagnostics: _text, sign: _sign, isArchived: _archived, logAdvice: _advice, ...data } = run;
  const { readLogs: _logs, readProfile: _profile, ...kept } = data;
  return { ...kept, name: cleanRunName(run.name) };
}
