// One line for each outage, long degradation and piece of planned work.
import { assessRunLoss } from "../../../../contract/logic/data-loss";
import { getShortFindingMessage, listDownMembers } from "../../../../contract/logic/findings";
import { listJournalledLeaderChanges } from "../../../../contract/logic/leader-changes";
import { sumLosses, toLossTotal } from "../../../../contract/logic/loss-total";
import { nameOutage } from "../../../../contract/logic/statements/incident";
import { isWayBack } from "../../../../contract/logic/suggested-actions";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { intervalsOverlap } from "../../../../contract/model/history/event-history";
import type { Report } from "../../../../contract/model/history/report";
import type { LeaderChange } from "../../../../contract/model/leader-change";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { ReportFormatter } from "../formatter";
import type { NumberedEvent, PeriodEvent, TonedText } from "./model";
import type { Incident, PeriodSummary } from "../../../../contract/model/history/period";
import { sumLengthsMs, sumOverlapMs } from "../../../../contract/logic/history/intervals";
import { wasRecoveryRunningAt, isOutage, sumDownMs } from "../../../../contract/logic/history/incidents";

type ClusterEvent = Omit<PeriodEvent, "clusterName">;

/** A shorter degradation is listed only among the details. */
const minDegradedMs = 5 * 60_000;
/** A finding that begins this soon after an outage is part of it. */
const aftermathMs = 60_000;

export function listPeriodEvents(formatter: ReportFormatter, { period, assessment }: Report): readonly PeriodEvent[] {
  return [
    ...period.incidents.map((one) => describeOutage(formatter, one)),
    ...listFindingEvents(formatter, period),
    ...listUnwatchedTakeovers(formatter, period),
    ...listRunEvents(formatter, period),
    ...listPlannedWorkEvents(formatter, period),
    ...listStopEvents(formatter, period),
  ].map((one) => ({ ...one, clusterName: assessment.name }));
}

export function numberEvents(events: readonly PeriodEvent[]): readonly NumberedEvent[] {
  let count = 0;
  return events
    .toSorted((one, other) => one.fromMs - other.fromMs)
    .map((one) => ({ ...one, number: one.kind === "planned" ? null : (count += 1) }));
}

const kindsWorstFirst: readonly PeriodEvent["kind"][] = ["outage", "possible-outage", "degraded", "planned"];

/** Lost data comes first, then the longest outages. */
export function rankEvents(events: readonly NumberedEvent[]): readonly NumberedEvent[] {
  const hasLost = ({ loss }: PeriodEvent): number => Number(loss?.answer === "lost");
  return events.toSorted(
    (one, other) =>
      hasLost(other) - hasLost(one) ||
      kindsWorstFirst.indexOf(one.kind) - kindsWorstFirst.indexOf(other.kind) ||
      other.lengthMs - one.lengthMs,
  );
}

function describeOutage(formatter: ReportFormatter, incident: Incident): ClusterEvent {
  const { fromMs, end, explanation } = incident;
  const { downMs } = incident;
  const length = formatter.length(downMs);
  const measured = end === "over" ? length : formatter.translate("report/at-least", { amount: length });
  return {
    kind: "outage",
    fromMs,
    lengthMs: downMs,
    what: formatter.sentence(
      formatter.translateMessage(explanation?.summary?.[0] ?? nameOutage(incident, formatter.has)),
    ),
    outcome: describeOutcome(formatter, incident),
    downtime: !isOutage(incident)
      ? describeNone(formatter)
      : {
          text: downMs === 0 && end === "over" ? formatter.translate("report/cell.brief") : measured,
          tone: "plain",
        },
    loss: explanation?.loss ?? { answer: "unknown", amounts: [] },
  };
}

/** A leader that comes back takes its role again, which is no change of leader. */
function listSuccessors({ takeovers, cause, consequences }: Incident): readonly string[] {
  const down = listDownMembers([...(cause === null ? [] : [cause]), ...consequences]);
  const changes = takeovers.filter(({ member, before }) =>
    before === null ? !down.includes(member) : before.member !== member,
  );
  return [...new Set(changes.map(({ member }) => member))];
}

