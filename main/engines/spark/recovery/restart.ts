import { type Message, createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import type { Condition, PlanLookup, Step, RecoveryAction } from "../../api/recovery";
import { checkMastersRead, listActiveMasters } from "../../shared/daemons/masters";
import { buildWrongRoleStop } from "../../shared/start/next-start/wrong-role";
import { defineMemberAction } from "../../shared/plans/member-action";
import { type RestartDetails, createRestartAction } from "../../shared/plans/restart-action";
import {
  createRollingRestartAction,
  planRollingRestartPerMember,
  allMembersTarget,
} from "../../shared/plans/rolling-restart";
import { buildRolesUnchangedConditions, listMemberStopStartBlockers } from "../../shared/process/member-process";
import { listSuccessors, mayMissSuccessor } from "../../shared/safety/takeover";
import { formatLabels } from "../model/application-state";
import { getValue } from "../reading/probes";
import { readRecoveryStore } from "../reading/configuration";
import { describeApplicationLoss, getMasterGroup } from "./safety";
import { buildProcessMatcher } from "../settings";
import {
  type SparkMember,
  type SparkSnapshot,
  findRegistration,
  isDown,
  listDriversOn,
  listUnknownMasters,
  listUnmonitoredMasters,
} from "../snapshot";
import { checks, conditions, daemonSteps, takeoverMs } from "./conditions";

/** A master's options may come from a place that Evenkeel does not read, so its role is also checked after the start. */
export function buildStartStep(daemon: SparkMember, postconditions: readonly Condition[]): Step {
  const start = daemonSteps.start(daemon, postconditions);
  if (daemon.kind !== "master") return start;
  return {
    ...start,
    wrongRole: {
      when: [conditions.severalActive()],
      stop: buildWrongRoleStop(daemon, conditions.stopped(daemon.member), buildProcessMatcher(daemon.memberConfig)),
    },
  };
}

function listRestartBlockers(snapshot: SparkSnapshot, daemon: SparkMember): readonly (Message | null)[] {
  const { member, kind, readings } = daemon;
  const { leader, masters } = snapshot;
  if (isDown(daemon) || kind === "history") return [];
  if (kind === "worker")
    return [
      leader !== null && listUnknownMasters(snapshot, daemon).includes(leader)
        ? createMessage("spark/would-not-register", { member, leader: leader.member })
        : checks.serves(snapshot),
    ];
  if (daemon.memberState.kind !== "active") return [];
  const group = getMasterGroup(snapshot);
  return [
    checkMastersRead("spark", masters),
    ...masters
      .filter((one) => masters.length > 1 && !isDown(one) && one.configuration === null)
      .map((one) => createMessage("spark/store-unread", { member: one.member })),
    daemon === leader && (listSuccessors(group).length > 0 || mayMissSuccessor(group))
      ? createMessage("spark/use-failover", { member })
      : null,
    getValue(readings.store)?.kind === "outage" ? createMessage("spark/not-in-election", { member }) : null,
  ];
}

function listRegistrations({ workers }: SparkSnapshot): readonly Condition[] {
  return (workers ?? [])
    .filter(({ isServing, daemon }) => isServing && daemon?.answer.kind === "value")
    .map(({ member }) => conditions.registered(member));
}

function describeMasterRestart(
  snapshot: SparkSnapshot,
  master: SparkMember,
  lookUp: PlanLookup | undefined,
): RestartDetails {
  const { member, configuration, readings, memberState } = master;
  const store = configuration && readRecoveryStore(configuration.next);
  const loss = describeApplicationLoss(master, store, lookUp);
  const canElect =
    getValue(readings.store)?.kind !== "outage" &&
    checkMastersRead("spark", snapshot.masters, listUnmonitoredMasters(snapshot)) === null;
  return {
    ...mergePartialRecoveryPlans(
      loss,
      memberState.kind === "active"
        ? {
            warnings: [createWarning("spark/warning.no-scheduling", ["clients-refused during-run"])],
            goal: listRegistrations(snapshot),
          }
        : {},
      isDown(master) && store?.mode === "NONE"
        ? { warnings: [createWarning("spark/warning.not-stored", ["work-ended now"], { member })] }
        : {},
    ),
    safeToStop: [...buildRolesUnchangedConditions("spark", [master]), ...(loss.assumptions ?? [])],
    recovered: [conditions.runs(member), ...(canElect ? [conditions.serves()] : [])],
  };
}

function describeWorkerRestart(snapshot: SparkSnapshot, worker: SparkMember): RestartDetails {
  const { member, memberState } = worker;
  const recovered = [snapshot.leader === null ? conditions.runs(member) : conditions.registered(member)];
  if (memberState.kind === "stopped") return { safeToStop: [], recovered };
  const drivers = listDriversOn(snapshot, member);
  const mayServeAnother =
    findRegistration(snapshot, member) === undefined && checkMastersRead("spark", snapshot.masters) !== null;
  const mayHaveDriver = drivers.length > 0 || snapshot.workers === null || mayServeAnother;
  return {
    ...mergePartialRecoveryPlans(
      { warnings: [createWarning("spark/warning.executors-end", ["work-ended now"])] },
      stateEffect(
        "possible-loss",
        mayHaveDriver
          ? createMessage("spark/warning.drivers-end", {
              member,
              drivers: formatLabels(drivers) || "spark/role.refusing",
            })
          : null,
      ),
    ),
    safeToStop: [mayHaveDriver ? conditions.serves() : conditions.noDriver(member)],
    recovered,
  };
}

export const restartDaemon = createRestartAction<SparkSnapshot, SparkMember>({
  engine: "spark",
  action: "spark/restart-daemon",
  answers: ["spark/DaemonStopped", "spark/DaemonHung", "spark/MasterStuckInRecovery", "spark/WorkerNotRegistered"],
  automatic: { kind: "start", answers: ["spark/DaemonStopped"] },
  verifyWithinMs: takeoverMs,
  steps: { ...daemonSteps, start: buildStartStep },
  listMembers: ({ daemons }) => daemons,
  // A JVM that has run out of heap keeps using CPU, and so never counts as hung.
  isKnownOutOfService: (snapshot, { kind, member, memberState }) =>
    memberState.kind === "silent" &&
    (kind === "history" ||
      (kind === "master" ? snapshot.leader !== null : findRegistration(snapshot, member)?.state === "DEAD")),
  listMemberBlockers: listRestartBlockers,
  describeRestart: (snapshot, daemon, lookUp) => {
    if (daemon.kind === "history") return { safeToStop: [], recovered: [conditions.runs(daemon.member)] };
    return daemon.kind === "master"
      ? describeMasterRestart(snapshot, daemon, lookUp)
      : describeWorkerRestart(snapshot, daemon);
  },
});

/** Spark has no command that hands over the leadership. */
export const failoverMaster = defineMemberAction<SparkSnapshot, SparkMember>({
  action: "spark/failover",
  traits: ["failover", "switchover"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: takeoverMs,
  listMembers: ({ masters }) => (masters.length > 1 ? listActiveMasters(masters) : []),
  describeTarget: (_snapshot, { member }) => ({ replacesByElection: member, replacedLeader: member }),
  listMemberBlockers: (snapshot, master) => [
    ...listMemberStopStartBlockers("spark", master),
    checks.active(snapshot, master),
  ],
  plan: (snapshot, master, _options, lookUp) => {
    const { member } = master;
    const handedOver = conditions.handedOver(member);
    const stop = daemonSteps.stop(master, [conditions.active(member), conditions.hasSuccessor()], [handedOver]);
    return mergePartialRecoveryPlans(describeApplicationLoss(master, master.store, lookUp), {
      steps: [{ ...stop, replacesByElection: member }, buildStartStep(master, [conditions.runs(member)])],
      warnings: [createWarning("spark/warning.no-scheduling", ["clients-refused during-run"])],
      goal: [handedOver, conditions.runs(member), ...listRegistrations(snapshot)],
    });
  },
});

const restartInTurn = createRollingRestartAction<SparkSnapshot>({
  action: "spark/rolling-restart",
  between: {
    holds: conditions.allServe,
    check: checks.allServe,
  },
  turns: (snapshot) => {
    const { daemons, leader, masters } = snapshot;
    return [
      ...planRollingRestartPerMember(
        restartDaemon,
        snapshot,
        daemons.filter((one) => one !== leader),
      ),
      ...planRollingRestartPerMember(
        masters.length > 1 ? failoverMaster : restartDaemon,
        snapshot,
        listActiveMasters(masters),
      ),
    ];
  },
});

export const rollingRestart: RecoveryAction<SparkSnapshot> = {
  ...restartInTurn,
  targets: ({ masters }) => [
    { target: allMembersTarget, blockers: masters.length === 0 ? [createMessage("spark/not-standalone")] : [] },
  ],
};
