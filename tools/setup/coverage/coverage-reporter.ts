import { readFileSync, writeFileSync } from "node:fs";
import type { Reporter, TestModule } from "vitest/node";
import {
  computeEngineCoverage,
  renderCoveragePage,
  mergeWithCommittedPage,
  parseEngineTestTitle,
  type EngineTestResult,
} from "./coverage-table";
import { saveTestResults, readRecordings } from "./recordings-file";

const coveragePagePath = "docs/development/engine-coverage.md";

/**
 * Saves the results of engine tests. `tools/setup/run-tests.ts` checks the results of all stages against the coverage
 * table in docs/development/engine-coverage.md.
 */
export class EngineCoverageReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const tests = modules.flatMap((module) =>
      [...module.children.allTests()].flatMap((test): readonly EngineTestResult[] => {
        const { state } = test.result();
        const result = parseEngineTestTitle(test.name, state === "pending" ? "skipped" : state);
        return result === null ? [] : [result];
      }),
    );
    const countLiveTests = (state: EngineTestResult["state"]): number =>
      tests.filter((test) => test.kind === "live" && test.state === state).length;
    if (tests.some(({ kind }) => kind === "live"))
      console.log(
        `live scenarios: ${countLiveTests("passed")} passed, ${countLiveTests("failed")} failed, ${countLiveTests("skipped")} not run`,
      );
    if (process.env.EVENKEEL_SAVE_COVERAGE === "true") saveTestResults(tests);
    // `npm run record` sets this variable to update the committed page with the results of its run.
    if (process.env.EVENKEEL_COVERAGE === "write") {
      const coverage = computeEngineCoverage(readRecordings(), tests);
      writeFileSync(
        coveragePagePath,
        renderCoveragePage(mergeWithCommittedPage(readFileSync(coveragePagePath, "utf8"), coverage, tests)),
      );
    }
  }
}
