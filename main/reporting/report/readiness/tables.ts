// The parts of a readiness result, as text and as Markdown. Cluster and fleet reports show some of them too.
import { compareSeverity } from "../../../../contract/logic/level";
import {
  type RankedFix,
  describeDomain,
  getAnswerMark,
  getReadinessLevel,
  levelByLossEffect,
  listDomainLosses,
  listOpenRisks,
  rankFixes,
  summarizeAnswer,
  summarizeLosses,
} from "../../../../contract/logic/readiness";
import { readinessQuestions } from "../../../../contract/model/choices";
import type { ClusterReadiness } from "../../../../contract/model/readiness";
import type { OpenRisk } from "../first-page/model";
import type { ReportFormatter } from "../formatter";
import { escapeMarkdown, formatMarkdownCode, formatMarkdownTable } from "../markdown-text";

export interface AnswerRow {
  readonly question: string;
  readonly mark: ReturnType<typeof getAnswerMark>;
  readonly summary: string;
  /** The risks that the answer has, and what it rests on. */
  readonly details: string;
}

export function listAnswerRows(
  formatter: ReportFormatter,
  cluster: ClusterReadiness,
  nowMs: number,
): readonly AnswerRow[] {
  const { translate, translateMessage, sentence, join, at } = formatter;
  return cluster.answers.map((answer) => {
    const { question, details, atMs } = answer;
    const mark = getAnswerMark(cluster, answer);
    const summary = translateMessage(summarizeAnswer(answer, nowMs));
    const problems = cluster.risks.filter((risk) => risk.question === question).map(({ problem }) => problem);
    // Most answers are as old as the check, whose time is given once.
    const isOlder = atMs !== null && Math.abs(cluster.checkedAt - atMs) > 5 * 60_000;
    return {
      question: translate(`readiness/question.${question}`),
      mark,
      summary: mark === "accepted" ? translate("report/readiness.accepted", { summary }) : summary,
      details: join([
        ...new Set([...problems, ...details].map((one) => sentence(translateMessage(one)))),
        isOlder ? translate("report/readiness.as-of", { when: at(atMs) }) : "",
      ]),
    };
  });
}

export function sortWorstFirst(clusters: readonly ClusterReadiness[]): readonly ClusterReadiness[] {
  const countCritical = (one: ClusterReadiness): number =>
    listOpenRisks(one).filter(({ level }) => level === "critical").length;
  return clusters.toSorted(
    (one, other) =>
      compareSeverity(getReadinessLevel([one]), getReadinessLevel([other])) ||
      countCritical(other) - countCritical(one) ||
      one.name.localeCompare(other.name, "en", { numeric: true }),
  );
}

export function formatAnswerList(formatter: ReportFormatter, cluster: ClusterReadiness, nowMs: number): string {
  const headers = (["report/readiness.question", "report/readiness.answer", "report/csv.more"] as const).map((code) =>
    formatter.translate(code),
  );
  const rows = listAnswerRows(formatter, cluster, nowMs).map(({ question, summary, details }) => [
    question,
    summary,
    details,
  ]);
  return `${formatMarkdownTable(headers, rows)}\n\n${escapeMarkdown(describeCheckTime(formatter, cluster))}`;
}

export function describeCheckTime(
  { translate, at }: ReportFormatter,
  { checkedAt }: Pick<ClusterReadiness, "checkedAt">,
): string {
  return translate("report/readiness.checked", { when: at(checkedAt) });
}

export function listMatrixHeaders({ translate }: ReportFormatter): readonly string[] {
  return [translate("report/csv.cluster"), ...readinessQuestions.map((one) => translate(`readiness/question.${one}`))];
}

const markSymbols = {
  critical: "✖ ",
  degraded: "✖ ",
  watch: "! ",
  unknown: "? ",
  ok: "✔ ",
  accepted: "",
  "not-applicable": "",
};

