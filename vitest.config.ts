import { defineConfig } from "vitest/config";
import { ClosingLineReporter } from "./test/setup/closing-line-reporter";
import { DepthReporter } from "./test/setup/depth/depth-reporter";
import { isolatedPool } from "./test/setup/isolation/isolated-pool";
import { LabOrder } from "./test/setup/lab-order";
import { findLabFiles, findMockingFiles } from "./test/setup/test-files";

const labFiles = [...findLabFiles()];
/** The engine generator's test is here because it runs the compiler and the linter, which takes as long as a third of the unit tests. */
const serverFiles = ["ssh", "core", "lab", "probe", "app", "import", "setup/new-engine"].map(
  (part) => `test/${part}/**/*.test.ts`,
);
const notUnitFiles = [...serverFiles, "test/live/**"];
const mockingFiles = [...findMockingFiles()];

/** Set while the test runner lists the scenarios. Nothing runs then, so nothing needs to be built or isolated. */
const isListing = process.env.EVENKEEL_LIST_ONLY === "true";

export default defineConfig({
  test: {
    // Tests wait for real deadlines. These limits only end a hang.
    testTimeout: 120_000,
    hookTimeout: 300_000,
    // The summary quotes each failure, and "{ state: 'refused', …(2) }" does not explain one.
    chaiConfig: { truncateThreshold: 2_000 },
    reporters: ["default", new DepthReporter(), new ClosingLineReporter()],
    sequence: { sequencer: LabOrder },
    setupFiles: ["test/setup/property-runs.ts"],
    tags: [{ name: "core", description: "A lab scenario that CI runs on every commit." }],
    projects: [
      {
        extends: true,
        test: {
          name: "pure",
          include: ["test/**/*.test.ts", "test/**/*.test.tsx"],
          exclude: [...notUnitFiles, ...mockingFiles],
          maxWorkers: 2,
          // Most files import every engine. Sharing the modules loads them once per worker instead of once per file.
          isolate: false,
          sequence: { groupOrder: 0 },
        },
      },
      {
        extends: true,
        test: {
          name: "pure with mocks",
          include: mockingFiles,
          exclude: notUnitFiles,
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        test: {
          name: "on real servers",
          include: serverFiles,
          exclude: labFiles,
          // These tests log in to this machine and share its lease files.
          fileParallelism: false,
          maxWorkers: 1,
          // Lab clusters run at the same time and can hold the CPUs for a while.
          testTimeout: 300_000,
          retry: 1,
          sequence: { groupOrder: 2 },
        },
      },
      {
        extends: true,
        test: {
          name: "live on the lab",
          include: labFiles,
          maxWorkers: isListing ? 1 : 2,
          testTimeout: 300_000,
          // Elections depend on the cluster's own timers, and the clusters share the CPUs. The summary names every scenario that needed its
          // second attempt, and more than a few fail the run.
          retry: 1,
          sequence: { groupOrder: 3 },
          ...(isListing
            ? { isolate: false }
            : { pool: isolatedPool, globalSetup: ["test/setup/isolation/download.ts"] }),
        },
      },
    ],
  },
});
