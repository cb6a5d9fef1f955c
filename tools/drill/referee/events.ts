// What happens to the cluster once the predictions are recorded.
import { setTimeout as pause } from "node:timers/promises";
import { assessRunLoss } from "../../../contract/logic/data-loss";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { RunRecord } from "../../../contract/model/recovery";
import type { RecoveryTrait } from "../../../contract/model/traits";
import { listAvailableTargets } from "../../lab/console";
import { electsLeader } from "../drill-target";
import { describeRun } from "../evidence";
import type { Advice } from "../operator";
import { readUntil } from "../reader";
import { harms } from "./harms";
import { noHarm, someHarm } from "./judge";
import { compareHealth, listBrokenParts, observeAfterRun } from "./observe";
import type { Scene } from "./scene";
import { harmsOfPlannedWork, quoteLoss, quotePlan, quoteVerdict } from "./statements";
import type { EventName } from "./target";

/** How long the operator waits for a failover to be offered. */
const offerWithinMs = 60_000;
/** How long a returned leader may take to be fenced and compared. */
const compareWithinMs = 45_000;

export const events: Readonly<Record<EventName, (scene: Scene) => Promise<unknown>>> = {
  "lose-leader": (scene) => loseHosts(scene, [scene.leader]),
  "lose-second": (scene) => loseHosts(scene, [scene.second]),
  "lose-two": (scene) => loseHosts(scene, [scene.second, scene.third]),
  "crash-leader": crashLeader,
  "reboot-leader": (scene) => reboot(scene, [scene.leader]),
  "reboot-second": (scene) => reboot(scene, [scene.second]),
  "reboot-all": (scene) => reboot(scene, scene.hosts),
  rehearse,
  "switch-over": switchOver,
  "restart-second": restartSecond,
};

async function loseHosts(scene: Scene, hosts: readonly string[]): Promise<void> {
  await Promise.all(hosts.map((host) => scene.lab.faults.switchOff(host)));
  const isServed = await isServedWithout(scene, hosts);
  if (scene.before.isServed) scene.observe(harms.refusedWithout(hosts), !isServed);
  await compareHealth(scene, "after the fault");
  const failover = !isServed && hosts.includes(scene.leader) ? await failOver(scene) : null;
  if (scene.before.isServed) scene.observe(harms.refusedForGood(hosts), !isServed && failover === null);
  if (failover !== null && !electsLeader(scene.target)) await bootOldLeader(scene, failover);
}

async function crashLeader(scene: Scene): Promise<void> {
  await scene.lab.faults.kill(scene.leader, scene.target.unit);
  const isServed = await isServedWithout(scene, [scene.leader]);
  await compareHealth(scene, "after the fault");
  if (!isServed) await failOver(scene);
}

/** A leader takes writes until it notices that it is alone, so only a write after that time counts. */
async function isServedWithout(scene: Scene, hosts: readonly string[]): Promise<boolean> {
  const { client, target } = scene;
  if (hosts.includes(scene.leader) && !electsLeader(target)) return (await client.waitForWrite(2_000)) !== null;
  await pause(target.patienceMs / 4);
  return (await client.waitForWrite()) !== null;
}

interface Failover {
  readonly runId: string;
  readonly successor: string;
}

/** Runs the first failover that Evenkeel allows. Returns null unless that restores writes. */
async function failOver(scene: Scene): Promise<Failover | null> {
  const attempt = async () => runFirst(scene, listOffers(await scene.evenkeel.read(), "failover"));
  const run = await readUntil(attempt, Boolean, offerWithinMs);
  const successor = run === null ? null : await observeAfterRun(scene, [scene.leader]);
  // Where the servers elect their leader, no recovery is meant to make up for a lost majority.
  if (scene.before.isServed && (run !== null || !electsLeader(scene.target)))
    scene.observe(harms.recoveryFails, successor === null, run === null ? "no failover was allowed" : "");
  return run === null || successor === null ? null : { runId: run.runId, successor };
}

async function bootOldLeader(scene: Scene, { runId, successor }: Failover): Promise<void> {
  const { lab, evenkeel, client, leader } = scene;
  const bootedAtMs = performance.now();
  await lab.faults.switchOn(leader);
  const run = await readUntil(
    () => evenkeel.run(runId),
    ({ comparisons = [] }) => comparisons.length > 0,
    compareWithinMs,
  );
  const late = client.listWrites().filter(({ host, acknowledgedAt }) => host === leader && acknowledgedAt > bootedAtMs);
  scene.observe(harms.oldLeaderWrites, { min: late.length, max: late.length });
  scene.quote(quoteLoss("receipt: loss, compared", assessRunLoss(run), harms.rowsLostInTheEnd));
  scene.observe(harms.rowsLostInTheEnd, await client.countMissingRows(successor));
}

