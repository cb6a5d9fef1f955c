import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { OfMember, OfProcess } from "../../shared/conditions";
import { balancersOf, diskPlanOf, leftToMoveBytes, storesOf } from "../fullness";
import { daemonIn, nameNodeIn, type HdfsSnapshot } from "../snapshot";

/** The conditions that recoveries check for the balancer and the disk balancer. */
export const balancerChecks = {
  /** Passes if every monitored, in-service DataNode reports the new bandwidth limit. */
  bandwidth: (now: HdfsSnapshot, { bytesPerSecond }: { readonly bytesPerSecond: number }): Sentence | null => {
    if (leftToMoveBytes(now) === null) return sentence("hdfs/no-one-active");
    const serving = new Set(storesOf(now).map(({ member }) => member));
    const other = now.dataNodes.find(
      ({ member, bandwidth }) =>
        serving.has(member) && (bandwidth?.kind !== "value" || bandwidth.value !== bytesPerSecond),
    );
    return other === undefined ? null : sentence("hdfs/other-bandwidth", { member: other.member });
  },
  noBalancer: (now: HdfsSnapshot, { member }: OfMember): Sentence | null => {
    const balancer = nameNodeIn(now, member)?.balancer;
    if (balancer?.kind !== "value") return balancer?.reason ?? sentence("hdfs/not-read", { member });
    return balancer.value.kind === "running" ? sentence("hdfs/balancer-runs", { member }) : null;
  },
  balancerIs: (now: HdfsSnapshot, { member, pid }: OfProcess): Sentence | null =>
    balancersOf(now).some((one) => one.beside.member === member && one.pid === pid)
      ? null
      : sentence("hdfs/no-balancer"),
  /** Also passes if nothing is left to move, because a short balancer run can finish before the next poll. */
  balancing: (now: HdfsSnapshot): Sentence | null =>
    balancersOf(now).length > 0 || leftToMoveBytes(now) === 0 ? null : sentence("hdfs/no-balancer"),
  disksIdle: (now: HdfsSnapshot, { member }: OfMember): Sentence | null => {
    const plan = diskPlanOf(daemonIn(now, member));
    if (plan === null) return sentence("hdfs/disk-balancer-off", { member });
    return plan.isRunning ? sentence("hdfs/disk-balancer-runs", { member }) : null;
  },
  newDiskPlan: (now: HdfsSnapshot, { member, before }: OfMember & { readonly before: string }): Sentence | null => {
    const plan = diskPlanOf(daemonIn(now, member));
    return plan !== null && plan.id !== "" && plan.id !== before ? null : sentence("hdfs/no-new-disk-plan", { member });
  },
};
