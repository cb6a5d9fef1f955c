// Divides `npm run test:all` among several machines.
import { sumSeconds } from "./durations";
import { listStages, type TestPhase } from "./schedule";
import type { TestStage } from "./stages";

export interface Shard {
  /** From 1 to `count`. */
  readonly number: number;
  readonly count: number;
}

/** About what the stages without a test file take: the long unit tests, the main job, the static checks and Wine. */
const otherStagesSeconds = 360;

export function parseShard(text: string): Shard {
  const [number = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (number >= 1 && number <= count) return { number, count };
  throw new Error(`--shard takes a shard's number and the number of shards, such as 3/12, not "${text}".`);
}

/** Every shard builds the app. Each other stage belongs to one shard, which depends only on the commit. */
export function selectShard(phases: readonly TestPhase[], { number, count }: Shard): readonly TestPhase[] {
  const numbers = assignFiles(listStages(phases), count);
  const belongs = (stage: TestStage): boolean => stage.builds === true || (numbers.get(stage) ?? 1) === number;
  return phases.map((lanes) => lanes.map((lane) => ({ ...lane, stages: lane.stages.filter(belongs) })));
}

/** Gives each test file, longest first, to the shard that has the least to do. */
function assignFiles(stages: readonly TestStage[], count: number): ReadonlyMap<TestStage, number> {
  const files = stages
    .flatMap((stage) => (stage.tests === undefined ? [] : [{ stage, seconds: sumSeconds(stage.tests) }]))
    .toSorted((one, other) => other.seconds - one.seconds);
  const secondsByShard: number[] = Array.from({ length: count }, (_, index) => (index === 0 ? otherStagesSeconds : 0));
  const numbers = new Map<TestStage, number>();
  for (const { stage, seconds } of files) {
    const least = Math.min(...secondsByShard);
    const index = secondsByShard.indexOf(least);
    secondsByShard[index] = least + seconds;
    numbers.set(stage, index + 1);
  }
  return numbers;
}
