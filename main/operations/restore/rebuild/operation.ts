// A rebuild from backup as a long operation: the leader's run, and then one for each other member.
import { randomUUID } from "node:crypto";
import { createMessage } from "../../../../contract/i18n/message";
import { toNotes } from "../../../../contract/logic/operation";
import { hasRoleTrait } from "../../../../contract/logic/traits";
import type { Assessment } from "../../../../contract/model/assessment";
import type { Cluster } from "../../../../contract/model/inventory";
import type { Operation } from "../../../../contract/model/operation";
import type { Plan, PlanResponse, RunRecord } from "../../../../contract/model/recovery";
import { refuse, type OperationController } from "../../shared/controller";
import {
  attempt,
  Halt,
  isRunOf,
  listOwnRuns,
  patienceMs,
  save,
  waitUntilClear,
  type Execution,
  type Obstacle,
} from "../../shared/execution";
import {
  createRecord,
  operationRecordSchema,
  reopenRecord,
  type OperationRecord,
  type Outline,
} from "../../shared/record";
import { acknowledge, runWhenReady, type RunRequest } from "../../shared/runs";
import { isRunUnresolved } from "../../../recovery/runner/journal/run-state";
import { composeFinish, findInstalledVersion, listFollowers } from "./finish";
import type { PlannedRebuild } from "./plan";

export interface RebuildDeps {
  readonly operations: OperationController;
  readonly findAssessment: (clusterId: string) => Assessment | null;
  readonly getCluster: (clusterId: string) => Cluster;
  readonly getRefillAction: (cluster: Cluster) => string;
}

export interface Approval {
  readonly fingerprint: string;
  readonly typed: string;
  readonly reason: string;
}

/** Registers the kind, and returns the function that starts a rebuild. That resolves once the first run has begun. */
export function createRebuilds(deps: RebuildDeps): (planned: PlannedRebuild, approval: Approval) => Promise<RunRecord> {
  const { operations } = deps;
  const { runner, clock } = operations.deps;
  const ledger = operations.register({
    name: "rebuild",
    schema: operationRecordSchema,
    outline: (record, runs) => outlineRebuild(record, runs, clock.nowMs()),
    resume: (record) => {
      const first = runner.listStoredRuns().find((run) => isRunOf(record, run));
      if (first === undefined) return refuse(createMessage("operation/unknown", { id: record.operationId }));
      const cluster = deps.getCluster(first.clusterId);
      operations.refuseWhileBusy([cluster], "rebuild");
      return launch(reopenRecord(record), (execution) => finish(deps, execution, cluster, first));
    },
    // Once others have started every member, nothing is left to rebuild.
    settle: (record, isPaid, debts) => {
      const paid = debts.filter(isPaid);
      const state = paid.length === debts.length ? "replaced" : record.state;
      return { ...record, state, settled: [...record.settled, ...paid] };
    },
  });

  function launch(record: OperationRecord, work: (execution: Execution) => Promise<void>): Promise<void> {
    const execution = ledger.createExecution(record);
    return operations.launch(execution, async () => {
      if (!(await attempt(execution, () => work(execution)))) return;
      // Its runs cannot show this, because the operator may have finished a member by other means.
      record.state = "done";
      await save(execution);
    });
  }

  return async ({ cluster, plan }, { fingerprint, typed, reason }) => {
    operations.refuseWhileBusy([cluster], "rebuild");
    const operationId = randomUUID();
    const first = await runner.approve(plan.planId, fingerprint, typed, reason, { operationId });
    const { operator, approvedAt } = first;
    const record = createRecord({ operationId, clusterIds: [cluster.clusterId], operator, reason, approvedAt });
    await launch(record, async (execution) => {
      requireDone(await runner.ended(first.runId));
      for (const member of listFollowers(first)) await refill(deps, execution, cluster, member);
    });
    await ledger.replaceEarlier(record);
    return first;
  };
}

function requireDone(run: RunRecord | null): void {
  if (run !== null && run.state !== "done") throw new Halt(toNotes(run.target, [run.verdict ?? []].flat()));
}

/** Does what fresh readings show to be left, because the operator may have done some of it since. */
async function finish(deps: RebuildDeps, execution: Execution, cluster: Cluster, first: RunRecord): Promise<void> {
  const { runner, refresh } = execution.deps;
  const { clusterId } = cluster;
  await refresh(clusterId);
  for (const run of listOwnRuns(execution, clusterId).filter(isRunUnresolved)) {
    const resolved = await runner.resolve(run.runId);
    if (isRunUnresolved(resolved)) requireDone(resolved);
  }

  const servers = deps.findAssessment(clusterId)?.members ?? [];
  const isLeaderDone = listOwnRuns(execution, clusterId).some(
    (run) => run.target === first.target && run.state === "done",
  );
  const hasOtherLeader = servers.some((one) => one.member !== first.target && hasRoleTrait(one, "leads"));
  if (!isLeaderDone && !hasOtherLeader) await finishLeader(execution, cluster, first);
  const serving = servers.filter((one) => hasRoleTrait(one, "replica") || hasRoleTrait(one, "leads"));
  for (const member of listFollowers(first))
    if (!serving.some((one) => one.member === member)) await refill(deps, execution, cluster, member);
}

