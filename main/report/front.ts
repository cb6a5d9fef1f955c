import type { Level } from "../../contract/health";
import { isMostlyUnwatched, levelOfPeriod, type Incident, type Period } from "../../contract/period";
import type { Report } from "../../contract/report";
import { say } from "../../contract/say";
import type { Catalogue, Code } from "../../contract/sentence";
import { orDash, wordsFor, type FrontWords } from "./front-words";
import { decisionsIn, risksIn, type ToDo } from "./outlook";

/** What the first page says, in plain text: every format that people read is made of it. */
export interface Front {
  readonly period: string;
  readonly level: Level;
  readonly answer: string;
  /** How much was watched, and what keeps the answer from being whole. */
  readonly notes: readonly string[];
  readonly incidents: readonly Row[];
  /** Who took over and what people did outside of them. */
  readonly between: readonly Pick<Row, "since" | "what">[];
  readonly others: readonly Row[];
  /** What is other than in the last report; null where there was none. */
  readonly changes: { readonly title: string; readonly lines: readonly string[] } | null;
  readonly now: string;
  /** What may come next. */
  readonly risks: readonly string[];
  readonly decisions: readonly ToDo[];
}

export interface Row {
  readonly level: Level;
  readonly since: string;
  readonly length: string;
  readonly what: string;
  /** What followed, who took over, what people did. */
  readonly more: readonly string[];
}

const mostFollowed = 3;
const mostMutes = 3;
const mostGaps = 5;

/** Pure. */
export function frontOf(report: Report, catalogue: Catalogue): Front {
  const { period, pastProblem, language } = report;
  const words = wordsFor(report, catalogue);
  const { tell, at, length } = words;
  const { incidents, levelMs, watchedMs, fromMs, untilMs } = period;
  const level = levelOfPeriod(period);
  const criticalMs = incidents.reduce((sum, one) => sum + one.criticalMs, 0);
  const answers: Readonly<Record<Level, string>> = {
    critical: tell("report/answer.critical", { count: incidents.length, length: length(criticalMs) }),
    degraded: tell("report/answer.degraded", { length: length(levelMs.degraded) }),
    watch: tell("report/answer.watch", { length: length(levelMs.watch) }),
    unknown: tell(unknownAnswer(period)),
    ok: tell("report/answer.ok"),
  };
  const unwatched = period.unwatched
    .toSorted((one, other) => other.untilMs - other.fromMs - (one.untilMs - one.fromMs))
    .slice(0, mostGaps);
  return {
    period: tell("report/period", { from: fromMs, until: untilMs }),
    level,
    answer: answers[level],
    notes: [
      ...(watchedMs === 0
        ? []
        : [
            tell("report/watched", {
              watched: share(watchedMs, untilMs - fromMs),
              well: share(watchedMs - levelMs.critical - levelMs.unknown, watchedMs),
            }),
          ]),
      ...recoveryTime(words, incidents),
      ...(levelMs.unknown > 0 ? [tell("report/untold", { length: length(levelMs.unknown) })] : []),
      ...(watchedMs === 0
        ? []
        : unwatched.map((one) => tell("report/unwatched", { from: one.fromMs, until: one.untilMs }))),
      ...report.mutes.slice(0, mostMutes).map((one) =>
        tell("report/muted", {
          from: one.fromMs,
          until: one.untilMs,
          operator: one.operator,
          reason: orDash(one.reason),
        }),
      ),
      ...(pastProblem === null ? [] : [say(catalogue, language, pastProblem)]),
    ],
    incidents: incidents.map((one) => incidentRow(words, one)),
    between: deedsIn(words, period.between),
    others: period.others.map((one) => ({
      level: one.finding.level,
      since: at(one.fromMs),
      length: ended(words, one),
      what: words.finding(one.finding),
      more: one.times > 1 ? [tell("report/times", { count: one.times })] : [],
    })),
    changes: report.changes === null ? null : changesIn(words, report.changes),
    now: tell("report/now-is", { level: `report/level.${report.levelNow}` }),
    risks: risksIn(words, report),
    decisions: decisionsIn(words, report),
  };
}

