// A rolling restart is an operation with one run for each approval: the first, and one each time it is continued.
import { z } from "zod";
import { createMessage } from "../../../contract/i18n/message";
import { defaultApprovalMs, toNotes } from "../../../contract/logic/operation";
import { getRollingProgress } from "../../../contract/logic/rolling-progress";
import type { Operation } from "../../../contract/model/operation";
import type { RunRecord, RunStep } from "../../../contract/model/recovery";
import { isRunUnresolved } from "../../recovery/runner/journal/run-state";
import { listStepsToUndo, listUnrestoredSteps } from "../../recovery/runner/plan/guards";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import { logStoreFailure } from "../../base/store/store-error";
import type { OperationController } from "./controller";
import type { Debt } from "./debts";
import { markReplaced } from "./ledger";
import { createRecord, operationRecordSchema, reopenRecord, type Outline } from "./record";

const recordSchema = operationRecordSchema.extend({ action: z.string(), name: z.string() });
type RollingRecord = z.infer<typeof recordSchema>;

/** The runner approves and executes these runs by itself. Returns the function that it must tell of each change of a run. */
export function followRollingRestarts(operations: OperationController): (run: RunRecord) => void {
  const { runner } = operations.deps;
  const ledger = operations.register({
    name: "rolling-restart",
    schema: recordSchema,
    outline: (record, runs) => outlineRolling(runner, record, runs),
  });
  const followed = new Map<string, { readonly record: RollingRecord; readonly end: () => void }>();

  async function follow(run: RunRecord, operationId: string): Promise<void> {
    const { clusterId, clusterName: name, action, operator, reason, approvedAt } = run;
    const first = ledger.list().find((one) => one.operationId === operationId) ?? {
      ...createRecord({ operationId, clusterIds: [clusterId], operator, reason, approvedAt }),
      action,
      name,
    };
    const record = { ...reopenRecord(first), expiresAt: approvedAt + defaultApprovalMs };
    const ended = new Promise<void>((end) => followed.set(run.runId, { record, end }));
    await operations.launch({ ...ledger.createExecution(record), stopsRunOnPause: true }, () => ended);
    await ledger.replaceEarlier(record, (earlier) => (earlier.action === action ? markReplaced(earlier) : earlier));
  }

  return (run) => {
    const { runId, operationId, rolling, state, endedAt } = run;
    if (rolling === undefined || operationId === undefined || state === "approved") return;
    if (endedAt === null && !followed.has(runId))
      follow(run, operationId).catch((error: unknown) => logStoreFailure("rolling-restart", error));
    const own = followed.get(runId);
    if (own !== undefined && isStopAsked(run)) own.record.state = "pausing";
    if (endedAt === null) return;
    followed.delete(runId);
    own?.end();
  };
}

function outlineRolling(runner: RecoveryRunner, record: RollingRecord, all: readonly RunRecord[]): Outline {
  const title = createMessage("operation/rolling", { what: record.action, name: record.name });
  const runs = all.filter(({ state }) => state !== "refused");
  const last = runs.at(-1) ?? all.at(-1);
  if (last === undefined) return { title, parts: [], debts: [], isComplete: false, canContinue: false };
  const hasRest = getRollingProgress(last) !== null;
  const hasFailed = last.endedAt !== null && last.state !== "done" && !(isStopAsked(last) && hasRest);
  return {
    title,
    parts: listTurns(last),
    debts: runs.flatMap((run) => listDebts(runner, run)),
    isComplete: last.state === "done",
    canContinue: hasRest && !isRunUnresolved(last),
    waitsFor: toNotes("", [runner.findWait(last.runId) ?? []].flat()),
    problems: hasFailed ? toNotes("", [last.verdict ?? []].flat()) : [],
    isAcknowledged: last.endedAt !== null && !last.needsAcknowledgement && !hasRest,
  };
}

/** No reading shows that a setting is as it was, but a later run may have sent the same command. */
function listDebts(runner: RecoveryRunner, run: RunRecord): Debt[] {
  const { clusterId, steps, endedAt } = run;
  if (endedAt === null || run.state === "done") return [];
  const toDebts = (kind: Debt["kind"], index: number): Debt[] => {
    const member = steps[index]?.step.turnOf;
    return member === undefined ? [] : [{ kind, clusterId, member }];
  };
  const later = runner.listStoredRuns().filter((one) => one.clusterId === clusterId && one.approvedAt > run.approvedAt);
  const laterCommands = later.flatMap((one) => one.steps.filter(isStepDone)).map(({ step }) => step.shown);
  const settings = listUnrestoredSteps(run).filter(({ undo }) => !laterCommands.includes(undo.shown));
  const stop = listStepsToUndo(run).find(({ index }) => steps[index]?.step.takesBack);
  return [
    ...(stop === undefined ? [] : toDebts("server", stop.index)),
    ...settings.flatMap(({ index }) => toDebts("setting", index)),
  ];
}

function isStopAsked({ acts }: RunRecord): boolean {
  return acts.some(({ kind }) => kind === "stop-asked");
}

function isStepDone({ state }: RunStep): boolean {
  return state === "kept" || state === "already";
}

function listTurns({ steps, rolling, endedAt }: RunRecord): Operation["parts"] {
  const members = [...(rolling?.leftOut ?? []), ...new Set(steps.flatMap(({ step }) => step.turnOf ?? []))];
  return members.map((name) => {
    const own = steps.filter(({ step }) => step.turnOf === name);
    const present = own.findLast(({ state }) => state !== "waiting" && state !== "skipped");
    if (own.every(isStepDone)) return { name, stage: "done", state: createMessage("operation/part.done") };
    if (present === undefined) return { name, stage: "waiting", state: createMessage("operation/part.waiting") };
    return {
      name,
      stage: "begun",
      state: endedAt === null ? present.step.title : createMessage("operation/part.begun"),
    };
  });
}
