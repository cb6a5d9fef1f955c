// A readiness question as one of a first page's four figures.
import { findAnswer, getAnswerMark, summarizeAnswer } from "../../../../contract/logic/readiness";
import type { ClusterReadiness, ReadinessAnswer, ReadinessQuestion } from "../../../../contract/model/readiness";
import type { KeyFigure } from "../first-page/model";
import type { ReportFormatter } from "../formatter";

function describeUnchecked({ translate }: ReportFormatter, question: ReadinessQuestion): KeyFigure {
  return {
    label: translate(`readiness/question.${question}`),
    text: translate("readiness/answer.unknown"),
    tone: "unknown",
    note: translate("report/note.unchecked"),
  };
}

export function describeAnswer(
  formatter: ReportFormatter,
  cluster: ClusterReadiness | null | undefined,
  question: ReadinessQuestion,
  nowMs: number,
): KeyFigure {
  const { translate, translateMessage } = formatter;
  const answer = cluster ? findAnswer(cluster, question) : undefined;
  if (!cluster || answer === undefined) return describeUnchecked(formatter, question);
  const mark = getAnswerMark(cluster, answer);
  const text = translate(`readiness/answer.${answer.answer}`);
  const summary =
    mark === "accepted" ? translate("readiness/accepted") : translateMessage(summarizeAnswer(answer, nowMs));
  return {
    label: translate(`readiness/question.${question}`),
    text,
    tone: mark === "ok" || mark === "accepted" ? "plain" : mark === "not-applicable" ? "quiet" : mark,
    note: summary === text ? "" : summary,
  };
}

/** Counts the clusters that answer yes, among those to which the question applies. */
export function countAnswers(
  formatter: ReportFormatter,
  clusters: readonly ClusterReadiness[],
  question: ReadinessQuestion,
): KeyFigure {
  const { translate, language } = formatter;
  if (clusters.length === 0) return describeUnchecked(formatter, question);
  const label = translate(`readiness/question.${question}`);
  const count = (wanted: ReadinessAnswer["answer"]): number =>
    clusters.filter((one) => findAnswer(one, question)?.answer === wanted).length;
  const all = clusters.length - count("not-applicable");
  if (all === 0) return { label, text: translate("readiness/answer.not-applicable"), tone: "quiet", note: "" };
  if (count("unknown") === all)
    return { label, text: translate("readiness/answer.unknown"), tone: "unknown", note: "" };
  const notes = [
    ...(count("no") > 0 ? [translate("report/note.no", { count: count("no") })] : []),
    ...(count("unknown") > 0 ? [translate("report/note.unknown", { count: count("unknown") })] : []),
  ];
  return {
    label,
    text: translate("report/count-of", { count: count("yes"), all }),
    tone: "plain",
    note: notes.join(language === "en" ? ", " : "，"),
  };
}
