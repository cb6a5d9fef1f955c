// What is wrong now or would go wrong, each with what to do.
import {
  getShortFindingMessage,
  getShownLevel,
  getStandingSinceMs,
  listRootCauseFindings,
} from "../../../../contract/logic/findings";
import { compareSeverity } from "../../../../contract/logic/level";
import { type RankedFix, listProtectedClusters, rankFixes } from "../../../../contract/logic/readiness";
import { selectTopSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { evaluateBalance, formatNameList } from "../../../../contract/logic/verdicts";
import type { Finding } from "../../../../contract/model/health";
import type { Report } from "../../../../contract/model/history/report";
import type { ReportFormatter } from "../formatter";
import type { OpenRisk } from "./model";

export function listClusterRisks(formatter: ReportFormatter, report: Report): readonly OpenRisk[] {
  const fixes = rankFixes(report.readiness ? [report.readiness] : []);
  return sortRisks([
    ...listPresentProblems(formatter, report),
    ...fixes.map((one) => describeFix(formatter, one)),
    ...listUnchecked(formatter, report.readiness ? [] : [report]),
  ]);
}

/** A fix that several clusters need is listed once. */
export function listFleetRisks(formatter: ReportFormatter, reports: readonly Report[]): readonly OpenRisk[] {
  const prefix = (names: readonly string[], risk: OpenRisk): OpenRisk => ({
    ...risk,
    title: formatter.translate("service/about", { name: formatNameList(names), text: risk.title }),
  });
  const present = reports.flatMap((report) =>
    listPresentProblems(formatter, report).map((risk) => prefix([report.assessment.name], risk)),
  );
  const fixes = rankFixes(reports.flatMap(({ readiness }) => readiness ?? [])).map((one) =>
    prefix(
      listProtectedClusters(one).map(({ name }) => name),
      describeFix(formatter, one),
    ),
  );
  const unchecked = reports.filter(({ readiness }) => !readiness);
  const names = unchecked.map(({ assessment }) => assessment.name);
  return sortRisks([...present, ...fixes, ...listUnchecked(formatter, unchecked).map((risk) => prefix(names, risk))]);
}

/** At the same level, what is wrong now stays ahead of what might go wrong. */
function sortRisks(risks: readonly OpenRisk[]): readonly OpenRisk[] {
  return risks.toSorted((one, other) => compareSeverity(one.level, other.level));
}

function describeFix(
  { translateMessage, translate, join }: ReportFormatter,
  { fix, level, risks }: RankedFix,
): OpenRisk {
  const problems = [...new Set(risks.map(({ risk }) => translateMessage(risk.problem)))];
  const reasons = (risks[0]?.risk.reasons ?? []).slice(0, 1).map(translateMessage);
  const more = problems.length > 1 ? [translate("report/risk.more", { count: problems.length - 1 })] : [];
  return { level, title: problems[0] ?? "", detail: join([...reasons, ...more]), toDo: translateMessage(fix.title) };
}

function listUnchecked({ translate }: ReportFormatter, reports: readonly Report[]): readonly OpenRisk[] {
  if (reports.length === 0) return [];
  const [title, detail, toDo] = [
    translate("report/risk.unchecked"),
    translate("report/risk.unchecked.detail"),
    translate("report/risk.unchecked.to-do"),
  ];
  return [{ level: "unknown", title, detail, toDo }];
}

/** Lists the unfinished recoveries, the present findings and an uneven load. */
function listPresentProblems(formatter: ReportFormatter, report: Report): readonly OpenRisk[] {
  const { translate, translateMessage, act, has, moment } = formatter;
  const { assessment, runs, isStale } = report;
  const open = runs
    .filter(({ state, endedAt }) => state === "in-doubt" || endedAt === null)
    .map((run): OpenRisk => {
      const kind = run.state === "in-doubt" ? "in-doubt" : "running";
      return {
        level: kind === "in-doubt" ? "critical" : "degraded",
        title: translate(`report/risk.${kind}`, { act: act(run) }),
        detail: translate("report/risk.since", { when: moment(run.approvedAt) }),
        toDo: translate(`report/risk.${kind}.to-do`),
      };
    });
  // For example, starting the old primary during a failover would be harmful.
  const mayAdvise = !isStale && open.length === 0;
  const found = listRootCauseFindings(assessment.findings).map((one): OpenRisk => ({
    level: getShownLevel(one),
    title: removeFullStop(translateMessage(getShortFindingMessage(one, has))),
    detail: describeSince(formatter, report, one),
    toDo: mayAdvise ? advise(formatter, report, one) : "",
  }));
  const { headline, action, level } = evaluateBalance(assessment);
  if (!mayAdvise || action === null || "level" in headline) return [...open, ...found];
  return [...open, ...found, { level, title: translateMessage(headline), detail: "", toDo: act(action) }];
}

/** A one-shot command sees every finding for the first time, so the history may know better. */
function describeSince(
  { translate, moment }: ReportFormatter,
  { period, generatedAt }: Report,
  finding: Finding,
): string {
  const isSame = ({ code, subject }: Finding): boolean =>
    code === finding.code && JSON.stringify(subject) === JSON.stringify(finding.subject);
  const recorded = period.others.find((one) => one.end === "lasts" && isSame(one.finding));
  if (recorded === undefined && generatedAt - getStandingSinceMs(finding) < 5 * 60_000) return "";
  return translate("report/risk.since", {
    when: moment(Math.min(getStandingSinceMs(finding), recorded?.fromMs ?? Infinity)),
  });
}

function advise({ act, remedy, translate }: ReportFormatter, { assessment }: Report, finding: Finding): string {
  const acts = selectTopSuggestedActions(finding, assessment.findings, assessment.recoveries).flatMap(
    ({ action, target, objections }) => (objections.length === 0 && target !== null ? [act({ action, target })] : []),
  );
  if (acts.length > 0) return acts.reduce((first, second) => translate("report/risk.either", { first, second }));
  // The whole advice is among the findings, on a later page.
  const [first = ""] = remedy(finding, assessment.findings).split(/(?<=\.) (?=[A-Z])|(?<=。)/);
  return removeFullStop(first);
}

function removeFullStop(text: string): string {
  return text.replace(/[.。]$/, "");
}
