import { formatValueWithUnit } from "../../../../contract/i18n/format";
import { createMessage } from "../../../../contract/i18n/message";
import { describeCopyState, getUnsavedId, isCopyOnHost } from "../../../../contract/logic/restore";
import type { Plan } from "../../../../contract/model/recovery";
import {
  defaultKeepMs,
  maxKeepDays,
  maxTestIntervalDays,
  transactionPattern,
  type BackupCopy,
  type RestoreMoment,
  type RestoreRequest,
} from "../../../../contract/model/restore";
import { parseRestoreTime } from "../../../../contract/logic/restore-time";
import { approvalOptions } from "../approve-plan";
import { rejectInvalidValue, resolveClusterId, sendCoreRequest, UsageError, type CommandContext } from "../context";
import { finishWithCopy, makeCopy, printCopy, requestPlan, toCopyJson } from "../copies";
import type { CliCommandUsingBackend, OptionName, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";
import { printTable } from "../output";
import { parseBackupSource } from "./backup-commands";
import { parseServerZone, rebuildCommand } from "./rebuild-command";

const sharedOptions: readonly OptionName[] = ["source", "host", "directory", ...approvalOptions];
const maxListed = 10;

export const restoreCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "restore",
    arguments: "<cluster>",
    options: ["before", "since", "transaction", "at", "table", "for", "server-time-zone", ...sharedOptions],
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
    name: "restore open",
    arguments: "<tool> <host> <location>",
    options: [
      ...(["account", "tool-config", "base-backups", "binary-logs"] as const),
      ...(["before", "transaction", "at", "table", "for", "directory", "server-time-zone"] as const),
      ...approvalOptions,
    ],
    examples: ["restore open pgbackrest backup-1 main --account postgres", "restore open dump backup-1 /srv/dumps"],
    access: "recover",
    promptsForSecrets: true,
    createsDirectory: true,
    run: openBackup,
  },
  rebuildCommand,
  {
    name: "restore list",
    arguments: "[cluster]",
    assumesOnlyCluster: true,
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
      const [keepMs, clusterId] = [parseKeepMs(options), await resolveOwnerId(context, cluster)];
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
      const clusterId = await resolveOwnerId(context, cluster);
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
    if (since !== undefined)
      throw new UsageError([createMessage("restore/cli.needs", { one: "--since", other: "--before" })]);
    if (transaction !== undefined && at === undefined)
      throw new UsageError([createMessage("restore/cli.needs", { one: "--transaction", other: "--before / --at" })]);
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
  const clusterId = await resolveClusterId(context, cluster);
  const { source, host: node, directory, transaction } = options;
  const request = { clusterId, source, node, directory, transaction, serverZone: parseServerZone(options), purpose };
  const plan = await requestPlan(context, options, () => context.core.handle("restore:plan", request));
  return typeof plan === "number" ? plan : reportCopy(context, cluster, plan, options);
}

async function openBackup(
  context: CommandContext,
  words: readonly string[],
  options: ParsedCliOptions,
): Promise<number> {
  const source = parseBackupSource(words, options);
  const purpose = { kind: "copy", moment: parseMoment(options), keepMs: parseKeepMs(options) } as const;
  const { directory, transaction } = options;
  const request = { source, purpose, directory, transaction, serverZone: parseServerZone(options) };
  const plan = await requestPlan(context, options, () => context.core.handle("restore:plan-unsaved", request));
  return typeof plan === "number" ? plan : reportCopy(context, source.node, plan, options);
}

async function reportCopy(
  context: CommandContext,
  name: string,
  plan: Plan,
  options: ParsedCliOptions,
): Promise<number> {
  const copy = await makeCopy(context, name, plan, options, { releasesJournal: true });
  return typeof copy === "number" ? copy : finishWithCopy(context, plan, copy);
}

/** The copies that `restore open` has made are listed under their host. */
async function resolveOwnerId(context: CommandContext, name: string): Promise<string> {
  const fleet = await sendCoreRequest(context, "fleet:read", undefined);
  if (fleet.some((one) => one.name === name)) return resolveClusterId(context, name);
  const reply = await context.core.handle("restore:read", { clusterId: getUnsavedId(name) });
  return reply.ok && reply.value.copies.length > 0 ? getUnsavedId(name) : resolveClusterId(context, name);
}

function printChange(context: CommandContext, copy: BackupCopy): number {
  context.data({ copy: toCopyJson(context, copy) });
  printCopy(context, copy);
  return 0;
}

async function listCopies(context: CommandContext, cluster: string): Promise<number> {
  const { deps, translate, language } = context;
  const { copies, losses } = await sendCoreRequest(context, "restore:read", {
    clusterId: await resolveOwnerId(context, cluster),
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
