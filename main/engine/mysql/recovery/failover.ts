import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../api/recovery";
import type { FencingPlan } from "../../shared/safety/fencing";
import { doesErrorProvePortOpen, emptyRecoveryPlan } from "../../shared/process/member-process";
import { warnAboutUnreachableReplicas } from "../../shared/safety/unreadable-replicas";
import { hasReachedGtids } from "../gtid";
import {
  findServer,
  getReceivedGtids,
  isDown,
  isRunning,
  listPrimaries,
  listReplicas,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
} from "../snapshot";
import {
  canFeed,
  countLead,
  describeOwnTransactions,
  isDelayed,
  isFit,
  listGtidBlockers,
  listPromotionBlockers,
  rankCandidates,
} from "./candidates";
import {
  areThreadsStopped,
  conditions,
  findSource,
  isHostUnreachable,
  mayBePrimary,
  listRoleAssumptions,
} from "./conditions";
import { buildFinalStopStep, planFailoverFence } from "./fence";
import {
  countExtraTransactions,
  findKnownGtids,
  findLastPrimary,
  findOwnGtids,
  findSeenGtids,
  getHeldGtids,
  hasSource,
  isKeptDown,
  joinNames,
  listConnectedReplicas,
  listFormerPrimaries,
} from "./history";
import { listFollowers, planPromotion } from "./promotion";
import { buildChangeSourceStatement, buildReplicaStatement } from "./sql";
import { buildSqlStep } from "./steps";

type Assessed = Pick<PlannedSteps, "warnings" | "risk">;

const relayLogDeadlineMs = 30 * 60_000;
/**
 * A busy primary nearly always dies with one group of commits in its binary log that it had not yet sent, nor confirmed
 * to its clients. A connected replica that lacks no more than this does not count as behind.
 */
const maxInFlightCount = 16;

/** Promotes a replica when the primary's host confirms that the server is stopped or hung. */
export const failover: RecoveryAction<MysqlSnapshot> = {
  ...createFailover("mysql/failover", "R2"),
  automatic: { kind: "fail-over", answers: ["mysql/NoPrimary"] },
  blockers: (snapshot) => {
    const blockers = listCommonBlockers(snapshot);
    if (blockers.length > 0) return blockers;
    const former = listFormerPrimaries(snapshot);
    const last = findLastPrimary(snapshot);
    const unproven = (last === null ? former : [last]).find((server) => !isDown(server) && mayBePrimary(server));
    if (unproven !== undefined) {
      const { member, memberState } = unproven;
      return [
        createMessage("mysql/not-proven-down", { member }),
        ...("reason" in memberState ? [memberState.reason] : []),
      ];
    }
    const unknown = snapshot.servers.filter(
      (server) => mayBePrimary(server) && !(former.includes(server) && isDown(server)),
    );
    return unknown.length === 0 ? [] : [createMessage("mysql/may-be-primary", { members: joinNames(unknown) })];
  },
};

/**
 * Promotes a replica on the operator's word that every unreachable server is off. A primary that runs but does not
 * respond is stopped first. Nothing is written on the host of a primary that is stopped or does not listen, so a full
 * disk is no obstacle.
 */
export const attestedFailover: RecoveryAction<MysqlSnapshot> = {
  ...createFailover("mysql/failover-on-attestation", "R3"),
  blockers: (snapshot) => {
    const blockers = listCommonBlockers(snapshot);
    if (blockers.length > 0) return blockers;
    const former = listFormerPrimaries(snapshot);
    const canBeEnded = (server: MysqlServer): boolean =>
      former.includes(server) &&
      (server.memberState.kind === "hung" || server.memberState.kind === "silent" || isNotListening(server));
    const members = joinNames(
      snapshot.servers.filter((one) => mayBePrimary(one) && !isHostUnreachable(one) && !canBeEnded(one)),
    );
    if (members !== "")
      return [createMessage("mysql/may-be-primary", { members }), createMessage("mysql/stop-it-first", { members })];
    const feeding = former.find((server) => isHostUnreachable(server) && server.receivers.length > 0);
    return feeding === undefined
      ? []
      : [createMessage("mysql/still-receives", { members: feeding.receivers.join(", "), primary: feeding.member })];
  },
};

/** Returns true for a process that has not opened its port, as during crash recovery or while it waits for disk space. */
function isNotListening(server: MysqlServer): boolean {
  const { memberState } = server;
  return memberState.kind === "refusing" && !doesErrorProvePortOpen(memberState.reason) && !isKeptDown(server);
}

/** Returns a blocker if a replica is connected to a server that is not in the inventory, which may be the primary. */
export function findUnmonitoredSource(snapshot: MysqlSnapshot): Message | null {
  for (const replica of listReplicas(snapshot)) {
    const [channel] = replica.memberState.state.channels;
    if (channel?.receiver === "running" && findSource(snapshot, replica) === null)
      return createMessage("mysql/follows-unknown-server", {
        member: replica.member,
        address: `${channel.sourceHost}:${channel.sourcePort}`,
      });
  }
  return null;
}

