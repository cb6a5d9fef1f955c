// Shows a rehearsal as an operation. Its runs have the measurements and the result.
import { z } from "zod";
import { createMessage } from "../../../contract/i18n/message";
import { findRehearsal } from "../../../contract/logic/leader-changes";
import { toNotes } from "../../../contract/logic/operation";
import type { Operation } from "../../../contract/model/operation";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Debt } from "../shared/debts";
import type { OperationKind } from "../shared/ledger";
import { operationRecordSchema, type Outline } from "../shared/record";

const recordSchema = operationRecordSchema.extend({ name: z.string() });
export type RehearsalRecord = z.infer<typeof recordSchema>;

export const rehearsalKind: OperationKind<RehearsalRecord> = { name: "rehearsal", schema: recordSchema, outline };

function outline({ operationId, name }: RehearsalRecord, halves: readonly RunRecord[]): Outline {
  const change = findRehearsal(halves, operationId);
  const isComplete = change?.outcome === "done" || change?.outcome === "differs";
  return {
    title: createMessage("rehearsal/operation", { name }),
    parts: (["out", "back"] as const).map((half) => describeHalf(half, halves)),
    debts: listOwedRoles(change?.from ?? null, halves),
    isComplete,
    canContinue: false,
    problems: isComplete ? [] : toNotes("", change?.notes.slice(0, 2) ?? []),
    isAcknowledged: halves.every(({ endedAt, needsAcknowledgement }) => endedAt !== null && !needsAcknowledgement),
  };
}

function describeHalf(half: "out" | "back", halves: readonly RunRecord[]): Operation["parts"][number] {
  const run = halves.findLast(({ rehearsal }) => rehearsal?.half === half);
  const unfinished = run === undefined ? "waiting" : "begun";
  const stage = run?.state === "done" ? "done" : unfinished;
  return { name: "", stage, state: createMessage(`rehearsal/half.${half}`) };
}

function listOwedRoles(member: string | null, [out, back]: readonly RunRecord[]): Debt[] {
  if (member === null || out?.state !== "done" || back?.state === "done") return [];
  return [{ kind: "role", clusterId: out.clusterId, member }];
}
