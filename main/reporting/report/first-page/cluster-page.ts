import type { MessageCode } from "../../../../contract/i18n/message";
import { getMonthAt, getMonthInterval } from "../../../../contract/logic/calendar-month";
import { findPlannedStop } from "../../../../contract/logic/platform";
import type { TimeInterval } from "../../../../contract/model/history/event-history";
import type { Report } from "../../../../contract/model/history/report";
import type { ReportFormatter } from "../formatter";
import { describeAnswer } from "../readiness/figures";
import { listPeriodEvents, numberEvents } from "./events";
import { describeAvailability, describeBackupAge, describeDataLost, describeDowntime, hasHistory } from "./figures";
import type { FirstPage, KeyFigure, PageHeading } from "./model";
import { listClusterRisks } from "./open-risks";
import { isAlarming, writeClusterSentence } from "./sentence";

export function buildClusterPage(formatter: ReportFormatter, report: Report): FirstPage {
  const { translate, translateMessage } = formatter;
  const { period, assessment, cluster } = report;
  const events = numberEvents(listPeriodEvents(formatter, report));
  const figures = hasHistory(period)
    ? [
        describeAvailability(formatter, period),
        describeDowntime(formatter, period),
        describeDataLost(formatter, events, [report]),
      ]
    : listPresentFigures(formatter, report);
  return {
    ...namePeriod(formatter, period, "report/title"),
    title: assessment.name,
    badge: cluster.environment === undefined ? "" : translate(`report/environment.${cluster.environment}`),
    subtitle: translate("report/subtitle", {
      engine: translateMessage({ code: `${assessment.engine}/title`, facts: {} }),
      count: assessment.members.length,
    }),
    sentence: writeClusterSentence(formatter, report, events),
    figures: [...figures, describeBackupAge(formatter, report)],
    interval: period,
    hasHistory: hasHistory(period),
    isFleet: false,
    reports: [report],
    events,
    risks: listClusterRisks(formatter, report),
    footnote: formatter.join([
      describeCoverage(formatter, report),
      ...[report.pastProblem, report.journalProblem].flatMap((one) => (one === null ? [] : translateMessage(one))),
      describeReadinessAge(formatter, [report]),
      translate("report/foot.zone", { zone: formatter.timeZone }),
    ]),
  };
}

export function namePeriod(
  { translate, month, days, timeZone }: ReportFormatter,
  { fromMs, untilMs }: TimeInterval,
  otherKind: MessageCode,
): Pick<PageHeading, "kind" | "period"> {
  const whole = getMonthInterval(getMonthAt(fromMs, timeZone), timeZone);
  if (whole.fromMs === fromMs && whole.untilMs === untilMs)
    return { kind: translate("report/title.monthly"), period: month(fromMs) };
  return { kind: translate(otherKind), period: days(fromMs, untilMs) };
}

export function getCurrentStateCode({ levelNow, assessment }: Report): MessageCode {
  const isStopped = levelNow === "watch" && findPlannedStop(assessment.findings) !== undefined;
  return isStopped ? "platform/stopped" : `report/level.${levelNow}`;
}

function listPresentFigures(formatter: ReportFormatter, report: Report): readonly KeyFigure[] {
  const { translate } = formatter;
  const { levelNow, coverage, readiness, generatedAt } = report;
  const isProbablyDown = isAlarming(report) && levelNow !== "critical";
  const state: KeyFigure = {
    label: translate("report/now"),
    text: translate(isProbablyDown ? "report/probably-down" : getCurrentStateCode(report)),
    tone: isProbablyDown ? "critical" : levelNow === "ok" ? "plain" : levelNow,
    note: translate("report/note.responded", { observed: coverage.observed, expected: coverage.expected }),
  };
  return [
    state,
    ...(["host-loss", "recovery"] as const).map((one) => describeAnswer(formatter, readiness, one, generatedAt)),
  ];
}

/** Says when the risks were found, unless that was at the end of the period. */
export function describeReadinessAge({ translate, moment }: ReportFormatter, reports: readonly Report[]): string {
  const apart = reports.flatMap(({ readiness, period }) =>
    readiness && Math.abs(readiness.checkedAt - period.untilMs) > 3_600_000 ? readiness.checkedAt : [],
  );
  return apart.length === 0 ? "" : translate("report/foot.risks-of", { when: moment(Math.min(...apart)) });
}

function describeCoverage({ translate, length, day }: ReportFormatter, { period }: Report): string {
  const { watchedMs, unwatched, fromMs, untilMs } = period;
  if (!hasHistory(period)) return translate("report/foot.no-history");
  const [longest] = unwatched.toSorted((one, other) => other.untilMs - other.fromMs - (one.untilMs - one.fromMs));
  const percent = formatShare(watchedMs, untilMs - fromMs);
  if (longest === undefined) return translate("report/foot.monitored", { percent });
  return translate(unwatched.length === 1 ? "report/foot.one-gap" : "report/foot.gaps", {
    percent,
    count: unwatched.length,
    length: length(longest.untilMs - longest.fromMs),
    day: day(longest.fromMs),
  });
}

/** Rounds down, so that a gap does not disappear. The seconds since the last poll are none. */
export function formatShare(partMs: number, wholeMs: number): string {
  const isWhole = wholeMs - partMs < Math.min(60_000, wholeMs / 100);
  return isWhole ? "100%" : `${Math.floor((1_000 * partMs) / Math.max(1, wholeMs)) / 10}%`;
}
