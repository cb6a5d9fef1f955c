// `npm run drill KIND CLUSTER...` exits with 1 if a round does not pass. See docs/development/drill.md.
import { execFileSync } from "node:child_process";
import { loadavg } from "node:os";
import { describeHostProfile, drawHostProfile, type HostProfile } from "../lab/hosts/host-profile";
import { checkoutDirectory } from "../lab/hosts/labs";
import { parseDrillCommand, type DrillCommand } from "./command-line";
import { drillKinds } from "./kinds";
import { appendResult, describeResult, printSummary, readResults, type RoundResult } from "./results";
import { buildLayers, buildWorker, startWorker, type Worker } from "./workers";

interface DrillRun extends DrillCommand {
  readonly commit: string;
  readonly profile: HostProfile;
  readonly workerPath: string;
  readonly untilMs: number;
}

try {
  const command = parseDrillCommand(process.argv.slice(2), drillKinds);
  if (command.onlySummarizes) printEarlierResults(command);
  else if (!(await runDrill(command))) process.exitCode = 1;
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
}

function printEarlierResults({ kind, clusters, resultsPath }: DrillCommand): void {
  const ofKind = readResults(resultsPath).filter((one) => one.kind === kind);
  printSummary(ofKind.filter(({ cluster }) => clusters.length === 0 || clusters.includes(cluster)));
}

/** Runs the clusters side by side, and returns true if every round has passed. */
async function runDrill(command: DrillCommand): Promise<boolean> {
  const { kind, clusters, firstSeed, minutes } = command;
  // Recoveries and restores need more than limited sudo.
  const profile = drawHostProfile(firstSeed, { login: ["root", "sudo"] });
  console.log(`Hosts: ${describeHostProfile(profile)}`);
  for (const cluster of clusters) await buildLayers(findRecipe(kind, cluster), profile);
  const workerPath = await buildWorker();
  const run = { ...command, profile, workerPath, commit: describeCommit(), untilMs: Date.now() + minutes * 60_000 };
  const results: RoundResult[] = [];
  const keep = (result: RoundResult): void => {
    results.push(result);
    appendResult(command.resultsPath, result);
    console.log(describeResult(result));
  };
  // A cluster that cannot be prepared does not end the rounds of the others.
  const ends = await Promise.allSettled(clusters.map((cluster) => playRounds(run, cluster, keep)));
  printSummary(results);
  for (const end of ends) if (end.status === "rejected") throw end.reason;
  return results.every(({ verdict }) => verdict === "passed");
}

async function playRounds(run: DrillRun, cluster: string, keep: (result: RoundResult) => void): Promise<void> {
  const { kind, options, profile, commit, firstSeed, roundCount, untilMs } = run;
  let worker: Worker | null = null;
  try {
    for (let seed = firstSeed; seed < firstSeed + roundCount && Date.now() < untilMs; seed += 1) {
      worker ??= await startWorker(run.workerPath, {
        kind,
        cluster,
        recipe: findRecipe(kind, cluster),
        profile,
        options,
      });
      const startedAt = new Date();
      const played = await worker.play(seed);
      keep({
        ...{ commit, kind, cluster, seed, profile, options, ...played },
        drawn: drillKinds[kind].describeRound(cluster, seed, options),
        startedAt: startedAt.toISOString(),
        seconds: Math.round((Date.now() - startedAt.getTime()) / 1000),
        loadAverage: Math.round(loadavg()[0]),
      });
      if (played.isClusterBroken !== true) continue;
      await worker.stop();
      worker = null;
    }
  } finally {
    await worker?.stop();
  }
}

function findRecipe(kind: string, cluster: string): string {
  return drillKinds[kind].findRecipe?.(cluster) ?? cluster;
}

function describeCommit(): string {
  const args = ["describe", "--always", "--dirty", "--exclude=*"];
  return execFileSync("git", args, { cwd: checkoutDirectory, encoding: "utf8" }).trim();
}
