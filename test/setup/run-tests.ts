// Runs every suite, prints what failed and `N passed, N failed, N skipped` over all of them last, and ends with 1 when anything failed.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { forgetShown } from "./depth/recordings-file";
import { heldAgainstPage } from "./depth/held-against-page";
import { heavyLabs } from "./lab-order";
import { whatIsSkipped } from "./what-is-skipped";

interface Suite {
  readonly name: string;
  readonly command: readonly string[];
  /** Its closing lines count tests; without it the suite is one test, which its exit code tells. */
  readonly counts?: true;
}

interface Counts {
  passed: number;
  failed: number;
  skipped: number;
}

const onTheLab = ["vitest", "run", "--project", "live on the lab"];
const heavyFiles = heavyLabs.map((name) => `test/live/${name}.test.ts`);

/** Alone: each computes on every processor. */
const first: readonly Suite[] = [
  { name: "types", command: ["tsc", "-p", "."] },
  { name: "lint", command: ["oxlint"] },
  { name: "formatting", command: ["oxfmt", "--check", "."] },
  { name: "build", command: ["electron-vite", "build"] },
  { name: "unit", command: ["vitest", "run", "--project", "pure"], counts: true },
];
/** One after another: they share the locks of this machine, whose sshd they log in to. */
const onThisMachine: readonly Suite[] = [
  { name: "servers", command: ["vitest", "run", "--project", "on real servers"], counts: true },
  { name: "app", command: ["playwright", "test"], counts: true },
];
/** Beside those: these clusters wait for their timers more than they compute. */
const lightLab: Suite = {
  name: "lab",
  command: [...onTheLab, ...heavyFiles.map((file) => `--exclude=${file}`)],
  counts: true,
};
/** Last and alone: beside them no deadline of another suite would hold. */
const heavyLab: Suite = { name: "heavy lab", command: [...onTheLab, ...heavyFiles], counts: true };
const suites = [...first, ...onThisMachine, lightLab, heavyLab];

/** A reporter's line about a test that failed or needed a second attempt, and the indented lines of what it said. */
const toldAgain = /^(?:failed|passed at the second attempt): .*(?:\n {2}.*)*/gm;

const isCi = process.env.CI === "true";
const told: string[] = [];
const total: Counts = { passed: 0, failed: 0, skipped: 0 };

announce();
forgetShown();
await inTurn(first);
await Promise.all([inTurn(onThisMachine), runSuite(lightLab, "lab | ")]);
await runSuite(heavyLab);
const broken = whatPageBreaks();
told.push(...broken.map((line) => `failed: ${line}`));
total[broken.length === 0 ? "passed" : "failed"] += 1;
if (told.length > 0) console.log(`\n${told.join("\n")}`);
console.log(`\n${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`);
process.exitCode = total.failed === 0 ? 0 : 1;

function announce(): void {
  const skipped = whatIsSkipped();
  const hasLab = !skipped.some(({ what }) => what.includes("on the lab"));
  console.log(`This runs ${suites.map(({ name }) => name).join(", ")}.`);
  console.log(`On two processors it takes about ${hasLab ? 65 : 20} minutes.`);
  for (const { what, why } of skipped) console.log(`${isCi ? "will fail" : "will be skipped"}: ${what} (${why})`);
}

function whatPageBreaks(): readonly string[] {
  try {
    return heldAgainstPage();
  } catch (error) {
    // The unit tests ended before they wrote down what is recorded.
    return [String(error)];
  }
}

async function inTurn(some: readonly Suite[]): Promise<void> {
  for (const suite of some) await runSuite(suite);
}

async function runSuite({ name, command, counts }: Suite, prefix = ""): Promise<void> {
  console.log(`\n== ${name}`);
  const startedAt = Date.now();
  const ended = await run(command, prefix);
  console.log(`== ${name}: ${Math.round((Date.now() - startedAt) / 1000)} s`);
  if (counts) told.push(...(ended.output.match(toldAgain) ?? []));
  const counted = counts ? countsOf(ended.output) : null;
  const result = counted ?? { passed: ended.code === 0 ? 1 : 0, failed: ended.code === 0 ? 0 : 1, skipped: 0 };
  // A runner that ends badly has failed, whatever it counted; one that must count and did not has failed too.
  if (ended.code !== 0 || (counts && counted === null)) result.failed = Math.max(1, result.failed);
  total.passed += result.passed;
  total.failed += result.failed + (isCi ? result.skipped : 0);
  total.skipped += isCi ? 0 : result.skipped;
}

/** Shows what the command prints while it prints it, and keeps it to be counted. */
function run(
  command: readonly string[],
  prefix: string,
): Promise<{ readonly code: number | null; readonly output: string }> {
  return new Promise((resolve, reject) => {
    const child = spawn("npx", command, {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...process.env, EVENKEEL_WHOLE_RUN: "true", VITE_CONFIG_NATIVE_IGNORE_WARNING: "true" },
    });
    const lines: string[] = [];
    createInterface(child.stdout).on("line", (line) => {
      lines.push(line);
      console.log(`${prefix}${line}`);
    });
    createInterface(child.stderr).on("line", (line) => console.error(`${prefix}${line}`));
    child.once("error", reject);
    child.once("close", (code) => resolve({ code, output: lines.join("\n") }));
  });
}

function countsOf(output: string): Counts | null {
  const last = [...output.matchAll(/^(\d+) passed, (\d+) failed, (\d+) skipped$/gm)].at(-1);
  return last === undefined ? null : { passed: Number(last[1]), failed: Number(last[2]), skipped: Number(last[3]) };
}
