import { listRunningBalancers, getDiskBalancerPlan, estimateBytesToMove } from "../views/utilization";
import { findActiveNameNode } from "../snapshot";
import { each, type HdfsHealthRule } from "./rules";

/**
 * Health rules that report the progress of a running HDFS balancer or disk balancer, whether or not Evenkeel started
 * it.
 */
export const balancerProgressRules: readonly HdfsHealthRule[] = [
  {
    code: "hdfs/BalancerRunning",
    find: (snapshot) => {
      const [balancers, active] = [listRunningBalancers(snapshot), findActiveNameNode(snapshot)];
      const leftBytes = balancers.length === 0 ? null : estimateBytesToMove(snapshot, balancers[0]?.points);
      if (leftBytes === null || active === null) return [];
      return balancers.map(({ nameNode: { member, node, balancer } }) => ({
        subject: { kind: "object", object: node, member },
        facts: { node, leftBytes },
        evidence: [balancer.evidence.id, active.answer.evidence.id],
      }));
    },
  },
  each("hdfs/DiskBalancerRunning", (daemon) => {
    const plan = getDiskBalancerPlan(daemon);
    return plan?.isRunning === true ? { facts: { movedBytes: plan.movedBytes, totalBytes: plan.totalBytes } } : null;
  }),
];
