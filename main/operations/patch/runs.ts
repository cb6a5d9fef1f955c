// What a patch's approval covers in the plans that are made at their turn.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { removeDuplicates } from "../../../contract/logic/lists";
import { toNotes } from "../../../contract/logic/operation";
import type { Plan, PlanResponse, RunRecord } from "../../../contract/model/recovery";
import { Halt, patienceMs, type Obstacle } from "../shared/execution";
import { acknowledge, runWhenReady, type RunRequest } from "../shared/runs";
import type { PatchExecution } from "./execution";
import { listDataRisks, listLastingHarms } from "./harm";
import type { StoredPatch } from "./record";

type PatchRunRequest = Omit<RunRequest, "review">;

/** Throws Halt unless the run succeeds or is needless. */
export async function runToSuccess(execution: PatchExecution, request: PatchRunRequest): Promise<void> {
  const run = await runWhenReady(execution, {
    ...request,
    plan: async () => omitNeedless(await request.plan()),
    review: (plan) => review(execution.patch, request, plan),
  });
  if (run === null) return;
  acknowledge(execution, run);
  if (run.state !== "done") throw new Halt(toNotes(request.cluster.name, describeFailedRun(run)));
}

function omitNeedless(response: PlanResponse | null): PlanResponse | null {
  return response?.state === "refused" && response.objections[0]?.code === "recovery/nothing-to-do" ? null : response;
}

function review(patch: StoredPatch, request: PatchRunRequest, plan: Plan): Obstacle | null {
  const { name } = request.cluster;
  if (plan.risk === "R3") return { notes: toNotes(name, listDataRisks(plan)), patienceMs: request.patienceMs };
  return request.purpose === "back" ? null : findUnapprovedHarm(patch, name, [plan]);
}

export function findUnapprovedHarm({ limits }: StoredPatch, name: string, plans: readonly Plan[]): Obstacle | null {
  const harms = plans.flatMap(listLastingHarms).filter(({ key }) => !limits.harms.includes(key));
  if (harms.length === 0) return null;
  return {
    notes: toNotes(name, [...harms.map(({ message }) => message), createMessage("patch/not-approved")]),
    patienceMs: patienceMs.work,
  };
}

export function describeFailedRun({ runId, action, target, steps, verdict }: RunRecord): readonly Message[] {
  const reason = steps.find((one) => one.state !== "kept" && one.reason !== null)?.reason ?? verdict;
  const run = createMessage("patch/run-failed", { act: `${action}.on`, target, id: runId.slice(0, 8) });
  return removeDuplicates([run, reason ?? []].flat());
}
