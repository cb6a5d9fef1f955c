// Hands the two halves of a rehearsal to the recovery runner, and measures them.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { toNotes } from "../../../contract/logic/operation";
import type { Plan, PlanResponse, RunRecord } from "../../../contract/model/recovery";
import type { ServiceSampler } from "../../recovery/client-check/interruption/measure";
import { recordInterruption, startSampledRun } from "../../recovery/client-check/interruption/sampled-run";
import type { OperationController } from "../shared/controller";
import { describeFailure, Halt, listOwnRuns, type Execution, type Obstacle } from "../shared/execution";
import type { Ledger } from "../shared/ledger";
import { createRecord } from "../shared/record";
import { runWhenReady } from "../shared/runs";
import { describeSameState, listDifferences, type ClusterState } from "./compare";
import type { RehearsalDeps } from "./deps";
import { listEndedWork } from "./harm";
import {
  describeFailedHalf,
  describeService,
  hasPassed,
  judgeFailedHalf,
  listUnapprovedChanges,
  shouldGoBack,
  type EndedHalf,
  type Verdict,
} from "./judge";
import type { RehearsalRecord } from "./operation";
import type { RehearsalDraft } from "./plan";

interface Rehearsal extends Execution {
  readonly deps: RehearsalDeps;
  readonly draft: RehearsalDraft;
  readonly before: ClusterState;
  readonly sample: ServiceSampler;
}

interface StartedHalf {
  readonly run: RunRecord;
  readonly ended: Promise<EndedHalf>;
}

const retryPauseMs = 1_000;
/** Redis Cluster allows the next failover of a shard only after twice its node timeout. */
const wayBackWaitMs = 3 * 60_000;
/** Replicas reconnect, and a manager such as Patroni restores its settings, some time after a leader change. */
const settleWaitMs = 45_000;

/** Resolves to the run of the first half once that has started. Throws RecoveryError if it does not. */
export async function startRehearsal(
  deps: RehearsalDeps,
  { operations, ledger }: { readonly operations: OperationController; readonly ledger: Ledger<RehearsalRecord> },
  draft: RehearsalDraft,
  { typed, reason }: { readonly typed: string; readonly reason: string },
): Promise<RunRecord> {
  const { cluster, plan, route } = draft;
  const operationId = deps.newId();
  const before = await deps.readState(cluster);
  const approval = {
    operationId,
    clusterIds: [cluster.clusterId],
    operator: "",
    reason,
    approvedAt: deps.clock.nowMs(),
  };
  const record = { ...createRecord(approval), name: cluster.name };
  const rehearsal: Rehearsal = {
    ...ledger.createExecution(record),
    deps,
    draft,
    before,
    sample: deps.createSampler(cluster, route.group),
  };
  const parent = { operationId, rehearsal: { rehearsalId: operationId, half: "out" } } as const;
  const out = await startHalf(rehearsal, () =>
    deps.runner.approve(plan.out.planId, plan.out.fingerprint, typed, reason, parent),
  );
  record.operator = out.run.operator;
  const verdict = out.ended
    .then((half) => finishRehearsal(rehearsal, half))
    .catch((error: unknown): Verdict => ({
      outcome: "failed",
      notes: describeFailure(error).map((one) => one.message),
    }));
  await operations.launch(rehearsal, async () => recordResult(rehearsal, await verdict));
  await ledger.replaceEarlier(record);
  return out.run;
}

async function startHalf({ deps, draft, sample }: Rehearsal, approve: () => Promise<RunRecord>): Promise<StartedHalf> {
  const { run, ended } = await startSampledRun(deps, draft.cluster.clusterId, sample, approve);
  return { run, ended: ended.then((sampled) => recordInterruption(deps, sampled, draft.plan.clientAddress)) };
}

async function finishRehearsal(rehearsal: Rehearsal, out: EndedHalf): Promise<Verdict> {
  const { from } = rehearsal.draft.plan;
  if (!shouldGoBack(out, from) && !hasPassed(out)) return judgeFailedHalf(out, from);
  const problems = hasPassed(out) ? [] : describeFailedHalf(out);
  const back = shouldGoBack(out, from) ? await goBack(rehearsal, out) : [createMessage("rehearsal/stop-asked")];
  if (!("run" in back)) {
    const notes = [...problems, ...back, ...describeService(await rehearsal.sample(), from)];
    return { outcome: hasPassed(out) ? "stopped" : "failed", notes };
  }
  if (!hasPassed(back)) {
    const { outcome, notes } = judgeFailedHalf(back, from);
    return { outcome, notes: [...problems, ...notes] };
  }
  const compared = await compareWithStart(rehearsal, back);
  if (hasPassed(out)) return compared;
  return { outcome: "failed", notes: [...problems, createMessage("rehearsal/went-back"), ...compared.notes] };
}

