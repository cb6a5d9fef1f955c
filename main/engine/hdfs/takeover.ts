import { addressIn } from "../shared/hadoop/configuration";
import type { ElectionServer } from "./election";
import { isKeyListed, whyNoSsh, worksWithoutSsh, type SshFault } from "./fencing";
import { whyUnfit } from "./probes";
import { controllerOf, type Controller, type HdfsSnapshot, type NameNode } from "./snapshot";

/** A failover controller leaves the election while its NameNode is not well, and comes back to it within seconds. */
const electedAfterMs = 30_000;

/** It runs and has no session with ZooKeeper: its NameNode will not take over. */
export function hasNoZooKeeper({ nameNodes }: HdfsSnapshot, controller: Controller): boolean {
  const { node, standing, zooKeepers, zooKeepersBefore, servers } = controller;
  if (standing.kind !== "running") return false;
  // A slow link makes servers look unreached too: the host has to show that it is connected to none.
  const hasNone = zooKeepers?.kind === "value" && zooKeepers.value.length === 0;
  const isLost = ({ state }: ElectionServer): boolean => state === "out" || (state === "unreached" && hasNone);
  if ((servers.length > 0 && servers.every(isLost)) || withoutQuorum([controller]).length > 0) return true;
  const nameNode = nameNodes.find((one) => one.node === node);
  const isServing = nameNode?.standing.kind === "active" || nameNode?.standing.kind === "standby";
  if (!isServing || whyUnfit(nameNode.health) !== null) return false;
  const { liveness } = nameNode;
  const isSettled =
    liveness.kind === "value" && liveness.value.kind === "running" && (liveness.value.ageMs ?? 0) > electedAfterMs;
  return isSettled && [zooKeepers, zooKeepersBefore].every((one) => one?.kind === "value" && one.value.length === 0);
}

/** The servers of ZooKeeper that are proven out, where none serves and the rest are no majority; empty where it may have its quorum. */
export function withoutQuorum(controllers: readonly Controller[]): readonly ElectionServer[] {
  const met = controllers.flatMap(({ servers }) => servers);
  if (met.some(({ state }) => state === "serving")) return [];
  const out = new Map(met.filter(({ state }) => state === "out").map((one) => [one.name, one]));
  // Hosts without power prove nothing themselves, but a server that is left says that it has no majority.
  const isTold = met.some(({ state, answer }) => state === "out" && answer.kind === "value");
  if (isTold && met.every(({ state }) => state !== "unknown")) return [...out.values()];
  return out.size * 2 >= new Set(met.map(({ name }) => name)).size ? [...out.values()] : [];
}

/** The other NameNodes that cannot be fenced from this one's host, so that it would never take over after their crash. */
export function unfenced(
  snapshot: HdfsSnapshot,
  nameNode: NameNode,
): readonly { readonly other: NameNode; readonly fault: SshFault }[] {
  const { fencing } = nameNode;
  if (fencing.kind !== "value" || !fencing.value.isAutomatic || worksWithoutSsh(fencing.value)) return [];
  return snapshot.nameNodes.flatMap((other) => {
    if (other === nameNode) return [];
    const fault =
      whyNoSsh(fencing.value, other.fencing) ?? (isKeyListed(fencing.value, other) === false ? "not-listed" : null);
    return fault === null ? [] : [{ other, fault }];
  });
}

/** Its only way to fence is to log in to the other's host, so that it never takes over from one that is without power or network. */
export function needsOthersHost({ fencing }: NameNode): boolean {
  return fencing.kind === "value" && fencing.value.isAutomatic && !worksWithoutSsh(fencing.value);
}

/** Whether ZooKeeper, as the host of this one meets it, would be left without a majority by the end of the other's host. */
export function losesElectionWith(snapshot: HdfsSnapshot, heir: NameNode, { node, site }: NameNode): boolean {
  const servers = controllerOf(snapshot, heir)?.servers ?? [];
  const hosts = [node, addressIn(site.settings.name, 0).host].map(shortName);
  const isThere = ({ name }: ElectionServer): boolean => hosts.includes(shortName(addressIn(name, 0).host));
  const left = servers.filter((one) => !isThere(one) && one.state !== "out" && one.state !== "unreached");
  return servers.some(isThere) && left.length * 2 <= servers.length;
}

/** `n1` of `n1.example.org`; an address stays whole. */
const shortName = (host: string): string => host.replace(/^([a-z][^.:]*)\..*/i, "$1");

/** Whether failover controllers decide who is active; null where the configuration could not be read. */
export function isAutomatic(snapshot: HdfsSnapshot): boolean | null {
  const told = snapshot.nameNodes.map(({ fencing }) => (fencing.kind === "value" ? fencing.value.isAutomatic : null));
  if (told.includes(true)) return true;
  return told.includes(null) ? null : false;
}