function describeOutcome({ translate, act, sentence }: ReportFormatter, incident: Incident): string {
  const { end, runs } = incident;
  if (end !== "over") return translate(`report/outcome.${end}`);
  const done = runs.filter(({ state }) => state === "done");
  const failover = done.findLast((run) => hasRecoveryTrait(run, "failover"));
  const successors = formatNameList(listSuccessors(incident));
  if (successors !== "")
    return translate(failover === undefined ? "report/outcome.took-over" : "report/outcome.failed-over", {
      successors,
    });
  const repair = failover ?? done.at(-1);
  return repair === undefined
    ? translate("report/outcome.returned")
    : sentence(translate("report/outcome.repaired", { act: act(repair) }));
}

function listFindingEvents(formatter: ReportFormatter, period: PeriodSummary): readonly ClusterEvent[] {
  const { translate, translateMessage, length, has } = formatter;
  return period.others.flatMap((span): readonly ClusterEvent[] => {
    const { finding, fromMs, end, isRunEffect } = span;
    if (isRunEffect === true) return [];
    const lengthMs = sumOverlapMs(span.episodes, period);
    const event = { fromMs, lengthMs, what: translateMessage(getShortFindingMessage(finding, has)) };
    if (finding.level === "unknown") {
      const downtime = { text: translate("report/possibly", { amount: length(lengthMs) }), tone: "unknown" } as const;
      return [{ ...event, kind: "possible-outage", outcome: "", downtime, loss: null }];
    }
    const isAftermath = period.incidents.some((one) => intervalsOverlap(one, { fromMs, untilMs: fromMs }, aftermathMs));
    if (finding.level === "watch" || isAftermath || lengthMs < minDegradedMs) return [];
    if (finding.level === "critical" && finding.felt === undefined) return [];
    const outcome = translate(`report/outcome.degraded.${end}`, { length: length(sumLengthsMs(span.episodes)) });
    return [{ ...event, kind: "degraded", outcome, downtime: describeNone(formatter), loss: null }];
  });
}

/** Nothing says whether such a change was planned, unless a run of that time is in the journal. */
function listUnwatchedTakeovers(formatter: ReportFormatter, { between }: PeriodSummary): readonly ClusterEvent[] {
  return between.takeovers.flatMap(({ member, role, fromMs, unwatchedFromMs }): readonly ClusterEvent[] => {
    if (unwatchedFromMs === undefined) return [];
    if (between.runs.some(({ approvedAt }) => approvedAt >= unwatchedFromMs && approvedAt <= fromMs)) return [];
    return [
      {
        kind: "possible-outage",
        fromMs,
        lengthMs: 0,
        what: formatter.translate("report/event.unwatched-takeover", { member, role }),
        outcome: "",
        downtime: describeUnknown(formatter),
        loss: { answer: "unknown", amounts: [] },
      },
    ];
  });
}

function listPauses({ planned }: PeriodSummary, runs: readonly RunRecord[]): readonly Incident[] {
  return planned.filter((outage) => runs.some((run) => wasRecoveryRunningAt(run, outage.fromMs)));
}

/** Lists the runs outside incidents that changed the leader, interrupted service or lost data. */
function listRunEvents(formatter: ReportFormatter, period: PeriodSummary): readonly ClusterEvent[] {
  const runs = period.between.runs.filter((run) => !isChargedToIncident(period, run));
  const changes = listJournalledLeaderChanges(runs);
  const others = runs.filter(
    (run) =>
      !changes.some(({ runIds }) => runIds.includes(run.runId)) &&
      (listPauses(period, [run]).length > 0 || assessRunLoss(run).answer === "lost"),
  );
  return [
    ...changes.map((change) => {
      const own = runs.filter(({ runId }) => change.runIds.includes(runId));
      return describeLeaderChange(formatter, period, change, own);
    }),
    ...others.map((run): ClusterEvent => {
      const lengthMs = sumDownMs(listPauses(period, [run]));
      return {
        kind: "planned",
        fromMs: run.approvedAt,
        lengthMs,
        what: formatter.sentence(formatter.translate("report/planned-row", { act: formatter.act(run) })),
        outcome: "",
        downtime: describePause(formatter, period, run.approvedAt, lengthMs),
        loss: toLossTotal(assessRunLoss(run)),
      };
    }),
  ];
}

/** Lists the interruptions by maintenance and handovers. One with a run has that run's line. */
function listPlannedWorkEvents(formatter: ReportFormatter, period: PeriodSummary): readonly ClusterEvent[] {
  const { translate, translateMessage, sentence } = formatter;
  return period.planned.flatMap(({ plannedWork, runs, fromMs, downMs }): readonly ClusterEvent[] => {
    if (plannedWork === undefined || runs.some((run) => wasRecoveryRunningAt(run, fromMs))) return [];
    const what = sentence(translate("report/planned-row", { act: translateMessage(plannedWork) }));
    const downtime = describePause(formatter, period, fromMs, downMs);
    return [{ kind: "planned", fromMs, lengthMs: downMs, what, outcome: "", downtime, loss: null }];
  });
}

