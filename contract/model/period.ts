import { z } from "zod";
import { chainUnder, worstFirst } from "../logic/findings";
import { findingSchema, levelSchema, type Level } from "./health";
import { episodeSchema, stretchSchema, type Episode, type Past, type Stretch } from "./past";
import { runRecordSchema, type RunRecord } from "./recovery";
import { coursesOf, takeovers } from "../logic/story";
import { handsOver } from "../logic/topology-of";

const endSchema = episodeSchema.shape.end;

/** A time in which a cluster was critical, with what it was and what was done. */
export const incidentSchema = stretchSchema.extend({
  end: endSchema,
  /** Without the moments between in which it was better. */
  criticalMs: z.number(),
  /** Null where nothing critical of its own was kept. */
  cause: findingSchema.nullable(),
  /** What followed from it. */
  consequences: z.array(findingSchema),
  takeovers: z.array(
    z.object({
      fromMs: z.number(),
      member: z.string(),
      role: z.string(),
      before: z.object({ member: z.string(), gapMs: z.number() }).nullable(),
      /** Nobody looked from then until `fromMs`: it happened at some time between. */
      unwatchedFromMs: z.number().optional(),
    }),
  ),
  runs: z.array(runRecordSchema),
});
export type Incident = z.infer<typeof incidentSchema>;

/** How a cluster was over a time, as far as anybody looked. */
export const periodSchema = stretchSchema.extend({
  watchedMs: z.number(),
  levelMs: z.record(levelSchema, z.number()),
  /** Of the degraded time, that in which it may have been critical: this could not be told. */
  fearedMs: z.number(),
  incidents: z.array(incidentSchema),
  /** Interruptions that planned work caused and ended, such as the write pause of a switchover. They are no incidents. */
  planned: z.array(incidentSchema).optional(),
  /** The level over time, for the timeline. */
  levels: z.array(stretchSchema.extend({ level: levelSchema })).optional(),
  /** Who took over and what was done outside of every incident, as in planned work. */
  between: incidentSchema.pick({ takeovers: true, runs: true }),
  /** What else was found for certain, and what may have been critical, by its beginning. */
  others: z.array(stretchSchema.extend({ finding: findingSchema, end: endSchema, times: z.number() })),
  /** Times in which nobody looked, but for moments. */
  unwatched: z.array(stretchSchema),
});
export type Period = z.infer<typeof periodSchema>;

/** Levels change for a moment between an outage and its end, as when a cluster is half back. */
const joinMs = 60_000;
const shortestGapMs = 5 * 60_000;
/** An automatic failover may be seen a moment after all is well. */
const afterwardsMs = 60_000;

/** Pure. The incidents of a time, one after the other. */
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

/** Pure. */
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
 * The run that made an outage a planned one: an operator approved it before the outage, it is known to interrupt service, it succeeded,
 * and the outage ended with it. A failover of a cluster that was already in trouble is not planned.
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

/** An incident keeps its true beginning, but what lay before the time is not counted for it. */
function cutTo({ fromMs, episodes }: Past, incident: Incident): Incident {
  const beforeMs = episodes
    .filter((one) => one.told.kind === "level" && one.told.level === "critical" && overlaps(one, incident))
    .reduce((sum, one) => sum + Math.max(0, Math.min(one.untilMs, fromMs) - one.fromMs), 0);
  return { ...incident, criticalMs: incident.criticalMs - beforeMs };
}

/** The degraded times in which a doubt may have hidden an outage; none overlaps another. */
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

/** Pure. The worst that a time had, whatever is so now; unknown where for most of it nobody looked, or nothing could be read. */
export function levelOfPeriod(period: Period): Level {
  const { incidents, levelMs, watchedMs } = period;
  if (incidents.length > 0) return "critical";
  if (levelMs.degraded > 0) return "degraded";
  if (isMostlyUnwatched(period) || levelMs.unknown >= watchedMs / 2) return "unknown";
  return levelMs.watch > 0 ? "watch" : "ok";
}

/** Pure. */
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
