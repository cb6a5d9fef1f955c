import type { FindingGroup } from "../../api/findings";
import { listRunningBalancers, getDiskBalancerPlan, estimateBytesToMove } from "../views/utilization";
import { findActiveNameNode, type HdfsSnapshot } from "../snapshot";
import { each } from "./rules";

/**
 * Health rules that report the progress of a running HDFS balancer or disk balancer, whether or not Evenkeel started
 * it.
 */
export const balancerProgressFindings = {
  "hdfs/BalancerRunning": {
    level: "watch",
    consequences: [],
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
  "hdfs/DiskBalancerRunning": {
    level: "watch",
    consequences: [],
    find: each((daemon) => {
      const plan = getDiskBalancerPlan(daemon);
      return plan?.isRunning === true ? { facts: { movedBytes: plan.movedBytes, totalBytes: plan.totalBytes } } : null;
    }),
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
