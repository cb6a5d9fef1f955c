import { defineConfig } from "@playwright/test";

export default defineConfig({
  testDir: "test/app",
  // What ends in .test.ts there is run by Vitest.
  testMatch: "**/*.spec.ts",
  globalSetup: "./test/setup/display.ts",
  outputDir: "test-results",
  timeout: 180_000,
  expect: { timeout: 30_000 },
  workers: 1,
  reporter: [["list"], ["./test/setup/playwright-closing-line.ts"]],
});
