// Plans what is left of a rebuild's first run once the leader has the restored data. Readings decide, not the journal.
import { createMessage } from "../../../../contract/i18n/message";
import type { RunRecord } from "../../../../contract/model/recovery";
import { mergePartialRecoveryPlans } from "../../../engines/api/plan-parts";
import type { Condition, Step } from "../../../engines/api/recovery";
import { isOutOfReach } from "../../../engines/shared/safety/total-loss";
import { wasStepSent } from "../../../recovery/runner/journal/run-state";
import type { ComposedRecovery } from "../../../recovery/runner/plan/composed";
import { planForGoneMembers } from "./compose";

/** The approval covers the members whose files the first run has moved aside. */
export function listFollowers({ steps, target }: RunRecord): readonly string[] {
  const emptied = steps.flatMap(({ step: { task } }) => (task?.kind === "set-aside" ? task.member : []));
  return emptied.filter((member) => member !== target);
}

/** Returns the version of the data that the run has, or may have, put in place. */
export function findInstalledVersion({ steps }: RunRecord): string | null {
  const sent = steps.filter((one) => wasStepSent(one) && one.state !== "broken");
  return sent.flatMap(({ step: { task } }) => (task?.kind === "install" ? task.version : []))[0] ?? null;
}

export function composeFinish(first: RunRecord): ComposedRecovery {
  const attested = (first.effects ?? []).flatMap(({ unlessOff }) => unlessOff ?? []);
  return {
    action: first.action,
    traits: ["rebuilds-from-backup", "needs-redirect"],
    baseEffect: "change",
    preparesMembers: true,
    plan: (engine, snapshot, lookUp = () => null) => {
      const rebuild = engine.backups?.rebuild;
      const members = rebuild?.listMembers(snapshot, lookUp) ?? [];
      const leader = members.find(({ member }) => member === first.target);
      if (rebuild === undefined || leader === undefined)
        return mergePartialRecoveryPlans({
          blockers: [createMessage("recovery/target-unknown", { target: first.target })],
        });

      const gone = members.filter((one) => isOutOfReach(one) && attested.includes(one.node));
      const order = {
        leader: leader.member,
        followers: listFollowers(first),
        gone: gone.map(({ member }) => member),
        version: findInstalledVersion(first) ?? "",
      };
      const planned = rebuild.planLeader(snapshot, order);
      const holds = (condition: Condition): boolean => engine.recovery.evaluateCondition(snapshot, condition) === null;
      return mergePartialRecoveryPlans(
        { blockers: rebuild.listBlockers(snapshot), assumptions: leader.isDown ? [leader.conditions.filled] : [] },
        planForGoneMembers(gone, rebuild.fenceAction),
        { ...planned, steps: listRemainingSteps(planned.steps ?? [], holds) },
      );
    },
  };
}

/** A step that shows its effect proves those before it, whose own effect it may have ended. */
export function listRemainingSteps(steps: readonly Step[], holds: (condition: Condition) => boolean): readonly Step[] {
  const lastDone = steps.findLastIndex(
    ({ postconditions }) => postconditions.length > 0 && postconditions.every(holds),
  );
  return steps.slice(lastDone + 1);
}
