import type { FindingCode, FindingSubject } from "../../../../contract/model/health";
import type { Detection, HealthRule } from "../../api/rules";
import { createDaemonRules } from "../../shared/hadoop/health";
import type { ListedDataNode, NameNodeView } from "../name-node";
import { serviceNames } from "../settings";
import {
  findActiveNameNode,
  findDaemon,
  findDataNodeMember,
  getFileSystemView,
  type HdfsDaemon,
  type HdfsSnapshot,
  type NameNode,
} from "../snapshot";

export type HdfsRule = HealthRule<HdfsSnapshot>;

export const clusterSubject: FindingSubject = { kind: "cluster" };
export const joinMemberNames = (daemons: readonly HdfsDaemon[]): string =>
  daemons.map(({ member }) => member).join(", ");

export const { each, hung, notRead, keepsRestarting } = createDaemonRules<HdfsSnapshot, HdfsDaemon>(
  "hdfs",
  ({ daemons }) => daemons,
  ({ kind }) => serviceNames[kind],
);

/** Creates a rule that checks the file system status reported by the active NameNode. */
export function createFileSystemRule(
  code: FindingCode,
  level: NonNullable<Detection["level"]>,
  detect: (view: NameNodeView, takenAt: number) => Pick<Detection, "facts" | "level"> | null,
  explains: readonly FindingCode[] = [],
): HdfsRule {
  return {
    code,
    level,
    explains,
    find: (snapshot) => {
      const active = findActiveNameNode(snapshot);
      const view = getFileSystemView(snapshot);
      if (active === null || view === null) return [];
      const seen = detect(view, active.answer.evidence.takenAt);
      return seen === null ? [] : [{ subject: clusterSubject, evidence: [active.answer.evidence.id], ...seen }];
    },
  };
}

/** Creates a rule that checks every DataNode listed by the active NameNode, whether or not Evenkeel can reach it. */
export function createDataNodeRule(
  code: FindingCode,
  level: NonNullable<Detection["level"]>,
  detect: (
    node: ListedDataNode,
    isDown: boolean,
    active: NameNode,
    snapshot: HdfsSnapshot,
  ) => Detection["facts"] | null,
): HdfsRule {
  return {
    code,
    level,
    find: (snapshot) => {
      const active = findActiveNameNode(snapshot);
      if (active === null) return [];
      return (getFileSystemView(snapshot)?.dataNodes ?? []).flatMap((node): readonly Detection[] => {
        const member = findDataNodeMember(snapshot, node);
        const state = member === null ? null : findDaemon(snapshot, member)?.memberState.kind;
        const facts = detect(node, state === "stopped" || state === "hung", active, snapshot);
        if (facts === null) return [];
        return [
          {
            subject:
              member === null
                ? { kind: "object", object: node.name, member: active.member }
                : { kind: "member", member },
            facts: { name: member ?? node.name, ...facts },
            evidence: [active.answer.evidence.id],
          },
        ];
      });
    },
  };
}
