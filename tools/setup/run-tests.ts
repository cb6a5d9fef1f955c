// Runs one tier of tests. The last line of the output is `N passed, N failed, N skipped`, and the exit code is 1 if anything failed.
import { writeFileSync } from "node:fs";
import { Argument, Command, Option } from "commander";
import { ensurePostgresInstalled } from "../lab/embedded/install-postgres";
import { computeEngineCoverage, parseEngineTestTitle, renderCoveragePage } from "./coverage/coverage-table";
import { electronProgram } from "./electron-runtime.mjs";
import { reportFailuresPlainly } from "./failure.mjs";
import { canIsolateMachine } from "./isolation/own-machine";
import { listSkippedTests } from "./skipped-tests";
import { findLabFiles, findLabSpecs, findMachineFiles } from "./test-files";
import { sumSeconds } from "./tiers/durations";
import { addOutcomes, failSkipped, limitRetries } from "./tiers/outcome";
import { limitCores, narrowPlan, planAll, planCi, planDefault, planLab, planMatrix, type TestPlan } from "./tiers/plan";
import { readResults } from "./tiers/results";
import { runPhases, type RunResults } from "./tiers/run-phases";
import { saveDurations } from "./tiers/save-durations";
import { estimateRunSeconds, listStages, plannedCores } from "./tiers/schedule";
import { getStageId } from "./tiers/stages";

interface Options {
  readonly list?: true;
  readonly stage?: readonly string[];
  readonly resume?: true;
  readonly cores: number;
  readonly base?: string;
  readonly budget: boolean;
  readonly minutes: number;
  readonly only?: string;
  readonly saveDurations?: true;
  readonly setupSeconds?: number;
}

/** The part of the time limit that is planned. The rest is for files that take longer than estimated. */
const plannedFraction = 0.9;
const isCi = process.env.CI === "true";
process.env.VITE_CONFIG_NATIVE_IGNORE_WARNING = "true";
// Loading Vitest sets NODE_ENV and other variables in this process, and the build must not inherit them.
const originalEnvironment = { ...process.env };

reportFailuresPlainly();
const command = new Command("run-tests")
  .addArgument(new Argument("<tier>").choices(["default", "lab", "all", "matrix", "ci"]))
  .argument("[part]", "lab: run only this engine's scenarios; matrix: run only this part")
  .option("--list", "print what would run and why, and run nothing")
  .option("--stage <names...>", "run only these stages, or the test files whose paths start like this")
  .option("--resume", "skip the files that have passed, unless a change has affected them since")
  .option("--cores <number>", "how many cores the test files may use together", Number, plannedCores)
  .option("--base <commit>", "ci: test what changed since this commit (or set EVENKEEL_CI_BASE)")
  .option("--no-budget", "ci: run every test that the change affects, however long that takes")
  .option("--minutes <number>", "ci: the time limit, including the installation", Number, 30)
  .option("--only <part>", 'ci: "core" runs all core scenarios and nothing else')
  .option("--save-durations", "update the estimates from the runs in this checkout, and run nothing")
  .addOption(new Option("--setup-seconds <number>").argParser(Number).hideHelp())
  .parse();
const [tier, part] = command.args;
const options = command.opts<Options>();
// Loading the engines takes seconds, and `npm test` does not need them.
const engines = tier === "default" ? [] : (await import("./all-engines")).engines;
const engineIds = engines.map(({ id }) => id);

if (options.saveDurations === true) {
  const count = saveDurations(readResults(), [...findLabFiles(), ...findLabSpecs(), ...findMachineFiles()]);
  console.log(`Updated the estimates of ${count} files in tools/setup/tiers/durations.json.`);
} else {
  const plan = await makePlan().catch((error: unknown) => command.error((error as Error).message, { exitCode: 2 }));
  process.env = originalEnvironment;
  if (options.list === true) printTests(plan);
  printPlan(plan);
  if (options.list !== true) printOutcome(plan, await runPlan(plan));
}

function checkOptions(): void {
  if (part !== undefined && tier !== "lab" && tier !== "matrix")
    throw new Error(`To test one engine, run: npm run test:lab ${part}`);
  if ((options.only ?? "core") !== "core") throw new Error('--only takes "core". To run one file, use --stage FILE.');
  if (
    tier !== "ci" &&
    ["base", "budget", "minutes", "only"].some((name) => command.getOptionValueSource(name) === "cli")
  )
    throw new Error("--base, --no-budget, --minutes and --only are options of .ci/run.");
  if (!(options.cores > 0)) throw new Error("--cores must be a positive number.");
  if (!(options.minutes > 0)) throw new Error("--minutes must be a positive number.");
}

