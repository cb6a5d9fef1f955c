// Queues the investigations of all clusters outside their polls, and adds the results to later assessments.
import { maxCauseWaitMs } from "../../../contract/logic/diagnoses";
import { isDoubt, isFindingSeenOnlyOnce } from "../../../contract/logic/findings";
import { withChanges } from "../../../contract/logic/with-changes";
import type { Assessment } from "../../../contract/model/assessment";
import type { Diagnosis } from "../../../contract/model/diagnosis";
import type { Finding } from "../../../contract/model/health";
import { createConcurrencyLimiter } from "../../base/limiter";
import {
  describeCircumstances,
  getOccurrenceKey,
  isDue,
  isNewDoubt,
  isSettled,
  recordAttempt,
  selectInvestigated,
  selectUnread,
  type Attempt,
} from "./schedule";

export interface Investigator {
  findDiagnosis(clusterId: string, finding: Finding): Diagnosis | undefined;
  /** Adds what is known to a poll's findings, and queues the investigations that are due. It reads nothing itself. */
  annotate(assessment: Assessment): Assessment;
  /** Investigates for a person who waits. Proved causes that are younger than `maxAgeMs` are reused. */
  investigateNow(clusterId: string, maxAgeMs: number): Promise<readonly Finding[]>;
  close(): void;
}

export interface InvestigatorDeps {
  /** False in a command that polls once, where only `investigateNow` reads anything. */
  readonly isWatching: boolean;
  readonly monotonicMs: () => number;
  readonly findAssessment: (clusterId: string) => Assessment | null;
  readonly isRecovering: (clusterId: string) => boolean;
  /** Advice about a finding with checks waits for its investigation. */
  readonly hasChecks: (clusterId: string, finding: Finding) => boolean;
  /** Selects further findings, which have advice of their own but get the general examination too. */
  readonly isExamined?: (clusterId: string, finding: Finding) => boolean;
  /** Returns a diagnosis for each finding, in their order. */
  readonly diagnoseAll: (batch: InvestigationBatch) => Promise<readonly Diagnosis[]>;
  /** Asks for a poll, which publishes the results. */
  readonly refresh: (clusterId: string) => void;
  readonly failed: (error: unknown) => void;
}

export interface InvestigationBatch {
  readonly assessment: Assessment;
  readonly findings: readonly Finding[];
  readonly isRequested: boolean;
  readonly isCancelled: () => boolean;
}

const maxConcurrentClusters = 4;
/** An investigation may hang, fail or wait in the queue, so the usual advice is given after this long. */
const maxAdviceWaitMs = { critical: 10_000, other: 30_000 };

