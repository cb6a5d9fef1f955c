import { compareSeverity } from "../../../../contract/logic/level";
import { describeReadiness } from "../../../../contract/logic/readiness";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { TimeInterval } from "../../../../contract/model/history/event-history";
import type { Report } from "../../../../contract/model/history/report";
import type { ReportFormatter } from "../formatter";
import { countAnswers } from "../readiness/figures";
import { measureAvailablePercent } from "../scheduled/availability";
import { describeReadinessAge, formatShare, namePeriod } from "./cluster-page";
import { listPeriodEvents, numberEvents } from "./events";
import { describeBackupAge, describeDataLost, getLastBackup, hasHistory, measureBackupAgeMs } from "./figures";
import type { FirstPage, KeyFigure, PeriodEvent } from "./model";
import { listFleetRisks } from "./open-risks";
import { describeLosses, isAlarming } from "./sentence";
import { shortenToWidth } from "./text-width";
import { uniteIntervals, sumOverlapMs } from "../../../../contract/logic/history/intervals";
import { getStoppedMs, getWorstLevelInPeriod, isMostlyUnmonitored } from "../../../../contract/logic/history/period";
import { isOutage } from "../../../../contract/logic/history/incidents";
import { isDowntime } from "../../../../contract/logic/service";

const maxNoteNameWidth = 22;

/** `unread` names the clusters that have not been polled yet. */
export function buildFleetPage(
  formatter: ReportFormatter,
  unsorted: readonly Report[],
  unread: readonly string[],
): FirstPage {
  const { translate } = formatter;
  const reports = unsorted.toSorted(compareReports);
  const recorded = reports.filter(({ period }) => hasHistory(period));
  const interval = {
    fromMs: Math.min(...reports.map(({ period }) => period.fromMs)),
    untilMs: Math.max(...reports.map(({ period }) => period.untilMs)),
  };
  const events = numberEvents(reports.flatMap((report) => listPeriodEvents(formatter, report)));
  const figures =
    recorded.length === 0
      ? listPresentFigures(formatter, reports)
      : [
          describeLowestAvailability(formatter, recorded),
          describeFleetDowntime(formatter, recorded, interval),
          describeDataLost(formatter, events, recorded),
        ];
  const hosts = new Set(reports.flatMap(({ assessment }) => assessment.nodes.map(({ node }) => node)));
  const sentences = [
    ...writeFleetSentences(formatter, reports, events),
    ...(unread.length === 0 ? [] : [translate("report/fleet.unread", { names: unread.join(", ") })]),
  ];
  return {
    ...namePeriod(formatter, interval, "report/title.fleet"),
    title: translate("report/all-clusters"),
    badge: "",
    subtitle: translate("report/subtitle.fleet", { count: reports.length, hosts: hosts.size }),
    sentence: formatter.join(sentences),
    figures: [...figures, describeOldestBackup(formatter, reports)],
    interval,
    hasHistory: recorded.length > 0,
    isFleet: true,
    reports,
    events,
    risks: listFleetRisks(formatter, reports),
    footnote: formatter.join([
      ...describeCoverage(formatter, reports),
      describeReadinessAge(formatter, reports),
      translate("report/foot.zone", { zone: formatter.timeZone }),
    ]),
  };
}

function compareReports(one: Report, other: Report): number {
  return (
    Number(isAlarming(other)) - Number(isAlarming(one)) ||
    compareSeverity(getWorstLevelInPeriod(one.period), getWorstLevelInPeriod(other.period)) ||
    other.period.levelMs.critical - one.period.levelMs.critical ||
    compareSeverity(one.levelNow, other.levelNow) ||
    one.assessment.name.localeCompare(other.assessment.name, "en", { numeric: true })
  );
}

function listNames(reports: readonly Report[]): string {
  return formatNameList(reports.map(({ assessment }) => assessment.name));
}

function writeFleetSentences(
  formatter: ReportFormatter,
  reports: readonly Report[],
  events: readonly PeriodEvent[],
): readonly string[] {
  const { translate, translateMessage, sentence } = formatter;
  const alarming = reports.filter(isAlarming);
  const now = alarming.length === 0 ? [] : [translate("report/fleet.now", { names: listNames(alarming) })];
  const losses = describeLosses(formatter, events, true);
  const recorded = reports.filter(({ period }) => hasHistory(period));
  if (recorded.length === 0) {
    const checked = reports.flatMap(({ readiness }) => readiness ?? []);
    const count = reports.filter(({ levelNow }) => levelNow === "ok").length;
    return [
      ...(now.length > 0 ? now : [translate("report/fleet.healthy", { count, all: reports.length })]),
      ...(checked.length === 0 ? [] : [sentence(translateMessage(describeReadiness(checked).headline))]),
      ...losses,
    ];
  }
  const affected = recorded.filter(({ period }) => period.incidents.some(isOutage));
  const outages = affected.reduce((sum, { period }) => sum + period.incidents.filter(isOutage).length, 0);
  const uncertain = recorded.filter(
    ({ period }) => period.suspectedMs > 0 || (period.blindMs >= period.watchedMs / 2 && !isMostlyUnmonitored(period)),
  );
  const stopped = recorded.filter(({ period }) => getStoppedMs(period) > 0);
  const isPartial = reports.some(({ period }) => !hasHistory(period) || isMostlyUnmonitored(period));
  const quiet =
    now.length + uncertain.length > 0
      ? []
      : [translate(isPartial ? "report/fleet.quiet-while-monitored" : "report/fleet.quiet", { all: reports.length })];
  return [
    ...now,
    ...(outages === 0
      ? quiet
      : [translate("report/fleet.outages", { outages, count: affected.length, all: reports.length })]),
    ...losses,
    ...(uncertain.length === 0 ? [] : [translate("report/fleet.untold", { count: uncertain.length })]),
    ...(stopped.length === 0 ? [] : [translate("report/fleet.stopped", { count: stopped.length })]),
  ];
}

