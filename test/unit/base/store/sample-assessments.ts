import type { Assessment } from "../../../../contract/model/assessment";
import { rebuildProblems } from "../../../../tools/record/evaluate-case";
import { buildBareFindingAssessment } from "./bare-assessments";

export { buildLagAssessment, cpuSeriesId, lagSeriesId } from "./bare-assessments";

export function buildFindingAssessment(...given: Parameters<typeof buildBareFindingAssessment>): Assessment {
  const assessment = buildBareFindingAssessment(...given);
  return { ...assessment, problems: rebuildProblems({ ...assessment, setAside: [] }).problems };
}