export function formatAnswerMatrix(
  formatter: ReportFormatter,
  clusters: readonly ClusterReadiness[],
  nowMs: number,
): string {
  const rows = sortWorstFirst(clusters).map((one) => [
    one.name,
    ...listAnswerRows(formatter, one, nowMs).map(({ mark, summary }) => markSymbols[mark] + summary),
  ]);
  return formatMarkdownTable(listMatrixHeaders(formatter), rows);
}

/** Lists the hosts, machines, racks and zones whose loss a cluster would not survive as it is meant to. */
export function listHarmfulLosses(
  formatter: ReportFormatter,
  clusters: readonly ClusterReadiness[],
): readonly OpenRisk[] {
  const { translateMessage, sentence, join } = formatter;
  return listDomainLosses(clusters)
    .filter(({ effect }) => levelByLossEffect[effect] !== "ok")
    .map(({ domain, effect, clusters: affected }) => ({
      level: levelByLossEffect[effect],
      title: translateMessage(describeDomain(domain)),
      detail: join((affected[0]?.reasons ?? []).slice(0, 2).map((one) => sentence(translateMessage(one)))),
      toDo: join(summarizeLosses(affected).map((one) => sentence(translateMessage(one)))),
    }));
}

interface FixText {
  readonly level: RankedFix["level"];
  readonly title: string;
  readonly risks: readonly string[];
  readonly advice: readonly string[];
  readonly steps: readonly { readonly place: string; readonly text: string }[];
}

const maxReasons = 3;

export function listFixTexts(formatter: ReportFormatter, clusters: readonly ClusterReadiness[]): readonly FixText[] {
  const { translate, translateMessage, sentence, join } = formatter;
  return rankFixes(clusters).map(({ fix, level, risks }) => ({
    level,
    title: translateMessage(fix.title),
    risks: risks.map(({ cluster, risk: { problem, reasons } }) => {
      const text = join([
        ...[problem, ...reasons.slice(0, maxReasons)].map((one) => sentence(translateMessage(one))),
        reasons.length > maxReasons ? translate("report/more", { count: reasons.length - maxReasons }) : "",
      ]);
      return clusters.length === 1 ? text : translate("service/about", { name: cluster.name, text });
    }),
    advice: fix.advice.map((one) => sentence(translateMessage(one))),
    steps: [
      ...fix.steps.map(({ place, text }) => ({ place: translateMessage(place), text })),
      ...(fix.command === null ? [] : [{ place: "", text: fix.command }]),
    ],
  }));
}

export function listFixBlocks(formatter: ReportFormatter, clusters: readonly ClusterReadiness[]): readonly string[] {
  const blocks = listFixTexts(formatter, clusters).flatMap(({ level, title, risks, advice, steps }, at) => [
    `### ${at + 1}. ${escapeMarkdown(title)} (${formatter.translate(`report/level.${level}`)})`,
    ...[...risks, ...advice].map(escapeMarkdown),
    ...steps.flatMap(({ place, text }) => [...(place === "" ? [] : [escapeMarkdown(place)]), formatMarkdownCode(text)]),
  ]);
  return blocks.length === 0 ? [] : [`## ${formatter.translate("report/readiness.fixes")}`, ...blocks];
}

export function listAcceptedRisks(
  formatter: ReportFormatter,
  clusters: readonly ClusterReadiness[],
): readonly string[] {
  const { translate, translateMessage, sentence, at } = formatter;
  return clusters.flatMap(({ name, risks }) =>
    risks.flatMap(({ problem, acceptance }) => {
      if (acceptance === null) return [];
      return translate("report/readiness.acceptance", {
        name,
        problem: sentence(translateMessage(problem)),
        operator: acceptance.operator,
        until: acceptance.untilMs === null ? translate("report/readiness.no-end") : at(acceptance.untilMs),
        reason: sentence(acceptance.reason),
      });
    }),
  );
}

export function listAcceptedBlocks(
  formatter: ReportFormatter,
  clusters: readonly ClusterReadiness[],
): readonly string[] {
  const items = listAcceptedRisks(formatter, clusters).map((one) => `- ${escapeMarkdown(one)}`);
  return items.length === 0 ? [] : [`## ${formatter.translate("report/readiness.accepted-risks")}`, items.join("\n")];
}