export function createInvestigator(deps: InvestigatorDeps): Investigator {
  const limiter = createConcurrencyLimiter(maxConcurrentClusters);
  const attempts = new Map<string, Map<string, Attempt>>();
  /** The clusters whose investigation is queued or running. */
  const pending = new Set<string>();
  /** For each cluster, since when each of its findings has been due. */
  const dueSinceMs = new Map<string, ReadonlyMap<string, number>>();
  let isClosed = false;

  const findAttempt = (clusterId: string, finding: Finding): Attempt | undefined =>
    attempts.get(clusterId)?.get(getOccurrenceKey(finding));

  function select(assessment: Assessment): readonly Finding[] {
    const { clusterId, findings } = assessment;
    const hasChecks = (one: Finding): boolean => deps.hasChecks(clusterId, one);
    return [
      ...selectInvestigated(findings, hasChecks),
      ...selectInvestigated(findings, (one) => !hasChecks(one) && deps.isExamined?.(clusterId, one) === true),
      ...selectUnread(assessment),
    ];
  }

  const listDue = (assessment: Assessment): readonly Finding[] =>
    select(assessment)
      .filter((one) => !isNewDoubt(one, assessment.takenAt))
      .filter((one) =>
        isDue(
          findAttempt(assessment.clusterId, one),
          describeCircumstances(one, assessment.findings),
          deps.monotonicMs(),
        ),
      );

  async function investigate(
    assessment: Assessment,
    findings: readonly Finding[],
    isRequested: boolean,
  ): Promise<void> {
    const { clusterId } = assessment;
    const isCancelled = (): boolean => isClosed || (!isRequested && deps.isRecovering(clusterId));
    if (findings.length === 0 || isCancelled()) return;
    const diagnoses = await deps.diagnoseAll({ assessment, findings, isRequested, isCancelled });
    if (isCancelled()) return;
    const known = attempts.get(clusterId) ?? new Map<string, Attempt>();
    attempts.set(clusterId, known);
    for (const [at, finding] of findings.entries()) {
      const [key, diagnosis] = [getOccurrenceKey(finding), diagnoses[at]];
      const circumstances = describeCircumstances(finding, assessment.findings);
      if (diagnosis)
        known.set(key, recordAttempt(known.get(key), { diagnosis, circumstances, endedAtMs: deps.monotonicMs() }));
    }
    const isAwaited =
      findings.some((one) => deps.hasChecks(clusterId, one)) || diagnoses.some(({ causes }) => causes.length > 0);
    if (isAwaited && deps.isWatching && !deps.isRecovering(clusterId)) deps.refresh(clusterId);
  }

  async function enqueue(clusterId: string, isAlertWaiting: boolean): Promise<void> {
    pending.add(clusterId);
    // An alert is raised by a poll, so one must follow when the alert has waited long enough.
    const releaseAlert = (): void => void (isClosed || deps.isRecovering(clusterId) || deps.refresh(clusterId));
    const timer = isAlertWaiting ? setTimeout(releaseAlert, maxCauseWaitMs).unref() : undefined;
    try {
      // The poll that found the problem is published first.
      await new Promise((resolve) => setImmediate(resolve));
      await limiter.run(async () => {
        const latest = deps.findAssessment(clusterId);
        if (latest !== null) await investigate(latest, listDue(latest), false);
      });
    } finally {
      clearTimeout(timer);
      pending.delete(clusterId);
    }
  }

  /** Closing the connections fails the investigations that are still running. */
  function reportFailure(error: unknown): void {
    if (!isClosed) deps.failed(error);
  }

  function forgetEnded({ clusterId, findings }: Assessment): void {
    const known = attempts.get(clusterId);
    if (known === undefined) return;
    const current = new Set(findings.map(getOccurrenceKey));
    for (const key of known.keys()) if (!current.has(key)) known.delete(key);
    if (known.size === 0) attempts.delete(clusterId);
  }

  /** Notes when findings became due, and returns those whose advice still waits. */
  function trackAwaited({ clusterId, level }: Assessment, due: readonly Finding[]): readonly Finding[] {
    const nowMs = deps.monotonicMs();
    const known = dueSinceMs.get(clusterId);
    const getSinceMs = (one: Finding): number => known?.get(getOccurrenceKey(one)) ?? nowMs;
    dueSinceMs.set(clusterId, new Map(due.map((one) => [getOccurrenceKey(one), getSinceMs(one)])));
    const limitMs = level === "critical" ? maxAdviceWaitMs.critical : maxAdviceWaitMs.other;
    return due.filter((one) => nowMs - getSinceMs(one) < limitMs);
  }

  function addResults({ clusterId, findings }: Assessment, awaited: readonly Finding[]): Finding[] {
    return findings.map((finding) => {
      const diagnosis = findAttempt(clusterId, finding)?.diagnosis;
      if (diagnosis !== undefined)
        return { ...finding, diagnosis, isInvestigating: undefined, isUninvestigated: undefined };
      if (!awaited.includes(finding) || isDoubt(finding) || !deps.hasChecks(clusterId, finding)) return finding;
      return deps.isWatching ? { ...finding, isInvestigating: true } : { ...finding, isUninvestigated: true };
    });
  }

  return {
    findDiagnosis: (clusterId, finding) => findAttempt(clusterId, finding)?.diagnosis,
    annotate: (assessment) => {
      const { clusterId } = assessment;
      forgetEnded(assessment);
      if (assessment.findings.length === 0) return assessment;
      if (!deps.isWatching) return withChanges(assessment, { findings: addResults(assessment, select(assessment)) });
      const due = deps.isRecovering(clusterId) ? [] : listDue(assessment);
      const isAlertWaiting = assessment.level === "critical" || due.some(isFindingSeenOnlyOnce);
      if (due.length > 0 && !pending.has(clusterId)) enqueue(clusterId, isAlertWaiting).catch(reportFailure);
      return withChanges(assessment, { findings: addResults(assessment, trackAwaited(assessment, due)) });
    },
    investigateNow: async (clusterId, maxAgeMs) => {
      const assessment = deps.findAssessment(clusterId);
      if (assessment === null) return [];
      const isOld = (one: Finding): boolean => {
        const last = findAttempt(clusterId, one);
        if (last?.circumstances !== describeCircumstances(one, assessment.findings)) return true;
        return !isSettled(last) || deps.monotonicMs() - last.endedAtMs >= maxAgeMs;
      };
      if (!deps.isRecovering(clusterId)) await investigate(assessment, select(assessment).filter(isOld), true);
      return addResults(assessment, []);
    },
    close: () => void (isClosed = true),
  };
}
