// Starts the lab of one cluster, and plays a round for each seed that the parent sends, until the parent disconnects.
import { on, once } from "node:events";
import { runAllCleanups } from "../lab/console";
import { saveServerLogs } from "../lab/hosts/server-logs";
import { startLab, type Lab } from "../lab/start-lab";
import type { RoundOutcome } from "./kind";
import { drillKinds } from "./kinds";
import { breakOff, type PlayedRound } from "./results";
import { createStage, type Stage } from "./stage";
import { withTimeout } from "./timeout";
import type { WorkerRequest } from "./workers";

const roundTimeoutMs = 900_000;
const cleanupTimeoutMs = 60_000;

const { kind, cluster, recipe, profile, options } = JSON.parse(process.argv[2]) as WorkerRequest;
const cleanups: (() => Promise<unknown>)[] = [];
try {
  await Promise.race([serve(), once(process, "disconnect")]);
} catch (error) {
  console.error(error);
  process.exitCode = 1;
}
await runAllCleanups(cleanups);
// The steps of a round that was broken off may still be running.
process.exit();

async function serve(): Promise<void> {
  const lab = await startLab(recipe, profile);
  cleanups.push(() => lab.stop());
  const play = await drillKinds[kind].prepare({ lab, cluster, options, defer: (one) => void cleanups.push(one) });
  process.send?.("ready");
  for await (const [seed] of on(process, "message")) process.send?.(await playRound(lab, seed, play));
}

async function playRound(
  lab: Lab,
  seed: number,
  play: (stage: Stage, seed: number) => Promise<RoundOutcome>,
): Promise<PlayedRound> {
  const { stage, log, collectEvidence, close } = createStage(lab);
  const played = await withTimeout(play(stage, seed), roundTimeoutMs).then(judgeOutcome, breakOff);
  const evidence = played.verdict === "passed" ? undefined : await collectEvidence();
  if (played.verdict !== "passed") await saveServerLogs(lab.record, `${kind} ${seed}`);
  const closed = await withTimeout(close(), cleanupTimeoutMs).then(
    () => played,
    (error: unknown) => breakOff(error, played.failures),
  );
  return { ...closed, log, evidence };
}

function judgeOutcome(outcome: RoundOutcome): PlayedRound {
  return { ...outcome, verdict: outcome.failures.length === 0 ? "passed" : "failed" };
}
