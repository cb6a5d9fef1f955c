// What of a plan or a run may be shown to someone who is not an administrator, or written to an export or an alert.
import type { Message } from "../i18n/message";
import type { Note, Operation } from "../model/operation";
import type { PatchPlan, PatchRun } from "../model/patch";
import type { Plan, PlanStep, RunRecord, RunStep } from "../model/recovery";
import {
  createCustomScriptTest,
  createCustomStepTest,
  hideCommandValue,
  hideQuotedCommands,
  listRequestedCommands,
  removedMarker,
} from "./custom-commands";

/** An allow-list of fields. A new field does not compile until it has a rule, and a field without one is dropped. */
type FieldRules<T> = { readonly [K in keyof Required<T>]: "keep" | ((value: NonNullable<T[K]>) => T[K]) };

function applyRules<T extends object>(record: T, rules: FieldRules<T>): T {
  const entries = Object.entries(record).flatMap(([name, value]: [string, unknown]) => {
    const rule = (rules as Partial<Record<string, "keep" | ((value: unknown) => unknown)>>)[name];
    if (rule === undefined) return [];
    return [[name, rule === "keep" || value === null || value === undefined ? value : rule(value)]];
  });
  return Object.fromEntries(entries) as T;
}

function keep<const K extends string>(...names: readonly K[]): Record<K, "keep"> {
  return Object.fromEntries(names.map((name) => [name, "keep"])) as Record<K, "keep">;
}

const hideText = (text: string): string => text && removedMarker;

const operationRules = {
  ...keep("title", "node", "reachedAs", "isConnected", "runsAs", "isRemembered", "deadlineMs"),
  ...keep("preconditions", "awaited", "postconditions"),
  shown: hideText,
  essence: () => undefined,
};

function hideStepCommands(step: PlanStep): PlanStep {
  const storedRules = { ...operationRules, effect: () => null };
  return applyRules(step, {
    ...operationRules,
    ...keep("changes", "takesBack", "withinMs", "turnOf", "reboots", "task", "independentPart", "isTemporary"),
    undo: (undo) =>
      undo.kind === "by" ? applyRules(undo, { ...storedRules, ...keep("kind", "atOnce", "endedBy") }) : undo,
    wrongRole: ({ when, stop }) => ({ when, stop: applyRules(stop, storedRules) }),
  });
}

/** The parameters in which messages quote what a command printed. */
const outputParameters: ReadonlySet<string> = new Set(["said", "problem"]);

export function hideQuotedOutput({ code, facts }: Message): Message {
  const entries = Object.entries(facts).map(([name, value]) => [
    name,
    outputParameters.has(name) && value !== "" ? removedMarker : value,
  ]);
  return { code, facts: Object.fromEntries(entries) as Message["facts"] };
}

function hideRunStep(runStep: RunStep, isCustom: boolean): RunStep {
  return applyRules(runStep, {
    ...keep("undoes", "state", "wasSo", "startedAt", "endedAt", "result", "observed"),
    ...keep("isLeftUndone", "cleansUp", "promotes", "pausesWrites", "isCustom"),
    step: hideStepCommands,
    reason: isCustom ? hideQuotedOutput : "keep",
    output: hideText,
    effect: () => null,
  });
}

function hideRollingCommand({ leftOut, command }: NonNullable<RunRecord["rolling"]>): RunRecord["rolling"] {
  return { leftOut, command: hideText(command) };
}

export interface RunRestriction {
  /** Whether Evenkeel's own commands and their output are hidden too. */
  readonly hidesAll?: boolean;
  /**
   * Runs from earlier releases do not say which steps are custom. If these commands are given, the steps that contain one
   * count as custom; otherwise all do.
   */
  readonly savedCommands?: readonly string[];
}

