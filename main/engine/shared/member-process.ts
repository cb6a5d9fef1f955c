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
 * What a member is that does not do its work. `stopped`: its host shows no process. `hung`: proven to stand still, see `notServing`.
 * `silent`: it runs and does not answer this desktop, which proves nothing. `refusing`: it answers, and not with what was asked. `unseen`:
 * cannot be told from here. Only the first two are gone; the others may well be at work.
 */
export type NotServing =
  | { readonly kind: "stopped" }
  | { readonly kind: "hung"; readonly pid: number; readonly reason: Sentence }
  | { readonly kind: "silent"; readonly pid: number; readonly reason: Sentence }
  | { readonly kind: "refusing"; readonly reason: Sentence }
  | { readonly kind: "unseen"; readonly reason: Sentence };

/** What others than this desktop's own question tell of a member. */
export interface Witnesses {
  readonly liveness: Reading<Liveness>;
  readonly activity: Reading<Activity>;
  /** Of the look before. */
  readonly activityBefore: Reading<Activity> | undefined;
  /** Members that have received something from it since the look before. */
  readonly receivers: readonly string[];
}

/**
 * The one rule of what proves a member gone, for every engine: its host shows no process; or it answered nobody in two looks, and between them
 * nobody received from it and its processes did nothing at all, so that no client can have been served. What speaks against it is told.
 */
export function notServing(engine: MemberEngine, member: string, reason: Sentence, witnesses: Witnesses): NotServing {
  const { liveness, activity, activityBefore, receivers } = witnesses;
  if (liveness.kind !== "value") return { kind: "unseen", reason };
  // Something answers where its host sees no such process: it was asked for the wrong one, as after an upgrade into another directory.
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
      // A question that ended on the way may never have reached it, and an idle server sleeps for seconds.
      return reason.code === "ssh/deadline" && !liveness.value.isStopped
        ? silent(sentence(`${engine}/silent.once`, { member, pid }))
        : { kind: "hung", pid, reason };
    case "working":
      return silent(sentence(`${engine}/silent.works`, { member, pid, clients: seen.clientCount }));
    case "unproven":
      return silent(sentence(`${engine}/silent.once`, { member, pid }));
  }
}

/** Something took the connection at the member's port, whatever it then said or did not say. */
export function isAnswer({ code }: Sentence): boolean {
  return /^(?:wire|probe)\//.test(code) && code !== "wire/connection-lost" && code !== "wire/interrupted";
}

/** A member whose process its host starts and stops. */
export interface ProcessMember {
  readonly member: string;
  readonly node: string;
  readonly site: { readonly settings: { readonly control: string; readonly account: string } };
  readonly standing: NotServing | { readonly kind: string };
  readonly liveness: Reading<Liveness>;
  /** Of engines that replace one member by another. */
  readonly keeper?: Reading<Keeper>;
}

/** Members of which it cannot be told what they are. A stopped or hung one was looked at. */
export function unknownAmong<M extends ProcessMember>(members: readonly M[]): readonly M[] {
  return members.filter(({ standing }) => isUnknown(standing));
}

export function isUnknown({ kind }: ProcessMember["standing"]): boolean {
  return kind === "unseen" || kind === "refusing" || kind === "silent";
}

export function hungPid({ standing }: ProcessMember): number | null {
  return standing.kind === "hung" && "pid" in standing ? standing.pid : null;
}

/** What a plan is when the snapshot no longer shows what it acts on. */
export const nothingToDo: PlannedSteps = { steps: [], warnings: [], assumptions: [], goal: [] };

/** The conditions that any member's process is held to. */
export function processChecks<S>(engine: MemberEngine, memberIn: (now: S, member: string) => ProcessMember | null) {
  return {
    standing: (now: S, { member, standing }: OfMember & { readonly standing: string }) => {
      const is = `${engine}/role.${memberIn(now, member)?.standing.kind ?? "unseen"}`;
      return is === standing ? null : sentence(`${engine}/other-standing`, { member, standing: is });
    },
    stopped: (now: S, { member }: OfMember) =>
      memberIn(now, member)?.standing.kind === "stopped" ? null : sentence(`${engine}/not-proven-stopped`, { member }),
    /** Stopped, and nobody is about to start it. */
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

/** What every plan rests on: what each member is. */
export function layout(engine: MemberEngine, members: readonly ProcessMember[]): readonly Condition[] {
  return members.map(({ member, standing }) =>
    sentence(`${engine}/holds.standing`, { member, standing: `${engine}/role.${standing.kind}` }),
  );
}

/**
 * Why nothing can be stopped or started on a member. One whose processes its host hides from this login (`hidepid`) would be stopped, and never
 * be seen to be: so it would not be started again.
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

/** How long a member may take to stop and to start. */
const standardTimes = { stopMs: 100_000, startMs: 60_000 };
const endMs = 30_000;

interface ProcessHolds {
  stopped(member: string): Condition;
  hung(facts: OfProcess): Condition;
  ended(facts: OfProcess): Condition;
  runs(member: string): Condition;
}

/** The steps that stop, start and end any member's process. */
export function processSteps(engine: MemberEngine, holds: ProcessHolds, { stopMs, startMs } = standardTimes) {
  const say = (code: "step.stop" | "step.start" | "step.kill", facts: OfMember | OfProcess): Sentence =>
    sentence(`${engine}/${code}`, { ...facts });
  const starts = ({ site }: ProcessMember): Effect => startEffect(known(engine, site), site.settings.account);

  /** Whatever one is stopped or ended for, it is to run again. */
  const startedAgain = (target: ProcessMember): Pick<Step, "takesBack" | "undo"> => ({
    takesBack: true,
    undo: {
      kind: "by",
      title: say("step.start", { member: target.member }),
      node: target.node,
      effect: starts(target),
      deadlineMs: startMs,
      preconditions: [],
      // How long it takes to stop is its own affair.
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
    /** Stops a member that runs, ends one that hangs, and starts it. */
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

/** A member without one has an objection and no plan. */
function known(engine: MemberEngine, { settings }: ProcessMember["site"]): ServiceControl {
  return controlOf(settings.control) ?? { kind: "systemd", unit: `${engine}.service` };
}
