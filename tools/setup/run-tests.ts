// Runs one tier of tests. The last line of the output is `N passed, N failed, N skipped`, and the exit code is 1 if anything failed.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Argument, Command, Option } from "commander";
import { engines } from "../../main/engine/registry";
import { ensurePostgresInstalled } from "../lab/embedded/install-postgres";
import { addOutcomes, evaluateCheck, failSkipped, type TestOutcome } from "./tiers/outcome";
import { narrowPlan, planAll, planCi, planDefault, planLab, type TestPlan } from "./tiers/plan";
import { runStage } from "./tiers/run-stage";
import { listSkippedTests } from "./skipped-tests";

interface Options {
  readonly list?: true;
  readonly stage?: readonly string[];
  readonly commit?: string;
  readonly share?: number;
  readonly only?: "core" | "share";
  readonly afterNpmTest?: true;
}

const isCi = process.env.CI === "true";
/** `npm test` saves its outcome in this file, so that CI's summary line can include it. */
const npmTestOutcome = "artifacts/npm-test.json";
process.env.VITE_CONFIG_NATIVE_IGNORE_WARNING = "true";
// Loading Vitest sets NODE_ENV and other variables in this process, and the build must not inherit them.
const originalEnvironment = { ...process.env };

const command = new Command("run-tests")
  .addArgument(new Argument("<tier>").choices(["default", "lab", "all", "ci"]))
  .argument("[engine]", "lab: run only this engine's scenarios")
  .option("--list", "print the stages and the lab tests, and run nothing")
  .option("--stage <names...>", "run only these stages")
  .option("--commit <hash>", "ci: choose the share for this commit instead of HEAD")
  .option("--share <number>", "ci: choose this share", Number)
  .addOption(new Option("--only <part>", "ci: run only this part of the lab tests").choices(["core", "share"]))
  .addOption(new Option("--after-npm-test").hideHelp())
  .parse();
const [tier, engine] = command.args;
const options = command.opts<Options>();

const plan = await makePlan().catch((error: unknown) => command.error((error as Error).message, { exitCode: 2 }));
process.env = originalEnvironment;
if (options.list === true) printList(plan);
else printOutcome(plan, await runPlan(plan));

async function makePlan(): Promise<TestPlan> {
  if (engine !== undefined && tier !== "lab") throw new Error(`To test one engine, run: npm run test:lab ${engine}`);
  if (tier !== "ci" && (options.commit ?? options.share ?? options.only) !== undefined)
    throw new Error("--commit, --share and --only are options of .ci/run.");
  if (tier !== "lab" && options.list !== true) ensurePostgresInstalled();
  const plan = await planTier(engines.map(({ id }) => id));
  return options.stage === undefined ? plan : narrowPlan(plan, options.stage);
}

async function planTier(ids: readonly string[]): Promise<TestPlan> {
  if (tier === "lab") return planLab(engine, ids);
  if (tier === "all") return planAll();
  if (tier === "ci") return planCi({ commit: resolveCommit(), share: options.share, only: options.only }, ids);
  return planDefault();
}

function resolveCommit(): string {
  const { commit = "HEAD" } = options;
  if (/^[0-9a-f]{7,}$/i.test(commit)) return commit;
  if (commit === "HEAD" && !existsSync(".git")) {
    console.log("This is not a Git checkout, so the first share runs. --share chooses another.");
    return "0000000";
  }
  // CI often runs as root in a checkout that another account owns, which Git refuses by default.
  const args = ["-c", `safe.directory=${process.cwd()}`, "rev-parse", "--verify", "--end-of-options", commit];
  return execFileSync("git", args, { encoding: "utf8", stdio: "pipe" }).trim();
}

function printList({ phases, all, selected, summary }: TestPlan): void {
  for (const scenario of all)
    if (selected.includes(scenario) || tier === "ci")
      console.log(`${selected.includes(scenario) ? "run " : "omit"} ${scenario.file}: ${scenario.title}`);
  console.log([describeStages(phases), ...summary].join("\n"));
}

function describeStages(phases: TestPlan["phases"]): string {
  const names = phases.flat(2).map(({ name }) => name);
  return `Stages: ${names.join(", ")}.`;
}

async function runPlan({ phases, summary, outcomes }: TestPlan): Promise<TestOutcome> {
  console.log([describeStages(phases), ...summary].join("\n"));
  if (tier !== "default")
    for (const { what, why } of listSkippedTests(tier === "lab"))
      console.log(`${isCi ? "will fail" : "will be skipped"}: ${what} (${why})`);
  const results = [...outcomes];
  if (options.afterNpmTest === true) results.unshift(readNpmTestOutcome());
  else {
    mkdirSync("artifacts", { recursive: true });
    rmSync(npmTestOutcome, { force: true });
  }
  for (const phase of phases) {
    const lanes = phase.filter((lane) => lane.length > 0);
    await Promise.all(
      lanes.map(async (lane, index) => {
        for (const stage of lane) results.push(await runStage(stage, index === 0 ? "" : `${stage.name} | `));
      }),
    );
  }
  const outcome = addOutcomes(results);
  if (tier === "default") writeFileSync(npmTestOutcome, JSON.stringify(outcome));
  return outcome;
}

function readNpmTestOutcome(): TestOutcome {
  if (!existsSync(npmTestOutcome)) return evaluateCheck(["npm test ended before it counted its tests"]);
  return JSON.parse(readFileSync(npmTestOutcome, "utf8")) as TestOutcome;
}

function printOutcome({ summary }: TestPlan, outcome: TestOutcome): void {
  const { passed, failed, skipped, notes, durations } = isCi ? failSkipped(outcome) : outcome;
  console.log(["", `Durations: ${durations.join(", ")}.`, ...summary, ...notes, ""].join("\n"));
  console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
  process.exitCode = failed === 0 ? 0 : 1;
}
