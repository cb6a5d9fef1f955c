import type { DiscoveredCluster, Member, Node } from "../../../contract/model/inventory";
import type { HostDiscoveryResult } from "../../engines/api/discovery";
import type { DiscoveryState } from "./walk";

/** Groups the discovered members into clusters. */
export function groupMembersIntoClusters(walk: DiscoveryState): DiscoveredCluster[] {
  return groupDiscoveredMembers(walk).flatMap(
    (discoveredMembers) => buildDiscoveredCluster(walk, discoveredMembers) ?? [],
  );
}

type DiscoveredMember = HostDiscoveryResult["members"][number] & { readonly engine: string };

/**
 * Groups the discovered servers into clusters, first by shared keys such as a cluster ID. That leaves the servers that
 * did not respond and that no running cluster lists. Those are grouped by the peer addresses and cluster name in their
 * configuration.
 */
function groupDiscoveredMembers(walk: DiscoveryState): readonly (readonly DiscoveredMember[])[] {
  const all = walk.discovered.flatMap(({ engine, seen }) => seen.members.map((member) => ({ ...member, engine })));
  const byKey = mergeGroupsByKey(
    all.map((one) => [one]),
    ({ clusterKeys }) => clusterKeys,
  );
  const isUnlisted = (group: readonly DiscoveredMember[]): boolean =>
    group.every(({ configured }) => configured !== undefined);
  const listed = byKey.filter((group) => !isUnlisted(group));
  const byAddress = mergeGroupsByKey(byKey.filter(isUnlisted), ({ configured }) => configured?.peerAddresses ?? []);
  const byName = mergeGroupsByKey(byAddress, (one) => {
    const { configured } = one;
    if (configured === undefined || isNameAmbiguous(one, listed, byAddress)) return [];
    return [configured.name];
  });
  return [...listed, ...byName]
    .map((group) => all.filter((one) => group.includes(one)))
    .sort(([one], [other]) => (one && other ? all.indexOf(one) - all.indexOf(other) : 0));
}

/**
 * Returns true if the cluster name configured on an unresponsive server does not identify its cluster. The name is
 * ambiguous if a running cluster has that name but does not list the server. It is also ambiguous if several groups
 * with different peer addresses use it.
 */
function isNameAmbiguous(
  { engine, clusterName, configured }: DiscoveredMember,
  listed: readonly (readonly DiscoveredMember[])[],
  byAddress: readonly (readonly DiscoveredMember[])[],
): boolean {
  const placed = byAddress.filter((group) =>
    group.some(
      (other) =>
        other.engine === engine &&
        other.configured !== undefined &&
        other.configured.name === configured?.name &&
        other.configured.peerAddresses.length > 0,
    ),
  );
  const isResponding = listed.flat().some((other) => other.engine === engine && other.clusterName === clusterName);
  return isResponding || placed.length > 1;
}

/** Merges groups that share a key, directly or through other groups. */
function mergeGroupsByKey(
  groups: readonly (readonly DiscoveredMember[])[],
  getKeys: (member: DiscoveredMember) => readonly string[],
): readonly (readonly DiscoveredMember[])[] {
  const listGroupKeys = (group: readonly DiscoveredMember[]): readonly string[] =>
    group.flatMap((member) => getKeys(member).map((key) => `${member.engine} ${key}`));
  return groups.reduce<readonly (readonly DiscoveredMember[])[]>((joined, group) => {
    const keys = new Set(listGroupKeys(group));
    const same = joined.filter((other) => listGroupKeys(other).some((key) => keys.has(key)));
    return [...joined.filter((other) => !same.includes(other)), [...same.flat(), ...group]];
  }, []);
}

function isSameHost({ hosts }: DiscoveryState, one: string, other: string): boolean {
  const identity = hosts.get(one)?.identity ?? null;
  return one === other || (identity !== null && identity === hosts.get(other)?.identity);
}

function buildDiscoveredCluster(
  walk: DiscoveryState,
  discoveredMembers: readonly DiscoveredMember[],
): DiscoveredCluster | null {
  const nodes = new Map<string, Node>();
  const members: DiscoveredCluster["members"][number][] = [];
  for (const { member, part } of discoveredMembers) {
    // Check whether this server was already found under another address of the same host. The start method (`control`)
    // must match too, because two containers on one host can have the same port and data directory.
    const isTwin = members.some(
      (other) =>
        isSameHost(walk, other.node, member.node) &&
        other.settings.dataDirectory === member.settings.dataDirectory &&
        other.settings.port === member.settings.port &&
        other.settings.control === member.settings.control,
    );
    const isSecond = members.some((other) => other.node === member.node);
    const nameSuffix = part ?? (isSecond ? String(member.settings.port ?? "") : "");
    const node = walk.nodes.get(member.node);
    if (isTwin || node === undefined) continue;
    nodes.set(node.node, node);
    const name = nameSuffix === "" ? member.node : `${member.node}:${nameSuffix}`;
    members.push({ ...member, member: makeUniqueName(name, members) });
  }
  const [first] = discoveredMembers;
  if (first === undefined || members.length === 0) return null;
  return {
    engine: first.engine,
    suggestedName: first.clusterName,
    nodes: [...nodes.values()].sort((one, other) => one.node.localeCompare(other.node)),
    members: members.sort((one, other) => one.member.localeCompare(other.member)),
    problems: [],
  };
}

export function makeUniqueName(preferredName: string, members: readonly Pick<Member, "member">[]): string {
  let name = preferredName;
  for (let count = 2; members.some(({ member }) => member === name); count += 1) name = `${preferredName}-${count}`;
  return name;
}
