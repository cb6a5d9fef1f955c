// Saved writes are still missing on the new leader, so their finding outlasts the advice to save them.
import type { Message } from "../i18n/message";
import type { Assessment } from "../model/assessment";
import type { RunRecord } from "../model/recovery";
import { findOffer, hasRecoveryTrait, isLeaderChange } from "./traits";

export const writesSavedCode = "team/save.done";

/** Replaces the suggestion to save a member's writes by the path of their file, until the next leader change or way back. */
export function markSavedWrites(assessment: Assessment, runs: readonly RunRecord[]): Assessment {
  const ordered = runs.toSorted((one, other) => one.approvedAt - other.approvedAt);
  const saves = ordered
    .slice(ordered.findLastIndex((run) => isLeaderChange(run) || hasRecoveryTrait(run, "rewind", "rebuild")) + 1)
    .filter((run) => run.state === "done" && hasRecoveryTrait(run, "saves-writes"));
  const offer = findOffer(assessment, "saves-writes");
  if (offer === undefined || saves.length === 0) return assessment;
  const findResult = (member: string): Message | undefined =>
    saves.findLast(({ target }) => target === member)?.steps.at(-1)?.result;
  const targets = offer.targets.map((one) => {
    const result = findResult(one.target);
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
