import type { Page } from "@playwright/test";

/** Calls `report` for each uncaught error of a page, and each error that it writes to its console. */
export function watchPageErrors(page: Page, report: (error: Error) => void): void {
  page.on("pageerror", report);
  page.on("console", (line) => {
    if (line.type() === "error") report(new Error(`console error at ${line.location().url}: ${line.text()}`));
  });
}
