// Finds out what became of the times in which the polls could not tell whether clients were served.
import {
  type EventActivePeriod,
  type EventHistory,
  type TimeInterval,
  intervalsOverlap,
} from "../../model/history/event-history";
import { hostUnreachableCode } from "../../model/host-codes";
import type { RunRecord } from "../../model/recovery";
import { isServerFailure } from "../findings";
import { isDowntime, maxAwaitedMs } from "../service";
import { hasChangedLeader } from "../statements/client-redirect";
import { listLeaderChanges } from "../timeline";
import { hasRecoveryTrait } from "../traits";
import { type EndedInterval, sharesTime, uniteIntervals } from "./intervals";
import type { Finding } from "../../model/health";

type Episodes = EventHistory["episodes"];

/** A suspected outage that a change of leader proved to be one. */
export interface ConfirmedOutage extends EndedInterval {
  /** `failover`: a run, which needs proof that the leader is down. `takeover`: the cluster replaced it. */
  readonly by: "failover" | "takeover";
}

/** The other members notice the loss of a host up to this much later than Evenkeel. */
const peerDelayMs = 60_000;
/** A poll shows the effect of a step up to this much later. */
const pollDelayMs = 30_000;
/** After Evenkeel has started, its connections and readings are complete within this time. */
const startUpMs = 30_000;

function isSuspicion({ told }: EventActivePeriod): boolean {
  return told.kind === "finding" && told.finding.mayBeCritical === true;
}

/** Lists the suspected outages that are probably real. Without one of these signs, this computer lost its connection. */
export function listProbableOutages(episodes: Episodes): readonly EndedInterval[] {
  const degraded = episodes.filter(({ told }) => told.kind === "level" && told.level === "degraded");
  const leaderChanges = listLeaderChanges({ episodes });
  const isProbable = (suspicion: EventActivePeriod): boolean => {
    if (suspicion.told.kind === "finding" && suspicion.told.finding.isCorroborated) return true;
    if (leaderChanges.some(({ fromMs }) => intervalsOverlap(suspicion, { fromMs, untilMs: fromMs }))) return true;
    return !endedDuringStartUp(suspicion) && degraded.some((level) => sharesTime(level, suspicion));
  };
  return uniteIntervals(episodes.filter(isSuspicion).filter(isProbable));
}

/** Lists the times from a leader's becoming unreadable to its replacement. Its peers may go on naming it until then. */
export function listTimesWithoutLeader(episodes: Episodes): readonly EndedInterval[] {
  const isUnread = (member: string, during: EndedInterval): boolean =>
    episodes.every((one) => one.told.kind !== "role" || one.told.member !== member || !sharesTime(one, during));
  return listLeaderChanges({ episodes }).flatMap(({ fromMs, before, unwatchedFromMs }) => {
    if (before === null || before.gapMs === 0 || before.gapMs > maxAwaitedMs || unwatchedFromMs !== undefined)
      return [];
    const gap: EndedInterval = { fromMs: fromMs - before.gapMs, untilMs: fromMs, end: "over" };
    return isUnread(before.member, gap) ? gap : [];
  });
}

/** No poll precedes the first one of a monitoring period, which may have read only some of the hosts. */
function endedDuringStartUp({ told, fromMs, untilMs, end }: EventActivePeriod): boolean {
  const isOfFirstPoll = told.kind === "finding" && told.previousPollMs === undefined;
  return isOfFirstPoll && end === "over" && untilMs - fromMs <= startUpMs;
}

export function listConfirmedOutages(episodes: Episodes, runs: readonly RunRecord[]): readonly ConfirmedOutage[] {
  // Without such a sign, it may be this computer that lost its connection.
  const peerSigns = episodes.filter(({ told }) =>
    told.kind === "level" ? told.level === "degraded" : told.kind === "finding" && told.finding.isCorroborated,
  );
  const failovers = runs.filter((run) => hasRecoveryTrait(run, "failover") && hasChangedLeader(run));
  const leaderChanges = listLeaderChanges({ episodes }).filter(({ unwatchedFromMs }) => unwatchedFromMs === undefined);
  return uniteIntervals(episodes.filter(isSuspicion)).flatMap((suspected): readonly ConfirmedOutage[] => {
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

/** If a cluster gives up on a server that has become unreadable, it was lost, and clients waited for it until then. */
export function listWaitsForLostServers(episodes: Episodes): readonly EndedInterval[] {
  return uniteIntervals(episodes.filter(({ told }) => told.kind === "level" && told.awaitsUnread))
    .filter(({ fromMs, untilMs, end }) => end === "over" && untilMs - fromMs <= maxAwaitedMs)
    .filter((wait) => episodes.some((one) => showsLossAfter(wait, one)));
}

function showsLossAfter(wait: TimeInterval, { told, fromMs, untilMs, end }: EventActivePeriod): boolean {
  if (told.kind !== "finding" || !isServerFailure(told.finding)) return false;
  return fromMs >= wait.fromMs && fromMs <= wait.untilMs + pollDelayMs && (untilMs > wait.untilMs || end === "lasts");
}

/**
 * A server that hangs or is starting cannot be read, so the polls confirm only the middle of its outage. The doubt before
 * and after belongs to that outage, unless it was only this computer that could not reach a host.
 */
export function listDoubtsAroundOutages(episodes: Episodes): readonly EndedInterval[] {
  const states = episodes.flatMap(({ told, ...interval }) =>
    told.kind === "level" ? { ...interval, service: told.service ?? "all" } : [],
  );
  const outages = states.filter(isDowntime);
  const hasFinding = (doubt: EndedInterval, matches: (finding: Finding) => boolean): boolean =>
    episodes.some((one) => one.told.kind === "finding" && matches(one.told.finding) && sharesTime(one, doubt));
  const wasCutOff = (doubt: EndedInterval): boolean =>
    hasFinding(doubt, ({ code }) => code === hostUnreachableCode) &&
    !hasFinding(doubt, ({ isCorroborated }) => isCorroborated === true);
  return uniteIntervals(states.filter(({ service }) => service === "unknown"))
    .filter(({ fromMs, untilMs, end }) => end === "over" && untilMs - fromMs <= maxAwaitedMs)
    .filter((doubt) => outages.some((outage) => intervalsOverlap(outage, doubt)) && !wasCutOff(doubt));
}
