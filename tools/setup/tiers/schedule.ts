// The order in which stages run, and what gives way when time is short.
import { needsLab } from "./catalogue";
import { sumSeconds } from "./durations";
import { getStageId, type TestStage } from "./stages";

/** A queue of stages, of which `width` run at a time. */
export interface TestLane {
  readonly width: number;
  readonly stages: readonly TestStage[];
}

/** Lanes that run side by side. Phases run one after another. */
export type TestPhase = readonly TestLane[];

const concurrentLabs = 2;
/** These files keep every processor busy. Beside them, a lab's clusters would time out and fail over. */
const exclusiveFiles: readonly string[] = [
  "test/integration/ssh/connection-limits.test.ts",
  "test/live/patch/hadoop.test.ts",
];

export function runInSequence(...stages: readonly TestStage[]): TestPhase {
  return [{ width: 1, stages }];
}

export function listStages(phases: readonly TestPhase[]): readonly TestStage[] {
  return phases.flat().flatMap(({ stages }) => stages);
}

function estimateStageSeconds(stage: TestStage | undefined): number {
  return sumSeconds(stage?.tests ?? []);
}

/**
 * Lightweight clusters mostly wait on timers, so the server and app suites run beside them, one file at a time because
 * they share this machine's accounts and lease files. The longest labs start first, so that none runs alone at the end.
 */
export function arrangeFiles(files: readonly TestStage[]): readonly TestPhase[] {
  const exclusive = files.filter((stage) => exclusiveFiles.includes(getStageId(stage)));
  const shared = files.filter((stage) => !exclusive.includes(stage));
  const labs = shared
    .filter(({ tests = [] }) => tests.some(needsLab))
    .toSorted((one, other) => estimateStageSeconds(other) - estimateStageSeconds(one));
  return [
    [
      { width: 1, stages: shared.filter((stage) => !labs.includes(stage)) },
      { width: concurrentLabs, stages: labs.filter(({ name }) => name !== "heavy-lab") },
    ],
    [{ width: concurrentLabs, stages: labs.filter(({ name }) => name === "heavy-lab") }],
    runInSequence(...exclusive),
  ];
}

export function estimateRunSeconds(phases: readonly TestPhase[]): number {
  return phases.reduce((sum, lanes) => sum + Math.max(...lanes.map(estimateLaneSeconds)), 0);
}

function estimateLaneSeconds({ width, stages }: TestLane): number {
  const ends = Array.from({ length: width }, () => 0);
  for (const stage of stages) {
    const earliest = Math.min(...ends);
    ends[ends.indexOf(earliest)] = earliest + estimateStageSeconds(stage);
  }
  return Math.max(...ends);
}

/**
 * Returns a stage if it and the required tests of the `waiting` stages fit in the remaining time, and otherwise its
 * required part, if it has one. The estimates can be wrong, and this keeps the limit anyway.
 */
export function fitStage(
  stage: TestStage,
  waiting: readonly TestStage[],
  remainingSeconds: number,
): TestStage | undefined {
  if (stage.tests === undefined) return stage;
  const reserved = estimateRunSeconds(arrangeFiles(waiting.flatMap(({ requiredPart }) => requiredPart ?? [])));
  return estimateStageSeconds(stage) + reserved <= remainingSeconds ? stage : stage.requiredPart;
}
