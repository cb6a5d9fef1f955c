// What a plan says first, in the window and on the command line.
import { createMessage, identifyMessage, type Message } from "../i18n/message";
import type { PlanEffectKind } from "../model/plan-effects";
import type { Plan, PlanStep, RunRecord } from "../model/recovery";
import type { Consequence } from "../model/consequence";
import { doesHarm, leadsTo } from "./consequences";
import { assessPlanLoss, type LossAmount } from "./data-loss";
import { hasRecoveryTrait } from "./traits";

export interface PlanFact {
  readonly name: "data" | "interruption" | "undo";
  readonly level: "ok" | "unknown" | "degraded" | "critical";
  readonly answer: Message;
  readonly detail: Message | null;
}

export interface RankedWarning {
  readonly level: "critical" | "degraded" | "note";
  readonly message: Message;
}

export function listPlanFacts(plan: Plan): readonly PlanFact[] {
  if (hasRecoveryTrait(plan, "task")) {
    const unknown = { level: "unknown", answer: createMessage("recovery/fact.unknown"), detail: null } as const;
    return (["data", "interruption", "undo"] as const).map((name) => ({ name, ...unknown }));
  }
  return [describeDataAtRisk(plan), describeInterruption(plan), describeUndo(plan)];
}

/** Returns true for a step whose result neither a rollback nor another recovery takes back. */
export function isPermanentStep({ changes, undo }: PlanStep): boolean {
  return changes && undo.kind === "none" && undo.isReversible !== true;
}

/**
 * Says how a run without a rollback is taken back, in agreement with its plan. Only a permanent step means that it cannot
 * be undone; any other obstacle names the way back itself.
 */
export function describeMissingRollback(run: RunRecord, obstacle: Message): readonly Message[] {
  const isPermanent = run.steps.some(
    ({ step }) => isPermanentStep(step) && step.undo.kind === "none" && step.undo.reason.code === obstacle.code,
  );
  if (run.state === "done" && hasRecoveryTrait(run, "switchover") && run.risk !== "R3")
    return [createMessage("ui/undo-by-switchover")];
  return isPermanent ? [createMessage("ui/no-undo"), obstacle] : [obstacle];
}

const warningLevels: Readonly<Record<PlanEffectKind, RankedWarning["level"]>> = {
  "second-leader": "critical",
  "known-loss": "critical",
  "missing-data": "degraded",
  "possible-loss": "degraded",
  "unreplicated-writes": "degraded",
  interruption: "note",
  change: "note",
};

/** Lists a plan's warnings and backups, gravest first, without those that its facts already give. */
export function rankWarnings(plan: Plan): readonly RankedWarning[] {
  const { warnings, backups = [], effects = [] } = plan;
  const told = listPlanFacts(plan).map(({ detail }) => detail && identifyMessage(detail));
  const levels = new Map(effects.map(({ kind, message }) => [identifyMessage(message), warningLevels[kind]]));
  const ranked = [...warnings, ...backups]
    .filter((message) => !told.includes(identifyMessage(message)))
    .map((message): RankedWarning => ({ level: rateWarning(message, levels.get(identifyMessage(message))), message }));
  return (["critical", "degraded", "note"] as const).flatMap((level) => ranked.filter((one) => one.level === level));
}

/** A harm that outlasts the run is more than a note. */
function rateWarning(
  warning: Plan["warnings"][number],
  ofEffect: RankedWarning["level"] = "note",
): RankedWarning["level"] {
  return ofEffect === "note" && doesHarm(warning, "now") ? "degraded" : ofEffect;
}

function describeDataAtRisk(plan: Plan): PlanFact {
  const { answer, amount, results } = assessPlanLoss(plan);
  const salvage = plan.effects?.find((one) => one.salvage !== undefined)?.message;
  // A rebuild's first effect is its recovery point.
  const point = hasRecoveryTrait(plan, "rebuilds-from-backup") ? plan.effects?.[0]?.message : undefined;
  const [name, detail] = ["data", results[0] ?? point ?? null] as const;
  if (answer === "unknown") return { name, level: "degraded", answer: createMessage("recovery/fact.unknown"), detail };
  if (answer === "lost") return { name, level: "critical", answer: describeAmount(amount), detail: null };
  return { name, level: "ok", answer: createMessage("recovery/fact.none"), detail: salvage ?? detail };
}

