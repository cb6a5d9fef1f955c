// Hands the two halves of a rehearsal to the recovery runner, and measures them.
import { createMessage, type Message } from "../../contract/i18n/message";
import type { RehearsalHalf } from "../../contract/model/leader-change";
import type { Plan, RunRecord } from "../../contract/model/recovery";
import { describeRecoveryError } from "../recovery/execute/check-step";
import { RecoveryError } from "../recovery/recovery-error";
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
import type { ServiceSampler } from "../client-check/interruption/measure";
import { recordInterruption, startSampledRun } from "../client-check/interruption/sampled-run";
import type { RehearsalDraft } from "./plan";

export interface RehearsalExecution {
  readonly rehearsalId: string;
  readonly firstRun: RunRecord;
  /** Rejects only if the result could not be journalled. */
  readonly ended: Promise<void>;
  /** Starts no further half. */
  stop(): void;
}

interface Rehearsal {
  readonly deps: RehearsalDeps;
  readonly draft: RehearsalDraft;
  readonly rehearsalId: string;
  readonly reason: string;
  readonly before: ClusterState;
  readonly sample: ServiceSampler;
  readonly stopping: AbortSignal;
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

/** Resolves once the first half has started. Throws RecoveryError if it does not. */
export async function startRehearsal(
  deps: RehearsalDeps,
  draft: RehearsalDraft,
  { typed, reason }: { readonly typed: string; readonly reason: string },
): Promise<RehearsalExecution> {
  const { cluster, plan, route } = draft;
  const stopping = new AbortController();
  const rehearsal: Rehearsal = {
    deps,
    draft,
    rehearsalId: deps.newId(),
    reason,
    before: await deps.readState(cluster),
    sample: deps.createSampler(cluster, route.group),
    stopping: stopping.signal,
  };
  const out = await startHalf(rehearsal, "out", plan.out, typed);
  const ended = out.ended
    .then((half) => finishRehearsal(rehearsal, half))
    .catch((error: unknown): Verdict => ({ outcome: "failed", notes: [describeRecoveryError(error)] }))
    .then((verdict) => recordResult(rehearsal, verdict));
  return { rehearsalId: rehearsal.rehearsalId, firstRun: out.run, ended, stop: () => stopping.abort() };
}

async function startHalf(
  rehearsal: Rehearsal,
  half: RehearsalHalf["half"],
  plan: Plan,
  typed: string,
): Promise<StartedHalf> {
  const { deps, rehearsalId, reason } = rehearsal;
  const { run, ended } = await startSampledRun(deps, rehearsal.draft.cluster.clusterId, rehearsal.sample, () =>
    deps.runner.approve(plan.planId, plan.fingerprint, typed, reason, { rehearsalId, half }),
  );
  return { run, ended: ended.then((sampled) => recordInterruption(deps, sampled, rehearsal.draft.plan.clientAddress)) };
}

async function finishRehearsal(rehearsal: Rehearsal, out: EndedHalf): Promise<Verdict> {
  const { from } = rehearsal.draft.plan;
  if (!shouldGoBack(out, from) && !hasPassed(out)) return judgeFailedHalf(out, from);
  const problems = hasPassed(out) ? [] : describeFailedHalf(out);
  const started = shouldGoBack(out, from)
    ? await startWayBack(rehearsal, out)
    : [createMessage("rehearsal/stop-asked")];
  if (!("run" in started)) {
    const notes = [...problems, ...started, ...describeService(await rehearsal.sample(), from)];
    return { outcome: hasPassed(out) ? "stopped" : "failed", notes };
  }
  const back = await started.ended;
  if (!hasPassed(back)) {
    const { outcome, notes } = judgeFailedHalf(back, from);
    return { outcome, notes: [...problems, ...notes] };
  }
  const compared = await compareWithStart(rehearsal, back);
  if (hasPassed(out)) return compared;
  return { outcome: "failed", notes: [...problems, createMessage("rehearsal/went-back"), ...compared.notes] };
}

/** Waits until the way back is possible and starts it, or returns why it did not. */
async function startWayBack(rehearsal: Rehearsal, out: EndedHalf): Promise<StartedHalf | readonly Message[]> {
  const { deps, draft, stopping, rehearsalId } = rehearsal;
  const untilMs = deps.clock.monotonicMs() + wayBackWaitMs;
  const notBack = createMessage("rehearsal/back-refused");
  for (let shownCode = ""; !stopping.aborted; await deps.pause(retryPauseMs)) {
    deps.closing.throwIfAborted();
    const attempt = await tryWayBack(rehearsal, out);
    if ("run" in attempt) return attempt;
    const { objections, isFinal } = attempt;
    if (isFinal || deps.clock.monotonicMs() >= untilMs) return [notBack, ...objections];
    const [waitsFor] = objections;
    if (waitsFor !== undefined && waitsFor.code !== shownCode)
      deps.runner.amend(out.run.runId, { rehearsal: { rehearsalId, half: "out", waitsFor } });
    shownCode = waitsFor?.code ?? "";
    await deps.refresh(draft.cluster.clusterId);
  }
  return [createMessage("rehearsal/stop-asked")];
}

async function tryWayBack(
  rehearsal: Rehearsal,
  out: EndedHalf,
): Promise<StartedHalf | { readonly objections: readonly Message[]; readonly isFinal: boolean }> {
  const { deps, draft, stopping } = rehearsal;
  const { action, from, to } = draft.route;
  const successor = out.run.handover?.to ?? "";
  const readOnly = deps.runner.explainReadOnly(draft.cluster.clusterId);
  if (readOnly !== null) return { objections: [readOnly], isFinal: true };
  try {
    const response = await deps.runner.planWayBack(draft.cluster, action, to === null ? successor : from, from);
    if (response.state === "refused") return { objections: response.objections, isFinal: false };
    const { plan } = response;
    const changes = listUnapprovedChanges(draft, deps.findCluster(plan.clusterId) ?? draft.cluster, plan);
    if (changes.length > 0 || stopping.aborted) return { objections: changes, isFinal: changes.length > 0 };
    // If clients cannot use the new leader, ending their outage comes first.
    const work = hasPassed(out) ? listEndedWork(plan) : [];
    if (work.length > 0) return { objections: work, isFinal: false };
    return await startHalf(rehearsal, "back", plan, plan.confirmation.kind === "type" ? plan.confirmation.text : "");
  } catch (error) {
    if (!(error instanceof RecoveryError) || error.kind !== "refused") throw error;
    // A refusal of the lease is journalled as a run, so it is not repeated.
    return { objections: [error.sentence], isFinal: listOwnRuns(rehearsal).length > 1 };
  }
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

function listOwnRuns({ deps, draft, rehearsalId }: Rehearsal): readonly RunRecord[] {
  return deps.runner.runs(draft.cluster.clusterId).filter((run) => run.rehearsal?.rehearsalId === rehearsalId);
}

/**
 * A rehearsal that passed must not hold back a real recovery for an hour, so its runs are acknowledged. Otherwise the last
 * run that sent a command is left to the operator.
 */
function recordResult(rehearsal: Rehearsal, { outcome, notes }: Verdict): void {
  const { deps, reason } = rehearsal;
  // The next start records that it was interrupted.
  if (deps.closing.aborted) return;
  try {
    const open = listOwnRuns(rehearsal).filter(({ needsAcknowledgement }) => needsAcknowledgement);
    for (const { runId } of outcome === "done" ? open : open.slice(0, -1)) deps.runner.acknowledge(runId, reason);
  } finally {
    const result = { outcome, notes: [...notes], endedAt: deps.clock.nowMs() };
    deps.runner.endRehearsal(rehearsal.draft.cluster.clusterId, result);
  }
}
