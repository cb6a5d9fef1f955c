// Saved writes are still missing on the new leader, so their finding outlasts the advice to save them.
import { getNamedMember } from "../i18n/facts";
import type { Message } from "../i18n/message";
import type { Assessment } from "../model/assessment";
import type { Plan, RunRecord } from "../model/recovery";
import { findOffer, hasRecoveryTrait, isLeaderChange } from "./traits";

export const writesSavedCode = "team/save.done";

const savingCodes: readonly string[] = ["team/warning.stranded", "team/warning.stranded-keys", writesSavedCode];

/** A plan that has compared its target says itself what that holds, and saves it. */
export function omitAdviceToSave(warnings: readonly Message[], { target, comparisons = [] }: Plan): readonly Message[] {
  const isCompared = comparisons.some(({ member }) => member === target);
  return warnings.filter(({ code }) => !isCompared || !savingCodes.includes(code));
}

/** Returns the message that names the file with a member's lost writes, if one of these runs has saved them. */
export function findSavedWrites(runs: readonly RunRecord[], member: string): Message | undefined {
  return runs
    .toSorted((one, other) => one.approvedAt - other.approvedAt)
    .flatMap(({ steps, target }) =>
      // Older journals name the member only as the run's target.
      steps.flatMap(({ result }) =>
        result?.code === writesSavedCode && (getNamedMember(result.facts) ?? target) === member ? [result] : [],
      ),
    )
    .at(-1);
}

/** A file has what a member holds now only if it was saved after the last leader change or way back. */
export function findCurrentSave(runs: readonly RunRecord[], member: string): Message | undefined {
  const ordered = runs.toSorted((one, other) => one.approvedAt - other.approvedAt);
  const lastChange = ordered.findLastIndex((run) => isLeaderChange(run) || hasRecoveryTrait(run, "rewind", "rebuild"));
  return findSavedWrites(ordered.slice(lastChange + 1), member);
}

/** Replaces the suggestion to save a member's writes by the path of their file. */
export function markSavedWrites(assessment: Assessment, runs: readonly RunRecord[]): Assessment {
  const offer = findOffer(assessment, "saves-writes");
  if (offer === undefined || !runs.some((run) => hasRecoveryTrait(run, "saves-writes"))) return assessment;
  const targets = offer.targets.map((one) => {
    const result = findCurrentSave(runs, one.target);
    return result === undefined ? one : { ...one, notSuggested: [result] };
  });
  return {
    ...assessment,
    recoveries: assessment.recoveries.map((one) => (one === offer ? { ...offer, targets } : one)),
  };
}

export function areWritesSaved(assessment: Assessment, member: string): boolean {
  const own = findOffer(assessment, "saves-writes")?.targets.find(({ target }) => target === member);
  return own?.notSuggested?.[0]?.code === writesSavedCode;
}
