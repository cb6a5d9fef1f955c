import { decideIfHostCanStop } from "../../../contract/logic/host-stop";
import type { LabConsole } from "../../lab/console";
import type { Lab } from "../../lab/start-lab";
import { describeWrites } from "../evidence";
import { addCluster, installStartCheck, listProblems } from "../operator";
import { readUntil } from "../reader";
import type { Stage } from "../stage";
import { startClient, type Client } from "./client";
import { compareDowntime } from "./downtime";
import type { RefereeRound } from "./draw";
import { events } from "./events";
import { judge, noHarm, someHarm, type Judgement, type Observation, type Statement } from "./judge";
import { compareHealth } from "./observe";
import type { Scene } from "./scene";
import { quoteMayStop, quotePrediction, quoteReadiness } from "./statements";
import { plannedEvents, type RefereeTarget, type Site } from "./target";

const bootWithinMs = 240_000;

/** Plants the weaknesses in a sound cluster, records the predictions, applies the event and judges every statement. */
export async function playRefereeRound(
  stage: Stage,
  target: RefereeTarget,
  round: RefereeRound,
): Promise<readonly Judgement[]> {
  const { lab } = stage;
  const isSound = round.weaknesses.length === 0;
  const { statements, observations, ...recorder } = createRecorder(stage, isSound);
  const evenkeel = stage.openConsole();
  const client = startClient(lab, target);
  stage.defer(client.stop);
  stage.addEvidence("writes", () => describeWrites(client.listWrites()));
  recorder.note("booted");
  const site = await waitForCluster(lab, target, client, evenkeel);
  recorder.note(`${site.leader} leads`);
  if (round.hasStartCheck) await installStartCheck(evenkeel);
  const weaknesses = Object.entries(target.weaknesses).flatMap(([name, one]) =>
    round.weaknesses.includes(name) ? [one] : [],
  );
  for (const weakness of weaknesses) await weakness.plant(site);
  // Some readings are reused for minutes, which a round does not wait for.
  if (!isSound) await Promise.all([evenkeel.restart(), client.reconnect()]);
  const isServed = (await client.waitForWrite()) !== null;
  const before = { atMs: performance.now(), isServed, parts: await client.listWorkingParts() };
  recorder.note(`planted; working: ${before.parts.join(", ")}`);
  const scene = { ...site, ...recorder, target, weaknesses, evenkeel, client, before };
  await compareHealth(scene, "before the event", isSound);
  await recordPredictions(scene, round);
  recorder.note(round.event);
  const eventAtMs = performance.now();
  await events[round.event](scene);
  await compareHealth(scene, "at the end");
  if (isServed) await compareDowntime(scene, eventAtMs, plannedEvents.includes(round.event));
  return judge(statements, observations);
}

function createRecorder({ note }: Stage, isSound: boolean) {
  const statements: Statement[] = [];
  const observations: Observation[] = [];
  const quote: Scene["quote"] = (...all) =>
    void statements.push(...all.map((one) => ({ mayOverstate: !isSound, ...one })));
  const observe: Scene["observe"] = (harm, seen, detail = "") => {
    note(`${harm}: ${JSON.stringify(seen)} ${detail}`);
    if (typeof seen === "boolean") observations.push({ harm, detail, amount: seen ? someHarm : noHarm });
    else observations.push({ harm, detail, amount: seen });
  };
  return { statements, observations, note, quote, observe };
}

/** Discovery finds only the servers that run, so the cluster is added once the client has seen all of them work. */
async function waitForCluster(
  lab: Lab,
  target: RefereeTarget,
  client: Client,
  evenkeel: LabConsole,
): Promise<Site & { readonly clusterId: string }> {
  const { hosts, partCount } = target;
  if ((await client.waitForWrite(bootWithinMs)) === null) throw new Error("the cluster took no write after its boot");
  const parts = await readUntil(
    () => client.listWorkingParts(),
    ({ length }) => length === partCount,
    bootWithinMs,
  );
  if (parts.length < partCount) throw new Error(`only these work after the boot: ${parts.join(", ")}`);
  await Promise.all(hosts.map((host) => lab.attempt(host, "systemctl is-system-running --wait")));
  const clusterId = await addCluster(evenkeel, target);
  // A problem that outlasts this wait is judged as a statement on health.
  await readUntil(
    () => evenkeel.read(),
    (seen) => listProblems(seen).length === 0,
    target.patienceMs,
  );
  const leader = await readUntil(() => client.findLeader(), Boolean, target.patienceMs);
  if (leader === undefined) throw new Error("no server leads");
  const [second = "", third = ""] = hosts.filter((host) => host !== leader);
  return { lab, hosts, leader, second, third, clusterId };
}

async function recordPredictions(scene: Scene, { event }: RefereeRound): Promise<void> {
  const { evenkeel, clusterId, hosts, second, third } = scene;
  const { clusters } = await evenkeel.ask("readiness:check", { clusterIds: [clusterId], maxAgeMs: 0 });
  const readiness = clusters.find((one) => one.clusterId === clusterId);
  if (readiness === undefined) throw new Error("readiness was not checked");
  scene.quote(...quoteReadiness(readiness, hosts, event === "restart-second"));
  for (const node of hosts) {
    const stops = await evenkeel.ask("host:predict", { node, poll: "last" });
    scene.quote(...quoteMayStop(decideIfHostCanStop(stops.filter((one) => one.clusterId === clusterId)), node));
  }
  for (const nodes of [...hosts.map((host) => [host]), [second, third]]) {
    const loss = (await evenkeel.ask("readiness:predict", { nodes })).find((one) => one.clusterId === clusterId);
    if (loss === undefined) throw new Error(`nothing is predicted for ${nodes.join(", ")}`);
    scene.quote(...quotePrediction(loss, nodes));
  }
}
