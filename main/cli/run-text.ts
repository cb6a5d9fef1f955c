import type { HealthLevel } from "../../contract/model/health";
import type { Plan, PlanStep, RunRecord, RunState, RunStep } from "../../contract/model/recovery";
import { createMessage, type MessageCode, type Message } from "../../contract/i18n/message";
import { getRollingProgress } from "../../contract/logic/turns";
import { isRunUnresolved } from "../recovery/journal/run-state";
import { joinSentences, type CommandOutput } from "./context";
import { hasMessage, toJsonMessage } from "./output";

/** Formats plans and runs as terminal text and as `--json` data. */

type MessageFormatter = CommandOutput["tell"];

export const runLevels: Readonly<Record<RunState, HealthLevel>> = {
  planned: "watch",
  approved: "watch",
  running: "watch",
  verifying: "watch",
  undoing: "watch",
  done: "ok",
  undone: "ok",
  refused: "watch",
  stopped: "degraded",
  failed: "critical",
  "in-doubt": "unknown",
};

export function shortenId(runId: string): string {
  return runId.slice(0, 8);
}

/** Removes the engine prefix from an action: `postgresql/failover` becomes `failover`. */
export function shortenAction(action: string): string {
  return action.slice(action.indexOf("/") + 1);
}

export function describeAction(tell: MessageFormatter, { action, target }: Pick<Plan, "action" | "target">): string {
  const code = `${action}.on`;
  return hasMessage(code) ? tell({ code, facts: { target } }) : `${tell({ code: action, facts: {} })}: ${target}`;
}

function indent(text: string, prefix: string): readonly string[] {
  return text.split("\n").map((line) => prefix + line);
}

function formatList(tell: MessageFormatter, title: MessageCode, items: readonly Message[]): readonly string[] {
  return items.length === 0 ? [] : ["", tell(createMessage(title)), ...items.map((one) => `  - ${tell(one)}`)];
}

function formatCommand(tell: MessageFormatter, step: Pick<PlanStep, "node" | "runsAs" | "reachedAs" | "shown">): readonly string[] {
  const where = createMessage("cli/plan.where", { node: step.node, account: step.runsAs, login: step.reachedAs });
  return [`     ${tell(where)}`, ...indent(step.shown, "     | ")];
}

function formatPlanStep(tell: MessageFormatter, step: PlanStep, index: number): readonly string[] {
  const formatNote = (code: MessageCode, items: readonly Message[]): readonly string[] =>
    items.length === 0 ? [] : [`     ${tell(createMessage(code))} ${items.map(tell).join("; ")}`];
  const { undo } = step;
  return [
    `  ${index + 1}. ${tell(step.title)}`,
    ...formatCommand(tell, step),
    ...formatNote("cli/plan.only-if", [...step.preconditions, ...step.awaited]),
    ...formatNote("cli/plan.done-when", step.postconditions),
    ...(undo.kind === "by" ? [...formatNote("cli/plan.undo", [undo.title]), ...formatCommand(tell, undo)] : []),
    ...(undo.kind === "none" && step.changes ? formatNote("cli/plan.no-undo", [undo.reason]) : []),
    ...(step.takesBack ? [`     ${tell(createMessage("cli/plan.rolls-back"))}`] : []),
  ];
}

/** Formats a plan. Warnings come last so that they are still visible at the confirmation prompt. */
export function formatPlan(tell: MessageFormatter, plan: Plan, cluster: string): readonly string[] {
  const facts = { cluster, title: describeAction(tell, plan), risk: `cli/risk.${plan.risk}` };
  const heading = tell(createMessage(plan.undoes === null ? "cli/plan.heading" : "cli/plan.undo-heading", facts));
  return [
    heading,
    ...formatList(tell, "cli/plan.checked", plan.assumptions),
    "",
    tell(createMessage("cli/plan.steps")),
    ...plan.steps.flatMap((step, index) => formatPlanStep(tell, step, index)),
    ...formatList(tell, "cli/plan.goal", plan.goal),
    ...formatList(tell, "cli/plan.warnings", plan.warnings),
    "",
    heading,
    tell(createMessage("cli/plan.fingerprint", { fingerprint: plan.fingerprint })),
  ];
}

export function formatStep(tell: MessageFormatter, { step, state, reason, undoes }: RunStep, index: number): string {
  const title = undoes === null ? tell(step.title) : `${tell(createMessage("cli/plan.undo"))} ${tell(step.title)}`;
  const line = `  ${index + 1}. ${title}: ${tell(createMessage(`cli/step.${state}`))}`;
  return reason === null ? line : `${line} (${tell(reason)})`;
}

export function formatRunHeadline(tell: MessageFormatter, run: RunRecord): string {
  const facts = { id: shortenId(run.runId), title: describeAction(tell, run), state: `cli/run.${run.state}` };
  const headline = `${run.clusterName}: ${tell(createMessage("cli/run.headline", facts))}`;
  return run.verdict === null ? headline : joinSentences(headline, tell(run.verdict));
}

