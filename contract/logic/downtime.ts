// Corrects a recorded history with what became known later: which outages were real, and which were planned.
import type { Finding } from "../model/health";
import {
  type EventActivePeriod,
  type EventHistory,
  type TimeInterval,
  intervalsOverlap,
} from "../model/history/event-history";
import type { RunRecord } from "../model/recovery";
import { isServerFailure } from "./findings";
import { applyMeasurements } from "./measured-service";
import { plannedStopCode } from "./platform";
import { maxAwaitedMs } from "./service";
import { hasChangedLeader } from "./statements/client-redirect";
import { listLeaderChanges } from "./timeline";
import { hasRecoveryTrait } from "./traits";

export type EndedInterval = Omit<EventActivePeriod, "told">;

/** A suspected outage that a change of leader proved to be one. */
export interface ConfirmedOutage extends EndedInterval {
  /** `failover`: a run, which needs proof that the leader is down. `takeover`: the cluster replaced it. */
  readonly by: "failover" | "takeover";
}

export interface StoppedInterval extends EndedInterval {
  readonly finding: Finding;
}

export interface Downtime {
  /** The level is critical during the confirmed outages. The stops have no level, and no findings of their own. */
  readonly episodes: EventActivePeriod[];
  readonly confirmed: readonly ConfirmedOutage[];
  readonly stops: readonly StoppedInterval[];
}

/** The other members notice the loss of a host up to this much later than Evenkeel. */
const peerDelayMs = 60_000;
/** A poll shows the effect of a step up to this much later. */
const pollDelayMs = 30_000;

export function reviewDowntime(history: Pick<EventHistory, "episodes">, runs: readonly RunRecord[]): Downtime {
  const confirmed = listConfirmedOutages(history, runs);
  const inferred = markCritical(markAwaitedLosses(history.episodes), confirmed);
  const withOutages = applyMeasurements(history.episodes, inferred, runs);
  const stopped = listStoppedIntervals(history);
  const unplanned = stopped.filter((one) => wasDownBefore(withOutages, one));
  const stops = stopped.filter((one) => !unplanned.includes(one));
  const isWithinStop = ({ told, fromMs, untilMs }: EventActivePeriod): boolean =>
    told.kind === "finding" && stops.some((stop) => fromMs >= stop.fromMs && untilMs <= stop.untilMs);
  const episodes = cutLevels(markCritical(withOutages, unplanned), stops).filter((one) => !isWithinStop(one));
  return { episodes, confirmed, stops };
}

/** Joins the intervals that overlap or are at most `gapMs` apart. */
export function uniteIntervals(intervals: readonly EndedInterval[], gapMs = 0): readonly EndedInterval[] {
  const united: EndedInterval[] = [];
  for (const { fromMs, untilMs, end } of intervals.toSorted((one, other) => one.fromMs - other.fromMs)) {
    const last = united.at(-1);
    if (last === undefined || fromMs > last.untilMs + gapMs) united.push({ fromMs, untilMs, end });
    else if (untilMs > last.untilMs || end === "lasts")
      united[united.length - 1] = { ...last, untilMs: Math.max(untilMs, last.untilMs), end };
  }
  return united;
}

function isCritical({ told }: EventActivePeriod): boolean {
  return told.kind === "level" && told.level === "critical";
}

/** If a cluster gives up on a server that has become unreadable, it was lost, and clients waited for it until then. */
function markAwaitedLosses(episodes: readonly EventActivePeriod[]): readonly EventActivePeriod[] {
  const waits = uniteIntervals(episodes.filter(({ told }) => told.kind === "level" && told.awaitsUnread));
  const lasting = waits.filter(({ fromMs, untilMs, end }) => end === "over" && untilMs - fromMs <= maxAwaitedMs);
  const losses = lasting.filter((wait) => episodes.some((one) => showsLossAfter(wait, one)));
  return episodes.map((one) => {
    const { told } = one;
    if (told.kind !== "level" || told.service !== "unknown" || !told.awaitsUnread) return one;
    return losses.some((loss) => intervalsOverlap(one, loss)) ? { ...one, told: { ...told, service: "part" } } : one;
  });
}

