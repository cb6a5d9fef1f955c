// The phases to run for a test tier and its options.
import { whatIsMissing } from "../../lab/embedded/embedded-cluster";
import { systemSshd } from "../../lab/sshd";
import { findLabSpecs } from "../test-files";
import { whyNoWindow } from "../what-is-skipped";
import { findStaleCoreRows } from "./core-scenarios";
import { listScenarios } from "./list-scenarios";
import { countSkipped, evaluateCheck, type Outcome } from "./outcome";
import { concernsEngine, type Scenario } from "./scenario";
import { selectForCi, type CiRequest } from "./selection";
import * as stages from "./stages";

export interface Plan {
  readonly phases: readonly stages.Phase[];
  /**
   * All lab tests, followed by the selected ones. Both lists are empty in `npm test`, which does not load lab tests.
   */
  readonly all: readonly Scenario[];
  readonly selected: readonly Scenario[];
  /** Summary lines that are printed before and after the run. */
  readonly summary: readonly string[];
  /** Results that are known before anything runs. */
  readonly outcomes: readonly Outcome[];
}

export function planDefault(unit = stages.unit): Plan {
  const { stage, skipped } = chooseMainJob();
  return {
    phases: [[[...stages.checks, stages.build, unit, ...stage]]],
    all: [],
    selected: [],
    summary: [],
    outcomes: skipped.map(countSkipped),
  };
}

function chooseMainJob(): { readonly stage: readonly stages.Stage[]; readonly skipped: readonly string[] } {
  const noPostgres = whatIsMissing();
  if (noPostgres !== null) return { stage: [], skipped: [`the main job (${noPostgres})`] };
  const noSshd = systemSshd() === null ? ["the main job over OpenSSH; it uses a stand-in (there is no sshd)"] : [];
  const noWindow = whyNoWindow();
  if (noWindow === null) return { stage: [stages.mainJob], skipped: noSshd };
  return {
    stage: [stages.mainJobWithoutWindow],
    skipped: [...noSshd, `the main job in the real window; it runs without one (${noWindow})`],
  };
}

export async function planLab(engine: string | undefined, engines: readonly string[]): Promise<Plan> {
  if (engine !== undefined && !engines.includes(engine))
    throw new Error(`There is no engine "${engine}". Choose one of: ${engines.join(", ")}.`);
  const all = await listScenarios();
  const selected = engine === undefined ? all : all.filter((scenario) => concernsEngine(scenario, engine));
  const lane = [
    // Practice mode and the app's lab tests open the built app.
    ...(engine === undefined ? [stages.build, stages.defineAppLab(findLabSpecs())] : []),
    ...stages.defineLab("lab", selected, all),
    ...stages.defineLab("heavy-lab", selected, all),
  ];
  return { phases: [[lane]], all, selected, summary: [], outcomes: [] };
}

export async function planAll(): Promise<Plan> {
  const all = await listScenarios();
  const first = planDefault({ ...stages.longUnit, name: "unit" });
  return { ...first, phases: [...first.phases, ...arrangeSuites(all, all)], all, selected: all };
}

/** Plans the stages that CI runs after `npm test`. */
export async function planCi(request: CiRequest, engines: readonly string[]): Promise<Plan> {
  const all = await listScenarios();
  const { scenarios, hasLongRuns, summary } = selectForCi(all, engines, request);
  const labs = [...stages.defineLab("lab", scenarios, all), ...stages.defineLab("heavy-lab", scenarios, all)];
  return {
    phases: [
      ...(request.only === undefined ? arrangeSuites(scenarios, all) : [[labs]]),
      ...(hasLongRuns ? [[[stages.longUnit]]] : []),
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
function arrangeSuites(selected: readonly Scenario[], all: readonly Scenario[]): readonly stages.Phase[] {
  return [
    [
      [stages.servers, stages.app],
      [...stages.defineLab("lab", selected, all), stages.defineAppLab(findLabSpecs())],
    ],
    [stages.defineLab("heavy-lab", selected, all)],
  ];
}

/** Reduces a plan to the named stages. */
export function narrowPlan(plan: Plan, names: readonly string[]): Plan {
  const known = plan.phases.flat(2).map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`This run has no stage "${unknown}". Its stages: ${known.join(", ")}.`);
  const phases = plan.phases.map((lanes) => lanes.map((lane) => lane.filter(({ name }) => names.includes(name))));
  return { ...plan, phases, outcomes: [] };
}
