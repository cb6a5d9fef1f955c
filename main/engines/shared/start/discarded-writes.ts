// No plan destroys writes. A server is compared with its leader, and what only it holds is saved before it is started,
// rewound or synchronised again.
import { createMessage } from "../../../../contract/i18n/message";
import { isTimeoutMessage } from "../../../remote/probe/probe";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, PlannedSteps, Step } from "../../api/recovery";
import type { DiscardedWrites, EngineSafetyFacts } from "../../api/safety";
import { findArchivePlace } from "../plans/archive-place";
import { planSave } from "../plans/save-writes";
import { forbidRollback } from "../process/member-process";
import { summarizeComparison } from "../../api/comparison";

interface Server {
  readonly member: string;
  readonly node: string;
  readonly keepsOldData?: true | undefined;
}

/** The reads for one server. */
interface Reader {
  readonly lookUp: PlanLookup;
  hasTimedOut(): boolean;
}

function createReader(lookUp: PlanLookup): Reader {
  let hasTimedOut = false;
  return {
    hasTimedOut: () => hasTimedOut,
    lookUp: (node, probe) => {
      const reading = lookUp(node, probe);
      hasTimedOut ||= reading?.kind === "failed" && isTimeoutMessage(reading.reason);
      return reading;
    },
  };
}

/** Adds to a plan what each of its starts would discard, and the steps that save it. */
export function protectDiscardedWrites<S>(
  facts: EngineSafetyFacts<S>,
  snapshot: S,
  plan: PlannedSteps,
  lookUp: PlanLookup,
): PlannedSteps {
  return plan.steps.reduce((result, start) => {
    const { starts: member, node } = start;
    if (member === undefined) return result;
    const reader = createReader(lookUp);
    const discarded = facts.describeDiscardedWrites?.(snapshot, member, reader.lookUp) ?? null;
    if (discarded === null) return result;
    const { steps: saving = [], ...rating } = assessDiscardedWrites({ member, node }, discarded, reader);
    return mergePartialRecoveryPlans(rating, { ...result, steps: insertSave(result.steps, start, saving) });
  }, plan);
}

/** Adds to a plan what each step that replaces a member's data would discard, and the steps that save it. */
export function protectOverwrittenWrites<S>(
  facts: EngineSafetyFacts<S>,
  snapshot: S,
  plan: PlannedSteps,
  lookUp: PlanLookup,
): PlannedSteps {
  return plan.steps.reduce((result, step) => {
    if (step.overwrites === undefined) return result;
    const { member, keepsOldData } = step.overwrites;
    const reader = createReader(lookUp);
    const discarded = facts.describeOverwrittenWrites?.(snapshot, member, reader.lookUp);
    if (discarded === undefined)
      throw new Error("An engine that overwrites a member must implement describeOverwrittenWrites.");
    if (discarded === null) return result;
    const server = { member, node: step.node, keepsOldData };
    const { steps: saving = [], ...rating } = assessDiscardedWrites(server, discarded, reader);
    const steps = result.steps.flatMap((one) => (one === step ? [...joinPartOf(step, saving), one] : [one]));
    return mergePartialRecoveryPlans(rating, { ...result, steps });
  }, plan);
}

function assessDiscardedWrites(server: Server, discarded: DiscardedWrites, reader: Reader): PartialRecoveryPlan {
  const { member } = server;
  const { writes, mayStillLead } = discarded;
  const comparisons = mayStillLead ? [] : [summarizeComparison(member, writes)];
  if (!("problem" in writes) && writes.lostCount === 0 && writes.doubts.length === 0) return { comparisons };
  const save = server.keepsOldData ? {} : planCopy(server, discarded, reader);
  // The start is the only way to keep these writes in the cluster, so nothing may hold it back.
  if (mayStillLead) {
    const race = stateEffect("unreplicated-writes", createMessage("safety/start.may-be-replaced", { member }));
    return { ...race, steps: save.steps ?? [] };
  }
  return mergePartialRecoveryPlans(rateLoss(member, writes), { comparisons }, save);
}

function rateLoss(member: string, writes: DiscardedWrites["writes"]): PartialRecoveryPlan {
  if ("problem" in writes || writes.lostCount === 0) {
    const reasons = "problem" in writes ? [writes.problem] : writes.doubts;
    return stateEffect("possible-loss", createMessage("safety/start.may-discard", { member }), ...reasons);
  }
  const { successor, lostCount, unit } = writes;
  const code = unit === "keys" ? "safety/start.discards-keys" : "safety/start.discards";
  const message = createMessage(code, { member, successor, count: lostCount });
  return { effects: [{ kind: "known-loss", message, lostCount, unsentBy: member }] };
}

/**
 * A lack of room or a timeout refuses the plan, because a later one can succeed. Files that the login may not read would
 * keep the member down for good.
 */
function planCopy(
  server: Server,
  { copies, isOutOfService }: DiscardedWrites,
  { lookUp, hasTimedOut }: Reader,
): PartialRecoveryPlan {
  const place = findArchivePlace(server, copies, lookUp);
  if (place.kind === "found") return planSave(server, place, isOutOfService);
  if (place.kind === "full") return { blockers: [place.reason] };
  if (hasTimedOut()) return { blockers: [createMessage("safety/start.read-timed-out", { member: server.member })] };
  const unsaved = createMessage("safety/start.not-saved", { member: server.member });
  return stateEffect("possible-loss", unsaved, copies.length === 0 ? null : place.reason);
}

/**
 * The save follows the end of the member's process, and precedes any change to its files, after which a second plan
 * might take it for a replica. If the save fails, no rollback may start the member.
 */
function insertSave(steps: readonly Step[], start: Step, saving: readonly Step[]): readonly Step[] {
  if (saving.length === 0) return steps;
  const { node, starts: member = "", independentPart } = start;
  const isOwn = (step: Step): boolean => step.node === node && step.independentPart === independentPart;
  const isPreparation = (step: Step): boolean =>
    isOwn(step) && step.changes && !(step.effect.kind === "run" && step.effect.controls !== undefined);
  const at = steps.slice(0, steps.indexOf(start)).findLastIndex((step) => !isPreparation(step)) + 1;
  const isUndoneByStart = ({ undo }: Step): boolean =>
    undo.kind === "by" && undo.effect.kind === "run" && undo.effect.controls?.act === "start";
  const earlier = steps
    .slice(0, at)
    .map((step) =>
      isOwn(step) && isUndoneByStart(step) ? forbidRollback(step, "safety/start.no-undo", member) : step,
    );
  return [...earlier, ...joinPartOf(start, saving), ...steps.slice(at)];
}

function joinPartOf({ independentPart, rollingMember }: Step, steps: readonly Step[]): readonly Step[] {
  const part = { ...(independentPart && { independentPart }), ...(rollingMember && { rollingMember }) };
  return steps.map((step) => ({ ...step, ...part }));
}
