import type { Risk } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { Condition, Effect, Step } from "../engine";
import { findContainer } from "./control/container";
import type { Keeper } from "./keeper";
import { hungPid, type ProcessMember } from "./member-process";
import type { MemberEngine } from "./messages";
import { canFence, endHungEffect, fenceEffect } from "./service";
import { controlOf, type ServiceControl } from "./service-control";

/** A member that another is to replace, with who keeps its process running. */
export interface ReplacedMember extends ProcessMember {
  readonly keeper: Reading<Keeper>;
}

/** What keeps a replaced member from coming back as what it was. */
export interface KeptDown {
  /** Sent before anybody takes its place. */
  readonly steps: readonly Step[];
  readonly warnings: readonly Sentence[];
  readonly goal: readonly Condition[];
  /** Where it may be started again whatever is done from here, and the person decides. */
  readonly risk?: Risk & "R3";
  /** For so long the goal must be seen to hold: longer than its keeper waits before it starts the process again. */
  readonly watchMs: number;
}

export interface KeepDownOptions {
  /** Makes the member itself refuse to start as what it was: that holds against every keeper, boot and colleague. */
  readonly lock?: Step;
  /** Stops one that is not proven to hang, in its own orderly way; comes after the lock. */
  readonly end?: Step;
  /** The others make it a follower by themselves when it comes back, so a plain process need neither be watched nor stay stopped. */
  readonly isDemotedByOthers?: true;
}

const stopMs = 100_000;
const endMs = 30_000;
const startMs = 5_000;
/** Who starts a plain process again is not known; a line of cron, the slowest of the usual ways, does so within a minute. */
const unknownDelayMs = 60_000;

/** Decides for every engine and every keeper how a member that is gone or hangs is kept down before another takes its place. */
export function keepDown(
  engine: MemberEngine,
  target: ProcessMember,
  { lock, end, isDemotedByOthers }: KeepDownOptions = {},
): KeptDown {
  const { member, node } = target;
  const control = controlOf(target.site.settings.control);
  const keeper = target.keeper?.kind === "value" ? target.keeper.value : null;
  const isPlain = control === null || control.kind === "plain" || control.kind === "script";
  // Where it was not read whether the login may, the step tells: it comes before anybody is promoted, and fails without harm.
  const mayTell = canFence(control) && keeper?.mayStop !== "no";
  // A keeper that could not be read now may stay unread: then only the process shows that it stays down, and is watched for longer.
  const isShown = keeper !== null || lock !== undefined;
  const delayMs = keeper === null || keeper.restartsAfterMs === "unknown" ? unknownDelayMs : keeper.restartsAfterMs;
  const staysDown = lock !== undefined || mayTell || delayMs === null || (isPlain && isDemotedByOthers === true);
  return {
    steps: [lock, end].filter((step) => step !== undefined).concat(endSteps(engine, target, mayTell ? control : null)),
    goal:
      mayTell && keeper !== null
        ? [sentence(`${engine}/holds.kept-down`, { member })]
        : isDemotedByOthers === true
          ? []
          : [sentence(`${engine}/holds.stopped`, { member })],
    watchMs: staysDown && isShown ? 0 : (delayMs ?? 0) + startMs,
    warnings: staysDown
      ? lock === undefined && keeper?.startsAtBoot !== false
        ? [sentence(`${engine}/warning.may-be-started`, { member, node })]
        : []
      : [sentence(`${engine}/warning.restarts-by-itself`, { member, node, delayMs })],
    ...(!staysDown && { risk: "R3" as const }),
  };
}

/** `keeper`: told to stop first, also where the process is gone already: it may be about to start it again. Null: cannot be told. */
function endSteps(engine: MemberEngine, target: ProcessMember, keeper: ServiceControl | null): readonly Step[] {
  const { member, node, site } = target;
  const isRead = target.keeper?.kind === "value";
  const pid = hungPid(target);
  const { account } = site.settings;
  if (pid !== null)
    return [
      {
        title: sentence(`${engine}/step.kill`, { member, pid }),
        node,
        effect: keeper === null ? killEffect(site.settings, pid) : fenceEffect(keeper, account, pid),
        changes: true,
        deadlineMs: endMs,
        preconditions: [sentence(`${engine}/holds.hung`, { member, pid })],
        postconditions: [sentence(`${engine}/holds.stopped`, { member })],
        undo: { kind: "none", reason: sentence(`${engine}/no-undo.killed`, { member }) },
      },
    ];
  if (keeper === null) return [];
  return [
    {
      title: sentence(`${engine}/step.keepDown`, { member }),
      node,
      effect: fenceEffect(keeper, account),
      changes: true,
      deadlineMs: stopMs,
      preconditions: [sentence(`${engine}/holds.stopped`, { member })],
      postconditions: [sentence(isRead ? `${engine}/holds.kept-down` : `${engine}/holds.stopped`, { member })],
      undo: { kind: "needless", reason: sentence(`${engine}/no-undo.was-stopped`, { member }) },
    },
  ];
}

/** The host's name for a container's user may be another account's, so only root is sure to be allowed to kill its process. */
function killEffect({ control, account }: ProcessMember["site"]["settings"], pid: number): Effect {
  return endHungEffect(null, findContainer(controlOf(control)) === null ? account : "root", pid);
}
