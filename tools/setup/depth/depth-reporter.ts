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

const coveragePagePath = "docs/engines.md";

/**
 * Saves the results of engine tests. `test/setup/run-tests.ts` checks the results of all stages against the coverage
 * table in docs/engines.md.
 */
export class EngineCoverageReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const tests = modules.flatMap((module) =>
      [...module.children.allTests()].flatMap((test): readonly EngineTestResult[] => {
        const { state } = test.result();
        const shown = parseEngineTestTitle(test.name, state === "pending" ? "skipped" : state);
        return shown === null ? [] : [shown];
      }),
    );
    const countLiveTests = (state: EngineTestResult["state"]): number =>
      tests.filter((test) => test.kind === "live" && test.state === state).length;
    if (tests.some(({ kind }) => kind === "live"))
      console.log(
        `live scenarios: ${countLiveTests("passed")} passed, ${countLiveTests("failed")} failed, ${countLiveTests("skipped")} not run`,
      );
    if (process.env.EVENKEEL_KEEP_SHOWN === "true") saveTestResults(tests);
    // Updates docs/engines.md with the results of this run: `EVENKEEL_DEPTH=write npx vitest run test/setup/depth
    // test/live/etcd.test.ts`.
    if (process.env.EVENKEEL_DEPTH === "write") {
      const coverage = computeEngineCoverage(readRecordings(), tests);
      writeFileSync(
        coveragePagePath,
        renderCoveragePage(mergeWithCommittedPage(readFileSync(coveragePagePath, "utf8"), coverage, tests)),
      );
    }
  }
}
