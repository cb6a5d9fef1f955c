import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup, Step } from "../../../api/recovery";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { createRollingRestartAction, planRollingRestartPerMember } from "../../../shared/plans/rolling-restart";
import { getHungPid, listMemberStopStartBlockers } from "../../../shared/process/member-process";
import { getMembership, hasQuorum, isClusterWriter, listClusteredServers } from "../../model/groups";
import { conditions } from "../conditions";
import { processSteps } from "../steps";
import { isRunning, type MysqlServer, type MysqlSnapshot } from "../../snapshot";
import { clusterChecks, clusterConditions, isSynced } from "./conditions";
import { buildMemberStartStep, planJoin } from "./join";
import { buildReadOnlyStep, findSoleWriter } from "./switchover";

export function isOutsideGroup(server: MysqlServer): boolean {
  return server.clustering === "group" && getMembership(server)?.kind === "outside";
}

/** Starts a stopped member, or has a running one join its group again. It never founds a cluster. */
export const startMember = defineMemberAction<MysqlSnapshot, MysqlServer>({
  action: "mysql/start-member",
  traits: ["start"],
  // The donor of a full state transfer may block its own clients.
  baseEffect: "interruption",
  answers: ["mysql/ServerStopped", "mysql/MemberCutOff", "mysql/WriterOutsideCluster"],
  verifyWithinMs: 120_000,
  listMembers: (snapshot) =>
    listClusteredServers(snapshot).filter((server) => server.memberState.kind === "stopped" || isOutsideGroup(server)),
  listMemberBlockers: (snapshot, server) => [
    clusterChecks.anotherSynced(snapshot, server),
    ...(isRunning(server) ? [] : listMemberStopStartBlockers("mysql", server)),
  ],
  plan: (snapshot, server, _options, lookUp = () => null) =>
    mergePartialRecoveryPlans(planJoin(server, !isRunning(server), lookUp), {
      steps: server.lastState?.isReadOnly === true ? restoreReadOnly(snapshot, server) : [],
    }),
});

export const restartMember = defineMemberAction<MysqlSnapshot, MysqlServer>({
  action: "mysql/restart-server",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 120_000,
  listMembers: (snapshot) =>
    listClusteredServers(snapshot).filter((server) => isRunning(server) || getHungPid(server) !== null),
  listMemberBlockers: listRestartBlockers,
  plan: (snapshot, server, _options, lookUp = () => null) => planRestart(snapshot, server, lookUp),
});

function listRestartBlockers(snapshot: MysqlSnapshot, server: MysqlServer): readonly (Message | null)[] {
  const { member } = server;
  const membership = getMembership(server);
  // Until a group has expelled a silent member, that member still counts in the vote.
  const isUnsettled =
    membership !== null &&
    hasQuorum(server) &&
    (!isSynced(server) || membership.reachableCount < membership.memberCount);
  return [
    ...listMemberStopStartBlockers("mysql", server),
    clusterChecks.anotherSynced(snapshot, server),
    isRunning(server) && membership === null ? createMessage("mysql/not-read", { member }) : null,
    isUnsettled ? createMessage("mysql/membership-changing", { member }) : null,
  ];
}

function planRestart(snapshot: MysqlSnapshot, server: MysqlServer, lookUp: PlanLookup): PartialRecoveryPlan {
  const { member, clustering } = server;
  const pid = getHungPid(server);
  const safe = [
    clusterConditions.anotherSynced(member),
    ...(isSynced(server) ? [clusterConditions.synced(member), conditions.noBackupLock(member)] : []),
  ];
  const stop = pid === null ? processSteps.stop(server, safe) : processSteps.endHung(server, pid);
  // The usual rollback would repeat a bootstrap option of the saved command line.
  const undo = stop.undo.kind === "by" ? { ...stop.undo, effect: buildMemberStartStep(server, []).effect } : stop.undo;
  return mergePartialRecoveryPlans({ steps: [{ ...stop, undo }], assumptions: safe }, planJoin(server, true, lookUp), {
    steps: restoreReadOnly(snapshot, server),
    warnings:
      findSoleWriter(snapshot) === server
        ? [
            createWarning(`mysql/warning.writer-restarts.${clustering ?? "group"}`, ["clients-refused during-run"], {
              member,
            }),
          ]
        : [],
  });
}

/** Where Galera is run with one writer, `read_only` is often set only at run time. */
function restoreReadOnly(snapshot: MysqlSnapshot, server: MysqlServer): readonly Step[] {
  const isUsed =
    server.clustering === "galera" &&
    listClusteredServers(snapshot).some(({ lastState }) => lastState?.isReadOnly === true);
  return isUsed && server.lastState !== null ? [buildReadOnlyStep(server, server.lastState.isReadOnly)] : [];
}

export const rollingRestartOfMembers = createRollingRestartAction<MysqlSnapshot>({
  action: "mysql/rolling-restart",
  turns: (snapshot) =>
    planRollingRestartPerMember(
      restartMember,
      snapshot,
      listClusteredServers(snapshot).toSorted(
        (one, other) => Number(isClusterWriter(one)) - Number(isClusterWriter(other)),
      ),
    ),
  between: { holds: () => clusterConditions.allSynced(), check: (snapshot) => clusterChecks.allSynced(snapshot) },
});
