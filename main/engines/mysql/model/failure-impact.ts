import { createMessage } from "../../../../contract/i18n/message";
import type { FailureImpact } from "../../../../contract/model/tolerance";
import { assessFailoverImpact } from "../../shared/safety/failover-impact";
import { assessQuorumFailureImpact } from "../../shared/quorum/voting";
import { mayMissSuccessor } from "../../shared/safety/takeover";
import { getSemiSync } from "../health/writes";
import { predictFailoverImpact } from "./readiness";
import {
  findServer,
  findSolePrimary,
  listDirectReplicas,
  listReplicas,
  type MysqlSnapshot,
  type RunningServer,
} from "../snapshot";
import { clusterVoting, endlessTimeoutMs, keepsWeightedQuorum } from "./tolerance";
import { listSuccessorServers, mysqlSafety } from "../recovery/safety/facts";
import { applyWriteQuorum, type WriteQuorum } from "../../shared/prediction/write-quorum";
import { listActiveMasters, listWritablePair, simulateStandby, sortIdleFirst } from "./pair";

/** Predicts the impact of losing each server. Asynchronous replication has no failover of its own. */
export function assessMysqlFailureImpact(
  snapshot: MysqlSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  if (snapshot.clustering !== null) return assessClusterLoss(snapshot, failedMembers);
  const [idle, active] = sortIdleFirst(snapshot, listWritablePair(snapshot));
  if (idle === undefined || active === undefined) return assessReplicationLoss(snapshot, failedMembers);
  const impacts = assessReplicationLoss(simulateStandby(snapshot, idle), failedMembers);
  if (listActiveMasters(snapshot).length === 1) return impacts;
  // Either master may have clients, so each is judged as the one that takes the writes.
  const reversed = assessReplicationLoss(simulateStandby(snapshot, active), failedMembers);
  return [
    ...reversed.filter(({ member }) => member === idle.member),
    ...impacts.filter(({ member }) => member !== idle.member),
  ];
}

function assessClusterLoss(snapshot: MysqlSnapshot, failedMembers: ReadonlySet<string>): readonly FailureImpact[] {
  const spare = ({ member }: { readonly member: string }): FailureImpact => ({
    member,
    level: "ok",
    outcome: createMessage("mysql/gone.others"),
  });
  const ofVoters = assessQuorumFailureImpact("mysql", clusterVoting, snapshot, failedMembers)
    .filter(({ member }) => findServer(snapshot, member) !== null)
    .map((impact) =>
      keepsWeightedQuorum(snapshot, [impact.member, ...failedMembers]) === true ? spare(impact) : impact,
    );
  const outside = listReplicas(snapshot).filter(({ clustering }) => clustering === null);
  return ofVoters.length === 0 ? [] : [...ofVoters, ...outside.map(spare)];
}

function assessReplicationLoss(snapshot: MysqlSnapshot, failedMembers: ReadonlySet<string>): readonly FailureImpact[] {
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
  const quorum = findWriteQuorum(snapshot, primary);
  return quorum === null ? impacts : applyWriteQuorum(impacts, quorum, failedMembers);
}

function findWriteQuorum(snapshot: MysqlSnapshot, primary: RunningServer): WriteQuorum | null {
  const semiSync = getSemiSync(primary);
  if (semiSync?.isActive !== true) return null;
  return {
    leader: primary.member,
    needs: semiSync.requiredReplicaCount,
    has: semiSync.replicaCount,
    confirmers: listDirectReplicas(snapshot, primary)
      .filter(({ status }) => status.kind === "value" && status.value.isSemiSyncReplica === true)
      .map(({ member }) => member),
    shortage: describeWait(semiSync.waitsWithoutReplicas ? semiSync.timeoutMs : 0),
  };
}

/** A pause up to this length is like that of an election. The default timeout is 10 seconds. */
const maxHarmlessPauseMs = 30_000;

function describeWait(timeoutMs: number): WriteQuorum["shortage"] {
  if (timeoutMs >= endlessTimeoutMs) return { level: "critical", outcome: createMessage("mysql/gone.commits-wait") };
  return {
    level: timeoutMs > maxHarmlessPauseMs ? "watch" : "ok",
    outcome: createMessage("mysql/gone.falls-back", { timeoutMs }),
    fixedAs: "mysql/gone.commits-wait",
  };
}
