import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { byTool, callOrTool, toolObjections } from "../../shared/hadoop/command-line";
import { addressIn, addressText } from "../../shared/hadoop/configuration";
import { layout, nothingToDo } from "../../shared/member-process";
import { allowedPoints, bytesOf, diskPlanOf, movesAmong, pointsOff, volumesOf } from "../fullness";
import { dataNodeProtocol } from "../probes";
import { rpcLogin, type HdfsSite } from "../settings";
import { activeOf, daemonIn, type HdfsSnapshot } from "../snapshot";
import { checks, holds } from "./conditions";

const deadlineMs = 120_000;

/**
 * The planner writes its plan to HDFS and prints the path. If there is nothing to move, it exits successfully without a
 * plan.
 */
const planAndExecute = `said=$("$0" "$@" 2>&1)
printf '%s\\n' "$said" | tail -n 20
plan=$(printf '%s\\n' "$said" | grep -o '/system/diskbalancer/.*[.]plan[.]json' | tail -n 1)
[ "$plan" ] && exec "$0" diskbalancer -execute "$plan"`;

/**
 * Lower than Evenkeel's threshold, because the planner counts space used by non-HDFS files as free and so sees smaller
 * differences.
 */
const plannedPoints = allowedPoints / 2;

const hostOf = ({ settings }: HdfsSite): string => addressIn(settings.name, 0).host;

/**
 * Balances the volumes of one DataNode, for example after a disk replacement. The DataNode moves the data in the
 * background at its configured rate.
 */
export const startDiskBalancer: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/start-disk-balancer",
  risk: "R1",
  answers: [],
  verifyWithinMs: 30_000,

  objections: (snapshot) => {
    const active = activeOf(snapshot);
    const reason = active === null ? sentence("hdfs/no-one-active") : checks.safeModeOff(snapshot, active);
    return reason === null ? [] : [reason];
  },
  targets: (snapshot) =>
    snapshot.dataNodes
      .filter((one) => pointsOff(volumesOf(one)) > allowedPoints)
      .map((one) => ({
        target: one.member,
        objections: [...toolObjections("hdfs", one.site), checks.disksIdle(snapshot, one)].filter(
          (why) => why !== null,
        ),
      })),

  plan: (snapshot, target) => {
    const dataNode = daemonIn(snapshot, target);
    const before = diskPlanOf(dataNode);
    if (dataNode?.kind !== "datanode" || before === null) return nothingToDo;
    const { node, site } = dataNode;
    const step: Step = {
      title: sentence("hdfs/start-disk-balancer.on", { target }),
      node,
      effect: byTool(
        site,
        ["diskbalancer", "-plan", hostOf(site), "-thresholdPercentage", String(plannedPoints)],
        planAndExecute,
      ),
      changes: true,
      deadlineMs,
      preconditions: [holds.heard(target), holds.disksIdle(target)],
      postconditions: [holds.newDiskPlan({ member: target, before: before.id })],
      undo: { kind: "none", reason: sentence("hdfs/no-undo.balancing") },
    };
    return {
      steps: [step],
      warnings: [sentence("hdfs/warning.disk-balancer", { totalBytes: bytesOf(movesAmong(volumesOf(dataNode), 0)) })],
      assumptions: layout("hdfs", [dataNode]),
      goal: step.postconditions,
    };
  },
};

export const stopDiskBalancer: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/stop-disk-balancer",
  risk: "R1",
  answers: ["hdfs/DiskBalancerRunning"],
  verifyWithinMs: 30_000,
  objections: () => [],
  targets: ({ dataNodes }) =>
    dataNodes
      .filter((one) => diskPlanOf(one)?.isRunning === true)
      .map(({ member }) => ({ target: member, objections: [] })),

  plan: (snapshot, target) => {
    const dataNode = daemonIn(snapshot, target);
    const plan = diskPlanOf(dataNode);
    if (dataNode === null || plan === null) return nothingToDo;
    const { node, site } = dataNode;
    const step: Step = {
      title: sentence("hdfs/stop-disk-balancer.on", { target }),
      node,
      effect: callOrTool(
        site,
        {
          kind: "hadoop",
          login: rpcLogin(site),
          protocol: dataNodeProtocol,
          method: "cancelDiskBalancerPlan",
          request: { 1: plan.id },
        },
        ["diskbalancer", "-cancel", plan.id, "-node", addressText({ host: hostOf(site), port: site.settings.port })],
      ),
      changes: true,
      deadlineMs,
      preconditions: [holds.runs(target)],
      postconditions: [holds.disksIdle(target)],
      undo: { kind: "none", reason: sentence("hdfs/no-undo.balancer-stopped") },
    };
    return { steps: [step], warnings: [], assumptions: layout("hdfs", [dataNode]), goal: step.postconditions };
  },
};
