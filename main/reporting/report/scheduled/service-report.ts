import type { Catalogue, Language, Message, MessageCode } from "../../../../contract/i18n/message";
import { getNumericMetricValue } from "../../../../contract/logic/balance-limits";
import { listRootCauseFindings } from "../../../../contract/logic/findings";
import { compareSeverity } from "../../../../contract/logic/level";
import { listOpenRisks as listReadinessRisks } from "../../../../contract/logic/readiness";
import { redact } from "../../../../contract/logic/redact";
import { joinClauses } from "../../../../contract/logic/statements/incident";
import { evaluateBalance, evaluateConsistency, formatNameList } from "../../../../contract/logic/verdicts";
import type { ReportSchedule, ReportedRisks, ServiceReport } from "../../../../contract/model/alerts";
import type { HealthLevel } from "../../../../contract/model/health";
import type { TimeInterval } from "../../../../contract/model/history/event-history";
import type { IncidentSummary } from "../../../../contract/model/history/incident";
import type { ReadinessRisk } from "../../../../contract/model/readiness";
import { listSinglePointsOfFailure } from "../../../../contract/model/tolerance";
import { type ReportFormatter, createReportFormatter } from "../formatter";
import { renderServiceHtml } from "../html/service-report";
import type { Availability } from "./availability";
import { type ClusterNow, listWorsened } from "./worsening";

export interface ClusterService extends ClusterNow {
  readonly name: string;
  readonly availability: Availability;
  readonly previous: Availability;
  /** What the previous report found. Undefined if it did not cover the cluster. */
  readonly reported: ReportedRisks | undefined;
}

export interface ServiceReportInput {
  readonly schedule: ReportSchedule;
  readonly period: TimeInterval;
  readonly clusters: readonly ClusterService[];
  readonly incidents: readonly IncidentSummary[];
  readonly previousIncidentCount: number;
  readonly problems: readonly Message[];
}

const verdictsWorstFirst: readonly Availability["verdict"][] = ["missed", "unconfirmed", "met-while-monitored", "met"];
const maxRisksPerCluster = 3;

/** Writes the daily or weekly report. Every section lists its worst entries first, because a chat shows only the first few. */
export function buildServiceReport(input: ServiceReportInput, catalogue: Catalogue, language: Language): ServiceReport {
  const {
    schedule: { frequency, targetPercent, timeZone },
    period,
    incidents,
    problems,
  } = input;
  const formatter = createReportFormatter({ language, timeZone }, catalogue);
  const { translate, translateMessage } = formatter;
  const rank = ({ availability }: ClusterService): number => verdictsWorstFirst.indexOf(availability.verdict);
  const clusters = input.clusters.toSorted((one, other) => rank(one) - rank(other));
  const count = (verdict: Availability["verdict"]): number =>
    clusters.filter(({ availability }) => availability.verdict === verdict).length;
  const worst = clusters[0]?.availability.verdict ?? "unconfirmed";
  const hasPrevious = clusters.some(({ previous }) => previous.percent !== null);
  const risks = clusters
    .toSorted((one, other) => compareSeverity(one.current?.level ?? "unknown", other.current?.level ?? "unknown"))
    .flatMap((one) =>
      listOpenRisks(formatter, one).map((text) => translate("service/about", { name: one.name, text })),
    );
  const worse = clusters
    .flatMap((one) => describeWorsening(formatter, one))
    .sort((one, other) => compareSeverity(one.level, other.level));
  const sections: readonly (readonly [MessageCode, readonly string[]])[] = [
    ["service/worse", listWorseLines(formatter, worse, clusters)],
    ["service/availability", clusters.map((one) => describeAvailability(formatter, one))],
    [
      "service/incidents",
      [
        translate(hasPrevious ? "service/incident-count" : "service/incident-count.first", {
          count: incidents.length,
          before: input.previousIncidentCount,
        }),
        ...incidents
          .toSorted((one, other) => other.untilMs - other.detectedMs - (one.untilMs - one.detectedMs))
          .map((one) => describeIncident(formatter, one)),
      ],
    ],
    ["service/capacity", describeCapacity(formatter, clusters)],
    ["service/risks", risks.length > 0 ? risks : [translate("service/risks.none")]],
    ["incident/problems", [...new Set(problems.map(translateMessage))]],
  ];
  const title = translate(`service/title.${frequency}`, {
    verdict: clusters.length === 0 ? "service/summary.empty" : `service/summary.${worst}`,
    count: count(worst),
    all: clusters.length,
    target: String(targetPercent),
  });
  const subtitle = translate("report/period-in-zone", { from: period.fromMs, until: period.untilMs, zone: timeZone });
  const written = sections
    .filter(([, lines]) => lines.length > 0)
    .map(([code, lines]) => ({ heading: translate(code), lines: lines.map((line) => redact(line)) }));
  const tint = worst === "missed" ? "critical" : worst === "met" ? "ok" : "unknown";
  return {
    title,
    subtitle,
    sections: written,
    html: renderServiceHtml(formatter, { title, subtitle, sections: written }, tint),
    data: { ...collectData(input), worse: worse.map((one) => ({ ...one, text: redact(one.text) })) },
  };
}

