// Saves the result of each stage as it ends, so that an interrupted run can resume.
import { createHash } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { listAffectedAreas } from "./areas";
import type { TestOutcome } from "./outcome";
import type { TestStage } from "./stages";

export interface FinishedTest {
  readonly title: string;
  readonly state: "passed" | "failed" | "skipped";
  readonly seconds: number;
}

export interface StageResult {
  /** The test file, or the name of a stage without one. */
  readonly id: string;
  readonly seconds: number;
  /** Null if this machine cannot measure it. */
  readonly cpuSeconds: number | null;
  readonly outcome: TestOutcome;
  /** Only Vitest reports its tests. */
  readonly tests: readonly FinishedTest[];
}

interface SavedResult extends StageResult {
  readonly fingerprint: string | null;
}

const resultsPath = "artifacts/test-results.json";

export function readResults(): readonly SavedResult[] {
  return existsSync(resultsPath) ? (JSON.parse(readFileSync(resultsPath, "utf8")) as SavedResult[]) : [];
}

export function saveResult(result: SavedResult): void {
  mkdirSync(dirname(resultsPath), { recursive: true });
  const temporary = `${resultsPath}.${process.pid}`;
  writeFileSync(temporary, JSON.stringify([...readResults().filter(({ id }) => id !== result.id), result]));
  renameSync(temporary, resultsPath);
}

export function findReusableResult(saved: readonly SavedResult[], fingerprint: string | null): StageResult | undefined {
  if (fingerprint === null) return undefined;
  return saved.find((one) => one.fingerprint === fingerprint && one.outcome.failed + one.outcome.skipped === 0);
}

export function readDigests(paths: readonly string[]): ReadonlyMap<string, string> {
  const files = paths.filter((path) => lstatSync(path, { throwIfNoEntry: false })?.isFile() === true);
  return new Map(files.map((path) => [path, createHash("sha256").update(readFileSync(path)).digest("hex")]));
}

/** Hashes a stage's command and the files that can affect it. A stage without an area depends on every file. */
export function computeFingerprint(
  { command, environment, tests }: TestStage,
  digests: ReadonlyMap<string, string>,
  engines: readonly string[],
): string {
  const areas = new Set(tests?.map(({ area }) => area));
  const inputs = [...digests].filter(
    ([path]) =>
      (tests?.[0]?.sources.includes(path) ?? true) || listAffectedAreas(path, engines).some((area) => areas.has(area)),
  );
  return createHash("sha256")
    .update(JSON.stringify([command, environment, inputs]))
    .digest("hex");
}
