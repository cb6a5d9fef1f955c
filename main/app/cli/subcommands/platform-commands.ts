import { setTimeout as pause } from "node:timers/promises";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { listPlatformFacts } from "../../../../contract/logic/operation";
import type { PlatformDirection, PlatformPlan, PlatformRun, StageProgress } from "../../../../contract/model/platform";
import type { RunRecord } from "../../../../contract/model/recovery";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import {
  approvalOptions,
  checkApprovalOptions,
  getConfirmation,
  printPlanRefusalReasons,
  requireWritableJournal,
  chooseStepDetail,
} from "../approve-plan";
import { failCommand, resolveClusterId, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { addTranslatedText } from "../output";
import { createRunProgress } from "../run-progress";
import {
  formatPlanFacts,
  formatPlanHeading,
  formatPlanSteps,
  formatWarnings,
  toPlanJson,
  type StepDetail,
} from "../run-text";

const progressIntervalMs = 500;

export const platformCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "platform",
    arguments: "[cluster]",
    assumesOnlyCluster: true,
    options: [],
    examples: ["platform lake"],
    access: "plan",
    run: async (context, [name = ""]) => {
      const run = await sendCoreRequest(context, "platform:read", { clusterId: await resolveClusterId(context, name) });
      context.data({ run: run && toPlatformRunJson(context, run) });
      const lines =
        run === null
          ? [context.translate(createMessage("platform/no-run"))]
          : [...run.stages.flatMap((one) => formatStage(context, one)), ...formatOutcome(context, run, name)];
      for (const line of lines) context.deps.out(line);
      return 0;
    },
  },
  ...(["start", "stop"] as const).map((direction): CliCommandUsingBackend => ({
    name: `platform ${direction}`,
    arguments: "<cluster>",
    options: approvalOptions,
    examples: [`platform ${direction} lake --dry-run`, `platform ${direction} lake --reason "power work"`],
    access: "recover",
    promptsForSecrets: true,
    run: (context, [name = ""], options) => approveAndRunPlatform(context, name, direction, options),
  })),
];

async function approveAndRunPlatform(
  context: CommandContext,
  name: string,
  direction: PlatformDirection,
  options: ParsedCliOptions,
): Promise<number> {
  const { deps, translate, isJson } = context;
  checkApprovalOptions(options);
  if (!options["dry-run"]) await requireWritableJournal(context);
  const clusterId = await resolveClusterId(context, name);
  const planned = await context.core.handle("platform:plan", { clusterId, direction });
  if (!planned.ok)
    return planned.kind === "refused"
      ? printPlanRefusalReasons(context, [planned.sentence])
      : failCommand(context, planned.sentence);
  const plan = planned.value;
  const { planId, fingerprint } = plan;
  const show = isJson ? deps.err : deps.out;
  const showPlan = (detail: StepDetail): void =>
    formatPlatformPlan(context, plan, detail).forEach((line) => show(line));
  showPlan(chooseStepDetail(options));
  if (plan.objections.length > 0)
    return printPlanRefusalReasons(context, [
      ...plan.objections,
      ...plan.stages.flatMap(({ isLeftOut, notes }) => (isLeftOut ? notes : [])),
    ]);
  const result = { plan: toPlatformPlanJson(context, plan), run: null, blockers: [] };
  if (options["dry-run"]) {
    context.data({ outcome: "planned", ...result });
    deps.out(translate(createMessage("cli/dry-run", { fingerprint })));
    return 0;
  }
  const typed = await getConfirmation(context, plan, options, () => showPlan("commands"));
  if (typeof typed !== "string") return printPlanRefusalReasons(context, [typed]);
  const started = await context.core.handle("platform:approve", {
    planId,
    fingerprint,
    typed,
    reason: options.reason ?? "",
  });
  if (!started.ok)
    return started.kind === "refused"
      ? printPlanRefusalReasons(context, [started.sentence])
      : failCommand(context, started.sentence);
  const run = await followPlatformRun(context, clusterId, started.value, show);
  context.data({ outcome: run.state, ...result, run: toPlatformRunJson(context, run) });
  for (const line of formatOutcome(context, run, name)) deps.out(line);
  return run.state === "done" ? 0 : 2;
}

