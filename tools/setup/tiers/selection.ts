// Chooses the tests of a CI run from the changed files.
import { listAffectedAreas } from "./areas";
import { needsLab, type SelectableTest } from "./catalogue";
import { findRequiredTests, isCoreScenario } from "./core-scenarios";
import { sumSeconds } from "./durations";

/**
 * The test time that the changed areas share. Labs run two at a time, beside the suites on this machine. Together with
 * the tests that always run, it must fit the time limit, or else the machine's speed would decide what runs.
 */
export const budgetSeconds = { lab: 1_200, machine: 600 };
/** Most of an engine's scenarios are in one file, which cannot use both labs. */
const maxAreaSeconds = 1_200;
/** An area's part of the budget. The default is 1. */
const weights: Readonly<Record<string, number>> = { core: 3, app: 2, ssh: 2, postgresql: 2 };

export type Verdict = "always" | "changed" | "over budget" | "unchanged";

export interface CiSelection {
  readonly verdicts: ReadonlyMap<SelectableTest, Verdict>;
  /** The changed areas, each with the paths that affect it. */
  readonly causes: ReadonlyMap<string, readonly string[]>;
}

/**
 * Each changed area runs its tests in a fixed order until its part of the budget is spent. Time that an area leaves is
 * not passed on, so a further change to one area can shorten another's list, but never adds to it or reorders it.
 */
export function selectForCi(
  all: readonly SelectableTest[],
  engines: readonly string[],
  changedPaths: readonly string[] | null,
): CiSelection {
  const required = findRequiredTests(all, engines);
  const causes = findCauses(all, engines, changedPaths);
  const optional = all.filter((test) => causes.has(test.area) && !required.includes(test));
  const ranked = rankTests(optional, engines, new Set(changedPaths));
  const chosen = new Set([
    ...spendBudget(ranked.filter(needsLab), required, budgetSeconds.lab),
    ...spendBudget(
      ranked.filter((test) => !needsLab(test)),
      required,
      budgetSeconds.machine,
    ),
  ]);
  // On a shared cluster, an ordinary scenario may leave a state that only the next one undoes. A core scenario further
  // down the file must not meet that state.
  const isFollowedByGap = (test: SelectableTest): boolean => {
    const inFile = all.filter(({ file }) => file === test.file);
    if (inFile[0]?.opensCluster !== true || test.opensCluster || isCoreScenario(test, engines)) return false;
    const runs = inFile.map((one) => chosen.has(one) || required.includes(one));
    return runs.slice(0, runs.lastIndexOf(true)).includes(false);
  };
  const judge = (test: SelectableTest): Verdict => {
    if (required.includes(test)) return "always";
    if (chosen.has(test) && !isFollowedByGap(test)) return "changed";
    return causes.has(test.area) ? "over budget" : "unchanged";
  };
  return { verdicts: new Map(all.map((test) => [test, judge(test)])), causes };
}

function findCauses(
  all: readonly SelectableTest[],
  engines: readonly string[],
  paths: readonly string[] | null,
): CiSelection["causes"] {
  if (paths === null) return new Map(all.map(({ area }) => [area, []]));
  const causes = new Map<string, readonly string[]>();
  for (const path of paths) {
    const importers = all.filter(({ sources }) => sources.includes(path)).map(({ area }) => area);
    for (const area of new Set([...listAffectedAreas(path, engines), ...importers]))
      causes.set(area, [...(causes.get(area) ?? []), path]);
  }
  return causes;
}

/** Orders tests: core scenarios, then changed files, then the rest. Within a rank, short files come first. */
function rankTests(
  tests: readonly SelectableTest[],
  engines: readonly string[],
  changed: ReadonlySet<string>,
): readonly SelectableTest[] {
  const rankAlone = (test: SelectableTest): number => {
    // A JVM cluster of its own can cost more than the area's whole part, and would block everything behind it.
    if (isCoreScenario(test, engines)) return test.tags.includes("core") && test.suite !== "heavy-lab" ? 0 : 1;
    return test.sources.some((path) => changed.has(path)) ? 2 : 3;
  };
  const rank = (test: SelectableTest): number =>
    test.opensCluster ? Math.min(...tests.filter(({ file }) => file === test.file).map(rankAlone)) : rankAlone(test);
  return tests
    .map((test) => ({
      test,
      rank: rank(test),
      fileSeconds: sumSeconds(tests.filter(({ file }) => file === test.file)),
    }))
    .toSorted((one, other) => one.rank - other.rank || one.fileSeconds - other.fileSeconds)
    .map(({ test }) => test);
}

function spendBudget(
  ranked: readonly SelectableTest[],
  required: readonly SelectableTest[],
  seconds: number,
): readonly SelectableTest[] {
  const areas = [...new Set(ranked.map(({ area }) => area))];
  const totalWeight = areas.reduce((sum, area) => sum + (weights[area] ?? 1), 0);
  return areas.flatMap((area) => {
    const limit = sumSeconds(required) + Math.min(maxAreaSeconds, (seconds * (weights[area] ?? 1)) / totalWeight);
    const own = ranked.filter((test) => test.area === area);
    return own.filter((_, index) => sumSeconds([...required, ...own.slice(0, index + 1)]) <= limit);
  });
}

/** Returns one line per area: how many of its tests run, and why. */
export function describeSelection({ verdicts, causes }: CiSelection): readonly string[] {
  const tests = [...verdicts.keys()];
  return [...new Set(tests.map(({ area }) => area))].toSorted().map((area) => {
    const count = (verdict: Verdict): number =>
      tests.filter((test) => test.area === area && verdicts.get(test) === verdict).length;
    const paths = causes.get(area);
    if (paths === undefined) return `  ${area}: ${count("always")} always; unchanged`;
    const cause = `${paths[0] ?? "everything"}${paths.length > 1 ? ` and ${paths.length - 1} more` : ""}`;
    return `  ${area}: ${count("always")} always, ${count("changed")} for the change, ${count("over budget")} over budget; changed: ${cause}`;
  });
}
