import type { Level } from "../../contract/model/health";
import { levelOf } from "../../contract/logic/level";
import { isMostlyUnwatched, levelOfPeriod, type Incident, type Period } from "../../contract/model/period";
import type { Report } from "../../contract/model/report";
import type { Catalogue, Code } from "../../contract/i18n/message";
import { judgeBalance, judgeConsistency, type Verdict } from "../../contract/logic/verdicts";
import { orDash, wordsFor, type FrontWords } from "./front-words";
import { decisionsIn, risksIn, type ToDo } from "./outlook";

/** The plain-text content of a report's summary page. All human-readable formats are rendered from it. */
export interface Front {
  readonly period: string;
  readonly level: Level;
  readonly answer: string;
  /** Notes on availability, monitoring coverage and gaps in the data. */
  readonly notes: readonly string[];
  readonly incidents: readonly Row[];
  /** Leader changes and recoveries that took place outside incidents. */
  readonly between: readonly Pick<Row, "since" | "what">[];
  readonly others: readonly Row[];
  /** Changes since the last report. Null if there is no earlier report. */
  readonly changes: { readonly title: string; readonly lines: readonly string[] } | null;
  readonly now: string;
  readonly balance: Conclusion;
  readonly consistency: Conclusion;
  /** The impact of possible further failures. */
  readonly risks: readonly string[];
  readonly decisions: readonly ToDo[];
  /** States when and by whom the report was generated, and when the cluster was polled. */
  readonly made: string;
  /** Warnings that the current state may be stale or incomplete. */
  readonly caveats: readonly string[];
}

export interface Conclusion {
  readonly level: Level;
  readonly text: string;
}

export interface Row {
  readonly level: Level;
  readonly since: string;
  readonly lengthMs: number;
  readonly length: string;
  readonly what: string;
  /** Detail lines: consequences, leader changes and recoveries. */
  readonly more: readonly string[];
}

const mostFollowed = 3;
const mostMutes = 3;
const mostGaps = 5;

/** Builds the summary page of a report. */
export function frontOf(report: Report, catalogue: Catalogue): Front {
  const { period } = report;
  const words = wordsFor(report, catalogue);
  const { tell } = words;
  const found = period.others.map((one) => foundRow(words, one));
  // Unconfirmed findings are listed with the incidents, because they may have been outages.
  const happened = [
    ...period.incidents.map((one) => incidentRow(words, period, one)),
    ...(period.planned ?? []).map((one) => plannedRow(words, period, one)),
    ...found.filter(({ level }) => level === "unknown"),
  ];
  return {
    period: tell("report/period", { from: period.fromMs, until: period.untilMs }),
    level: levelOfPeriod(period),
    answer: answerOf(words, period),
    notes: [...figuresOf(words, period), ...gapsOf(words, report)],
    incidents: happened.toSorted((one, other) => one.since.localeCompare(other.since)),
    between: deedsIn(words, period.between),
    others: found.filter(({ level }) => level !== "unknown"),
    changes: report.changes === null ? null : changesIn(words, report.changes),
    now: tell("report/now-is", { level: `report/level.${report.levelNow}` }),
    balance: conclude(words, report, judgeBalance(report.assessment)),
    consistency: conclude(words, report, judgeConsistency(report.assessment)),
    risks: risksIn(words, report),
    decisions: decisionsIn(words, report),
    ...originOf(words, report),
  };
}

function conclude({ tell, said, finding }: FrontWords, { isStale, language }: Report, verdict: Verdict): Conclusion {
  if (isStale && verdict.level === "ok") return { level: "unknown", text: tell("report/verdict.stale") };
  const { headline, details } = verdict;
  const first = "level" in headline ? finding(headline) : said(headline) + (language === "en" ? "." : "。");
  return {
    level: isStale ? levelOf([verdict, { level: "unknown" }]) : verdict.level,
    text: [first, ...details.map(said)].join(" "),
  };
}

function answerOf({ tell, length }: FrontWords, period: Period): string {
  const { incidents, levelMs, fearedMs } = period;
  const level = levelOfPeriod(period);
  const criticalMs = sumCriticalMs(incidents);
  const feared = fearedMs > 0 ? [tell("report/answer.feared", { length: length(fearedMs) })] : [];
  const answers: Readonly<Record<Level, readonly string[]>> = {
    critical: [tell("report/answer.critical", { count: incidents.length, length: length(criticalMs) }), ...feared],
    degraded: [
      ...(fearedMs > 0 ? feared : [tell(isMostlyUnwatched(period) ? "report/answer.partly" : "report/answer.ok")]),
      tell("report/answer.degraded", { length: length(levelMs.degraded) }),
    ],
    watch: [tell("report/answer.ok"), tell("report/answer.watch", { length: length(levelMs.watch) })],
    unknown: [tell(unknownAnswer(period))],
    ok: [tell("report/answer.ok")],
  };
  const planned = period.planned ?? [];
  const paused = planned.length > 0 ? [tell("report/answer.planned", { length: length(sumCriticalMs(planned)) })] : [];
  return [...answers[level], ...paused].join(" ");
}

