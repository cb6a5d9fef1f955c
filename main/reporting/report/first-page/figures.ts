// The four figures of a cluster: availability, downtime, data lost and backup age.
import { sumLosses } from "../../../../contract/logic/loss-total";
import { summarizeBackups } from "../../../../contract/logic/statements/last-backup";
import type { Report } from "../../../../contract/model/history/report";
import type { ReportFormatter } from "../formatter";
import { measureAvailablePercent } from "../scheduled/availability";
import type { KeyFigure, PeriodEvent, TonedText } from "./model";
import type { LossTotal, PeriodSummary } from "../../../../contract/model/history/period";
import { getDownMs, getStoppedMs, isMostlyUnmonitored } from "../../../../contract/logic/history/period";
import { sumDownMs, isOutage } from "../../../../contract/logic/history/incidents";

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];
/** "100% available" would mislead if it rested on less. */
const minHistoryMs = 15 * minuteMs;

export function hasHistory(period: PeriodSummary): boolean {
  const { watchedMs, incidents, suspectedMs, levelMs, partialMs, unavailableMs } = period;
  return (
    watchedMs >= minHistoryMs ||
    incidents.length +
      suspectedMs +
      levelMs.critical +
      partialMs +
      unavailableMs +
      period.slowMs +
      getStoppedMs(period) >
      0
  );
}

export function describeAvailability({ translate, length }: ReportFormatter, period: PeriodSummary): KeyFigure {
  const label = translate("service/availability");
  const percent = hasHistory(period) ? measureAvailablePercent(period) : null;
  if (percent === null) {
    const note = translate(getStoppedMs(period) > 0 ? "report/note.all-stopped" : "report/note.not-monitored");
    return { label, text: translate("report/level.unknown"), tone: "unknown", note };
  }
  const basis = isMostlyUnmonitored(period)
    ? translate("report/note.of-length", { length: length(period.watchedMs) })
    : translate(isMostlyMeasured(period) ? "report/note.measured" : "report/note.of-monitored");
  const unknownMs = period.blindMs + period.suspectedMs;
  const note = unknownMs === 0 ? basis : translate("report/note.with-unknown", { basis, length: length(unknownMs) });
  return { label, text: `${percent}%`, tone: "plain", note };
}

function isMostlyMeasured({ measuredMs, watchedMs }: PeriodSummary): boolean {
  return measuredMs >= 0.95 * watchedMs;
}

export function describeDowntime({ translate, length }: ReportFormatter, period: PeriodSummary): KeyFigure {
  const label = translate("report/figure.downtime");
  const [downMs, plannedMs] = [getDownMs(period), sumDownMs(period.planned)];
  const { suspectedMs, partialMs, slowMs } = period;
  const incidents = period.incidents.filter(isOutage);
  const unknown = { label, text: translate("report/level.unknown"), tone: "unknown" } as const;
  if (!hasHistory(period)) return { ...unknown, note: translate("report/note.not-monitored") };
  if (downMs === 0 && suspectedMs > 0)
    return { ...unknown, note: translate("report/possibly", { amount: length(suspectedMs) }) };
  if (downMs === 0 && incidents.length > 0)
    return {
      label,
      text: translate("report/cell.brief"),
      tone: "plain",
      note: translate("report/length.between-polls"),
    };
  if (downMs === 0)
    return {
      label,
      text: translate("report/cell.none"),
      tone: "plain",
      note:
        slowMs > 0
          ? translate("report/note.slow", { length: length(slowMs) })
          : translate("report/note.while-monitored"),
    };

  const figure = { label, text: length(downMs), tone: "plain" } as const;
  if (suspectedMs > 0)
    return { ...figure, note: translate("report/note.possibly-more", { length: length(suspectedMs) }) };
  if (partialMs > 0)
    return { ...figure, note: translate("report/note.partial", { length: length(Math.min(partialMs, downMs)) }) };
  if (incidents.length === 0 && plannedMs === downMs) return { ...figure, note: translate("report/note.all-planned") };
  if (plannedMs > 0) return { ...figure, note: translate("report/note.planned", { length: length(plannedMs) }) };
  return { ...figure, note: translate("report/note.in-outages", { count: incidents.length }) };
}

