// Shows a platform's start or stop as an operation. What is left of one is planned again, so none is continued.
import { createMessage } from "../../contract/i18n/message";
import { defaultApprovalMs, isUnfinished, toNotes } from "../../contract/logic/operation";
import type { Operation } from "../../contract/model/operation";
import type { PlatformRun, StageProgress } from "../../contract/model/platform";
import type { OperationController, OperationKind } from "../operation/controller";
import type { Progress } from "../operation/execution";
import type { PlatformStore } from "./store";

export function createPlatformKind(platforms: PlatformStore, operations: OperationController): OperationKind {
  return {
    list: () => platforms.listRuns().map((run) => describeRun(run, operations.findProgress(run.platformRunId))),
    abandon: (operationId) => {
      const run = platforms.listRuns().find(({ platformRunId }) => platformRunId === operationId);
      if (run !== undefined) platforms.setRun({ ...run, isAbandoned: true });
    },
  };
}

const partStages: Readonly<Record<StageProgress["state"], Operation["parts"][number]["stage"]>> = {
  waiting: "waiting",
  skipped: "waiting",
  running: "begun",
  gate: "begun",
  partly: "begun",
  failed: "begun",
  done: "done",
};

function describeRun(run: PlatformRun, progress: Progress | undefined): Operation {
  const { stages, approvedAt } = run;
  const state = decideState(run, progress);
  const listNotes = (...states: readonly StageProgress["state"][]): Operation["problems"] =>
    stages.filter((one) => states.includes(one.state)).flatMap(({ name, notes }) => toNotes(name, notes));
  const abandonment: Operation["actions"] = isUnfinished({ state }) ? ["abandon"] : [];
  return {
    operationId: run.platformRunId,
    kind: "platform",
    title: createMessage(`platform/${run.direction}`),
    clusterIds: stages.map(({ clusterId }) => clusterId),
    state,
    operator: run.operator,
    approvedAt,
    expiresAt: approvedAt + defaultApprovalMs,
    parts: stages.map((one) => ({
      name: one.name,
      state: createMessage(`platform/stage.${one.state}`),
      stage: partStages[one.state],
    })),
    waitsFor: listNotes("gate"),
    problems: listNotes("failed", "partly"),
    owes: [],
    actions: state === "running" ? ["pause"] : abandonment,
  };
}

function decideState({ state, isAbandoned }: PlatformRun, progress: Progress | undefined): Operation["state"] {
  if (isAbandoned) return "abandoned";
  if (state === "running") return progress?.state ?? "running";
  return state === "incomplete" ? "stopped" : state;
}
