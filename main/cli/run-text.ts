import type { Level } from "../../contract/model/health";
import type { Plan, PlanStep, RunRecord, RunState, RunStep } from "../../contract/model/recovery";
import { sentence, type Code, type Sentence } from "../../contract/i18n/message";
import { turnsLeftBy } from "../../contract/logic/turns";
import { isUnsettled } from "../recovery/journal/run-state";
import { joined, type Output } from "./context";
import { hasMessage, toMessage } from "./output";

/** Formats plans and runs as terminal text and as `--json` data. */

type Tell = Output["tell"];

export const runLevels: Readonly<Record<RunState, Level>> = {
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

export function describeAction(tell: Tell, { action, target }: Pick<Plan, "action" | "target">): string {
  const code = `${action}.on`;
  return hasMessage(code) ? tell({ code, facts: { target } }) : `${tell({ code: action, facts: {} })}: ${target}`;
}

function indent(text: string, prefix: string): readonly string[] {
  return text.split("\n").map((line) => prefix + line);
}

function formatList(tell: Tell, title: Code, items: readonly Sentence[]): readonly string[] {
  return items.length === 0 ? [] : ["", tell(sentence(title)), ...items.map((one) => `  - ${tell(one)}`)];
}

function formatCommand(tell: Tell, step: Pick<PlanStep, "node" | "runsAs" | "reachedAs" | "shown">): readonly string[] {
  const where = sentence("cli/plan.where", { node: step.node, account: step.runsAs, login: step.reachedAs });
  return [`     ${tell(where)}`, ...indent(step.shown, "     | ")];
}

function formatPlanStep(tell: Tell, step: PlanStep, index: number): readonly string[] {
  const note = (code: Code, items: readonly Sentence[]): readonly string[] =>
    items.length === 0 ? [] : [`     ${tell(sentence(code))} ${items.map(tell).join("; ")}`];
  const { undo } = step;
  return [
    `  ${index + 1}. ${tell(step.title)}`,
    ...formatCommand(tell, step),
    ...note("cli/plan.only-if", [...step.preconditions, ...step.awaited]),
    ...note("cli/plan.done-when", step.postconditions),
    ...(undo.kind === "by" ? [...note("cli/plan.undo", [undo.title]), ...formatCommand(tell, undo)] : []),
    ...(undo.kind === "none" && step.changes ? note("cli/plan.no-undo", [undo.reason]) : []),
    ...(step.takesBack ? [`     ${tell(sentence("cli/plan.rolls-back"))}`] : []),
  ];
}

/** Formats a plan. Warnings come last so that they are still visible at the confirmation prompt. */
export function formatPlan(tell: Tell, plan: Plan, cluster: string): readonly string[] {
  const facts = { cluster, title: describeAction(tell, plan), risk: `cli/risk.${plan.risk}` };
  const heading = tell(sentence(plan.undoes === null ? "cli/plan.heading" : "cli/plan.undo-heading", facts));
  return [
    heading,
    ...formatList(tell, "cli/plan.checked", plan.assumptions),
    "",
    tell(sentence("cli/plan.steps")),
    ...plan.steps.flatMap((step, index) => formatPlanStep(tell, step, index)),
    ...formatList(tell, "cli/plan.goal", plan.goal),
    ...formatList(tell, "cli/plan.warnings", plan.warnings),
    "",
    heading,
    tell(sentence("cli/plan.fingerprint", { fingerprint: plan.fingerprint })),
  ];
}

export function formatStep(tell: Tell, { step, state, reason, undoes }: RunStep, index: number): string {
  const title = undoes === null ? tell(step.title) : `${tell(sentence("cli/plan.undo"))} ${tell(step.title)}`;
  const line = `  ${index + 1}. ${title}: ${tell(sentence(`cli/step.${state}`))}`;
  return reason === null ? line : `${line} (${tell(reason)})`;
}

export function formatHeadline(tell: Tell, run: RunRecord): string {
  const facts = { id: shortenId(run.runId), title: describeAction(tell, run), state: `cli/run.${run.state}` };
  const headline = `${run.clusterName}: ${tell(sentence("cli/run.headline", facts))}`;
  return run.verdict === null ? headline : joined(headline, tell(run.verdict));
}

/**
 * Lists the operator's possible next commands, and the manual repair commands for a run that stopped between two steps.
 */
export function formatNextSteps(tell: Tell, run: RunRecord): readonly string[] {
  const id = shortenId(run.runId);
  const hints: readonly (readonly [boolean, Code])[] = [
    [run.state === "in-doubt", "cli/next.resolve"],
    [run.endedAt !== null && run.undoObstacle === null, "cli/next.undo"],
    [turnsLeftBy(run) !== null, "cli/next.continue"],
    [run.needsAcknowledgement, "cli/next.acknowledge"],
  ];
  const manual = (run.byHand?.commands ?? []).flatMap(({ node, runsAs, shown }) => [
    `  ${tell(sentence("cli/next.manual-where", { node, account: runsAs }))}`,
    ...indent(shown, "  | "),
  ]);
  return [
    ...(run.byHand === null ? [] : [tell(sentence(run.byHand.isUnsent ? "cli/next.manual" : "cli/next.manual-check"))]),
    ...manual,
    ...hints.filter(([applies]) => applies).map(([, code]) => tell(sentence(code, { id }))),
  ];
}

export function formatRun(tell: Tell, run: RunRecord): readonly string[] {
  const acts = run.acts.map(({ kind, operator, at, note }) => {
    const line = tell(sentence("cli/run.act", { at, operator, act: `cli/act.${kind}` }));
    return note === "" ? `  ${line}` : `  ${line}: ${note}`;
  });
  const steps = run.steps.flatMap((one, index) => [
    formatStep(tell, one, index),
    ...formatCommand(tell, one.step),
    ...(one.output ? indent(one.output.trimEnd(), "     > ") : []),
  ]);
  const next = formatNextSteps(tell, run);
  return [
    formatHeadline(tell, run),
    ...(run.isAutomatic ? [`  ${tell(sentence("cli/run.automatic"))}`] : []),
    ...acts,
    "",
    tell(sentence("cli/plan.steps")),
    ...steps,
    ...(next.length === 0 ? [] : ["", ...next]),
  ];
}

/** Returns true if the run is in progress, or if it did not succeed and has not been acknowledged. */
export function needsAttention(run: RunRecord): boolean {
  return isUnsettled(run) || (run.needsAcknowledgement && run.state !== "done" && run.state !== "undone");
}

function toStepData(output: Output, step: PlanStep): object {
  const { node, reachedAs, runsAs, shown, changes, undo } = step;
  return {
    title: toMessage(output, step.title),
    ...{ node, reachedAs, runsAs, command: shown, changes },
    preconditions: [...step.preconditions, ...step.awaited].map((one) => toMessage(output, one)),
    postconditions: step.postconditions.map((one) => toMessage(output, one)),
    undo:
      undo.kind === "by"
        ? { kind: undo.kind, node: undo.node, runsAs: undo.runsAs, command: undo.shown }
        : { kind: undo.kind, reason: toMessage(output, undo.reason) },
  };
}

export function toPlanData(output: Output, plan: Plan): object {
  const { action, target, risk, undoes, fingerprint, confirmation } = plan;
  const list = (items: readonly Sentence[]): readonly object[] => items.map((one) => toMessage(output, one));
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

export function toRunSummary(output: Output, run: RunRecord): object {
  const { runId, clusterName, action, target, risk, state, operator, reason, approvedAt, endedAt, verdict } = run;
  return {
    ...{ runId, cluster: clusterName, action, target, risk, state, operator, reason, approvedAt, endedAt },
    title: describeAction(output.tell, run),
    isAutomatic: run.isAutomatic === true,
    needsAcknowledgement: run.needsAcknowledgement,
    verdict: verdict && toMessage(output, verdict),
  };
}

export function toRunData(output: Output, run: RunRecord): object {
  return {
    ...toRunSummary(output, run),
    fingerprint: run.fingerprint,
    undoBlocker: run.undoObstacle && toMessage(output, run.undoObstacle),
    events: run.acts.map(({ kind, operator, at, note }) => ({ kind, operator, at, note })),
    steps: run.steps.map(({ step, reason, state, undoes, startedAt, endedAt, output: printed }) => ({
      ...toStepData(output, step),
      ...{ state, undoes, startedAt, endedAt, output: printed },
      reason: reason && toMessage(output, reason),
    })),
  };
}
