import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { hostMonitoringEngine } from "../../main/engines/registry";
import { engines } from "../setup/all-engines";
import { buildPackageCommand } from "../setup/package-command.mjs";
import { listCaseNames } from "./case";
import { findLabFiles, readWithHelpers } from "../setup/test-files";
import { parseScenarios, type Scenario } from "./scenarios";

/**
 * `npm run record ENGINE [CASE...]` records cases from the scenarios in `test/live/ENGINE.test.ts` and, for another
 * version or topology, `ENGINE-4.test.ts` or `ENGINE-clusters.test.ts` there or in the matrix. It then writes the expected results. Without case names it
 * records every missing case. Existing expected results are rewritten only if they differ.
 */
const [id = "", ...named] = process.argv.slice(2);
const ids = [hostMonitoringEngine, ...engines].map((engine) => engine.id);
if (!ids.includes(id)) fail(`unknown engine "${id}"; the engines are: ${ids.join(", ")}`);

const script = `tools/record/record-${id}.ts`;
const files = findLabFiles()
  .filter((file) => new RegExp(`^test/live/(matrix/[^/]+/)?${id}(-\\d+|-clusters)?\\.test\\.ts$`).test(file))
  .map((file) => ({ file, scenarios: parseScenarios(readWithHelpers(file)) }));
const known = files.flatMap(({ scenarios }) => scenarios.flatMap(({ cases }) => cases));
const wanted = named.length > 0 ? named : known.filter((name) => !listCaseNames(id).includes(name));
if (wanted.length === 0) fail(`every case of ${id} is recorded; name the one to record again: ${known.join(", ")}`);

const byScript = wanted.filter((name) => !known.includes(name));
if (byScript.length > 0 && !existsSync(script))
  fail(`no scenario of test/live/${id}.test.ts records ${byScript.join(", ")}; there are: ${known.join(", ")}`);
const ended = [
  ...files
    .filter(({ scenarios }) => scenarios.some(({ cases }) => cases.some((name) => wanted.includes(name))))
    .map(({ file, scenarios }) => vitest("live on the lab", file, patternOf(scenarios, wanted), {})),
  ...(byScript.length > 0 ? [run("tsx", [script, ...byScript])] : []),
  vitest("pure", "test/unit/engines/conformance.test.ts", `${id}\\W+(${wanted.join("|")}) is assessed as expected`, {
    EVENKEEL_EXPECT: "write",
  }),
];
console.log(`\nReview the changes before you commit them: git diff test/recordings/${id}`);
process.exitCode = ended.every((code) => code === 0) ? 0 : 1;

/** The first scenario always runs, because it discovers the cluster that the others use. */
function patternOf(all: readonly Scenario[], names: readonly string[]): string {
  return all
    .filter(({ cases }, at) => at === 0 || cases.some((name) => names.includes(name)))
    .map(({ title }) => title.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&"))
    .join("|");
}

function vitest(project: string, test: string, pattern: string, environment: Readonly<Record<string, string>>): number {
  return run("vitest", ["run", "--project", project, test, "-t", pattern], environment);
}

function run(program: string, words: readonly string[], environment: Readonly<Record<string, string>> = {}): number {
  const env = { ...process.env, EVENKEEL_RECORD: wanted.join(","), ...environment };
  return spawnSync(...buildPackageCommand(program, words), { stdio: "inherit", env }).status ?? 1;
}

function fail(why: string): never {
  console.error(`npm run record ENGINE [CASE...]: ${why}`);
  process.exit(1);
}
