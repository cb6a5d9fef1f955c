import { createMessage, type MessageCode } from "../../../../../contract/i18n/message";
import type { Condition, RecoveryStepCommand, Step } from "../../../api/recovery";
import { createStopStartStepBuilders } from "../../../shared/process/member-process";
import { buildRestRequest } from "../settings";
import { getTimeline, type RespondingMember, type PatroniMember } from "../snapshot";
import { conditions } from "./conditions";
import { buildReplicationTestStep, walPositionPlaceholder } from "./replication-test";
import { listServerStartChecks } from "./safety/start";

/**
 * The timeout for a switchover or failover request. Patroni 3.0 waits for the result for up to 20 seconds, or twice
 * loop_wait, before it responds.
 */
const leaderChangeTimeoutMs = 90_000;
/**
 * The timeout for a configuration change to take effect. This can take two Patroni HA loops of up to 30 seconds each:
 * one to apply the setting and one to choose a synchronous replica.
 */
const configChangeTimeoutMs = 90_000;
const restartTimeoutMs = 120_000;
const reinitializeTimeoutMs = 600_000;

/**
 * Steps that start, stop and kill the Patroni process. A clean stop also stops PostgreSQL, unless Patroni is paused. If
 * a hung Patroni is killed, PostgreSQL keeps running until Patroni is back.
 */
export const patroniStartStopStepBuilders = createStopStartStepBuilders(
  "patroni",
  { ...conditions, runs: conditions.answers },
  { stopMs: 100_000, startMs: 90_000 },
);

export function buildIrreversibleStepNotice(code: MessageCode, member: string): Step["undo"] {
  return { kind: "none", reason: createMessage(code, { member }) };
}

/** Builds a test of replication to `candidate`, and the switchover, which waits until that test has passed. */
export function buildSwitchoverSteps(leader: RespondingMember, candidate: PatroniMember): readonly Step[] {
  const switchover = buildSwitchoverStep(leader, candidate);
  return [
    { ...buildReplicationTestStep(leader, candidate), preconditions: switchover.preconditions },
    {
      ...switchover,
      awaited: [conditions.hasReceived({ member: candidate.member, position: walPositionPlaceholder })],
    },
  ];
}

/**
 * Builds the step that asks the leader's Patroni to switch over to `candidate`. The request names the expected leader,
 * so Patroni rejects it if the leader has changed.
 */
function buildSwitchoverStep(leader: RespondingMember, candidate: PatroniMember): Step {
  const timeline = getTimeline(leader) ?? 0;
  const buildRequest = (apiMember: PatroniMember, from: PatroniMember, to: PatroniMember): RecoveryStepCommand =>
    buildRestRequest(apiMember.memberConfig, "POST", "/switchover", { leader: from.name, candidate: to.name });
  return {
    title: createMessage("patroni/step.switchOver", { from: leader.member, to: candidate.member }),
    node: leader.node,
    // Patroni restarts the old leader's server to demote it.
    effect: { ...buildRequest(leader, leader, candidate), prerequisites: listServerStartChecks(leader) },
    promotes: candidate.member,
    changes: true,
    deadlineMs: leaderChangeTimeoutMs,
    preconditions: [
      conditions.leads(leader.member),
      conditions.candidate(candidate.member),
      conditions.streamsFromLeader(candidate.member),
    ],
    postconditions: [conditions.leads(candidate.member), conditions.timelineAfter({ timeline })],
    undo: {
      kind: "by",
      title: createMessage("patroni/step.switchOver", { from: candidate.member, to: leader.member }),
      node: candidate.node,
      effect: buildRequest(candidate, candidate, leader),
      deadlineMs: leaderChangeTimeoutMs,
      preconditions: [
        conditions.leads(candidate.member),
        conditions.candidate(leader.member),
        conditions.streamsFromLeader(leader.member),
      ],
      postconditions: [conditions.leads(leader.member)],
    },
  };
}

export function buildFailoverStep(candidate: PatroniMember): Step {
  const { member, node, name, memberConfig } = candidate;
  return {
    title: createMessage("patroni/step.failOver", { member }),
    node,
    effect: buildRestRequest(memberConfig, "POST", "/failover", { candidate: name }),
    promotes: member,
    changes: true,
    deadlineMs: leaderChangeTimeoutMs,
    preconditions: [conditions.noLeader(), conditions.mostAdvanced(member)],
    postconditions: [conditions.leads(member)],
    undo: buildIrreversibleStepNotice("patroni/no-undo.promoted", member),
  };
}

