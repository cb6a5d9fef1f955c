// The one answer to "was data lost?", for plans, runs, alerts, incidents and reports.
import { createMessage, type Message } from "../i18n/message";
import type { LossComparison, PlanEffect } from "../model/plan-effects";
import type { Plan, RunRecord } from "../model/recovery";
import { hasSalvageFailed, listEffectsWithoutSalvage } from "./salvage";
import { hasRecoveryTrait } from "./traits";

export interface LossAmount {
  readonly count: number;
  readonly unit: LossComparison["unit"] | "bytes" | "messages";
  readonly isLowerBound: boolean;
}

export interface DataLoss {
  /** `none` is proved and `lost` is measured. Everything else is `unknown`. */
  readonly answer: "none" | "lost" | "unknown";
  /** Null unless the answer is `lost` and the loss has a size. */
  readonly amount: LossAmount | null;
  /** What comparisons of a replaced leader found. */
  readonly results: readonly Message[];
  /** What the plan knew to be lost, unless a comparison has replaced it. */
  readonly losses: readonly Message[];
  /** Why the loss is not known, or why it may be larger. */
  readonly doubts: readonly Message[];
  /** What the answer `none` does not cover. */
  readonly limits?: readonly Message[];
}

interface LossEvidence {
  readonly effects: readonly PlanEffect[];
  readonly comparisons: readonly LossComparison[];
}

export function assessPlanLoss({ risk, target, effects = [], comparisons = [] }: Plan): DataLoss {
  const loss = assessLoss(attributeToTarget(target, { effects, comparisons }));
  // A recovery can be risky in itself, without an effect that says how.
  if (risk === "R3" && !effects.some(concernsData)) return doubt(loss);
  return { ...loss, results: [...loss.results, ...(loss.limits ?? [])] };
}

/** `measured` adds comparisons that are stored elsewhere than in the run. */
export function assessRunLoss(run: RunRecord, measured: readonly LossComparison[] = []): DataLoss {
  const incurred = listIncurredEffects(run);
  const effects = hasSalvageFailed(run) ? listEffectsWithoutSalvage(incurred) : incurred;
  const comparisons = hasTakenEffect(run) ? mergeComparisons([...(run.comparisons ?? []), ...measured]) : [];
  // A protection that was given up puts later writes at risk, which the plan has said. The run itself lost none.
  const direct = effects.filter(({ isProtectionOnly }) => !isProtectionOnly);
  const loss = assessLoss(attributeToTarget(run.target, { effects: direct, comparisons }));
  const awaited = (run.deferredFences ?? [])
    .filter(({ member }) => effects.some(({ unsentBy }) => unsentBy === member))
    .filter(({ member }) => !comparisons.some((one) => one.member === member))
    .map(({ member }) => createMessage("recovery/loss.awaits-host", { member }));
  const isUnstated = (run.risk === "R3" || run.areEffectsUnknown === true) && !effects.some(concernsData);
  if (isUnstated && hasTakenEffect(run) && loss.results.length === 0) return doubt(loss);
  return { ...loss, doubts: [...loss.doubts, ...awaited] };
}

/** For a leader that the engine or an operator replaced without a run. */
export function assessComparison(comparison: LossComparison): DataLoss {
  const { member } = comparison;
  const message = createMessage("recovery/loss.not-compared", { member });
  return assessLoss({
    effects: [{ kind: "unreplicated-writes", message, unsentBy: member }],
    comparisons: [comparison],
  });
}

/** Says the answer in full sentences, for a place that has no room for its parts. */
export function describeLoss({ answer, results, losses, doubts, limits = [] }: DataLoss): readonly Message[] {
  if (answer === "unknown") return [createMessage("recovery/loss.unknown"), ...doubts];
  if (answer === "none" && results.length > 0) return results;
  if (answer === "none")
    return [createMessage(limits.length > 0 ? "safety/loss.none-logged" : "recovery/loss.none"), ...limits];
  return [
    ...results,
    ...(losses.length === 0 ? [] : [createMessage("recovery/note.lost"), ...losses]),
    ...(doubts.length === 0 ? [] : [createMessage("recovery/loss.maybe-more"), ...doubts]),
  ];
}

/** Keeps one comparison of each member. A loss does not shrink when somebody repairs the old leader by hand. */
export function mergeComparisons(oldestFirst: readonly LossComparison[]): readonly LossComparison[] {
  const byMember = new Map<string, LossComparison>();
  for (const one of oldestFirst)
    if ((one.count ?? -1) >= (byMember.get(one.member)?.count ?? -1)) byMember.set(one.member, one);
  return [...byMember.values()];
}

/** Returns the failover that replaced this member, for as long as the member's data is as that failover left it. */
export function findReplacingRun(runs: readonly RunRecord[], member: string): RunRecord | null {
  const at = runs.findLastIndex(
    (run) =>
      run.endedAt !== null &&
      !hasStartedReplaced(run, member) &&
      listEffectsWithoutSalvage(listIncurredEffects(run)).some(({ unsentBy }) => unsentBy === member),
  );
  const hasChangedMember = (run: RunRecord): boolean =>
    hasStartedReplaced(run, member) ||
    (run.target === member &&
      (hasRecoveryTrait(run, "rewind", "rebuild")
        ? run.state !== "refused"
        : run.state === "done" && hasRecoveryTrait(run, "rejoin", "failover", "switchover")));
  return runs.slice(at + 1).some(hasChangedMember) ? null : (runs[at] ?? null);
}

/** Returns true for a run that started a former leader, which then took over its successor's data. */
export function hasStartedReplaced(run: RunRecord, member: string): boolean {
  const isCompared = run.comparisons?.some((one) => one.member === member) === true;
  return isCompared && hasRecoveryTrait(run, "start", "cluster-start") && hasTakenEffect(run);
}

