import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import { getOptionValue } from "../../../../contract/logic/recovery-options";
import type { RecoveryOptionValues, RecoveryOption } from "../../../../contract/model/recovery";
import type { RecoveryAction, Step } from "../../api/recovery";
import { buildHadoopCliOperation, checkHadoopCliAvailable } from "../../shared/hadoop/command-line";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import { compareVersionToBound } from "../../shared/versions";
import { maxBalancerIterations, startBalancerScript } from "../reading/balancer-process";
import { balanceThresholdPercent, listRunningBalancers, estimateBytesToMove } from "../views/utilization";
import { findActiveNameNode, getActiveNameNodeStatus, type HdfsSnapshot, type NameNode } from "../snapshot";
import { buildDfsAdminOperation } from "./admin";
import { checks, conditions } from "./conditions";

const deadlineMs = 60_000;

export const lowestBalancerBandwidthLabel = "10 MiB/s";
/** The bandwidth limits offered to the operator, in bytes per second per DataNode. Hadoop's default is 100 MiB/s. */
const bandwidths: Readonly<Record<string, number>> = {
  [lowestBalancerBandwidthLabel]: 10 << 20,
  "50 MiB/s": 50 << 20,
  "100 MiB/s": 100 << 20,
  "250 MiB/s": 250 << 20,
  "1 GiB/s": 1 << 30,
};

/** The balancer's `-threshold` option, in percent, limited to the range that Hadoop accepts. */
const thresholdOption: RecoveryOption = {
  name: "thresholdPercent",
  default: balanceThresholdPercent,
  min: 1,
  max: 100,
  decides: "hdfs/is-balanced",
};

/**
 * Starts Hadoop's balancer without waiting for it to finish. Balancing takes hours, and waiting would block failovers
 * for that long.
 */
export const startBalancer: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/start-balancer",
  baseEffect: "change",
  answers: ["hdfs/DataNodeFull"],
  verifyWithinMs: 30_000,
  blockers: listBalancerBlockers,
  options: [thresholdOption],
  targets: () =>
    Object.entries(bandwidths).map(([target, bytesPerSecond]) => ({ target, blockers: [], bytesPerSecond })),

  plan: (snapshot, target, options) => {
    const points = getOptionValue(thresholdOption, options);
    const [active, bytesPerSecond, leftBytes] = [
      findActiveNameNode(snapshot),
      bandwidths[target],
      estimateBytesToMove(snapshot, points),
    ];
    if (active === null || bytesPerSecond === undefined || leftBytes === null) return emptyRecoveryPlan;
    return {
      steps: [
        ...(isBandwidthReadable(snapshot, active) ? [buildBandwidthStep(active, bytesPerSecond)] : []),
        buildStartStep(snapshot, active, bytesPerSecond, points),
      ],
      warnings: [
        createWarning("hdfs/warning.balancer", [], { leftBytes }),
        createWarning("hdfs/warning.rounds", [], { mostRounds: maxBalancerIterations }),
        ...listStaleWarnings(snapshot),
      ],
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: [conditions.balancing({ points })],
    };
  },
};

function listStaleWarnings(snapshot: HdfsSnapshot): readonly Warning[] {
  const count = getActiveNameNodeStatus(snapshot)?.staleStorages ?? 0;
  return count === 0 ? [] : [createWarning("hdfs/warning.stale-storages", [], { count })];
}

function listBalancerBlockers(snapshot: HdfsSnapshot, options?: RecoveryOptionValues): readonly Message[] {
  const active = findActiveNameNode(snapshot);
  if (active === null) return [createMessage("hdfs/no-one-active")];
  const points = getOptionValue(thresholdOption, options);
  if (estimateBytesToMove(snapshot, points) === 0) return [createMessage("hdfs/is-balanced", { points })];
  return [
    ...checkHadoopCliAvailable("hdfs", active.memberConfig),
    checks.active(snapshot, active),
    checks.safeModeOff(snapshot, active),
    // The balancer is not started while blocks are under-replicated, because it would compete with re-replication for
    // disks and network.
    checks.blocksWhole(snapshot),
    // The balancer is not started during an unfinalized upgrade, because moved blocks would not be deleted from their
    // source.
    getActiveNameNodeStatus(snapshot)?.isUpgradeOpen === true ? createMessage("hdfs/UpgradeNotFinalized") : null,
    ...snapshot.nameNodes.map((one) => checks.noBalancer(snapshot, one)),
  ].filter((one) => one !== null);
}

