// Starts or stops a platform's clusters in turn.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { toNotes } from "../../../contract/logic/operation";
import { findSuccessCaveat } from "../../../contract/logic/run-caveat";
import { findOffer } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import { hostUnreachableCode } from "../../../contract/model/host-codes";
import type { PlatformPlan, PlatformStage, StageProgress } from "../../../contract/model/platform";
import type { Plan, PlanResponse, RunRecord } from "../../../contract/model/recovery";
import { describeFailure, Halt, save, waitUntilClear, type Execution, type Obstacle } from "../shared/execution";
import type { Purpose } from "../shared/rules";
import { acknowledge, runWhenReady } from "../shared/runs";
import { findServiceFault, listStoppedMembers, measureAbsence } from "../../monitor/problems/service-fault";
import type { PlatformRecord } from "./operation";
import { findUnapprovedChange, isNeedless, type PlatformDeps } from "./plan";
import { hasTarget, startGraceMs } from "./planned-stops";

export interface PlatformExecution extends Execution {
  readonly platform: PlatformDeps;
  readonly record: PlatformRecord;
}

type StageOutcome = Pick<StageProgress, "state" | "notes">;

interface Turn {
  readonly execution: PlatformExecution;
  readonly stage: PlatformStage;
  readonly progress: StageProgress;
}

export function listStages(plan: PlatformPlan): StageProgress[] {
  return plan.stages.map(({ clusterId, name, plans }) => ({
    clusterId,
    name,
    hasPlans: plans.length > 0,
    state: "waiting",
    notes: [],
    runIds: [],
  }));
}

export async function runPlatformPlan(execution: PlatformExecution, plan: PlatformPlan): Promise<void> {
  for (const [index, stage] of plan.stages.entries()) {
    const progress = execution.record.stages[index];
    if (progress === undefined) throw new Error(`${stage.name} has no progress`);
    const turn = { execution, stage, progress };
    const skipped = explainSkip(turn);
    await report(turn, skipped === null ? await runStage(turn).catch(toFailure) : { state: "skipped", notes: skipped });
  }
}

function report({ execution, progress }: Turn, change: Partial<StageProgress>): Promise<void> {
  Object.assign(progress, change);
  return save(execution);
}

function explainSkip({ execution, stage }: Turn): Message[] | null {
  if (stage.isLeftOut) return stage.notes;
  if (execution.record.state === "pausing") return [createMessage("platform/halted")];
  const missing = execution.record.stages.find(
    ({ clusterId, state }) => stage.after.includes(clusterId) && state !== "done" && state !== "partly",
  );
  return missing === undefined ? null : [createMessage("platform/waits-for", { name: missing.name })];
}

function fail(...notes: Message[]): StageOutcome {
  return { state: "failed", notes };
}

function toFailure(error: unknown): StageOutcome {
  const notes = describeFailure(error).map(({ message }) => message);
  return fail(...(notes.length > 0 ? notes : [createMessage("platform/halted")]));
}

function getPurpose({ record }: PlatformExecution): Purpose {
  return record.direction === "start" ? "recover" : "out";
}

async function runStage(turn: Turn): Promise<StageOutcome> {
  const { execution, stage } = turn;
  for (const runId of stage.acknowledges) execution.deps.runner.acknowledge(runId, execution.runReason);
  for (const approved of stage.plans) {
    await report(turn, { state: "running" });
    const run = await runApproved(turn, approved);
    if (run === null) continue;
    // The gate decides about a run in which only some servers failed to start.
    if (run.state !== "done" && findSuccessCaveat(run) === null)
      return fail(run.verdict ?? createMessage("platform/halted"));
    if (run.acts.some(({ kind }) => kind === "stop-asked")) return fail(createMessage("platform/halted"));
    acknowledge(execution, run);
  }
  await report(turn, { state: "gate" });
  return execution.record.direction === "start" ? awaitService(turn) : confirmStop(turn);
}

function runApproved(turn: Turn, approved: Plan): Promise<RunRecord | null> {
  const { execution, stage, progress } = turn;
  return runWhenReady(execution, {
    cluster: stage,
    purpose: getPurpose(execution),
    patienceMs: 0,
    plan: () => planAgain(turn, approved),
    review: (fresh): Obstacle | null => {
      const change = findUnapprovedChange(approved, fresh);
      return change && { notes: toNotes(stage.name, [createMessage("platform/plan-changed"), change]), patienceMs: 0 };
    },
    run: async (approve) => {
      const { runId } = await approve();
      await report(turn, { runIds: [...progress.runIds, runId] });
      return execution.deps.runner.ended(runId);
    },
  });
}

async function planAgain({ execution: { platform }, stage }: Turn, approved: Plan): Promise<PlanResponse | null> {
  const assessment = await platform.poll(stage.clusterId);
  const fresh = await platform.plan(stage.clusterId, approved.action, approved.options);
  if (!isNeedless(fresh)) return fresh;
  if (approved.action !== findOffer(assessment, "resumes-jobs")?.action) return null;
  throw new Halt(toNotes(stage.name, [createMessage("platform/jobs-not-resumed", approved.options)]));
}

async function awaitService(turn: Turn): Promise<StageOutcome> {
  const { execution, stage } = turn;
  let notes: Message[] = [];
  await waitUntilClear(execution, "recover", async () => {
    const assessment = await execution.platform.poll(stage.clusterId);
    const fault = findServiceFault(assessment);
    if (fault === undefined) {
      notes = listShortcomings(assessment);
      return null;
    }
    const note = { code: fault.code, facts: fault.facts };
    await report(turn, { notes: [note] });
    return {
      notes: toNotes(stage.name, [createMessage("platform/gate-closed"), note]),
      patienceMs: measureAbsence(assessment) === 1 ? 0 : startGraceMs,
    };
  });
  return { state: notes.length === 0 ? "done" : "partly", notes };
}

/** Lists what a cluster lacks although it serves. */
function listShortcomings(assessment: Assessment): Message[] {
  const members = listStoppedMembers(assessment).join(", ");
  return [
    ...(members === "" ? [] : [createMessage("platform/still-stopped", { members })]),
    ...assessment.findings
      .filter(({ level, code }) => level === "critical" || code === hostUnreachableCode)
      .map(({ code, facts }) => ({ code, facts })),
  ];
}

async function confirmStop({ execution, stage }: Turn): Promise<StageOutcome> {
  const assessment = await execution.platform.poll(stage.clusterId);
  if (findOffer(assessment, "cluster-stop") === undefined && measureAbsence(assessment) < 1)
    return { state: "partly", notes: stage.notes };
  if (hasTarget(assessment, "cluster-stop")) return fail(createMessage("platform/still-running"));
  const members = assessment.nodes
    .filter(({ reachability }) => reachability.state !== "reachable")
    .map(({ node }) => node)
    .join(", ");
  return members === ""
    ? { state: "done", notes: [] }
    : { state: "partly", notes: [createMessage("platform/warning.not-stopped", { members })] };
}