/** Removes the custom commands and their output from a run. Every key stays. */
export function restrictRun(run: RunRecord, { hidesAll = false, savedCommands }: RunRestriction = {}): RunRecord {
  const guessCustom = savedCommands === undefined ? () => true : createCustomStepTest(savedCommands);
  const custom = run.steps.filter(({ isCustom, step }) => isCustom ?? guessCustom(step));
  const hidesManualCommands = hidesAll || custom.some(({ step }) => step.undo.kind === "by");
  return applyRules(run, {
    ...keep(
      "runId",
      "clusterId",
      "clusterName",
      "action",
      "traits",
      "target",
      "risk",
      "effects",
      "areEffectsUnknown",
      "comparisons",
    ),
    ...keep("state", "fingerprint", "operator", "reason", "isAutomatic", "approvedAt", "endedAt", "lease", "leaseId"),
    ...keep("origin", "goal", "deferredFences", "fencesFor", "acts", "wayBackEndedBy", "undoObstacle"),
    ...keep("needsAcknowledgement", "acknowledgement", "handover", "operationId", "rehearsal", "clientWarning"),
    gaveWay: "keep",
    rolling: hideRollingCommand,
    steps: (steps) =>
      steps.map((one) => (hidesAll || custom.includes(one) ? hideRunStep(one, custom.includes(one)) : one)),
    verdict: custom.some(({ reason }) => reason !== null) ? hideQuotedOutput : "keep",
    byHand: ({ isUnsent, commands }) => ({
      isUnsent,
      commands: commands.map(({ node, runsAs, shown }) => ({
        node,
        runsAs,
        shown: hidesManualCommands ? removedMarker : shown,
      })),
    }),
  });
}

/** Removes from a plan its own custom commands and the given ones. The fingerprint still covers them. */
export function restrictPlan(plan: Plan, commands: readonly string[]): Plan {
  const isCustom = createCustomStepTest([...commands, ...listRequestedCommands(plan)]);
  return applyRules(plan, {
    ...keep("planId", "clusterId", "action", "traits", "target", "promotes", "risk", "undoes", "deferredFences"),
    ...keep(
      "fencesFor",
      "powersOff",
      "assumptions",
      "goal",
      "watchMs",
      "warnings",
      "consequences",
      "backups",
      "effects",
    ),
    ...keep("comparisons", "confirmation", "fingerprint", "madeAt", "expiresAt"),
    options: (options) =>
      Object.fromEntries(Object.entries(options).map(([name, value]) => [name, hideCommandValue(name, value)])),
    rolling: hideRollingCommand,
    steps: (steps) => steps.map((step) => (isCustom(step) ? hideStepCommands(step) : step)),
  });
}

function hideOutput(notes: readonly Note[]): Note[] {
  return notes.map(({ name, message }) => ({ name, message: hideQuotedOutput(message) }));
}

/** Removes what any command printed. */
export function restrictOperation(operation: Operation): Operation {
  return { ...operation, waitsFor: hideOutput(operation.waitsFor), problems: hideOutput(operation.problems) };
}

/** Removes from a patch its command, and what any command printed. */
export function restrictPatch(run: PatchRun): PatchRun {
  return applyRules(run, {
    ...keep("patchId", "state", "operator", "reason", "approvedAt", "updatedAt", "waves", "hosts"),
    ...keep("interruptions", "remains", "approvalMs", "endedBy"),
    work: (work) => ({ ...work, command: hideText(work.command) }),
    leftOut: (hosts) => hosts.map((one) => ({ ...one, reasons: hideQuotedCommands(one.reasons, [run.work.command]) })),
    waitsFor: (notes) => hideQuotedCommands(hideOutput(notes), [run.work.command]),
    problems: (notes) => hideQuotedCommands(hideOutput(notes), [run.work.command]),
  });
}

export function restrictPatchPlan(plan: PatchPlan, savedCommands: readonly string[]): PatchPlan {
  const isCustom = createCustomScriptTest([...savedCommands, plan.work.command]);
  const steps = plan.steps.map((host) => ({
    ...host,
    steps: host.steps.map((step) => (isCustom(step.shown) ? { ...step, shown: hideText(step.shown) } : step)),
  }));
  return { ...plan, work: { ...plan.work, command: hideText(plan.work.command) }, steps };
}