function listPresentFigures(formatter: ReportFormatter, reports: readonly Report[]): readonly KeyFigure[] {
  const { translate } = formatter;
  const all = reports.length;
  const healthy = reports.filter(({ levelNow }) => levelNow === "ok").length;
  const unread = reports.filter(({ levelNow }) => levelNow === "unknown").length;
  const state = {
    label: translate("report/figure.healthy"),
    text: translate("report/count-of", { count: healthy, all }),
    tone: "plain",
    note: unread === 0 ? "" : translate("report/note.unknown", { count: unread }),
  } as const;
  const checked = reports.flatMap(({ readiness }) => readiness ?? []);
  return [state, countAnswers(formatter, checked, "host-loss"), countAnswers(formatter, checked, "recovery")];
}

/** A mean would let many quiet clusters hide one that was down. */
function describeLowestAvailability({ translate }: ReportFormatter, recorded: readonly Report[]): KeyFigure {
  const label = translate("service/availability");
  const [lowest] = recorded
    .flatMap(({ period, assessment: { name } }) => {
      const percent = measureAvailablePercent(period);
      return percent === null ? [] : [{ name, percent }];
    })
    .sort((one, other) => one.percent - other.percent);
  if (lowest === undefined)
    return {
      label,
      text: translate("report/level.unknown"),
      tone: "unknown",
      note: translate(
        recorded.some(({ period }) => period.blindMs > 0) ? "report/note.not-monitored" : "report/note.all-stopped",
      ),
    };
  const note =
    lowest.percent === 100
      ? translate("report/note.of-monitored")
      : translate("report/note.lowest", { name: shortenToWidth(lowest.name, maxNoteNameWidth) });
  return { label, text: `${lowest.percent}%`, tone: "plain", note };
}

/** Measures the time in which any cluster was down. A sum over the clusters could exceed the period. */
function describeFleetDowntime(
  { translate, length }: ReportFormatter,
  recorded: readonly Report[],
  interval: TimeInterval,
): KeyFigure {
  const label = translate("report/figure.downtime");
  const intervals = recorded.flatMap(({ period }) => period.levels.filter(isDowntime));
  const downMs = sumOverlapMs(uniteIntervals(intervals), interval);
  if (downMs > 0) return { label, text: length(downMs), tone: "plain", note: translate("report/note.any-down") };
  const suspectedMs = Math.max(...recorded.map(({ period }) => period.suspectedMs));
  if (suspectedMs > 0)
    return {
      label,
      text: translate("report/level.unknown"),
      tone: "unknown",
      note: translate("report/possibly", { amount: length(suspectedMs) }),
    };
  return recorded.some(({ period }) => period.incidents.some(isOutage))
    ? { label, text: translate("report/cell.brief"), tone: "plain", note: translate("report/length.between-polls") }
    : { label, text: translate("report/cell.none"), tone: "plain", note: translate("report/note.while-monitored") };
}

function describeOldestBackup(formatter: ReportFormatter, reports: readonly Report[]): KeyFigure {
  const { translate } = formatter;
  const label = translate("report/figure.backup");
  const needing = reports.filter((one) => getLastBackup(one).state !== "not-needed");
  const aged = needing.filter((one) => measureBackupAgeMs(one) !== null);
  const [oldest] = aged.sort((one, other) => (measureBackupAgeMs(other) ?? 0) - (measureBackupAgeMs(one) ?? 0));
  const count = needing.length - aged.length;
  if (needing.length === 0) return { label, text: translate("report/backup.not-needed"), tone: "quiet", note: "" };
  const isAnyMissing = needing.some((one) => ["none", "no-source"].includes(getLastBackup(one).state));
  if (oldest === undefined && !isAnyMissing)
    return { label, text: translate("report/level.unknown"), tone: "unknown", note: "" };
  if (oldest === undefined)
    return {
      label,
      text: translate("report/backup.no-source"),
      tone: "watch",
      note: translate("report/note.backup.any"),
    };
  const note = translate(count === 0 ? "report/note.backup.oldest" : "report/note.backup.oldest-known", {
    name: shortenToWidth(oldest.assessment.name, maxNoteNameWidth),
    count,
  });
  return { ...describeBackupAge(formatter, oldest), note };
}

function describeCoverage(
  { translate, translateMessage }: ReportFormatter,
  reports: readonly Report[],
): readonly string[] {
  const problems = reports.flatMap(({ pastProblem, journalProblem }) =>
    [pastProblem ?? [], journalProblem ?? []].flat(),
  );
  const problemTexts = [...new Set(problems.map(translateMessage))].slice(0, 2);
  if (!reports.some(({ period }) => hasHistory(period))) return [translate("report/foot.no-history"), ...problemTexts];
  const watchedMs = reports.reduce((sum, { period }) => sum + period.watchedMs, 0);
  const periodMs = reports.reduce((sum, { period }) => sum + period.untilMs - period.fromMs, 0);
  const count = reports.filter(({ period }) => isMostlyUnmonitored(period)).length;
  return [
    translate("report/foot.monitored", { percent: formatShare(watchedMs / reports.length, periodMs / reports.length) }),
    ...(count === 0 ? [] : [translate("report/fleet.unwatched", { count })]),
    ...problemTexts,
  ];
}
