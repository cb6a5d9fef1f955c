// The phases to run for a test tier and its options.
import { describeMissingPrerequisite } from "../../lab/embedded/embedded-cluster";
import { getSshdPath } from "../../lab/sshd";
import { listHostScripts } from "../host-scripts";
import { checkProgramInstalled, checkWindowRequirements } from "../skipped-tests";
import { findLinuxUnitFiles } from "../test-files";
import { listSelectableTests, needsLab, type FileFilter } from "./catalogue";
import { findChanges } from "./changes";
import { findRequiredTests, findStaleCoreRows, isCoreScenario } from "./core-scenarios";
import { getMatrixPart } from "./matrix-parts";
import { countSkipped, evaluateCheck, type TestOutcome } from "./outcome";
import { isScenarioForEngine } from "./scenario";
import { arrangeFiles, listStages, runInSequence, type TestPhase } from "./schedule";
import { describeSelection, selectForCi, type CiSelection } from "./selection";
import * as stages from "./stages";

interface CiRequest {
  readonly base: string | undefined;
  readonly hasBudget: boolean;
  readonly isCoreOnly: boolean;
}

export interface TestPlan {
  readonly phases: readonly TestPhase[];
  /** Why CI runs or omits each test. */
  readonly verdicts?: CiSelection["verdicts"];
  /** Summary lines that are printed before and after the run. */
  readonly summary: readonly string[];
  /** Results that are known before anything runs. */
  readonly outcomes: readonly TestOutcome[];
}

/** What `npm test` leaves out of the unit tests and the lint rules. */
const thoroughPhase: TestPhase = [...runInSequence(stages.exhaustiveStage), ...runInSequence(stages.typedLintStage)];

export function planDefault(isWholeMainJob = process.env.EVENKEEL_WHOLE_MAIN_JOB === "true"): TestPlan {
  const { stage, skipped } = chooseEndToEndStage(isWholeMainJob);
  const shellLint = chooseShellLintStage();
  return {
    // The main job mostly waits, and the static checks use one core.
    phases: [
      [
        ...runInSequence(stages.unitStage),
        ...runInSequence(stages.buildStage, ...stage, ...stages.staticCheckStages, ...shellLint.stage),
      ],
    ],
    summary: [],
    outcomes: [...skipped, ...shellLint.skipped, ...listSkippedUnitFiles()].map(countSkipped),
  };
}

function listSkippedUnitFiles(): readonly string[] {
  if (process.platform === "linux") return [];
  return findLinuxUnitFiles().map((file) => `${file} (it runs Linux programs on this computer)`);
}

/** What this machine can run of a check, and the names of what it cannot. */
interface StageChoice {
  readonly stage: readonly stages.TestStage[];
  readonly skipped: readonly string[];
}

function chooseShellLintStage(): StageChoice {
  const whyNot = checkProgramInstalled("shellcheck");
  if (whyNot !== null) return { stage: [], skipped: [`ShellCheck on the host scripts (${whyNot})`] };
  const scripts = listHostScripts();
  return { stage: scripts.length === 0 ? [] : [stages.defineShellLintStage(scripts)], skipped: [] };
}

function chooseEndToEndStage(isWhole: boolean): StageChoice {
  const noCluster = describeMissingPrerequisite();
  const noWindow = checkWindowRequirements();
  if (noCluster !== null) {
    const mainJob = `the main job (${noCluster})`;
    if (noWindow !== null) return { stage: [], skipped: [mainJob, `the window (${noWindow})`] };
    return { stage: [stages.recordedDemoStage], skipped: [mainJob] };
  }
  const noSshd = getSshdPath() === null ? ["the main job over OpenSSH; it uses a stand-in (there is no sshd)"] : [];
  if (noWindow === null)
    return { stage: [chooseAccount(isWhole ? stages.endToEndStage : stages.shortEndToEndStage)], skipped: noSshd };
  return {
    stage: [stages.headlessEndToEndStage],
    skipped: [...noSshd, `the main job in the real window; it runs without one (${noWindow})`],
  };
}

function chooseAccount(stage: stages.TestStage): stages.TestStage {
  if (process.env.EVENKEEL_UNPRIVILEGED_MAIN_JOB !== "true" || process.getuid?.() !== 0) return stage;
  return { ...stage, isUnprivileged: true };
}