export function sumCriticalMs(outages: readonly Incident[]): number {
  return outages.reduce((sum, one) => sum + one.criticalMs, 0);
}

/** Describes the availability and the time to recovery. */
function figuresOf(words: FrontWords, period: Period): readonly string[] {
  const { incidents, levelMs, fearedMs, watchedMs, fromMs, untilMs } = period;
  if (watchedMs === 0) return [];
  const well = share(watchedMs - levelMs.critical - levelMs.unknown - fearedMs, watchedMs);
  return [
    words.tell("report/watched", { watched: share(watchedMs, untilMs - fromMs), well }),
    ...recoveryTime(words, incidents),
  ];
}

/** Describes the periods that were unmonitored, unknown or muted. */
function gapsOf({ tell, said, length }: FrontWords, { period, mutes, pastProblem }: Report): readonly string[] {
  const { levelMs, watchedMs, unwatched } = period;
  const atMost = (most: number, lines: readonly string[]): readonly string[] =>
    lines.length <= most ? lines : [...lines.slice(0, most), tell("report/more", { count: lines.length - most })];
  const gaps = (watchedMs === 0 ? [] : unwatched)
    .toSorted((one, other) => other.untilMs - other.fromMs - (one.untilMs - one.fromMs))
    .map((one) => tell("report/unwatched", { from: one.fromMs, until: one.untilMs }));
  const muted = mutes.map(({ fromMs, untilMs, operator, reason }) =>
    tell("report/muted", { from: fromMs, until: untilMs, operator, reason: orDash(reason) }),
  );
  return [
    ...(levelMs.unknown > 0 ? [tell("report/untold", { length: length(levelMs.unknown) })] : []),
    ...atMost(mostGaps, gaps),
    ...atMost(mostMutes, muted),
    ...(pastProblem === null ? [] : [said(pastProblem)]),
  ];
}

function originOf({ tell, at, length }: FrontWords, report: Report): Pick<Front, "made" | "caveats"> {
  const { assessment, coverage, generatedAt, isStale, operator } = report;
  const { observed, expected, notObserved } = coverage;
  return {
    made: tell("report/made", { when: at(generatedAt), operator, seen: at(assessment.takenAt), observed, expected }),
    caveats: [
      ...(isStale ? [tell("report/stale", { age: length(generatedAt - assessment.takenAt) })] : []),
      ...(notObserved.length === 0 ? [] : [tell("report/not-observed", { nodes: notObserved.join(", ") })]),
    ],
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

/** Describes the time to recovery, counting only incidents whose end was observed. */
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

/**
 * Returns an outage's start and duration. The duration is the time spent critical, as in the summary and the run
 * receipt, or the full length if the outage started before the period.
 */
function measureOutage(
  words: FrontWords,
  period: Period,
  outage: Incident,
): Pick<Row, "since" | "lengthMs" | "length"> {
  const lengthMs = outage.fromMs < period.fromMs ? outage.untilMs - outage.fromMs : outage.criticalMs;
  const length = ended(words, { fromMs: 0, untilMs: lengthMs, end: outage.end });
  return { since: words.at(outage.fromMs), lengthMs, length };
}

/** Builds the row for a planned outage. Its run and leader change are listed separately with the other operations. */
function plannedRow(words: FrontWords, period: Period, outage: Incident): Row {
  const run = outage.runs.findLast(({ approvedAt, state }) => approvedAt <= outage.fromMs && state === "done");
  const what = words.tell("report/planned-row", { act: run === undefined ? "" : words.act(run) });
  return { level: "watch", ...measureOutage(words, period, outage), what, more: [] };
}

function incidentRow(words: FrontWords, period: Period, incident: Incident): Row {
  const { tell, finding } = words;
  const { cause, consequences, runs } = incident;
  return {
    level: "critical",
    ...measureOutage(words, period, incident),
    what: cause === null ? tell("report/level.critical") : finding(cause),
    more: [
      ...[...new Set(consequences.map(finding))].slice(0, mostFollowed),
      ...deedsIn(words, incident).map(({ what }) => what),
      ...(runs.length === 0 ? [tell("report/nothing-done")] : []),
    ],
  };
}

function foundRow(words: FrontWords, one: Period["others"][number]): Row {
  return {
    level: one.finding.level,
    since: words.at(one.fromMs),
    lengthMs: one.untilMs - one.fromMs,
    length: ended(words, one),
    what: words.finding(one.finding),
    more: one.times > 1 ? [words.tell("report/times", { count: one.times })] : [],
  };
}

/** Formats an event's duration. The event is described as finished only if its end was observed. */
function ended({ tell, length }: FrontWords, one: Pick<Incident, "fromMs" | "untilMs" | "end">): string {
  const facts = { length: length(one.untilMs - one.fromMs) };
  if (one.end === "over") return tell("report/length.over", facts);
  return tell(one.end === "lasts" ? "report/length.lasts" : "report/length.unwatched", facts);
}

/** Formats a percentage, rounding down so that 99.996% is not shown as 100%. */
function share(part: number, whole: number): string {
  return `${Math.floor((Math.max(0, part) / Math.max(1, whole)) * 10_000) / 100} %`;
}
