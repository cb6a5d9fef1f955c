import { createMessage, type Message } from "../../../../contract/i18n/message";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { Condition, PlanLookup, RecoveryAction, Step } from "../../api/recovery";
import type { ServerEngineId } from "../messages";
import {
  getHungPid,
  isMemberStateUnknown,
  listMemberStopStartBlockers,
  type MemberWithProcess,
} from "../process/member-process";
import { defineMemberAction, type MemberActionDefinition } from "./member-action";

/** What an engine adds to the restart of one member. */
export interface RestartDetails extends Omit<PartialRecoveryPlan, "steps"> {
  /** The conditions under which a running member may be stopped. */
  readonly safeToStop: readonly Condition[];
  readonly safeToStart?: readonly Condition[];
  /** The conditions that show that the member is back. They are also part of the goal. */
  readonly recovered: readonly Condition[];
  readonly beforeStop?: readonly Step[];
  readonly beforeStart?: readonly Step[];
  readonly afterStart?: readonly Step[];
  readonly wrongRole?: Step["wrongRole"];
}

interface RestartDefinition<S, M> extends Omit<MemberActionDefinition<S, M>, "plan" | "baseEffect" | "describeTarget"> {
  readonly engine: ServerEngineId;
  /** The default is an interruption. */
  readonly baseEffect?: RecoveryAction<S>["baseEffect"];
  /** Usually the result of `createStopStartStepBuilders`. */
  readonly steps: {
    stop(member: M, preconditions: readonly Condition[]): Step;
    endHung(member: M, pid: number): Step;
    start(member: M, postconditions: readonly Condition[]): Step;
  };
  /** Replaces the usual check, for an engine whose own tools can stop and start a server. */
  readonly listControlBlockers?: (member: M) => readonly Message[];
  /** Returns true if its peers or its coordinator show that a member that cannot be queried serves no one. */
  readonly isKnownOutOfService?: (snapshot: S, member: M) => boolean;
  readonly describeRestart: (snapshot: S, member: M, lookUp?: PlanLookup) => RestartDetails;
}

function isRunning({ memberState }: MemberWithProcess): boolean {
  return memberState.kind !== "stopped" && memberState.kind !== "hung" && !isMemberStateUnknown(memberState);
}

/**
 * Creates the recovery that starts a stopped member, kills and starts a hung one, or restarts a running one. A member in an
 * unknown state is refused, because it may be serving clients.
 */
export function createRestartAction<S, M extends MemberWithProcess>({
  engine,
  steps,
  baseEffect = "interruption",
  listControlBlockers = (member) => listMemberStopStartBlockers(engine, member),
  isKnownOutOfService,
  listMemberBlockers,
  describeRestart,
  ...action
}: RestartDefinition<S, M>): RecoveryAction<S> {
  return defineMemberAction<S, M>({
    traits: ["start"],
    ...action,
    baseEffect,
    describeTarget: (_snapshot, member) => ({ starts: member.member, ...(isRunning(member) && { isRunning: true }) }),
    listMemberBlockers: (snapshot, member) => [
      ...listControlBlockers(member),
      ...(isMemberStateUnknown(member.memberState) && isKnownOutOfService?.(snapshot, member) !== true
        ? [createMessage(`${engine}/not-read`, { member: member.member })]
        : (listMemberBlockers?.(snapshot, member) ?? [])),
    ],
    plan: (snapshot, member, _options, lookUp) => {
      const {
        safeToStop,
        safeToStart,
        recovered,
        beforeStop = [],
        beforeStart = [],
        afterStart = [],
        wrongRole,
        ...rest
      } = describeRestart(snapshot, member, lookUp);
      const pid = getHungPid(member);
      const stop =
        member.memberState.kind === "stopped"
          ? []
          : [pid === null ? steps.stop(member, safeToStop) : steps.endHung(member, pid)];
      const start = {
        ...steps.start(member, recovered),
        starts: member.member,
        ...(safeToStart && { preconditions: safeToStart }),
        ...(wrongRole && { wrongRole }),
      };
      return mergePartialRecoveryPlans(
        { steps: [...beforeStop, ...stop, ...beforeStart, start, ...afterStart], goal: recovered },
        rest,
      );
    },
  });
}
