// A rolling restart is one run, or several if it was continued. This shows it as an operation.
import { createMessage } from "../../contract/i18n/message";
import { defaultApprovalMs, toNotes } from "../../contract/logic/operation";
import { getRollingProgress } from "../../contract/logic/rolling-progress";
import type { Assessment } from "../../contract/model/assessment";
import type { Note, Operation } from "../../contract/model/operation";
import type { RunRecord } from "../../contract/model/recovery";
import { listStepsToUndo, listUnrestoredSteps } from "../recovery/plan/guards";
import type { OperationKind } from "./controller";
import { describeDebt, isSettled, type Debt } from "./debts";
import type { OperationDeps } from "./execution";

export function createRollingKind(
  { runner }: Pick<OperationDeps, "runner">,
  findAssessment: (clusterId: string) => Assessment | null,
): OperationKind {
  return {
    list: () => {
      const runs = runner.listStoredRuns();
      const rolling = runs.filter((run) => run.rolling !== undefined && run.state !== "refused");
      return [...new Map(rolling.map((run) => [run.clusterId, run])).values()].map((run) => {
        const evidence = { sinceMs: run.endedAt ?? 0, assessment: findAssessment(run.clusterId), runs };
        const owed = listDebts(run).filter((debt) => !isSettled(debt, evidence));
        return describeRolling(
          run,
          owed.map((debt) => describeDebt(run.clusterName, debt)),
        );
      });
    },
    pause: (runId) => void runner.stop(runId),
    abandon: (runId) => runner.acknowledge(runId, ""),
  };
}

/** Nothing but the run shows these debts, so they end with its acknowledgement. */
function listDebts(run: RunRecord): readonly Debt[] {
  if (run.endedAt === null || run.state === "done" || !run.needsAcknowledgement) return [];
  const toDebts = (kind: Debt["kind"], index: number): Debt[] => {
    const member = run.steps[index]?.step.turnOf;
    return member === undefined ? [] : [{ kind, clusterId: run.clusterId, member }];
  };
  const stop = listStepsToUndo(run).find(({ index }) => run.steps[index]?.step.takesBack);
  return [
    ...(stop === undefined ? [] : toDebts("server", stop.index)),
    ...listUnrestoredSteps(run).flatMap(({ index }) => toDebts("setting", index)),
  ];
}

function describeRolling(run: RunRecord, owes: Note[]): Operation {
  const state = decideState(run);
  const abandonment: Operation["actions"] = state === "paused" || state === "stopped" ? ["abandon"] : [];
  return {
    operationId: run.runId,
    kind: "rolling-restart",
    title: createMessage("operation/rolling", { what: run.action, name: run.clusterName }),
    clusterIds: [run.clusterId],
    state,
    operator: run.operator,
    approvedAt: run.approvedAt,
    expiresAt: run.approvedAt + defaultApprovalMs,
    parts: listTurns(run),
    waitsFor: [],
    problems: state === "stopped" && run.verdict !== null ? toNotes("", [run.verdict]) : [],
    owes,
    actions: state === "running" && run.state !== "verifying" ? ["pause"] : abandonment,
  };
}

function decideState(run: RunRecord): Operation["state"] {
  const isStopAsked = run.acts.some(({ kind }) => kind === "stop-asked");
  if (run.endedAt === null) return isStopAsked ? "pausing" : "running";
  if (run.state === "done") return "done";
  if (!run.needsAcknowledgement) return "abandoned";
  return isStopAsked && getRollingProgress(run) !== null ? "paused" : "stopped";
}

function listTurns({ steps, rolling }: RunRecord): Operation["parts"] {
  const members = [...(rolling?.leftOut ?? []), ...new Set(steps.flatMap(({ step }) => step.turnOf ?? []))];
  return members.map((name) => {
    const states = steps.filter(({ step }) => step.turnOf === name).map(({ state }) => state);
    const isBegun = states.some((state) => state !== "waiting" && state !== "skipped");
    const unfinished = isBegun ? "begun" : "waiting";
    const stage = states.every((state) => state === "kept" || state === "already") ? "done" : unfinished;
    return { name, stage, state: createMessage(`operation/part.${stage}`) };
  });
}
