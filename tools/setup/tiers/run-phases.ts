import { downloadForLab } from "../isolation/download";
import { needsLab } from "./catalogue";
import { listProjectFiles } from "./changes";
import { hasSpareProcessorTime } from "./processor";
import {
  computeFingerprint,
  findReusableResult,
  readDigests,
  readResults,
  saveResult,
  type StageResult,
} from "./results";
import { runStage } from "./run-stage";
import { fitStage, hasRoomFor, listStages, type TestLane, type TestPhase } from "./schedule";
import { getStageId, type TestStage } from "./stages";

interface RunOptions {
  readonly engines: readonly string[];
  readonly resume: boolean;
  readonly getRemainingSeconds: () => number;
}

export interface RunResults {
  readonly results: readonly StageResult[];
  /** What was reused, or left out for lack of time. */
  readonly notes: readonly string[];
}

export async function runPhases(phases: readonly TestPhase[], options: RunOptions): Promise<RunResults> {
  const waiting = new Set(listStages(phases));
  // Only runs with test files are long enough to resume.
  const files = [...waiting].some(({ tests }) => tests !== undefined) ? listProjectFiles() : null;
  const digests = files === null ? null : readDigests(files);
  const saved = options.resume ? readResults() : [];
  const builds = startLabBuilds([...waiting]);
  const results: StageResult[] = [];
  const notes: string[] = [];

  async function runOrReuse(planned: TestStage): Promise<void> {
    waiting.delete(planned);
    const stage = fitStage(planned, [...waiting], options.getRemainingSeconds());
    const dropped = (planned.tests?.length ?? 0) - (stage?.tests?.length ?? 0);
    if (dropped > 0)
      notes.push(`left out for lack of time: ${getStageId(planned)} (${dropped} of ${planned.tests?.length})`);
    if (stage === undefined) return;
    const fingerprint =
      digests === null || stage.builds === true ? null : computeFingerprint(stage, digests, options.engines);
    const earlier = findReusableResult(saved, fingerprint);
    if (earlier !== undefined) notes.push(`passed in an earlier run: ${earlier.id}`);
    const result = earlier ?? (await runStage(stage));
    results.push(result);
    saveResult({ ...result, fingerprint });
  }

  async function runLane({ cores, stages }: TestLane): Promise<void> {
    const running = new Map<TestStage, Promise<unknown>>();
    for (const stage of stages) {
      await builds.get(stage);
      while (!hasRoomFor(stage, [...running.keys()], cores)) await Promise.race(running.values());
      // A cluster needs far more than its average while it starts, so the next file waits for an idle moment.
      while (running.size > 0 && !(await hasSpareProcessorTime()));
      running.set(
        stage,
        runOrReuse(stage).then(() => running.delete(stage)),
      );
    }
    await Promise.all(running.values());
  }

  for (const lanes of phases) await Promise.all(lanes.map(runLane));
  return { results, notes };
}

/** Builds what the lab stages need in the order of their use, while earlier stages run. */
function startLabBuilds(stages: readonly TestStage[]): ReadonlyMap<TestStage, Promise<void>> {
  const builds = new Map<TestStage, Promise<void>>();
  let previous = Promise.resolve();
  for (const stage of stages.filter(({ tests = [] }) => tests.some(needsLab))) {
    previous = previous.then(() => downloadForLab([getStageId(stage)]));
    // The stage then fails when it starts its lab, and the stages without a lab still run.
    builds.set(
      stage,
      previous.catch((error: unknown) => console.error(`${getStageId(stage)} will fail: ${String(error)}`)),
    );
  }
  return builds;
}
