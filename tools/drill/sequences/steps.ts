import { setTimeout as pause } from "node:timers/promises";
import type { Assessment } from "../../../contract/model/assessment";
import { listAvailableTargets } from "../../lab/console";
import { waitForRuns } from "./check-step";
import type { StepName } from "./draw";
import { listAdvice, type Advice } from "../operator";
import { buildSignalScript, buildStartScript } from "./process-control";
import { getLeader, holdsRows, listImpairedHosts, takeSurvey, type Scene } from "./scene";
import type { RelayLogScripts } from "./target";

/** Performs a step and describes it. Resolves to null if the cluster's state leaves nothing to do. */
type Step = (scene: Scene, pick: number) => Promise<string | null>;
/** Resolves to false if the fault cannot be injected on this host now. */
type HostFault = (scene: Scene, host: string) => Promise<boolean>;

const listOthers = ({ subject }: Scene, host: string): readonly string[] => subject.hosts.filter((one) => one !== host);

async function inject(scene: Scene, host: string, fault: HostFault): Promise<string | null> {
  const { subject, configuration, faults } = scene;
  if (faults["switched off"].has(host)) return null;
  const atMs = performance.now();
  if (!(await fault(scene, host))) return null;
  const isAsynchronous = subject.configurator.isLossless?.(configuration) !== true;
  if (subject.failoverMs !== undefined && isAsynchronous)
    for (const one of new Set([host, ...listImpairedHosts(scene)])) scene.engineRisks.push({ host: one, atMs });
  return host;
}

const onLeader =
  (fault: HostFault): Step =>
  (scene) =>
    inject(scene, getLeader(scene), fault);
/** In Redis Cluster, half of these faults hit the leader's own replica, and the others any node. */
const onReplica =
  (fault: HostFault): Step =>
  (scene, pick) => {
    const others = listOthers(scene, getLeader(scene));
    const own = others.filter((host) => holdsRows(scene, host));
    const hosts = pick < 30 && own.length > 0 ? own : others;
    return inject(scene, hosts[pick % hosts.length] ?? "", fault);
  };

const signal = async ({ lab, subject }: Scene, host: string, name: "KILL" | "STOP" | "CONT"): Promise<boolean> =>
  (await lab.attempt(host, buildSignalScript(subject, name))).code === 0;

/** Whether the server comes back depends on the round's process control. */
const kill: HostFault = (scene, host) => {
  scene.faults.hung.delete(host);
  return signal(scene, host, "KILL");
};

/** Leaves the server down, as a service manager does that has given up restarting it. */
const killForGood: HostFault = async (scene, host) => {
  if (!(await kill(scene, host))) return false;
  if (scene.configuration["control"] !== "by hand") await scene.lab.run(host, `systemctl stop ${scene.subject.unit}`);
  return true;
};

const hang: HostFault = async (scene, host) => {
  if (scene.faults.hung.has(host) || !(await signal(scene, host, "STOP"))) return false;
  scene.faults.hung.add(host);
  return true;
};

const cutOff: HostFault = async (scene, host) => {
  if (scene.faults["cut off"].has(host)) return false;
  await scene.lab.faults.partition([host], listOthers(scene, host));
  scene.faults["cut off"].add(host);
  return true;
};

const switchOff: HostFault = async ({ lab, faults, absent }, host) => {
  await lab.faults.switchOff(host);
  faults["switched off"].add(host);
  faults.hung.delete(host);
  absent.delete(host);
  return true;
};

/** Lets the leader take some writes that reach no replica, and then injects the fault. */
const whileAhead =
  (fault: HostFault): HostFault =>
  async (scene, host) => {
    const { lab, subject, writer } = scene;
    await lab.faults.partition([host], listOthers(scene, host));
    for (let count = 0; count < 5 && (await writer.waitForWrite(1_000)) !== null;) count += 1;
    const isInjected = await fault(scene, host);
    await lab.faults.healPartitions(subject.hosts);
    return isInjected;
  };

