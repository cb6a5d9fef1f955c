// Plans, approves, follows and prints a copy of a backup.
import { setTimeout as pause } from "node:timers/promises";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import { createMessage } from "../../../contract/i18n/message";
import type { RequestReply } from "../../../contract/ipc/channels";
import { describeCopyState, isIncomplete, measureRecoveryMs } from "../../../contract/logic/restore";
import type { Plan } from "../../../contract/model/recovery";
import { restorePhases, type BackupCopy } from "../../../contract/model/restore";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { checkApprovalOptions, getConfirmation, printPlanRefusalReasons, requireWritableJournal } from "./approve-plan";
import { failCommand, sendCoreRequest, type CommandContext } from "./context";
import type { ParsedCliOptions } from "./definition";
import { addTranslatedText } from "./output";
import { formatPlanHeading, formatPlanSteps, formatWarnings, toPlanJson } from "./run-text";

/** The copy goes on without this command, so it does not wait for ever for a host that does not answer. */
const maxSilenceMs = 120_000;

/** Returns the exit code if there is no plan. */
export async function requestPlan(
  context: CommandContext,
  options: ParsedCliOptions,
  ask: () => Promise<RequestReply<"restore:plan">>,
): Promise<Plan | number> {
  const { deps, translate } = context;
  checkApprovalOptions(options);
  await requireWritableJournal(context);
  deps.showProgress?.(translate(createMessage("restore/planning")));
  const reply = await ask();
  deps.showProgress?.(null);
  if (!reply.ok) return failCommand(context, reply.sentence);
  return reply.value.state === "refused" ? printPlanRefusalReasons(context, reply.value.objections) : reply.value.plan;
}

/** Returns the copy once it has been restored or has failed, or the exit code if none was started. */
export async function makeCopy(
  context: CommandContext,
  name: string,
  plan: Plan,
  options: ParsedCliOptions,
  { releasesJournal }: { readonly releasesJournal: boolean },
): Promise<BackupCopy | number> {
  const { deps, translate, isJson } = context;
  const { planId, fingerprint } = plan;
  const show = isJson ? deps.err : deps.out;
  const showCommands = (): void => formatPlanSteps(translate, plan, "commands").forEach((line) => show(line));
  // The program is long, so the summary comes after it.
  if (options["dry-run"] && !isJson) showCommands();
  for (const line of [formatPlanHeading(translate, plan, name), ...formatWarnings(translate, plan), ""]) show(line);
  if (options["dry-run"]) {
    context.data({ outcome: "planned", plan: toPlanJson(context, plan), copy: null, blockers: [] });
    deps.out(translate(createMessage("cli/dry-run", { fingerprint })));
    return 0;
  }
  const typed = await getConfirmation(context, plan, options, showCommands);
  if (typeof typed !== "string") return printPlanRefusalReasons(context, [typed], plan);
  const started = await context.core.handle("restore:approve", { planId, fingerprint, reason: options.reason ?? "" });
  if (!started.ok) return printPlanRefusalReasons(context, [started.sentence], plan);
  if (releasesJournal) await context.core.releaseJournal?.();
  const command = quoteShellArgs(["evenkeel", "restore", "remove", name, started.value.copyId]);
  show(translate(createMessage("restore/cli.started", { command })));
  return followCopy(context, plan.clusterId, started.value, show);
}

export function finishWithCopy(context: CommandContext, plan: Plan, copy: BackupCopy): number {
  context.data({ outcome: copy.state, plan: toPlanJson(context, plan), copy: toCopyJson(context, copy), blockers: [] });
  printCopy(context, copy);
  return getExitCode(copy);
}

function getExitCode(copy: BackupCopy): number {
  return isIncomplete(copy)
    ? 2
    : { ready: 0, passed: 0, failed: 2, removed: 2, "not-run": 3, restoring: 3 }[copy.state];
}

async function followCopy(
  context: CommandContext,
  clusterId: string,
  started: BackupCopy,
  show: (line: string) => void,
): Promise<BackupCopy> {
  const { showProgress } = context.deps;
  let [copy, answeredAtMs] = [started, Date.now()];
  while (copy.state === "restoring" && Date.now() - answeredAtMs < maxSilenceMs) {
    await pause(Date.now() - started.startedAt < 60_000 ? 250 : 2_000);
    const { phase } = copy;
    const { copies } = await sendCoreRequest(context, "restore:read", { clusterId });
    copy = copies.find(({ copyId }) => copyId === started.copyId) ?? copy;
    if (copy.problem === undefined) answeredAtMs = Date.now();
    const line = `  ${context.translate(describeCopyState(copy))}`;
    if (showProgress !== undefined) showProgress(line);
    else if (copy.state === "restoring" && copy.phase !== phase) show(line);
  }
  showProgress?.(null);
  return copy;
}

export function printCopy({ deps, translate, language }: CommandContext, copy: BackupCopy): void {
  const { state, pointAt, phasesMs, checks, commands, copyNode } = copy;
  deps.out(translate(describeCopyState(copy)));
  if ((state === "ready" || state === "passed") && pointAt !== undefined) {
    const phases = restorePhases.flatMap((phase) => {
      const tookMs = phasesMs[phase];
      return tookMs === undefined
        ? []
        : `${translate(createMessage(`restore/phase.${phase}`))} ${formatValueWithUnit(tookMs, "duration", language)}`;
    });
    deps.out(`  ${phases.join(", ")}`);
    deps.out(`  ${translate(createMessage("restore/point", { pointAt }))}`);
  }
  for (const { text } of checks) deps.out(`  ${translate(text)}`);
  for (const [index, { kind, text }] of commands.entries()) {
    if (kind !== commands[index - 1]?.kind) deps.out(translate(createMessage(`restore/command.${kind}`, { copyNode })));
    deps.out(`  ${text}`);
  }
}

export function toCopyJson(context: CommandContext, copy: BackupCopy): object {
  return {
    ...copy,
    isIncomplete: isIncomplete(copy),
    recoveryMs: copy.pointAt === undefined ? null : measureRecoveryMs(copy),
    title: addTranslatedText(context, copy.title),
    problem: copy.problem === undefined ? null : addTranslatedText(context, copy.problem),
    checks: copy.checks.map(({ isMade, text }) => ({ isMade, ...addTranslatedText(context, text) })),
  };
}
