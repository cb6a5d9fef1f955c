// How long a test file takes. The figures are committed, so that a commit selects the same tests on every machine.
import measured from "./durations.json";
import { isJvmTestFile } from "./scenario";

export interface FileDuration {
  /** Spent once per file, mostly on starting its cluster. */
  readonly startSeconds: number;
  /** The mean of the file's scenarios, or the whole file outside test/live. */
  readonly testSeconds: number;
  /** The file's CPU time divided by its duration. */
  readonly cores: number;
}

const usualCores = 0.45;

/** `[startSeconds, testSeconds, cores]` by file. */
const secondsByFile: Readonly<Record<string, readonly number[]>> = measured;

export function estimateDuration(file: string, source: string, sharesCluster: boolean): FileDuration {
  const [startSeconds = 0, testSeconds = 0, cores] = secondsByFile[file] ?? guessSeconds(file, source, sharesCluster);
  return { startSeconds, testSeconds, cores: cores ?? usualCores };
}

function guessSeconds(file: string, source: string, sharesCluster: boolean): readonly number[] {
  // Each of these scenarios repeats a recovery once per step.
  if (file.startsWith("test/live/fail-every-step/")) return isJvmTestFile(file) ? [50, 240] : [15, 70];
  if (file.startsWith("test/live/")) {
    if (isJvmTestFile(file)) return sharesCluster ? [50, 25] : [5, 150];
    return sharesCluster ? [15, 12] : [5, 45];
  }
  // Their few tests build packages, draw every page or repeat a race.
  if (/packaged|npm-install|every-|views|write-engine|large-fleet|two-instances/.test(file)) return [0, 180];
  const testCount = source.match(/^\s*(it|test)(\.(each|skipIf)\b|\()/gm)?.length ?? 1;
  const labSeconds = source.includes("startLab(") ? 60 : 0;
  return [0, labSeconds + (/\/(app|core)\//.test(file) ? 15 + 7 * testCount : 4 + 2 * testCount)];
}

/** Returns the time that these tests take one after another. */
export function sumSeconds(tests: readonly (FileDuration & { readonly file: string })[]): number {
  const starts = new Map(tests.map(({ file, startSeconds }) => [file, startSeconds]));
  return [...starts.values(), ...tests.map(({ testSeconds }) => testSeconds)].reduce((sum, one) => sum + one, 0);
}
