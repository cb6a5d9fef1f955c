import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { createMessage } from "../../../../contract/i18n/message";
import { isServerDown } from "../server/server";
import { countToleratedFailures } from "../server/takeover/shortfalls";
import {
  isQuorumUnknown,
  countKnownSentinels,
  findSoleMaster,
  listSentinelsMonitoringMaster,
  type SentinelSnapshot,
  listReplicas,
} from "./snapshot";
import { listSentinelSuccessors } from "./safety/facts";

/**
 * Computes how many more sentinel, data server and host failures the deployment can tolerate. Dead sentinels that their
 * peers still list count towards the total, because Sentinel includes them when it computes the majority.
 */
export function assessSentinelTolerance(snapshot: SentinelSnapshot): readonly FaultTolerance[] {
  const evidence = snapshot.members.map(({ info }) => info.evidence.id);
  const needs = countRequiredSentinelVotes(snapshot);
  const usable = isQuorumUnknown(snapshot) ? null : countSentinelsAbleToVote(snapshot);
  const master = findSoleMaster(snapshot);
  const eligible = listSentinelSuccessors(snapshot);
  const spare = countToleratedFailures(master, eligible, listReplicas(snapshot).length);
  const isUnknown = needs === null || usable === null || master === null;
  const fatal = isUnknown ? null : findCriticalHost(snapshot, needs);
  return [
    {
      object: createMessage("redis-sentinel/tolerance.votes"),
      needs: needs ?? 1,
      has: needs === null ? null : usable,
      tolerates: needs === null || usable === null ? null : usable - needs,
      limitingDomain: findHostWithMostSentinels(snapshot),
      evidence,
    },
    {
      object: createMessage("redis-sentinel/tolerance.replicas"),
      needs: eligible.length + 1 - spare,
      has: master === null ? null : eligible.length + 1,
      tolerates: master === null ? null : spare,
      limitingDomain: master?.node ?? null,
      evidence,
    },
    {
      object: createMessage("redis-sentinel/tolerance.hosts"),
      needs: 1,
      has: isUnknown ? null : fatal === null ? 2 : 1,
      tolerates: isUnknown ? null : fatal === null ? 1 : 0,
      limitingDomain: fatal,
      evidence,
    },
  ];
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

function findHostWithMostSentinels(snapshot: SentinelSnapshot): string | null {
  const counts = new Map<string, number>();
  for (const { node } of listSentinelsMonitoringMaster(snapshot)) counts.set(node, (counts.get(node) ?? 0) + 1);
  return [...counts].sort(([one, many], [other, more]) => more - many || one.localeCompare(other))[0]?.[0] ?? null;
}

/**
 * Returns the master's host if its failure would leave too few votes or no replica to promote. Otherwise returns null.
 */
function findCriticalHost(snapshot: SentinelSnapshot, needs: number): string | null {
  const master = findSoleMaster(snapshot);
  if (master === null) return null;
  const others = listSentinelSuccessors(snapshot).filter((one) => one.node !== master.node).length;
  const onHost = snapshot.sentinels.filter((one) => one.node === master.node && !isServerDown(one)).length;
  const votes = countSentinelsAbleToVote(snapshot) - onHost;
  // Return the master's host if losing it would leave no replica to promote (`others`) or too few sentinel votes. Other
  // hosts need no check, because the master keeps serving if one of them fails.
  return others === 0 || votes < needs ? master.node : null;
}
