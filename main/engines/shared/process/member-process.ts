import { createMessage, type MessageCode, type Message } from "../../../../contract/i18n/message";
import { isTimeoutMessage, type Reading } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { MemberConditionParams, ProcessConditionParams } from "../plans/conditions";
import { listUnsupportedStopStartReasons } from "../control/blockers";
import type { Condition, RecoveryStepCommand, PlannedSteps, Step } from "../../api/recovery";
import type { ServerEngineId } from "../messages";
import { detectProcessProgress, type ProcessActivityStats } from "./process-activity";
import type { ServiceManagerState } from "../control/service-manager";
import type { ProcessRunningState } from "./process-liveness";
import { createKillStepCommand, createStartStepCommand, createStopStepCommand } from "../control/service";
import { parseServiceControl, type ServiceControl } from "../control/service-control";

/**
 * The state of a member that could not be queried. `stopped`: its process does not exist. `hung`: its process is
 * confirmed to be frozen. `silent`: it runs but does not respond. `refusing`: it responds with an error. `unseen`: its
 * state is unknown. In the last three states it may still serve clients.
 */
export type UnresponsiveMemberState =
  | { readonly kind: "stopped" }
  | { readonly kind: "hung"; readonly pid: number; readonly reason: Message }
  | { readonly kind: "silent"; readonly pid: number; readonly reason: Message }
  | { readonly kind: "refusing"; readonly reason: Message }
  | { readonly kind: "unseen"; readonly reason: Message };

/** The information used to decide whether a member is alive after a query to it has failed. */
export interface ProcessLivenessSignals {
  readonly liveness: Reading<ProcessRunningState>;
  readonly activity: Reading<ProcessActivityStats>;
  /**
   * The process's CPU time and client count from the previous poll. They are compared with the current values to tell
   * whether it is hung.
   */
  readonly activityBefore: Reading<ProcessActivityStats> | undefined;
  /** The members that have received data from this member since the previous poll. */
  readonly receivers: readonly string[];
}

/**
 * Determines the state of a member that could not be queried. It is `stopped` if its process does not exist. It is
 * `hung` only if it timed out in two polls and neither used CPU time nor sent data in between. Otherwise it may still
 * be alive.
 */
export function classifyUnresponsiveMember(
  engine: ServerEngineId,
  member: string,
  reason: Message,
  livenessEvidence: ProcessLivenessSignals,
): UnresponsiveMemberState {
  const { liveness, activity, activityBefore, receivers } = livenessEvidence;
  if (liveness.kind !== "value") return { kind: "unseen", reason };
  if (liveness.value.kind === "not-running") return classifyWithoutProcess(engine, member, reason);
  if (!isTimeoutMessage(reason) && !liveness.value.isStopped) return { kind: "refusing", reason };
  const { pid } = liveness.value;
  const toUnresponsive = (contradicts: Message): UnresponsiveMemberState => ({
    kind: "silent",
    pid,
    reason: contradicts,
  });
  if (receivers.length > 0)
    return toUnresponsive(createMessage(`${engine}/silent.feeds`, { member, pid, receivers: receivers.join(", ") }));
  const seen = detectProcessProgress(activityBefore, activity);
  switch (seen.kind) {
    case "still":
      // If it was SSH that timed out, report the server as unresponsive but not as hung: the query may never have
      // reached it, and an idle server uses no CPU time either. A process suspended by a signal (`isStopped`) always
      // counts as hung.
      return reason.code === "ssh/deadline" && !liveness.value.isStopped
        ? toUnresponsive(createMessage(`${engine}/silent.once`, { member, pid }))
        : { kind: "hung", pid, reason };
    case "working":
      return toUnresponsive(createMessage(`${engine}/silent.works`, { member, pid, clients: seen.clientCount }));
    case "unproven":
      return toUnresponsive(createMessage(`${engine}/silent.once`, { member, pid }));
  }
}

/**
 * A member without a process is stopped only if its port is closed. What responds there may be another program, but also the
 * server itself, if the saved settings used to find its process are outdated, for example after an upgrade.
 */
function classifyWithoutProcess(engine: ServerEngineId, member: string, reason: Message): UnresponsiveMemberState {
  if (!doesErrorProvePortOpen(reason)) return { kind: "stopped" };
  const isForeignAnswer = ["wire/silent", "wire/garbled", "probe/unreadable"].includes(reason.code);
  if (!isForeignAnswer) return { kind: "refusing", reason };
  return { kind: "refusing", reason: createMessage(`${engine}/port-without-process`, { member }) };
}

/** Returns true if an error came from a service that accepted the connection, which proves that the port is open. */
export function doesErrorProvePortOpen({ code }: Message): boolean {
  if (code.endsWith("/port-without-process")) return true;
  return /^(?:wire|probe)\//.test(code) && code !== "wire/connection-lost" && code !== "wire/interrupted";
}

