import { findLimitingTolerance, type FaultTolerance } from "../../../../../contract/model/tolerance";
import { createMessage } from "../../../../../contract/i18n/message";
import {
  isClusterLayoutUnreliable,
  isReplicaStateUnknown,
  getNodeName,
  findNodeById,
  type ClusterSnapshot,
  type Shard,
} from "../snapshot";
import { countsAsRedundancy } from "../recovery/safety";
import { buildTolerance, countInterchangeable } from "../../../shared/prediction/tolerance";
import { countToleratedHostFailures, type FailoverHosts } from "../../server/model/host-tolerance";
import { countToleratedFailures } from "../../server/recovery/takeover/shortfalls";
import type { ClusterNodesEntry } from "./topology";
import { computeTolerableHostFailures } from "../../../shared/quorum/quorum";

type Election = Pick<FailoverHosts, "voters" | "votesNeeded">;
type Evidence = FaultTolerance["evidence"];

/**
 * Computes how many more failures the cluster can tolerate, as three results: how many voting masters can fail, how
 * many copies of the least replicated shard can fail, and how many whole hosts can fail.
 */
export function assessRedisClusterTolerance(snapshot: ClusterSnapshot): readonly FaultTolerance[] {
  const { leading, shards } = snapshot;
  if (leading === null || shards.length === 0 || isClusterLayoutUnreliable(snapshot))
    return (["votes", "replicas", "hosts"] as const).map((name) =>
      buildTolerance(createMessage(`redis-cluster/tolerance.${name}`), { has: null, evidence: [] }),
    );
  const evidence = [leading.node.nodes.evidence.id, ...snapshot.nodes.map((node) => node.info.evidence.id)];
  const election: Election = {
    voters: shards.filter(({ master }) => master.failure === "none").map(({ master }) => getHost(snapshot, master)),
    votesNeeded: Math.floor(shards.length / 2) + 1,
  };
  const votes = buildTolerance(createMessage("redis-cluster/tolerance.votes"), {
    needs: election.votesNeeded,
    has: election.voters.length,
    limitingDomain: computeTolerableHostFailures(election.voters, election.votesNeeded).greatest,
    evidence,
  });
  const copies = shards.map((shard) => assessShardCopies(snapshot, shard, evidence));
  const hosts = shards.map((shard) => assessShardHosts(snapshot, shard, election, evidence));
  return [votes, ...[copies, hosts].flatMap((all) => findLimitingTolerance(all) ?? [])];
}

function assessShardCopies(snapshot: ClusterSnapshot, shard: Shard, evidence: Evidence): FaultTolerance {
  return buildTolerance(createMessage("redis-cluster/tolerance.replicas"), {
    has: countShardCopies(snapshot, shard),
    maxSpare: countSpareReplicas(snapshot, shard),
    limitingDomain: getNodeName(snapshot, shard.master),
    evidence,
  });
}

function assessShardHosts(
  snapshot: ClusterSnapshot,
  shard: Shard,
  election: Election,
  evidence: Evidence,
): FaultTolerance {
  const master = getHost(snapshot, shard.master);
  const successors = listSuccessors(snapshot, shard).map((one) => getHost(snapshot, one));
  const spare = countToleratedHostFailures({ master, successors, ...election });
  const serving = snapshot.nodes.filter(({ memberState }) => memberState.kind === "serving").map(({ node }) => node);
  const hostCount = new Set([...serving, master, ...successors, ...election.voters]).size;
  return buildTolerance(createMessage("redis-cluster/tolerance.hosts"), {
    has: countShardCopies(snapshot, shard) === null ? null : hostCount,
    maxSpare: Math.min(spare, countSpareReplicas(snapshot, shard)),
    limitingDomain: spare === 0 ? master : undefined,
    evidence,
  });
}

function listSuccessors(snapshot: ClusterSnapshot, { replicas }: Shard): readonly ClusterNodesEntry[] {
  return replicas.filter((one) => countsAsRedundancy(snapshot, one));
}

/** Counts the members that could serve a shard: its master and the replicas eligible for failover. */
function countShardCopies(snapshot: ClusterSnapshot, shard: Shard): number | null {
  const confirmedCount = Number(shard.master.failure === "none") + listSuccessors(snapshot, shard).length;
  const mayMiss = shard.replicas.some((one) => isReplicaStateUnknown(snapshot, one));
  return countInterchangeable(confirmedCount, mayMiss);
}

function countSpareReplicas(snapshot: ClusterSnapshot, shard: Shard): number {
  const successors = listSuccessors(snapshot, shard).flatMap(({ id }) => findNodeById(snapshot, id) ?? []);
  const replicaCount = shard.replicas.filter(({ failure }) => failure === "none").length;
  return countToleratedFailures(findNodeById(snapshot, shard.master.id), successors, replicaCount);
}

/** A node that is not monitored is taken to have a host of its own. */
function getHost(snapshot: ClusterSnapshot, entry: ClusterNodesEntry): string {
  return findNodeById(snapshot, entry.id)?.node ?? getNodeName(snapshot, entry);
}
