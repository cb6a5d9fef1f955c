import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import type { RecoveryAction } from "../../api/recovery";
import { checkMastersRead, listActiveMasters } from "../../shared/daemons/masters";
import { defineMemberAction } from "../../shared/plans/member-action";
import { createRestartAction, type RestartDetails } from "../../shared/plans/restart-action";
import { createRollingRestartAction, planRollingRestartPerMember } from "../../shared/plans/rolling-restart";
import { buildRolesUnchangedConditions, listMemberStopStartBlockers } from "../../shared/process/member-process";
import { listSuccessors, mayMissSuccessor } from "../../shared/safety/takeover";
import { getMasterGroup } from "./safety";
import { findServer, isDown, type Daemon, type HbaseSnapshot, type RegionServer } from "../snapshot";
import { checkMasterRead, checks, conditions, daemonSteps, takeoverMs } from "./conditions";
import { planDrain, planRefill } from "./drain";
import { planBalancerPause } from "./master-steps";

function listRestartBlockers(snapshot: HbaseSnapshot, daemon: Daemon): readonly (Message | null)[] {
  const { member, kind, memberState, memberConfig } = daemon;
  if (isDown(daemon) || memberState.kind === "starting" || memberState.kind === "standby") return [];
  if (kind === "regionserver")
    return [memberConfig.settings.kerberos ? checks.serves(snapshot) : checkMasterRead(snapshot)];
  const group = getMasterGroup(snapshot);
  const mayFailOver = daemon === snapshot.leader && (listSuccessors(group).length > 0 || mayMissSuccessor(group));
  return [
    checkMastersRead("hbase", snapshot.masters),
    mayFailOver ? createMessage("hbase/use-failover", { member }) : null,
    checks.noRecovery(snapshot),
  ];
}

function describeMasterRestart({ leader, servers }: HbaseSnapshot, master: Daemon): RestartDetails {
  // A Master does not finish its start without a RegionServer.
  const canServe =
    leader !== null || servers.some(({ memberState: { kind } }) => kind === "running" || kind === "starting");
  const isActive = master === leader;
  return {
    warnings: isActive ? [createWarning("hbase/warning.no-master", ["some-clients-refused during-run"])] : [],
    safeToStop: [...buildRolesUnchangedConditions("hbase", [master]), ...(isActive ? [conditions.noRecovery()] : [])],
    recovered: [conditions.runs(master.member), ...(canServe ? [conditions.serves()] : [])],
  };
}

/** Returns the Master that can move the server's regions, if it has any and another server can take them. */
function findMover(snapshot: HbaseSnapshot, server: RegionServer): Daemon | null {
  return server.isServing && checkMasterRead(snapshot) === null && checks.othersServe(snapshot, server) === null
    ? snapshot.leader
    : null;
}

function describeServerRestart(snapshot: HbaseSnapshot, server: RegionServer, pausesBalancer: boolean): RestartDetails {
  const { member, liveName } = server;
  const recovered = [snapshot.leader === null ? conditions.runs(member) : conditions.registered(member)];
  if (!server.isServing || liveName === null) return { safeToStop: [], recovered };
  const master = findMover(snapshot, server);
  if (master === null)
    return {
      ...stateEffect(
        "interruption",
        createMessage("hbase/warning.not-drained", { member, kerberos: String(server.memberConfig.settings.kerberos) }),
      ),
      safeToStop: [conditions.serves()],
      recovered: [...recovered, conditions.settled()],
    };
  const { before, after } = planBalancerPause(master, pausesBalancer && snapshot.status?.isBalancerOn === true);
  return {
    ...mergePartialRecoveryPlans(stateEffect("interruption", createMessage("hbase/warning.moves")), {
      warnings: server.isDraining ? [createWarning("hbase/warning.mark-ends", [], { member })] : [],
    }),
    assumptions: [conditions.settled()],
    beforeStop: [...before, ...planDrain(master, server, liveName)],
    safeToStop: [conditions.empty(member)],
    recovered,
    afterStart: [...planRefill(master, server, liveName), ...after],
    goal: [conditions.settled()],
  };
}

