import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { EngineRecordings, ShownTest } from "./depth-table";

/** Written by a test, which may load the engines; a reporter may not. */
const recordings = "artifacts/recordings.json";
/** What each part of a whole run showed, a file a part. */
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

/** Before the first part of a whole run. */
export function forgetShown(): void {
  rmSync(shown, { recursive: true, force: true });
  mkdirSync(shown, { recursive: true });
}

export function keepShown(tests: readonly ShownTest[]): void {
  writeFileSync(join(shown, `${process.pid}.json`), JSON.stringify(tests));
}

/** All parts together; a part that ended before it wrote anything showed nothing. */
export function readShown(): readonly ShownTest[] {
  return readdirSync(shown).flatMap((name) => JSON.parse(readFileSync(join(shown, name), "utf8")) as ShownTest[]);
}
