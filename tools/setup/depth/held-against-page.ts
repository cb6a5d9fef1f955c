import { readFileSync, writeFileSync } from "node:fs";
import { engines } from "../../../main/engine/registry";
import { brokenPromises, depthOf, depthPage, mergedWith, parseTitle } from "./depth-table";
import { recordingsOf } from "./recordings";
import { readShown } from "./recordings-file";

const committed = "docs/engines.md";
const written = "artifacts/engines.md";

/**
 * Returns the coverage claims in docs/engines.md that this run contradicts, and writes an updated page to artifacts/.
 * `labTitles` holds the titles of all lab tests, whether or not they ran; if it is empty, live coverage is not checked.
 * Recorded coverage is checked only if `hasUnitTests` is set.
 */
export function checkEnginesPage(labTitles: readonly string[], hasUnitTests: boolean): readonly string[] {
  const tests = [...readShown(), ...labTitles.flatMap((title) => parseTitle(title, "skipped") ?? [])];
  const depths = depthOf(
    engines.map(({ id, recoveries }) => recordingsOf(id, recoveries)),
    tests,
  );
  const page = readFileSync(committed, "utf8");
  writeFileSync(written, depthPage(mergedWith(page, depths, tests)));
  const checked = { "shown live": labTitles.length > 0, "recorded only": hasUnitTests };
  return brokenPromises(page, depths, tests, checked).map((promise) => `${committed}: ${promise}`);
}
