import { defineConfig } from "@playwright/test";
import { findLabSpecs } from "./tools/setup/test-files";

// Playwright forces colours on its workers, which load this file too. The programs that a test starts must not inherit that.
delete process.env.FORCE_COLOR;

const labSpecs = findLabSpecs().map((file) => `**/${file}`);

export default defineConfig({
  testDir: "test/app",
  globalSetup: "./tools/setup/display.ts",
  timeout: 180_000,
  expect: { timeout: 30_000 },
  workers: 1,
  reporter: [["list"], ["./tools/setup/playwright-closing-line.ts"]],
  // Vitest runs the .test.ts files of test/app.
  projects: [
    { name: "app", testMatch: "**/*.spec.ts", testIgnore: labSpecs, outputDir: "test-results/app" },
    { name: "app-lab", testMatch: labSpecs, outputDir: "test-results/app-lab" },
  ],
});