/** The first Ctrl-C halts the plan after its current step; the second exits the command. */
async function followPlatformRun(
  context: CommandContext,
  clusterId: string,
  started: PlatformRun,
  show: (line: string) => void,
): Promise<PlatformRun> {
  const { core, deps, translate } = context;
  const progress = createRunProgress(context, show);
  const shown = new Map<string, string>();
  const showChange = (key: string, state: string, lines: readonly string[]): void => {
    if (state === (shown.get(key) ?? "waiting")) return;
    progress.clear();
    for (const line of lines) show(line);
    shown.set(key, state);
  };
  const stopListening = core.onEvent((name, payload) => {
    const run = name === "run:changed" ? (payload as RunRecord) : null;
    if (
      run === null ||
      run.approvedAt < started.approvedAt ||
      !started.stages.some((one) => one.clusterId === run.clusterId)
    )
      return;
    progress.update(run);
  });
  let [interrupts, isHalting] = [0, false];
  const releaseSignals = deps.trapSignals?.(() => void (interrupts += 1));
  try {
    for (; ; await pause(progressIntervalMs)) {
      const run = await sendCoreRequest(context, "platform:read", { clusterId });
      if (run?.platformRunId !== started.platformRunId || interrupts > 1) {
        progress.clear();
        return failCommand(context, createMessage("cli/run.left"));
      }
      for (const stage of run.stages)
        showChange(stage.clusterId, `${stage.state}${stage.notes[0]?.code ?? ""}`, formatStage(context, stage));
      if (run.state !== "running") return run;
      if (interrupts === 0 || isHalting) continue;
      isHalting = true;
      await sendCoreRequest(context, "operation:pause", { operationId: run.platformRunId });
      progress.clear();
      deps.err(translate(createMessage("cli/run.stopping")));
    }
  } finally {
    progress.clear();
    stopListening();
    releaseSignals?.();
  }
}

/** The stages come last, with their warnings, so that they stand next to the confirmation. */
function formatPlatformPlan(
  { translate }: CommandContext,
  { direction, stages, warnings, risk }: PlatformPlan,
  detail: StepDetail,
): readonly string[] {
  const commands = stages.flatMap(({ name, plans }) =>
    plans.flatMap((plan) => [
      "",
      formatPlanHeading(translate, plan, name),
      ...formatPlanSteps(translate, plan, "commands"),
    ]),
  );
  return [
    translate(createMessage("platform/plan-heading", { title: `platform/${direction}`, risk: `cli/risk.${risk}` })),
    ...formatPlanFacts(translate, listPlatformFacts({ stages })),
    ...(detail === "commands" ? [...commands, ""] : []),
    ...stages.flatMap(({ name, plans, notes }, index) => [
      `  ${index + 1}. ${translate(createMessage("platform/stage-size", { name, count: plans.flatMap(({ steps }) => steps).length }))}`,
      ...notes.map((one) => `     ${translate(one)}`),
      ...plans.flatMap((plan) => formatWarnings(translate, plan)).map((line) => `   ${line}`),
    ]),
    ...warnings.map(translate),
  ];
}

function formatStage({ translate }: CommandContext, { name, state, notes }: StageProgress): readonly string[] {
  return [
    `${name}: ${translate(createMessage(`platform/stage.${state}`))}`,
    ...notes.map((one) => `  ${translate(one)}`),
  ];
}

function formatOutcome(
  { translate }: CommandContext,
  { direction, state, operator, approvedAt }: PlatformRun,
  name: string,
): readonly string[] {
  const command = quoteShellArgs(["evenkeel", "platform", direction, name]);
  return [
    createMessage("platform/run", {
      title: `platform/${direction}`,
      state: `platform/run.${state}`,
      operator,
      at: approvedAt,
    }),
    ...(state === "done" || state === "running" ? [] : [createMessage("platform/resume-in-cli", { command })]),
  ].map(translate);
}

function translateAll(context: CommandContext, messages: readonly Message[]): readonly object[] {
  return messages.map((one) => addTranslatedText(context, one));
}

function toPlatformPlanJson(
  context: CommandContext,
  { direction, risk, fingerprint, confirmation, warnings, stages }: PlatformPlan,
): object {
  return {
    ...{ direction, risk, fingerprint, confirmation: confirmation.text, warnings: translateAll(context, warnings) },
    stages: stages.map(({ name, isLeftOut, notes, plans }) => ({
      name,
      isLeftOut,
      notes: translateAll(context, notes),
      plans: plans.map((one) => toPlanJson(context, one)),
    })),
  };
}

function toPlatformRunJson(context: CommandContext, run: PlatformRun): object {
  return { ...run, stages: run.stages.map((one) => ({ ...one, notes: translateAll(context, one.notes) })) };
}