function collectData({ schedule, period, clusters, incidents }: ServiceReportInput): ServiceReport["data"] {
  return {
    from: new Date(period.fromMs).toISOString(),
    until: new Date(period.untilMs).toISOString(),
    targetPercent: schedule.targetPercent,
    clusters: clusters.map(({ name, availability, previous }) => {
      const service = { ...availability, previousPercent: previous.percent };
      return { name, ...service, service };
    }),
    incidents: incidents.map(({ incidentId, began, detectedMs, lengthMs, state }) => ({
      incidentId,
      state,
      detectedAt: new Date(detectedMs).toISOString(),
      detectMs: began && detectedMs - began.atMs,
      recoverMs: state === "resolved" ? lengthMs : null,
    })),
  };
}

interface Worsening {
  readonly name: string;
  readonly kind: "availability" | "finding" | "risk";
  readonly level: HealthLevel;
  readonly text: string;
}

function describeWorsening(formatter: ReportFormatter, cluster: ClusterService): readonly Worsening[] {
  const { translate, finding } = formatter;
  const { name, availability, previous } = cluster;
  const { findings, risks } = listWorsened(cluster, cluster.reported);
  const worse: Worsening[] = [
    ...findings.map((one) => ({ name, kind: "finding" as const, level: one.level, text: finding(one) })),
    ...risks.map((one) => ({ name, kind: "risk" as const, level: one.level, text: describeRisk(formatter, one) })),
  ];
  const [now, before] = [availability.percent, previous.percent];
  // A few slow polls lower the percentage too, and are no news.
  const hasFallen = now !== null && before !== null && now < before && availability.downMs > previous.downMs;
  if (!hasFallen) return worse;
  const text = translate("service/worse.availability", { before: String(before), now: String(now) });
  return [
    { name, kind: "availability", level: availability.verdict === "missed" ? "critical" : "watch", text },
    ...worse,
  ];
}

function listWorseLines(
  { translate }: ReportFormatter,
  worse: readonly Worsening[],
  clusters: readonly ClusterService[],
): readonly string[] {
  const lines = worse.map(({ name, text }) => translate("service/about", { name, text }));
  if (clusters.every(({ reported }) => reported === undefined)) return [...lines, translate("service/worse.first")];
  const uncompared = clusters.filter(({ current, readiness, reported }) => !current || !readiness || !reported);
  if (uncompared.length === 0) return lines.length > 0 ? lines : [translate("service/worse.none")];
  return [
    ...lines,
    translate("service/worse.uncompared", { names: formatNameList(uncompared.map(({ name }) => name)) }),
  ];
}

function describeRisk(
  { translate, translateMessage, sentence }: ReportFormatter,
  { problem, fix }: ReadinessRisk,
): string {
  return translate("service/risk", {
    problem: sentence(translateMessage(problem)),
    fix: sentence(translateMessage(fix.title)),
  });
}