function listCommonBlockers(snapshot: MysqlSnapshot): readonly Message[] {
  const [primary] = listPrimaries(snapshot);
  if (primary !== undefined) return [createMessage("mysql/is-the-primary-now", { primary: primary.member })];
  const former = listFormerPrimaries(snapshot);
  if (former.length === 0) return [createMessage("mysql/last-primary-unknown")];
  const unmonitored = findUnmonitoredSource(snapshot);
  const last = findLastPrimary(snapshot);
  const running = (last === null ? former : [last]).find(isRunning);
  // A replica that is connected to a stopped server may show that Evenkeel is looking at the wrong process. If it receives
  // nothing, it may instead have missed the end of the connection, which only its timeout can tell.
  const connected = former
    .filter(({ memberState }) => memberState.kind === "stopped")
    .flatMap((server) => {
      const members = joinNames(listConnectedReplicas(snapshot, server));
      const code = server.receivers.length > 0 ? "mysql/still-receives" : "mysql/still-connected";
      return members === "" ? [] : [createMessage(code, { members, primary: server.member })];
    });
  return [
    ...listGtidBlockers(snapshot),
    ...(unmonitored === null ? [] : [unmonitored]),
    ...(running === undefined ? [] : [createMessage("mysql/primary-only-read-only", { member: running.member })]),
    ...connected,
  ];
}

function createFailover(action: string, risk: "R2" | "R3"): Omit<RecoveryAction<MysqlSnapshot>, "blockers"> {
  return {
    action,
    baseEffect: risk === "R3" ? "second-leader" : "interruption",
    answers: ["mysql/NoPrimary"],
    verifyWithinMs: 60_000,
    targets: (snapshot) =>
      rankCandidates(snapshot).map((replica) => ({
        target: replica.member,
        blockers: listTargetBlockers(snapshot, replica),
      })),
    plan: (snapshot, targetName) => {
      const target = findServer(snapshot, targetName);
      return target === null || !isRunning(target) ? emptyRecoveryPlan : planFailover(snapshot, target, risk === "R3");
    },
  };
}

function listTargetBlockers(snapshot: MysqlSnapshot, target: RunningServer): readonly Message[] {
  const better = listReplicas(snapshot).find(
    (other) =>
      countLead(snapshot, other, target) > 0 && countLead(snapshot, target, other) === 0 && isFit(snapshot, other),
  );
  const behind = (other: RunningServer): Message =>
    createMessage("mysql/is-behind", {
      member: target.member,
      other: other.member,
      count: countLead(snapshot, other, target),
    });
  return [...listPromotionBlockers(snapshot, target), ...(better === undefined ? [] : [behind(better)])];
}

