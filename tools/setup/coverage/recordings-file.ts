import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { EngineRecordings, EngineTestResult } from "./coverage-table";

/** A test writes this file, because tests can load the engines and reporters cannot. */
const recordingsPath = "artifacts/recordings.json";
/** The directory of engine test results, with one file for each stage of a run. */
const resultsDirectory = "artifacts/coverage";

export function writeRecordings(all: readonly EngineRecordings[]): void {
  mkdirSync("artifacts", { recursive: true });
  writeFileSync(recordingsPath, JSON.stringify(all.map((one) => ({ ...one, recorded: [...one.recorded] }))));
}

export function readRecordings(): readonly EngineRecordings[] {
  const read = JSON.parse(readFileSync(recordingsPath, "utf8")) as (Omit<EngineRecordings, "recorded"> & {
    recorded: string[];
  })[];
  return read.map((one) => ({ ...one, recorded: new Set(one.recorded) }));
}

/** Deletes saved results. Called before the first stage of a run. */
export function clearTestResults(): void {
  rmSync(resultsDirectory, { recursive: true, force: true });
  mkdirSync(resultsDirectory, { recursive: true });
}

export function saveTestResults(tests: readonly EngineTestResult[]): void {
  writeFileSync(join(resultsDirectory, `${process.pid}.json`), JSON.stringify(tests));
}

/** Reads the results of all stages. A stage that exited before saving contributes no results. */
export function readTestResults(): readonly EngineTestResult[] {
  return readdirSync(resultsDirectory).flatMap(
    (name) => JSON.parse(readFileSync(join(resultsDirectory, name), "utf8")) as EngineTestResult[],
  );
}
