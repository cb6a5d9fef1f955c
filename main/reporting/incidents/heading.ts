import { readFacts } from "../../../contract/i18n/facts";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { IncidentDetails } from "../../../contract/model/history/incident";
import type { LostAmountFacts } from "../../../contract/model/message-facts";
import type { KeyFigure, PageHeading, TonedText } from "../report/first-page/model";
import type { ReportFormatter } from "../report/formatter";

/** Opens an incident's export like a report: one sentence and four figures. */
export function buildIncidentHeading(
  formatter: ReportFormatter,
  details: IncidentDetails,
  sentence: string,
): PageHeading {
  const { translate, days } = formatter;
  return {
    kind: translate("incident/report"),
    period: days(details.detectedMs, details.untilMs),
    title: formatNameList(details.clusters.map(({ name }) => name)),
    badge: "",
    subtitle: "",
    sentence,
    figures: [
      describeDuration(formatter, details),
      { label: translate("report/figure.loss"), note: "", ...describeLoss(formatter, details) },
      ...listResponseTimes(formatter, details),
    ],
  };
}

function describeDuration({ translate, length }: ReportFormatter, details: IncidentDetails): KeyFigure {
  const { severity, state, lengthMs } = details;
  return {
    label: translate(severity === "slow" ? "incident/figure.slow" : "incident/column.duration"),
    text: severity === "takeover" ? translate("report/cell.brief") : length(lengthMs),
    tone: state === "ongoing" ? "critical" : "plain",
    note: state === "resolved" ? "" : translate(`incident/state.${state}`),
  };
}

/** Restates the last clause of the summary, so that the two cannot differ. */
function describeLoss(
  { translate, translateMessage }: ReportFormatter,
  { summary, state }: IncidentDetails,
): TonedText {
  const { code, facts = {} } = summary.at(-1) ?? {};
  const formatAmount = (): string => translateMessage({ code: readFacts<LostAmountFacts>(facts).amount ?? "", facts });
  if (code === "incident/lost.exactly") return { text: formatAmount(), tone: "critical" };
  if (code === "incident/lost.at-least")
    return { text: translate("report/at-least", { amount: formatAmount() }), tone: "critical" };
  if (code === "incident/lost.some") return { text: translate("report/cell.uncounted"), tone: "critical" };
  if (code === "incident/lost.none") return { text: translate("report/cell.none"), tone: "plain" };
  if (code === "incident/lost.unknown" || state !== "resolved")
    return { text: translate("report/level.unknown"), tone: "unknown" };
  return { text: translate("report/cell.none-known"), tone: "quiet" };
}

function listResponseTimes(
  { translate, length }: ReportFormatter,
  { began, detectedMs, actedMs }: IncidentDetails,
): readonly KeyFigure[] {
  const detection = began === null ? translate("report/level.unknown") : length(detectedMs - began.atMs);
  return [
    {
      label: translate("incident/figure.detection"),
      text: detection,
      tone: began === null ? "unknown" : "plain",
      note: began?.source === "poll" ? translate("incident/figure.at-most") : "",
    },
    {
      label: translate("incident/figure.action"),
      text: actedMs === null ? "–" : length(Math.max(0, actedMs - detectedMs)),
      tone: "plain",
      note: actedMs === null ? translate("incident/acted.never") : "",
    },
  ];
}