/** A member whose process can be started and stopped on its host. */
export interface MemberWithProcess {
  readonly member: string;
  readonly node: string;
  readonly memberConfig: {
    readonly settings: {
      readonly control: string;
      readonly account: string;
      /** How long the server is configured to wait for its work before it begins to stop. */
      readonly stopWaitMs?: number;
    };
  };
  readonly memberState: UnresponsiveMemberState | { readonly kind: string };
  readonly liveness: Reading<ProcessRunningState>;
  /**
   * The state of the member's service manager, such as systemd. Only engines that perform failovers read it, to check
   * that a replaced member stays stopped.
   */
  readonly serviceManager?: Reading<ServiceManagerState>;
}

/** Lists the members whose state is unknown. Stopped and hung members have a known state. */
export function listMembersInUnknownState<M extends MemberWithProcess>(members: readonly M[]): readonly M[] {
  return members.filter(({ memberState }) => isMemberStateUnknown(memberState));
}

export function isMemberStateUnknown({ kind }: MemberWithProcess["memberState"]): boolean {
  return kind === "unseen" || kind === "refusing" || kind === "silent";
}

export function getHungPid({ memberState }: MemberWithProcess): number | null {
  return memberState.kind === "hung" && "pid" in memberState ? memberState.pid : null;
}

/** Turns a stop into a fence: no failure of the run starts the member again. */
export function forbidRollback(stop: Step, noUndo: MessageCode, member: string): Step {
  const { rollsBackOnFailure: _, ...step } = stop;
  return { ...step, undo: { kind: "none", reason: createMessage(noUndo, { member }) } };
}

/** A recovery plan with no steps. It is used if the member to recover is missing from the latest cluster snapshot. */
export const emptyRecoveryPlan: PlannedSteps = { steps: [], warnings: [], assumptions: [], goal: [] };

/** Creates the process conditions that all engines share. */
export function createProcessStateConditionChecks<S>(
  engine: ServerEngineId,
  findMember: (now: S, member: string) => MemberWithProcess | null,
) {
  return {
    standing: (now: S, { member, standing }: MemberConditionParams & { readonly standing: string }) => {
      const is = `${engine}/role.${findMember(now, member)?.memberState.kind ?? "unseen"}`;
      return is === standing ? null : createMessage(`${engine}/other-standing`, { member, standing: is });
    },
    stopped: (now: S, { member }: MemberConditionParams) =>
      findMember(now, member)?.memberState.kind === "stopped"
        ? null
        : createMessage(`${engine}/not-proven-stopped`, { member }),
    /** Passes if the member is stopped and its service manager is not about to start it. */
    keptDown: (now: S, { member }: MemberConditionParams) => {
      const found = findMember(now, member);
      if (found?.memberState.kind !== "stopped") return createMessage(`${engine}/not-proven-stopped`, { member });
      const { serviceManager } = found;
      if (serviceManager?.kind !== "value")
        return serviceManager?.reason ?? createMessage(`${engine}/control-unknown`, { member });
      return serviceManager.value.isStarting ? createMessage(`${engine}/being-started`, { member }) : null;
    },
    hung: (now: S, { member, pid }: ProcessConditionParams) => {
      const found = findMember(now, member);
      return found !== null && getHungPid(found) === pid
        ? null
        : createMessage(`${engine}/no-longer-hung`, { member, pid });
    },
    ended: (now: S, { member, pid }: ProcessConditionParams) => {
      const liveness = findMember(now, member)?.liveness;
      const exists = liveness?.kind !== "value" || (liveness.value.kind === "running" && liveness.value.pid === pid);
      return exists ? createMessage(`${engine}/still-there`, { member, pid }) : null;
    },
  };
}

/**
 * Returns one precondition per member that requires it to keep its current role. A plan with these conditions is
 * refused if any role changes between planning and running.
 */
export function buildRolesUnchangedConditions(
  engine: ServerEngineId,
  members: readonly MemberWithProcess[],
): readonly Condition[] {
  return members.map(({ member, memberState }) =>
    createMessage(`${engine}/holds.standing`, { member, standing: `${engine}/role.${memberState.kind}` }),
  );
}

/**
 * Returns the reasons why a member cannot be stopped or started. One reason is that the host hides its processes
 * (`hidepid`), because a stop could then never be confirmed.
 */
export function listMemberStopStartBlockers(
  engine: ServerEngineId,
  { member, node, memberConfig, memberState, liveness, serviceManager }: MemberWithProcess,
): readonly Message[] {
  const control = parseServiceControl(memberConfig.settings.control);
  if (control === null) return [createMessage(`${engine}/control-unknown`, { member })];
  const blockers = listUnsupportedStopStartReasons(control, node);
  if (blockers.length > 0) return blockers;
  // A reading that failed says nothing about what the SSH user may see.
  if (liveness.kind === "failed" && !isMemberStateUnknown(memberState)) return [liveness.reason];
  if (liveness.kind !== "value" && !isMemberStateUnknown(memberState))
    return [createMessage(`${engine}/stop-not-seen`, { member, node }), liveness.reason];
  if (control.kind !== "systemd" || serviceManager?.kind !== "value" || !serviceManager.value.isMasked) return [];
  return [
    createMessage(`${engine}/is-masked`, { member, node, back: quoteShellArgs(["systemctl", "unmask", control.unit]) }),
  ];
}

