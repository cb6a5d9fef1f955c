import type { Assessment } from "../../contract/model/assessment";
import { parseServiceControl } from "../../main/engines/shared/control/service-control";
import type { Lab } from "../lab/start-lab";
import { listAvailableTargets, type LabConsole } from "../lab/console";

interface PracticeContext {
  readonly lab: Lab;
  readonly desk: LabConsole;
  readonly leader: string;
  /** A member that could take over from the leader. */
  readonly follower: string;
  readonly kill: (member: string) => Promise<void>;
}

type FaultSetup = (scene: PracticeContext) => Promise<unknown>;

const killLeader: FaultSetup = ({ kill, leader }) => kill(leader);
const killFollower: FaultSetup = ({ kill, follower }) => kill(follower);
const killLeaderAndFailOver: FaultSetup = async ({ kill, leader, desk }) => {
  await kill(leader);
  await desk.recover("postgresql/failover", await waitForTarget(desk, "postgresql/failover"));
};

/**
 * The faults that must be injected into a healthy cluster before each recovery is offered. Recoveries not listed here
 * need no fault, or one that the user injects.
 */
const faultSetups: Readonly<Record<string, FaultSetup>> = {
  "postgresql/failover": killLeader,
  "postgresql/start-primary": killLeader,
  "postgresql/start-standby": killFollower,
  "postgresql/failover-on-attestation": ({ lab, leader }) => lab.faults.switchOff(leader),
  "postgresql/rejoin-as-standby": killLeaderAndFailOver,
  "postgresql/rewind-to-primary": killLeaderAndFailOver,
  "postgresql/rebuild-from-primary": killLeaderAndFailOver,
  "patroni/resume": ({ desk }) => desk.recover("patroni/pause", "lab"),
  "patroni/failover": async ({ desk, lab, kill, leader }) => {
    await desk.recover("patroni/pause", "lab");
    await kill(leader);
    await lab.attempt(leader, "pkill -KILL -x postgres");
  },
  "redis-cluster/start-node": killFollower,
  "redis-cluster/forced-failover": async ({ lab, kill, leader, follower }) => {
    await lab.run(follower, "redis-cli config set cluster-replica-no-failover yes");
    await kill(leader);
  },
  "redis-replication/failover": killLeader,
  "redis-replication/start-server": killFollower,
  "redis-sentinel/start-member": killLeader,
  "redis-sentinel/failover-after-loss": async ({ lab, kill, leader }) => {
    for (const { name } of lab.hosts.slice(0, 2)) await lab.faults.kill(name, "redis-sentinel");
    await kill(leader);
  },
};

/**
 * Injects the fault that the recovery requires and returns its first target, or null if the recovery is not offered.
 */
export async function prepareFaultForRecovery(lab: Lab, desk: LabConsole, action: string): Promise<string | null> {
  const faultSetup = faultSetups[action];
  if (faultSetup === undefined) {
    const deadline = Date.now() + 30_000;
    const seen = await desk.until((now) => listAvailableTargets(now, action).length > 0 || Date.now() > deadline);
    return listAvailableTargets(seen, action)[0] ?? null;
  }
  const { relieves: leader = "", target: follower = "" } =
    findSwitchoverTarget(await desk.until((now) => findSwitchoverTarget(now) !== undefined)) ?? {};
  const kill = async (member: string): Promise<void> => {
    const found = desk.cluster().members.find((one) => one.member === member);
    const control = parseServiceControl(String(found?.settings["control"]));
    if (found === undefined || control?.kind !== "systemd")
      throw new Error(`${member} is not managed by a systemd unit`);
    await lab.faults.kill(found.node, control.unit.replace(/\.service$/, ""));
  };
  await faultSetup({ lab, desk, leader, follower, kill });
  return waitForTarget(desk, action);
}

function findSwitchoverTarget({
  recoveries,
}: Assessment): Assessment["recoveries"][number]["targets"][number] | undefined {
  return recoveries
    .flatMap(({ objections, targets }) => (objections.length === 0 ? targets : []))
    .find(({ relieves, objections }) => relieves !== undefined && objections.length === 0);
}

async function waitForTarget(app: LabConsole, action: string): Promise<string> {
  return (
    listAvailableTargets(await app.until((now) => listAvailableTargets(now, action).length > 0, 180_000), action)[0] ??
    ""
  );
}
