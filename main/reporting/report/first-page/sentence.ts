// The sentence that opens a cluster's report.
import {
  getAlarmLevel,
  getServiceLevel,
  getStandingSinceMs,
  listRootCauseFindings,
  strandedWritesCode,
} from "../../../../contract/logic/findings";
import { findPlannedStop } from "../../../../contract/logic/platform";
import { findAnswer } from "../../../../contract/logic/readiness";
import type { Report } from "../../../../contract/model/history/report";
import type { ReportFormatter } from "../formatter";
import { formatLoss, hasHistory, sumEventLosses } from "./figures";
import type { PeriodEvent } from "./model";
import { getStoppedMs, isMostlyUnmonitored } from "../../../../contract/logic/history/period";
import { isPartialOutage, isOutage, sumDownMs } from "../../../../contract/logic/history/incidents";

export function isAlarming({ assessment, isStale }: Report): boolean {
  return !isStale && getAlarmLevel(assessment) === "critical";
}

/** An outage that still lasts comes first, whatever the history has recorded. */
export function writeClusterSentence(
  formatter: ReportFormatter,
  report: Report,
  events: readonly PeriodEvent[],
): string {
  const loss = describeLosses(formatter, events);
  const alarm = describeAlarm(formatter, report);
  // Lost writes are critical, but their outage is over.
  if (alarm.length > 0 && getServiceLevel(report.assessment) !== report.assessment.level) {
    const past = hasHistory(report.period) ? describePast(formatter, report) : [];
    const isStranded = report.assessment.findings.some(({ code }) => code === strandedWritesCode);
    const now = formatter.translate(isStranded ? "report/sentence.now.stranded" : "report/sentence.now.lost");
    return formatter.join([...past, ...loss, now]);
  }
  if (alarm.length > 0) return formatter.join([...alarm, ...(sumEventLosses(events).answer === "lost" ? loss : [])]);
  const now = describePresent(formatter, report);
  if (!hasHistory(report.period)) return formatter.join([now, ...describeSurvival(formatter, report), ...loss]);
  return formatter.join([...describePast(formatter, report), ...loss, ...(report.levelNow === "ok" ? [] : [now])]);
}

function describeAlarm({ translate, finding, length, moment }: ReportFormatter, report: Report): readonly string[] {
  const [worst] = listRootCauseFindings(report.assessment.findings);
  if (!isAlarming(report) || worst === undefined) return [];
  const { incidents } = report.period;
  const current = incidents.find(({ end }) => end === "lasts");
  const earlier = incidents.filter((one) => one !== current && isOutage(one));
  const confirmed = current === undefined ? "report/sentence.critical-first-seen" : "report/sentence.critical";
  const now = translate(worst.level === "critical" ? confirmed : "report/sentence.probably-down", {
    when: moment(current?.fromMs ?? getStandingSinceMs(worst)),
    what: finding(worst),
  });
  if (earlier.length === 0) return [now];
  return [now, translate("report/sentence.earlier", { count: earlier.length, length: length(sumDownMs(earlier)) })];
}

function describePresent({ translate, finding }: ReportFormatter, { assessment, isStale, levelNow }: Report): string {
  if (isStale) return translate("report/sentence.now.stale");
  const stop = findPlannedStop(assessment.findings);
  return stop === undefined ? translate(`report/sentence.now.${levelNow}`) : finding(stop);
}

function describeSurvival({ translate }: ReportFormatter, { readiness }: Report): readonly string[] {
  const answer = readiness ? findAnswer(readiness, "host-loss")?.answer : undefined;
  if (answer === undefined || answer === "not-applicable") return [];
  const needsOperator = readiness?.losses.some(({ domain, effect }) => domain.kind === "host" && effect !== "none");
  return [
    translate(
      answer === "yes" && needsOperator ? "report/sentence.survives.helped" : `report/sentence.survives.${answer}`,
    ),
  ];
}

function describePast({ translate, length }: ReportFormatter, { period }: Report): readonly string[] {
  const { suspectedMs, blindMs, levelMs, watchedMs } = period;
  const incidents = period.incidents.filter(isOutage);
  const servedCount = period.incidents.length - incidents.length;
  const others = [
    ...(suspectedMs > 0 ? [translate("report/answer.feared", { length: length(suspectedMs) })] : []),
    ...(servedCount > 0 ? [translate("report/answer.served", { count: servedCount })] : []),
  ];
  const slow = period.slowMs > 0 ? [translate("report/answer.slow", { length: length(period.slowMs) })] : [];
  if (incidents.length > 0) {
    const downMs = sumDownMs(incidents);
    const measured = incidents.every(isPartialOutage) ? "report/sentence.partial-outages" : "report/sentence.outages";
    const code = downMs === 0 ? "report/sentence.brief-outages" : measured;
    return [translate(code, { count: incidents.length, length: length(downMs) }), ...others, ...slow];
  }
  if (others.length > 0) return [...others, ...slow];
  if (blindMs > 0 && blindMs >= watchedMs / 2) return [translate("report/sentence.unread")];
  const plannedMs = sumDownMs(period.planned) + getStoppedMs(period);
  return [
    isMostlyUnmonitored(period)
      ? translate("report/sentence.none-while-monitored", { length: length(watchedMs) })
      : translate("report/sentence.none"),
    ...slow,
    ...(levelMs.degraded - period.slowMs >= 60_000
      ? [translate("report/answer.degraded", { length: length(levelMs.degraded) })]
      : []),
    ...(plannedMs > 0 ? [translate("report/answer.planned", { length: length(plannedMs) })] : []),
  ];
}

/** That nothing was lost is said only after an outage, and only if it was proved. */
export function describeLosses(
  formatter: ReportFormatter,
  events: readonly PeriodEvent[],
  isFleet = false,
): readonly string[] {
  const { translate, day } = formatter;
  const total = sumEventLosses(events);
  if (total.answer === "unknown") return [translate("report/sentence.loss.unknown")];
  if (total.answer !== "lost") {
    const isProved = total.answer === "none" && events.some(({ kind }) => kind === "outage");
    return isProved ? [translate("report/sentence.loss.none")] : [];
  }
  const lost = events.filter(({ loss }) => loss?.answer === "lost");
  const amount =
    total.amounts.length === 0 ? translate("report/sentence.loss.data") : formatLoss(formatter, total).text;
  const [only] = lost;
  if (only === undefined || lost.length > 1)
    return [translate("report/sentence.loss.often", { amount, count: lost.length })];
  const code = isFleet ? "report/sentence.loss.named" : "report/sentence.loss.once";
  return [translate(code, { amount, day: day(only.fromMs), name: only.clusterName })];
}
