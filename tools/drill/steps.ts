import { listAvailableTargets, type LabConsole } from "../lab/console";
import type { Plan } from "../../contract/model/recovery";
import type { Lab } from "../lab/start-lab";
import type { StepName } from "./draw";
import { listAdvice, type Advice } from "./operator";
import type { DrillTarget } from "./targets";
import type { Writer } from "./writer";

/** The state of one round, which its steps read and change. */
export interface Scene {
  readonly lab: Lab;
  readonly subject: DrillTarget;
  readonly evenkeel: LabConsole;
  readonly clusterId: string;
  readonly writer: Writer;
  /** The hosts that are switched off. */
  readonly off: Set<string>;
  /** The plans that the operator approved, with the time of approval. */
  readonly approved: { readonly plan: Plan; readonly atMs: number }[];
}

/** Performs a step and describes it. Resolves to null if the cluster's state leaves nothing to do. */
type Step = (scene: Scene, pick: number) => Promise<string | null>;
type HostFault = (scene: Scene, host: string) => Promise<unknown>;

const getLeader = ({ writer }: Scene): string => writer.writes.at(-1)?.host ?? "";
const listOthers = ({ subject }: Scene, host: string): readonly string[] => subject.hosts.filter((one) => one !== host);

async function inject(scene: Scene, host: string, fault: HostFault): Promise<string | null> {
  if (scene.off.has(host)) return null;
  if ((await scene.lab.attempt(host, `systemctl is-active -q ${scene.subject.unit}`)).code !== 0) return null;
  await fault(scene, host);
  return host;
}

const onLeader =
  (fault: HostFault): Step =>
  (scene) =>
    inject(scene, getLeader(scene), fault);
const onReplica =
  (fault: HostFault): Step =>
  (scene, pick) => {
    const replicas = listOthers(scene, getLeader(scene));
    return inject(scene, replicas[pick % replicas.length] ?? "", fault);
  };

const kill: HostFault = ({ lab, subject }, host) => lab.faults.kill(host, subject.unit);
const cutOff: HostFault = (scene, host) =>
  scene.lab.faults.partition(
    [host],
    listOthers(scene, host).filter((one) => !scene.off.has(one)),
  );

/** Runs the first of these actions whose plan is accepted. */
async function runFirst({ evenkeel, approved }: Scene, advice: readonly Advice[]): Promise<string | null> {
  for (const { action, target } of advice) {
    try {
      const answer = await evenkeel.plan(action, target);
      const runId = await evenkeel.approve(answer);
      if (answer.state === "planned") approved.push({ plan: answer.plan, atMs: performance.now() });
      await evenkeel.ended(runId);
      return `${action} ${target}`;
    } catch (error) {
      console.log(`    not begun: ${action} ${target}: ${String(error).slice(0, 300)}`);
    }
  }
  return null;
}

/** The overview suggests nothing while a leader is unreachable, so the operator attests what is true: it is off. */
async function followAdvice(scene: Scene): Promise<string | null> {
  const seen = await scene.evenkeel.read();
  const action = scene.subject.attestedFailover ?? "";
  const attested = scene.off.has(getLeader(scene)) ? listAvailableTargets(seen, action) : [];
  return runFirst(scene, [...attested.map((target) => ({ action, target })), ...listAdvice(seen, 0)]);
}

/** Removes the causes of all faults. Killed servers stay down, because starting them is Evenkeel's job. */
async function mend({ lab, subject, off }: Scene): Promise<string> {
  await Promise.all([...off].map((host) => lab.faults.switchOn(host)));
  off.clear();
  await lab.faults.healPartitions();
  // This fails for a server that is not running, which needs no signal.
  for (const host of subject.hosts) await lab.attempt(host, `systemctl kill -s CONT ${subject.unit}`);
  return "all";
}

export const drillSteps: Readonly<Record<StepName, Step>> = {
  "leader-killed": onLeader(kill),
  // systemd starts the leader again at about the time when an automatic failover would begin.
  "leader-crashed": (scene, pick) =>
    inject(scene, getLeader(scene), ({ lab, subject }, host) =>
      lab.faults.crash(host, subject.unit, 2 + (pick % 6), { onlyMain: false }),
    ),
  "leader-hung": onLeader(({ lab, subject }, host) => lab.faults.hang(host, subject.unit)),
  "leader-cut-off": onLeader(cutOff),
  "leader-switched-off": onLeader(async ({ lab, off }, host) => {
    await lab.faults.switchOff(host);
    off.add(host);
  }),
  "replica-killed": onReplica(kill),
  "replica-cut-off": onReplica(cutOff),
  "follow-advice": followAdvice,
  "switch-over": async (scene, pick) => {
    const action = scene.subject.switchover;
    const targets = listAvailableTargets(await scene.evenkeel.read(), action);
    const target = targets[pick % targets.length];
    return target === undefined ? null : runFirst(scene, [{ action, target }]);
  },
  mend,
  "restart-evenkeel": async ({ evenkeel }) => {
    await evenkeel.restart();
    return "done";
  },
};
