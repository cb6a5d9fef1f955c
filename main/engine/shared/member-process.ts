import { sentence, type Code, type Sentence } from "../../../contract/i18n/message";
import { isSilence, type Reading } from "../../probe/probe";
import { quote } from "../../ssh/quote";
import type { OfMember, OfProcess } from "./conditions";
import { findControlObjections } from "./control/objections";
import type { Condition, Effect, PlannedSteps, Step } from "../engine";
import type { MemberEngine } from "./messages";
import { standstill, type Activity } from "./process-activity";
import type { Keeper } from "./keeper";
import type { Liveness } from "./process-liveness";
import { endHungEffect, startEffect, stopEffect } from "./service";
import { controlOf, type ServiceControl } from "./service-control";

/**
 * The state of a member that is not serving. `stopped`: its host has no such process. `hung`: it is confirmed to be
 * frozen; see `notServing`. `silent`: it runs but does not respond to this computer. `refusing`: it responds with an
 * error. `unseen`: its state cannot be determined. Only the first two are confirmed down; in the other states it may
 * still serve clients.
 */
export type NotServing =
  | { readonly kind: "stopped" }
  | { readonly kind: "hung"; readonly pid: number; readonly reason: Sentence }
  | { readonly kind: "silent"; readonly pid: number; readonly reason: Sentence }
  | { readonly kind: "refusing"; readonly reason: Sentence }
  | { readonly kind: "unseen"; readonly reason: Sentence };

/** Evidence about a member from sources other than the query that failed. */
export interface Witnesses {
  readonly liveness: Reading<Liveness>;
  readonly activity: Reading<Activity>;
  /** The activity reading from the previous poll. */
  readonly activityBefore: Reading<Activity> | undefined;
  /** The members that have received data from this member since the previous poll. */
  readonly receivers: readonly string[];
}

/**
 * Classifies a member that is not serving, for all engines. It is down only if its host has no such process, or if it
 * was unresponsive in two polls and, between them, sent no data to other members and used no CPU time. Otherwise the
 * result includes the evidence that it may be alive.
 */
export function notServing(engine: MemberEngine, member: string, reason: Sentence, witnesses: Witnesses): NotServing {
  const { liveness, activity, activityBefore, receivers } = witnesses;
  if (liveness.kind !== "value") return { kind: "unseen", reason };
  // If the port responds although no matching process was found, the process settings are outdated, for example after
  // an upgrade into another directory.
  if (liveness.value.kind === "not-running")
    return isAnswer(reason) ? { kind: "refusing", reason } : { kind: "stopped" };
  if (!isSilence(reason) && !liveness.value.isStopped) return { kind: "refusing", reason };
  const { pid } = liveness.value;
  const silent = (contradicts: Sentence): NotServing => ({ kind: "silent", pid, reason: contradicts });
  if (receivers.length > 0)
    return silent(sentence(`${engine}/silent.feeds`, { member, pid, receivers: receivers.join(", ") }));
  const seen = standstill(activityBefore, activity);
  switch (seen.kind) {
    case "still":
      // A query that timed out in SSH may never have reached the server, and an idle server can use no CPU time for
      // seconds.
      return reason.code === "ssh/deadline" && !liveness.value.isStopped
        ? silent(sentence(`${engine}/silent.once`, { member, pid }))
        : { kind: "hung", pid, reason };
    case "working":
      return silent(sentence(`${engine}/silent.works`, { member, pid, clients: seen.clientCount }));
    case "unproven":
      return silent(sentence(`${engine}/silent.once`, { member, pid }));
  }
}

/** Returns true if the error shows that something accepted the connection on the member's port. */
export function isAnswer({ code }: Sentence): boolean {
  return /^(?:wire|probe)\//.test(code) && code !== "wire/connection-lost" && code !== "wire/interrupted";
}

/** A member whose process can be started and stopped on its host. */
export interface ProcessMember {
  readonly member: string;
  readonly node: string;
  readonly site: { readonly settings: { readonly control: string; readonly account: string } };
  readonly standing: NotServing | { readonly kind: string };
  readonly liveness: Reading<Liveness>;
  /** The service manager's state; read only by engines that replace one member with another. */
  readonly keeper?: Reading<Keeper>;
}

/** Lists the members whose state is unknown. Stopped and hung members have a known state. */
export function unknownAmong<M extends ProcessMember>(members: readonly M[]): readonly M[] {
  return members.filter(({ standing }) => isUnknown(standing));
}

export function isUnknown({ kind }: ProcessMember["standing"]): boolean {
  return kind === "unseen" || kind === "refusing" || kind === "silent";
}

export function hungPid({ standing }: ProcessMember): number | null {
  return standing.kind === "hung" && "pid" in standing ? standing.pid : null;
}

/** The empty plan, used if the target is no longer in the snapshot. */
export const nothingToDo: PlannedSteps = { steps: [], warnings: [], assumptions: [], goal: [] };

