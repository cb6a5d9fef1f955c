import { createMessage } from "../../../../contract/i18n/message";
import type { FailureImpact, FaultTolerance } from "../../../../contract/model/tolerance";
import { getMetricNumber } from "../../shared/views/metric-values";
import { describePotentialDataLoss, assessFailoverImpact } from "../../shared/safety/failover-impact";
import { countToleratedFailures } from "../server/takeover/shortfalls";
import { mayMissSuccessor } from "../../shared/safety/takeover";
import { listSwitchoverCandidates, listTakeoverGroups } from "./candidates";
import {
  findSoleMaster,
  listReplicas,
  measureReplicaLagBytes,
  type ReplicationSnapshot,
  listDirectReplicas,
} from "./snapshot";
import { applyMasterSettings } from "../server/failure-impact";

export function assessReplicationFaultTolerance(snapshot: ReplicationSnapshot): readonly FaultTolerance[] {
  const master = findSoleMaster(snapshot);
  const successors = listSwitchoverCandidates(snapshot);
  const copies = master === null ? null : [master, ...successors];
  const spare = countToleratedFailures(master, successors, listReplicas(snapshot).length);
  const describe = (object: FaultTolerance["object"], count: number | null): FaultTolerance => ({
    object,
    needs: Math.max(1, (count ?? 0) - spare),
    has: count,
    tolerates: count === null ? null : Math.min(count - 1, spare),
    limitingDomain: master?.node ?? null,
    evidence: snapshot.servers.map(({ info }) => info.evidence.id),
  });
  return [
    describe(createMessage("redis-replication/tolerance.servers"), copies?.length ?? null),
    describe(
      createMessage("redis-replication/tolerance.hosts"),
      copies && new Set(copies.map(({ node }) => node)).size,
    ),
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
