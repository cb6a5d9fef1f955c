import { createMessage } from "../../../../contract/i18n/message";
import { createWarning, toWarnings, type Warning } from "../../../../contract/model/warning";
import type { PlannedSteps, RecoveryAction, Step, PlanLookup } from "../../api/recovery";
import type { FencingPlan } from "../../shared/safety/fencing";
import { warnAboutUnreachableReplicas } from "../../shared/safety/unreadable-replicas";
import { defineMemberAction } from "../../shared/plans/member-action";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import { attributeToLeader, planForUnreachableMembers } from "../../shared/safety/leader-replacement";
import {
  isDown,
  isRunning,
  listPrimaries,
  listReplicas,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
} from "../snapshot";
import { assessLoss, assessStoppedReceiver } from "./safety/loss";
import { isDisabledByReplication, joinEventNames } from "../reading/catalog";
import { isNotListening } from "./safety/outage";
import { canFeed, isAheadOf } from "./candidates";
import { areThreadsStopped, conditions, isHostUnreachable, listRoleAssumptions, checks } from "./conditions";
import { buildFinalStopStep, planFailoverFence } from "./fence";
import {
  findLastPrimary,
  findOwnGtids,
  hasSource,
  joinNames,
  listConnectedReplicas,
  listFormerPrimaries,
} from "./history";
import { listFollowers, planPromotion, canRepoint } from "./promotion";
import { buildChangeSourceStatement, buildReplicaStatement, buildSetStatements } from "./sql";
import { buildSqlStep, markIndependent } from "./steps";
import { planEndBackup } from "./end-session";
import { planFollowersByPosition } from "./salvage/followers";
import { planSalvage, stateUnsentLoss } from "./salvage/plan";
import { warnOfFailedCheck } from "../../shared/safety/failed-check";

const relayLogDeadlineMs = 30 * 60_000;

/** Promotes a replica when the primary's host confirms that the server is stopped or hung. */
export const failover: RecoveryAction<MysqlSnapshot> = {
  ...createFailover("mysql/failover", false),
  automatic: { kind: "fail-over", answers: ["mysql/NoPrimary"] },
};

/**
 * Promotes a replica on the operator's word that every unreachable server is off. A primary that runs but does not
 * respond is stopped first. Nothing is written on the host of a primary that is stopped or does not listen, so a full
 * disk is no obstacle.
 */
export const attestedFailover = createFailover("mysql/failover-on-attestation", true);

function createFailover(action: string, isAttested: boolean): RecoveryAction<MysqlSnapshot> {
  return defineMemberAction<MysqlSnapshot, RunningServer>({
    action,
    traits: ["failover", "needs-redirect"],
    baseEffect: isAttested ? "second-leader" : "interruption",
    answers: ["mysql/NoPrimary"],
    verifyWithinMs: 60_000,
    replaces: { isAttested },
    listMembers: (snapshot) => (listPrimaries(snapshot).length > 1 ? [] : listReplicas(snapshot)),
    describeTarget: (_snapshot, { member }) => ({ promotes: member }),
    plan: (snapshot, target, _options, lookUp = () => null) => planFailover(snapshot, target, isAttested, lookUp),
  });
}

function planFailover(
  snapshot: MysqlSnapshot,
  target: RunningServer,
  isAttested: boolean,
  lookUp: PlanLookup,
): PlannedSteps {
  const { member } = target;
  const former = listFormerPrimaries(snapshot);
  const unreachable = snapshot.servers.filter(isHostUnreachable);
  const last = findLastPrimary(snapshot);
  const fences = former
    .filter((server) => !isRunning(server) && !unreachable.includes(server))
    .map((server) => planFence(server, isAttested && unreachable.length === 0));
  const followers = listFollowers(snapshot, target).filter(
    (replica) =>
      canRepoint(replica) &&
      !isAheadOf(snapshot, replica, target) &&
      findOwnGtids(snapshot, replica) === "" &&
      canFeed(target, replica),
  );
  const stoppedReplicas = snapshot.servers.filter(
    (one) => isDown(one) && hasSource(one) === true && !former.includes(one),
  );
  const holders = [...new Set([...former, ...stoppedReplicas, ...listReplicas(snapshot)])].filter(
    (one) => one !== last,
  );
  const failed = last && { snapshot, source: last, lookUp };
  const salvage = failed && planSalvage(failed, target, holders, followers);
  const positioned = failed && planFollowersByPosition(failed, target);
  const moved = followers.filter((replica) => salvage?.stranded.includes(replica) !== true);
  const promotion = planPromotion(snapshot, target, {
    occasion: "failover",
    old: last,
    byGtid: moved,
    byPosition: positioned?.followers ?? [],
    isOldAcknowledging: false,
    preconditions: [
      conditions.relayLogApplied(member),
      ...(moved.length === 0 ? [] : [conditions.holdsAllOf({ member, others: joinNames(moved) })]),
      conditions.noWritablePrimary(),
    ],
    // mysqld_safe tries once to start a fenced server, which does not count as stopped during that second.
    awaited: [
      ...fences.flatMap(({ goal }) => goal),
      unreachable.length === 0
        ? conditions.noOtherPrimary(member)
        : conditions.noOtherPrimaryAttested({ member, attested: joinNames(unreachable) }),
    ],
  });
  const loss = mergePartialRecoveryPlans(
    salvage?.plan ??
      mergePartialRecoveryPlans(
        stateUnsentLoss(joinNames(former)),
        ...holders.map((other) => assessLoss(snapshot, target, other)),
      ),
    warnAboutUnreachableReplicas(
      "mysql",
      member,
      [...stoppedReplicas, ...unreachable.filter((one) => one !== last)].map((one) => one.member),
    ),
    assessStoppedReceiver(snapshot, target, last),
  );
  const plan = mergePartialRecoveryPlans(
    ...fences,
    planEndBackup(target),
    planApplyRelayLog(snapshot, target),
    { steps: positioned?.openLog ?? [] },
    attributeToLeader(last?.member, loss),
    promotion.outcome,
    {
      steps: [...markIndependent("save-login", promotion.saveLogin), ...promotion.promote, ...promotion.saveRole],
      warnings: [
        ...unreachable.flatMap((server) => {
          const members = joinNames(listConnectedReplicas(snapshot, server));
          return members === ""
            ? []
            : [createWarning("mysql/warning.still-connected", [], { members, primary: server.member })];
        }),
        ...warnOfDisabledEvents(target),
        ...(last !== null && target.isInRing
          ? [createWarning("mysql/warning.ends-ring", [], { member, primary: last.member })]
          : []),
      ],
      assumptions: listRoleAssumptions(snapshot.servers),
    },
  );
  return mergePartialRecoveryPlans(
    ...unreachable.map((server) => {
      const { member: primary, node } = server;
      const risk = stateEffect("second-leader", createMessage("mysql/warning.attested", { primary, node }));
      return server === last ? attributeToLeader(primary, risk) : risk;
    }),
    plan,
    planForUnreachableMembers(
      "mysql/fence-primary",
      unreachable.map((server) => ({ ...server, wasLeader: server === last })),
      plan,
    ),
  );
}