async function makePlan(): Promise<TestPlan> {
  checkOptions();
  if (tier !== "lab" && options.list !== true) ensurePostgresInstalled();
  // Without isolation, the tests that log in to this machine must run one at a time.
  const plan = limitCores(await planTier(), canIsolateMachine() ? options.cores : 0);
  return options.stage === undefined ? plan : narrowPlan(plan, options.stage);
}

async function planTier(): Promise<TestPlan> {
  if (tier === "lab") return planLab(part, engineIds);
  if (tier === "matrix") return planMatrix(part, engineIds);
  if (tier === "all") return planAll(engineIds, mayBeNamed);
  if (tier === "default") return planDefault();
  const base = [options.base, process.env.EVENKEEL_CI_BASE].find((one) => (one ?? "") !== "");
  return planCi({ base, hasBudget: options.budget, isCoreOnly: options.only === "core" }, engineIds);
}

/** A name that is not a path is that of a stage, which any file may belong to. */
function mayBeNamed(file: string): boolean {
  return options.stage?.some((name) => !name.startsWith("test/") || file.startsWith(name)) ?? true;
}

function printTests({ phases, verdicts }: TestPlan): void {
  const selected = new Set(listStages(phases).flatMap(({ tests = [] }) => tests));
  for (const test of verdicts?.keys() ?? selected) {
    const reason = [test.area, verdicts?.get(test) ?? []].flat().join(", ");
    console.log(
      `${selected.has(test) ? "run " : "omit"} ${test.file}: ${test.title === "" ? "all tests" : test.title} [${reason}]`,
    );
  }
}

function printPlan({ phases, summary }: TestPlan): void {
  const names = new Set(listStages(phases).map(({ name }) => name));
  console.log([...summary, `Stages: ${[...names].join(", ")}.`].join("\n"));
  const minutes = Math.ceil(estimateRunSeconds(phases) / 60);
  if (minutes > 0) console.log(`Estimate: ${minutes} min for the server, app and lab suites.`);
}

function getElapsedSeconds(): number {
  return (options.setupSeconds ?? 0) + process.uptime();
}

async function runPlan({ phases }: TestPlan): Promise<RunResults> {
  if (tier !== "default")
    for (const { what, why } of listSkippedTests(tier === "lab" || tier === "matrix"))
      console.log(`${isCi ? "will fail" : "will be skipped"}: ${what} (${why})`);
  // Otherwise `npm test` and the lab's builds would unpack Electron at the same time.
  if (tier === "ci") electronProgram();
  const isLimited = tier === "ci" && options.budget && options.only === undefined;
  const limitSeconds = isLimited ? options.minutes * 60 * plannedFraction : Infinity;
  const run = await runPhases(phases, {
    engines: engineIds,
    resume: options.resume === true,
    getRemainingSeconds: () => limitSeconds - getElapsedSeconds(),
  });
  if (tier === "all") await writeCoveragePage(run);
  return run;
}

async function writeCoveragePage({ results }: RunResults): Promise<void> {
  const { readRecordedCoverage } = await import("./coverage/recordings");
  const coverage = computeEngineCoverage(
    engines.map(({ id, recoveries }) => readRecordedCoverage(id, recoveries)),
    results.flatMap(({ tests }) => tests).flatMap(({ title, state }) => parseEngineTestTitle(title, state) ?? []),
  );
  writeFileSync("artifacts/engine-coverage.md", renderCoveragePage(coverage));
}

function printOutcome({ phases, summary, outcomes }: TestPlan, run: RunResults): void {
  const outcome = limitRetries(addOutcomes([...outcomes, ...run.results.map((result) => result.outcome)]));
  const { passed, failed, skipped, notes } = isCi ? failSkipped(outcome) : outcome;
  console.log(`\nDurations, ${(getElapsedSeconds() / 60).toFixed(1)} min in all:`);
  for (const { id, seconds, cpuSeconds } of run.results) {
    const tests = listStages(phases).find((stage) => getStageId(stage) === id)?.tests;
    const cpu = cpuSeconds === null ? "" : `${String(cpuSeconds).padStart(6)} s of CPU`;
    console.log(
      `${String(seconds).padStart(6)} s${cpu}  ${id}${tests === undefined ? "" : ` (estimate: ${sumSeconds(tests)} s)`}`,
    );
  }
  console.log([...summary, ...run.notes, ...notes, ""].join("\n"));
  console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
  process.exitCode = failed === 0 ? 0 : 1;
}
