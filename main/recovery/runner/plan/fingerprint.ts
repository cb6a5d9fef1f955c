import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { getNamedMember, readSubject } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Cluster } from "../../../../contract/model/inventory";
import type { Plan, PlanStep } from "../../../../contract/model/recovery";
import { isLastingLoss } from "../../../../contract/logic/plan-risk";

/**
 * Hashes every byte that the plan would send, with the target nodes, accounts, postconditions, risk, goal, known loss and
 * ended backups. Timestamps are excluded.
 */
export function computePlanFingerprint(
  cluster: Cluster,
  {
    action,
    target,
    risk,
    undoes,
    goal,
    deferredFences = [],
    powersOff,
    effects,
    warnings,
  }: Pick<
    Plan,
    "warnings" | "effects" | "powersOff" | "action" | "target" | "risk" | "undoes" | "goal" | "deferredFences"
  >,
  steps: readonly PlanStep[],
): string {
  const sent = steps.map(
    ({
      node,
      reachedAs,
      runsAs,
      shown,
      deadlineMs,
      postconditions,
      undo,
      takesBack,
      withinMs,
      independentPart,
      wrongRole,
      isTemporary,
    }) => [
      node,
      reachedAs,
      runsAs,
      shown,
      deadlineMs,
      postconditions,
      undo.kind === "by" ? [undo.node, undo.runsAs, undo.shown, undo.deadlineMs, undo.postconditions] : undo.kind,
      takesBack,
      withinMs,
      ...(independentPart === undefined ? [] : [independentPart]),
      ...(wrongRole === undefined ? [] : [summarizeWrongRole(wrongRole)]),
      ...(isTemporary ? ["temporary"] : []),
    ],
  );
  return createHash("sha256")
    .update(
      JSON.stringify([
        cluster.clusterId,
        action,
        target,
        risk,
        undoes,
        goal,
        sent,
        ...deferredFences,
        ...(powersOff === undefined ? [] : [powersOff]),
        ...summarizeKnownLosses(effects),
        ...listEndedBackups(warnings),
      ]),
    )
    .digest("hex");
}

/** Describes how the reviewed plan differs from the plan that would run now, or returns null if they match. */
export function describePlanChange(seen: Plan, now: Plan): Message | null {
  if (seen.fingerprint === now.fingerprint) return null;
  if (seen.risk !== now.risk)
    return createMessage("recovery/plan-risk-changed", {
      before: `recovery/risk.${seen.risk}`,
      after: `recovery/risk.${now.risk}`,
    });
  if (!isDeepStrictEqual(summarizeKnownLosses(seen.effects), summarizeKnownLosses(now.effects)))
    return createMessage("recovery/plan-loss-changed");
  const namedBackups = listEndedBackups(seen.warnings);
  const runningBackups = listEndedBackups(now.warnings);
  const backup = runningBackups.find((one) => !namedBackups.includes(one));
  if (backup !== undefined) return createMessage("safety/work.backup-started", { backup });
  if (runningBackups.length < namedBackups.length) return createMessage("safety/work.backup-over");
  const at = seen.steps.findIndex((step, index) => formatStepCommand(step) !== formatStepCommand(now.steps[index]));
  const before = seen.steps[at];
  const after = now.steps[at];
  if (before === undefined)
    return createMessage("recovery/plan-changed", { before: seen.steps.length, after: now.steps.length });
  return createMessage("recovery/plan-step-changed", {
    step: at + 1,
    before: formatStepCommand(before),
    after: formatStepCommand(after),
  });
}

function formatStepCommand(step: PlanStep | undefined): string {
  return step === undefined ? "—" : `${step.node} (${step.reachedAs}): ${step.shown}`;
}

/**
 * Reduces each known loss to its cause and its size as a power of two. A loss that has doubled thus needs a new approval,
 * while a server that still takes a few writes does not make every approval fail.
 */
function summarizeKnownLosses(effects: Plan["effects"] = []): readonly unknown[] {
  return effects.filter(isLastingLoss).map(({ message: { code, facts }, lostBytes }) => {
    const size = lostBytes ?? readSubject(facts).count;
    return [code, typeof size === "number" ? Math.floor(Math.log2(Math.max(1, size))) : null];
  });
}

function summarizeWrongRole({ when, stop }: NonNullable<PlanStep["wrongRole"]>): readonly unknown[] {
  return [when, stop.node, stop.reachedAs, stop.runsAs, stop.shown, stop.deadlineMs, stop.postconditions];
}

/**
 * Identifies the backups that a plan's warnings name. Transactions are left out, because no approval
 * would succeed on a server where they come and go.
 */
function listEndedBackups(warnings: readonly Message[]): readonly string[] {
  return warnings
    .filter(({ code }) => code === "safety/warning.ends-backup")
    .map(({ facts }) => `${getNamedMember(facts) ?? ""}: ${String(readSubject(facts).name)}`)
    .toSorted();
}
