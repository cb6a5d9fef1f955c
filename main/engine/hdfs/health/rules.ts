import type { FindingCode, Subject } from "../../../../contract/model/health";
import type { Detection, HealthRule } from "../../engine";
import { daemonRules } from "../../shared/hadoop/health";
import type { ListedDataNode, NameNodeView } from "../name-node";
import { serviceNames } from "../settings";
import {
  activeOf,
  daemonIn,
  dataNodeMember,
  fileSystemOf,
  type AnyDaemon,
  type HdfsSnapshot,
  type NameNode,
} from "../snapshot";

export type Rule = HealthRule<HdfsSnapshot>;

export const cluster: Subject = { kind: "cluster" };
export const names = (daemons: readonly AnyDaemon[]): string => daemons.map(({ member }) => member).join(", ");

export const { each, hung, notRead, keepsRestarting } = daemonRules<HdfsSnapshot, AnyDaemon>(
  "hdfs",
  ({ daemons }) => daemons,
  ({ kind }) => serviceNames[kind],
);

/** Creates a rule that checks the file system status reported by the active NameNode. */
export function ofFileSystem(
  code: FindingCode,
  level: NonNullable<Detection["level"]>,
  see: (view: NameNodeView, takenAt: number) => Pick<Detection, "facts" | "level"> | null,
  explains: readonly FindingCode[] = [],
): Rule {
  return {
    code,
    level,
    explains,
    find: (snapshot) => {
      const active = activeOf(snapshot);
      const view = fileSystemOf(snapshot);
      if (active === null || view === null) return [];
      const seen = see(view, active.answer.evidence.takenAt);
      return seen === null ? [] : [{ subject: cluster, evidence: [active.answer.evidence.id], ...seen }];
    },
  };
}

/** Creates a rule that checks every DataNode listed by the active NameNode, whether or not Evenkeel can reach it. */
export function ofDataNodes(
  code: FindingCode,
  level: NonNullable<Detection["level"]>,
  see: (node: ListedDataNode, isGone: boolean, active: NameNode, snapshot: HdfsSnapshot) => Detection["facts"] | null,
): Rule {
  return {
    code,
    level,
    find: (snapshot) => {
      const active = activeOf(snapshot);
      if (active === null) return [];
      return (fileSystemOf(snapshot)?.dataNodes ?? []).flatMap((node): readonly Detection[] => {
        const member = dataNodeMember(snapshot, node);
        const standing = member === null ? null : daemonIn(snapshot, member)?.standing.kind;
        const facts = see(node, standing === "stopped" || standing === "hung", active, snapshot);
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