/** Creates the process conditions that all engines share. */
export function processChecks<S>(engine: MemberEngine, memberIn: (now: S, member: string) => ProcessMember | null) {
  return {
    standing: (now: S, { member, standing }: OfMember & { readonly standing: string }) => {
      const is = `${engine}/role.${memberIn(now, member)?.standing.kind ?? "unseen"}`;
      return is === standing ? null : sentence(`${engine}/other-standing`, { member, standing: is });
    },
    stopped: (now: S, { member }: OfMember) =>
      memberIn(now, member)?.standing.kind === "stopped" ? null : sentence(`${engine}/not-proven-stopped`, { member }),
    /** The member is stopped, and its service manager is not about to start it. */
    keptDown: (now: S, { member }: OfMember) => {
      const found = memberIn(now, member);
      if (found?.standing.kind !== "stopped") return sentence(`${engine}/not-proven-stopped`, { member });
      const { keeper } = found;
      if (keeper?.kind !== "value") return keeper?.reason ?? sentence(`${engine}/control-unknown`, { member });
      return keeper.value.isStarting ? sentence(`${engine}/being-started`, { member }) : null;
    },
    hung: (now: S, { member, pid }: OfProcess) => {
      const found = memberIn(now, member);
      return found !== null && hungPid(found) === pid ? null : sentence(`${engine}/no-longer-hung`, { member, pid });
    },
    ended: (now: S, { member, pid }: OfProcess) => {
      const liveness = memberIn(now, member)?.liveness;
      const isThere = liveness?.kind !== "value" || (liveness.value.kind === "running" && liveness.value.pid === pid);
      return isThere ? sentence(`${engine}/still-there`, { member, pid }) : null;
    },
  };
}

/** Returns the current role of each member as conditions, which every plan assumes. */
export function layout(engine: MemberEngine, members: readonly ProcessMember[]): readonly Condition[] {
  return members.map(({ member, standing }) =>
    sentence(`${engine}/holds.standing`, { member, standing: `${engine}/role.${standing.kind}` }),
  );
}

/**
 * Returns the reasons why a member cannot be stopped or started. If the host hides its processes from the login user
 * (`hidepid`), a stop could never be confirmed, so the member would not be started again.
 */
export function controlObjections(
  engine: MemberEngine,
  { member, node, site, standing, liveness, keeper }: ProcessMember,
): readonly Sentence[] {
  const control = controlOf(site.settings.control);
  if (control === null) return [sentence(`${engine}/control-unknown`, { member })];
  const ruledOut = findControlObjections(control, node);
  if (ruledOut.length > 0) return ruledOut;
  if (liveness.kind !== "value" && !isUnknown(standing))
    return [sentence(`${engine}/stop-not-seen`, { member, node }), liveness.reason];
  if (control.kind !== "systemd" || keeper?.kind !== "value" || !keeper.value.isMasked) return [];
  return [sentence(`${engine}/is-masked`, { member, node, back: quote(["systemctl", "unmask", control.unit]) })];
}

/** The default time limits for stopping and starting a member. */
const standardTimes = { stopMs: 100_000, startMs: 60_000 };
const endMs = 30_000;

interface ProcessHolds {
  stopped(member: string): Condition;
  hung(facts: OfProcess): Condition;
  ended(facts: OfProcess): Condition;
  runs(member: string): Condition;
}

/** Creates the steps that stop, start and kill a member's process. */
export function processSteps(engine: MemberEngine, holds: ProcessHolds, { stopMs, startMs } = standardTimes) {
  const say = (code: "step.stop" | "step.start" | "step.kill", facts: OfMember | OfProcess): Sentence =>
    sentence(`${engine}/${code}`, { ...facts });
  const starts = ({ site }: ProcessMember): Effect => startEffect(known(engine, site), site.settings.account);

  /** The rollback of a stop or kill is always to start the member again. */
  const startedAgain = (target: ProcessMember): Pick<Step, "takesBack" | "undo"> => ({
    takesBack: true,
    undo: {
      kind: "by",
      title: say("step.start", { member: target.member }),
      node: target.node,
      effect: starts(target),
      deadlineMs: startMs,
      preconditions: [],
      // The member may still be shutting down, so wait for it.
      awaited: [holds.stopped(target.member)],
      postconditions: [holds.runs(target.member)],
    },
  });

  const stop = (
    target: ProcessMember,
    preconditions: readonly Condition[],
    postconditions: readonly Condition[] = [],
  ): Step => {
    const { member, node, liveness, site } = target;
    const pid = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : 0;
    return {
      title: say("step.stop", { member }),
      node,
      effect: stopEffect(known(engine, site), site.settings.account, pid),
      changes: true,
      deadlineMs: stopMs,
      preconditions,
      postconditions: [holds.stopped(member), ...postconditions],
      ...startedAgain(target),
    };
  };

  const start = (
    target: ProcessMember,
    postconditions: readonly Condition[],
    noUndo: Code = `${engine}/no-undo.started`,
  ): Step => ({
    title: say("step.start", { member: target.member }),
    node: target.node,
    effect: starts(target),
    changes: true,
    deadlineMs: startMs,
    preconditions: [],
    postconditions,
    undo: { kind: "none", reason: sentence(noUndo, { member: target.member }) },
  });

  const endHung = (target: ProcessMember, pid: number): Step => ({
    title: say("step.kill", { member: target.member, pid }),
    node: target.node,
    effect: endHungEffect(known(engine, target.site), target.site.settings.account, pid),
    changes: true,
    deadlineMs: endMs,
    preconditions: [holds.hung({ member: target.member, pid })],
    postconditions: [holds.ended({ member: target.member, pid })],
    ...startedAgain(target),
  });

  return {
    stop,
    start,
    endHung,
    /** Stops a running member or kills a hung one, then starts it. */
    restart: (
      target: ProcessMember,
      preconditions: readonly Condition[],
      back: readonly Condition[],
    ): readonly Step[] => {
      const pid = hungPid(target);
      const down =
        target.standing.kind === "stopped" ? [] : [pid === null ? stop(target, preconditions) : endHung(target, pid)];
      return [...down, start(target, back)];
    },
  };
}

/** The fallback is never executed, because a member without a control method has a blocker and gets no plan. */
function known(engine: MemberEngine, { settings }: ProcessMember["site"]): ServiceControl {
  return controlOf(settings.control) ?? { kind: "systemd", unit: `${engine}.service` };
}