/** The default time limits for stopping and starting a member. */
const defaultTimeouts = { stopMs: 100_000, startMs: 60_000 };
const killDeadlineMs = 30_000;

interface ProcessConditions {
  stopped(member: string): Condition;
  hung(params: ProcessConditionParams): Condition;
  ended(params: ProcessConditionParams): Condition;
  runs(member: string): Condition;
}

/** Creates the steps that stop, start and kill a member's process. */
export function createStopStartStepBuilders(
  engine: ServerEngineId,
  conditions: ProcessConditions,
  { stopMs, startMs } = defaultTimeouts,
) {
  const createStepTitle = (
    code: "step.stop" | "step.start" | "step.kill",
    params: MemberConditionParams | ProcessConditionParams,
  ): Message => createMessage(`${engine}/${code}`, { ...params });
  const getStartEffect = ({ memberConfig }: MemberWithProcess): RecoveryStepCommand =>
    createStartStepCommand(getControlOrDefault(engine, memberConfig), memberConfig.settings.account);

  /** The rollback of a stop or kill is always to start the member again. */
  const buildRestartRollback = (target: MemberWithProcess): Pick<Step, "rollsBackOnFailure" | "undo"> => ({
    rollsBackOnFailure: true,
    undo: {
      kind: "by",
      title: createStepTitle("step.start", { member: target.member }),
      node: target.node,
      effect: getStartEffect(target),
      deadlineMs: startMs,
      preconditions: [],
      // Before the rollback starts the member again, wait until it has finished shutting down.
      awaited: [conditions.stopped(target.member)],
      postconditions: [conditions.runs(target.member)],
    },
  });

  const stop = (
    target: MemberWithProcess,
    preconditions: readonly Condition[],
    postconditions: readonly Condition[] = [],
  ): Step => {
    const { member, node, liveness, memberConfig } = target;
    const pid = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : 0;
    return {
      title: createStepTitle("step.stop", { member }),
      node,
      effect: createStopStepCommand(getControlOrDefault(engine, memberConfig), memberConfig.settings.account, pid),
      stops: member,
      changes: true,
      deadlineMs: stopMs + (memberConfig.settings.stopWaitMs ?? 0),
      preconditions,
      postconditions: [conditions.stopped(member), ...postconditions],
      ...buildRestartRollback(target),
    };
  };

  const start = (target: MemberWithProcess, postconditions: readonly Condition[], noUndo?: MessageCode): Step => ({
    title: createStepTitle("step.start", { member: target.member }),
    node: target.node,
    effect: getStartEffect(target),
    starts: target.member,
    changes: true,
    deadlineMs: startMs,
    preconditions: [],
    postconditions,
    undo: {
      kind: "none",
      reason: createMessage(noUndo ?? `${engine}/no-undo.started`, { member: target.member }),
      // An ordinary start is taken back by stopping the server again.
      ...(noUndo === undefined && { isReversible: true }),
    },
  });

  const endHung = (target: MemberWithProcess, pid: number): Step => ({
    title: createStepTitle("step.kill", { member: target.member, pid }),
    node: target.node,
    effect: createKillStepCommand(
      getControlOrDefault(engine, target.memberConfig),
      target.memberConfig.settings.account,
      pid,
    ),
    changes: true,
    deadlineMs: killDeadlineMs,
    preconditions: [conditions.hung({ member: target.member, pid })],
    postconditions: [conditions.ended({ member: target.member, pid })],
    ...buildRestartRollback(target),
  });

  return {
    stop,
    start,
    endHung,
    /** Stops a running member or kills a hung one, then starts it. */
    restart: (
      target: MemberWithProcess,
      preconditions: readonly Condition[],
      back: readonly Condition[],
    ): readonly Step[] => {
      const pid = getHungPid(target);
      const down =
        target.memberState.kind === "stopped"
          ? []
          : [pid === null ? stop(target, preconditions) : endHung(target, pid)];
      return [...down, start(target, back)];
    },
  };
}

/**
 * Returns how the member is stopped and started. If that is unknown, returns the systemd unit `<engine>.service` as a
 * placeholder. The placeholder is never used on a host, because recoveries are blocked for such a member.
 */
function getControlOrDefault(engine: ServerEngineId, { settings }: MemberWithProcess["memberConfig"]): ServiceControl {
  return parseServiceControl(settings.control) ?? { kind: "systemd", unit: `${engine}.service` };
}
