import type { ElectionServer } from "./election";
import { isKeyListed, whyNoSsh, worksWithoutSsh, type SshFault } from "./fencing";
import { whyUnfit } from "./probes";
import type { Controller, HdfsSnapshot, NameNode } from "./snapshot";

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

/** Whether failover controllers decide who is active; null where the configuration could not be read. */
export function isAutomatic(snapshot: HdfsSnapshot): boolean | null {
  const told = snapshot.nameNodes.map(({ fencing }) => (fencing.kind === "value" ? fencing.value.isAutomatic : null));
  if (told.includes(true)) return true;
  return told.includes(null) ? null : false;
}
