// The commands that each tier runs, and which of them run at the same time.
import { isHeavy, type Scenario } from "./scenario";

export interface Stage {
  readonly name: string;
  /** The first word is a program in node_modules/.bin. */
  readonly command: readonly [string, ...string[]];
  readonly environment?: Readonly<Record<string, string>>;
  /** The command ends with `N passed, N failed, N skipped`. Otherwise the stage counts as one test, decided by its exit code. */
  readonly countsTests?: true;
  /** The stage fails if it reports fewer tests than this. */
  readonly expectedTests?: number;
  /** Playwright files that start a lab. The runner isolates their network; for Vitest its pool does. */
  readonly labSpecs?: readonly string[];
}

/** Phases run in order. The lanes of a phase run at the same time, and the stages of a lane in order. */
export type Phase = readonly (readonly Stage[])[];

export const build: Stage = { name: "build", command: ["electron-vite", "build"] };

export const checks: readonly Stage[] = [
  { name: "types", command: ["tsc", "-p", "."] },
  { name: "lint", command: ["oxlint"] },
  { name: "formatting", command: ["oxfmt", "--check", "."] },
];

export const unit: Stage = { name: "unit", command: ["vitest", "run", "--project", "pure*"], countsTests: true };

export const longUnit: Stage = { ...unit, name: "long", environment: { EVENKEEL_LONG_RUNS: "true" } };

export const mainJob: Stage = {
  name: "main-job",
  command: ["playwright", "test", "test/app/main-job.spec.ts"],
  countsTests: true,
};

/** For a machine on which no window can open. */
export const mainJobWithoutWindow: Stage = {
  name: "main-job",
  command: ["vitest", "run", "test/integration/core/main-job.test.ts"],
  countsTests: true,
};

export const servers: Stage = {
  name: "servers",
  command: ["vitest", "run", "--project", "on real servers"],
  countsTests: true,
};

/** Without the main job, which is a stage of its own. */
export const app: Stage = {
  name: "app",
  command: ["playwright", "test", "--project", "app", "--grep-invert", "(^| )main-job\\.spec\\.ts"],
  countsTests: true,
};

export function defineAppLab(labSpecs: readonly string[]): Stage {
  return { name: "app-lab", command: ["playwright", "test", "--project", "app-lab"], countsTests: true, labSpecs };
}

/** Returns no stage if none of the selected scenarios is of this kind. */
export function defineLab(
  name: "lab" | "heavy-lab",
  selected: readonly Scenario[],
  all: readonly Scenario[],
): readonly Stage[] {
  const scenarios = selected.filter(({ file }) => isHeavy(file) === (name === "heavy-lab"));
  if (scenarios.length === 0) return [];
  const files = [...new Set(scenarios.map(({ file }) => file))];
  const isWhole = all.every((one) => !files.includes(one.file) || scenarios.includes(one));
  const pattern = `^(${scenarios.map(({ fullName }) => escapePattern(fullName)).join("|")})$`;
  return [
    {
      name,
      command: ["vitest", "run", "--project", "live on the lab", ...files, ...(isWhole ? [] : ["-t", pattern])],
      countsTests: true,
      expectedTests: scenarios.length,
    },
  ];
}

function escapePattern(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");
}
