import type { Catalogue } from "../../../contract/i18n/message";
import type { Report } from "../../../contract/model/history/report";
import { getCurrentStateCode } from "./first-page/cluster-page";
import { listPeriodEvents } from "./first-page/events";
import {
  describeAvailability,
  describeBackupAge,
  describeDataLost,
  describeDowntime,
  hasHistory,
} from "./first-page/figures";
import { buildFleetPage } from "./first-page/fleet-page";
import { listFirstPageBlocks } from "./first-page/markdown";
import type { KeyFigure } from "./first-page/model";
import { type ReportFormatter, createReportFormatter } from "./formatter";
import { formatJsonReport } from "./json";
import { formatMarkdownReport } from "./markdown";
import { formatMarkdownTable } from "./markdown-text";

export function listClusterFigures(formatter: ReportFormatter, report: Report): readonly KeyFigure[] {
  const { period } = report;
  const loss = describeDataLost(formatter, listPeriodEvents(formatter, report), [report]);
  const isLossKnown = hasHistory(period) || loss.tone === "critical";
  return [
    describeAvailability(formatter, period),
    describeDowntime(formatter, period),
    isLossKnown ? loss : { ...loss, text: formatter.translate("report/level.unknown"), tone: "unknown" },
    describeBackupAge(formatter, report),
  ];
}

export const figureColumnCodes = [
  "service/availability",
  "report/figure.downtime",
  "report/figure.loss",
  "report/figure.backup",
] as const;

export function formatFleetMarkdown(
  reports: readonly Report[],
  catalogue: Catalogue,
  unreadableClusters: readonly string[],
): string {
  const formatter = createReportFormatter(reports[0] ?? { language: "en" }, catalogue);
  const { translate } = formatter;
  const page = buildFleetPage(formatter, reports, unreadableClusters);
  const rows = page.reports.map((report) => [
    report.assessment.name,
    translate(getCurrentStateCode(report)),
    ...listClusterFigures(formatter, report).map(({ text }) => text),
  ]);
  const blocks = [
    ...listFirstPageBlocks(formatter, page),
    `## ${translate("report/each-cluster")}`,
    formatMarkdownTable(
      (["report/csv.cluster", "report/now", ...figureColumnCodes] as const).map((code) => translate(code)),
      rows,
    ),
  ];
  return [`${blocks.join("\n\n")}\n`, ...page.reports.map((report) => formatMarkdownReport(report, catalogue))].join(
    "\n",
  );
}

/** Formats several reports as one JSON document. Each report has its own digest, as in a single-cluster export. */
export function formatFleetJson(reports: readonly object[], unreadableClusters: readonly string[]): string {
  return `{"reports":[${reports.map((one) => formatJsonReport(one).trimEnd()).join(",")}],"unread":${JSON.stringify(unreadableClusters)}}\n`;
}
