import { defineConfig } from "@playwright/test";

/** End-to-end UI tests on labs that are too heavy to run alongside other tests. Run them with `npm run walk`. */
export default defineConfig({
  globalSetup: "../setup/display.ts",
  outputDir: "../../test-results",
  timeout: 600_000,
  expect: { timeout: 60_000 },
  workers: 1,
  reporter: "list",
});
