import { worstFirst } from "./findings";
import type { Finding, Level } from "../model/health";
import { bySeverity } from "./level";
import type { Episode, Past, Stretch, Told } from "../model/past";
import type { RunRecord } from "../model/recovery";
import { isLeading } from "./topology-of";

/** A finding from its first occurrence to its last. If it clears briefly and returns, it still counts as one span. */
export interface Course extends Stretch {
  /** The finding at its most severe level. */
  readonly finding: Finding;
  readonly end: Episode["end"];
  /** How many times the finding was raised during the span. */
  readonly times: number;
}

export interface Takeover {
  readonly kind: "leads";
  readonly fromMs: number;
  readonly member: string;
  readonly role: string;
  /**
   * The previous leader and the time without a leader. Null if this cannot be determined, for example if several
   * leaders stopped at once.
   */
  readonly before: { readonly member: string; readonly gapMs: number } | null;
  /**
   * If the takeover was not observed, the time at which monitoring stopped. The takeover happened between this time and
   * `fromMs`.
   */
  readonly unwatchedFromMs?: number;
}

/** A log line that matches a known pattern. */
export type Logged = Extract<Told, { kind: "log" }> & { readonly fromMs: number };

/** An event on a cluster's timeline. */
export type Happening =
  | ({ readonly kind: "finding" } & Course)
  /** A member took over the leader role. */
  | Takeover
  | Logged
  | { readonly kind: "run"; readonly fromMs: number; readonly run: RunRecord };

const joinMs = 60_000;
/** Unconfirmed findings shorter than this are left off the timeline, because a single slow response can cause one. */
const doubtMs = 60_000;

/** Merges the episodes of each finding into spans, sorted by start time. */
export function coursesOf({ episodes }: Pick<Past, "episodes">): readonly Course[] {
  const courses = new Map<string, Course[]>();
  for (const { told, ...episode } of episodes) {
    if (told.kind !== "finding") continue;
    const { finding } = told;
    const key = `${finding.code} ${JSON.stringify(finding.subject)}`;
    const own = courses.get(key) ?? [];
    courses.set(key, own);
    const last = own.at(-1);
    if (last === undefined || episode.fromMs - last.untilMs > joinMs) own.push({ ...episode, finding, times: 1 });
    else own[own.length - 1] = joined(last, { ...episode, finding, times: episode.fromMs > last.untilMs ? 1 : 0 });
  }
  return [...courses.values()].flat().sort((one, other) => one.fromMs - other.fromMs);
}

function joined(one: Course, next: Course): Course {
  const isWorse = bySeverity(next.finding.level, one.finding.level) < 0;
  return {
    fromMs: one.fromMs,
    untilMs: Math.max(one.untilMs, next.untilMs),
    end: next.end,
    finding: isWorse ? next.finding : one.finding,
    times: one.times + next.times,
  };
}

/**
 * Builds the chronological timeline of findings, takeovers, recovery runs and logged problems. Findings that another
 * finding explains are omitted.
 */
export function happeningsOf(past: Pick<Past, "episodes">, runs: readonly RunRecord[]): readonly Happening[] {
  const courses = coursesOf(past);
  const toldApart = toldOfThemselves(courses);
  const found = courses
    .filter(({ finding }) => finding.explainedBy === null || toldApart.has(finding.code))
    .filter(({ finding, fromMs, untilMs }) => finding.level !== "unknown" || untilMs - fromMs >= doubtMs)
    .map((course): Happening => ({ kind: "finding", ...course }));
  const done = runs.map((run): Happening => ({ kind: "run", fromMs: run.approvedAt, run }));
  return [...found, ...takeovers(past), ...done, ...troublesLogged(past)].sort(
    (one, other) => one.fromMs - other.fromMs,
  );
}

/** Returns the stored log lines in the order in which they were written. */
export function loggedIn({ episodes }: Pick<Past, "episodes">): readonly Logged[] {
  return episodes
    .flatMap(({ told }) => (told.kind === "log" ? [{ ...told, fromMs: told.atMs }] : []))
    .sort((one, other) => one.fromMs - other.fromMs);
}