/**
 * Lists the operator's possible next commands, and the manual repair commands for a run that stopped between two steps.
 */
export function formatNextSteps(tell: MessageFormatter, run: RunRecord): readonly string[] {
  const id = shortenId(run.runId);
  const hints: readonly (readonly [boolean, MessageCode])[] = [
    [run.state === "in-doubt", "cli/next.resolve"],
    [run.endedAt !== null && run.undoObstacle === null, "cli/next.undo"],
    [getRollingProgress(run) !== null, "cli/next.continue"],
    [run.needsAcknowledgement, "cli/next.acknowledge"],
  ];
  const manual = (run.byHand?.commands ?? []).flatMap(({ node, runsAs, shown }) => [
    `  ${tell(createMessage("cli/next.manual-where", { node, account: runsAs }))}`,
    ...indent(shown, "  | "),
  ]);
  return [
    ...(run.byHand === null ? [] : [tell(createMessage(run.byHand.isUnsent ? "cli/next.manual" : "cli/next.manual-check"))]),
    ...manual,
    ...hints.filter(([applies]) => applies).map(([, code]) => tell(createMessage(code, { id }))),
  ];
}

export function formatRun(tell: MessageFormatter, run: RunRecord): readonly string[] {
  const acts = run.acts.map(({ kind, operator, at, note }) => {
    const line = tell(createMessage("cli/run.act", { at, operator, act: `cli/act.${kind}` }));
    return note === "" ? `  ${line}` : `  ${line}: ${note}`;
  });
  const steps = run.steps.flatMap((one, index) => [
    formatStep(tell, one, index),
    ...formatCommand(tell, one.step),
    ...(one.output ? indent(one.output.trimEnd(), "     > ") : []),
  ]);
  const next = formatNextSteps(tell, run);
  return [
    formatRunHeadline(tell, run),
    ...(run.isAutomatic ? [`  ${tell(createMessage("cli/run.automatic"))}`] : []),
    ...acts,
    "",
    tell(createMessage("cli/plan.steps")),
    ...steps,
    ...(next.length === 0 ? [] : ["", ...next]),
  ];
}

/** Returns true if the run is in progress, or if it did not succeed and has not been acknowledged. */
export function needsAttention(run: RunRecord): boolean {
  return isRunUnresolved(run) || (run.needsAcknowledgement && run.state !== "done" && run.state !== "undone");
}

function toStepData(output: CommandOutput, step: PlanStep): object {
  const { node, reachedAs, runsAs, shown, changes, undo } = step;
  return {
    title: toJsonMessage(output, step.title),
    ...{ node, reachedAs, runsAs, command: shown, changes },
    preconditions: [...step.preconditions, ...step.awaited].map((one) => toJsonMessage(output, one)),
    postconditions: step.postconditions.map((one) => toJsonMessage(output, one)),
    undo:
      undo.kind === "by"
        ? { kind: undo.kind, node: undo.node, runsAs: undo.runsAs, command: undo.shown }
        : { kind: undo.kind, reason: toJsonMessage(output, undo.reason) },
  };
}

export function toPlanData(output: CommandOutput, plan: Plan): object {
  const { action, target, risk, undoes, fingerprint, confirmation } = plan;
  const list = (items: readonly Message[]): readonly object[] => items.map((one) => toJsonMessage(output, one));
  return {
    ...{ action, target, risk, undoes, fingerprint },
    title: describeAction(output.tell, plan),
    confirmation: confirmation.kind === "type" ? confirmation.text : null,
    assumptions: list(plan.assumptions),
    goal: list(plan.goal),
    warnings: list(plan.warnings),
    steps: plan.steps.map((step) => toStepData(output, step)),
  };
}

export function toRunSummary(output: CommandOutput, run: RunRecord): object {
  const { runId, clusterName, action, target, risk, state, operator, reason, approvedAt, endedAt, verdict } = run;
  return {
    ...{ runId, cluster: clusterName, action, target, risk, state, operator, reason, approvedAt, endedAt },
    title: describeAction(output.tell, run),
    isAutomatic: run.isAutomatic === true,
    needsAcknowledgement: run.needsAcknowledgement,
    verdict: verdict && toJsonMessage(output, verdict),
  };
}

export function toRunData(output: CommandOutput, run: RunRecord): object {
  return {
    ...toRunSummary(output, run),
    fingerprint: run.fingerprint,
    undoBlocker: run.undoObstacle && toJsonMessage(output, run.undoObstacle),
    events: run.acts.map(({ kind, operator, at, note }) => ({ kind, operator, at, note })),
    steps: run.steps.map(({ step, reason, state, undoes, startedAt, endedAt, output: printed }) => ({
      ...toStepData(output, step),
      ...{ state, undoes, startedAt, endedAt, output: printed },
      reason: reason && toJsonMessage(output, reason),
    })),
  };
}
