import { z } from "zod";
import { chainUnder, worstFirst } from "../logic/findings";
import { findingSchema, levelSchema, type Level } from "./health";
import { episodeSchema, stretchSchema, type Episode, type Past, type Stretch } from "./past";
import { runRecordSchema, type RunRecord } from "./recovery";
import { coursesOf, takeovers } from "../logic/story";
import { handsOver } from "../logic/topology-of";

const endSchema = episodeSchema.shape.end;

/** An interval in which a cluster was critical, with its cause and the recoveries that ran. */
export const incidentSchema = stretchSchema.extend({
  end: endSchema,
  /** The time spent at the critical level, excluding brief improvements during the incident. */
  criticalMs: z.number(),
  /** The root finding; null if no critical root finding was recorded. */
  cause: findingSchema.nullable(),
  /** The findings that resulted from the cause. */
  consequences: z.array(findingSchema),
  takeovers: z.array(
    z.object({
      fromMs: z.number(),
      member: z.string(),
      role: z.string(),
      before: z.object({ member: z.string(), gapMs: z.number() }).nullable(),
      /** The cluster was not monitored from this time until `fromMs`, so the takeover happened somewhere in between. */
      unwatchedFromMs: z.number().optional(),
    }),
  ),
  runs: z.array(runRecordSchema),
});
export type Incident = z.infer<typeof incidentSchema>;

/** A summary of a cluster's health over a period, as far as it was monitored. */
export const periodSchema = stretchSchema.extend({
  watchedMs: z.number(),
  levelMs: z.record(levelSchema, z.number()),
  /**
   * The part of the degraded time in which the cluster may have been critical, although this could not be confirmed.
   */
  fearedMs: z.number(),
  incidents: z.array(incidentSchema),
  /**
   * Interruptions caused and ended by planned work, such as the write pause of a switchover. They do not count as
   * incidents.
   */
  planned: z.array(incidentSchema).optional(),
  /** The level over time, for the timeline. */
  levels: z.array(stretchSchema.extend({ level: levelSchema })).optional(),
  /** Takeovers and recovery runs outside any incident, such as planned work. */
  between: incidentSchema.pick({ takeovers: true, runs: true }),
  /** Other confirmed findings, and unconfirmed ones that may have been critical, sorted by start time. */
  others: z.array(stretchSchema.extend({ finding: findingSchema, end: endSchema, times: z.number() })),
  /** Intervals in which the cluster was not monitored, ignoring short gaps. */
  unwatched: z.array(stretchSchema),
});
export type Period = z.infer<typeof periodSchema>;

/**
 * Critical intervals this close together form one incident, because the level can fluctuate while a cluster recovers.
 */
const joinMs = 60_000;
const shortestGapMs = 5 * 60_000;
/** An automatic failover may be detected shortly after the cluster is healthy again. */
const afterwardsMs = 60_000;

/** Returns the incidents in an event history in chronological order. */
export function incidentsOf(past: Pick<Past, "episodes">, runs: readonly RunRecord[]): Incident[] {
  const spells: (Stretch & { readonly end: Episode["end"]; readonly criticalMs: number })[] = [];
  for (const { told, fromMs, untilMs, end } of past.episodes) {
    if (told.kind !== "level" || told.level !== "critical") continue;
    const last = spells.at(-1);
    const criticalMs = untilMs - fromMs;
    if (last === undefined || fromMs - last.untilMs > joinMs) spells.push({ fromMs, untilMs, end, criticalMs });
    else spells[spells.length - 1] = { ...last, untilMs, end, criticalMs: last.criticalMs + criticalMs };
  }
  const courses = coursesOf(past);
  const leads = takeovers(past);
  return spells.map((spell) => {
    const findings = courses.filter((one) => overlaps(one, spell)).map(({ finding }) => finding);
    const cause = worstFirst(findings).find(({ level }) => level === "critical") ?? null;
    return {
      ...spell,
      cause,
      consequences: cause === null ? [] : chainUnder(cause, findings).filter(({ level }) => level !== "unknown"),
      takeovers: leads.filter(({ fromMs }) => belongsTo(spell, fromMs)).map(({ kind: _kind, ...one }) => one),
      runs: runs.filter((run) => belongsTo(spell, run.approvedAt) || wasRunningAt(run, spell.fromMs)),
    };
  });
}

/** Summarizes an event history: the time spent at each level, the incidents and the monitoring gaps. */
export function periodOf(past: Past, runs: readonly RunRecord[]): Period {
  const within = (one: Stretch): number =>
    Math.max(0, Math.min(one.untilMs, past.untilMs) - Math.max(one.fromMs, past.fromMs));
  const levelMs: Record<Level, number> = { ok: 0, watch: 0, degraded: 0, critical: 0, unknown: 0 };
  for (const one of past.episodes) if (one.told.kind === "level") levelMs[one.told.level] += within(one);
  const outages = incidentsOf(past, runs).map((one) => cutTo(past, one));
  const planned = outages.filter((one) => findPlannedRun(past, one) !== undefined);
  const incidents = outages.filter((one) => !planned.includes(one));
  const feared = fearedIn(past);
  const causes = new Set(outages.map(({ cause }) => cause));
  const isBetween = (atMs: number): boolean =>
    atMs >= past.fromMs && atMs <= past.untilMs && !incidents.some((one) => belongsTo(one, atMs));
  return {
    fromMs: past.fromMs,
    untilMs: past.untilMs,
    watchedMs: past.watched.reduce((sum, one) => sum + within(one), 0),
    levelMs,
    fearedMs: feared.reduce((sum, one) => sum + within(one), 0),
    incidents,
    planned,
    levels: past.episodes.flatMap(({ told, fromMs, untilMs }) =>
      told.kind === "level" ? [{ fromMs, untilMs, level: told.level }] : [],
    ),
    between: {
      takeovers: takeovers(past)
        .filter(({ fromMs }) => isBetween(fromMs))
        .map(({ kind: _kind, ...one }) => one),
      runs: runs.filter((run) => isBetween(run.approvedAt) && !incidents.some((one) => one.runs.includes(run))),
    },
    others: coursesOf(past)
      .filter(({ finding }) => finding.explainedBy === null && !causes.has(finding))
      .filter(
        (one) =>
          one.finding.level !== "unknown" || (one.finding.mayBeCritical && feared.some((at) => overlaps(one, at))),
      ),
    unwatched: gapsIn(past),
  };
}

