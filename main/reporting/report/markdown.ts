import type { Report } from "../../../contract/model/history/report";
import type { Catalogue, MessageCode } from "../../../contract/i18n/message";
import { describeBackupSource, listBackupFacts } from "../../../contract/logic/backups";
import { buildClusterPage } from "./first-page/cluster-page";
import { listFirstPageBlocks } from "./first-page/markdown";
import { createReportFormatter } from "./formatter";
import { formatJobItem, listJobItems } from "./jobs";
import { escapeMarkdown } from "./markdown-text";
import { formatAnswerList, listAcceptedBlocks } from "./readiness/tables";
import { buildReportSummary, type ReportEventRow } from "./summary";

/** Formats a cluster's report as Markdown, for a ticket, wiki or chat. */
export function formatMarkdownReport(report: Report, catalogue: Catalogue): string {
  const formatter = createReportFormatter(report, catalogue);
  const page = buildClusterPage(formatter, report);
  const summary = buildReportSummary(report, catalogue);
  const { period, notes, incidents, between, others, changes, now, caveats, risks, made } = summary;
  const { readiness, generatedAt } = report;
  const jobs = (report.jobs ? listJobItems(report.jobs) : []).map(({ name, lines }) =>
    formatJobItem(
      name,
      lines.map((line) => formatter.translateMessage(line)),
    ),
  );
  const formatSection = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [`## ${escapeMarkdown(title)}`, lines.join("\n")];
  const section = (code: MessageCode, lines: readonly string[]) => formatSection(formatter.translate(code), lines);
  const formatItem = (text: string): string => `- ${escapeMarkdown(text)}`;
  const formatRow = ({ since, length, what, more }: ReportEventRow): string =>
    [
      `- **${escapeMarkdown(since)}**, ${escapeMarkdown(length)}: ${escapeMarkdown(what)}`,
      ...more.map((one) => `  ${formatItem(one)}`),
    ].join("\n");
  return `${[
    ...listFirstPageBlocks(formatter, page),
    ...section("report/outage-details", incidents.filter(({ level }) => level === "critical").map(formatRow)),
    ...section(
      "report/between",
      between.map(({ what }) => formatItem(what)),
    ),
    ...section("report/others", others.map(formatRow)),
    ...(changes === null ? [] : formatSection(changes.title, changes.lines.map(formatItem))),
    ...section("report/now", [now, ...caveats, ...risks].map(formatItem)),
    ...section(
      "readiness/title",
      readiness && page.hasHistory ? [formatAnswerList(formatter, readiness, generatedAt)] : [],
    ),
    ...listAcceptedBlocks(formatter, readiness ? [readiness] : []),
    ...section("report/balance", [escapeMarkdown(summary.balance.text)]),
    ...section("report/consistency", [escapeMarkdown(summary.consistency.text)]),
    ...section("jobs/title", jobs.map(formatItem)),
    ...section("backup/title", report.assessment.backups ? [formatBackups(report, catalogue)] : []),
    ...section("report/monitoring", [period, ...notes, made].map(formatItem)),
  ].join("\n\n")}\n`;
}

function formatBackups(report: Report, catalogue: Catalogue): string {
  const { translate, translateMessage } = createReportFormatter(report, catalogue);
  const lines = (report.assessment.backups?.sources ?? []).flatMap((status) => [
    `- ${escapeMarkdown(translateMessage(describeBackupSource(status.source)))}`,
    ...listBackupFacts(status).map((fact) => `  - ${escapeMarkdown(fact.map(translateMessage).join(": "))}`),
  ]);
  return lines.join("\n") || translate("backup/none-known");
}
