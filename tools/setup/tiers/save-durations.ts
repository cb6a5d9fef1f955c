import { writeFileSync } from "node:fs";
import measured from "./durations.json";
import type { StageResult } from "./results";

const secondsByFile: Readonly<Record<string, readonly number[]>> = measured;

/** Updates durations.json from the files that passed without a retry, and returns their number. */
export function saveDurations(results: readonly StageResult[], files: readonly string[]): number {
  const clean = results.filter(({ id, outcome }) => files.includes(id) && outcome.notes.length === 0);
  const lines = files.toSorted().flatMap((file) => {
    const result = clean.find(({ id }) => id === file);
    const seconds = result === undefined ? secondsByFile[file] : [...splitSeconds(result), ...listCores(result)];
    return seconds === undefined ? [] : [`  "${file}": [${seconds.join(", ")}]`];
  });
  if (clean.length > 0) writeFileSync("tools/setup/tiers/durations.json", `{\n${lines.join(",\n")}\n}\n`);
  return clean.length;
}

function listCores({ id, seconds, cpuSeconds }: StageResult): readonly number[] {
  if (cpuSeconds === null) return secondsByFile[id]?.slice(2) ?? [];
  // Both are rounded to seconds, so their ratio says little about a short file.
  return [Math.round((100 * cpuSeconds) / Math.max(5, seconds)) / 100];
}

function splitSeconds({ id, seconds, tests }: StageResult): readonly number[] {
  if (!id.startsWith("test/live/")) return [0, seconds];
  const inTests = tests.reduce((sum, test) => sum + test.seconds, 0);
  return [Math.max(0, Math.round(seconds - inTests)), Math.ceil(inTests / tests.length)];
}
