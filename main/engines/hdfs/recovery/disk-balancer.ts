import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import {
  buildHadoopCliOperation,
  buildHadoopRpcOrCliOperation,
  checkHadoopCliAvailable,
} from "../../shared/hadoop/command-line";
import { parseAddress, formatAddress } from "../../shared/hadoop/configuration";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import {
  balanceThresholdPercent,
  sumMovedBytes,
  getDiskBalancerPlan,
  planHdfsBlockMoves,
  computeMaxUtilizationDeviation,
  listVolumeStorageUsage,
} from "../views/utilization";
import { dataNodeRpcProtocolName } from "../reading/probes";
import { buildHdfsRpcLogin, type HdfsMemberConfig } from "../settings";
import { findActiveNameNode, findDaemon, type HdfsSnapshot } from "../snapshot";
import { checks, conditions } from "./conditions";

const deadlineMs = 120_000;

/**
 * A script that runs `hdfs diskbalancer -plan` and executes the plan file whose path that command prints. If there is
 * nothing to move, the command succeeds without writing a plan.
 */
const diskBalancerScript = `said=$("$0" "$@" 2>&1)
printf '%s\\n' "$said" | tail -n 20
plan=$(printf '%s\\n' "$said" | grep -o '/system/diskbalancer/.*[.]plan[.]json' | tail -n 1)
[ "$plan" ] && exec "$0" diskbalancer -execute "$plan"`;

/**
 * The threshold passed to `hdfs diskbalancer -plan`, which is half the threshold at which Evenkeel reports an
 * imbalance. Hadoop's planner counts space used by non-HDFS files as free, so it sees smaller differences between
 * volumes than Evenkeel does.
 */
const planThresholdPercent = balanceThresholdPercent / 2;

const getHostName = ({ settings }: HdfsMemberConfig): string => parseAddress(settings.name, 0).host;

/**
 * Balances the volumes of one DataNode, for example after a disk replacement. The DataNode moves the data in the
 * background at its configured rate.
 */
export const startDiskBalancer: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/start-disk-balancer",
  baseEffect: "change",
  answers: [],
  verifyWithinMs: 30_000,

  blockers: (snapshot) => {
    const active = findActiveNameNode(snapshot);
    const reason = active === null ? createMessage("hdfs/no-one-active") : checks.safeModeOff(snapshot, active);
    return reason === null ? [] : [reason];
  },
  targets: (snapshot) =>
    snapshot.dataNodes
      .filter((one) => computeMaxUtilizationDeviation(listVolumeStorageUsage(one)) > balanceThresholdPercent)
      .map((one) => ({
        target: one.member,
        blockers: [...checkHadoopCliAvailable("hdfs", one.memberConfig), checks.disksIdle(snapshot, one)].filter(
          (why) => why !== null,
        ),
      })),

  plan: (snapshot, target) => {
    const dataNode = findDaemon(snapshot, target);
    const before = getDiskBalancerPlan(dataNode);
    if (dataNode?.kind !== "datanode" || before === null) return emptyRecoveryPlan;
    const { node, memberConfig } = dataNode;
    const step: Step = {
      title: createMessage("hdfs/start-disk-balancer.on", { target }),
      node,
      effect: buildHadoopCliOperation(
        memberConfig,
        ["diskbalancer", "-plan", getHostName(memberConfig), "-thresholdPercentage", String(planThresholdPercent)],
        diskBalancerScript,
      ),
      changes: true,
      deadlineMs,
      preconditions: [conditions.heard(target), conditions.disksIdle(target)],
      postconditions: [conditions.newDiskPlan({ member: target, before: before.id })],
      undo: { kind: "none", reason: createMessage("hdfs/no-undo.balancing"), isReversible: true },
    };
    return {
      steps: [step],
      warnings: [
        createWarning("hdfs/warning.disk-balancer", [], {
          totalBytes: sumMovedBytes(planHdfsBlockMoves(listVolumeStorageUsage(dataNode), 0)),
        }),
      ],
      assumptions: buildRolesUnchangedConditions("hdfs", [dataNode]),
      goal: step.postconditions,
    };
  },
};

export const stopDiskBalancer: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/stop-disk-balancer",
  baseEffect: "change",
  answers: ["hdfs/DiskBalancerRunning"],
  verifyWithinMs: 30_000,
  blockers: () => [],
  targets: ({ dataNodes }) =>
    dataNodes
      .filter((one) => getDiskBalancerPlan(one)?.isRunning === true)
      .map(({ member }) => ({ target: member, blockers: [] })),

  plan: (snapshot, target) => {
    const dataNode = findDaemon(snapshot, target);
    const plan = getDiskBalancerPlan(dataNode);
    if (dataNode === null || plan === null) return emptyRecoveryPlan;
    const { node, memberConfig } = dataNode;
    const step: Step = {
      title: createMessage("hdfs/stop-disk-balancer.on", { target }),
      node,
      effect: buildHadoopRpcOrCliOperation(
        memberConfig,
        {
          kind: "hadoop",
          login: buildHdfsRpcLogin(memberConfig),
          protocol: dataNodeRpcProtocolName,
          method: "cancelDiskBalancerPlan",
          request: { 1: plan.id },
        },
        [
          "diskbalancer",
          "-cancel",
          plan.id,
          "-node",
          formatAddress({ host: getHostName(memberConfig), port: memberConfig.settings.port }),
        ],
      ),
      changes: true,
      deadlineMs,
      preconditions: [conditions.runs(target)],
      postconditions: [conditions.disksIdle(target)],
      undo: { kind: "none", reason: createMessage("hdfs/no-undo.balancer-stopped"), isReversible: true },
    };
    return {
      steps: [step],
      warnings: [],
      assumptions: buildRolesUnchangedConditions("hdfs", [dataNode]),
      goal: step.postconditions,
    };
  },
};
