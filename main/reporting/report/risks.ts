import { describeExceededTolerance } from "../../../contract/logic/statements/tolerance";
import { findPlannedStop } from "../../../contract/logic/platform";
import type { Report } from "../../../contract/model/history/report";
import type { ReportFormatter } from "./formatter";

const maxRisks = 4;

/**
 * Describes what would happen if one more server failed, most severe case first. If the data is missing or stale, the
 * risk is reported as unknown.
 */
export function listServerLossRisks(
  formatter: ReportFormatter,
  { assessment, isStale, levelNow }: Report,
): readonly string[] {
  const { translate, translateMessage } = formatter;
  const { ifGone, tolerances } = assessment;
  if (!isStale && findPlannedStop(assessment.findings) !== undefined) return [translate("report/risk-stopped")];
  const counted = tolerances.filter(({ isAside }) => isAside !== true);
  const bad = (["critical", "watch"] as const).flatMap((level) => ifGone.filter((one) => one.level === level));
  const lines = bad
    .slice(0, maxRisks)
    .map(({ member, outcome }) => translate("report/risk", { member, outcome: translateMessage(outcome) }));
  if (bad.length > maxRisks) lines.push(translate("report/more", { count: bad.length - maxRisks }));
  const exhausted = counted.filter(({ tolerates }) => tolerates === 0);
  if (lines.length === 0)
    lines.push(
      ...exhausted.slice(0, maxRisks).map(({ object }) =>
        translate(levelNow === "critical" ? "report/risk-no-spare" : "report/risk-spent", {
          object: translateMessage(object),
        }),
      ),
    );
  lines.unshift(
    ...counted
      .filter(({ tolerates }) => (tolerates ?? 0) < 0)
      .slice(0, maxRisks)
      .map((one) =>
        translate("report/risk-exceeded", {
          object: translateMessage(one.object),
          state: translateMessage(describeExceededTolerance(one, assessment)),
        }),
      ),
  );
  const isKnown = !isStale && ifGone.length > 0 && counted.every(({ tolerates }) => tolerates !== null);
  if (!isKnown) lines.push(translate("report/risk-unknown"));
  if (lines.length > 0) return lines;
  return [translate(levelNow === "critical" ? "report/risk-now" : "report/risk-none")];
}