/** Drops the packets of the replication connection only, so that the replica still looks connected to everybody. */
const stall: HostFault = async ({ lab, subject, faults }, host) => {
  // 0 0 198.18.0.22:41234 198.18.0.21:6379 users:(("redis-server",pid=88,fd=9))
  const sockets = await lab.run(host, `ss -Htnp state established dport = :${subject.port}`);
  const port = /(?<!127\.0\.0\.1):(\d+) +\S+ +users:\(\("(?:postgres|redis-server|mariadbd|mysqld)"/.exec(sockets)?.[1];
  if (port === undefined) return false;
  await lab.faults.cutConnection(host, Number(port));
  faults.stalled.add(host);
  return true;
};

/** Stops a replica as for maintenance. `returnAbsentReplicas` starts it again. */
const stopUntilFailover: HostFault = async (scene, host) => {
  const leader = getLeader(scene);
  if (scene.faults.hung.has(host) || !(await signal(scene, host, "CONT"))) return false;
  if (scene.configuration["control"] === "by hand") await kill(scene, host);
  else await scene.lab.run(host, `systemctl stop ${scene.subject.unit}`);
  scene.absent.set(host, leader);
  return true;
};

/** Runs each script on every replica, and then lets the client write a few rows, which stay in the relay logs. */
const onRelayLogs =
  (...names: readonly Exclude<keyof RelayLogScripts, "read">[]): Step =>
  async (scene) => {
    const { lab, subject, writer } = scene;
    const { relayLog } = subject;
    const { servers } = await takeSurvey(scene);
    const hosts = listOthers(scene, getLeader(scene)).filter((host) => servers.has(host));
    if (relayLog === undefined || hosts.length === 0) return null;
    for (const name of names) {
      await Promise.all(hosts.map((host) => lab.run(host, relayLog[name])));
      for (let count = 0; count < 3 && (await writer.waitForWrite(1_000)) !== null;) count += 1;
    }
    return hosts.join(", ");
  };

/** Starts the replicas that have missed a change of leader. */
export async function returnAbsentReplicas(scene: Scene): Promise<void> {
  const { lab, subject, configuration, absent } = scene;
  for (const [host, leader] of absent) {
    if (leader === getLeader(scene)) continue;
    absent.delete(host);
    // A recovery may have started the server already.
    if (await signal(scene, host, "CONT")) continue;
    const { code, stderr } = await lab.attempt(host, buildStartScript(subject, configuration["control"] ?? ""));
    scene.note(`${host} returns${code === 0 ? "" : `, but cannot start: ${stderr}`}`);
    for (let tries = 0; tries < 10 && !(await takeSurvey(scene)).servers.has(host); tries += 1) await pause(500);
    await scene.evenkeel.read();
  }
}

/** Runs the first of these actions whose plan is accepted. */
export async function runFirst(scene: Scene, advice: readonly Advice[]): Promise<string | null> {
  const { evenkeel, approved, subject } = scene;
  // A deferred fence can start at any time, and no other run is accepted until it has been acknowledged.
  if (advice.length > 0 && (await waitForRuns(scene)).hasWaited) return "waited for an automatic recovery";
  for (const { action, target } of advice) {
    const started = await approvePlan(scene, { action, target }).catch((error: unknown) => {
      // The cluster can change between the poll and the approval. Any other error breaks off the round.
      if (!/the plan was refused|recovery:(?:plan|approve): refused/.test(String(error))) throw error;
      noteRefusal(scene, `${action} ${target}: ${String(error).slice(0, 600)}`);
      return null;
    });
    if (started === null) continue;
    const { runId, plan, atMs } = started;
    const isSwitchover = action === subject.switchover;
    approved.set(runId, { plan, warnings: plan.warnings, atMs, endedAtMs: Infinity, isSwitchover });
    await evenkeel.ended(runId);
    approved.set(runId, { plan, warnings: plan.warnings, atMs, endedAtMs: performance.now(), isSwitchover });
    return `${action} ${target}`;
  }
  return null;
}

function noteRefusal(scene: Scene, refusal: string): void {
  scene.refusals.push(refusal);
  scene.note(`not begun: ${refusal}`);
}

/** Records why these actions are not offered for any target. */
async function noteObjections(scene: Scene, actions: readonly string[]): Promise<void> {
  const seen = await readLastPoll(scene);
  for (const { action, objections, targets } of seen.recoveries) {
    if (!actions.includes(action) || listAvailableTargets(seen, action).length > 0) continue;
    const reasons = objections.length > 0 ? objections : targets.flatMap((one) => one.objections);
    noteRefusal(scene, `${action}: ${JSON.stringify(reasons)}`);
  }
}

async function approvePlan(scene: Scene, { action, target }: Advice) {
  const answer = await scene.evenkeel.plan(action, target);
  if (answer.state === "refused") throw new Error(`the plan was refused: ${JSON.stringify(answer.objections)}`);
  const { atMs } = await takeSurvey(scene);
  return { plan: answer.plan, atMs, runId: await scene.evenkeel.approve(answer) };
}

/** Returns what the operator sees. The check of the step before has just polled. */
async function readLastPoll({ evenkeel, clusterId }: Scene): Promise<Assessment> {
  return (await evenkeel.ask("cluster:read", { clusterId })) ?? evenkeel.read();
}

const listTargets = (seen: Assessment, actions: readonly string[]): readonly Advice[] =>
  actions.flatMap((action) => listAvailableTargets(seen, action).map((target) => ({ action, target })));

/** The operator attests only what is true: that the hosts which Evenkeel cannot reach are off. */
function listAttestedFailovers({ subject, faults }: Scene, seen: Assessment): readonly Advice[] {
  const { attestedFailover } = subject;
  return attestedFailover === undefined || faults["switched off"].size === 0
    ? []
    : listTargets(seen, [attestedFailover]);
}

const stillConnectedCodes = ["mysql/still-connected", "postgresql/standby-still-receives"];

/**
 * Runs the first action that `list` returns. While no server takes writes, the operator waits for one, because Evenkeel
 * needs some time to prove that a frozen or unreachable leader is down, and a replica to notice a dead connection.
 */
async function respond(scene: Scene, list: (seen: Assessment) => readonly Advice[]): Promise<string | null> {
  const { subject, faults, evenkeel, writer } = scene;
  const leader = getLeader(scene);
  const isSlowToProve = faults.hung.has(leader) || faults["switched off"].has(leader);
  const patienceMs = isSlowToProve && subject.failoverMs === undefined ? 45_000 : 0;
  const startedAtMs = performance.now();
  for (let seen = await readLastPoll(scene); ; seen = await evenkeel.read()) {
    const done = await runFirst(scene, list(seen));
    const isToldToWait = seen.recoveries.some(({ objections }) =>
      stillConnectedCodes.includes(objections[0]?.code ?? ""),
    );
    const until = startedAtMs + (isToldToWait ? 75_000 : patienceMs);
    if (done !== null || performance.now() > until || (await writer.waitForWrite(2_000)) !== null) return done;
  }
}

/** Removes the causes of all faults. Killed servers stay down, because starting them is Evenkeel's job. */
async function mend(scene: Scene): Promise<string | null> {
  const { lab, subject, faults } = scene;
  const hosts = new Set(Object.values(faults).flatMap((some) => [...some]));
  if (hosts.size === 0) return null;
  await Promise.all([...faults["switched off"]].map((host) => lab.faults.switchOn(host)));
  await lab.faults.healPartitions(subject.hosts);
  for (const host of faults.stalled) await lab.faults.healPorts(host);
  for (const host of faults.hung) await signal(scene, host, "CONT");
  for (const some of Object.values(faults)) some.clear();
  return [...hosts].join(", ");
}

export const drillSteps: Readonly<Record<StepName, Step>> = {
  "leader-killed": onLeader(kill),
  "leader-killed-for-good": onLeader(killForGood),
  "leader-killed-ahead": onLeader(whileAhead(killForGood)),
  "leader-switched-off-ahead": onLeader(whileAhead(switchOff)),
  "leader-hung": onLeader(hang),
  "leader-cut-off": onLeader(cutOff),
  "leader-switched-off": onLeader(switchOff),
  "replica-killed": onReplica(kill),
  "replica-cut-off": onReplica(cutOff),
  "replica-switched-off": onReplica(switchOff),
  "replica-stalled": onReplica(stall),
  "replica-misses-failover": onReplica(stopUntilFailover),
  "appliers-stopped": onRelayLogs("stopApplier"),
  "appliers-blocked": onRelayLogs("blockApplier"),
  "replication-stopped": onRelayLogs("stopApplier", "stopReceiver"),
  "follow-advice": (scene) => respond(scene, (seen) => [...listAdvice(seen, 0), ...listAttestedFailovers(scene, seen)]),
  "fail-over": async (scene) => {
    const { failovers } = scene.subject;
    const done = await respond(scene, (seen) => [
      ...listTargets(seen, failovers),
      ...listAttestedFailovers(scene, seen),
    ]);
    if (done === null) await noteObjections(scene, failovers);
    return done;
  },
  "switch-over": async (scene, pick) => {
    const seen = await readLastPoll(scene);
    const { switchover = "" } = scene.subject;
    const offered = listTargets(seen, [switchover]);
    if (offered.length === 0) await noteObjections(scene, [switchover]);
    const inShard = offered.filter(({ target }) => holdsRows(scene, target));
    const targets = inShard.length > 0 ? inShard : offered;
    return runFirst(scene, targets.slice(pick % targets.length).slice(0, 1));
  },
  mend,
  "restart-evenkeel": async ({ evenkeel }) => {
    await evenkeel.restart();
    return "done";
  },
};
