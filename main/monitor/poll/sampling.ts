import { getNamedMember } from "../../../contract/i18n/facts";
import type { Assessment } from "../../../contract/model/assessment";
import { listExitedMembers } from "../../../contract/logic/exit-cause";
import { isStale } from "../../../contract/logic/level";
import { hasUnsettledDisagreement } from "../assess/disagreements";
import type { Clock } from "../../base/clock";
import type { Engine } from "../../engines/api/engine";
import type { SettingFields } from "../../engines/api/member";
import { justStartedCode, type Probes } from "../../remote/probe/probe";
import type { ClusterPollResults } from "../../fleet/inventory/gather";
import { listSuspectedStalls, type SuspectedStall } from "./suspected-stalls";
import { getServiceLevel, isFindingSeenOnlyOnce } from "../../../contract/logic/findings";

const sampleIntervalMs = 1_000;
/** Covers the slowest rule for stalled writes, and stays below the 60 seconds that Nagios and Icinga give a check. */
const maxSamplingMs = 40_000;

export interface SamplingDeps<F extends SettingFields, P extends Probes> {
  readonly clock: Clock;
  readonly pause: (ms: number) => Promise<void>;
  /** Set if the caller shows rates, which always take two polls. */
  readonly needsRates: boolean;
  /** Polls and assesses the cluster. Resolves to null if the cluster has been removed. */
  readonly refresh: () => Promise<{ readonly assessment: Assessment; readonly seen: ClusterPollResults<F, P> } | null>;
  /** Polls without an assessment, reusing what `previous` has cached. */
  readonly peek: (previous: ClusterPollResults<F, P>) => Promise<ClusterPollResults<F, P>>;
}

/**
 * Polls until the assessment shows what continuous monitoring would. That takes two polls; one if the engine
 * can rule out what the second would show; and more if work is waiting without progress, a server has just started, or the
 * members disagree for no known reason.
 */
export async function sampleUntilSettled<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  { clock, pause, needsRates, refresh, peek }: SamplingDeps<F, P>,
): Promise<void> {
  const untilMs = clock.monotonicMs() + maxSamplingMs;
  let latest = await refresh();
  if (latest === null) return;
  const first = latest.seen.members;
  let stalls = listSuspectedStalls(engine, first, first, first);
  const isSettled =
    !needsRates &&
    latest.assessment.level === "ok" &&
    engine.reading.isSettledByOnePoll?.(engine.reading.snapshot(first));
  const minCycle = isSettled === true ? 1 : 2;
  while (needsAnotherPoll(latest.assessment, stalls, minCycle) && clock.monotonicMs() < untilMs) {
    await pause(sampleIntervalMs);
    latest = await refresh();
    if (latest === null) return;
    if (stalls.length === 0 || isCriticalCauseKnown(latest.assessment, stalls)) continue;
    // A busy server always has work waiting. Reading its cached counters early shows at once that they move.
    const suspected = new Set(stalls.flatMap(({ evidence }) => evidence));
    const { members, taken } = latest.seen;
    const fresh = await peek({ members, taken: new Map([...taken].filter(([id]) => !suspected.has(id))) });
    stalls = listSuspectedStalls(engine, first, fresh.members, members);
  }
}

/** Even the largest fleet is polled this often. */
const maxReusedAgeMs = 60_000;

/** Returns true if an assessment from continuous monitoring is recent and settled, and its poll began after `changedAtMs`. */
export function canReuseAssessment(assessment: Assessment, changedAtMs: number, nowMs: number): boolean {
  const { takenAt, tookMs, nodes } = assessment;
  return (
    !isStale(assessment, nowMs) &&
    nowMs - takenAt <= maxReusedAgeMs &&
    takenAt - tookMs > changedAtMs &&
    nodes.every(({ reachability }) => reachability.state !== "connecting") &&
    !needsAnotherPoll(assessment, [])
  );
}

function needsAnotherPoll(assessment: Assessment, stalls: readonly SuspectedStall[], minCycle = 2): boolean {
  const { cycle, nodes, findings } = assessment;
  if (isCriticalCauseKnown(assessment, stalls)) return false;
  if (nodes.every(({ reachability }) => reachability.state !== "reachable")) return false;
  const isUnsettled = findings.some(isFindingSeenOnlyOnce) || isStartAwaited(assessment);
  return cycle < minCycle || stalls.length > 0 || isUnsettled || hasUnsettledDisagreement(assessment);
}

/** A critical cluster is reported at once, unless all that is critical may be the symptom of a stall. */
function isCriticalCauseKnown({ level, findings }: Assessment, stalls: readonly SuspectedStall[]): boolean {
  if (getServiceLevel({ level, findings }) !== "critical") return false;
  const symptoms = stalls.flatMap(({ explains }) => explains);
  const causes = findings.filter((one) => one.level === "critical" && one.explainedBy === null);
  return causes.length === 0 || causes.some(({ code }) => !symptoms.includes(code));
}

/** A server that has just started may exit again. Once that has been seen, a further poll could only miss it. */
function isStartAwaited({ findings }: Assessment): boolean {
  const exited = listExitedMembers(findings);
  return findings.some(
    ({ reason }) => reason?.code === justStartedCode && !exited.includes(getNamedMember(reason.facts) ?? ""),
  );
}