function showsLossAfter(wait: TimeInterval, { told, fromMs, untilMs, end }: EventActivePeriod): boolean {
  if (told.kind !== "finding" || !isServerFailure(told.finding)) return false;
  return fromMs >= wait.fromMs && fromMs <= wait.untilMs + pollDelayMs && (untilMs > wait.untilMs || end === "lasts");
}

function listConfirmedOutages(
  history: Pick<EventHistory, "episodes">,
  runs: readonly RunRecord[],
): readonly ConfirmedOutage[] {
  const { episodes } = history;
  const suspicions = episodes.filter(({ told }) => told.kind === "finding" && told.finding.mayBeCritical);
  // Without such a sign, it may be this computer that lost its connection.
  const peerSigns = episodes.filter(({ told }) =>
    told.kind === "level" ? told.level === "degraded" : told.kind === "finding" && told.finding.isCorroborated,
  );
  const failovers = runs.filter((run) => hasRecoveryTrait(run, "failover") && hasChangedLeader(run));
  const leaderChanges = listLeaderChanges(history).filter(({ unwatchedFromMs }) => unwatchedFromMs === undefined);
  return uniteIntervals(suspicions).flatMap((suspected): readonly ConfirmedOutage[] => {
    const covers = (atMs: number): boolean => atMs >= suspected.fromMs && atMs <= suspected.untilMs;
    const failover = failovers.find(({ approvedAt }) => covers(approvedAt));
    const change = leaderChanges.findLast(({ fromMs }) => covers(fromMs));
    const peerSign = peerSigns.find((one) => one.fromMs < suspected.untilMs && one.untilMs > suspected.fromMs);
    const provedMs = peerSign?.fromMs ?? failover?.approvedAt;
    const replacedMs = change?.fromMs ?? failover?.endedAt ?? undefined;
    if (provedMs === undefined || replacedMs === undefined) return [];
    const fromMs = Math.max(suspected.fromMs, provedMs - peerDelayMs);
    const untilMs = Math.min(suspected.untilMs, replacedMs);
    const by = failover === undefined ? "takeover" : "failover";
    return untilMs > fromMs ? [{ fromMs, untilMs, end: "over", by }] : [];
  });
}

function listStoppedIntervals({ episodes }: Pick<EventHistory, "episodes">): readonly StoppedInterval[] {
  return episodes.flatMap(({ told, ...interval }) =>
    told.kind === "finding" && told.finding.code === plannedStopCode ? [{ ...interval, finding: told.finding }] : [],
  );
}

/** Stopping a cluster that is down does not end its outage. */
function wasDownBefore(episodes: readonly EventActivePeriod[], { finding }: StoppedInterval): boolean {
  const approvedAt = Number(finding.facts["at"]);
  return episodes.some((one) => isCritical(one) && one.fromMs < approvedAt && one.untilMs >= approvedAt);
}

function markCritical(
  episodes: readonly EventActivePeriod[],
  intervals: readonly EndedInterval[],
): readonly EventActivePeriod[] {
  const critical = intervals.map(({ fromMs, untilMs, end }): EventActivePeriod => ({
    fromMs,
    untilMs,
    end,
    told: { kind: "level", level: "critical" },
  }));
  return [...cutLevels(episodes, intervals), ...critical].sort((one, other) => one.fromMs - other.fromMs);
}

function cutLevels(episodes: readonly EventActivePeriod[], holes: readonly EndedInterval[]): EventActivePeriod[] {
  const cut = (one: EventActivePeriod, hole: EndedInterval): readonly EventActivePeriod[] => {
    // A state that one poll saw has no length. At the end of a hole, it follows the hole only if that poll ended it.
    const follows = hole.end === "over" && one.fromMs >= hole.untilMs;
    const isInside = one.fromMs >= hole.fromMs && one.untilMs <= hole.untilMs && !follows;
    if (one.told.kind !== "level" || !intervalsOverlap(one, hole, isInside ? 0 : -1)) return [one];
    return [
      ...(one.fromMs < hole.fromMs ? [{ ...one, untilMs: hole.fromMs, end: "over" as const }] : []),
      ...(one.untilMs > hole.untilMs ? [{ ...one, fromMs: hole.untilMs }] : []),
    ];
  };
  return holes
    .reduce((rest, hole) => rest.flatMap((one) => cut(one, hole)), [...episodes])
    .sort((one, other) => one.fromMs - other.fromMs);
}
