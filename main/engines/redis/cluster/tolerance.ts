import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { createMessage } from "../../../../contract/i18n/message";
import { isClusterLayoutUnreliable, getNodeName, findNodeById, type ClusterSnapshot, type Shard } from "./snapshot";
import { countsAsRedundancy } from "./safety";

/**
 * Computes how many more failures the cluster can tolerate, as three results: how many voting masters can fail, how
 * many copies of the least replicated shard can fail, and how many whole hosts can fail.
 */
export function assessRedisClusterTolerance(snapshot: ClusterSnapshot): readonly FaultTolerance[] {
  const { leading, shards } = snapshot;
  if (leading === null || shards.length === 0 || isClusterLayoutUnreliable(snapshot))
    return [
      createUnknownTolerance("votes", 0),
      createUnknownTolerance("replicas", 1),
      createUnknownTolerance("hosts", 1),
    ];
  const evidence = [leading.node.nodes.evidence.id, ...snapshot.nodes.map((node) => node.info.evidence.id)];
  const majority = Math.floor(shards.length / 2) + 1;
  const voting = shards.filter(({ master }) => master.failure === "none");
  const weakest = [...shards].sort(
    (one, other) => countShardCopies(snapshot, one) - countShardCopies(snapshot, other),
  )[0];
  const leastCopies = weakest === undefined ? 0 : countShardCopies(snapshot, weakest);
  const fatal = findCriticalHost(snapshot, majority, voting);
  return [
    {
      object: createMessage("redis-cluster/tolerance.votes"),
      needs: majority,
      has: voting.length,
      tolerates: voting.length - majority,
      limitingDomain: findHostWithMostVotes(snapshot, voting),
      evidence,
    },
    {
      object: createMessage("redis-cluster/tolerance.replicas"),
      needs: 1,
      has: leastCopies,
      tolerates: leastCopies - 1,
      limitingDomain: weakest === undefined ? null : getNodeName(snapshot, weakest.master),
      evidence,
    },
    {
      object: createMessage("redis-cluster/tolerance.hosts"),
      needs: 1,
      has: fatal === null ? 2 : 1,
      tolerates: fatal === null ? 1 : 0,
      limitingDomain: fatal,
      evidence,
    },
  ];
}

function createUnknownTolerance(name: "votes" | "replicas" | "hosts", needs: number): FaultTolerance {
  return {
    object: createMessage(`redis-cluster/tolerance.${name}`),
    needs,
    has: null,
    tolerates: null,
    limitingDomain: null,
    evidence: [],
  };
}

/** Counts the members that could serve a shard: its master and the replicas eligible for failover. */
function countShardCopies(snapshot: ClusterSnapshot, { master, replicas }: Shard): number {
  return Number(master.failure === "none") + replicas.filter((one) => countsAsRedundancy(snapshot, one)).length;
}

function getNodeHost(snapshot: ClusterSnapshot, id: string): string | null {
  return findNodeById(snapshot, id)?.node ?? null;
}

/** Returns the host that runs the most voting masters. */
function findHostWithMostVotes(snapshot: ClusterSnapshot, voting: readonly Shard[]): string | null {
  const counts = new Map<string, number>();
  for (const { master } of voting) {
    const host = getNodeHost(snapshot, master.id);
    if (host !== null) counts.set(host, (counts.get(host) ?? 0) + 1);
  }
  return [...counts].sort(([one, many], [other, more]) => more - many || one.localeCompare(other))[0]?.[0] ?? null;
}

/**
 * Returns a host whose failure would leave the masters without a majority or destroy every copy of a shard. Returns
 * null if there is none.
 */
function findCriticalHost(snapshot: ClusterSnapshot, majority: number, voting: readonly Shard[]): string | null {
  const hosts = [...new Set(snapshot.nodes.map(({ node }) => node))].sort();
  return (
    hosts.find((host) => {
      const left = voting.filter(({ master }) => getNodeHost(snapshot, master.id) !== host).length;
      // True if a voting master runs on this host. Replacing that master would need votes from a majority of all
      // masters.
      const holdsMaster = left < voting.length;
      const losesShard = snapshot.shards.some(({ master, replicas }) => {
        const elsewhere = replicas.filter(
          (one) => countsAsRedundancy(snapshot, one) && getNodeHost(snapshot, one.id) !== host,
        );
        return getNodeHost(snapshot, master.id) === host && elsewhere.length === 0;
      });
      return (holdsMaster && left < majority) || losesShard;
    }) ?? null
  );
}