function describeAvailability(
  { translate }: ReportFormatter,
  { name, availability, previous }: ClusterService,
): string {
  const { percent, monitoredPercent, downMs, slowMs, stoppedMs, verdict } = availability;
  if (percent === null) return translate(stoppedMs > 0 ? "service/all-stopped" : "service/unmonitored", { name });
  return [
    translate("service/cluster", { name, percent: String(percent), verdict: `service/verdict.${verdict}` }),
    ...(downMs > 0 ? [translate("service/down", { downMs })] : []),
    ...(slowMs > 0 ? [translate("service/slow", { slowMs })] : []),
    ...(stoppedMs > 0 ? [translate("service/stopped", { stoppedMs })] : []),
    ...(verdict === "met" || monitoredPercent === 100
      ? []
      : [translate("service/monitored", { percent: String(monitoredPercent) })]),
    ...(previous.percent === null
      ? []
      : [
          translate(
            `service/change.${previous.percent === percent ? "none" : previous.percent < percent ? "up" : "down"}`,
            { percent: String(previous.percent) },
          ),
        ]),
  ].join(" ");
}

function describeIncident(
  { translate, translateMessage, at, language }: ReportFormatter,
  { clusters, summary, began, detectedMs }: IncidentSummary,
): string {
  return [
    translate("service/about", {
      name: `${at(detectedMs)} · ${formatNameList(clusters.map(({ name }) => name))}`,
      text: joinClauses(summary.map(translateMessage), language),
    }),
    began === null ? translate("service/detect.unknown") : translate("service/detect", { ms: detectedMs - began.atMs }),
  ].join(" ");
}

/** Names the fullest resource of each cluster. */
function describeCapacity({ translate }: ReportFormatter, clusters: readonly ClusterService[]): readonly string[] {
  return clusters
    .map(({ name, current }) => {
      const owners = [
        ...(current?.members ?? []).map(({ member, figures }) => ({ who: member, figures })),
        ...(current?.nodes ?? []).map(({ node, figures }) => ({ who: node, figures })),
      ];
      const resources = owners.flatMap(({ who, figures }) =>
        figures
          .filter(({ fillsUp, figure }) => fillsUp && figure.state !== "none")
          .map((one) => ({ who, figure: one.name, used: getNumericMetricValue(one.figure) ?? -1 })),
      );
      const [fullest] = resources.sort((one, other) => other.used - one.used);
      if (fullest === undefined || fullest.used < 0)
        return { used: Infinity, text: translate("service/capacity.unknown", { name }) };
      const text = translate("service/capacity.left", { name, ...fullest, left: Math.max(0, 1 - fullest.used) });
      return {
        used: fullest.used,
        text: resources.some(({ used }) => used < 0) ? `${text} ${translate("service/capacity.partly")}` : text,
      };
    })
    .sort((one, other) => other.used - one.used)
    .map(({ text }) => text);
}

function listOpenRisks(formatter: ReportFormatter, { current, readiness }: ClusterService): readonly string[] {
  const { translate, translateMessage, finding } = formatter;
  if (current === null) return [translate("report/verdict.stale")];
  const alone = readiness === null ? listSinglePointsOfFailure(current.ifGone) : [];
  const all = [
    ...listRootCauseFindings(current.findings).map(finding),
    ...(alone.length === 0 ? [] : [translate("service/risks.single", { members: formatNameList(alone) })]),
    ...[evaluateConsistency(current), evaluateBalance(current)].flatMap(({ level, headline }) =>
      level === "ok" || "level" in headline ? [] : [translateMessage(headline)],
    ),
    ...(readiness === null ? [] : listReadinessRisks(readiness).map((one) => describeRisk(formatter, one))),
  ];
  return all.length <= maxRisksPerCluster
    ? all
    : [...all.slice(0, maxRisksPerCluster), translate("report/more", { count: all.length - maxRisksPerCluster })];
}
