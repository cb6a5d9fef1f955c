// One command in a test run, such as the type check or a test file.
import { basename } from "node:path";
import { getLogDirectory } from "../../lab/hosts/server-logs";
import type { SelectableTest } from "./catalogue";
import { exhaustiveFiles } from "./exhaustive-tests";

export interface TestStage {
  readonly name: string;
  /** The command line. Its first element is npm, shellcheck or a program in node_modules/.bin. */
  readonly command: readonly [string, ...string[]];
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Set if the command's output ends with `N passed, N failed, N skipped`. Otherwise the stage counts as one test,
   * decided by its exit code.
   */
  readonly countsTests?: true;
  /** The stage fails if it reports fewer tests than this. */
  readonly expectedTests?: number;
  /** Set if the stage writes `out`, which later stages need. A resumed run repeats it. */
  readonly builds?: true;
  /** Set if root must run the stage as an ordinary account without user namespaces. */
  readonly isUnprivileged?: true;
  /** The tests of the one file that this stage runs. */
  readonly tests?: readonly SelectableTest[];
  /** What must run even if time is short. */
  readonly requiredPart?: TestStage | undefined;
}

export function getStageId({ name, tests }: TestStage): string {
  return tests?.[0]?.file ?? name;
}

export const buildStage: TestStage = { name: "build", command: ["electron-vite", "build"], builds: true };

export const npmTestStage: TestStage = {
  name: "npm-test",
  command: ["npm", "test"],
  environment: { EVENKEEL_WHOLE_MAIN_JOB: "true", EVENKEEL_UNPRIVILEGED_MAIN_JOB: "true" },
  countsTests: true,
  builds: true,
};

/** Both type checkers are Go programs, which by default spend much of their time collecting garbage. */
const lazyCollection = { GOGC: "off", GOMEMLIMIT: "2500MiB" };

export const staticCheckStages: readonly TestStage[] = [
  // Each further checker would resolve the same shared types again.
  { name: "types", command: ["tsc", "-p", ".", "--checkers", "1"], environment: lazyCollection },
  { name: "lint", command: ["oxlint"] },
  { name: "formatting", command: ["oxfmt", "--check", "."] },
];

export function defineShellLintStage(scripts: readonly string[]): TestStage {
  return { name: "shell-lint", command: ["shellcheck", ...scripts] };
}

export const typedLintStage: TestStage = {
  name: "typed-lint",
  command: ["oxlint", "--type-aware"],
  environment: { ...lazyCollection, GOMAXPROCS: "1" },
};

function defineUnitStage(name: string, filters: readonly string[]): TestStage {
  return { name, command: ["vitest", "run", "--project", "pure*", ...filters], countsTests: true };
}

export const unitStage: TestStage = { ...defineUnitStage("unit", []), environment: { EVENKEEL_QUICK_RUN: "true" } };

export const exhaustiveStage = defineUnitStage("exhaustive", exhaustiveFiles);

export const longUnitStage: TestStage = {
  ...unitStage,
  name: "long-runs",
  environment: { EVENKEEL_LONG_RUNS: "true" },
};

export const endToEndStage: TestStage = {
  name: "main-job",
  command: ["playwright", "test", "test/app/main-job.spec.ts"],
  countsTests: true,
};

export const shortEndToEndStage: TestStage = {
  ...endToEndStage,
  command: [...endToEndStage.command, "--grep-invert", "@detail"],
};

/** The end-to-end failover test for machines that cannot open a window. */
export const headlessEndToEndStage: TestStage = {
  name: "main-job",
  command: ["vitest", "run", "test/integration/core/main-job.test.ts"],
  countsTests: true,
};

/** What `npm test` checks in the real window on systems that cannot run the main job. */
export const recordedDemoStage: TestStage = {
  name: "recorded-demo",
  command: ["playwright", "test", "test/app/recorded-demo.spec.ts"],
  countsTests: true,
};

/** The command line and the core in Node for Windows. Only `npm run test:matrix` has this stage, because Wine needs 1.5 GB. */
export const windowsStage: TestStage = {
  name: "windows",
  command: ["vitest", "run", "--project", "under Wine"],
  countsTests: true,
};

/** Returns one stage for each file that has a selected test. */
export function defineFileStages(
  selected: readonly SelectableTest[],
  all: readonly SelectableTest[],
  required: readonly SelectableTest[] = [],
): readonly TestStage[] {
  return [...new Map(selected.map(({ file, suite }) => [file, suite]))].map(([file, suite]): TestStage => {
    const inFile = all.filter((test) => test.file === file);
    const tests = inFile.filter((test) => test.opensCluster || selected.includes(test));
    const [requiredPart] = defineFileStages(
      required.filter((test) => test.file === file),
      all,
    );
    const common = { name: suite, tests, requiredPart, countsTests: true, expectedTests: tests.length } as const;
    if (file.endsWith(".spec.ts"))
      return {
        ...common,
        // Playwright empties its output directory when it starts.
        command: ["playwright", "test", file, "--output", `test-results/${basename(file, ".spec.ts")}`],
        environment: { EVENKEEL_LAB_LOGS: getLogDirectory(file) },
      };
    const project = suite === "servers" ? "on real servers*" : "live on the lab";
    const pattern = `^(${tests.map(({ fullName }) => escapePattern(fullName)).join("|")})$`;
    // A lab file may also have scenarios that only record a case, so its tests are always named.
    return {
      ...common,
      command: ["vitest", "run", "--project", project, file, ...(file.startsWith("test/live/") ? ["-t", pattern] : [])],
    };
  });
}

function escapePattern(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");
}
