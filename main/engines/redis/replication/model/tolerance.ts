import { createMessage } from "../../../../../contract/i18n/message";
import type { FailureImpact, FaultTolerance } from "../../../../../contract/model/tolerance";
import { getMetricNumber } from "../../../shared/views/metric-values";
import { describePotentialDataLoss, assessFailoverImpact } from "../../../shared/safety/failover-impact";
import { countToleratedFailures } from "../../server/recovery/takeover/shortfalls";
import { mayMissSuccessor } from "../../../shared/safety/takeover";
import { listSwitchoverCandidates, listTakeoverGroups } from "./candidates";
import {
  findSoleMaster,
  listMasters,
  listReplicas,
  measureReplicaLagBytes,
  type ReplicationSnapshot,
  listDirectReplicas,
} from "../snapshot";
import { applyMasterSettings } from "../../server/model/failure-impact";
import { buildTolerance, countLeaderHosts, countPossibleLeaders } from "../../../shared/prediction/tolerance";
import { isServerStateUnknown } from "../../server/model/server";
import { listUnmonitoredMasters } from "./unmonitored";

export function assessReplicationFaultTolerance(snapshot: ReplicationSnapshot): readonly FaultTolerance[] {
  const master = findSoleMaster(snapshot);
  const successors = listSwitchoverCandidates(snapshot);
  const serverCount = countPossibleLeaders({
    leaderCount: listMasters(snapshot).length,
    mayMissLeader: snapshot.servers.some(isServerStateUnknown) || listUnmonitoredMasters(snapshot).length > 0,
    successorCount: successors.length,
    mayMissSuccessor: false,
  });
  const hostCount = countLeaderHosts(serverCount, master === null ? [] : [master, ...successors]);
  const common = {
    maxSpare: countToleratedFailures(master, successors, listReplicas(snapshot).length),
    limitingDomain: master?.node,
    evidence: snapshot.servers.map(({ info }) => info.evidence.id),
  };
  return [
    buildTolerance(createMessage("redis-replication/tolerance.servers"), { ...common, has: serverCount }),
    buildTolerance(createMessage("redis-replication/tolerance.hosts"), { ...common, has: hostCount }),
  ];
}

/**
 * Predicts the impact of losing each server. Without Sentinel, a failed master is replaced only by an operator or by
 * Evenkeel's automatic recovery.
 */
export function predictFailureImpact(
  snapshot: ReplicationSnapshot,
  downMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const master = findSoleMaster(snapshot);
  if (master === null) return [];
  const successors = listSwitchoverCandidates(snapshot).filter(({ member }) => !downMembers.has(member));
  const [best] = successors;
  const lossBytes = best === undefined ? null : getMetricNumber(measureReplicaLagBytes(snapshot, best));
  const impacts = assessFailoverImpact(
    "redis-replication",
    {
      leader: master.member,
      copies: listReplicas(snapshot).map(({ member }) => member),
      candidates: successors.map(({ member }) => member),
      mayMiss: listTakeoverGroups(snapshot).some(mayMissSuccessor),
    },
    {
      level: "watch",
      isManualFailover: true,
      outcome: createMessage("redis-replication/gone.by-hand", { heir: best?.member ?? "" }),
      notes: [describePotentialDataLoss("redis-replication", [lossBytes])],
      ...(lossBytes !== null && { lossBytes }),
    },
  );
  const group = { master, replicas: listReplicas(snapshot), direct: listDirectReplicas(snapshot, master) };
  return applyMasterSettings(impacts, group, downMembers);
}