export function buildPauseStep(apiMember: PatroniMember, paused: boolean): Step {
  const on = { title: createMessage("patroni/step.pause"), shown: conditions.paused() };
  const off = { title: createMessage("patroni/step.resume"), shown: conditions.notPaused() };
  return buildConfigToggleStep(apiMember, "pause", { wanted: paused, before: paused ? null : true }, { on, off });
}

/**
 * Builds the step that turns synchronous mode on or off. `before` is the original raw value, so that a rollback
 * restores `quorum` (Patroni 4 and newer) instead of `true`.
 */
export function buildSynchronousModeStep(apiMember: PatroniMember, synchronous: boolean, before: ConfigValue): Step {
  // To verify that synchronous mode is on, check only the setting and not whether a synchronous replica exists.
  // Otherwise the mode could not be turned off while all replicas are down.
  const on = { title: createMessage("patroni/step.synchronousOn"), shown: conditions.synchronousModeOn() };
  const off = { title: createMessage("patroni/step.synchronousOff"), shown: conditions.asynchronous() };
  return buildConfigToggleStep(apiMember, "synchronous_mode", { wanted: synchronous, before }, { on, off });
}

/** A value in Patroni's dynamic configuration. `null` removes the setting. */
type ConfigValue = boolean | number | string | null;

interface ToggleState {
  readonly title: Step["title"];
  readonly shown: Condition;
}

/** Builds a step that toggles a setting in Patroni's dynamic configuration. */
function buildConfigToggleStep(
  apiMember: PatroniMember,
  name: string,
  { wanted, before: valueBefore }: { readonly wanted: boolean; readonly before: ConfigValue },
  { on, off }: { readonly on: ToggleState; readonly off: ToggleState },
): Step {
  const effect = (value: ConfigValue): RecoveryStepCommand =>
    buildRestRequest(apiMember.memberConfig, "PATCH", "/config", { [name]: value });
  const [after, before] = wanted ? [on, off] : [off, on];
  return {
    title: after.title,
    node: apiMember.node,
    effect: effect(wanted ? true : null),
    changes: true,
    deadlineMs: configChangeTimeoutMs,
    preconditions: [before.shown],
    postconditions: [after.shown],
    undo: {
      kind: "by",
      title: before.title,
      node: apiMember.node,
      effect: effect(valueBefore),
      deadlineMs: configChangeTimeoutMs,
      preconditions: [after.shown],
      postconditions: [before.shown],
    },
  };
}

/**
 * Builds the step that reinitializes a replica. Patroni responds immediately, then deletes the replica's data and
 * copies the leader's data in the background.
 */
export function buildReinitializeStep(target: RespondingMember, leader: PatroniMember): Step {
  const { member, node, memberConfig, memberState } = target;
  const { startedAt, state } = memberState.status;
  // A server that never becomes consistent keeps Patroni's start busy, and Patroni then answers "restarting after
  // failure already in progress". `force` cancels that start.
  const body = state === "starting" ? { force: true } : {};
  return {
    title: createMessage("patroni/step.reinitialize", { member, leader: leader.member }),
    node,
    effect: buildRestRequest(memberConfig, "POST", "/reinitialize", body),
    joins: { member, source: leader.member },
    disconnects: member,
    overwrites: { member },
    changes: true,
    deadlineMs: reinitializeTimeoutMs,
    preconditions: [conditions.leads(leader.member), conditions.takesNoWrites(member)],
    postconditions: [
      conditions.follows(member),
      ...(startedAt === null ? [] : [conditions.startedAfter({ member, startedAt })]),
    ],
    undo: buildIrreversibleStepNotice("patroni/no-undo.reinitialized", member),
  };
}

/**
 * Builds the step that restarts PostgreSQL through Patroni. The request for a replica includes its role, so that
 * Patroni rejects the restart if the replica has since been promoted.
 */
export function buildRestartServerStep(target: RespondingMember, postconditions: readonly Condition[]): Step {
  const { member, node, memberConfig, memberState } = target;
  const { startedAt } = memberState.status;
  return {
    title: createMessage("patroni/step.restartServer", { member }),
    node,
    effect: buildRestRequest(
      memberConfig,
      "POST",
      "/restart",
      memberState.kind === "replica" ? { role: "replica" } : {},
    ),
    disconnects: member,
    changes: true,
    deadlineMs: restartTimeoutMs,
    preconditions: [conditions.standing({ member, standing: `patroni/role.${memberState.kind}` })],
    postconditions: [
      ...(startedAt === null ? [] : [conditions.startedAfter({ member, startedAt })]),
      ...postconditions,
    ],
    undo: { kind: "needless", reason: createMessage("patroni/no-undo.restarted", { member }) },
  };
}
