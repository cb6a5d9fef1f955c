import type { Reporter, TestCase, TestResult } from "@playwright/test/reporter";

/** Prints `N passed, N failed, N skipped` as the last line. Above it, lists each skipped or failed test by name. */
class PlaywrightSummaryReporter implements Reporter {
  private readonly counts = { passed: 0, failed: 0, skipped: 0 };
  private readonly failed: string[] = [];

  onTestEnd(test: TestCase, result: TestResult): void {
    if (result.status === "skipped") {
      this.counts.skipped += 1;
      console.log(`skipped: ${test.title}`);
    } else if (result.status === "passed") this.counts.passed += 1;
    else {
      this.counts.failed += 1;
      this.failed.push(
        `failed: ${test.title}\n  ${result.error?.message?.slice(0, 2_000).replaceAll("\n", "\n  ") ?? ""}`,
      );
    }
  }

  onEnd(): void {
    for (const line of this.failed) console.log(line);
    console.log(`${this.counts.passed} passed, ${this.counts.failed} failed, ${this.counts.skipped} skipped`);
  }
}

// Playwright requires a reporter to be the file's default export.
export { PlaywrightSummaryReporter as default };
