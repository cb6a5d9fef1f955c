import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { MemberConditionParams, ProcessConditionParams } from "../../shared/plans/conditions";
import {
  listRunningBalancers,
  getDiskBalancerPlan,
  estimateBytesToMove,
  listDataNodeStorageUsage,
} from "../views/utilization";
import { findDaemon, findNameNode, type HdfsSnapshot } from "../snapshot";

/** The preconditions and postconditions of the recovery actions for the HDFS balancer and the disk balancer. */
export const balancerConditionChecks = {
  /** Passes if every monitored, in-service DataNode reports the new bandwidth limit. */
  bandwidth: (now: HdfsSnapshot, { bytesPerSecond }: { readonly bytesPerSecond: number }): Message | null => {
    if (estimateBytesToMove(now) === null) return createMessage("hdfs/no-one-active");
    const serving = new Set(listDataNodeStorageUsage(now).map(({ member }) => member));
    const other = now.dataNodes.find(
      ({ member, bandwidth }) =>
        serving.has(member) && (bandwidth?.kind !== "value" || bandwidth.value !== bytesPerSecond),
    );
    return other === undefined ? null : createMessage("hdfs/other-bandwidth", { member: other.member });
  },
  noBalancer: (now: HdfsSnapshot, { member }: MemberConditionParams): Message | null => {
    const balancer = findNameNode(now, member)?.balancer;
    if (balancer?.kind !== "value") return balancer?.reason ?? createMessage("hdfs/not-read", { member });
    return balancer.value.kind === "running" ? createMessage("hdfs/balancer-runs", { member }) : null;
  },
  balancerIs: (now: HdfsSnapshot, { member, pid }: ProcessConditionParams): Message | null =>
    listRunningBalancers(now).some((one) => one.nameNode.member === member && one.pid === pid)
      ? null
      : createMessage("hdfs/no-balancer"),
  /**
   * Passes if the HDFS balancer is running, or if every DataNode is already within `points` percentage points of the
   * mean utilization. The second case covers a balancer that finished between two polls. `points` is undefined in runs
   * saved by older Evenkeel versions.
   */
  balancing: (now: HdfsSnapshot, { points }: { readonly points: number }): Message | null =>
    listRunningBalancers(now).length > 0 || estimateBytesToMove(now, points) === 0
      ? null
      : createMessage("hdfs/no-balancer"),
  disksIdle: (now: HdfsSnapshot, { member }: MemberConditionParams): Message | null => {
    const plan = getDiskBalancerPlan(findDaemon(now, member));
    if (plan === null) return createMessage("hdfs/disk-balancer-off", { member });
    return plan.isRunning ? createMessage("hdfs/disk-balancer-runs", { member }) : null;
  },
  newDiskPlan: (
    now: HdfsSnapshot,
    { member, before }: MemberConditionParams & { readonly before: string },
  ): Message | null => {
    const plan = getDiskBalancerPlan(findDaemon(now, member));
    return plan !== null && plan.id !== "" && plan.id !== before
      ? null
      : createMessage("hdfs/no-new-disk-plan", { member });
  },
};
