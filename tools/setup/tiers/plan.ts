// The phases to run for a test tier and its options.
import { describeMissingPrerequisite } from "../../lab/embedded/embedded-cluster";
import { getSshdPath } from "../../lab/sshd";
import { findLabSpecs } from "../test-files";
import { checkWindowRequirements } from "../skipped-tests";
import { findStaleCoreRows } from "./core-scenarios";
import { listScenarios } from "./list-scenarios";
import { countSkipped, evaluateCheck, type TestOutcome } from "./outcome";
import { isScenarioForEngine, type LabScenario } from "./scenario";
import { selectForCi, type CiRequest } from "./selection";
import * as stages from "./stages";

export interface TestPlan {
  readonly phases: readonly stages.TestPhase[];
  /**
   * All lab tests, followed by the selected ones. Both lists are empty in `npm test`, which does not load lab tests.
   */
  readonly all: readonly LabScenario[];
  readonly selected: readonly LabScenario[];
  /** Summary lines that are printed before and after the run. */
  readonly summary: readonly string[];
  /** Results that are known before anything runs. */
  readonly outcomes: readonly TestOutcome[];
}

export function planDefault(unit = stages.unitStage): TestPlan {
  const { stage, skipped } = chooseEndToEndStage();
  return {
    phases: [[[...stages.staticCheckStages, stages.buildStage, unit, ...stage]]],
    all: [],
    selected: [],
    summary: [],
    outcomes: skipped.map(countSkipped),
  };
}

function chooseEndToEndStage(): { readonly stage: readonly stages.TestStage[]; readonly skipped: readonly string[] } {
  const noPostgres = describeMissingPrerequisite();
  if (noPostgres !== null) return { stage: [], skipped: [`the main job (${noPostgres})`] };
  const noSshd = getSshdPath() === null ? ["the main job over OpenSSH; it uses a stand-in (there is no sshd)"] : [];
  const noWindow = checkWindowRequirements();
  if (noWindow === null) return { stage: [stages.endToEndStage], skipped: noSshd };
  return {
    stage: [stages.headlessEndToEndStage],
    skipped: [...noSshd, `the main job in the real window; it runs without one (${noWindow})`],
  };
}

export async function planLab(engine: string | undefined, engines: readonly string[]): Promise<TestPlan> {
  if (engine !== undefined && !engines.includes(engine))
    throw new Error(`There is no engine "${engine}". Choose one of: ${engines.join(", ")}.`);
  const all = await listScenarios();
  const selected = engine === undefined ? all : all.filter((scenario) => isScenarioForEngine(scenario, engine));
  const lane = [
    // Practice mode and the app's lab tests open the built app.
    ...(engine === undefined ? [stages.buildStage, stages.defineAppLabStage(findLabSpecs())] : []),
    ...stages.defineLabStages("lab", selected, all),
    ...stages.defineLabStages("heavy-lab", selected, all),
  ];
  return { phases: [[lane]], all, selected, summary: [], outcomes: [] };
}

export async function planAll(): Promise<TestPlan> {
  const all = await listScenarios();
  const first = planDefault({ ...stages.longUnitStage, name: "unit" });
  return {
    ...first,
    phases: [...first.phases, ...arrangeSuites(all, all), [[stages.windowsStage]]],
    all,
    selected: all,
  };
}

/** Plans the stages that CI runs after `npm test`. */
export async function planCi(request: CiRequest, engines: readonly string[]): Promise<TestPlan> {
  const all = await listScenarios();
  const { scenarios, hasLongRuns, summary } = selectForCi(all, engines, request);
  const labs = [
    ...stages.defineLabStages("lab", scenarios, all),
    ...stages.defineLabStages("heavy-lab", scenarios, all),
  ];
  return {
    phases: [
      ...(request.only === undefined ? arrangeSuites(scenarios, all) : [[labs]]),
      ...(hasLongRuns ? [[[stages.longUnitStage]]] : []),
    ],
    all,
    selected: scenarios,
    summary,
    outcomes: [evaluateCheck(findStaleCoreRows(all, engines))],
  };
}

/**
 * Arranges the suites in parallel lanes. Only one lane starts labs, two at a time. Lightweight clusters mostly wait on
 * timers, so the server and app suites run alongside them.
 */
function arrangeSuites(selected: readonly LabScenario[], all: readonly LabScenario[]): readonly stages.TestPhase[] {
  return [
    [
      [stages.serverTestStage, stages.appTestStage],
      [...stages.defineLabStages("lab", selected, all), stages.defineAppLabStage(findLabSpecs())],
    ],
    [stages.defineLabStages("heavy-lab", selected, all)],
  ];
}

/** Reduces a plan to the named stages. */
export function narrowPlan(plan: TestPlan, names: readonly string[]): TestPlan {
  const known = plan.phases.flat(2).map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`This run has no stage "${unknown}". Its stages: ${known.join(", ")}.`);
  const phases = plan.phases.map((lanes) => lanes.map((lane) => lane.filter(({ name }) => names.includes(name))));
  return { ...plan, phases, outcomes: [] };
}
