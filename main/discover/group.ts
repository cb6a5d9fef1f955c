import type { DiscoveredCluster, Member, Node } from "../../contract/model/inventory";
import type { Discovered } from "../engine/engine";
import type { Walk } from "./walk";

/** Groups the discovered members into clusters. */
export function groupClusters(walk: Walk): DiscoveredCluster[] {
  return together(walk).flatMap((sightings) => clusterOf(walk, sightings) ?? []);
}

type SightedMember = Discovered["members"][number] & { readonly engine: string };

/**
 * Groups members by their cluster keys first. Members that no cluster lists are then grouped by their configuration.
 */
function together(walk: Walk): readonly (readonly SightedMember[])[] {
  const all = walk.sighted.flatMap(({ engine, seen }) => seen.members.map((member) => ({ ...member, engine })));
  const byKey = joinedBy(
    all.map((one) => [one]),
    ({ clusterKeys }) => clusterKeys,
  );
  const isUnlisted = (group: readonly SightedMember[]): boolean =>
    group.every(({ configured }) => configured !== undefined);
  const listed = byKey.filter((group) => !isUnlisted(group));
  const byPlace = joinedBy(byKey.filter(isUnlisted), ({ configured }) => configured?.places ?? []);
  const byName = joinedBy(byPlace, (one) => {
    const { configured } = one;
    if (configured === undefined || isNameInDoubt(one, listed, byPlace)) return [];
    return [configured.name];
  });
  return [...listed, ...byName]
    .map((group) => all.filter((one) => group.includes(one)))
    .sort(([one], [other]) => (one && other ? all.indexOf(one) - all.indexOf(other) : 0));
}

/**
 * A cluster name is ambiguous if a running cluster with that name does not list this member, or if two groups with that
 * name are configured with different addresses.
 */
function isNameInDoubt(
  { engine, clusterName, configured }: SightedMember,
  listed: readonly (readonly SightedMember[])[],
  byPlace: readonly (readonly SightedMember[])[],
): boolean {
  const placed = byPlace.filter((group) =>
    group.some(
      (other) =>
        other.engine === engine &&
        other.configured !== undefined &&
        other.configured.name === configured?.name &&
        other.configured.places.length > 0,
    ),
  );
  const isAnswering = listed.flat().some((other) => other.engine === engine && other.clusterName === clusterName);
  return isAnswering || placed.length > 1;
}

/** Merges groups that share a key, directly or through other groups. */
function joinedBy(
  groups: readonly (readonly SightedMember[])[],
  keysOf: (member: SightedMember) => readonly string[],
): readonly (readonly SightedMember[])[] {
  const keysIn = (group: readonly SightedMember[]): readonly string[] =>
    group.flatMap((member) => keysOf(member).map((key) => `${member.engine} ${key}`));
  return groups.reduce<readonly (readonly SightedMember[])[]>((joined, group) => {
    const keys = new Set(keysIn(group));
    const same = joined.filter((other) => keysIn(other).some((key) => keys.has(key)));
    return [...joined.filter((other) => !same.includes(other)), [...same.flat(), ...group]];
  }, []);
}

function isSameHost({ hosts }: Walk, one: string, other: string): boolean {
  const identity = hosts.get(one)?.identity ?? null;
  return one === other || (identity !== null && identity === hosts.get(other)?.identity);
}

function clusterOf(walk: Walk, sightings: readonly SightedMember[]): DiscoveredCluster | null {
  const nodes = new Map<string, Node>();
  const members: DiscoveredCluster["members"][number][] = [];
  for (const { member, part } of sightings) {
    // A host may have been reached at two addresses. Containers on one host share port and directory, and differ in their control.
    const isTwin = members.some(
      (other) =>
        isSameHost(walk, other.node, member.node) &&
        other.settings.dataDirectory === member.settings.dataDirectory &&
        other.settings.port === member.settings.port &&
        other.settings.control === member.settings.control,
    );
    const isSecond = members.some((other) => other.node === member.node);
    const apart = part ?? (isSecond ? String(member.settings.port ?? "") : "");
    const node = walk.nodes.get(member.node);
    if (isTwin || node === undefined) continue;
    nodes.set(node.node, node);
    const name = apart === "" ? member.node : `${member.node}:${apart}`;
    members.push({ ...member, member: makeUniqueName(name, members) });
  }
  const [first] = sightings;
  if (first === undefined || members.length === 0) return null;
  return {
    engine: first.engine,
    suggestedName: first.clusterName,
    nodes: [...nodes.values()].sort((one, other) => one.node.localeCompare(other.node)),
    members: members.sort((one, other) => one.member.localeCompare(other.member)),
    problems: [],
  };
}

export function makeUniqueName(wanted: string, members: readonly Pick<Member, "member">[]): string {
  let name = wanted;
  for (let count = 2; members.some(({ member }) => member === name); count += 1) name = `${wanted}-${count}`;
  return name;
}
