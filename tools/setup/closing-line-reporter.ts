import { existsSync, rmSync, writeFileSync } from "node:fs";
import type { Reporter, TestCase, TestModule, Vitest } from "vitest/node";
import { getLogDirectory } from "../lab/hosts/server-logs";
import type { FinishedTest } from "./tiers/results";

/**
 * Prints `N passed, N failed, N skipped` as the last line. Above it, lists each test that was skipped or failed, with its
 * error message.
 */
export class SummaryLineReporter implements Reporter {
  private filter: RegExp | undefined;

  onInit(vitest: Vitest): void {
    this.filter = vitest.config.testNamePattern;
  }

  /** A lab file can run for half an hour, and Vitest prints nothing until it ends. */
  onTestCaseResult(test: TestCase): void {
    const { state, errors = [] } = test.result();
    if (!["live on the lab", "in a guest"].includes(test.project.name) || state === "skipped") return;
    const seconds = Math.round((test.diagnostic()?.duration ?? 0) / 1000);
    console.log(`${state} in ${seconds} s: ${test.name}${errors.length > 0 ? quoteError(test) : ""}`);
  }

  onTestModuleEnd(module: TestModule): void {
    const logs = getLogDirectory(module.moduleId);
    if (module.ok()) rmSync(logs, { recursive: true, force: true });
    else if (existsSync(logs)) console.log(`server logs: ${logs}`);
  }

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly unknown[]): void {
    const counts = { passed: 0, failed: unhandled.length, skipped: 0 };
    const finished: FinishedTest[] = [];
    for (const module of modules) {
      // A suite whose beforeAll fails reports its tests as skipped, and the error on the suite.
      for (const suite of [module, ...module.children.allSuites()]) {
        const [error] = suite.errors();
        if (error === undefined) continue;
        counts.failed += 1;
        console.log(
          `failed: ${suite.type === "module" ? suite.relativeModuleId : suite.fullName}${quote(error.message)}`,
        );
      }
      for (const test of module.children.allTests()) {
        const { state } = test.result();
        // Tests excluded by the `-t` filter do not count as skipped.
        if (state === "pending" || this.filter?.test(test.fullName) === false) continue;
        counts[state] += 1;
        finished.push({ title: test.name, state, seconds: (test.diagnostic()?.duration ?? 0) / 1000 });
        if (state === "skipped") console.log(`skipped: ${test.fullName}`);
        if (state === "failed") console.log(`failed: ${test.fullName}${quoteError(test)}`);
      }
    }
    const report = process.env.EVENKEEL_TEST_REPORT;
    if (report !== undefined) writeFileSync(report, JSON.stringify(finished));
    console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
  }
}

function quoteError(test: TestCase): string {
  return quote(test.result().errors?.[0]?.message ?? "");
}

/** Indents an error message and shortens it for the summary. */
function quote(message: string): string {
  return message === "" ? "" : `\n  ${message.slice(0, 2_000).replaceAll("\n", "\n  ")}`;
}