/** A run has its effects even if it fails after its last irreversible step. */
function hasTakenEffect({ state, steps }: RunRecord): boolean {
  if (state === "done") return true;
  const last = steps.findLast(
    ({ step, undoes }) => undoes === null && step.undo.kind === "none" && step.independentPart === undefined,
  );
  return last?.state === "kept";
}

export function listIncurredEffects(run: RunRecord): readonly PlanEffect[] {
  return run.effects !== undefined && hasTakenEffect(run) ? run.effects : [];
}

/** Returns true if the run's plan knew of a way in which confirmed writes could have missed the old leader's log. */
export function mayHaveUnloggedWrites({ effects = [] }: RunRecord): boolean {
  return effects.some((one) => one.isBeyondProof === true && concernsData(one));
}

function concernsData({ kind }: PlanEffect): boolean {
  return kind !== "change" && kind !== "interruption";
}

function doubt(loss: DataLoss): DataLoss {
  return loss.answer === "none" ? { ...loss, answer: "unknown" } : loss;
}

/** A rewind or rebuild risks what only its target holds, which is what a comparison of that target has counted. */
function attributeToTarget(target: string, evidence: LossEvidence): LossEvidence {
  const comparison = evidence.comparisons.find(({ member }) => member === target);
  if (comparison === undefined) return evidence;
  return {
    effects: evidence.effects.map((one) => (one.kind === "possible-loss" ? { ...one, unsentBy: target } : one)),
    comparisons: [{ ...comparison, crashDoubt: undefined }],
  };
}

function assessLoss({ effects, comparisons }: LossEvidence): DataLoss {
  const counted = comparisons.filter(({ count }) => count !== null);
  const open = effects.filter((one) => concernsData(one) && !counted.some((compared) => settles(compared, one)));
  const known = open.filter(({ kind }) => kind === "known-loss");
  const doubts = removeRepeats([
    ...listPlanDoubts(open),
    ...comparisons.flatMap((one) => listComparisonDoubts(one, effects)),
  ]);
  const lost = counted.filter(({ count }) => count !== 0);
  const isLost = lost.length + known.length > 0;
  const isLowerBound = doubts.length + known.length > 0;
  const answer = isLost ? "lost" : doubts.length > 0 ? "unknown" : "none";
  const limits = effects.filter(({ isBeyondProof }) => isBeyondProof).map(({ message }) => message);
  return {
    answer,
    ...(answer === "none" && limits.length > 0 && { limits }),
    amount: sumComparisons(lost, isLowerBound) ?? findLargestAmount(known),
    results: (isLowerBound || isLost ? lost : counted).map((one) => describeResult(one, isLowerBound)),
    losses: removeRepeats(known.map(({ message }) => message)),
    doubts,
  };
}

/** Journals from before `unsentBy` do not say whose writes an effect is about. */
function settles({ member }: LossComparison, { kind, unsentBy, isBeyondProof }: PlanEffect): boolean {
  if (isBeyondProof) return false;
  return unsentBy === undefined ? kind === "unreplicated-writes" : unsentBy === member;
}

/** A second leader is a doubt about later writes, which is worth a sentence only if there is no other. */
function listPlanDoubts(open: readonly PlanEffect[]): readonly Message[] {
  const direct = open.filter(({ kind }) => kind !== "second-leader");
  return (direct.length > 0 ? direct : open).filter(({ kind }) => kind !== "known-loss").map(({ message }) => message);
}

/** A plan that had no doubt about the member has already ruled out that a crash cut its log short. */
function listComparisonDoubts(comparison: LossComparison, effects: readonly PlanEffect[]): readonly Message[] {
  const { count, doubts, crashDoubt } = comparison;
  const wasDoubted = effects.some((one) => one.kind !== "known-loss" && concernsData(one) && settles(comparison, one));
  if (count === null) return wasDoubted ? doubts : [];
  return wasDoubted && crashDoubt !== undefined ? [...doubts, crashDoubt] : doubts;
}

function sumComparisons(lost: readonly LossComparison[], isLowerBound: boolean): LossAmount | null {
  const [first] = lost;
  if (first === undefined) return null;
  return { count: lost.reduce((sum, { count }) => sum + (count ?? 0), 0), unit: first.unit, isLowerBound };
}

/** Several servers can hold the same missing writes, so the amounts are not added. */
function findLargestAmount(known: readonly PlanEffect[]): LossAmount | null {
  const count = Math.max(0, ...known.map(({ lostCount = 0 }) => lostCount));
  if (count > 0) return { count, unit: "transactions", isLowerBound: true };
  const bytes = Math.max(0, ...known.map(({ lostBytes = 0 }) => lostBytes));
  return bytes > 0 ? { count: bytes, unit: "bytes", isLowerBound: true } : null;
}

const resultCodes = {
  transactions: { zero: "incident/loss.nothing", exact: "incident/loss.amount", lowerBound: "incident/loss.at-least" },
  keys: { zero: "incident/loss.no-keys", exact: "incident/loss.keys", lowerBound: "incident/loss.at-least-keys" },
} as const;

function describeResult({ member, successor, count, unit }: LossComparison, isLowerBound: boolean): Message {
  const form = count === 0 ? "zero" : isLowerBound ? "lowerBound" : "exact";
  return createMessage(resultCodes[unit][form], { member, successor, count: count ?? 0 });
}

function removeRepeats(messages: readonly Message[]): readonly Message[] {
  return [...new Map(messages.map((one) => [JSON.stringify(one), one])).values()];
}
