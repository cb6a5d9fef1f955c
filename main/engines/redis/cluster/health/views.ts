import type { AffectedResource } from "../../../../../contract/model/health";
import { createMessage } from "../../../../../contract/i18n/message";
import type { FindingGroup } from "../../../api/findings";
import type { FindingRule } from "../../../api/rules";
import { isServerStateUnknown, joinMemberNames, isServerDown } from "../../server/model/server";
import { busChecks } from "./diagnostics";
import { findSlotConflicts, getNodeName, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { formatSlotRanges, type ClusterNodesEntry } from "../model/topology";

export const wholeClusterResource: AffectedResource = { kind: "cluster" };

export type RedisClusterRule = FindingRule<ClusterSnapshot>;

export function listClusterStateResponseIds(node: ClusterNode): readonly string[] {
  return [node.nodes.evidence.id, node.state.evidence.id];
}

export function reportsClusterDown(node: ClusterNode): boolean {
  return node.state.kind === "value" && !node.state.value.isOk;
}

/** Formats the slots of each master, for example `r1: 0-5460; r2: 5461-10922`. */
export function formatSlotLayout(snapshot: ClusterSnapshot, known: readonly ClusterNodesEntry[]): string {
  return known
    .filter(({ role, ranges }) => role === "master" && ranges.length > 0)
    .sort((one, other) => (one.ranges[0]?.from ?? 0) - (other.ranges[0]?.from ?? 0))
    .map((node) => `${getNodeName(snapshot, node)}: ${formatSlotRanges(node.ranges)}`)
    .join("; ");
}

export const clusterStateFindings = {
  // Reports slots that two masters both claim in their own CLUSTER NODES entries.
  "redis-cluster/SplitView": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: [
      "redis-cluster/NodeCutOff",
      "redis-cluster/PeerSuspected",
      "redis-cluster/PeerFailed",
      "redis-cluster/ViewsDiffer",
    ],
    checks: busChecks,
    find: (snapshot) => {
      const pairs = new Map(findSlotConflicts(snapshot).map((one) => [joinMemberNames(one.by), one.by] as const));
      return [...pairs.values()].map((by) => {
        const ranges = findSlotConflicts(snapshot)
          .filter((one) => joinMemberNames(one.by) === joinMemberNames(by))
          .map(({ range }) => range);
        const epochs = by.map((node) => `${node.member} ${node.own?.configEpoch ?? 0}`).join(", ");
        const serving = joinMemberNames(by.filter((node) => !reportsClusterDown(node)));
        return {
          subject: { kind: "object", object: formatSlotRanges(ranges), member: by[0]?.member ?? "" },
          facts: { members: joinMemberNames(by), slots: formatSlotRanges(ranges), epochs, serving },
          evidence: by.flatMap(listClusterStateResponseIds),
        };
      });
    },
  },
  // Reports that every node is down. The other rules miss this outage, because they need the shard layout and no node is
  // left to report it.
  "redis-cluster/AllNodesDown": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
    find: ({ nodes }) =>
      nodes.length > 0 && nodes.every(isServerDown)
        ? [
            {
              subject: wholeClusterResource,
              facts: { members: joinMemberNames(nodes) },
              evidence: nodes.flatMap(listClusterStateResponseIds),
            },
          ]
        : [],
  },
  "redis-cluster/ClusterDown": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["redis-cluster/NodeCutOff"],
    checks: busChecks,
    find: ({ nodes }) => {
      const failing = nodes.filter(reportsClusterDown);
      const isServedSomewhere = nodes.some((node) => node.state.kind === "value" && node.state.value.isOk);
      if (failing.length === 0 || isServedSomewhere) return [];
      const unreachable = nodes.filter(isServerStateUnknown);
      return [
        {
          subject: wholeClusterResource,
          facts: { members: joinMemberNames(failing) },
          evidence: nodes.flatMap(listClusterStateResponseIds),
          // Mark the outage as unconfirmed if some nodes are unreachable, because those nodes may still be serving
          // clients.
          ...(unreachable.length > 0 && {
            unconfirmedReason: createMessage("redis-cluster/not-all-seen", { members: joinMemberNames(unreachable) }),
          }),
        },
      ];
    },
  },
} satisfies FindingGroup<"redis-cluster", ClusterSnapshot>;
