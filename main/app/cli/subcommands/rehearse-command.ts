import { createMessage, type Message } from "../../../../contract/i18n/message";
import { findRehearsal } from "../../../../contract/logic/leader-changes";
import { listRehearsalFacts } from "../../../../contract/logic/operation";
import {
  describeHalf,
  describeInterruptionSentence,
  describeInterruptionSource,
  describeMeasurement,
  describeRehearsalOutcome,
  describeRehearsalRoute,
  omitRehearsal,
} from "../../../../contract/logic/rehearsal";
import type { LeaderChange, LeaderChangeOutcome } from "../../../../contract/model/leader-change";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { RehearsalPlan } from "../../../../contract/model/rehearsal";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import {
  approvalOptions,
  checkApprovalOptions,
  chooseStepDetail,
  getConfirmation,
  printPlanRefusalReasons,
  requireWritableJournal,
} from "../approve-plan";
import { failCommand, fetchFreshAssessment, joinSentences, type CommandContext } from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { addTranslatedText } from "../output";
import { findClusterRecoveryBlockers } from "../read-runs";
import { createRunProgress } from "../run-progress";
import {
  describeAction,
  formatPlanFacts,
  formatPlanSteps,
  formatRunFollowUpHints,
  formatWarnings,
  shortenRunId,
  toPlanJson,
  toRunJson,
  type StepDetail,
} from "../run-text";
import { findClientRedirect } from "../../../../contract/logic/statements/client-redirect";

export const rehearseCommand: CliCommandUsingBackend = {
  name: "rehearse",
  arguments: "<cluster> [target]",
  options: approvalOptions,
  examples: ["rehearse orders --dry-run", 'rehearse orders db-2 --reason "quarterly test"'],
  access: "recover",
  promptsForSecrets: true,
  run: (context, [cluster = "", target], options) => rehearse(context, cluster, target, options),
};

const exitCodes: Readonly<Record<LeaderChangeOutcome, number>> = {
  done: 0,
  differs: 2,
  stopped: 2,
  failed: 2,
  interrupted: 3,
  "in-doubt": 3,
  running: 3,
};

async function rehearse(
  context: CommandContext,
  cluster: string,
  target: string | undefined,
  options: ParsedCliOptions,
): Promise<number> {
  const { deps, translate, isJson } = context;
  checkApprovalOptions(options);
  await requireWritableJournal(context);
  const { clusterId, name } = await fetchFreshAssessment(context, cluster);
  const reply = await context.core.handle("rehearsal:plan", { clusterId, ...(target !== undefined && { target }) });
  if (!reply.ok)
    return reply.kind === "refused"
      ? printPlanRefusalReasons(context, [reply.sentence])
      : failCommand(context, reply.sentence);
  if (reply.value.state === "refused") return printPlanRefusalReasons(context, reply.value.objections);
  const { plan } = reply.value;
  const blockers = await findClusterRecoveryBlockers(context, clusterId);
  if (blockers.length > 0 && !options["dry-run"]) return printPlanRefusalReasons(context, blockers);
  const show = isJson ? deps.err : deps.out;
  const showPlan = (detail: StepDetail): void =>
    formatRehearsalPlan(context, plan, name, detail).forEach((line) => show(line));
  if (!(isJson && options["dry-run"])) showPlan(chooseStepDetail(options));
  if (blockers.length > 0) return printPlanRefusalReasons(context, blockers);
  if (options["dry-run"]) {
    context.data({ outcome: "planned", plan: toRehearsalPlanJson(context, plan), run: null, blockers: [] });
    deps.out(translate(createMessage("cli/dry-run", { fingerprint: plan.fingerprint })));
    return 0;
  }
  const { fingerprint } = plan;
  const typed = await getConfirmation(context, { ...plan.out, fingerprint }, options, () => showPlan("commands"));
  if (typeof typed !== "string") return printPlanRefusalReasons(context, [typed]);
  const ended = await approveAndFollow(context, plan, { typed, reason: options.reason ?? "" }, show);
  return "code" in ended ? printPlanRefusalReasons(context, [ended]) : printResult(context, plan, name, ended);
}

interface EndedRehearsal {
  readonly change: LeaderChange;
  readonly runs: readonly RunRecord[];
}

/** Returns the refusal if the rehearsal does not start. The first Ctrl-C stops it after its current half; the second exits. */
async function approveAndFollow(
  context: CommandContext,
  { out, fingerprint }: RehearsalPlan,
  approval: { readonly typed: string; readonly reason: string },
  show: (line: string) => void,
): Promise<EndedRehearsal | Message> {
  const { core, deps, translate } = context;
  const changes: RunRecord[] = [];
  let [interrupts, isLost, isStopping] = [0, false, false];
  let wake = (): void => undefined;
  const stopListening = core.onEvent((name, payload) => {
    if (name === "run:changed") changes.push(payload as RunRecord);
    isLost ||= name === "core:state";
    wake();
  });
  const releaseSignals = deps.trapSignals?.(() => {
    interrupts += 1;
    wake();
  });
  const printer = createRehearsalPrinter(context, show);
  try {
    const started = await core.handle("rehearsal:approve", { planId: out.planId, fingerprint, ...approval });
    if (!started.ok)
      return ["refused", "not-found"].includes(started.kind)
        ? started.sentence
        : failCommand(context, started.sentence);
    const rehearsalId = started.value.rehearsal?.rehearsalId ?? "";
    show(translate(createMessage("rehearsal/cli.started")));
    printer.update(started.value);
    for (;;) {
      for (const run of changes.splice(0)) if (run.rehearsal?.rehearsalId === rehearsalId) printer.update(run);
      const runs = printer.listRuns();
      const change = findRehearsal(runs, rehearsalId);
      if (change !== null && change.outcome !== "running") return { change, runs };
      if (isLost || interrupts > 1) {
        const details = createMessage("cli/next.show", { id: shortenRunId((runs.at(-1) ?? started.value).runId) });
        return failCommand(context, createMessage(isLost ? "cli/connection-lost" : "cli/run.left"), details);
      }
      if (interrupts > 0 && !isStopping) {
        isStopping = true;
        const stopped = await core.handle("operation:pause", { operationId: rehearsalId });
        printer.clear();
        deps.err(translate(stopped.ok ? createMessage("rehearsal/cli.stopping") : stopped.sentence));
      } else await new Promise<void>((resolve) => (wake = resolve));
    }
  } finally {
    printer.clear();
    stopListening();
    releaseSignals?.();
  }
}

