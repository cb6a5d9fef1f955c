import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { byTool, toolObjections } from "../../shared/hadoop/command-line";
import { layout, nothingToDo } from "../../shared/member-process";
import { mostRounds, startDetached } from "../balancer-process";
import { allowedPoints, balancersOf, leftToMoveBytes } from "../fullness";
import { activeOf, fileSystemOf, type HdfsSnapshot, type NameNode } from "../snapshot";
import { dfsAdmin } from "./admin";
import { checks, holds } from "./conditions";

const deadlineMs = 60_000;

export const gentlest = "10 MiB/s";
/** The bandwidth limits offered to the operator, in bytes per second per DataNode. The last is Hadoop's default. */
const bandwidths: Readonly<Record<string, number>> = {
  [gentlest]: 10 << 20,
  "50 MiB/s": 50 << 20,
  "100 MiB/s": 100 << 20,
};

/**
 * Starts Hadoop's balancer without waiting for it to finish. Balancing takes hours, and waiting would block failovers
 * for that long.
 */
export const startBalancer: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/start-balancer",
  risk: "R1",
  answers: ["hdfs/DataNodeFull"],
  verifyWithinMs: 30_000,
  objections: objectionsTo,
  targets: () => Object.keys(bandwidths).map((target) => ({ target, objections: [] })),

  plan: (snapshot, target) => {
    const [active, bytesPerSecond, leftBytes] = [activeOf(snapshot), bandwidths[target], leftToMoveBytes(snapshot)];
    if (active === null || bytesPerSecond === undefined || leftBytes === null) return nothingToDo;
    return {
      steps: [
        ...(active.site.settings.kerberos ? [] : [limit(active, bytesPerSecond)]),
        start(snapshot, active, bytesPerSecond),
      ],
      warnings: [
        sentence("hdfs/warning.balancer", { leftBytes }),
        sentence("hdfs/warning.rounds", { mostRounds }),
        ...staleWarnings(snapshot),
      ],
      assumptions: layout("hdfs", snapshot.nameNodes),
      goal: [holds.balancing()],
    };
  },
};

function staleWarnings(snapshot: HdfsSnapshot): readonly Sentence[] {
  const count = fileSystemOf(snapshot)?.staleStorages ?? 0;
  return count === 0 ? [] : [sentence("hdfs/warning.stale-storages", { count })];
}

function objectionsTo(snapshot: HdfsSnapshot): readonly Sentence[] {
  const active = activeOf(snapshot);
  if (active === null) return [sentence("hdfs/no-one-active")];
  if (leftToMoveBytes(snapshot) === 0) return [sentence("hdfs/is-balanced", { points: allowedPoints })];
  return [
    ...toolObjections("hdfs", active.site),
    checks.active(snapshot, active),
    checks.safeModeOff(snapshot, active),
    // Re-replication of under-replicated blocks needs the same disks and network as the balancer.
    checks.blocksWhole(snapshot),
    // Moved blocks are not deleted from their source until the upgrade is finalized.
    fileSystemOf(snapshot)?.isUpgradeOpen === true ? sentence("hdfs/UpgradeNotFinalized") : null,
    ...snapshot.nameNodes.map((one) => checks.noBalancer(snapshot, one)),
  ].filter((one) => one !== null);
}

function limit({ member, node, site }: NameNode, bytesPerSecond: number): Step {
  const call = { method: "setBalancerBandwidth", request: { 1: bytesPerSecond } };
  return {
    title: sentence("hdfs/step.bandwidth", { bytesPerSecond }),
    node,
    effect: dfsAdmin(site, call, "-setBalancerBandwidth", String(bytesPerSecond)),
    changes: true,
    deadlineMs,
    preconditions: [holds.active(member)],
    postconditions: [holds.bandwidth({ bytesPerSecond })],
    undo: { kind: "needless", reason: sentence("hdfs/no-undo.bandwidth") },
  };
}

function start({ nameNodes }: HdfsSnapshot, { member, node, site }: NameNode, bytesPerSecond: number): Step {
  // With Kerberos the DataNodes' limit cannot be read, so a separate step could not be verified. The limit is set in
  // this step instead.
  const limited = site.settings.kerberos ? `"$0" dfsadmin -setBalancerBandwidth ${bytesPerSecond} || exit 1\n` : "";
  return {
    title: sentence("hdfs/step.startBalancer", { node }),
    node,
    effect: byTool(site, ["balancer", "-threshold", String(allowedPoints)], `${limited}${startDetached}`),
    changes: true,
    deadlineMs,
    preconditions: [holds.active(member), holds.blocksWhole(), ...nameNodes.map((one) => holds.noBalancer(one.member))],
    postconditions: [holds.balancing()],
    undo: { kind: "none", reason: sentence("hdfs/no-undo.balancing") },
  };
}

/** Stopping the balancer is safe at any time, because a replica is deleted only after it has been copied completely. */
export const stopBalancer: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/stop-balancer",
  risk: "R1",
  answers: ["hdfs/BalancerRunning"],
  verifyWithinMs: 30_000,
  objections: () => [],
  targets: (snapshot) => balancersOf(snapshot).map(({ beside }) => ({ target: beside.node, objections: [] })),

  plan: (snapshot, target) => {
    const found = balancersOf(snapshot).find(({ beside }) => beside.node === target);
    if (found === undefined) return nothingToDo;
    const { beside, pid } = found;
    const { member, node, site } = beside;
    const step: Step = {
      title: sentence("hdfs/stop-balancer.on", { target }),
      node,
      // On SIGTERM the balancer removes its lock file, /system/balancer.id.
      effect: { kind: "run", command: { argv: ["kill", "-TERM", String(pid)], runAs: site.settings.account } },
      changes: true,
      deadlineMs,
      preconditions: [holds.balancerIs({ member, pid })],
      postconditions: [holds.noBalancer(member)],
      undo: { kind: "none", reason: sentence("hdfs/no-undo.balancer-stopped") },
    };
    return { steps: [step], warnings: [], assumptions: step.preconditions, goal: step.postconditions };
  },
};
