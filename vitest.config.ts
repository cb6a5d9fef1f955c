import { defineConfig } from "vitest/config";
import { bundleSources, labImporters, unitImporters } from "./tools/setup/bundled-sources";
import { SummaryLineReporter } from "./tools/setup/closing-line-reporter";
import { isolatedPool } from "./tools/setup/isolation/isolated-pool";
import { findLabFiles, findLinuxUnitFiles, findMockingFiles } from "./tools/setup/test-files";
import { exhaustiveFiles } from "./tools/setup/tiers/exhaustive-tests";

const labFiles = [...findLabFiles()];
const serverFiles = ["test/integration/**/*.test.ts", "test/app/**/*.test.ts"];
const unitFiles = "test/unit/**/*.test.{ts,tsx}";
const mockingFiles = [...findMockingFiles()];
const unrunnableFiles = process.platform === "linux" ? [] : findLinuxUnitFiles();

/** Set while the test runner lists the scenarios. Nothing runs then, so nothing needs to be built or isolated. */
const isListing = process.env.EVENKEEL_LIST_ONLY === "true";
const isQuickRun = process.env.EVENKEEL_QUICK_RUN === "true";

const serverOptions = {
  // These tests log in to this machine and share its lease files. The test runner isolates them, and runs several.
  fileParallelism: false,
  maxWorkers: 1,
  // Lab clusters run at the same time and can hold the CPUs for a while.
  testTimeout: 300_000,
  sequence: { groupOrder: 2 },
};

export default defineConfig({
  test: {
    // Tests wait for real deadlines, so these timeouts serve only to end a hung test.
    testTimeout: 120_000,
    hookTimeout: 300_000,
    // Transforming the engines takes longer than most test files run.
    fsModuleCache: true,
    // The summary quotes each failure, and "{ state: 'refused', …(2) }" does not explain one.
    chaiConfig: { truncateThreshold: 2_000 },
    reporters: ["default", new SummaryLineReporter()],
    setupFiles: ["tools/setup/property-runs.ts"],
    tags: [
      { name: "core", description: "A lab scenario that CI runs first when its area changes." },
      { name: "recording", description: "A lab scenario that only `npm run record` runs." },
    ],
    projects: [
      {
        extends: true,
        plugins: isQuickRun ? [bundleSources(unitImporters)] : [],
        test: {
          name: "pure",
          include: [unitFiles],
          exclude: [...mockingFiles, ...unrunnableFiles, ...(isQuickRun ? exhaustiveFiles : [])],
          maxWorkers: 2,
          // Most files import every engine. Sharing the modules loads them once per worker instead of once per file.
          isolate: false,
          // Assessments create many short-lived objects, and the default of 16 MB is collected too often.
          execArgv: ["--max-semi-space-size=128"],
          sequence: { groupOrder: 0 },
        },
      },
      {
        extends: true,
        test: {
          name: "pure with mocks",
          include: mockingFiles,
          exclude: [...unrunnableFiles, ...serverFiles],
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        plugins: [bundleSources(unitImporters)],
        test: {
          ...serverOptions,
          name: "on real servers",
          include: serverFiles,
          exclude: [...labFiles, ...mockingFiles],
        },
      },
      {
        extends: true,
        test: { ...serverOptions, name: "on real servers with mocks", include: mockingFiles, exclude: [unitFiles] },
      },
      {
        extends: true,
        test: {
          name: "under Wine",
          include: ["test/windows/*.test.ts"],
          testTimeout: 300_000,
          // The first run downloads Node for Windows and sets up Wine.
          hookTimeout: 900_000,
          sequence: { groupOrder: 4 },
        },
      },
      {
        extends: true,
        test: {
          name: "in a guest",
          include: ["test/guest/*.test.ts"],
          // An emulated guest keeps a processor busy.
          maxWorkers: 1,
          testTimeout: 1_800_000,
          sequence: { groupOrder: 5 },
          pool: isolatedPool,
          globalSetup: ["tools/setup/isolation/download-kernels.ts"],
        },
      },
      {
        extends: true,
        plugins: [bundleSources(labImporters)],
        test: {
          name: "live on the lab",
          include: labFiles,
          maxWorkers: isListing ? 1 : 2,
          // Beside other labs, the longest scenarios take five minutes.
          testTimeout: 600_000,
          sequence: { groupOrder: 3 },
          ...(isListing
            ? { isolate: false }
            : {
                pool: isolatedPool,
                globalSetup: ["tools/setup/isolation/download.ts"],
                setupFiles: ["tools/setup/isolation/keep-logs.ts"],
              }),
        },
      },
    ],
  },
});
