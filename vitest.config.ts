import { defineConfig } from "vitest/config";
import { ClosingLineReporter } from "./test/setup/closing-line-reporter";
import { DepthReporter } from "./test/setup/depth/depth-reporter";
import { LabOrder } from "./test/setup/lab-order";

/** Scenarios on the lab: hosts of their own in a network of their own, which wait for clusters more than they compute. */
const onTheLab = "test/live/**/*.test.ts";

/** Suites that start real servers; one file at a time, because they share the machine's processors and its patience. */
const onRealServers = ["ssh", "core", "lab", "probe", "app", "import"].map((part) => `test/${part}/**/*.test.ts`);

export default defineConfig({
  test: {
    // Real deadlines pass in these tests; a limit is only there so that a hang ends.
    testTimeout: 120_000,
    hookTimeout: 300_000,
    // The closing lines quote what a test said, and "{ state: 'refused', …(2) }" tells nobody why.
    chaiConfig: { truncateThreshold: 2_000 },
    reporters: ["default", new DepthReporter(), new ClosingLineReporter()],
    sequence: { sequencer: LabOrder },
    projects: [
      {
        extends: true,
        test: {
          name: "pure",
          include: ["test/**/*.test.ts", "test/**/*.test.tsx"],
          exclude: [...onRealServers, onTheLab, "node_modules/**"],
          maxWorkers: 2,
          // Most files import every engine. Sharing the modules loads them once per worker instead of once per file.
          isolate: false,
          setupFiles: ["test/setup/property-runs.ts"],
          sequence: { groupOrder: 0 },
        },
      },
      {
        extends: true,
        test: {
          name: "on real servers",
          include: onRealServers,
          fileParallelism: false,
          maxWorkers: 1,
          // Clusters of the lab run beside them, and may take the processors for a while: so the same second attempt as below.
          testTimeout: 300_000,
          retry: 1,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        test: {
          name: "live on the lab",
          include: [onTheLab],
          maxWorkers: 3,
          // A cluster elects when its own timers say, on processors it shares with other clusters: a scenario may be tried once more, from a
          // cluster that is well again. The closing lines name each that needed it, with what it said, and more than a few fail the run.
          retry: 1,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
