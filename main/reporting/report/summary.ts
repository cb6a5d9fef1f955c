import type { HealthLevel } from "../../../contract/model/health";
import { formatShare, getCurrentStateCode } from "./first-page/cluster-page";
import { getRunStateKey, listRunNotes } from "../../../contract/logic/run-caveat";
import { getMostSevereLevel } from "../../../contract/logic/level";
import { joinClauses, nameOutage } from "../../../contract/logic/statements/incident";
import type { Report } from "../../../contract/model/history/report";
import type { Catalogue } from "../../../contract/i18n/message";
import { evaluateBalance, evaluateConsistency, type HealthLevelWithHeadline } from "../../../contract/logic/verdicts";
import { createReportFormatter, type ReportFormatter } from "./formatter";
import { listServerLossRisks } from "./risks";
import { measureAvailablePercent } from "./scheduled/availability";
import { isPartialOutage, getIncidentLengthMs } from "../../../contract/logic/history/incidents";
import type { Incident, PeriodSummary } from "../../../contract/model/history/period";
import { getStoppedMs } from "../../../contract/logic/history/period";
import { sumLengthsMs, sumOverlapMs } from "../../../contract/logic/history/intervals";
import { isDowntime } from "../../../contract/logic/service";

/** The details that follow a report's first page, as plain text for HTML, Markdown and CSV. */
export interface ReportSummary {
  readonly period: string;
  /** Notes on availability, monitoring coverage and gaps in the data. */
  readonly notes: readonly string[];
  readonly incidents: readonly ReportEventRow[];
  /** Leader changes and recoveries that took place outside incidents. */
  readonly between: readonly Pick<ReportEventRow, "since" | "what">[];
  readonly others: readonly ReportEventRow[];
  /** Changes since the last report. Null if there is no earlier report. */
  readonly changes: { readonly title: string; readonly lines: readonly string[] } | null;
  readonly now: string;
  readonly balance: ReportConclusion;
  readonly consistency: ReportConclusion;
  /** One line per risk, describing what would happen if another server failed. */
  readonly risks: readonly string[];
  /**
   * The origin of the report, such as "Generated 10:05 by alice. The cluster was polled 10:04; 3 of 3
   * hosts responded."
   */
  readonly made: string;
  /** Warnings that the cluster state shown in the report may be stale or incomplete. */
  readonly caveats: readonly string[];
}

export interface ReportConclusion {
  readonly level: HealthLevel;
  readonly text: string;
}

export interface ReportEventRow {
  readonly level: HealthLevel;
  readonly fromMs: number;
  readonly since: string;
  readonly lengthMs: number;
  readonly length: string;
  readonly what: string;
  /** Extra lines shown under the event, listing the problems it caused, leader changes and recoveries. */
  readonly more: readonly string[];
}

const maxConsequences = 3;
const maxEpisodes = 3;
const maxMutes = 3;
const maxGaps = 5;

export function buildReportSummary(report: Report, catalogue: Catalogue): ReportSummary {
  const { period } = report;
  const formatter = createReportFormatter(report, catalogue);
  const { translate } = formatter;
  const found = period.others.filter((one) => one.isRunEffect !== true).map((one) => buildFindingRow(formatter, one));
  // The incident table also lists suspected problems that could not be confirmed (level `unknown`), because they may
  // have been outages.
  const incidentRows = [
    ...period.incidents.map((one) => buildIncidentRow(formatter, period, one)),
    ...period.planned.map((one) => buildPlannedRow(formatter, period, one)),
    ...listStopRows(formatter, period),
    ...found.filter(({ level }) => level === "unknown"),
  ];
  return {
    period: translate(report.timeZone === undefined ? "report/period" : "report/period-in-zone", {
      from: period.fromMs,
      until: period.untilMs,
      zone: report.timeZone ?? "",
    }),
    notes: [...describeAvailability(formatter, period), ...describeCoverageGaps(formatter, report)],
    incidents: incidentRows.toSorted((one, other) => one.fromMs - other.fromMs),
    between: listOperations(formatter, period.between),
    others: found.filter(({ level }) => level !== "unknown"),
    changes: report.changes === null ? null : describeChanges(formatter, report.changes),
    now: translate("report/now-is", { level: getCurrentStateCode(report) }),
    balance: buildConclusion(formatter, report, evaluateBalance(report.assessment)),
    consistency: buildConclusion(formatter, report, evaluateConsistency(report.assessment)),
    risks: listServerLossRisks(formatter, report),
    ...describeReportOrigin(formatter, report),
  };
}