function describeAmount(amount: LossAmount | null): Message {
  // Messages are counted only once they are gone, never by a plan.
  if (amount === null || amount.unit === "messages") return createMessage("recovery/fact.certain-loss");
  const { count, unit, isLowerBound } = amount;
  const code = `recovery/fact.${unit}` as const;
  return isLowerBound
    ? createMessage("recovery/fact.at-least", { count, amount: code })
    : createMessage(code, { count });
}

const interruptionLevels = {
  none: "ok",
  "ends-outage": "ok",
  "only-target": "ok",
  "writes-pause": "degraded",
  brief: "degraded",
  "ends-work": "degraded",
  "until-back": "degraded",
  "outlasts-for-some": "degraded",
  outlasts: "critical",
  "until-start": "critical",
  unknown: "unknown",
} as const;

function describeInterruption(plan: Plan): PlanFact {
  const kind = classifyInterruption(plan);
  const answer = createMessage(`recovery/fact.${kind}`, { target: plan.target });
  return { name: "interruption", level: interruptionLevels[kind], answer, detail: null };
}

function planLeadsTo(plan: Plan, ...wanted: readonly Consequence[]): boolean {
  return [plan, ...plan.warnings].some((one) => leadsTo(one, ...wanted));
}

function classifyInterruption(plan: Plan): keyof typeof interruptionLevels {
  if (hasRecoveryTrait(plan, "cluster-stop")) return "until-start";
  if (planLeadsTo(plan, "clients-refused now")) return "outlasts";
  if (planLeadsTo(plan, "some-clients-refused now")) return "outlasts-for-some";
  if (planLeadsTo(plan, "work-ended now")) return "ends-work";
  if (hasRecoveryTrait(plan, "pauses-writes")) return "writes-pause";
  if (hasRecoveryTrait(plan, "switchover")) return "brief";
  if (hasRecoveryTrait(plan, "failover", "cluster-start", "leader-start", "rebuilds-from-backup")) return "ends-outage";
  if (leadsTo(plan, "clients-refused during-run")) return "until-back";
  if (planLeadsTo(plan, "clients-refused during-run")) return "writes-pause";
  if (hasRecoveryTrait(plan, "rejoin", "rewind", "rebuild")) return "only-target";
  if (planLeadsTo(plan, "some-clients-refused during-run")) return "brief";
  if (plan.risk === "R0" || plan.risk === "R1" || hasRecoveryTrait(plan, "start")) return "none";
  if (plan.risk === "R2" || plan.effects?.some(({ kind }) => kind === "interruption")) return "brief";
  if (plan.effects?.length && plan.effects.every(({ isProtectionOnly }) => isProtectionOnly)) return "none";
  if (hasRecoveryTrait(plan, "changes-setting")) return "none";
  // The level "may lose data" says nothing about clients.
  return hasRecoveryTrait(plan, "acts-on-row") ? "only-target" : "unknown";
}

function describeUndo(plan: Plan): PlanFact {
  const name = "undo";
  const changing = plan.steps.filter(({ changes }) => changes);
  const final = changing.find(isPermanentStep) ?? changing.find(({ undo }) => undo.kind === "none");
  if (final?.undo.kind !== "none") {
    const hasRollback = changing.some(({ undo }) => undo.kind === "by");
    const answer = createMessage(hasRollback ? "recovery/fact.yes" : "recovery/fact.nothing-to-undo");
    return { name, level: "ok", answer, detail: null };
  }
  const maySwitchBack = plan.risk !== "R3" && !planLeadsTo(plan, "replication-stops now", "start-fails now");
  if (hasRecoveryTrait(plan, "switchover") && maySwitchBack)
    return { name, level: "ok", answer: createMessage("recovery/fact.switch-back"), detail: null };
  // Stopping a server again does not bring back what its start discarded.
  const mayDiscard = describeDataAtRisk(plan).level !== "ok" && !hasRecoveryTrait(plan, "cluster-stop");
  return isPermanentStep(final) || mayDiscard
    ? { name, level: "degraded", answer: createMessage("recovery/fact.no"), detail: final.undo.reason }
    : { name, level: "ok", answer: createMessage("recovery/fact.separately"), detail: final.undo.reason };
}
