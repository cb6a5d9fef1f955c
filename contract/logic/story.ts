import { worstFirst } from "./findings";
import type { Finding, Level } from "../model/health";
import { bySeverity } from "./level";
import type { Episode, Past, Stretch, Told } from "../model/past";
import type { RunRecord } from "../model/recovery";
import { isLeading } from "./topology-of";

/** A finding from its first beginning to its last end: what goes for a moment and comes back was never over. */
export interface Course extends Stretch {
  /** As it was at its worst. */
  readonly finding: Finding;
  readonly end: Episode["end"];
  /** How often it began. */
  readonly times: number;
}

export interface Takeover {
  readonly kind: "leads";
  readonly fromMs: number;
  readonly member: string;
  readonly role: string;
  /** Who led before, and for how long nobody did; null where that cannot be told, as with several at once. */
  readonly before: { readonly member: string; readonly gapMs: number } | null;
  /** Where nobody watched it happen: since when. It was at some time between this and `fromMs`. */
  readonly unwatchedFromMs?: number;
}

/** An explained line of a log. */
export type Logged = Extract<Told, { kind: "log" }> & { readonly fromMs: number };

/** Something that happened at a moment. */
export type Happening =
  | ({ readonly kind: "finding" } & Course)
  /** This member took the leading role over. */
  | Takeover
  | Logged
  | { readonly kind: "run"; readonly fromMs: number; readonly run: RunRecord };

const joinMs = 60_000;
/** A doubt that goes by itself is no event: one slow answer makes one. */
const doubtMs = 60_000;

/** Pure. Findings by their beginning, each with its whole course. */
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

/** Pure. What a person would tell of a time, in its order: what was found, who took over, what was done. What follows from something else is left to it. */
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

/** Pure. In the order in which they were written. */
export function loggedIn({ episodes }: Pick<Past, "episodes">): readonly Logged[] {
  return episodes
    .flatMap(({ told }) => (told.kind === "log" ? [{ ...told, fromMs: told.atMs }] : []))
    .sort((one, other) => one.fromMs - other.fromMs);
}

const repeatedMs = 10 * 60_000;

/** What all members write, again and again, is told where it began. */
function troublesLogged(past: Pick<Past, "episodes">): readonly Logged[] {
  const lastAt = new Map<string, number>();
  return loggedIn(past).filter(({ code, level, fromMs }) => {
    const isNew = fromMs - (lastAt.get(code) ?? -Infinity) > repeatedMs;
    lastAt.set(code, fromMs);
    return isNew && level !== "ok";
  });
}

/** Of findings that explain one another the first is told; thousands may have come and gone, of a few kinds. */
function toldOfThemselves(courses: readonly Course[]): ReadonlySet<string> {
  const kinds = new Map<string, Finding>();
  for (const { finding } of courses)
    if (finding.explainedBy === null || !kinds.has(finding.code)) kinds.set(finding.code, finding);
  return new Set(worstFirst([...kinds.values()]).flatMap((one) => (one.explainedBy === null ? [] : [one.code])));
}

/** Who lost the lead longer before than this was followed by somebody else. */
const longestGapMs = 60 * 60_000;
/** Two members may be read one after the other. */
const playMs = 15_000;

/** Of the last times in which each member led, the one that ended shortly before a moment; none where several did. */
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

/** Roles that were only not read for a while, as that of another shard's master: the next that was seen is the same. */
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

/** Pure. Who was seen in another role before, and leads from here on. */
export function takeovers({ episodes }: Pick<Past, "episodes">): readonly Takeover[] {
  const roles = new Map<string, Episode & { readonly role: string }>();
  /** Of those that nobody has followed yet. */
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

/** How much a happening weighs where there is no room for all. */
export function levelOfHappening(happening: Happening): Level {
  if (happening.kind === "finding") return happening.finding.level;
  if (happening.kind === "log") return happening.level;
  return happening.kind === "run" && happening.run.state !== "done" ? "unknown" : "ok";
}
