// Adds up the outcomes of a unit's chunks.
import { z } from "zod";
import { createMessage, type Message } from "../../../contract/i18n/message";
import {
  copyVerdictSchema,
  unitResultSchema,
  type CopyResult,
  type CopyVerdict,
} from "../../../contract/model/verification";
import type { DataUnit, ValidatedChunk } from "../../engines/shared/verify/api";
import { maxCountedDifferences, type ItemOutcome } from "./compare-items";

export const unitProgressSchema = z.object({
  result: unitResultSchema,
  /** The members that are still being compared. The unit is finished when there are none. */
  members: z.array(z.string()),
  /** Where to continue. It can hold one key, so it never leaves the progress file. */
  cursor: z.string().nullable(),
  progress: z.number(),
  hasOwnFinding: z.boolean(),
});
export type UnitProgress = z.infer<typeof unitProgressSchema>;

export function startUnit({ name, leader, sizeBytes, copies, exemption, hasOwnFinding }: DataUnit): UnitProgress {
  const members = copies.map(({ member }) => member);
  const pending = members.map((member): CopyResult => ({
    member,
    verdict: "pending",
    differentCount: 0,
    changingCount: 0,
    coverage: 0,
  }));
  const unit: UnitProgress = {
    result: { name, leader, sizeBytes, checkedAt: null, copies: pending },
    members,
    cursor: null,
    progress: 0,
    hasOwnFinding: hasOwnFinding === true,
  };
  if (exemption !== undefined) exemptUnit(unit, exemption);
  for (const { member, skipped } of copies) if (skipped !== undefined) dropCopies(unit, [member], "skipped", skipped);
  endIfAlone(unit);
  return unit;
}

/** Gives the members' copies this verdict unless they have a worse one. */
function markCopies(
  unit: UnitProgress,
  members: readonly string[],
  verdict: CopyVerdict,
  note?: Message,
): readonly CopyResult[] {
  const order = copyVerdictSchema.options;
  const copies = unit.result.copies.filter(({ member }) => members.includes(member));
  for (const copy of copies) {
    const isWorse = order.indexOf(verdict) < order.indexOf(copy.verdict);
    if (isWorse) copy.verdict = verdict;
    if (note !== undefined && (isWorse || copy.note === undefined)) copy.note = note;
  }
  return copies;
}

export function dropCopies(unit: UnitProgress, members: readonly string[], verdict: CopyVerdict, note: Message): void {
  markCopies(unit, members, verdict, note);
  unit.members = unit.members.filter((member) => !members.includes(member));
  if (unit.members.length === 0) Object.assign(unit, { cursor: null, progress: 1 });
}

export function exemptUnit(unit: UnitProgress, reason: Message): void {
  unit.result.isExempt = true;
  dropCopies(unit, unit.members, "skipped", reason);
}

/** Ends a unit that has lost its leader's copy or all others. */
export function endIfAlone(unit: UnitProgress): void {
  const { leader } = unit.result;
  if (leader !== null && (unit.members.length < 2 || !unit.members.includes(leader)))
    dropCopies(unit, unit.members, "skipped", createMessage("verify/skip.no-peer"));
}

export function addItemOutcomes(
  unit: UnitProgress,
  outcomes: readonly ItemOutcome[],
  mismatchNote: Message | undefined,
): void {
  for (const { odd, differing, lacksMajority } of outcomes) {
    for (const copy of markCopies(unit, odd, "different", mismatchNote)) {
      if (mismatchNote === undefined) copy.differentCount += 1;
      if (lacksMajority) copy.lacksMajority = true;
    }
    if (mismatchNote !== undefined) dropCopies(unit, differing, "skipped", mismatchNote);
  }
  const ruined = unit.result.copies
    .filter((copy) => copy.differentCount >= maxCountedDifferences)
    .map(({ member }) => member);
  dropCopies(unit, ruined, "different", createMessage("verify/copy.many"));
  endIfAlone(unit);
  for (const { undecided, isUnreadable } of outcomes) {
    const members = undecided.filter((member) => unit.members.includes(member));
    if (isUnreadable) markCopies(unit, members, "skipped", createMessage("verify/skip.unreadable-items"));
    else for (const copy of markCopies(unit, members, "changing")) copy.changingCount += 1;
  }
}

export function addValidation(unit: UnitProgress, { outcomes }: ValidatedChunk): void {
  for (const { member, verdict, note, coverage, lacksMajority } of outcomes) {
    for (const copy of markCopies(unit, [member], verdict, note)) {
      if (coverage !== undefined) copy.coverage = coverage;
      if (lacksMajority) copy.lacksMajority = true;
    }
    if (verdict === "skipped") dropCopies(unit, [member], verdict, note);
  }
}

export function advanceUnit(unit: UnitProgress, next: string | null, progress: number): void {
  if (unit.members.length === 0) return;
  unit.cursor = next;
  // An engine's progress rests on estimated sizes.
  unit.progress = next === null ? 1 : Math.min(progress, 0.99);
  for (const copy of unit.result.copies.filter(({ member }) => unit.members.includes(member))) {
    // What lies below an unreadable item was never listed, so the end of the walk is not the end of the data.
    copy.coverage = copy.verdict === "skipped" ? Math.min(progress, 0.99) : unit.progress;
    if (next === null && copy.verdict === "pending") copy.verdict = "equal";
  }
  if (next === null) unit.members = [];
}