interface RehearsalPrinter {
  update(run: RunRecord): void;
  listRuns(): readonly RunRecord[];
  clear(): void;
}

function createRehearsalPrinter(context: CommandContext, show: (line: string) => void): RehearsalPrinter {
  const { translate } = context;
  const progress = createRunProgress(context, show);
  const runs = new Map<string, RunRecord>();
  return {
    update: (run) => {
      const earlier = runs.get(run.runId);
      runs.set(run.runId, run);
      progress.clear();
      const heading = { title: describeAction(translate, run), id: shortenRunId(run.runId) };
      if (earlier === undefined) show(translate(createMessage("rehearsal/cli.run", heading)));
      progress.update(run);
      const waitsFor = run.rehearsal?.waitsFor;
      if (waitsFor !== undefined && waitsFor.code !== earlier?.rehearsal?.waitsFor?.code)
        show(joinSentences(translate(createMessage("rehearsal/waiting")), translate(waitsFor)));
    },
    listRuns: () => [...runs.values()],
    clear: () => progress.clear(),
  };
}

function formatRehearsalPlan(
  { translate }: CommandContext,
  plan: RehearsalPlan,
  cluster: string,
  detail: StepDetail,
): readonly string[] {
  const { out, back } = plan;
  const warnings = formatWarnings(translate, out);
  const halves = [
    "",
    `${translate(createMessage("rehearsal/half.out"))}: ${describeAction(translate, out)}`,
    // A list of titles needs no heading of its own.
    ...formatPlanSteps(translate, out, detail).slice(detail === "titles" ? 2 : 0),
    "",
    `${translate(createMessage("rehearsal/half.back"))}: ${back.summary.map(translate).reduce(joinSentences)}`,
    ...back.steps.map((title, index) => `  ${index + 1}. ${translate(title)}`),
  ];
  return [
    translate(createMessage("rehearsal/cli.heading", { cluster, risk: `cli/risk.${out.risk}` })),
    ...formatPlanFacts(translate, listRehearsalFacts(plan)),
    `  ${translate(describeRehearsalRoute(plan))}`,
    `  ${translate(describeMeasurement(plan))}`,
    ...(detail === "none" ? [] : halves),
    ...(warnings.length === 0 ? [] : ["", translate(createMessage("cli/plan.warnings")), ...warnings]),
    "",
  ];
}

function printResult(
  context: CommandContext,
  plan: RehearsalPlan,
  cluster: string,
  { change, runs }: EndedRehearsal,
): number {
  const { deps, translate } = context;
  const say = (...messages: readonly Message[]): string => messages.map(translate).reduce(joinSentences);
  const wasRefused = runs.every(({ state }) => state === "refused");
  context.data({
    outcome: wasRefused ? "refused" : change.outcome,
    plan: toRehearsalPlanJson(context, plan),
    run: {
      ...change,
      notes: change.notes.map((one) => addTranslatedText(context, one)),
      runs: runs.map((run) => toRunJson(context, run)),
    },
    blockers: [],
  });
  const measured = runs.flatMap((run) => {
    const interruption = run.handover?.interruption;
    if (interruption === undefined) return [];
    const text = say(describeInterruptionSentence(interruption), describeInterruptionSource(interruption));
    return `  ${translate(describeHalf(run))}  ${text}`;
  });
  const open = runs.findLast(({ needsAcknowledgement }) => needsAcknowledgement);
  const command = quoteShellArgs(["evenkeel", "report", cluster, "--out", "rehearsal.html"]);
  const hints =
    open === undefined
      ? []
      : formatRunFollowUpHints(translate, omitRehearsal(open), { omitsRedirect: findClientRedirect(open) === null });
  const proof = change.outcome === "done" ? [translate(createMessage("rehearsal/cli.proof", { command }))] : [];
  const headline = `${cluster}: ${say(describeRehearsalOutcome(change), ...change.notes)}`;
  for (const line of ["", headline, ...measured, ...hints, ...proof]) deps.out(line);
  return wasRefused ? 1 : exitCodes[change.outcome];
}

function toRehearsalPlanJson(context: CommandContext, { out, back, ...plan }: RehearsalPlan): object {
  const translateAll = (messages: readonly Message[]): readonly object[] =>
    messages.map((one) => addTranslatedText(context, one));
  return {
    ...plan,
    risk: out.risk,
    confirmation: out.confirmation.kind === "type" ? out.confirmation.text : null,
    out: toPlanJson(context, out),
    back: { ...back, summary: translateAll(back.summary), steps: translateAll(back.steps) },
  };
}
