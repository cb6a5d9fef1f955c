import type { AffectedResource } from "../../../../contract/model/health";
import type { DetectedProblem, FindingRule } from "../../api/rules";
import { declareDaemonFindings } from "../../shared/daemons/health";
import type { ReportedDataNodeStatus, NameNodeStatus } from "../reading/name-node";
import { hdfsDaemonDisplayNames } from "../settings";
import {
  findActiveNameNode,
  findDaemon,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  type HdfsDaemon,
  type HdfsSnapshot,
  type NameNode,
} from "../snapshot";

export type HdfsHealthRule = FindingRule<HdfsSnapshot>;

export const wholeClusterResource: AffectedResource = { kind: "cluster" };

export const { each, hung, notRead, keepsRestarting } = declareDaemonFindings<HdfsSnapshot, HdfsDaemon>(
  "hdfs",
  ({ daemons }) => daemons,
  ({ kind }) => hdfsDaemonDisplayNames[kind],
);

/** Creates a rule that checks the file system status reported by the active NameNode. */
export function createFileSystemHealthRule(
  detect: (
    view: NameNodeStatus,
    takenAt: number,
    snapshot: HdfsSnapshot,
  ) => Pick<DetectedProblem, "facts" | "level"> | null,
): HdfsHealthRule {
  return (snapshot) => {
    const active = findActiveNameNode(snapshot);
    const view = getActiveNameNodeStatus(snapshot);
    if (active === null || view === null) return [];
    const seen = detect(view, active.answer.evidence.takenAt, snapshot);
    return seen === null ? [] : [{ subject: wholeClusterResource, evidence: [active.answer.evidence.id], ...seen }];
  };
}

/** Creates a rule that checks every DataNode listed by the active NameNode, whether or not Evenkeel can reach it. */
export function createDataNodeHealthRule(
  detect: (
    node: ReportedDataNodeStatus,
    isDown: boolean,
    active: NameNode,
    snapshot: HdfsSnapshot,
  ) => DetectedProblem["facts"] | null,
): HdfsHealthRule {
  return (snapshot) => {
    const active = findActiveNameNode(snapshot);
    if (active === null) return [];
    return (getActiveNameNodeStatus(snapshot)?.dataNodes ?? []).flatMap((node): readonly DetectedProblem[] => {
      const member = findDataNodeMemberName(snapshot, node);
      const state = member === null ? null : findDaemon(snapshot, member)?.memberState.kind;
      const params = detect(node, state === "stopped" || state === "hung", active, snapshot);
      if (params === null) return [];
      return [
        {
          subject:
            member === null ? { kind: "object", object: node.name, member: active.member } : { kind: "member", member },
          facts: { name: member ?? node.name, ...params },
          evidence: [active.answer.evidence.id],
        },
      ];
    });
  };
}

export const inMaintenance = "In Maintenance";

/** A DataNode that is decommissioned or in maintenance may have been shut down on purpose. */
export function isSafeToShutDown(state: string): boolean {
  return state === "Decommissioned" || state === inMaintenance;
}
