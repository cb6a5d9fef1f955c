import type { FaultTolerance } from "../../../../../contract/model/tolerance";
import { createMessage } from "../../../../../contract/i18n/message";
import { isServerDown, isServerStateUnknown } from "../../server/model/server";
import { countToleratedFailures } from "../../server/recovery/takeover/shortfalls";
import {
  isQuorumUnknown,
  countKnownSentinels,
  findDataServerByAddress,
  findSoleMaster,
  listMasters,
  listSentinelsMonitoringMaster,
  type SentinelSnapshot,
  listReplicas,
} from "../snapshot";
import { listSentinelSuccessors, sentinelSafety } from "../recovery/safety/facts";
import { buildTolerance, countPossibleLeaders } from "../../../shared/prediction/tolerance";
import { mayMissSuccessor } from "../../../shared/safety/takeover";
import { countToleratedHostFailures } from "../../server/model/host-tolerance";
import { computeTolerableHostFailures } from "../../../shared/quorum/quorum";

/**
 * Computes how many more sentinel, data server and host failures the deployment can tolerate. Dead sentinels that their
 * peers still list count towards the total, because Sentinel includes them when it computes the majority.
 */
export function assessSentinelTolerance(snapshot: SentinelSnapshot): readonly FaultTolerance[] {
  const evidence = snapshot.members.map(({ info }) => info.evidence.id);
  const needs = countRequiredSentinelVotes(snapshot);
  const watchingHosts = listSentinelsMonitoringMaster(snapshot).map(({ node }) => node);
  const votes = buildTolerance(createMessage("redis-sentinel/tolerance.votes"), {
    needs: needs ?? 1,
    has: needs === null || isQuorumUnknown(snapshot) ? null : countSentinelsAbleToVote(snapshot),
    limitingDomain: computeTolerableHostFailures(watchingHosts, needs ?? 1).greatest,
    evidence,
  });
  const master = findSoleMaster(snapshot);
  const servers = buildTolerance(createMessage("redis-sentinel/tolerance.replicas"), {
    has: countPossibleRedisMasters(snapshot),
    maxSpare: countToleratedFailures(master, listSentinelSuccessors(snapshot), listReplicas(snapshot).length),
    limitingDomain: master?.node,
    evidence,
  });
  return [votes, servers, assessHostTolerance(snapshot, votes, servers)];
}

function countPossibleRedisMasters(snapshot: SentinelSnapshot): number | null {
  const { data, advertisedMaster } = snapshot;
  const isUnmonitored =
    advertisedMaster !== null && findDataServerByAddress(snapshot, advertisedMaster.address) === null;
  return countPossibleLeaders({
    leaderCount: listMasters(snapshot).length,
    mayMissLeader: isUnmonitored || data.some(isServerStateUnknown),
    successorCount: listSentinelSuccessors(snapshot).length,
    mayMissSuccessor: sentinelSafety.listTakeoverGroups(snapshot).some(mayMissSuccessor),
  });
}

function assessHostTolerance(
  snapshot: SentinelSnapshot,
  votes: FaultTolerance,
  servers: FaultTolerance,
): FaultTolerance {
  const object = createMessage("redis-sentinel/tolerance.hosts");
  const { evidence } = servers;
  const master = findSoleMaster(snapshot);
  if (master === null) return buildTolerance(object, { has: servers.has, evidence });
  if (votes.tolerates === null || servers.tolerates === null) return buildTolerance(object, { has: null, evidence });
  const successors = listSentinelSuccessors(snapshot).map(({ node }) => node);
  const voters = snapshot.sentinels.filter((one) => !isServerDown(one)).map(({ node }) => node);
  // Some running sentinels may be unable to vote. It is not known which, so they are added to the votes needed.
  const votesNeeded = voters.length - votes.tolerates;
  const spare = countToleratedHostFailures({ master: master.node, successors, voters, votesNeeded });
  return buildTolerance(object, {
    has: new Set([master.node, ...successors, ...voters]).size,
    maxSpare: Math.min(spare, servers.tolerates),
    limitingDomain: spare === 0 ? master.node : undefined,
    evidence,
  });
}

/**
 * Returns how many sentinels a failover needs: the configured quorum or a majority of all known sentinels, whichever is
 * larger. Returns null if no sentinel could be read.
 */
export function countRequiredSentinelVotes(snapshot: SentinelSnapshot): number | null {
  const all = countKnownSentinels(snapshot);
  const quorums = snapshot.sentinels.flatMap(({ master }) => (master.kind === "value" ? [master.value.quorum] : []));
  return all === null ? null : Math.max(...quorums, Math.floor(all / 2) + 1);
}

/**
 * Returns how many sentinels can vote: the highest count from SENTINEL CKQUORUM on any sentinel, capped at the number
 * of sentinels that are not confirmed down.
 */
export function countSentinelsAbleToVote(snapshot: SentinelSnapshot): number {
  const reportedCounts = listSentinelsMonitoringMaster(snapshot).map(({ quorum }) =>
    quorum.kind === "value" ? quorum.value.usableCount : 1,
  );
  return Math.min(Math.max(0, ...reportedCounts), snapshot.sentinels.filter((one) => !isServerDown(one)).length);
}
