import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { Condition, PlanLookup, RecoveryAction, Step } from "../../api/recovery";
import type { ServerEngineId } from "../messages";
import { getHungPid, listMemberStopStartBlockers, type MemberWithProcess } from "../process/member-process";

interface StopClusterDefinition<S, M> {
  readonly engine: ServerEngineId;
  readonly steps: { stop(member: M, preconditions: readonly Condition[]): Step; endHung(member: M, pid: number): Step };
  /** In the order in which they stop. A leader comes after all that could succeed it, so that no failover begins. */
  readonly listMembers: (snapshot: S) => readonly M[];
  /** Returns true if there is something to stop besides the members' processes. */
  readonly hasWork?: (snapshot: S) => boolean;
  /** Plans what comes before the first stop, such as a checkpoint. */
  readonly prepare?: (snapshot: S, lookUp: PlanLookup) => PartialRecoveryPlan;
}

/** Creates the recovery that stops every running member. It also completes a stop that was interrupted. */
export function createStopClusterAction<S, M extends MemberWithProcess>(
  definition: StopClusterDefinition<S, M>,
): RecoveryAction<S> {
  const { engine, steps, listMembers, hasWork, prepare } = definition;
  const listRunning = (snapshot: S): readonly M[] =>
    listMembers(snapshot).filter(({ memberState: { kind } }) => kind !== "stopped" && kind !== "unseen");
  const buildStop = (member: M): Step => {
    const pid = getHungPid(member);
    // A rollback would start servers in the reverse order, without the checks of a start, and perhaps as the power goes.
    const { rollsBackOnFailure: _rollsBack, ...step } =
      pid === null ? steps.stop(member, []) : steps.endHung(member, pid);
    return { ...step, undo: { kind: "none", reason: createMessage("platform/no-undo.stopped"), isReversible: true } };
  };
  return {
    action: `${engine}/stop-cluster`,
    traits: ["cluster-stop"],
    baseEffect: "interruption",
    answers: [],
    verifyWithinMs: 60_000,
    blockers: () => [],
    targets: (snapshot) =>
      listRunning(snapshot).length > 0 || hasWork?.(snapshot) === true ? [{ target: "all", blockers: [] }] : [],
    plan: (snapshot, _target, _options, lookUp = () => null) => {
      const running = listRunning(snapshot);
      const unseen = listMembers(snapshot)
        .filter(({ memberState }) => memberState.kind === "unseen")
        .map(({ member }) => member);
      return mergePartialRecoveryPlans(
        { warnings: [createWarning("platform/warning.stays-down", ["clients-refused now"])] },
        prepare?.(snapshot, lookUp) ?? {},
        {
          steps: running.map(buildStop),
          blockers: running.flatMap((member) => listMemberStopStartBlockers(engine, member)),
          warnings:
            unseen.length === 0
              ? []
              : [createWarning("platform/warning.not-stopped", [], { members: unseen.join(", ") })],
          goal: running.map(({ member }) => createMessage(`${engine}/holds.stopped`, { member })),
        },
      );
    },
  };
}

export function putLast<M>(members: readonly M[], isLast: (member: M) => boolean): readonly M[] {
  return members.toSorted((one, other) => Number(isLast(one)) - Number(isLast(other)));
}