function buildConclusion(
  { translate, translateMessage, finding }: ReportFormatter,
  { isStale, language }: Report,
  verdict: HealthLevelWithHeadline,
): ReportConclusion {
  if (isStale && verdict.level === "ok") return { level: "unknown", text: translate("report/verdict.stale") };
  const { headline, details } = verdict;
  const first = "level" in headline ? finding(headline) : translateMessage(headline) + (language === "en" ? "." : "。");
  return {
    level: isStale ? getMostSevereLevel([verdict, { level: "unknown" }]) : verdict.level,
    text: [first, ...details.map(translateMessage)].join(" "),
  };
}

/** Returns the report lines that state monitoring coverage, availability as a percentage, and time to recovery. */
function describeAvailability(formatter: ReportFormatter, period: PeriodSummary): readonly string[] {
  const { incidents, watchedMs, fromMs, untilMs } = period;
  if (watchedMs === 0) return [];
  const watched = formatShare(Math.max(0, watchedMs - period.blindMs), untilMs - fromMs);
  const dueMs = watchedMs - getStoppedMs(period);
  if (dueMs <= 0) return [formatter.translate("report/watched.all-stopped", { watched })];
  const percent = measureAvailablePercent(period);
  if (percent === null) return [];
  const well = `${percent}%`;
  return [
    formatter.translate(dueMs < watchedMs ? "report/watched.with-stops" : "report/watched", { watched, well }),
    describeBasis(formatter, period),
    ...describeRecoveryTime(formatter, incidents),
  ];
}

function describeBasis({ translate }: ReportFormatter, { measuredMs, watchedMs }: PeriodSummary): string {
  if (measuredMs === 0) return translate("report/basis.inferred");
  return translate("report/basis.measured", { share: formatShare(Math.min(measuredMs, watchedMs), watchedMs) });
}

/** Describes the times when the cluster was not monitored, its health was unknown, or its notifications were muted. */
function describeCoverageGaps(
  { translate, translateMessage, length, sentence }: ReportFormatter,
  { period, mutes, pastProblem }: Report,
): readonly string[] {
  const { blindMs, watchedMs, unwatched } = period;
  const truncateLines = (maxLines: number, lines: readonly string[]): readonly string[] =>
    lines.length <= maxLines
      ? lines
      : [...lines.slice(0, maxLines), translate("report/more", { count: lines.length - maxLines })];
  const gaps = (watchedMs === 0 ? [] : unwatched)
    .toSorted((one, other) => other.untilMs - other.fromMs - (one.untilMs - one.fromMs))
    .map((one) => translate("report/unwatched", { from: one.fromMs, until: one.untilMs }));
  const muted = mutes.map(({ fromMs, untilMs, operator, reason }) =>
    translate(reason === "" ? "report/muted.no-reason" : "report/muted", {
      from: fromMs,
      until: untilMs,
      operator,
      reason: sentence(reason),
    }),
  );
  return [
    ...(blindMs > 0 ? [translate("report/untold", { length: length(blindMs) })] : []),
    ...truncateLines(maxGaps, gaps),
    ...truncateLines(maxMutes, muted),
    ...(pastProblem === null ? [] : [translateMessage(pastProblem)]),
  ];
}

function describeReportOrigin(
  { translate, at, length }: ReportFormatter,
  report: Report,
): Pick<ReportSummary, "made" | "caveats"> {
  const { assessment, coverage, generatedAt, isStale, operator } = report;
  const { observed, expected, notObserved } = coverage;
  return {
    made: translate("report/made", {
      when: at(generatedAt),
      operator,
      seen: at(assessment.takenAt),
      observed,
      expected,
    }),
    caveats: [
      ...(isStale ? [translate("report/stale", { age: length(generatedAt - assessment.takenAt) })] : []),
      ...(notObserved.length === 0 ? [] : [translate("report/not-observed", { nodes: notObserved.join(", ") })]),
    ],
  };
}

