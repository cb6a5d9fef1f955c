import { createMessage } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { Reading } from "../../../remote/probe/probe";
import type { Condition, RecoveryStepCommand, Step } from "../../api/recovery";
import { findContainer } from "../control/container";
import type { ServiceManagerState } from "../control/service-manager";
import { getHungPid, type MemberWithProcess } from "../process/member-process";
import type { ServerEngineId } from "../messages";
import { canFence, createKillStepCommand, createFenceStepCommand } from "../control/service";
import { parseServiceControl, type ServiceControl } from "../control/service-control";
import type { PlanEffect } from "../../../../contract/model/plan-effects";
import { stateEffect } from "../../api/plan-parts";

/** A member that is about to be replaced, with the state of its service manager. */
export interface MemberToFence extends MemberWithProcess {
  readonly serviceManager: Reading<ServiceManagerState>;
}

/** The steps and conditions that prevent a replaced member from returning in its old role. */
export interface FencingPlan {
  /** The steps to run before the replacement is promoted. */
  readonly steps: readonly Step[];
  readonly warnings: readonly Warning[];
  readonly goal: readonly Condition[];
  /** Has an entry if the replaced member could still restart in its old role. */
  readonly effects?: readonly PlanEffect[];
  /**
   * How long to watch the stopped member to make sure that it is not restarted: longer than its service manager's
   * restart delay, or 0 if no watching is needed.
   */
  readonly watchMs: number;
}

export interface FencingOptions {
  /**
   * A step that makes the server itself refuse to start in its old role. The refusal applies whether the server is
   * started by a service manager, a reboot or a person.
   */
  readonly lock?: Step;
  /**
   * A step that gracefully stops a member that may still be running but is not confirmed to be hung. It runs after the
   * `lock` step, which keeps the member from starting again.
   */
  readonly end?: Step;
  /**
   * Set if the other members automatically demote this member when it comes back, so that it does not have to stay
   * stopped.
   */
  readonly isDemotedByOthers?: true;
}

const stopDeadlineMs = 100_000;
const killDeadlineMs = 30_000;
const startGraceMs = 5_000;
/**
 * How long to watch a stopped process for an automatic restart if its restart delay is unknown. One minute is enough
 * for cron, the slowest common way to restart a process.
 */
const unknownRestartDelayMs = 60_000;

/**
 * Plans how to fence a stopped or hung member, that is, keep it from coming back in its old role after another member
 * replaces it. The same logic serves all engines and service managers.
 */
export function planMemberFencing(
  engine: ServerEngineId,
  target: MemberWithProcess,
  { lock, end, isDemotedByOthers }: FencingOptions = {},
): FencingPlan {
  const { member, node } = target;
  const control = parseServiceControl(target.memberConfig.settings.control);
  const serviceManager = target.serviceManager?.kind === "value" ? target.serviceManager.value : null;
  const isPlain = control === null || control.kind === "plain" || control.kind === "script";
  // Use the service manager to stop the server, unless the SSH login user is known to lack permission for that. Trying
  // with unknown permission is harmless, because a failed stop ends the recovery before any replica is promoted.
  const canUseServiceManager = canFence(control) && serviceManager?.mayStop !== "no";
  // The member is known to stay down if its service manager's state (`serviceManager`) can be read, or if a `lock` step makes
  // the server refuse to start. Otherwise Evenkeel must watch for the process to restart.
  const isFenceVerifiable = serviceManager !== null || lock !== undefined;
  const delayMs =
    serviceManager === null || serviceManager.restartsAfterMs === "unknown"
      ? unknownRestartDelayMs
      : serviceManager.restartsAfterMs;
  const staysDown =
    lock !== undefined || canUseServiceManager || delayMs === null || (isPlain && isDemotedByOthers === true);
  return {
    steps: [lock, end]
      .filter((step) => step !== undefined)
      .concat(buildTerminateSteps(engine, target, canUseServiceManager ? control : null)),
    goal:
      canUseServiceManager && serviceManager !== null
        ? [createMessage(`${engine}/holds.kept-down`, { member })]
        : isDemotedByOthers === true
          ? []
          : [createMessage(`${engine}/holds.stopped`, { member })],
    watchMs: staysDown && isFenceVerifiable ? 0 : (delayMs ?? 0) + startGraceMs,
    ...(staysDown
      ? {
          warnings:
            lock === undefined && serviceManager?.startsAtBoot !== false
              ? [createWarning(`${engine}/warning.may-be-started`, ["data-lost on-restart"], { member, node })]
              : [],
        }
      : stateEffect("second-leader", createMessage(`${engine}/warning.restarts-by-itself`, { member, node, delayMs }))),
  };
}

/**
 * Builds the steps that kill a hung server or keep a stopped server from restarting. The service manager (`serviceManager`, or
 * null if none can be used) is told to stop the service even if the process has exited, because a restart may be
 * pending.
 */
function buildTerminateSteps(
  engine: ServerEngineId,
  target: MemberWithProcess,
  serviceManager: ServiceControl | null,
): readonly Step[] {
  const { member, node, memberConfig } = target;
  const isRead = target.serviceManager?.kind === "value";
  const pid = getHungPid(target);
  const { account } = memberConfig.settings;
  if (pid !== null)
    return [
      {
        title: createMessage(`${engine}/step.kill`, { member, pid }),
        node,
        effect:
          serviceManager === null
            ? buildKillEffect(memberConfig.settings, pid)
            : createFenceStepCommand(serviceManager, account, pid),
        changes: true,
        deadlineMs: killDeadlineMs,
        preconditions: [createMessage(`${engine}/holds.hung`, { member, pid })],
        postconditions: [createMessage(`${engine}/holds.stopped`, { member })],
        undo: { kind: "none", reason: createMessage(`${engine}/no-undo.killed`, { member }) },
      },
    ];
  if (serviceManager === null) return [];
  return [
    {
      title: createMessage(`${engine}/step.keepDown`, { member }),
      node,
      effect: createFenceStepCommand(serviceManager, account),
      changes: true,
      deadlineMs: stopDeadlineMs,
      preconditions: [createMessage(`${engine}/holds.stopped`, { member })],
      postconditions: [createMessage(isRead ? `${engine}/holds.kept-down` : `${engine}/holds.stopped`, { member })],
      undo: { kind: "needless", reason: createMessage(`${engine}/no-undo.was-stopped`, { member }) },
    },
  ];
}

/**
 * Builds the command that kills a hung process directly. A process in a container is killed as root, because its user
 * may map to a different account on the host.
 */
function buildKillEffect(
  { control, account }: MemberWithProcess["memberConfig"]["settings"],
  pid: number,
): RecoveryStepCommand {
  return createKillStepCommand(null, findContainer(parseServiceControl(control)) === null ? account : "root", pid);
}
