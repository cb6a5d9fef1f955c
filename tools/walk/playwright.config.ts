import { defineConfig } from "@playwright/test";

/** Walks through the window on labs that are too heavy to run beside others: `npm run walk`. */
export default defineConfig({
  globalSetup: "../setup/display.ts",
  outputDir: "../../test-results",
  timeout: 600_000,
  expect: { timeout: 60_000 },
  workers: 1,
  reporter: "list",
});
