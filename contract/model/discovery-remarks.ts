import type { Message } from "../i18n/message";

/** Joins the messages that differ only in their host, so that one cause is stated once. */
export function joinAcrossHosts(remarks: readonly Message[]): readonly Message[] {
  const groups = new Map<string, { readonly first: Message; readonly nodes: Set<string> }>();
  for (const remark of remarks) {
    const { node, ...others } = remark.facts;
    const key = JSON.stringify([remark.code, others]);
    const group = groups.get(key) ?? { first: remark, nodes: new Set() };
    if (node !== undefined) group.nodes.add(String(node));
    groups.set(key, group);
  }
  return [...groups.values()].map(({ first, nodes }) =>
    nodes.size > 1 ? { ...first, facts: { ...first.facts, node: [...nodes].toSorted().join(", ") } } : first,
  );
}

/** Returns true if the relay would get past this problem. */
export function isForwardingRefused({ code }: Message): boolean {
  return code === "ssh/forwarding-refused";
}

/** Numbers a cluster's name if another cluster has it. */
export function chooseUnusedName(wanted: string, used: readonly string[]): string {
  let name = wanted;
  for (let number = 2; used.includes(name); number += 1) name = `${wanted}-${number}`;
  return name;
}
