// One command in a test run, such as the type check or a test suite.
import { isJvmTestFile, type LabScenario } from "./scenario";

export interface TestStage {
  readonly name: string;
  /** The command line. Its first element is a program in node_modules/.bin. */
  readonly command: readonly [string, ...string[]];
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Set if the command's output ends with `N passed, N failed, N skipped`. Otherwise the stage counts as one test,
   * decided by its exit code.
   */
  readonly countsTests?: true;
  /** The stage fails if it reports fewer tests than this. */
  readonly expectedTests?: number;
  /**
   * Playwright files that start a lab. The test runner isolates their network; for Vitest files, the worker pool does
   * that.
   */
  readonly labSpecs?: readonly string[];
}

/** A list of parallel lanes, each of which runs its stages in sequence. Phases run one after another. */
export type TestPhase = readonly (readonly TestStage[])[];

export const buildStage: TestStage = { name: "build", command: ["electron-vite", "build"] };

export const staticCheckStages: readonly TestStage[] = [
  { name: "types", command: ["tsc", "-p", "."] },
  { name: "lint", command: ["oxlint"] },
  { name: "formatting", command: ["oxfmt", "--check", "."] },
];

export const unitStage: TestStage = {
  name: "unit",
  command: ["vitest", "run", "--project", "pure*"],
  countsTests: true,
};

export const longUnitStage: TestStage = { ...unitStage, name: "long", environment: { EVENKEEL_LONG_RUNS: "true" } };

export const endToEndStage: TestStage = {
  name: "main-job",
  command: ["playwright", "test", "test/app/main-job.spec.ts"],
  countsTests: true,
};

/** The end-to-end failover test for machines that cannot open a window. */
export const headlessEndToEndStage: TestStage = {
  name: "main-job",
  command: ["vitest", "run", "test/integration/core/main-job.test.ts"],
  countsTests: true,
};

export const serverTestStage: TestStage = {
  name: "servers",
  command: ["vitest", "run", "--project", "on real servers"],
  countsTests: true,
};

/** The app tests, except the end-to-end failover test, which is a separate stage. */
export const appTestStage: TestStage = {
  name: "app",
  command: ["playwright", "test", "--project", "app", "--grep-invert", "(^| )main-job\\.spec\\.ts"],
  countsTests: true,
};

/** The command line and the core in Node for Windows. Only `npm run test:all` has this stage, because Wine needs 1.5 GB. */
export const windowsStage: TestStage = {
  name: "windows",
  command: ["vitest", "run", "--project", "under Wine"],
  countsTests: true,
};

export function defineAppLabStage(labSpecs: readonly string[]): TestStage {
  return { name: "app-lab", command: ["playwright", "test", "--project", "app-lab"], countsTests: true, labSpecs };
}

/** Returns the stage that runs the selected light or heavy lab scenarios, or an empty list if there are none. */
export function defineLabStages(
  name: "lab" | "heavy-lab",
  selected: readonly LabScenario[],
  all: readonly LabScenario[],
): readonly TestStage[] {
  const scenarios = selected.filter(({ file }) => isJvmTestFile(file) === (name === "heavy-lab"));
  if (scenarios.length === 0) return [];
  const files = [...new Set(scenarios.map(({ file }) => file))];
  const runsEntireFiles = all.every((one) => !files.includes(one.file) || scenarios.includes(one));
  const pattern = `^(${scenarios.map(({ fullName }) => escapePattern(fullName)).join("|")})$`;
  return [
    {
      name,
      command: ["vitest", "run", "--project", "live on the lab", ...files, ...(runsEntireFiles ? [] : ["-t", pattern])],
      countsTests: true,
      expectedTests: scenarios.length,
    },
  ];
}

function escapePattern(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");
}
