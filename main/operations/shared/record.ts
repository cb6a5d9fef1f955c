// The one record of a long operation, and the states that it passes through.
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import type { Message } from "../../../contract/i18n/message";
import { defaultApprovalMs, isActive, isUnfinished } from "../../../contract/logic/operation";
import {
  noteSchema,
  operationStateSchema,
  type Note,
  type Operation,
  type OperationState,
} from "../../../contract/model/operation";
import { debtSchema, type Debt } from "./debts";

/** Each kind adds the fields of its plan. */
export const operationRecordSchema = z.object({
  operationId: z.string(),
  clusterIds: z.array(z.string()),
  state: operationStateSchema,
  /** Set if an operator gave it up, or if somebody else started the servers of a host that was taken out. */
  endedBy: z.enum(["abandonment", "start"]).optional(),
  operator: z.string(),
  reason: z.string(),
  approvedAt: z.number(),
  expiresAt: z.number(),
  updatedAt: z.number(),
  waitsFor: z.array(noteSchema),
  /** Why it has stopped or paused. */
  problems: z.array(noteSchema),
  /** The debts that were paid by others or given up. A later failure does not make them owed again. */
  settled: z.array(debtSchema),
  /** Runs that belong to it although the journal does not say so. */
  adoptedRunIds: z.array(z.string()).optional(),
});
export type OperationRecord = z.infer<typeof operationRecordSchema>;

/** What a kind reads from its plan and its runs. */
export interface Outline {
  readonly title: Message;
  readonly parts: Operation["parts"];
  /** What it has changed for its work, and has not put back. */
  readonly debts: readonly Debt[];
  readonly isComplete: boolean;
  readonly canContinue: boolean;
  readonly waitsFor?: Note[];
  /** They count if the record has none. */
  readonly problems?: Note[];
  /** Set while a host stays out of service, as was asked. */
  readonly isOut?: boolean;
  /** Set once an operator has acknowledged its failure. */
  readonly isAcknowledged?: boolean;
}

type Approval = Pick<OperationRecord, "operationId" | "clusterIds" | "operator" | "reason" | "approvedAt">;

export function createRecord(approval: Approval): OperationRecord {
  const { approvedAt } = approval;
  return {
    ...approval,
    state: "running",
    expiresAt: approvedAt + defaultApprovalMs,
    updatedAt: approvedAt,
    waitsFor: [],
    problems: [],
    settled: [],
  };
}

export function reopenRecord<R extends OperationRecord>(record: R): R {
  return { ...record, state: "running", endedBy: undefined, waitsFor: [], problems: [], settled: [] };
}

function listProblems({ problems }: OperationRecord, outline: Outline): Note[] {
  return problems.length > 0 ? problems : (outline.problems ?? []);
}

export function listUnsettledDebts({ settled }: OperationRecord, { debts }: Outline): readonly Debt[] {
  return debts.filter((debt) => !settled.some((one) => isDeepStrictEqual(one, debt)));
}

/** Decides the state of an operation whose work has just ended. */
export function decideEnd(record: OperationRecord, outline: Outline): OperationState {
  if (record.endedBy === "abandonment") return "replaced";
  if (listProblems(record, outline).length > 0) return "stopped";
  if (outline.isOut === true) return "out";
  return outline.isComplete ? "done" : "paused";
}

/** A run in doubt may turn out to have succeeded after its operation has stopped, or its process has ended. */
export function isDoneAfterAll(record: OperationRecord, outline: Outline): boolean {
  return isUnfinished(record) && outline.isComplete && listProblems(record, outline).length === 0;
}

/** A failure must be acknowledged before its repair, so an acknowledgement ends only an operation with nothing left. */
function isGivenUp(record: OperationRecord, outline: Outline, isOwing: boolean): boolean {
  if (isActive(record)) return false;
  if (record.endedBy === "abandonment") return true;
  return isUnfinished(record) && outline.isAcknowledged === true && !outline.canContinue && !isOwing;
}

function listActions(record: OperationRecord, outline: Outline, isOwing: boolean): Operation["actions"] {
  if (isActive(record)) return record.state === "running" && record.endedBy === undefined ? ["pause"] : [];
  if (record.state === "out") return ["continue"];
  const isOpen = isUnfinished(record) && !isGivenUp(record, outline, isOwing);
  if (!isOpen && !isOwing) return [];
  const hasWork = isOpen || record.endedBy === "start";
  return hasWork && outline.canContinue ? ["continue", "abandon"] : ["abandon"];
}

/** What an operation in progress has changed is part of its work, so it owes nothing yet. */
export function describeOperation(
  kind: Operation["kind"],
  record: OperationRecord,
  outline: Outline,
  owes: Note[],
): Operation {
  const { operationId, clusterIds, operator, approvedAt, expiresAt } = record;
  const isOwing = owes.length > 0;
  return {
    operationId,
    kind,
    title: outline.title,
    clusterIds,
    state: isGivenUp(record, outline, isOwing) ? "abandoned" : record.state,
    operator,
    approvedAt,
    expiresAt,
    parts: outline.parts,
    waitsFor: isActive(record) ? (outline.waitsFor ?? record.waitsFor) : [],
    problems: listProblems(record, outline),
    owes: isActive(record) ? [] : owes,
    actions: listActions(record, outline, isOwing),
  };
}
