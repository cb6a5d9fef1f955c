import type { Reporter, TestCase, TestModule, Vitest } from "vitest/node";
import { joinTitles } from "./tiers/scenario";

/** Tests on real servers that may need their second attempt in one suite; more than these are a fault, of the product or of its tests. */
const mostSecondAttempts = 6;

/**
 * Prints `N passed, N failed, N skipped` alone on the last line; above it every test that was skipped, that failed, or that passed only
 * at its second attempt, by name and with what it said.
 */
export class ClosingLineReporter implements Reporter {
  private filter: RegExp | undefined;

  onInit(vitest: Vitest): void {
    this.filter = vitest.config.testNamePattern;
  }

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly unknown[]): void {
    const counts = { passed: 0, failed: unhandled.length, skipped: 0 };
    let secondAttempts = 0;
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
        // A test that `-t` left out was not asked for, so it does not count as skipped.
        if (state === "pending" || this.filter?.test(joinTitles(test)) === false) continue;
        counts[state] += 1;
        if (state === "skipped") console.log(`skipped: ${test.fullName}`);
        if (state === "failed") console.log(`failed: ${test.fullName}${quoteError(test)}`);
        if (state === "passed" && test.diagnostic()?.flaky === true) {
          secondAttempts += 1;
          console.log(`passed at the second attempt: ${test.fullName}${quoteError(test)}`);
        }
      }
    }
    if (secondAttempts > mostSecondAttempts) {
      console.log(`failed: ${secondAttempts} scenarios needed a second attempt, and ${mostSecondAttempts} may`);
      counts.failed += 1;
      process.exitCode = 1;
    }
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
