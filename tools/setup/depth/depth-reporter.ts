import { readFileSync, writeFileSync } from "node:fs";
import type { Reporter, TestModule } from "vitest/node";
import { depthOf, depthPage, mergedWith, parseTitle, type ShownTest } from "./depth-table";
import { keepShown, readRecordings } from "./recordings-file";

const committed = "docs/engines.md";

/**
 * Saves the results of engine tests. `test/setup/run-tests.ts` checks the results of all stages against the coverage
 * table in docs/engines.md.
 */
export class DepthReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const tests = modules.flatMap((module) =>
      [...module.children.allTests()].flatMap((test): readonly ShownTest[] => {
        const { state } = test.result();
        const shown = parseTitle(test.name, state === "pending" ? "skipped" : state);
        return shown === null ? [] : [shown];
      }),
    );
    const live = (state: ShownTest["state"]): number =>
      tests.filter((test) => test.kind === "live" && test.state === state).length;
    if (tests.some(({ kind }) => kind === "live"))
      console.log(`live scenarios: ${live("passed")} passed, ${live("failed")} failed, ${live("skipped")} not run`);
    if (process.env.EVENKEEL_KEEP_SHOWN === "true") keepShown(tests);
    // Updates docs/engines.md with the results of this run: `EVENKEEL_DEPTH=write npx vitest run test/setup/depth
    // test/live/etcd.test.ts`.
    if (process.env.EVENKEEL_DEPTH === "write") {
      const depths = depthOf(readRecordings(), tests);
      writeFileSync(committed, depthPage(mergedWith(readFileSync(committed, "utf8"), depths, tests)));
    }
  }
}