function planFence(server: MysqlServer, skipsStopped: boolean): FencingPlan {
  const { member, node, memberState, serviceManager } = server;
  if (memberState.kind === "silent") {
    const plan = planFailoverFence(server, buildFinalStopStep(server, [conditions.noWritablePrimary()]));
    return {
      ...plan,
      warnings: [
        ...toWarnings([], memberState.reason),
        createWarning("mysql/warning.stops-working-primary", ["clients-refused during-run"], { primary: member }),
        ...plan.warnings,
      ],
    };
  }
  const mustStop = isNotListening(server);
  if (!mustStop && (memberState.kind !== "stopped" || !skipsStopped)) return planFailoverFence(server);
  return {
    steps: mustStop ? [buildFinalStopStep(server, [conditions.noWritablePrimary()])] : [],
    ...stateEffect(
      "second-leader",
      mustStop ? createMessage("mysql/warning.stops-starting-primary", { primary: member }) : null,
      createMessage("mysql/warning.left-alone", { primary: member, node }),
    ),
    goal: [serviceManager.kind === "value" ? conditions.keptDown(member) : conditions.stopped(member)],
    watchMs: 0,
  };
}

/**
 * Plans how the target applies its relay log, which the promotion discards. Both servers count a transaction as received
 * only when all of it has arrived, so the wait does not include one that the primary's death cut off.
 */
function planApplyRelayLog(snapshot: MysqlSnapshot, target: RunningServer): Pick<PlannedSteps, "steps" | "blockers"> {
  const { member, memberState, channelOptions } = target;
  const { state } = memberState;
  const [channel] = state.channels;
  if (channel === undefined) return { steps: [] };
  // The applier of a standby master would wait for its failed peer to acknowledge each commit. The promotion sets this again.
  const release =
    target.isInRing && state.semiSyncSource?.isEnabled === true
      ? buildSetStatements({ [`${state.semiSyncSource.prefix}_enabled`]: "OFF" })
      : [];
  const buildStep = (statements: readonly string[], preconditions: Step["preconditions"]): Step => ({
    ...buildSqlStep(target, createMessage("mysql/step.apply-relay-log", { member }), [...release, ...statements], {
      preconditions: [conditions.noWritablePrimary(), ...preconditions],
      postconditions: [conditions.relayLogApplied(member)],
      undo: { kind: "needless", reason: createMessage("mysql/no-undo.relay-log-applied") },
    }),
    changes: channel.applier !== "running" || release.length > 0,
    deadlineMs: relayLogDeadlineMs,
  });
  if (channel.applier === "running") return { steps: [buildStep(["DO 0"], [])] };
  if (checks.relayLogApplied(snapshot, target) === null) return { steps: [] };
  const start = buildReplicaStatement(state, "START", channel.name, "SQL_THREAD");
  if (state.flavor === "mysql" || channel.positioning === "file") return { steps: [buildStep([start], [])] };
  if (!areThreadsStopped(channel)) return { steps: [buildStep([start], [conditions.threadRuns(member)])] };
  // With GTIDs, MariaDB deletes the relay log when the first of its threads starts. With a position in the relay log it
  // does not, and it still records the GTIDs. Parallel appliers stop at a different position in each domain.
  if (channelOptions.kind !== "value") return { steps: [], blockers: [channelOptions.reason] };
  const position = channelOptions.value[0]?.relayPosition;
  if (position === undefined || channel.retrieved.includes(","))
    return { steps: [], blockers: [createMessage("mysql/relay-log-has-several-domains", { member })] };
  const options = { USE_GTID: "no", RELAY_LOG_FILE: position.file, RELAY_LOG_POS: position.offsetBytes };
  return { steps: [buildStep([buildChangeSourceStatement(state, channel.name, options), start], [])] };
}

/** A replica cannot tell which of the replicated events were enabled on the primary. */
function warnOfDisabledEvents({ member, events }: RunningServer): readonly Warning[] {
  if (events.kind !== "value") return warnOfFailedCheck("safety/check.events", member, events);
  const names = joinEventNames(events.value.filter(isDisabledByReplication));
  return names === "" ? [] : [createWarning("mysql/warning.events-disabled", [], { member, events: names })];
}