const repeatedMs = 10 * 60_000;

/** Returns logged problems. A line that keeps repeating, on any member, is reported only at its first occurrence. */
function troublesLogged(past: Pick<Past, "episodes">): readonly Logged[] {
  const lastAt = new Map<string, number>();
  return loggedIn(past).filter(({ code, level, fromMs }) => {
    const isNew = fromMs - (lastAt.get(code) ?? -Infinity) > repeatedMs;
    lastAt.set(code, fromMs);
    return isNew && level !== "ok";
  });
}

/**
 * Returns the codes of findings that must be shown although another finding explains them, as in a cycle. Only one
 * finding per code is examined, because there may be thousands.
 */
function toldOfThemselves(courses: readonly Course[]): ReadonlySet<string> {
  const kinds = new Map<string, Finding>();
  for (const { finding } of courses)
    if (finding.explainedBy === null || !kinds.has(finding.code)) kinds.set(finding.code, finding);
  return new Set(worstFirst([...kinds.values()]).flatMap((one) => (one.explainedBy === null ? [] : [one.code])));
}

/** A leader that lost its role longer ago than this is not considered the direct predecessor. */
const longestGapMs = 60 * 60_000;
/** Allows for two members being read at slightly different times. */
const playMs = 15_000;

/** Finds the member whose leadership ended shortly before `atMs`. Returns null if there is none or more than one. */
function ledBefore(
  leads: ReadonlyMap<string, Episode>,
  atMs: number,
  resumed: ReadonlySet<Episode>,
): Takeover["before"] {
  const ended = [...leads].filter(
    ([, { end, untilMs }]) => end === "over" && untilMs <= atMs + playMs && untilMs > atMs - longestGapMs,
  );
  const [only, ...others] = ended.length > 1 ? ended.filter(([, one]) => !resumed.has(one)) : ended;
  if (only === undefined || others.length > 0) return null;
  return { member: only[0], gapMs: Math.max(0, atMs - only[1].untilMs) };
}

/**
 * Finds role episodes that ended only because the member could not be read for a while: its next observed role is the
 * same.
 */
function resumedIn(episodes: readonly Episode[]): ReadonlySet<Episode> {
  const last = new Map<string, { readonly episode: Episode; readonly role: string }>();
  const resumed = new Set<Episode>();
  for (const episode of episodes) {
    if (episode.told.kind !== "role") continue;
    const { member, role } = episode.told;
    const before = last.get(member);
    if (before?.role === role) resumed.add(before.episode);
    last.set(member, { episode, role });
  }
  return resumed;
}

/** Lists the times at which a member changed from another role to a leader role. */
export function takeovers({ episodes }: Pick<Past, "episodes">): readonly Takeover[] {
  const roles = new Map<string, Episode & { readonly role: string }>();
  /** The last leadership episode of each member that has no successor yet. */
  const leads = new Map<string, Episode>();
  const resumed = resumedIn(episodes);
  return episodes.flatMap((episode): readonly Takeover[] => {
    const { fromMs, told } = episode;
    if (told.kind !== "role") return [];
    const { member, role } = told;
    const earlier = roles.get(member);
    roles.set(member, { ...episode, role });
    if (!isLeading(role)) return [];
    leads.delete(member);
    const before = ledBefore(leads, fromMs, resumed);
    leads.set(member, episode);
    if (earlier === undefined || isLeading(earlier.role)) return [];
    if (before !== null) leads.delete(before.member);
    return [
      {
        kind: "leads",
        fromMs,
        member,
        role,
        before,
        ...(earlier.end === "unwatched" && { unwatchedFromMs: earlier.untilMs }),
      },
    ];
  });
}

/** Returns the level used to prioritize an event when not all events can be shown. */
export function levelOfHappening(happening: Happening): Level {
  if (happening.kind === "finding") return happening.finding.level;
  if (happening.kind === "log") return happening.level;
  return happening.kind === "run" && happening.run.state !== "done" ? "unknown" : "ok";
}
