import { sentence, type Code } from "../../../../contract/i18n/message";
import type { Condition, Effect, Step } from "../../engine";
import { processSteps } from "../../shared/member-process";
import { rest } from "../settings";
import { timelineOf, type Answering, type PatroniMember } from "../snapshot";
import { holds } from "./judges";

/** Before it responds, Patroni 3.0 polls for the result for up to 20 seconds or twice loop_wait. */
const changeLeaderMs = 90_000;
/**
 * Each member applies a setting in its next HA loop, and the leader picks a synchronous replica one loop later. A loop
 * can take 30 seconds.
 */
const setForAllMs = 90_000;
const restartMs = 120_000;
const reinitializeMs = 600_000;

/**
 * Steps that start, stop and kill the Patroni process. A clean stop also stops PostgreSQL, unless Patroni is paused. If
 * a hung Patroni is killed, PostgreSQL keeps running until Patroni is back.
 */
export const patroniSteps = processSteps(
  "patroni",
  { ...holds, runs: holds.answers },
  { stopMs: 100_000, startMs: 90_000 },
);

export function none(code: Code, member: string): Step["undo"] {
  return { kind: "none", reason: sentence(code, { member }) };
}

/**
 * Builds the switchover step. The request goes to the leader, and Patroni rejects it unless the named leader is the
 * current one.
 */
export function switchOver(leader: Answering, candidate: PatroniMember): Step {
  const timeline = timelineOf(leader) ?? 0;
  const ask = (by: PatroniMember, from: PatroniMember, to: PatroniMember): Effect =>
    rest(by.site, "POST", "/switchover", { leader: from.name, candidate: to.name });
  return {
    title: sentence("patroni/step.switchOver", { from: leader.member, to: candidate.member }),
    node: leader.node,
    effect: ask(leader, leader, candidate),
    changes: true,
    deadlineMs: changeLeaderMs,
    preconditions: [
      holds.leads(leader.member),
      holds.candidate(candidate.member),
      holds.streamsFromLeader(candidate.member),
    ],
    postconditions: [holds.leads(candidate.member), holds.timelineAfter({ timeline })],
    undo: {
      kind: "by",
      title: sentence("patroni/step.switchOver", { from: candidate.member, to: leader.member }),
      node: candidate.node,
      effect: ask(candidate, candidate, leader),
      deadlineMs: changeLeaderMs,
      preconditions: [
        holds.leads(candidate.member),
        holds.candidate(leader.member),
        holds.streamsFromLeader(leader.member),
      ],
      postconditions: [holds.leads(leader.member)],
    },
  };
}

export function failOver(candidate: PatroniMember): Step {
  const { member, node, name, site } = candidate;
  return {
    title: sentence("patroni/step.failOver", { member }),
    node,
    effect: rest(site, "POST", "/failover", { candidate: name }),
    changes: true,
    deadlineMs: changeLeaderMs,
    preconditions: [holds.noLeader(), holds.mostAdvanced(member)],
    postconditions: [holds.leads(member)],
    undo: none("patroni/no-undo.promoted", member),
  };
}

export function setPause(by: PatroniMember, paused: boolean): Step {
  const on = { title: sentence("patroni/step.pause"), shown: holds.paused() };
  const off = { title: sentence("patroni/step.resume"), shown: holds.notPaused() };
  return setForAll(by, "pause", { wanted: paused, before: paused ? null : true }, { on, off });
}

/**
 * Builds the step that turns synchronous mode on or off. `before` is the original raw value, so that a rollback
 * restores `quorum` (Patroni 4 and newer) instead of `true`.
 */
export function setSynchronous(by: PatroniMember, synchronous: boolean, before: Value): Step {
  const on = { title: sentence("patroni/step.synchronousOn"), shown: holds.synchronous() };
  const off = { title: sentence("patroni/step.synchronousOff"), shown: holds.asynchronous() };
  return setForAll(by, "synchronous_mode", { wanted: synchronous, before }, { on, off });
}

/** A value in Patroni's dynamic configuration. `null` removes the setting. */
type Value = boolean | string | null;

interface Switched {
  readonly title: Step["title"];
  readonly shown: Condition;
}

/** Builds a step that toggles a setting in Patroni's dynamic configuration. */
function setForAll(
  by: PatroniMember,
  name: string,
  { wanted, before: valueBefore }: { readonly wanted: boolean; readonly before: Value },
  { on, off }: { readonly on: Switched; readonly off: Switched },
): Step {
  const effect = (value: Value): Effect => rest(by.site, "PATCH", "/config", { [name]: value });
  const [after, before] = wanted ? [on, off] : [off, on];
  return {
    title: after.title,
    node: by.node,
    effect: effect(wanted ? true : null),
    changes: true,
    deadlineMs: setForAllMs,
    preconditions: [before.shown],
    postconditions: [after.shown],
    undo: {
      kind: "by",
      title: before.title,
      node: by.node,
      effect: effect(valueBefore),
      deadlineMs: setForAllMs,
      preconditions: [after.shown],
      postconditions: [before.shown],
    },
  };
}

/**
 * Builds the reinitialize step. Patroni responds immediately, then deletes the member's data and copies the leader's.
 */
export function reinitialize(target: Answering, leader: PatroniMember): Step {
  const { member, node, site, standing } = target;
  const { startedAt } = standing.status;
  return {
    title: sentence("patroni/step.reinitialize", { member, leader: leader.member }),
    node,
    effect: rest(site, "POST", "/reinitialize", {}),
    changes: true,
    deadlineMs: reinitializeMs,
    preconditions: [holds.leads(leader.member), holds.takesNoWrites(member)],
    postconditions: [holds.follows(member), ...(startedAt === null ? [] : [holds.startedAfter({ member, startedAt })])],
    undo: none("patroni/no-undo.reinitialized", member),
  };
}

/**
 * Builds the restart step. For a replica, the request includes the role, so Patroni rejects it if the member was
 * promoted in the meantime.
 */
export function restartServer(target: Answering, postconditions: readonly Condition[]): Step {
  const { member, node, site, standing } = target;
  const { startedAt } = standing.status;
  return {
    title: sentence("patroni/step.restartServer", { member }),
    node,
    effect: rest(site, "POST", "/restart", standing.kind === "replica" ? { role: "replica" } : {}),
    changes: true,
    deadlineMs: restartMs,
    preconditions: [holds.standing({ member, standing: `patroni/role.${standing.kind}` })],
    postconditions: [...(startedAt === null ? [] : [holds.startedAfter({ member, startedAt })]), ...postconditions],
    undo: { kind: "needless", reason: sentence("patroni/no-undo.restarted", { member }) },
  };
}
