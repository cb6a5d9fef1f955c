// Divides what CI does not run on every commit into shares of about equal duration.
import { isHeavy, type Scenario } from "./scenario";

/** Stands for the long runs of the property tests, which rotate like a file. */
export const longRuns = "long property runs";

/** Estimated lab time per share. More scenarios make more shares, not a longer CI run. */
const shareSeconds = 900;
const longRunSeconds = 500;

/**
 * Returns the shares, each a list of files. A file is never divided: many scenarios build on the one before, so a file runs either whole
 * or with only its core scenarios.
 */
export function divideIntoShares(rotating: readonly Scenario[]): readonly (readonly string[])[] {
  const seconds = new Map([[longRuns, longRunSeconds]]);
  for (const { file } of rotating) seconds.set(file, (seconds.get(file) ?? 0) + estimateSeconds(file));
  // A file that is longer than a share fills one share.
  const total = [...seconds.values()].reduce((sum, one) => sum + Math.min(one, shareSeconds), 0);
  const shares = Array.from({ length: Math.ceil(total / shareSeconds) }, () => ({ files: [] as string[], seconds: 0 }));
  const longestFirst = [...seconds].toSorted((one, other) => other[1] - one[1] || (one[0] < other[0] ? -1 : 1));
  for (const [file, duration] of longestFirst) {
    const shortest = shares.reduce((one, other) => (other.seconds < one.seconds ? other : one));
    shortest.files.push(file);
    shortest.seconds += duration;
  }
  return shares.map(({ files }) => files.toSorted());
}

function estimateSeconds(file: string): number {
  // These install or start a cluster for every scenario.
  if (/\/installations\/|planned-work|by-rack/.test(file)) return isHeavy(file) ? 150 : 50;
  return isHeavy(file) ? 35 : 20;
}

/** Returns the number of the share that a commit runs, from 1. Seven digits are used, so an abbreviated hash gives the same share. */
export function chooseShare(commit: string, shareCount: number): number {
  if (!/^[0-9a-f]{7,}$/i.test(commit)) throw new Error(`"${commit}" is not a commit hash`);
  return (Number.parseInt(commit.slice(0, 7), 16) % shareCount) + 1;
}
