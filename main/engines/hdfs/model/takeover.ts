import { parseAddress } from "../../shared/hadoop/configuration";
import type { ZooKeeperElectionStatus } from "../reading/election";
import {
  checkSshFenceKeyAuthorized,
  findSshFenceProblem,
  canFenceWithoutSsh,
  type SshFenceProblem,
} from "../reading/fencing";
import { getNameNodeHealthCheckError } from "../reading/probes";
import {
  findFailoverController,
  listElectableNameNodes,
  type FailoverController,
  type HdfsSnapshot,
  type NameNode,
} from "../snapshot";

/**
 * The time that a failover controller is given to connect to ZooKeeper after its NameNode starts. It normally joins the
 * election within seconds of the NameNode becoming healthy.
 */
const electedAfterMs = 30_000;

/**
 * Returns true if the failover controller is running but has no ZooKeeper session, so its NameNode cannot take over.
 */
export function lacksZooKeeperSession({ nameNodes }: HdfsSnapshot, controller: FailoverController): boolean {
  const { node, memberState, zooKeepers, zooKeepersBefore, servers } = controller;
  if (memberState.kind !== "running") return false;
  // True if the failover controller's host has no connection to any ZooKeeper server. Only then does a ZooKeeper server
  // that Evenkeel cannot reach count as lost, because Evenkeel's own query can also fail on a slow network.
  const hasNone = zooKeepers?.kind === "value" && zooKeepers.value.length === 0;
  const isLost = ({ state }: ZooKeeperElectionStatus): boolean => state === "out" || (state === "unreached" && hasNone);
  if ((servers.length > 0 && servers.every(isLost)) || listZooKeepersWithoutQuorum([controller]).length > 0)
    return true;
  const nameNode = nameNodes.find((one) => one.node === node);
  const isServing = nameNode?.memberState.kind === "active" || nameNode?.memberState.kind === "standby";
  if (!isServing || getNameNodeHealthCheckError(nameNode.health) !== null) return false;
  const { liveness } = nameNode;
  const isPastStartup =
    liveness.kind === "value" && liveness.value.kind === "running" && (liveness.value.ageMs ?? 0) > electedAfterMs;
  return (
    isPastStartup && [zooKeepers, zooKeepersBefore].every((one) => one?.kind === "value" && one.value.length === 0)
  );
}

/**
 * If ZooKeeper has lost quorum, lists the servers that are confirmed out of service. Returns an empty list if ZooKeeper
 * may still have quorum.
 */
export function listZooKeepersWithoutQuorum(
  controllers: readonly FailoverController[],
): readonly ZooKeeperElectionStatus[] {
  const allServers = controllers.flatMap(({ servers }) => servers);
  if (allServers.some(({ state }) => state === "serving")) return [];
  const out = new Map(allServers.filter(({ state }) => state === "out").map((one) => [one.name, one]));
  // True if a running ZooKeeper server reports that it is not serving requests. Such a report reveals a lost quorum
  // even if the other ZooKeeper hosts are powered off and cannot be checked.
  const isReported = allServers.some(({ state, answer }) => state === "out" && answer.kind === "value");
  if (isReported && allServers.every(({ state }) => state !== "unknown")) return [...out.values()];
  return out.size * 2 >= new Set(allServers.map(({ name }) => name)).size ? [...out.values()] : [];
}

/**
 * Lists the other NameNodes that cannot be fenced from the host of `nameNode`. If a listed NameNode crashes while it is
 * active, `nameNode` cannot take over.
 */
export function listUnfenceableNameNodes(
  snapshot: HdfsSnapshot,
  nameNode: NameNode,
): readonly { readonly other: NameNode; readonly fault: SshFenceProblem }[] {
  const { fencing } = nameNode;
  if (fencing.kind !== "value" || !fencing.value.isAutomatic || canFenceWithoutSsh(fencing.value)) return [];
  const electable = listElectableNameNodes(snapshot);
  if (!electable.includes(nameNode)) return [];
  return electable.flatMap((other) => {
    if (other === nameNode) return [];
    const fault =
      findSshFenceProblem(fencing.value, other.fencing) ??
      (checkSshFenceKeyAuthorized(fencing.value, other) === false ? "not-listed" : null);
    return fault === null ? [] : [{ other, fault }];
  });
}

/**
 * Returns true if `sshfence` is the only fencing method. Such a NameNode never takes over from a host that has lost
 * power or network.
 */
export function reliesOnSshFence({ fencing }: NameNode): boolean {
  return fencing.kind === "value" && fencing.value.isAutomatic && !canFenceWithoutSsh(fencing.value);
}

/**
 * Returns true if ZooKeeper, as seen from the candidate's host, would lose quorum when the other NameNode's host fails.
 */
export function wouldLoseZooKeeperQuorum(
  snapshot: HdfsSnapshot,
  candidate: NameNode,
  { node, memberConfig }: NameNode,
): boolean {
  const servers = findFailoverController(snapshot, candidate)?.servers ?? [];
  const hosts = [node, parseAddress(memberConfig.settings.name, 0).host].map(toShortHostName);
  const isOnFailedHost = ({ name }: ZooKeeperElectionStatus): boolean =>
    hosts.includes(toShortHostName(parseAddress(name, 0).host));
  const left = servers.filter((one) => !isOnFailedHost(one) && one.state !== "out" && one.state !== "unreached");
  return servers.some(isOnFailedHost) && left.length * 2 <= servers.length;
}

/** Shortens `n1.example.org` to `n1`. An IP address is returned unchanged. */
const toShortHostName = (host: string): string => host.replace(/^([a-z][^.:]*)\..*/i, "$1");

/** Returns whether automatic failover is enabled; null if no NameNode is monitored or its configuration is unread. */
export function isAutoFailoverEnabled(snapshot: HdfsSnapshot): boolean | null {
  const flags = snapshot.nameNodes.map(({ fencing }) => (fencing.kind === "value" ? fencing.value.isAutomatic : null));
  if (flags.includes(true)) return true;
  return flags.length === 0 || flags.includes(null) ? null : false;
}

/** Returns whether the configurations that could be read turn automatic failover off. A controller then exits at once. */
export function areControllersUnused({ nameNodes }: HdfsSnapshot): boolean {
  const flags = nameNodes.flatMap(({ fencing }) => (fencing.kind === "value" ? [fencing.value.isAutomatic] : []));
  return flags.includes(false) && !flags.includes(true);
}
