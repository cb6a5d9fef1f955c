import { createMessage } from "../../../../contract/i18n/message";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { computeQuorumTolerance, type QuorumAdapter } from "../../shared/quorum/voting";
import { getMembership, hasQuorum, isClusterWriter, listClusteredServers } from "./groups";
import { getSemiSync } from "../health/writes";
import { findSolePrimary, isDown, listPrimaries, type MysqlServer, type MysqlSnapshot, findServer } from "../snapshot";
import { listSuccessorServers } from "../recovery/safety/facts";
import { listActiveMasters, listWritablePair, simulateStandby, sortIdleFirst } from "./pair";
import { buildTolerance, countLeaderHosts, countPossibleLeaders } from "../../shared/prediction/tolerance";

/** A semi-synchronous timeout of this length means that commits are meant to wait for good. */
export const endlessTimeoutMs = 600_000;

function countVoters(snapshot: MysqlSnapshot): number {
  const { servers } = snapshot;
  const counts = servers.filter(hasQuorum).map((server) => getMembership(server)?.memberCount ?? 0);
  return counts.length > 0 ? Math.max(...counts) : listClusteredServers(snapshot).length;
}

/** Galera's arbitrators vote but take no clients, so they have no client address and cannot be monitored. */
function listArbitrators({ servers }: MysqlSnapshot): readonly { readonly member: string; readonly node: string }[] {
  const { status } = servers.find((server) => server.clustering === "galera" && hasQuorum(server)) ?? {};
  const count = status?.kind === "value" ? (status.value.galera?.arbitratorCount ?? 0) : 0;
  return Array.from({ length: count }, (_, at) => ({ member: `garbd-${at + 1}`, node: `garbd-${at + 1}` }));
}

/** After a split, members of both parts claim a quorum. Only those that fit into the largest view count. */
function listVotingMembers(snapshot: MysqlSnapshot): readonly { readonly member: string; readonly node: string }[] {
  const getViewSize = (server: MysqlServer): number => getMembership(server)?.memberCount ?? 0;
  const servers = snapshot.servers.filter(hasQuorum).toSorted((one, other) => getViewSize(other) - getViewSize(one));
  return [...servers, ...listArbitrators(snapshot)].slice(0, countVoters(snapshot));
}

/** Returns Galera's `pc.weight` of each voter, or null if all have the default of 1. An unread weight counts as 1. */
function findVoteWeights(snapshot: MysqlSnapshot): ReadonlyMap<string, number> | null {
  const weights = listVotingMembers(snapshot).map(({ member }) => {
    const reading = findServer(snapshot, member)?.voteWeight;
    return [member, reading?.kind === "value" ? reading.value : 1] as const;
  });
  return weights.every(([, weight]) => weight === 1) ? null : new Map(weights);
}

/** Returns whether more than half of the weight remains without these members, or null if the votes are not weighted. */
export function keepsWeightedQuorum(snapshot: MysqlSnapshot, failed: readonly string[]): boolean | null {
  const weights = findVoteWeights(snapshot);
  if (weights === null) return null;
  const margin = [...weights].reduce((sum, [member, weight]) => sum + (failed.includes(member) ? -weight : weight), 0);
  return margin > countVoters(snapshot) - weights.size;
}

/** With weighted votes, this is how many members must remain if the heaviest fail first. */
function countQuorum(snapshot: MysqlSnapshot): number {
  const weights = findVoteWeights(snapshot);
  if (weights === null) return Math.floor(countVoters(snapshot) / 2) + 1;
  const members = [...weights].toSorted(([, one], [, other]) => other - one).map(([member]) => member);
  return members.filter((_, at) => !keepsWeightedQuorum(snapshot, members.slice(0, at + 1))).length;
}

/** The size of a cluster is that of its current view, because both kinds expel a member that has failed. */
export const clusterVoting: QuorumAdapter<MysqlSnapshot> = {
  voters: countVoters,
  quorum: countQuorum,
  inSync: listVotingMembers,
  leaders: ({ servers }) =>
    servers.filter((one) => one.lastState?.group?.isSinglePrimary === true && isClusterWriter(one)),
  mayMiss: (snapshot) => listClusteredServers(snapshot).some((one) => !isDown(one) && getMembership(one) === null),
};

export function computeMysqlTolerance(snapshot: MysqlSnapshot): readonly FaultTolerance[] {
  const evidence = snapshot.servers.map(({ state }) => state.evidence.id);
  if (snapshot.clustering !== null) return computeQuorumTolerance("mysql", clusterVoting, snapshot, evidence);
  const [idle] = sortIdleFirst(snapshot, listWritablePair(snapshot));
  if (idle !== undefined && listActiveMasters(snapshot).length === 1)
    return computeMysqlTolerance(simulateStandby(snapshot, idle));
  const primaries = listPrimaries(snapshot);
  const primary = findSolePrimary(snapshot);
  const copies = primary === null ? [] : [primary, ...listSuccessorServers(snapshot)];
  const possiblePrimaryCount = countPossibleLeaders({
    leaderCount: primaries.length,
    mayMissLeader: listMembersInUnknownState(snapshot.servers).length > 0,
    successorCount: copies.length - 1,
    mayMissSuccessor: false,
  });
  // Masters that replicate from each other are no split brain, but it is not known which of them clients need.
  const isWritableRing = primaries.length > 1 && primaries.every(({ isInRing }) => isInRing);
  const serverCount = isWritableRing ? null : possiblePrimaryCount;
  const common = { limitingDomain: primary?.node, evidence };
  const service = [
    buildTolerance(createMessage("mysql/tolerance.service"), { ...common, has: serverCount }),
    buildTolerance(createMessage("mysql/tolerance.hosts"), { ...common, has: countLeaderHosts(serverCount, copies) }),
  ];
  const semiSync = primary && getSemiSync(primary);
  if (primary === null || semiSync === null) return service;
  const { requiredReplicaCount: needs, replicaCount: has, timeoutMs } = semiSync;
  const commits = buildTolerance(createMessage("mysql/tolerance.commits"), {
    needs,
    has,
    evidence: [primary.status.evidence.id],
    // With a short timeout, commits go on without the replicas.
    isAside: timeoutMs < endlessTimeoutMs || !semiSync.waitsWithoutReplicas,
  });
  return [...service, commits];
}