function describeChanges(
  { translate, translateMessage }: ReportFormatter,
  { sinceMs, joined, left, others }: NonNullable<Report["changes"]>,
): NonNullable<ReportSummary["changes"]> {
  const lines = [
    ...(joined.length === 0 ? [] : [translate("report/joined", { members: joined.join(", ") })]),
    ...(left.length === 0 ? [] : [translate("report/left", { members: left.join(", ") })]),
    ...others.map(translateMessage),
  ];
  return {
    title: translate("report/changes", { since: sinceMs }),
    lines: lines.length === 0 ? [translate("report/no-changes")] : lines,
  };
}

/** Describes the time to recovery, counting only incidents whose end was observed. */
function describeRecoveryTime(
  { translate, length }: ReportFormatter,
  incidents: readonly Incident[],
): readonly string[] {
  const timed = incidents.filter(({ fromMs, untilMs, end }) => untilMs > fromMs || end !== "over");
  const over = timed.filter(({ end }) => end === "over").map(getIncidentLengthMs);
  if (over.length === 0) return [];
  const mean = length(over.reduce((sum, one) => sum + one, 0) / over.length);
  const summary =
    over.length === 1
      ? translate("report/recovery-time", { mean })
      : translate("report/recovery-times", { mean, most: length(Math.max(...over)) });
  const open = timed.length - over.length;
  return [open === 0 ? summary : `${summary} ${translate("report/recovery-open", { count: open })}`];
}

function listOperations(
  formatter: ReportFormatter,
  { takeovers, runs }: PeriodSummary["between"],
): ReportSummary["between"] {
  const { translate, at, act } = formatter;
  return [
    ...takeovers.map(({ fromMs, member, role, before, unwatchedFromMs }) => ({
      atMs: fromMs,
      text:
        unwatchedFromMs !== undefined
          ? translate("report/took-over-unwatched", { from: unwatchedFromMs, until: fromMs, member, role })
          : before === null
            ? translate("report/took-over", { when: fromMs, member, role })
            : translate("report/took-over-from", {
                ...{ when: fromMs, member, role, before: before.member },
                gap: formatter.length(before.gapMs),
              }),
    })),
    ...runs.map((run) => ({
      atMs: run.approvedAt,
      text: [
        translate(run.reason === "" ? "report/did.no-reason" : "report/did", {
          when: run.approvedAt,
          operator: run.operator,
          act: act(run),
          state: `report/run.${getRunStateKey(run)}`,
          reason: formatter.sentence(run.reason),
        }),
        ...listRunNotes(run).flat().map(formatter.translateMessage),
      ].join(" "),
    })),
  ]
    .sort((one, other) => one.atMs - other.atMs)
    .map(({ atMs, text }) => ({ since: at(atMs), what: text }));
}

/**
 * Returns an outage's start time and duration. For an outage that began before the report period, the duration is
 * the whole time from start to end.
 */
function measureOutage(
  formatter: ReportFormatter,
  period: PeriodSummary,
  outage: Incident,
): Pick<ReportEventRow, "fromMs" | "since" | "lengthMs" | "length"> {
  const wholeMs = sumLengthsMs(outage.episodes.filter(isDowntime)) || outage.untilMs - outage.fromMs;
  const lengthMs = outage.fromMs < period.fromMs ? wholeMs : getIncidentLengthMs(outage);
  const length =
    lengthMs === 0 && outage.end === "over"
      ? formatter.translate("report/length.between-polls")
      : formatEventLength(formatter, { fromMs: 0, untilMs: lengthMs, end: outage.end });
  return { fromMs: outage.fromMs, since: formatter.at(outage.fromMs), lengthMs, length };
}

/**
 * Builds the report row for an outage caused by planned work, such as a switchover. The recovery run and leader change
 * are listed in a separate section.
 */
