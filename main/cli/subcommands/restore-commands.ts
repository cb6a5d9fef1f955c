import { setTimeout as pause } from "node:timers/promises";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import { createMessage } from "../../../contract/i18n/message";
import { describeCopyState, isCopyOnHost, isIncomplete, measureRecoveryMs } from "../../../contract/logic/restore";
import {
  defaultKeepMs,
  maxKeepDays,
  maxTestIntervalDays,
  restorePhases,
  transactionPattern,
  type BackupCopy,
  type RestoreMoment,
  type RestoreRequest,
} from "../../../contract/model/restore";
import { parseRestoreTime } from "../../../contract/logic/restore-time";
import { quoteShellArgs } from "../../ssh/quote";
import {
  approvalOptions,
  checkApprovalOptions,
  getConfirmation,
  printPlanRefusalReasons,
  requireWritableJournal,
} from "../approve-plan";
import {
  failCommand,
  rejectInvalidValue,
  resolveClusterId,
  sendCoreRequest,
  UsageError,
  type CommandContext,
} from "../context";
import type { CliCommandUsingBackend, OptionName, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";
import { addTranslatedText, printTable } from "../output";
import { formatPlanHeading, formatPlanSteps, formatWarnings, toPlanJson } from "../run-text";

const sharedOptions: readonly OptionName[] = ["source", "host", "directory", ...approvalOptions];
const maxListed = 10;
/** The copy goes on without this command, so it does not wait for ever for a host that does not answer. */
const maxSilenceMs = 120_000;

export const restoreCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "restore",
    arguments: "<cluster>",
    options: ["before", "since", "transaction", "at", "table", "for", ...sharedOptions],
    examples: [
      "restore orders --before invoices",
      'restore orders --at "2025-03-01 14:30" --table invoices --host backup-1',
    ],
    access: "recover",
    promptsForSecrets: true,
    run: (context, [cluster = ""], options) =>
      restore(context, cluster, { kind: "copy", moment: parseMoment(options), keepMs: parseKeepMs(options) }, options),
  },
  {
    name: "restore test",
    arguments: "<cluster>",
    options: ["schedule", "at", ...sharedOptions],
    examples: ["restore test orders", "restore test orders --host backup-1 --schedule 1d --at 03:00"],
    access: "recover",
    promptsForSecrets: true,
    run: (context, [cluster = ""], options) =>
      options.schedule === "off"
        ? unschedule(context, cluster, options)
        : restore(context, cluster, parseTest(options), options),
  },
  {
    name: "restore list",
    arguments: "<cluster>",
    options: [],
    examples: ["restore list orders"],
    access: "plan",
    run: (context, [cluster = ""]) => listCopies(context, cluster),
  },
  {
    name: "restore keep",
    arguments: "<cluster> <copy>",
    options: ["for"],
    examples: ["restore keep orders 3fa81c07 --for 1d"],
    access: "recover",
    promptsForSecrets: true,
    run: async (context, [cluster = "", copyId = ""], options) => {
      const [keepMs, clusterId] = [parseKeepMs(options), await resolveClusterId(context, cluster)];
      return printChange(context, await sendCoreRequest(context, "restore:keep", { clusterId, copyId, keepMs }));
    },
  },
  {
    name: "restore remove",
    arguments: "<cluster> <copy>",
    options: [],
    examples: ["restore remove orders 3fa81c07"],
    access: "recover",
    promptsForSecrets: true,
    run: async (context, [cluster = "", copyId = ""]) => {
      const clusterId = await resolveClusterId(context, cluster);
      return printChange(context, await sendCoreRequest(context, "restore:remove", { clusterId, copyId }));
    },
  },
];

function parseKeepMs(options: ParsedCliOptions): number {
  return options.for === undefined
    ? defaultKeepMs
    : parseDurationMs("--for", options.for, maxKeepDays, "restore/expected.keep");
}

function parseTime(text: string): number {
  return parseRestoreTime(text, Date.now()) ?? rejectInvalidValue("--at", text, "restore/expected.time");
}

function parseMoment({ before, since, transaction, at, table }: ParsedCliOptions): RestoreMoment {
  if (transaction !== undefined && !transactionPattern.test(transaction))
    rejectInvalidValue("--transaction", transaction, "restore/expected.transaction");
  if (before === undefined) {
    const one = since === undefined ? "--transaction" : "--since";
    if ((since ?? transaction) !== undefined)
      throw new UsageError([createMessage("restore/cli.needs", { one, other: "--before" })]);
    return at === undefined ? { kind: "latest", table } : { kind: "time", atMs: parseTime(at), table };
  }
  if (at !== undefined || table !== undefined)
    throw new UsageError([
      createMessage("cli/options-conflict", { one: "--before", other: at === undefined ? "--table" : "--at" }),
    ]);
  if (since === undefined) return { kind: "before", table: before };
  return {
    kind: "before",
    table: before,
    sinceMs: Date.now() - parseDurationMs("--since", since, 366, "backup/expected.interval"),
  };
}