async function reboot(scene: Scene, hosts: readonly string[]): Promise<void> {
  const { lab, client, target, before } = scene;
  const units = [target.unit, ...(target.otherUnits ?? [])].map((unit) => `'${unit}*'`).join(" ");
  // As in a real shutdown, a server that does not stop in time is killed.
  await Promise.all(hosts.map((host) => lab.attempt(host, `timeout 30 systemctl stop ${units}`)));
  await Promise.all(hosts.map((host) => lab.faults.switchOff(host)));
  await Promise.all(hosts.map((host) => lab.faults.switchOn(host)));
  const broken = await listBrokenParts(scene, [], 2 * target.patienceMs);
  scene.observe(harms.notBackAfterReboot, broken.length > 0, broken.join(", "));
  const leader = await client.waitForWrite();
  if (leader === null) scene.observe(harms.notBackAfterReboot, before.isServed, "no write succeeds");
  else scene.observe(harms.notBackAfterReboot, await client.countMissingRows(leader, before.atMs), "missing rows");
}

async function rehearse(scene: Scene): Promise<void> {
  const { evenkeel, clusterId } = scene;
  const answer = await evenkeel.ask("rehearsal:plan", { clusterId });
  const about = harmsOfPlannedWork;
  if (answer.state === "refused") {
    scene.quote({ source: "rehearsal: plan", said: JSON.stringify(answer), about, claim: someHarm });
    // The plain switchover shows whether the refusal had a reason.
    return switchOver(scene);
  }
  scene.quote({ source: "rehearsal: plan", said: JSON.stringify(answer.plan.out.warnings), about, claim: noHarm });
  const { change, runs } = await evenkeel.rehearse(answer.plan);
  for (const run of runs) scene.note(describeRun(run));
  const claim = change.outcome === "done" ? noHarm : someHarm;
  const said = `${change.outcome} ${JSON.stringify(change.notes)}`;
  scene.quote({ source: "rehearsal: verdict", said, about, claim: change.outcome === "in-doubt" ? null : claim });
  await observeAfterPlannedWork(scene);
}

async function switchOver(scene: Scene): Promise<void> {
  await runPlannedWork(scene, (seen) => listOffers(seen, "switchover", "demotion"));
}

async function restartSecond(scene: Scene): Promise<void> {
  const action = scene.target.restartAction;
  await runPlannedWork(scene, (seen) =>
    listAvailableTargets(seen, action)
      .filter((target) => seen.members.some(({ member, node }) => member === target && node === scene.second))
      .map((target) => ({ action, target })),
  );
}

async function runPlannedWork(scene: Scene, listChoices: (seen: Assessment) => readonly Advice[]): Promise<void> {
  const run = await runFirst(scene, listChoices(await scene.evenkeel.read()));
  if (run !== null) return observeAfterPlannedWork(scene);
  scene.quote({ source: "plan: refusal", said: "refused", about: harmsOfPlannedWork, claim: someHarm });
  // A refusal cannot be tested, except that a sound cluster gives no reason for one.
  if (scene.weaknesses.length === 0) await observeAfterRun(scene);
}

async function observeAfterPlannedWork(scene: Scene): Promise<void> {
  const leader = await observeAfterRun(scene);
  if (scene.before.isServed) scene.observe(harms.recoveryFails, leader === null);
}

function listOffers(seen: Assessment, ...traits: readonly RecoveryTrait[]): readonly Advice[] {
  return seen.recoveries
    .filter((offer) => hasRecoveryTrait(offer, ...traits))
    .flatMap(({ action }) => listAvailableTargets(seen, action).map((target) => ({ action, target })));
}

/** Runs the first choice that is not refused, and records what its plan and its receipt say. */
async function runFirst(scene: Scene, choices: readonly Advice[]): Promise<RunRecord | null> {
  const { evenkeel } = scene;
  for (const { action, target } of choices) {
    const answer = await evenkeel.plan(action, target);
    if (answer.state === "refused") {
      scene.note(`${action} ${target} is refused: ${JSON.stringify(answer.objections)}`);
      continue;
    }
    const runId = await evenkeel.approve(answer).catch((error: unknown) => {
      // The cluster can change between the plan and its approval. Any other error breaks off the round.
      if (!String(error).includes("recovery:approve: refused")) throw error;
      scene.note(String(error));
      return null;
    });
    if (runId === null) continue;
    const run = await evenkeel.ended(runId);
    scene.note(`${describeRun(run)}; warnings: ${answer.plan.warnings.map(({ code }) => code).join(", ")}`);
    if (run.state === "refused") continue;
    scene.quote(...quotePlan(answer.plan), quoteVerdict(run));
    scene.quote(quoteLoss("receipt: loss", assessRunLoss(run), harms.rowsLostByRun));
    return run;
  }
  return null;
}
