import type { ReportFormatter } from "../formatter";
import { escapeMarkdown, formatMarkdownTable } from "../markdown-text";
import { formatAnswerList, formatAnswerMatrix } from "../readiness/tables";
import { formatLoss } from "./figures";
import type { FirstPage, PageHeading } from "./model";

export function listHeadingBlocks({
  kind,
  period,
  title,
  badge,
  subtitle,
  sentence,
  figures,
}: PageHeading): readonly string[] {
  return [
    `# ${escapeMarkdown(title)}`,
    escapeMarkdown([kind, period, badge, subtitle].filter((one) => one !== "").join(" · ")),
    `**${escapeMarkdown(sentence)}**`,
    formatMarkdownTable(
      figures.map(({ label }) => label),
      [figures.map(({ text }) => text), figures.map(({ note }) => note)],
    ),
  ];
}

/** Lists the blocks of a first page. Markdown has no chart, and no end of the sheet that would cut a list. */
export function listFirstPageBlocks(formatter: ReportFormatter, page: FirstPage): readonly string[] {
  const { translate } = formatter;
  const risks = page.risks.map(({ level, title, detail, toDo }) => [
    translate(`report/level.${level}`),
    formatter.join([formatter.sentence(title), detail]),
    toDo,
  ]);
  return [
    ...listHeadingBlocks(page),
    ...(page.hasHistory ? [] : listReadinessBlocks(formatter, page)),
    ...(page.events.length === 0 ? [] : [`## ${translate("service/incidents")}`, formatEvents(formatter, page)]),
    `## ${translate("service/risks")}`,
    risks.length === 0
      ? translate("service/risks.none")
      : formatMarkdownTable(
          [translate("report/csv.level"), translate("report/risk.column"), translate("report/to-do")],
          risks,
        ),
    escapeMarkdown(page.footnote),
  ];
}

function listReadinessBlocks(formatter: ReportFormatter, { reports, isFleet }: FirstPage): readonly string[] {
  const checked = reports.flatMap(({ readiness }) => readiness ?? []);
  const [first] = checked;
  if (first === undefined) return [];
  const nowMs = reports[0]?.generatedAt ?? 0;
  const table = isFleet ? formatAnswerMatrix(formatter, checked, nowMs) : formatAnswerList(formatter, first, nowMs);
  return [`## ${formatter.translate("readiness/title")}`, table];
}

function formatEvents(formatter: ReportFormatter, { events, isFleet }: FirstPage): string {
  const { translate, moment, join } = formatter;
  const headers = (["report/when", "report/happened", "report/figure.downtime", "report/figure.loss"] as const).map(
    (code) => translate(code),
  );
  const rows = events.map(({ number, fromMs, clusterName, what, outcome, downtime, loss }) => [
    String(number ?? ""),
    moment(fromMs),
    join([isFleet ? translate("service/about", { name: clusterName, text: what }) : what, outcome]),
    downtime.text,
    loss === null ? "–" : formatLoss(formatter, loss).text,
  ]);
  return formatMarkdownTable(["", ...headers], rows);
}