function parseTest({ schedule, at }: ParsedCliOptions): RestoreRequest["purpose"] {
  if (schedule === undefined && at !== undefined)
    throw new UsageError([createMessage("restore/cli.needs", { one: "--at", other: "--schedule" })]);
  if (schedule === undefined) return { kind: "test" };
  const everyMs = parseDurationMs("--schedule", schedule, maxTestIntervalDays, "backup/expected.interval");
  return { kind: "test", recurrence: { everyMs, anchorMs: at === undefined ? Date.now() : parseTime(at) } };
}

async function unschedule(context: CommandContext, cluster: string, options: ParsedCliOptions): Promise<number> {
  if (options["dry-run"])
    throw new UsageError([createMessage("cli/options-conflict", { one: "--dry-run", other: "--schedule off" })]);
  await sendCoreRequest(context, "restore:unschedule", {
    clusterId: await resolveClusterId(context, cluster),
    source: options.source,
  });
  context.deps.out(context.translate(createMessage("restore/unscheduled")));
  return 0;
}

async function restore(
  context: CommandContext,
  cluster: string,
  purpose: RestoreRequest["purpose"],
  options: ParsedCliOptions,
): Promise<number> {
  const { deps, translate, isJson } = context;
  checkApprovalOptions(options);
  await requireWritableJournal(context);
  const clusterId = await resolveClusterId(context, cluster);
  const { source, host: node, directory, transaction } = options;
  deps.showProgress?.(translate(createMessage("restore/planning")));
  const reply = await context.core.handle("restore:plan", { clusterId, source, node, directory, transaction, purpose });
  deps.showProgress?.(null);
  if (!reply.ok) return failCommand(context, reply.sentence);
  if (reply.value.state === "refused") return printPlanRefusalReasons(context, reply.value.objections);
  const { plan } = reply.value;
  const { planId, fingerprint } = plan;
  const show = isJson ? deps.err : deps.out;
  const showCommands = (): void => formatPlanSteps(translate, plan, "commands").forEach((line) => show(line));
  // The program is long, so the summary comes after it.
  if (options["dry-run"] && !isJson) showCommands();
  for (const line of [formatPlanHeading(translate, plan, cluster), ...formatWarnings(translate, plan), ""]) show(line);
  if (options["dry-run"]) {
    context.data({ outcome: "planned", plan: toPlanJson(context, plan), copy: null, blockers: [] });
    deps.out(translate(createMessage("cli/dry-run", { fingerprint })));
    return 0;
  }
  const typed = await getConfirmation(context, plan, options, showCommands);
  if (typeof typed !== "string") return printPlanRefusalReasons(context, [typed], plan);
  const started = await context.core.handle("restore:approve", { planId, fingerprint, reason: options.reason ?? "" });
  if (!started.ok) return printPlanRefusalReasons(context, [started.sentence], plan);
  await context.core.releaseJournal?.();
  const command = quoteShellArgs(["evenkeel", "restore", "remove", cluster, started.value.copyId]);
  show(translate(createMessage("restore/cli.started", { command })));
  const copy = await followCopy(context, clusterId, started.value, show);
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

function printCopy({ deps, translate, language }: CommandContext, copy: BackupCopy): void {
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

function printChange(context: CommandContext, copy: BackupCopy): number {
  context.data({ copy: toCopyJson(context, copy) });
  printCopy(context, copy);
  return 0;
}

async function listCopies(context: CommandContext, cluster: string): Promise<number> {
  const { deps, translate, language } = context;
  const { copies, losses } = await sendCoreRequest(context, "restore:read", {
    clusterId: await resolveClusterId(context, cluster),
  });
  context.data({
    copies: copies.map((copy) => toCopyJson(context, copy)),
    losses: losses.map((loss) => ({ ...loss, text: translate(loss.text) })),
  });
  const formatTime = (atMs: number): string => formatValueWithUnit(atMs, "instant", language);
  for (const copy of copies.filter(isCopyOnHost)) {
    deps.out(`[${copy.copyId}] ${translate(copy.title)}`);
    printCopy(context, copy);
    deps.out("");
  }
  const ended = copies.filter((copy) => !isCopyOnHost(copy)).slice(0, maxListed);
  if (copies.length === 0) deps.out(translate(createMessage("restore/cli.none")));
  if (ended.length > 0) deps.out(translate(createMessage("restore/cli.ended")));
  printTable(
    context,
    ended.map((copy) => ["", formatTime(copy.startedAt), copy.source, translate(describeCopyState(copy))]),
  );
  if (losses.length > 0) deps.out(translate(createMessage("restore/losses")));
  printTable(
    context,
    losses.slice(0, maxListed).map(({ atMs, text }) => ["", formatTime(atMs), translate(text)]),
  );
  return 0;
}

function toCopyJson(context: CommandContext, copy: BackupCopy): object {
  return {
    ...copy,
    isIncomplete: isIncomplete(copy),
    recoveryMs: copy.pointAt === undefined ? null : measureRecoveryMs(copy),
    title: addTranslatedText(context, copy.title),
    problem: copy.problem === undefined ? null : addTranslatedText(context, copy.problem),
    checks: copy.checks.map(({ isMade, text }) => ({ isMade, ...addTranslatedText(context, text) })),
  };
}
