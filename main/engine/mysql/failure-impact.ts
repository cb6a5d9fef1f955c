import { createMessage } from "../../../contract/i18n/message";
import type { FailureImpact } from "../../../contract/model/tolerance";
import { assessFailoverImpact } from "../shared/safety/failover-impact";
import { assessQuorumFailureImpact } from "../shared/quorum/voting";
import { mayMissSuccessor } from "../shared/safety/takeover";
import { getSemiSync } from "./health/writes";
import { predictFailoverImpact } from "./readiness";
import {
  findServer,
  findSolePrimary,
  listDirectReplicas,
  listReplicas,
  type MysqlSnapshot,
  type RunningServer,
} from "./snapshot";
import { clusterVoting, endlessTimeoutMs, keepsWeightedQuorum } from "./tolerance";
import { listSuccessorServers, mysqlSafety } from "./safety/facts";

/** Predicts the impact of losing each server. Asynchronous replication has no failover of its own. */
export function assessMysqlFailureImpact(
  snapshot: MysqlSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  if (snapshot.clustering !== null)
    return assessQuorumFailureImpact("mysql", clusterVoting, snapshot, failedMembers)
      .filter(({ member }) => findServer(snapshot, member) !== null)
      .map((impact): FailureImpact =>
        keepsWeightedQuorum(snapshot, [impact.member, ...failedMembers]) === true
          ? { member: impact.member, level: "ok", outcome: createMessage("mysql/gone.others") }
          : impact,
      );
  const primary = findSolePrimary(snapshot);
  if (primary === null) return [];
  const candidates = listSuccessorServers(snapshot).filter(({ member }) => !failedMembers.has(member));
  const succession = {
    leader: primary.member,
    copies: listReplicas(snapshot).map(({ member }) => member),
    candidates: candidates.map(({ member }) => member),
    mayMiss: mysqlSafety.listTakeoverGroups(snapshot).some(mayMissSuccessor),
  };
  const impacts = assessFailoverImpact("mysql", succession, predictFailoverImpact(snapshot, primary, failedMembers));
  return impacts.map(
    (impact) => assessLossOfAcknowledgements(snapshot, primary, impact.member, failedMembers) ?? impact,
  );
}

/** Returns the impact of losing a replica without which too few would acknowledge commits, and otherwise null. */
function assessLossOfAcknowledgements(
  snapshot: MysqlSnapshot,
  primary: RunningServer,
  member: string,
  failedMembers: ReadonlySet<string>,
): FailureImpact | null {
  const semiSync = getSemiSync(primary);
  const acknowledging = listDirectReplicas(snapshot, primary)
    .filter(({ status }) => status.kind === "value" && status.value.isSemiSyncReplica === true)
    .map((replica) => replica.member);
  if (semiSync?.isActive !== true || !acknowledging.includes(member)) return null;
  const lostCount = acknowledging.filter((one) => one === member || failedMembers.has(one)).length;
  if (semiSync.replicaCount - lostCount >= semiSync.requiredReplicaCount) return null;
  const timeoutMs = semiSync.waitsWithoutReplicas ? semiSync.timeoutMs : 0;
  return timeoutMs >= endlessTimeoutMs
    ? { member, level: "critical", outcome: createMessage("mysql/gone.commits-wait") }
    : { member, level: "ok", outcome: createMessage("mysql/gone.falls-back", { timeoutMs }) };
}