export async function planLab(engine: string | undefined, engines: readonly string[]): Promise<TestPlan> {
  if (engine !== undefined && !engines.includes(engine))
    throw new Error(`There is no engine "${engine}". Choose one of: ${engines.join(", ")}.`);
  const all = (await listSelectableTests(engines)).filter(needsLab);
  const selected = all.filter(
    (test) => engine === undefined || test.area === engine || isScenarioForEngine(test, engine),
  );
  return {
    phases: [runInSequence(stages.buildStage), ...arrangeFiles(stages.defineFileStages(selected, all))],
    summary: [],
    outcomes: [],
  };
}

export async function planAll(engines: readonly string[], isNamed: FileFilter): Promise<TestPlan> {
  const all = await listSelectableTests(engines, (file) => getMatrixPart(file) === null && isNamed(file));
  const first = planDefault(true);
  return { ...first, phases: [...first.phases, thoroughPhase, ...arrangeFiles(stages.defineFileStages(all, all))] };
}

/** Plans one part of the matrix, or all of them. A part is a set of test files, or a stage that has no lab. */
export async function planMatrix(part: string | undefined, engines: readonly string[]): Promise<TestPlan> {
  const all = await listSelectableTests(engines, (file) => getMatrixPart(file) !== null);
  const others = [stages.longUnitStage, stages.windowsStage];
  const parts = [...new Set(all.map(({ file }) => getMatrixPart(file))), ...others.map(({ name }) => name)];
  if (part !== undefined && !parts.includes(part))
    throw new Error(`The matrix has no part "${part}". Choose one of: ${parts.join(", ")}.`);
  const isWanted = (name: string | null): boolean => part === undefined || name === part;
  const selected = all.filter(({ file }) => isWanted(getMatrixPart(file)));
  return {
    phases: [
      runInSequence(stages.buildStage),
      ...arrangeFiles(stages.defineFileStages(selected, all)),
      runInSequence(...others.filter(({ name }) => isWanted(name))),
    ],
    summary: [],
    outcomes: [],
  };
}

export async function planCi(
  { base, hasBudget, isCoreOnly }: CiRequest,
  engines: readonly string[],
): Promise<TestPlan> {
  const changes = findChanges(base);
  const all = await listSelectableTests(engines);
  const required = findRequiredTests(all, engines);
  const stale = findStaleCoreRows(all, engines);
  const outcomes = [evaluateCheck(stale)];
  if (isCoreOnly) {
    const core = all.filter((test) => required.includes(test) || isCoreScenario(test, engines));
    return {
      phases: [runInSequence(stages.buildStage), ...arrangeFiles(stages.defineFileStages(core, all))],
      summary: [],
      outcomes,
    };
  }
  const selection = selectForCi(all, engines, changes.paths);
  const omitted = hasBudget ? ["unchanged", "over budget"] : ["unchanged"];
  const selected = [...selection.verdicts].flatMap(([test, verdict]) => (omitted.includes(verdict) ? [] : [test]));
  return {
    phases: [
      runInSequence(stages.npmTestStage),
      thoroughPhase,
      ...arrangeFiles(stages.defineFileStages(selected, all, required)),
    ],
    verdicts: selection.verdicts,
    summary: [
      changes.description,
      ...describeSelection(selection),
      hasBudget
        ? "`.ci/run --list` names each test, and `.ci/run --no-budget` also runs those over budget."
        : "The tests over budget run too.",
      ...stale,
    ],
    outcomes,
  };
}

/** Reduces a plan to the named stages and test files, and to the build that those files need. */
export function narrowPlan(plan: TestPlan, names: readonly string[]): TestPlan {
  const all = listStages(plan.phases);
  const kept = names.flatMap((name) => {
    const found = all.filter((stage) => stage.name === name || stage.tests?.[0]?.file.startsWith(name) === true);
    if (found.length > 0) return found;
    throw new Error(
      `This run has no stage or file "${name}". Its stages: ${[...new Set(all.map((stage) => stage.name))].join(", ")}.`,
    );
  });
  const phases = plan.phases.map((lanes) =>
    lanes.map((lane) => ({ ...lane, stages: lane.stages.filter((stage) => kept.includes(stage)) })),
  );
  const lacksBuild = kept.some(({ tests }) => tests !== undefined) && !kept.some(({ builds }) => builds === true);
  return { phases: lacksBuild ? [runInSequence(stages.buildStage), ...phases] : phases, summary: [], outcomes: [] };
}

/** Lets the files that run side by side use this many cores. */
export function limitCores(plan: TestPlan, cores: number): TestPlan {
  const phases = plan.phases.map((lanes) => lanes.map((lane) => (lane.cores === 0 ? lane : { ...lane, cores })));
  return { ...plan, phases };
}
