// Gives old events the verdict that a poll now stores: what caused a finding, and which work explained it.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { isSameFinding, listFindingsCausedBy, listRootCauseFindings } from "../../../../contract/logic/findings";
import { plannedStopCode } from "../../../../contract/logic/platform";
import { settleMs } from "../../../../contract/logic/run-effects";
import { listFindingSpans } from "../../../../contract/logic/timeline";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { Finding, FindingIdentity } from "../../../../contract/model/health";
import {
  intervalsOverlap,
  type EventActivePeriod,
  type HistoryEvent,
  type TimeInterval,
} from "../../../../contract/model/history/event-history";
import type { RunRecord } from "../../../../contract/model/recovery";
import { findRunOfOutage, wasRunSideEffect } from "./run-rules";
import { listStoredTraits } from "./stored-names";
import { addFindingTraits } from "./traits";
import { uniteIntervals } from "../../../../contract/logic/history/intervals";
import { wasRecoveryRunningAt } from "../../../../contract/logic/history/incidents";
import { listPolledIntervals } from "../../../../contract/logic/history/service-record";
import { isDowntime } from "../../../../contract/logic/service";

export interface StoredEpisode extends EventActivePeriod {
  readonly key: string;
  /** The event before its traits were added. */
  readonly stored: HistoryEvent;
}

export function addEventTraits(event: HistoryEvent): HistoryEvent {
  return event.kind === "role"
    ? { roleTraits: listStoredTraits(event.role, "role"), ...event }
    : addFindingTraits(event);
}

export function isUnjudged({ stored }: StoredEpisode): boolean {
  if (stored.kind === "role") return stored.roleTraits === undefined;
  if (stored.kind === "finding")
    return stored.finding.causedBy === undefined || stored.finding.code === plannedStopCode;
  return stored.kind === "level" && stored.plannedWork === undefined && stored.isUnplanned === undefined;
}

/** Returns the function that judges one of these events. */
export function judgeEvents(
  episodes: StoredEpisode[],
  runs: readonly RunRecord[],
): (episode: StoredEpisode) => EventActivePeriod {
  const spans = listFindingSpans({ episodes });
  const sideEffects = spans.filter((span) => wasRunSideEffect(span, runs));
  const cyclicRootCodes = findCyclicRootCodes(spans.map(({ finding }) => finding));
  const planned = listPlannedOutages(episodes, runs);

  function findCause(symptom: Finding, during: TimeInterval): FindingIdentity | null {
    if (symptom.explainedBy === null || cyclicRootCodes.has(symptom.code)) return null;
    const candidates = spans.filter(({ finding }) => finding.code === symptom.explainedBy);
    const cause = candidates.find(
      (span) => intervalsOverlap(span, during) && listFindingsCausedBy(span.finding, [symptom]).length > 0,
    );
    return { code: symptom.explainedBy, subject: cause?.finding.subject ?? { kind: "cluster" } };
  }

  return (episode) => {
    const { told } = episode;
    if (told.kind === "level") {
      const isPart = (outage: TimeInterval): boolean =>
        intervalsOverlap(episode, outage, -1) || episode.fromMs === outage.fromMs;
      const plannedWork = planned.find(isPart)?.plannedWork;
      return plannedWork === undefined ? episode : { ...episode, told: { ...told, plannedWork } };
    }
    if (told.kind !== "finding") return episode;
    const { finding } = told;
    const interval = finding.code === plannedStopCode ? extendStop(episode, finding, episodes, runs) : episode;
    if (finding.causedBy !== undefined) return { ...episode, ...interval };
    const isByRun = sideEffects.some((span) => isSameFinding(span.finding, finding) && intervalsOverlap(span, episode));
    const judged = { ...finding, causedBy: findCause(finding, episode) };
    return { ...episode, ...interval, told: { ...told, finding: judged, ...(isByRun && { heldBy: "run" }) } };
  };
}

function listPlannedOutages(
  episodes: StoredEpisode[],
  runs: readonly RunRecord[],
): readonly (TimeInterval & { readonly plannedWork: Message })[] {
  const disrupted = listPolledIntervals(episodes).filter((one) => one.level === "critical" || isDowntime(one));
  const judged = episodes.filter((one) => one.told.kind === "level" && !isUnjudged(one));
  return uniteIntervals(disrupted).flatMap((outage) => {
    if (judged.some((one) => intervalsOverlap(one, outage, -1))) return [];
    const own = runs.filter(
      (run) =>
        wasRecoveryRunningAt(run, Math.max(outage.fromMs, run.approvedAt)) &&
        run.approvedAt <= outage.untilMs + settleMs,
    );
    const run = findRunOfOutage({ episodes }, { ...outage, runs: own });
    return run === undefined
      ? []
      : { ...outage, plannedWork: createMessage("assess/work.run", { operator: run.operator }) };
  });
}

/** Findings could cause each other in a cycle, of which one must count as the root. One finding of each code is examined. */
function findCyclicRootCodes(findings: readonly Finding[]): ReadonlySet<string> {
  const kinds = new Map<string, Finding>();
  for (const finding of findings.filter(({ causedBy }) => causedBy === undefined))
    if (finding.explainedBy === null || !kinds.has(finding.code)) kinds.set(finding.code, finding);
  const roots = listRootCauseFindings([...kinds.values()]);
  return new Set(roots.flatMap(({ code, explainedBy }) => (explainedBy === null ? [] : code)));
}

/** A stopped cluster was recorded as critical, from some time during the stop's run. */
function extendStop(
  stop: StoredEpisode,
  finding: Finding,
  episodes: readonly StoredEpisode[],
  runs: readonly RunRecord[],
): TimeInterval {
  const run = runs.find((one) => hasRecoveryTrait(one, "cluster-stop") && one.approvedAt === finding.facts["at"]);
  const isPart = ({ told, ...one }: StoredEpisode): boolean =>
    run?.state === "done" &&
    told.kind === "level" &&
    told.level === "critical" &&
    intervalsOverlap(one, stop) &&
    one.fromMs >= run.approvedAt &&
    one.fromMs <= Math.min(stop.fromMs, (run.endedAt ?? run.approvedAt) + settleMs);
  const [{ fromMs, untilMs } = stop] = uniteIntervals([stop, ...episodes.filter(isPart)]);
  return { fromMs, untilMs };
}