/** A later rewind or rebuild of a replaced leader discards the writes that its incident has counted already. */
function isChargedToIncident({ incidents }: PeriodSummary, run: RunRecord): boolean {
  return incidents.some(({ fromMs, takeovers, explanation }) => {
    const isReturn = isWayBack(run) && takeovers.some(({ before }) => (before?.member ?? run.target) === run.target);
    const isCounted = assessRunLoss(run).answer === "lost" && explanation?.runIds?.includes(run.runId) === true;
    return fromMs <= run.approvedAt && (isReturn || isCounted);
  });
}

function describeLeaderChange(
  formatter: ReportFormatter,
  period: PeriodSummary,
  change: LeaderChange,
  runs: readonly RunRecord[],
): ClusterEvent {
  const { translate, length } = formatter;
  const { kind, outcome, from, to, startedAt, interruptions } = change;
  const measured = interruptions.flatMap((one) => (one.state === "measured" ? [one] : []));
  const seen = measured.filter(({ isBelowResolution }) => !isBelowResolution);
  const sumMs = (some: typeof measured): number => some.reduce((sum, { durationMs }) => sum + durationMs, 0);
  const pauses = listPauses(period, runs);
  const lengthMs = pauses.length > 0 ? sumDownMs(pauses) : sumMs(seen);
  const measuredText = lengthMs > 0 ? length(lengthMs) : `< ${length(sumMs(measured))}`;
  // A failover that paused a working cluster was planned, whatever its recovery is called.
  const shownKind = kind === "failover" && pauses.length > 0 ? "switchover" : kind;
  // An election may end a rehearsal on a third server.
  const isBack = kind !== "rehearsal" || runs.at(-1)?.handover?.to === from;
  const isDone = (outcome === "done" || outcome === "differs") && to !== null && isBack;
  return {
    kind: shownKind === "failover" ? "possible-outage" : "planned",
    fromMs: startedAt,
    lengthMs,
    what: translate(isDone ? `report/event.${shownKind}.to` : `report/event.${shownKind}`, { successor: to ?? "" }),
    outcome: outcome === "done" ? "" : translate(`report/outcome.change.${outcome}`),
    downtime:
      measured.length > 0
        ? { text: measuredText, tone: "plain" }
        : describePause(formatter, period, startedAt, lengthMs),
    loss: sumLosses(runs.map((run) => toLossTotal(assessRunLoss(run)))),
  };
}

function describePause(formatter: ReportFormatter, period: PeriodSummary, atMs: number, lengthMs: number): TonedText {
  if (lengthMs > 0) return { text: formatter.length(lengthMs), tone: "plain" };
  const wasWatched = period.levels.some((one) => intervalsOverlap(one, { fromMs: atMs, untilMs: atMs }));
  return wasWatched
    ? { text: formatter.translate("report/cell.none-seen"), tone: "quiet" }
    : describeUnknown(formatter);
}

/** A stop that outlasts a gap in monitoring has one line, with its monitored time. */
function listStopEvents(
  { translate, length, sentence }: ReportFormatter,
  period: PeriodSummary,
): readonly ClusterEvent[] {
  const { stops } = period;
  return [...new Map(stops.map((one) => [one.at, one])).values()].map(({ operator, at, end }) => {
    const lengthMs = sumOverlapMs(
      stops.filter((one) => one.at === at),
      period,
    );
    return {
      kind: "planned",
      fromMs: at,
      lengthMs,
      what: sentence(translate("report/stop-row", { operator })),
      outcome: translate(end === "lasts" ? "report/outcome.still-stopped" : "report/outcome.stopped", {
        length: length(lengthMs),
      }),
      downtime: { text: translate("report/cell.not-counted"), tone: "quiet" },
      loss: null,
    };
  });
}

function describeNone({ translate }: ReportFormatter): TonedText {
  return { text: translate("report/cell.none"), tone: "quiet" };
}

function describeUnknown({ translate }: ReportFormatter): TonedText {
  return { text: translate("report/level.unknown"), tone: "unknown" };
}
