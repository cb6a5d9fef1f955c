import { parseArgs } from "node:util";
import fc from "fast-check";
import { autoRecoveryKinds } from "../../contract/model/automatic";
import { computeMedian } from "../bench/measure";
import { startLab } from "../lab/start-lab";
import { openLabConsole, summarizeRun as howItEnded } from "../lab/console";
import { drillFaults } from "./faults";
import { runDrillRound, type RoundOutcome, type DrillRound } from "./round";
import { password, drillTargets, type DrillTarget } from "./targets";

/**
 * `npm run drill ENGINE [-- --rounds N] [-- --seed N] [-- --fault NAME]` injects a series of faults into a real lab
 * cluster, with automatic recovery enabled and a client writing to every server. Exits with 1 if there were two
 * leaders, if writes were lost that no failover explains, or if the cluster was left broken. With `--by-hand`,
 * automatic recovery is off and the first action suggested on the overview page is run ten seconds after a finding
 * appears.
 */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: "string", default: "8" },
    seed: { type: "string", default: "1" },
    "by-hand": { type: "boolean", default: false },
    fault: { type: "string", multiple: true },
  },
});
const [engine = ""] = positionals;
const faultNames = values.fault ?? Object.keys(drillFaults);
const selectedTarget = drillTargets[engine];
if (selectedTarget === undefined) throw new Error(`name one of: ${Object.keys(drillTargets).join(", ")}`);
if (faultNames.some((name) => !(name in drillFaults)))
  throw new Error(`the faults are: ${Object.keys(drillFaults).join(", ")}`);
if (!/^[1-9]\d*$/.test(values.rounds) || !/^\d+$/.test(values.seed))
  throw new Error("--rounds and --seed take a number");

const pendingRounds = buildRounds(Number(values.rounds), Number(values.seed));
const completedRounds: (DrillRound & RoundOutcome)[] = [];
let abortedCount = 0;
while (pendingRounds.length > 0) await runRoundsOnNewLab(selectedTarget);
console.table(
  Object.fromEntries(
    faultNames.map((name) => [name, summarizeRounds(completedRounds.filter(({ fault }) => fault === name))]),
  ),
);
console.log(`${completedRounds.length} rounds played, ${abortedCount} broken off`);
const isBad = completedRounds.some((one) => one.hadTwoLeaders || one.lostOtherwise > 0 || one.left.length > 0);
process.exitCode = isBad || abortedCount > 0 ? 1 : 0;

/**
 * Builds rounds that use every fault equally often, in random order. Automatic start takes precedence over failover, so
 * it is disabled in every second pass.
 */
function buildRounds(count: number, seed: number): DrillRound[] {
  const chances = fc.sample(fc.nat(100), { seed, numRuns: count, unbiased: true });
  return fc
    .sample(fc.shuffledSubarray(faultNames, { minLength: faultNames.length }), { seed, numRuns: count })
    .flatMap((pass, at) => pass.map((fault) => ({ fault, mayStart: at % 2 === 1 })))
    .slice(0, count)
    .map(({ fault, mayStart }, at) => ({
      fault,
      allowed: values["by-hand"] ? [] : autoRecoveryKinds.filter((kind) => mayStart || kind !== "start"),
      chance: (chances[at] ?? 0) / 100,
    }));
}

/**
 * Runs rounds on a new lab until one leaves the cluster broken. Each round uses a new Evenkeel instance, because a
 * single instance would hit its daily limit of automatic recoveries.
 */
async function runRoundsOnNewLab(subject: DrillTarget): Promise<void> {
  const lab = await startLab(engine);
  try {
    await subject.prepare(lab);
    for (let round = pendingRounds.shift(); round !== undefined; round = pendingRounds.shift()) {
      const client = openLabConsole(lab.sshConfigPath, password, true);
      try {
        const { clusters, problems } = await client.discover(subject.hosts[0]);
        const found = clusters.find((one) => one.engine === (subject.engine ?? engine));
        if (found?.nodes.length !== subject.hosts.length)
          throw new Error(`not all hosts were found: ${JSON.stringify(problems)}`);
        await client.keep(found, "drill");
        const outcome = await runDrillRound(lab, subject, client, round);
        completedRounds.push({ ...round, ...outcome });
        const runs = outcome.runs.map((run) => [
          run.isAutomatic ? "by itself" : "by hand",
          run.action,
          run.target,
          howItEnded(run),
        ]);
        console.log(JSON.stringify({ fault: round.fault, ...outcome, outageMs: Math.round(outcome.outageMs), runs }));
        if (outcome.left.length > 0) return;
        for (const host of subject.hosts) await lab.faults.revive(host, subject.unit);
      } catch (error) {
        abortedCount += 1;
        return console.log(`${round.fault} was broken off: ${String(error)}`);
      } finally {
        await client.close();
      }
    }
  } finally {
    await lab.stop();
  }
}

function summarizeRounds(rounds: readonly RoundOutcome[]): Readonly<Record<string, number>> {
  const sum = (of: (one: RoundOutcome) => number | boolean): number =>
    rounds.reduce((total, one) => total + Number(of(one)), 0);
  return {
    rounds: rounds.length,
    "no writes, s": Math.round(computeMedian(rounds.map(({ outageMs }) => outageMs)) / 1000),
    "two leaders": sum((one) => one.hadTwoLeaders),
    "last writes lost": sum((one) => one.lostAtEnd),
    "other losses": sum((one) => one.lostOtherwise),
    "not foretold": sum((one) => one.wasForetold === false),
    "left broken": sum((one) => one.left.length > 0),
  };
}
