import { createMessage, type Message } from "../../contract/i18n/message";
import { findSuccessCaveat } from "../../contract/logic/run-caveat";
import type { PlatformPlan, PlatformRun, PlatformStage, StageProgress } from "../../contract/model/platform";
import type { Plan, RunRecord } from "../../contract/model/recovery";
import { hostUnreachableCode } from "../../contract/model/host-codes";
import { findOffer } from "../../contract/logic/traits";
import { findServiceFault, listStoppedMembers, measureAbsence } from "../problems/service-fault";
import { describeRecoveryError } from "../recovery/execute/check-step";
import { findUnapprovedChange, isNeedless, type PlatformDeps } from "./plan";
import { hasTarget, startGraceMs } from "./planned-stops";

export interface PlatformExecution {
  readonly started: PlatformRun;
  /** Never rejects. */
  readonly ended: Promise<PlatformRun>;
  /** Sends no further step. The step in progress is still verified. */
  halt(): void;
}

type StageOutcome = Pick<StageProgress, "state" | "notes">;

interface Turn {
  readonly stage: PlatformStage;
  readonly direction: PlatformPlan["direction"];
  readonly reason: string;
  readonly signal: AbortSignal;
  readonly report: (change: Partial<StageProgress>) => void;
}

const gatePollMs = 1_000;

/** Hands each cluster's plans to the recovery runner in turn. */
export function runPlatformPlan(
  deps: PlatformDeps,
  plan: PlatformPlan,
  { operator, reason }: { readonly operator: string; readonly reason: string },
): PlatformExecution {
  const { direction } = plan;
  const halting = new AbortController();
  let run: PlatformRun = {
    platformRunId: plan.planId,
    direction,
    state: "running",
    operator,
    approvedAt: deps.nowMs(),
    stages: plan.stages.map(({ clusterId, name, plans }) => ({
      clusterId,
      name,
      hasPlans: plans.length > 0,
      state: "waiting",
      notes: [],
      runIds: [],
    })),
  };
  const save = (change: Partial<PlatformRun>): PlatformRun => {
    run = { ...run, ...change };
    deps.platforms.setRun(run);
    return run;
  };
  const execute = async (): Promise<PlatformRun> => {
    for (const stage of plan.stages) {
      const report: Turn["report"] = (change) =>
        void save({
          stages: run.stages.map((one) => (one.clusterId === stage.clusterId ? { ...one, ...change } : one)),
        });
      const missing = run.stages.find(
        ({ clusterId, state }) => stage.after.includes(clusterId) && state !== "done" && state !== "partly",
      );
      if (stage.isLeftOut) report({ state: "skipped", notes: stage.notes });
      else if (halting.signal.aborted) report({ state: "skipped", notes: [createMessage("platform/halted")] });
      else if (missing !== undefined)
        report({ state: "skipped", notes: [createMessage("platform/waits-for", { name: missing.name })] });
      else
        report(
          await runStage(deps, { stage, direction, reason, report, signal: halting.signal }).catch((error: unknown) =>
            fail(describeRecoveryError(error)),
          ),
        );
    }
    return save({ state: run.stages.every(({ state }) => state === "done") ? "done" : "incomplete" });
  };
  return { started: save({}), ended: execute(), halt: () => halting.abort() };
}

function fail(...notes: Message[]): StageOutcome {
  return { state: "failed", notes };
}

async function runStage(deps: PlatformDeps, turn: Turn): Promise<StageOutcome> {
  const { stage, reason, signal, report } = turn;
  const runIds: string[] = [];
  for (const runId of stage.acknowledges) deps.runner.acknowledge(runId, reason);
  for (const approved of stage.plans) {
    report({ state: "running" });
    // After a suspend, the runner plans nothing until the cluster has been polled.
    const assessment = await deps.poll(stage.clusterId);
    const fresh = await deps.plan(stage.clusterId, approved.action, approved.options);
    if (isNeedless(fresh) && approved.action === findOffer(assessment, "resumes-jobs")?.action)
      return fail(createMessage("platform/jobs-not-resumed", approved.options));
    if (isNeedless(fresh)) continue;
    if (fresh.state === "refused") return fail(...fresh.objections);
    const change = findUnapprovedChange(approved, fresh.plan);
    if (change !== null) return fail(createMessage("platform/plan-changed"), change);
    if (signal.aborted) return fail(createMessage("platform/halted"));
    const run = await runToEnd(deps, turn, fresh.plan, (runId) => {
      runIds.push(runId);
      report({ runIds: [...runIds] });
    });
    // The gate decides about a run in which only some servers failed to start.
    if (run.state !== "done" && findSuccessCaveat(run) === null)
      return fail(run.verdict ?? createMessage("platform/halted"));
    if (run.acts.some(({ kind }) => kind === "stop-asked")) return fail(createMessage("platform/halted"));
    deps.runner.acknowledge(run.runId, reason);
  }
  report({ state: "gate" });
  return turn.direction === "start" ? awaitService(deps, turn) : confirmStop(deps, turn);
}

async function runToEnd(
  { runner }: PlatformDeps,
  { reason, signal }: Turn,
  plan: Plan,
  onStarted: (runId: string) => void,
): Promise<RunRecord> {
  const typed = plan.confirmation.kind === "type" ? plan.confirmation.text : "";
  const { runId } = await runner.approve(plan.planId, plan.fingerprint, typed, reason);
  onStarted(runId);
  const stop = (): void => {
    if (runner.runs(plan.clusterId).some((one) => one.runId === runId && one.endedAt === null)) runner.stop(runId);
  };
  if (signal.aborted) stop();
  signal.addEventListener("abort", stop);
  return runner.ended(runId).finally(() => signal.removeEventListener("abort", stop));
}

async function awaitService(deps: PlatformDeps, { stage, signal, report }: Turn): Promise<StageOutcome> {
  for (const untilMs = deps.nowMs() + startGraceMs; ; await deps.pause(gatePollMs)) {
    const assessment = await deps.poll(stage.clusterId);
    const fault = findServiceFault(assessment);
    if (fault === undefined) {
      const members = listStoppedMembers(assessment).join(", ");
      const notes = [
        ...(members === "" ? [] : [createMessage("platform/still-stopped", { members })]),
        ...assessment.findings
          .filter(({ level, code }) => level === "critical" || code === hostUnreachableCode)
          .map(({ code, facts }) => ({ code, facts })),
      ];
      return { state: notes.length === 0 ? "done" : "partly", notes };
    }
    const note = { code: fault.code, facts: fault.facts };
    if (signal.aborted || deps.nowMs() > untilMs || measureAbsence(assessment) === 1)
      return fail(createMessage("platform/gate-closed"), note);
    report({ notes: [note] });
  }
}

async function confirmStop(deps: PlatformDeps, { stage }: Turn): Promise<StageOutcome> {
  const assessment = await deps.poll(stage.clusterId);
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