/** Polls notice the start and the end of an interruption some seconds after the run caused them. */
const pollDelayMs = 30_000;

/** A run that is in doubt or was abandoned may end days later, and explains no outage in between. */
const maxRunMs = 6 * 3_600_000;

export function wasRunningAt(
  { approvedAt, endedAt }: Pick<RunRecord, "approvedAt" | "endedAt">,
  atMs: number,
): boolean {
  return approvedAt <= atMs && atMs <= Math.min(endedAt ?? Infinity, approvedAt + maxRunMs);
}

/**
 * Finds the run that makes an outage a planned one: an operator approved it before the outage, it is known to interrupt
 * service, it succeeded, and the outage ended with it. A failover of a cluster that was already unhealthy does not
 * count.
 */
export function findPlannedRun({ episodes }: Pick<Past, "episodes">, outage: Incident): RunRecord | undefined {
  return outage.runs.find(({ action, state, isAutomatic, approvedAt, endedAt }) => {
    if (state !== "done" || isAutomatic === true || endedAt === null || approvedAt > outage.fromMs) return false;
    if (outage.end !== "over" || outage.untilMs > endedAt + pollDelayMs) return false;
    if (/\/switchover$|^(?:postgresql|patroni)\/rolling-restart$/.test(action)) return true;
    const before = episodes.findLast(({ told, fromMs }) => told.kind === "level" && fromMs <= approvedAt)?.told;
    const wasHealthy = before?.kind === "level" && (before.level === "ok" || before.level === "watch");
    return (
      wasHealthy && (handsOver(action) || /^(?:postgresql|patroni)\/restart-server$|\/move-leadership$/.test(action))
    );
  });
}

/** Subtracts the critical time that lies before the period. The incident keeps its real start time. */
function cutTo({ fromMs, episodes }: Past, incident: Incident): Incident {
  const beforeMs = episodes
    .filter((one) => one.told.kind === "level" && one.told.level === "critical" && overlaps(one, incident))
    .reduce((sum, one) => sum + Math.max(0, Math.min(one.untilMs, fromMs) - one.fromMs), 0);
  return { ...incident, criticalMs: incident.criticalMs - beforeMs };
}

/** Returns the non-overlapping degraded intervals in which an unconfirmed finding may have hidden an outage. */
function fearedIn({ episodes }: Past): readonly Stretch[] {
  const doubts = episodes.filter(({ told }) => told.kind === "finding" && told.finding.mayBeCritical);
  const feared: Stretch[] = [];
  for (const level of episodes.filter(({ told }) => told.kind === "level" && told.level === "degraded"))
    for (const doubt of doubts) {
      const fromMs = Math.max(level.fromMs, doubt.fromMs, feared.at(-1)?.untilMs ?? -Infinity);
      const untilMs = Math.min(level.untilMs, doubt.untilMs);
      if (untilMs > fromMs) feared.push({ fromMs, untilMs });
    }
  return feared;
}

/**
 * Returns the worst level during a period, regardless of the current level. Without a confirmed problem, returns
 * unknown if the cluster was unmonitored or unreadable for most of the period.
 */
export function levelOfPeriod(period: Period): Level {
  const { incidents, levelMs, watchedMs } = period;
  if (incidents.length > 0) return "critical";
  if (levelMs.degraded > 0) return "degraded";
  if (isMostlyUnwatched(period) || levelMs.unknown >= watchedMs / 2) return "unknown";
  return levelMs.watch > 0 ? "watch" : "ok";
}

export function isMostlyUnwatched({ fromMs, untilMs, watchedMs }: Period): boolean {
  return watchedMs === 0 || watchedMs < (untilMs - fromMs) / 2;
}

function belongsTo(incident: Stretch, atMs: number): boolean {
  return atMs >= incident.fromMs && atMs <= incident.untilMs + afterwardsMs;
}

function overlaps(one: Stretch, other: Stretch): boolean {
  return one.fromMs <= other.untilMs && one.untilMs >= other.fromMs;
}

function gapsIn({ fromMs, untilMs, watched }: Past): Stretch[] {
  const gaps: Stretch[] = [];
  let seenMs = fromMs;
  for (const one of [...watched, { fromMs: untilMs, untilMs }]) {
    if (one.fromMs - seenMs >= shortestGapMs) gaps.push({ fromMs: seenMs, untilMs: Math.min(one.fromMs, untilMs) });
    seenMs = Math.max(seenMs, one.untilMs);
  }
  return gaps;
}