function buildPlannedRow(formatter: ReportFormatter, period: PeriodSummary, outage: Incident): ReportEventRow {
  const run = outage.runs.findLast(({ approvedAt, state }) => approvedAt <= outage.fromMs && state === "done");
  const work = outage.plannedWork === undefined ? "" : formatter.translateMessage(outage.plannedWork);
  const what = formatter.translate("report/planned-row", { act: run === undefined ? work : formatter.act(run) });
  return { level: "watch", ...measureOutage(formatter, period, outage), what, more: [] };
}

/** A stop that outlasts a gap in monitoring has one row, with its monitored time. */
function listStopRows(formatter: ReportFormatter, period: PeriodSummary): readonly ReportEventRow[] {
  const { stops } = period;
  return [...new Map(stops.map((one) => [one.at, one])).values()].map(({ operator, at, end }) => {
    const lengthMs = sumOverlapMs(
      stops.filter((one) => one.at === at),
      period,
    );
    return {
      level: "watch",
      fromMs: at,
      since: formatter.at(at),
      lengthMs,
      length: formatEventLength(formatter, { fromMs: 0, untilMs: lengthMs, end }),
      what: formatter.translate("report/stop-row", { operator }),
      more: [],
    };
  });
}

function buildIncidentRow(formatter: ReportFormatter, period: PeriodSummary, incident: Incident): ReportEventRow {
  const { translate, finding } = formatter;
  const { cause, consequences, runs, explanation } = incident;
  const name =
    cause?.level === "critical" ? finding(cause) : formatter.translateMessage(nameOutage(incident, formatter.has));
  const what = explanation?.summary
    ? joinClauses(explanation.summary.map(formatter.translateMessage), formatter.language)
    : name;
  const operations = listOperations(formatter, incident).map((one) => one.what);
  const losses = (explanation?.losses ?? [])
    .map(formatter.translateMessage)
    .filter((text) => !operations.some((one) => one.includes(text)));
  const causes = (explanation?.causes ?? []).map(formatter.translateMessage).filter((text) => text !== name);
  return {
    level: isPartialOutage(incident) ? "degraded" : "critical",
    ...measureOutage(formatter, period, incident),
    what,
    more: [
      ...(cause?.level === "critical" && !what.includes(name.slice(0, -1)) ? [name] : []),
      ...(causes.length === 0 ? [] : [translate("incident/in-report", { what: causes.join(" ") })]),
      ...[...new Set(consequences.map(finding))].filter((text) => !causes.includes(text)).slice(0, maxConsequences),
      ...operations,
      ...(runs.length === 0 ? [translate("report/nothing-done")] : []),
      ...(losses.length === 0 ? [] : [losses.join(" ")]),
    ],
  };
}

function buildFindingRow(formatter: ReportFormatter, one: PeriodSummary["others"][number]): ReportEventRow {
  const { translate, at, length } = formatter;
  const lengthMs = sumLengthsMs(one.episodes);
  const episodes = one.episodes
    .slice(0, maxEpisodes)
    .map(({ fromMs, untilMs }) => translate("report/episode", { since: at(fromMs), length: length(untilMs - fromMs) }));
  return {
    level: one.finding.level,
    fromMs: one.fromMs,
    since: at(one.fromMs),
    lengthMs,
    length: formatEventLength(formatter, { fromMs: 0, untilMs: lengthMs, end: one.end }),
    what: formatter.finding(one.finding),
    more: one.times > 1 ? [translate("report/times", { count: one.times }), ...episodes] : [],
  };
}

/** Formats an event's duration as "for 5 min". Uses "ongoing" or "at least" if the event's end was not observed. */
function formatEventLength(
  { translate, length }: ReportFormatter,
  one: Pick<Incident, "fromMs" | "untilMs" | "end">,
): string {
  const params = { length: length(one.untilMs - one.fromMs) };
  if (one.end === "over") return translate("report/length.over", params);
  return translate(one.end === "lasts" ? "report/length.lasts" : "report/length.unwatched", params);
}