function changesIn(
  { tell, said }: FrontWords,
  { sinceMs, joined, left, others }: NonNullable<Report["changes"]>,
): NonNullable<Front["changes"]> {
  const lines = [
    ...(joined.length === 0 ? [] : [tell("report/joined", { members: joined.join(", ") })]),
    ...(left.length === 0 ? [] : [tell("report/left", { members: left.join(", ") })]),
    ...others.map(said),
  ];
  return {
    title: tell("report/changes", { since: sinceMs }),
    lines: lines.length === 0 ? [tell("report/no-changes")] : lines,
  };
}

function unknownAnswer(period: Period): Code {
  if (period.watchedMs === 0) return "report/answer.unwatched";
  return isMostlyUnwatched(period) ? "report/answer.partly" : "report/answer.unknown";
}

/** How long it took until all was well, of the incidents whose end was seen. */
function recoveryTime({ tell, length }: FrontWords, incidents: readonly Incident[]): readonly string[] {
  const over = incidents.filter(({ end }) => end === "over").map(({ fromMs, untilMs }) => untilMs - fromMs);
  if (over.length === 0) return [];
  const mean = length(over.reduce((sum, one) => sum + one, 0) / over.length);
  const told =
    over.length === 1
      ? tell("report/recovery-time", { mean })
      : tell("report/recovery-times", { mean, most: length(Math.max(...over)) });
  const open = incidents.length - over.length;
  return [open === 0 ? told : `${told} ${tell("report/recovery-open", { count: open })}`];
}

function deedsIn(words: FrontWords, { takeovers, runs }: Period["between"]): Front["between"] {
  const { tell, at, act } = words;
  return [
    ...takeovers.map(({ fromMs, member, role, before, unwatchedFromMs }) => ({
      atMs: fromMs,
      text:
        unwatchedFromMs !== undefined
          ? tell("report/took-over-unwatched", { from: unwatchedFromMs, until: fromMs, member, role })
          : before === null
            ? tell("report/took-over", { when: fromMs, member, role })
            : tell("report/took-over-from", {
                ...{ when: fromMs, member, role, before: before.member },
                gap: words.length(before.gapMs),
              }),
    })),
    ...runs.map((run) => ({
      atMs: run.approvedAt,
      text: tell("report/did", {
        when: run.approvedAt,
        operator: run.operator,
        act: act(run),
        state: `report/run.${run.state}`,
        reason: orDash(run.reason),
      }),
    })),
  ]
    .sort((one, other) => one.atMs - other.atMs)
    .map(({ atMs, text }) => ({ since: at(atMs), what: text }));
}

function incidentRow(words: FrontWords, incident: Incident): Row {
  const { tell, at, finding } = words;
  const { cause, consequences, runs } = incident;
  return {
    level: "critical",
    since: at(incident.fromMs),
    length: ended(words, incident),
    what: cause === null ? tell("report/level.critical") : finding(cause),
    more: [
      ...[...new Set(consequences.map(finding))].slice(0, mostFollowed),
      ...deedsIn(words, incident).map(({ what }) => what),
      ...(runs.length === 0 ? [tell("report/nothing-done")] : []),
    ],
  };
}

/** What nobody saw end is not said to be over. */
function ended({ tell, length }: FrontWords, one: Pick<Incident, "fromMs" | "untilMs" | "end">): string {
  const facts = { length: length(one.untilMs - one.fromMs) };
  if (one.end === "over") return tell("report/length.over", facts);
  return tell(one.end === "lasts" ? "report/length.lasts" : "report/length.unwatched", facts);
}

/** Never rounded up: 99.996 % is not all of it. */
function share(part: number, whole: number): string {
  return `${Math.floor((Math.max(0, part) / Math.max(1, whole)) * 10_000) / 100} %`;
}