export function sumEventLosses(events: readonly PeriodEvent[]): LossTotal {
  return sumLosses(events.flatMap(({ loss }) => loss ?? []));
}

export function formatLoss({ translate, language }: ReportFormatter, { answer, amounts }: LossTotal): TonedText {
  if (answer === "unknown") return { text: translate("report/level.unknown"), tone: "unknown" };
  if (answer !== "lost") return { text: translate(`report/cell.${answer}`), tone: "quiet" };
  if (amounts.length === 0) return { text: translate("report/cell.uncounted"), tone: "critical" };
  const amount = amounts
    .map(({ unit, count }) => translate(`incident/amount.${unit}`, { count }))
    .join(language === "en" ? ", " : "、");
  const isLowerBound = amounts.some((one) => one.isLowerBound);
  return { text: isLowerBound ? translate("report/at-least", { amount }) : amount, tone: "critical" };
}

export function describeDataLost(
  formatter: ReportFormatter,
  events: readonly PeriodEvent[],
  reports: readonly Report[],
): KeyFigure {
  const { translate } = formatter;
  const label = translate("report/figure.loss");
  const total = sumEventLosses(events);
  const unmeasuredCount = reports.filter(({ assessment }) => assessment.isLossUnmeasured).length;
  if (total.answer.startsWith("none") && unmeasuredCount > 0) {
    const note = translate(
      reports.length === 1 ? "report/note.loss.unmeasured" : "report/note.loss.unmeasured-clusters",
      { count: unmeasuredCount },
    );
    return { label, text: translate("report/cell.not-measured"), tone: "plain", note };
  }
  const { text, tone } = formatLoss(formatter, total);
  const count = events.filter(({ loss }) => loss?.answer === total.answer).length;
  const note = translate(count === 0 ? "report/note.loss.no-event" : `report/note.loss.${total.answer}`, { count });
  return { label, text, tone: tone === "quiet" ? "plain" : tone, note };
}

/** Returns the age of the newest backup at the end of the period, or null if there is none to show. */
export function measureBackupAgeMs(report: Report): number | null {
  const backup = getLastBackup(report);
  if (!("atMs" in backup)) return null;
  return Math.max(0, report.period.untilMs - backup.atMs);
}

export function getLastBackup({ lastBackup, assessment }: Report): NonNullable<Report["lastBackup"]> {
  return lastBackup ?? summarizeBackups(assessment);
}

export function describeBackupAge({ translate, length }: ReportFormatter, report: Report): KeyFigure {
  const backup = getLastBackup(report);
  const described = { label: translate("report/figure.backup"), note: translate(`report/note.backup.${backup.state}`) };
  const { state } = backup;
  if (state === "none" || state === "no-source" || state === "not-needed") {
    const tones = { none: "critical", "no-source": "watch", "not-needed": "quiet" } as const;
    return { ...described, text: translate(`report/backup.${state}`), tone: tones[state] };
  }
  if (!("atMs" in backup)) return { ...described, text: translate("report/level.unknown"), tone: "unknown" };
  const ageMs = Math.max(minuteMs, measureBackupAgeMs(report) ?? 0);
  const unitMs = ageMs < hourMs ? minuteMs : ageMs < 2 * dayMs ? hourMs : dayMs;
  if (backup.state !== "or-newer") return { ...described, text: length(ageMs - (ageMs % unitMs)), tone: "plain" };
  const amount = length(Math.ceil(ageMs / unitMs) * unitMs);
  return { ...described, text: translate("report/at-most", { amount }), tone: "plain" };
}