/** A DataNode reports its bandwidth limit from Hadoop 2.8, and with Kerberos only to a client that has a ticket. */
function isBandwidthReadable({ dataNodes }: HdfsSnapshot, { memberConfig }: NameNode): boolean {
  const isTooOld = dataNodes.some(
    ({ answer }) => answer.kind === "value" && compareVersionToBound(answer.value.version ?? "", "2.8") === -1,
  );
  return !memberConfig.settings.kerberos && !isTooOld;
}

function buildBandwidthStep({ member, node, memberConfig }: NameNode, bytesPerSecond: number): Step {
  const call = { method: "setBalancerBandwidth", request: { 1: bytesPerSecond } };
  return {
    title: createMessage("hdfs/step.bandwidth", { bytesPerSecond }),
    node,
    effect: buildDfsAdminOperation(memberConfig, call, "-setBalancerBandwidth", String(bytesPerSecond)),
    changes: true,
    deadlineMs,
    preconditions: [conditions.active(member)],
    postconditions: [conditions.bandwidth({ bytesPerSecond })],
    undo: { kind: "needless", reason: createMessage("hdfs/no-undo.bandwidth") },
  };
}

function buildStartStep(snapshot: HdfsSnapshot, active: NameNode, bytesPerSecond: number, points: number): Step {
  const { member, node, memberConfig } = active;
  // A bandwidth limit that cannot be read back is set by the command that starts the balancer, because a separate step
  // could not be verified.
  const limitCommand = isBandwidthReadable(snapshot, active)
    ? ""
    : `"$0" dfsadmin -setBalancerBandwidth ${bytesPerSecond} || exit 1\n`;
  return {
    title: createMessage("hdfs/step.startBalancer", { node }),
    node,
    effect: buildHadoopCliOperation(
      memberConfig,
      ["balancer", "-threshold", String(points)],
      `${limitCommand}${startBalancerScript}`,
    ),
    changes: true,
    deadlineMs,
    preconditions: [
      conditions.active(member),
      conditions.blocksWhole(),
      ...snapshot.nameNodes.map((one) => conditions.noBalancer(one.member)),
    ],
    postconditions: [conditions.balancing({ points })],
    undo: { kind: "none", reason: createMessage("hdfs/no-undo.balancing"), isReversible: true },
  };
}

/**
 * The recovery action that stops the HDFS balancer. This is safe at any time, because a replica is deleted only after
 * it has been copied completely.
 */
export const stopBalancer: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/stop-balancer",
  baseEffect: "change",
  answers: ["hdfs/BalancerRunning"],
  verifyWithinMs: 30_000,
  blockers: () => [],
  targets: (snapshot) =>
    listRunningBalancers(snapshot).map(({ nameNode }) => ({ target: nameNode.node, blockers: [] })),

  plan: (snapshot, target) => {
    const found = listRunningBalancers(snapshot).find(({ nameNode }) => nameNode.node === target);
    if (found === undefined) return emptyRecoveryPlan;
    const { nameNode, pid } = found;
    const { member, node, memberConfig } = nameNode;
    const step: Step = {
      title: createMessage("hdfs/stop-balancer.on", { target }),
      node,
      // On SIGTERM the balancer removes its lock file, /system/balancer.id.
      effect: { kind: "run", command: { argv: ["kill", "-TERM", String(pid)], runAs: memberConfig.settings.account } },
      changes: true,
      deadlineMs,
      preconditions: [conditions.balancerIs({ member, pid })],
      postconditions: [conditions.noBalancer(member)],
      undo: { kind: "none", reason: createMessage("hdfs/no-undo.balancer-stopped"), isReversible: true },
    };
    return { steps: [step], warnings: [], assumptions: step.preconditions, goal: step.postconditions };
  },
};