async function finishLeader(execution: Execution, cluster: Cluster, first: RunRecord): Promise<void> {
  const plan = async (): Promise<PlanResponse | null> => {
    const response = await execution.deps.runner.plan(cluster, composeFinish(first), first.target);
    return response.state === "refused" && response.objections[0]?.code === "recovery/nothing-to-do" ? null : response;
  };
  const reviewRest = ({ steps }: Plan): Obstacle | null => {
    const isApproved = steps.every(({ node, shown }) =>
      first.steps.some(({ step }) => step.node === node && step.shown === shown),
    );
    return isApproved
      ? null
      : { notes: toNotes(first.target, [createMessage("restore/rebuild.rest-differs")]), patienceMs: 0 };
  };
  await runPart(execution, cluster, plan, reviewRest);
}

/** A leader that waits for a synchronous standby leaves a critical problem, which only the next run can end. */
async function runPart(
  execution: Execution,
  cluster: Cluster,
  plan: RunRequest["plan"],
  reviewPlan: RunRequest["review"],
): Promise<void> {
  const run = async (approve: () => Promise<RunRecord>): Promise<RunRecord> => {
    for (const earlier of listOwnRuns(execution, cluster.clusterId)) acknowledge(execution, earlier);
    return execution.deps.runner.ended((await approve()).runId);
  };
  const request = {
    cluster,
    purpose: "recover",
    patienceMs: patienceMs.failure,
    plan,
    review: reviewPlan,
    run,
  } as const;
  requireDone(await runWhenReady(execution, request));
}

/** Patroni copies the data only after its start, so the member is done when a poll finds it a replica. */
async function refill(deps: RebuildDeps, execution: Execution, cluster: Cluster, member: string): Promise<void> {
  const { runner, refresh } = execution.deps;
  await runPart(execution, cluster, () => runner.plan(cluster, deps.getRefillAction(cluster), member), review);
  await waitUntilClear(execution, "recover", async () => {
    await refresh(cluster.clusterId);
    const server = deps.findAssessment(cluster.clusterId)?.members.find((one) => one.member === member);
    if (server !== undefined && hasRoleTrait(server, "replica")) return null;
    return { notes: toNotes(member, [createMessage("restore/rebuild.not-replica")]), patienceMs: patienceMs.drain };
  });
}

/** An emptied member has nothing to lose, so a known loss shows that someone has put data there since. */
function review({ target, effects = [] }: Plan): Obstacle | null {
  const losses = effects.filter(({ kind }) => kind === "known-loss").map(({ message }) => message);
  return losses.length === 0 ? null : { notes: toNotes(target, losses), patienceMs: 0 };
}

export function outlineRebuild(record: OperationRecord, runs: readonly RunRecord[], nowMs: number): Outline {
  const [first, last] = [runs[0], runs.at(-1)];
  const title = createMessage("restore/rebuild.title", { name: first?.clusterName ?? "" });
  if (first === undefined || last === undefined)
    return { title, parts: [], debts: [], isComplete: false, canContinue: false };
  const parts = [first.target, ...listFollowers(first)].map((member) => describePart(member, runs));
  const left = parts.filter(({ stage }) => stage !== "done");
  const canContinue = findInstalledVersion(first) !== null && nowMs <= record.expiresAt;
  const isAcknowledged = last.endedAt !== null && !last.needsAcknowledgement;
  const isOver = record.state === "done" || record.state === "replaced" || (isAcknowledged && !canContinue);
  return {
    title,
    parts,
    debts: isOver ? [] : left.map(({ name }) => ({ kind: "server", clusterId: first.clusterId, member: name })),
    // The last member may still be copying its data after its run.
    isComplete: left.length === 0 && record.state === "interrupted",
    canContinue,
    problems: last.state === "done" || record.state === "done" ? [] : toNotes(last.target, [last.verdict ?? []].flat()),
    isAcknowledged,
  };
}

function describePart(name: string, runs: readonly RunRecord[]): Operation["parts"][number] {
  const run = runs.findLast(({ target }) => target === name);
  const begun = run?.state === "done" ? "done" : "begun";
  const stage = run === undefined ? "waiting" : begun;
  return { name, stage, state: createMessage(`operation/part.${stage}`) };
}
