import { isDeepStrictEqual } from "node:util";
import { getNamedMember } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { findSuccessCaveat } from "../../../../contract/logic/run-caveat";
import type { RunRecord } from "../../../../contract/model/recovery";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { Condition } from "../../../engines/api/recovery";
import { concludeTask } from "../../../../contract/logic/tasks";

export function listFailedParts({ steps }: RunRecord): readonly string[] {
  return steps
    .filter(({ isLeftUndone, state }) => isLeftUndone && state !== "kept")
    .flatMap(({ step }) => step.independentPart ?? []);
}

/** Returns the goal without the conditions that only the failed independent parts would have brought about. */
export function getRemainingGoal(run: RunRecord): readonly Condition[] {
  const parts = listFailedParts(run);
  return run.goal.filter((condition) => {
    const providers = run.steps
      .filter(
        ({ step, cleansUp }) =>
          cleansUp === undefined && step.postconditions.some((one) => isDeepStrictEqual(one, condition)),
      )
      .map(({ step }) => step.independentPart);
    if (providers.includes(undefined)) return true;
    return !parts.some(
      (part) => providers.includes(part) || (part !== run.target && part === getNamedMember(condition.facts)),
    );
  });
}

/** Whom the new leader refuses shows only in a comparison with the old one, so no health rule finds it afterwards. */
function recallClientWarning({ clientWarning }: RunRecord): Message | null {
  if (clientWarning === undefined) return null;
  return createMessage("recovery/done-refuses-clients", { ...clientWarning.facts, warning: clientWarning.code });
}

/**
 * Returns the state and verdict of a run that has reached its remaining goal. With a part left undone the state is
 * `failed`, so that scripts, patches and alerts do not take the run for a success.
 */
export function concludeRun(run: RunRecord, success: Message): readonly ["done" | "failed", Message] {
  if (hasRecoveryTrait(run, "task")) return concludeTask(run);
  // A stopped cluster is critical by intent.
  if (hasRecoveryTrait(run, "cluster-stop")) return ["done", createMessage("recovery/verified")];
  const isServing = findSuccessCaveat({ verdict: success }) === null;
  if (listFailedParts(run).length === 0) return ["done", isServing ? (recallClientWarning(run) ?? success) : success];
  return [
    "failed",
    isServing ? createMessage("recovery/done-partly") : createMessage("recovery/done-partly-critical", success.facts),
  ];
}
