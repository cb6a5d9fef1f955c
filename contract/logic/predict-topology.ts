import { getNamedMember } from "../i18n/facts";
import type { Plan } from "../model/recovery";
import type { ReplicationLink, Topology, TopologyGroup } from "../model/topology";
import { hasRecoveryTrait } from "./traits";

export interface TopologyChange {
  readonly before: TopologyGroup;
  readonly after: TopologyGroup;
  /** The members whose role the plan changes. */
  readonly roles: ReadonlyMap<string, "leader" | "replica" | "left-out">;
}

/** Predicts the replication group that a plan rearranges. Returns null for a plan that changes no role. */
export function predictTopology(topology: Topology, leaders: readonly string[], plan: Plan): TopologyChange | null {
  const { promotes, target } = plan;
  const returns = hasRecoveryTrait(plan, "rejoin", "rewind", "rebuild") && leaders.length === 1;
  const leader = promotes ?? (returns ? leaders[0] : undefined);
  const before = leader === undefined || plan.undoes !== null ? null : findGroup(topology, [leader, target]);
  if (leader === undefined || before === null) return null;
  if (promotes !== undefined) return predictPromotion(before, plan, promotes);
  const links = [...before.links.filter(({ to }) => to !== target), createLink(leader, target, "flows")];
  return { before, after: { ...before, links }, roles: new Map([[target, "replica"]]) };
}

/** A server that replicates from nobody is in a group of its own, so untitled groups may have to be joined. */
function findGroup({ groups }: Topology, wanted: readonly string[]): TopologyGroup | null {
  const own = groups.filter(({ members }) => members.some(({ member }) => wanted.includes(member)));
  const [first] = own;
  if (first === undefined) return null;
  const shown = first.title === null ? groups.filter((one) => own.includes(one) || isLoneServer(one)) : own;
  const members = shown.flatMap((group) =>
    group.members.map(({ member }) => ({ member, figures: [], isSuccessor: false })),
  );
  return { title: first.title, members, links: shown.flatMap(({ links }) => links) };
}

function isLoneServer({ title, members }: TopologyGroup): boolean {
  return title === null && members.length === 1;
}

function predictPromotion(before: TopologyGroup, plan: Plan, leader: string): TopologyChange | null {
  const old = findRoot(before, leader);
  if (old === leader) return null;
  const isSwitchover = hasRecoveryTrait(plan, "switchover");
  const named = new Set(
    [...plan.goal, ...plan.steps.map(({ title }) => title)].map(({ facts }) => getNamedMember(facts)),
  );
  // Only a replica that the plan names is certain to follow. The engine may move the others, or nobody does.
  const move = (link: ReplicationLink): ReplicationLink =>
    link.from === old ? createLink(leader, link.to, named.has(link.to) ? "flows" : "unknown") : { ...link, lag: null };
  const links = [
    ...before.links.filter(({ to }) => to !== leader && to !== old).map(move),
    ...(isSwitchover ? [createLink(leader, old, "flows")] : []),
  ];
  const roles: TopologyChange["roles"] = new Map([
    [leader, "leader"],
    [old, isSwitchover ? "replica" : "left-out"],
  ]);
  return { before, after: { ...before, links }, roles };
}

/** Follows the links upwards. In a ring, it ends at the last member before the start. */
function findRoot({ links }: TopologyGroup, member: string): string {
  const path = [member];
  for (;;) {
    const from = links.find((link) => link.to === path[0] && !path.includes(link.from))?.from;
    if (from === undefined) return path[0] ?? member;
    path.unshift(from);
  }
}

function createLink(from: string, to: string, state: ReplicationLink["state"]): ReplicationLink {
  return { from, to, state, lag: null };
}