/** Waits until the way back is possible and runs it, or returns why it did not start. */
async function goBack(rehearsal: Rehearsal, out: EndedHalf): Promise<EndedHalf | readonly Message[]> {
  const { deps, draft } = rehearsal;
  const rehearsalId = rehearsal.record.operationId;
  const halves: EndedHalf[] = [];
  let shownCode = "";
  try {
    await runWhenReady(rehearsal, {
      cluster: draft.cluster,
      purpose: "return",
      patienceMs: wayBackWaitMs,
      rehearsal: { rehearsalId, half: "back" },
      plan: () => planWayBack(rehearsal, out),
      review: (plan) => reviewWayBack(rehearsal, out, plan),
      run: async (approve) => {
        const half = await (await startHalf(rehearsal, approve)).ended;
        halves.push(half);
        return half.run;
      },
      noteObstacle: ({ notes: [note] }) => {
        if (note === undefined || note.message.code === shownCode || halves.length > 0) return;
        shownCode = note.message.code;
        deps.runner.amend(out.run.runId, { rehearsal: { rehearsalId, half: "out", waitsFor: note.message } });
      },
    });
  } catch (error) {
    if (!(error instanceof Halt)) throw error;
    if (error.notes.length === 0) return [createMessage("rehearsal/stop-asked")];
    return halves.at(-1) ?? [createMessage("rehearsal/back-refused"), ...error.notes.map(({ message }) => message)];
  }
  return halves.at(-1) ?? [createMessage("rehearsal/back-refused")];
}

/** The way back is sent once. A refusal of its lease is journalled as a run, so that is not repeated either. */
function planWayBack(rehearsal: Rehearsal, out: EndedHalf): Promise<PlanResponse> {
  const { deps, draft } = rehearsal;
  const { cluster, route } = draft;
  const [, earlier] = listOwnRuns(rehearsal, cluster.clusterId);
  const refusal = earlier?.verdict ?? deps.runner.explainReadOnly(cluster.clusterId);
  if (refusal !== null) throw new Halt(toNotes(cluster.name, [refusal]));
  const target = route.to === null ? (out.run.handover?.to ?? "") : route.from;
  return deps.runner.planWayBack(cluster, route.action, target, route.from);
}

function reviewWayBack({ deps, draft }: Rehearsal, out: EndedHalf, plan: Plan): Obstacle | null {
  const { name } = draft.cluster;
  const changes = listUnapprovedChanges(draft, deps.findCluster(plan.clusterId) ?? draft.cluster, plan);
  if (changes.length > 0) return { notes: toNotes(name, changes), patienceMs: 0 };
  // If clients cannot use the new leader, ending their outage comes first.
  const work = hasPassed(out) ? listEndedWork(plan) : [];
  return work.length === 0 ? null : { notes: toNotes(name, work), patienceMs: wayBackWaitMs };
}

async function compareWithStart({ deps, draft, before }: Rehearsal, back: EndedHalf): Promise<Verdict> {
  const { from, back: wayBack } = draft.plan;
  const leader = back.run.handover?.to ?? from;
  const hasSameLeader = leader === from;
  const untilMs = deps.clock.monotonicMs() + settleWaitMs;
  for (; ; await deps.pause(retryPauseMs)) {
    deps.closing.throwIfAborted();
    const after = await deps.readState(draft.cluster);
    const differences = listDifferences(before, after, hasSameLeader);
    if (differences.length > 0 && deps.clock.monotonicMs() < untilMs) continue;
    const outcome = differences.length === 0 && (hasSameLeader || !wayBack.isCertain) ? "done" : "differs";
    if (!hasSameLeader)
      return { outcome, notes: [createMessage("rehearsal/other-leader", { from, leader }), ...differences] };
    const notes = differences.length === 0 ? describeSameState(before, after) : differences;
    return { outcome, notes: [createMessage("rehearsal/leads-again", { from }), ...notes] };
  }
}

/**
 * A rehearsal that passed must not hold back a real recovery for an hour, so its runs are acknowledged. Otherwise the last
 * run that sent a command is left to the operator.
 */
function recordResult(rehearsal: Rehearsal, { outcome, notes }: Verdict): void {
  const { deps, runReason, draft } = rehearsal;
  // The next start records that it was interrupted.
  deps.closing.throwIfAborted();
  const runs = listOwnRuns(rehearsal, draft.cluster.clusterId);
  try {
    const open = runs.filter(({ needsAcknowledgement }) => needsAcknowledgement);
    for (const { runId } of outcome === "done" ? open : open.slice(0, -1)) deps.runner.acknowledge(runId, runReason);
  } finally {
    const result = { outcome, notes: [...notes], endedAt: deps.clock.nowMs() };
    const last = runs.at(-1);
    if (last?.rehearsal !== undefined) {
      const { rehearsalId, half } = last.rehearsal;
      deps.runner.amend(last.runId, { rehearsal: { rehearsalId, half, result } });
    }
  }
}
