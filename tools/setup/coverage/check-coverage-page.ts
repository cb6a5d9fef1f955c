import { readFileSync, writeFileSync } from "node:fs";
import { engines } from "../../../main/engine/registry";
import {
  findCoverageRegressions,
  computeEngineCoverage,
  renderCoveragePage,
  mergeWithCommittedPage,
  parseEngineTestTitle,
} from "./coverage-table";
import { readRecordedCoverage } from "./recordings";
import { readTestResults } from "./recordings-file";

const committedPagePath = "docs/development/engine-coverage.md";
const updatedPagePath = "artifacts/engine-coverage.md";

/**
 * Returns the coverage claims in docs/development/engine-coverage.md that this run contradicts, and writes an updated page to artifacts/.
 * `labTitles` holds the titles of all lab tests, whether or not they ran; if it is empty, live coverage is not checked.
 * Recorded coverage is checked only if `hasUnitTests` is set.
 */
export function checkCoveragePage(labTitles: readonly string[], hasUnitTests: boolean): readonly string[] {
  const tests = [...readTestResults(), ...labTitles.flatMap((title) => parseEngineTestTitle(title, "skipped") ?? [])];
  const coverage = computeEngineCoverage(
    engines.map(({ id, recoveries }) => readRecordedCoverage(id, recoveries)),
    tests,
  );
  const page = readFileSync(committedPagePath, "utf8");
  writeFileSync(updatedPagePath, renderCoveragePage(mergeWithCommittedPage(page, coverage, tests)));
  const checked = { "tested live": labTitles.length > 0, "recorded only": hasUnitTests };
  return findCoverageRegressions(page, coverage, tests, checked).map((claim) => `${committedPagePath}: ${claim}`);
}