function createRestart(pausesBalancer: boolean): RecoveryAction<HbaseSnapshot> {
  return createRestartAction<HbaseSnapshot, Daemon>({
    engine: "hbase",
    action: "hbase/restart-daemon",
    answers: ["hbase/DaemonStopped", "hbase/DaemonHung", "hbase/RegionServerNotRegistered"],
    automatic: { kind: "start", answers: ["hbase/DaemonStopped"] },
    verifyWithinMs: takeoverMs,
    steps: daemonSteps,
    listMembers: ({ daemons }) => daemons,
    // A JVM that has run out of heap keeps using CPU, and so never counts as hung.
    isKnownOutOfService: (snapshot, { kind, member, memberState }) =>
      memberState.kind === "silent" &&
      (kind === "master" ? snapshot.leader !== null : findServer(snapshot, member)?.isListedDead === true),
    listMemberBlockers: (snapshot, daemon) =>
      daemon.memberState.kind === "silent" ? [] : listRestartBlockers(snapshot, daemon),
    describeRestart: (snapshot, daemon) => {
      const server = findServer(snapshot, daemon.member);
      return server === null
        ? describeMasterRestart(snapshot, daemon)
        : describeServerRestart(snapshot, server, pausesBalancer);
    },
  });
}

export const restartDaemon = createRestart(true);

/** HBase has no command that hands over. A Master that stops gives up its znode at once. */
export const failoverMaster = defineMemberAction<HbaseSnapshot, Daemon>({
  action: "hbase/failover",
  traits: ["failover", "switchover"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: takeoverMs,
  listMembers: ({ masters }) => (masters.length > 1 ? listActiveMasters(masters) : []),
  describeTarget: (_snapshot, { member }) => ({ replacesByElection: member, replacedLeader: member }),
  listMemberBlockers: (snapshot, master) => [
    ...listMemberStopStartBlockers("hbase", master),
    checks.active(snapshot, master),
    // A new Master can schedule a second recovery of the same server, and the two then block each other.
    checks.noRecovery(snapshot),
  ],
  plan: (_snapshot, master) => {
    const { member } = master;
    const handedOver = conditions.handedOver(member);
    const safeToStop = [conditions.active(member), conditions.hasSuccessor(), conditions.noRecovery()];
    const back = [conditions.runs(member), conditions.hasSuccessor()];
    return {
      steps: [
        { ...daemonSteps.stop(master, safeToStop, [handedOver]), replacesByElection: member },
        daemonSteps.start(master, back),
      ],
      warnings: [createWarning("hbase/warning.no-master", ["some-clients-refused during-run"])],
      goal: [handedOver, ...back],
    };
  },
});

const restartInTurn = createRestart(false);

const restartAll = createRollingRestartAction<HbaseSnapshot>({
  action: "hbase/rolling-restart",
  between: { holds: conditions.allServe, check: checks.allServe },
  turns: (snapshot) => {
    const { servers, masters, leader } = snapshot;
    return [
      ...planRollingRestartPerMember(restartInTurn, snapshot, [...servers, ...masters.filter((one) => one !== leader)]),
      ...planRollingRestartPerMember(
        masters.length > 1 ? failoverMaster : restartInTurn,
        snapshot,
        listActiveMasters(masters),
      ),
    ];
  },
});

/** The balancer is off from the first RegionServer to the last, and on again before the Master that was told so gives way. */
export const rollingRestart: RecoveryAction<HbaseSnapshot> = {
  ...restartAll,
  plan: (snapshot, target, options, lookUp) => {
    const { steps, ...rest } = restartAll.plan(snapshot, target, options, lookUp);
    const [master = null] = snapshot.servers.flatMap((server) => findMover(snapshot, server) ?? []);
    if (master === null) return { ...rest, steps };
    const { before, after } = planBalancerPause(master, snapshot.status?.isBalancerOn === true);
    const servers = new Set(snapshot.servers.map(({ member }) => member));
    const end = steps.findLastIndex(({ rollingMember = "" }) => servers.has(rollingMember)) + 1;
    return mergePartialRecoveryPlans(rest, {
      steps: [...before, ...steps.slice(0, end), ...after, ...steps.slice(end)],
    });
  },
};
