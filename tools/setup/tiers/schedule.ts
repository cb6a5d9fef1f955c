// The order in which stages run, and what gives way when time is short.
import { availableParallelism } from "node:os";
import { sumSeconds } from "./durations";
import { getStageId, type TestStage } from "./stages";

/** A queue of stages, which run side by side as far as they fit into `cores`. With no cores, they run one at a time. */
export interface TestLane {
  readonly cores: number;
  readonly stages: readonly TestStage[];
}

/** Lanes that run side by side. Phases run one after another. */
export type TestPhase = readonly TestLane[];

/** A file's use of the processor is an average. The rest is for its bursts, such as the start of a cluster. */
export const plannedCores = availableParallelism() * 0.9;
/** A file that only waits still takes memory. */
const minFileCores = 0.15;
/** These files keep every processor busy. Beside them, a lab's clusters would time out and fail over. */
const exclusiveFiles: readonly string[] = [
  "test/integration/ssh/connection-limits.test.ts",
  "test/live/matrix/patches/hadoop.test.ts",
];

export function runInSequence(...stages: readonly TestStage[]): TestPhase {
  return [{ cores: 0, stages }];
}

export function listStages(phases: readonly TestPhase[]): readonly TestStage[] {
  return phases.flat().flatMap(({ stages }) => stages);
}

function estimateStageSeconds({ tests = [] }: TestStage): number {
  return sumSeconds(tests);
}

function getStageCores({ tests }: TestStage): number {
  return Math.max(minFileCores, tests?.[0]?.cores ?? 1);
}

/** The longest files start first, so that none runs alone at the end. */
export function arrangeFiles(files: readonly TestStage[], cores = plannedCores): readonly TestPhase[] {
  const exclusive = files.filter((stage) => exclusiveFiles.includes(getStageId(stage)));
  const shared = files
    .filter((stage) => !exclusive.includes(stage))
    .toSorted((one, other) => estimateStageSeconds(other) - estimateStageSeconds(one));
  return [[{ cores, stages: shared }], runInSequence(...exclusive)];
}

/** A stage starts if at least half of what it needs is free, so that a lane uses its cores on average. */
export function hasRoomFor(stage: TestStage, running: readonly TestStage[], cores: number): boolean {
  const used = running.reduce((sum, one) => sum + getStageCores(one), 0);
  return running.length === 0 || used + getStageCores(stage) / 2 <= cores;
}

export function estimateRunSeconds(phases: readonly TestPhase[]): number {
  return phases.reduce((sum, lanes) => sum + Math.max(...lanes.map(estimateLaneSeconds)), 0);
}

function estimateLaneSeconds({ cores, stages }: TestLane): number {
  let now = 0;
  let running: readonly { readonly stage: TestStage; readonly endsAt: number }[] = [];
  const listRunning = (): readonly TestStage[] => running.map(({ stage }) => stage);
  const isStillRunning = ({ endsAt }: { readonly endsAt: number }): boolean => endsAt > now;
  for (const stage of stages) {
    while (!hasRoomFor(stage, listRunning(), cores)) {
      now = Math.min(...running.map(({ endsAt }) => endsAt));
      running = running.filter(isStillRunning);
    }
    running = [...running, { stage, endsAt: now + estimateStageSeconds(stage) }];
  }
  return Math.max(now, ...running.map(({ endsAt }) => endsAt));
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
