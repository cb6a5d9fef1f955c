// The readiness report, for people and for spreadsheets.
import type { Catalogue, Message } from "../../../../contract/i18n/message";
import {
  describeReadiness,
  listOpenRisks,
  listProtectedClusters,
  rankFixes,
  summarizeAnswer,
} from "../../../../contract/logic/readiness";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { ReadinessReport } from "../../../../contract/model/history/report";
import type { ClusterReadiness } from "../../../../contract/model/readiness";
import { formatCsv, getCsvLevelCode } from "../csv";
import { listHeadingBlocks } from "../first-page/markdown";
import type { PageHeading } from "../first-page/model";
import { type ReportFormatter, createReportFormatter } from "../formatter";
import { escapeMarkdown, formatMarkdownTable } from "../markdown-text";
import { countAnswers, describeAnswer } from "./figures";
import {
  formatAnswerList,
  formatAnswerMatrix,
  listAcceptedBlocks,
  listFixBlocks,
  listHarmfulLosses,
  sortWorstFirst,
} from "./tables";

const topFixCount = 3;

export function buildReadinessHeading(
  formatter: ReportFormatter,
  { clusters, unchecked, generatedAt }: ReadinessReport,
): PageHeading {
  const { translate, translateMessage, sentence, join, days } = formatter;
  const hosts = new Set(clusters.flatMap(({ losses }) => losses.flatMap(({ domain }) => domain.nodes)));
  const open = clusters.flatMap(listOpenRisks);
  const criticalCount = open.filter(({ level }) => level === "critical").length;
  const names = formatNameList(unchecked.map(({ name }) => name));
  const [only] = clusters.length === 1 && unchecked.length === 0 ? clusters : [];
  return {
    kind: translate("report/title.readiness"),
    period: days(generatedAt, generatedAt),
    title: only?.name ?? translate("readiness/title"),
    badge: only?.environment ? translate(`report/environment.${only.environment}`) : "",
    subtitle: only
      ? translateMessage({ code: `${only.engine}/title`, facts: {} })
      : translate("report/subtitle.fleet", { count: clusters.length, hosts: hosts.size }),
    sentence: join([
      sentence(translateMessage(describeReadiness(clusters).headline)),
      unchecked.length === 0 ? "" : translate("report/readiness.unchecked", { names }),
    ]),
    figures: [
      ...(["host-loss", "recovery", "backup"] as const).map((question) =>
        only ? describeAnswer(formatter, only, question, generatedAt) : countAnswers(formatter, clusters, question),
      ),
      {
        label: translate("service/risks"),
        text: String(open.length),
        tone: criticalCount > 0 ? "critical" : "plain",
        note: open.length === 0 ? "" : translate("report/note.critical", { count: criticalCount }),
      },
    ],
  };
}

export function listTopFixes(
  { translate, translateMessage }: ReportFormatter,
  clusters: readonly ClusterReadiness[],
): readonly { readonly title: string; readonly gain: string }[] {
  return rankFixes(clusters)
    .slice(0, topFixCount)
    .map((one) => {
      const protectedNames = listProtectedClusters(one).map(({ name }) => name);
      const [problem = ""] = one.risks.map(({ risk }) => translateMessage(risk.problem));
      return {
        title: translateMessage(one.fix.title),
        gain:
          protectedNames.length > 1
            ? translate("readiness/protects", { names: formatNameList(protectedNames) })
            : problem,
      };
    });
}

export function describeOrigin({ translate, at, join, timeZone }: ReportFormatter, report: ReadinessReport): string {
  const { generatedAt, operator, appVersion } = report;
  return join([
    translate("report/readiness.method"),
    translate("report/readiness.made", { when: at(generatedAt), operator, version: appVersion }),
    translate("report/foot.zone", { zone: timeZone }),
  ]);
}

