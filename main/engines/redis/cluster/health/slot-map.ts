// The findings about open slots, and about the map of slots that clients get.
import type { FindingGroup } from "../../../api/findings";
import type { DetectedProblem } from "../../../api/rules";
import { isLoopback } from "../../../shared/network/loopback";
import { toAffectedMember } from "../../server/health/servers";
import { type ClusterSnapshot, getNodeName, getNodeNameById } from "../snapshot";
import { formatSlotLayout, wholeClusterResource } from "./views";

export const slotMapFindings = {
  "redis-cluster/SlotOpen": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: "states-its-cause",
    find: ({ nodes, ...rest }) =>
      nodes.flatMap((node) =>
        (node.own?.openSlots ?? []).map(({ slot, direction, peerId }): DetectedProblem => ({
          subject: { kind: "object", object: String(slot), member: node.member },
          facts: {
            member: node.member,
            slot,
            direction: `redis-cluster/${direction}`,
            peer: getNodeNameById({ nodes, ...rest }, peerId),
          },
          evidence: [node.nodes.evidence.id],
        })),
      ),
  },
  // Reports a node whose view of slot ownership differs from the view that Evenkeel uses as the cluster layout
  // (`snapshot.leading`). Slots claimed by two masters are reported by `slotConflictFindings` instead.
  "redis-cluster/ViewsDiffer": {
    level: "watch",
    kind: "data",
    consequences: [],
    checks: [],
    find: (snapshot) => {
      const { leading } = snapshot;
      if (leading === null) return [];
      const layout = formatSlotLayout(snapshot, leading.known);
      return snapshot.nodes.flatMap((node): readonly DetectedProblem[] => {
        if (node.nodes.kind !== "value" || formatSlotLayout(snapshot, node.nodes.value) === layout) return [];
        const params = {
          member: node.member,
          says: formatSlotLayout(snapshot, node.nodes.value),
          leading: leading.node.member,
          layout,
        };
        return [
          {
            subject: toAffectedMember(node),
            facts: params,
            evidence: [node.nodes.evidence.id, leading.node.nodes.evidence.id],
          },
        ];
      });
    },
  },
  // Reports the nodes that are listed under a loopback address, as after `CLUSTER MEET 127.0.0.1`.
  "redis-cluster/RedirectsToLoopback": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const all = snapshot.nodes;
      if (new Set(all.map(({ node }) => node)).size < 2) return [];
      const found = all.flatMap(({ nodes }) => {
        const known = nodes.kind === "value" ? nodes.value : [];
        // Nodes that all reach each other over loopback share one machine, whatever names the inventory gives it.
        if (known.every(({ host }) => isLoopback(host))) return [];
        // Clients may be sent to the announced host name instead of the address.
        const local = known.filter(({ host, hostName }) => hostName === "" && isLoopback(host));
        const addresses = local.map(({ host, port }) => `${host}:${port}`);
        return addresses.length === 0
          ? []
          : [{ names: local.map((one) => getNodeName(snapshot, one)), addresses, evidence: nodes.evidence.id }];
      });
      if (found.length === 0) return [];
      const names = [...new Set(found.flatMap((one) => one.names))];
      const only = names.length === 1 ? all.find(({ member }) => member === names[0]) : undefined;
      const facts = {
        members: names.join(", "),
        addresses: [...new Set(found.flatMap(({ addresses }) => addresses))].join(", "),
      };
      return [
        {
          subject: only === undefined ? wholeClusterResource : toAffectedMember(only),
          facts,
          evidence: found.map(({ evidence }) => evidence),
        },
      ];
    },
  },
} satisfies FindingGroup<"redis-cluster", ClusterSnapshot>;
