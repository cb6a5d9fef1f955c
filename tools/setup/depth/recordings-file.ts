import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { EngineRecordings, ShownTest } from "./depth-table";

/** A test writes this file, because tests can load the engines and reporters cannot. */
const recordings = "artifacts/recordings.json";
/** The directory of engine test results, with one file for each stage of a run. */
const shown = "artifacts/shown";

export function writeRecordings(all: readonly EngineRecordings[]): void {
  mkdirSync("artifacts", { recursive: true });
  writeFileSync(recordings, JSON.stringify(all.map((one) => ({ ...one, recorded: [...one.recorded] }))));
}

export function readRecordings(): readonly EngineRecordings[] {
  const read = JSON.parse(readFileSync(recordings, "utf8")) as (Omit<EngineRecordings, "recorded"> & {
    recorded: string[];
  })[];
  return read.map((one) => ({ ...one, recorded: new Set(one.recorded) }));
}

/** Deletes saved results. Called before the first stage of a run. */
export function forgetShown(): void {
  rmSync(shown, { recursive: true, force: true });
  mkdirSync(shown, { recursive: true });
}

export function keepShown(tests: readonly ShownTest[]): void {
  writeFileSync(join(shown, `${process.pid}.json`), JSON.stringify(tests));
}

/** Reads the results of all stages. A stage that exited before saving contributes no results. */
export function readShown(): readonly ShownTest[] {
  return readdirSync(shown).flatMap((name) => JSON.parse(readFileSync(join(shown, name), "utf8")) as ShownTest[]);
}