function planFailover(snapshot: MysqlSnapshot, target: RunningServer, isAttested: boolean): PlannedSteps {
  const { member } = target;
  const former = listFormerPrimaries(snapshot);
  const unreachable = snapshot.servers.filter(isHostUnreachable);
  const last = findLastPrimary(snapshot);
  const fences = former
    .filter((server) => !isRunning(server) && !unreachable.includes(server))
    .map((server) => planFence(server, isAttested && unreachable.length === 0));
  const moved = listFollowers(snapshot, target).filter(
    (replica) =>
      countLead(snapshot, replica, target) === 0 && findOwnGtids(snapshot, replica) === "" && canFeed(target, replica),
  );
  const promotion = planPromotion(snapshot, target, {
    old: last,
    moved,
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
  const relayLog = planApplyRelayLog(target);
  const errant = describeOwnTransactions(snapshot, target);
  const stoppedReplicas = snapshot.servers.filter(
    (one) => isDown(one) && hasSource(one) === true && !former.includes(one),
  );
  const risks: readonly Assessed[] = [
    ...[...new Set([...former, ...stoppedReplicas, ...listReplicas(snapshot)])].map((other) =>
      assessLoss(snapshot, target, other),
    ),
    warnAboutUnreachableReplicas(
      "mysql",
      member,
      [...stoppedReplicas, ...unreachable.filter((one) => one !== last)].map((one) => one.member),
    ),
    errant === null ? { warnings: [] } : { warnings: [errant], risk: "R3" },
    ...fences,
    promotion,
  ];
  const isRisky = risks.some(({ risk }) => risk === "R3");
  const [lostHost, ...otherLostHosts] = unreachable;
  return {
    steps: [
      ...fences.flatMap(({ steps }) => steps),
      ...relayLog.steps,
      ...promotion.saveLogin,
      ...promotion.promote,
      ...promotion.saveRole,
    ],
    warnings: [
      ...unreachable.map(({ member: primary, node }) => createMessage("mysql/warning.attested", { primary, node })),
      createMessage("mysql/warning.unsent-lost", { primary: last?.member ?? joinNames(former) }),
      ...risks.flatMap(({ warnings }) => warnings),
      ...unreachable.flatMap((server) => {
        const members = joinNames(listConnectedReplicas(snapshot, server));
        return members === ""
          ? []
          : [createMessage("mysql/warning.still-connected", { members, primary: server.member })];
      }),
      ...warnOfDisabledEvents(target),
    ],
    deferredFences: unreachable.map((server) => ({
      action: "mysql/fence-primary",
      member: server.member,
      node: server.node,
    })),
    assumptions: listRoleAssumptions(snapshot.servers),
    goal: [...promotion.goal, ...fences.flatMap(({ goal }) => goal)],
    blockers: relayLog.blockers ?? [],
    watchMs: Math.max(0, ...fences.map(({ watchMs }) => watchMs)),
    ...(isRisky && { risk: "R3" }),
    ...(!isRisky && lostHost !== undefined && otherLostHosts.length === 0 && { attestedNode: lostHost.node }),
  };
}

function planFence(server: MysqlServer, skipsStopped: boolean): FencingPlan {
  const { member, node, memberState, serviceManager } = server;
  if (memberState.kind === "silent") {
    const plan = planFailoverFence(server, buildFinalStopStep(server, [conditions.noWritablePrimary()]));
    return {
      ...plan,
      warnings: [
        memberState.reason,
        createMessage("mysql/warning.stops-working-primary", { primary: member }),
        ...plan.warnings,
      ],
    };
  }
  const mustStop = isNotListening(server);
  if (!mustStop && (memberState.kind !== "stopped" || !skipsStopped)) return planFailoverFence(server);
  return {
    steps: mustStop ? [buildFinalStopStep(server, [conditions.noWritablePrimary()])] : [],
    warnings: [
      ...(mustStop ? [createMessage("mysql/warning.stops-starting-primary", { primary: member })] : []),
      createMessage("mysql/warning.left-alone", { primary: member, node }),
    ],
    goal: [serviceManager.kind === "value" ? conditions.keptDown(member) : conditions.stopped(member)],
    watchMs: 0,
  };
}

/** Warns of the transactions that another server is known to hold and the new primary will not. */
function assessLoss(snapshot: MysqlSnapshot, target: RunningServer, other: MysqlServer): Assessed {
  const held = getHeldGtids(target);
  const count =
    isRunning(other) && other.memberState.kind === "replica"
      ? countLead(snapshot, other, target)
      : countExtraTransactions(findKnownGtids(other) ?? "", held);
  if (count === 0) return { warnings: [] };
  // MariaDB can change the delay only with both threads stopped, which discards the relay log.
  const canEndDelay = isRunning(other) && isDelayed(other) && other.memberState.state.flavor === "mysql";
  const warnings = [
    createMessage("mysql/warning.lacks", { member: target.member, other: other.member, count }),
    ...(canEndDelay ? [createMessage("mysql/warning.delayed-has-more", { member: other.member })] : []),
  ];
  const wasConnected =
    findSource(snapshot, target) === other &&
    target.memberState.state.channels.every(
      ({ receiver, receiverError }) => receiver !== "stopped" || receiverError !== null,
    );
  const wasSeenCommitted = countExtraTransactions(findSeenGtids(other) ?? "", held) > 0;
  return wasConnected && count <= maxInFlightCount && !wasSeenCommitted ? { warnings } : { warnings, risk: "R3" };
}

/**
 * Plans how the target applies its relay log, which the promotion discards. Both servers count a transaction as received
 * only when all of it has arrived, so the wait does not include one that the primary's death cut off.
 */
function planApplyRelayLog(target: RunningServer): Pick<PlannedSteps, "steps" | "blockers"> {
  const { member, memberState, channelOptions } = target;
  const { state } = memberState;
  const [channel] = state.channels;
  if (channel === undefined) return { steps: [] };
  const buildStep = (statements: readonly string[], preconditions: Step["preconditions"]): Step => ({
    ...buildSqlStep(target, createMessage("mysql/step.apply-relay-log", { member }), statements, {
      preconditions: [conditions.noWritablePrimary(), ...preconditions],
      postconditions: [conditions.relayLogApplied(member)],
      undo: { kind: "needless", reason: createMessage("mysql/no-undo.relay-log-applied") },
    }),
    changes: channel.applier !== "running",
    deadlineMs: relayLogDeadlineMs,
  });
  if (channel.applier === "running") return { steps: [buildStep(["DO 0"], [])] };
  if (hasReachedGtids(state.gtids.executed, getReceivedGtids(state))) return { steps: [] };
  const start = buildReplicaStatement(state, "START", channel.name, "SQL_THREAD");
  if (state.flavor === "mysql") return { steps: [buildStep([start], [])] };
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
function warnOfDisabledEvents({ member, events }: RunningServer): readonly Message[] {
  const disabled = events.kind === "value" ? events.value.filter(({ status }) => status.endsWith("SIDE_DISABLED")) : [];
  const names = disabled.map(({ schema, name }) => `${schema}.${name}`).join(", ");
  return names === "" ? [] : [createMessage("mysql/warning.events-disabled", { member, events: names })];
}
