// Works out which hosts can fail together.
import type { Assessment } from "../../../contract/model/assessment";
import type { FailureDomain, HostLabel } from "../../../contract/model/readiness";

export interface DomainSources {
  readonly labels: readonly HostLabel[];
  /** The clusters whose engines may know the racks of the hosts. */
  readonly assessments: readonly Assessment[];
  /** By host. Hosts with the same ID run on one kernel. */
  readonly bootIds: ReadonlyMap<string, string>;
}

/** Lists the domains that contain any of the hosts. A domain of one host is that host, and is listed only as such. */
export function listFailureDomains(nodes: readonly string[], sources: DomainSources): readonly FailureDomain[] {
  const labels = new Map<string, HostLabel>();
  // The later label of a host wins, so the operator's come last.
  for (const label of [
    ...listSharedKernels(sources.bootIds),
    ...sources.assessments.flatMap(listEngineRacks),
    ...sources.labels,
  ])
    labels.set(`${label.kind} ${label.node}`, label);
  const shared = new Map<string, FailureDomain>();
  for (const { kind, name, node } of labels.values()) {
    const others = shared.get(`${kind} ${name}`)?.nodes ?? [];
    shared.set(`${kind} ${name}`, { kind, name, nodes: [...others, node].sort() });
  }
  return [
    ...nodes.map((node): FailureDomain => ({ kind: "host", name: node, nodes: [node] })),
    ...[...shared.values()].filter((one) => one.nodes.length > 1 && one.nodes.some((node) => nodes.includes(node))),
  ];
}

function listSharedKernels(bootIds: ReadonlyMap<string, string>): readonly HostLabel[] {
  const nodesById = new Map<string, string[]>();
  for (const [node, id] of bootIds) nodesById.set(id, [...(nodesById.get(id) ?? []), node].sort());
  return [...nodesById.values()].flatMap((nodes) =>
    nodes.map((node): HostLabel => ({ node, kind: "machine", name: nodes.join(" + ") })),
  );
}

/** An engine that reports a single rack may only be repeating its default, such as /default-rack. */
function listEngineRacks({ balances, members }: Assessment): readonly HostLabel[] {
  const nodeByMember = new Map(members.map(({ member, node }) => [member, node]));
  const labels = balances
    .flatMap(({ shares }) => shares)
    .flatMap(({ member, group }): readonly HostLabel[] => {
      const node = nodeByMember.get(member);
      // Hadoop writes the rack that Kafka calls r1 as /r1.
      return node === undefined || !group ? [] : [{ node, kind: "rack", name: group.replace(/^\//, "") }];
    });
  return new Set(labels.map(({ name }) => name)).size > 1 ? labels : [];
}
