// What all long operations share, for the core, the window and the terminal.
import { getNamedNode } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { Finding } from "../model/health";
import type { Note, Operation } from "../model/operation";
import type { PlatformPlan } from "../model/platform";
import type { RunRecord } from "../model/recovery";
import type { RehearsalPlan } from "../model/rehearsal";
import { inMaintenanceCode, isSideEffect } from "./findings";
import { listPlanFacts, type PlanFact } from "./plan-facts";

/** An approval covers one night's work, unless its plan names a later time. */
export const defaultApprovalMs = 12 * 3_600_000;

type HasState = Pick<Operation, "state">;

export function isActive({ state }: HasState): boolean {
  return state === "running" || state === "pausing";
}

/** True if nothing runs, and work is left. */
export function isUnfinished({ state }: HasState): boolean {
  return state === "paused" || state === "stopped" || state === "interrupted" || state === "out";
}

/** An operation lasts while it runs, may be continued, or owes something. */
export function isLasting(operation: Operation, nowMs: number): boolean {
  if (isActive(operation) || operation.owes.length > 0) return true;
  return isUnfinished(operation) && nowMs <= operation.expiresAt;
}

/** Returns true for a side effect of any work, and for the maintenance of a host that one of these operations has taken. */
export function isPartOfWork(finding: Finding, operations: readonly Operation[]): boolean {
  if (finding.code !== inMaintenanceCode) return isSideEffect(finding);
  return operations.some((one) => isActive(one) && one.parts.some(({ name }) => name === getNamedNode(finding.facts)));
}

/** Returns the run from which a rolling restart goes on. */
export function findLastRun(runs: readonly RunRecord[], operationId: string): RunRecord | undefined {
  const own = runs.filter((run) => run.operationId === operationId && run.state !== "refused");
  return own.toSorted((one, other) => one.approvedAt - other.approvedAt).at(-1);
}

export function toNotes(name: string, messages: readonly Message[]): Note[] {
  return messages.map(({ code, facts }) => ({ name, message: { code, facts } }));
}

export function describeProgress({ state, parts }: Operation): Message {
  const doneCount = parts.filter(({ stage }) => stage === "done").length;
  const status = `operation/state.${state}` as const;
  if (parts.length === 1) return createMessage(status);
  return createMessage("operation/progress", { status, doneCount, count: parts.length });
}

const factLevels: readonly PlanFact["level"][] = ["critical", "degraded", "unknown", "ok"];

/** Gives each of the three facts the worst answer of any cluster. */
export function listPlatformFacts({ stages }: Pick<PlatformPlan, "stages">): readonly PlanFact[] {
  const facts = stages.flatMap(({ plans }) => plans).flatMap(listPlanFacts);
  const worstFirst = facts.toSorted((one, other) => factLevels.indexOf(one.level) - factLevels.indexOf(other.level));
  return (["data", "interruption", "undo"] as const).flatMap(
    (name) => worstFirst.find((one) => one.name === name) ?? [],
  );
}

/** The way back is part of a rehearsal, which is refused if either half may lose data. */
export function listRehearsalFacts({ out }: Pick<RehearsalPlan, "out">): readonly PlanFact[] {
  const answer = createMessage("rehearsal/fact.goes-back");
  return listPlanFacts(out).map((fact) =>
    fact.name === "undo" ? { ...fact, level: "ok", answer, detail: null } : fact,
  );
}
