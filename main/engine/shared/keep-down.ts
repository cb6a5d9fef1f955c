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

/** A member that is about to be replaced, with the state of its service manager. */
export interface ReplacedMember extends ProcessMember {
  readonly keeper: Reading<Keeper>;
}

/** The steps and conditions that prevent a replaced member from returning in its old role. */
export interface KeptDown {
  /** The steps to run before the replacement is promoted. */
  readonly steps: readonly Step[];
  readonly warnings: readonly Sentence[];
  readonly goal: readonly Condition[];
  /** Set if the member could restart despite the fencing, so the operator must accept the risk. */
  readonly risk?: Risk & "R3";
  /** How long the goal must hold. This is longer than the service manager's restart delay. */
  readonly watchMs: number;
}

export interface KeepDownOptions {
  /**
   * A step that makes the server itself refuse to start in its old role. It also protects against service managers,
   * reboots and manual starts.
   */
  readonly lock?: Step;
  /** A step that gracefully stops a member that is not confirmed to be hung. It runs after `lock`. */
  readonly end?: Step;
  /**
   * Set if the other members automatically demote this one when it returns. An unmanaged process then need not be
   * watched or stay stopped.
   */
  readonly isDemotedByOthers?: true;
}

const stopMs = 100_000;
const endMs = 30_000;
const startMs = 5_000;
/**
 * It is unknown what might restart an unmanaged process. Cron, the slowest common method, would do so within a minute.
 */
const unknownDelayMs = 60_000;

/**
 * Plans how to fence a stopped or hung member before another one replaces it. This applies to all engines and service
 * managers.
 */
export function keepDown(
  engine: MemberEngine,
  target: ProcessMember,
  { lock, end, isDemotedByOthers }: KeepDownOptions = {},
): KeptDown {
  const { member, node } = target;
  const control = controlOf(target.site.settings.control);
  const keeper = target.keeper?.kind === "value" ? target.keeper.value : null;
  const isPlain = control === null || control.kind === "plain" || control.kind === "script";
  // If the permission is unknown, try anyway. The step runs before any promotion, so its failure is harmless.
  const mayTell = canFence(control) && keeper?.mayStop !== "no";
  // If the service manager's state is unreadable, only the process itself shows that it stays down, so it is watched
  // for longer.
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

/**
 * Tells the service manager `keeper` to stop the member even if the process has exited, because it may be about to
 * restart it. `keeper` is null if no service manager can be used.
 */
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

/**
 * A container's user may map to a different account on the host, so only root is certain to be able to kill its
 * process.
 */
function killEffect({ control, account }: ProcessMember["site"]["settings"], pid: number): Effect {
  return endHungEffect(null, findContainer(controlOf(control)) === null ? account : "root", pid);
}