export function formatReadinessMarkdown(report: ReadinessReport, catalogue: Catalogue): string {
  const formatter = createReportFormatter(report, catalogue);
  const { translate, sentence, join } = formatter;
  const { clusters, generatedAt } = report;
  const topFixes = listTopFixes(formatter, clusters).map(
    ({ title, gain }, at) => `${at + 1}. **${escapeMarkdown(sentence(title))}** ${escapeMarkdown(sentence(gain))}`,
  );
  const losses = listHarmfulLosses(formatter, clusters).map(({ title, detail, toDo }) => [title, join([toDo, detail])]);
  const lossHeaders = [translate("report/readiness.lost"), translate("report/readiness.effect")];
  const blocks = [
    ...listHeadingBlocks(buildReadinessHeading(formatter, report)),
    ...(topFixes.length === 0 ? [] : [`## ${translate("report/readiness.top")}`, topFixes.join("\n")]),
    `## ${translate("report/readiness.answers")}`,
    formatAnswerMatrix(formatter, clusters, generatedAt),
    ...(losses.length === 0
      ? []
      : [`## ${translate("report/readiness.losses")}`, formatMarkdownTable(lossHeaders, losses)]),
    ...listFixBlocks(formatter, clusters),
    ...listAcceptedBlocks(formatter, clusters),
    `## ${translate("report/readiness.evidence")}`,
    ...sortWorstFirst(clusters).flatMap((one) => [
      `### ${escapeMarkdown(one.name)}`,
      formatAnswerList(formatter, one, generatedAt),
    ]),
    escapeMarkdown(describeOrigin(formatter, report)),
  ];
  return `${blocks.join("\n\n")}\n`;
}

const csvHeaderCodes = [
  ...([
    "report/csv.cluster",
    "report/csv.environment",
    "report/readiness.question",
    "report/readiness.answer",
  ] as const),
  ...(["report/csv.summary", "report/csv.as-of", "report/csv.level", "report/risk.column", "report/csv.more"] as const),
  ...(["report/to-do", "report/csv.command", "report/csv.accepted-by", "report/csv.accepted-until"] as const),
  ...(["report/csv.accepted-reason", "report/csv.risk-code"] as const),
];

/** Has a row for each risk, and one for each answer that has none. */
export function formatReadinessCsv(report: ReadinessReport, catalogue: Catalogue): string {
  const formatter = createReportFormatter(report, catalogue);
  const { translate } = formatter;
  const rows = [
    ...report.clusters.flatMap((one) => listCsvRows(formatter, one, report.generatedAt)),
    ...report.unchecked.map(({ name }) => [
      name,
      "",
      "",
      translate("readiness/answer.unknown"),
      translate("report/note.unchecked"),
    ]),
  ];
  const headers = csvHeaderCodes.map((code) => translate(code));
  return formatCsv([headers, ...rows.map((row) => headers.map((_, at) => row[at] ?? ""))]);
}

function listCsvRows(
  formatter: ReportFormatter,
  cluster: ClusterReadiness,
  nowMs: number,
): readonly (readonly string[])[] {
  const { translate, translateMessage, at, sentence, join } = formatter;
  return cluster.answers.flatMap((answer) => {
    const start = [
      cluster.name,
      cluster.environment ?? "",
      translate(`readiness/question.${answer.question}`),
      translate(`readiness/answer.${answer.answer}`),
      translateMessage(summarizeAnswer(answer, nowMs)),
      answer.atMs === null ? "" : at(answer.atMs),
    ];
    const explain = (reasons: readonly Message[]): string =>
      join([...reasons, ...answer.details].map((one) => sentence(translateMessage(one))));
    const risks = cluster.risks.filter(({ question }) => question === answer.question);
    if (risks.length === 0) return [[...start, "", "", explain([])]];
    return risks.map(({ level, problem, reasons, fix, acceptance, code }) => [
      ...start,
      translate(getCsvLevelCode(level)),
      translateMessage(problem),
      explain(reasons),
      translateMessage(fix.title),
      [...fix.steps.flatMap(({ place, text }) => [translateMessage(place), text]), fix.command ?? ""].join("\n").trim(),
      acceptance?.operator ?? "",
      acceptance?.untilMs == null ? "" : at(acceptance.untilMs),
      acceptance?.reason ?? "",
      code,
    ]);
  });
}
