// Shows a platform's start or stop as an operation. What is left of one is planned again, so none is continued.
import type { z } from "zod";
import { createMessage } from "../../../contract/i18n/message";
import { isActive, toNotes } from "../../../contract/logic/operation";
import type { Note, Operation } from "../../../contract/model/operation";
import { platformRunSchema, type PlatformRun, type StageProgress } from "../../../contract/model/platform";
import type { Ledger, OperationKind } from "../shared/ledger";
import { operationRecordSchema, type Outline } from "../shared/record";

const recordSchema = operationRecordSchema.extend(platformRunSchema.pick({ direction: true, stages: true }).shape);
export type PlatformRecord = z.infer<typeof recordSchema>;

export const platformKind: OperationKind<PlatformRecord> = { name: "platform", schema: recordSchema, outline };

const partStages: Readonly<Record<StageProgress["state"], Operation["parts"][number]["stage"]>> = {
  waiting: "waiting",
  skipped: "waiting",
  running: "begun",
  gate: "begun",
  partly: "begun",
  failed: "begun",
  done: "done",
};

/** A cluster that was skipped because another failed is no problem of its own. */
function outline({ direction, stages, state }: PlatformRecord): Outline {
  const listNotes = (...states: readonly StageProgress["state"][]): Note[] =>
    stages.filter((one) => states.includes(one.state)).flatMap(({ name, notes }) => toNotes(name, notes));
  const failures = listNotes("failed", "partly");
  return {
    title: createMessage(`platform/${direction}`),
    parts: stages.map((one) => ({
      name: one.name,
      state: createMessage(`platform/stage.${one.state}`),
      stage: partStages[one.state],
    })),
    debts: [],
    isComplete: stages.every((one) => one.state === "done"),
    canContinue: false,
    waitsFor: listNotes("gate"),
    problems: failures.length > 0 || state === "pausing" || state === "paused" ? failures : listNotes("skipped"),
  };
}

export function toPlatformRun(record: PlatformRecord): PlatformRun {
  const { operationId, direction, operator, approvedAt, stages, state } = record;
  const ended = state === "done" || state === "interrupted" ? state : "incomplete";
  return {
    platformRunId: operationId,
    direction,
    state: isActive(record) ? "running" : ended,
    operator,
    approvedAt,
    ...(record.endedBy === "abandonment" && { isAbandoned: true }),
    stages: structuredClone(stages),
  };
}

export function findLastPlatformRun(ledger: Ledger<PlatformRecord>, clusterId: string): PlatformRun | null {
  const last = ledger.list().findLast(({ clusterIds }) => clusterIds.includes(clusterId));
  return last === undefined ? null : toPlatformRun(last);
}
