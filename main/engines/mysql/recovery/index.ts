import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";
import { startCheckActions } from "./safety/start-check";
import type { MysqlSnapshot } from "../snapshot";
import { attestedFailover, failover } from "./failover";
import { fencePrimary } from "./fence-primary";
import { listPrivilegeBlockers } from "./own-privileges";
import { rebuildFromPrimary } from "./rejoining/rebuild";
import { continueWithoutLost, fenceLostMember } from "./clustered/outage";
import { restartMember, rollingRestartOfMembers, startMember } from "./clustered/restart";
import { changePrimary } from "./clustered/switchover";
import { startCluster } from "./start-cluster";
import { rejoinAsReplica } from "./rejoining/rejoin";
import { makeReadOnly, pointAtPrimary, startReplication } from "./rejoining/replica-repairs";
import { restartServer, rollingRestart } from "./restart";
import { saveLostCommits } from "./save-writes";
import { startPrimary, startReplica } from "./start";
import { switchover } from "./switchover";
import { purgeBinaryLogs } from "../model/binary-logs/purge";
import { endSession } from "./end-session";
import { extendToWritablePair } from "./pair-switchover";
import { cancelStatements } from "../activity/cancel-statements";

/** Group Replication and Galera choose their own writers, so a recovery is blocked for them unless they have their own form of it. */
function adaptToClustering(recovery: RecoveryAction<MysqlSnapshot>): RecoveryAction<MysqlSnapshot> {
  const own = [changePrimary, restartMember, rollingRestartOfMembers].find(({ action }) => action === recovery.action);
  const choose = ({ clustering }: MysqlSnapshot): RecoveryAction<MysqlSnapshot> | undefined =>
    clustering === null ? recovery : own;
  return {
    ...recovery,
    blockers: (snapshot, options) =>
      choose(snapshot)?.blockers(snapshot, options) ?? [
        createMessage(`mysql/no-recovery.${snapshot.clustering ?? "group"}`),
      ],
    listSyncConditions: (snapshot) => choose(snapshot)?.listSyncConditions?.(snapshot) ?? [],
    targets: (snapshot) => choose(snapshot)?.targets(snapshot) ?? [],
    plan: (snapshot, ...rest) => (choose(snapshot) ?? recovery).plan(snapshot, ...rest),
  };
}

function requirePrivileges(recovery: RecoveryAction<MysqlSnapshot>): RecoveryAction<MysqlSnapshot> {
  return {
    ...recovery,
    plan: (snapshot, ...rest) => {
      const plan = recovery.plan(snapshot, ...rest);
      return mergePartialRecoveryPlans({ blockers: listPrivilegeBlockers(snapshot, plan.steps) }, plan);
    },
  };
}

/** Starting the primary again comes before the failovers, because it loses no data. */
const replicationRecoveries = [
  extendToWritablePair(switchover),
  startPrimary,
  startReplica,
  failover,
  attestedFailover,
  fencePrimary,
  rejoinAsReplica,
  pointAtPrimary,
  startReplication,
  makeReadOnly,
  rebuildFromPrimary,
  restartServer,
  rollingRestart,
  saveLostCommits,
  ...startCheckActions,
].map(adaptToClustering);

export const mysqlRecoveries = [
  startCluster,
  ...replicationRecoveries,
  startMember,
  continueWithoutLost,
  fenceLostMember,
]
  .map(requirePrivileges)
  .concat(endSession, cancelStatements, purgeBinaryLogs);
