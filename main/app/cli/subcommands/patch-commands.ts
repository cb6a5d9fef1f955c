import { createMessage } from "../../../../contract/i18n/message";
import { findNextTimeOfDay, findTakeOut } from "../../../../contract/logic/patch";
import { environments } from "../../../../contract/model/choices";
import { defaultMaxParallel, defaultRebootTimeoutMs, type PatchRun } from "../../../../contract/model/patch";
import { approvalOptions, checkApprovalOptions, requireWritableJournal } from "../approve-plan";
import {
  failCommand,
  parseChoice,
  rejectInvalidValue,
  resolveClusterId,
  sendCoreRequest,
  UsageError,
  type CommandContext,
} from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";
import { approvePatch, followPatch } from "../follow-patch";
import { abandonOperation, readOperations } from "../operations";
import { formatPatchReport, toPatchJson } from "../patch-text";
import { suggestCorrections } from "../suggest";
import { isActive, isUnfinished } from "../../../../contract/logic/operation";

const changing = { access: "recover", promptsForSecrets: true } as const;

export const patchCommands: readonly CliCommandUsingBackend[] = [
  {
    ...changing,
    name: "patch",
    arguments: "[host...]",
    options: [
      ...(["cluster", "environment", "command", "reboot", "reboot-if-needed", "parallel", "last-start"] as const),
      ...(["accept-outage", "leave-roles", "reboot-timeout"] as const),
      ...approvalOptions,
    ],
    examples: [
      "patch --environment staging --command 'apt-get update && apt-get -y --with-new-pkgs upgrade' --reboot-if-needed --last-start 04:30",
      "patch --cluster orders --reboot --dry-run",
    ],
    run: planAndPatch,
  },
  {
    name: "patch show",
    arguments: "[patch]",
    options: [],
    examples: ["patch show"],
    access: "plan",
    run: async (context, [id]) => {
      const run = await readAgainIfOwing(context, await findPatch(context, id, () => true));
      context.data({ run: toPatchJson(context, run) });
      for (const line of formatPatchReport(context.translate, run)) context.deps.out(line);
      const { patchId, operator, approvedAt: at } = run;
      context.deps.out(context.translate(createMessage("patch/approved", { id: patchId.slice(0, 8), operator, at })));
      return 0;
    },
  },
  {
    name: "patch pause",
    arguments: "[patch]",
    options: [],
    examples: ["patch pause"],
    access: "plan",
    run: async (context, [id]) => {
      const { patchId } = await findPatch(context, id, isActive);
      await sendCoreRequest(context, "operation:pause", { operationId: patchId });
      context.data({ patchId });
      context.deps.out(context.translate(createMessage("patch/pausing")));
      return 0;
    },
  },
  {
    ...changing,
    name: "patch continue",
    arguments: "[patch]",
    options: ["last-start"],
    examples: ["patch continue --last-start 2h"],
    run: async (context, [id], options) => {
      const lastStartAt = parseLastStart(options);
      const isOpen = (run: PatchRun): boolean => run.work.outForMs === null && (isActive(run) || isUnfinished(run));
      const { patchId } = await findPatch(context, id, isOpen);
      return followPatch(
        context,
        await context.core.handle("patch:continue", { patchId, ...(lastStartAt !== null && { lastStartAt }) }),
      );
    },
  },
  {
    ...changing,
    name: "patch abandon",
    arguments: "[patch]",
    options: ["leave-roles"],
    examples: ["patch abandon"],
    run: async (context, [id], options) => {
      const isOpen = (run: PatchRun): boolean => id !== undefined || isActive(run) || isUnfinished(run);
      const { patchId } = await findPatch(context, id, isOpen);
      return abandonOperation(context, { operationId: patchId, kind: "patch", owes: [] }, !options["leave-roles"]);
    },
  },
  {
    ...changing,
    name: "patch take-out",
    arguments: "<host>",
    options: ["for", "accept-outage", ...approvalOptions],
    examples: ['patch take-out db-1 --for 2h --reason "kernel update" --yes'],
    run: takeOut,
  },
  {
    ...changing,
    name: "patch return",
    arguments: "<host>",
    options: ["leave-roles"],
    examples: ["patch return db-1"],
    run: async (context, [node = ""], options) => {
      await selectHosts(context, [node], {});
      return followPatch(
        context,
        await context.core.handle("patch:return", { node, returnsRoles: !options["leave-roles"] }),
      );
    },
  },
];

export async function planAndPatch(
  context: CommandContext,
  hosts: readonly string[],
  options: ParsedCliOptions,
): Promise<number> {
  checkApprovalOptions(options);
  const { command = "", parallel = String(defaultMaxParallel), "reboot-timeout": timeout } = options;
  const isConditional = options["reboot-if-needed"] === true;
  if (options.reboot && isConditional)
    throw new UsageError([createMessage("cli/options-conflict", { one: "--reboot", other: "--reboot-if-needed" })]);
  if (command.trim() === "" && !options.reboot && !isConditional)
    throw new UsageError([createMessage("cli/missing-option", { name: "--command | --reboot" })]);
  const request = {
    command,
    reboots: options.reboot === true || isConditional,
    ...(isConditional && { rebootsIfNeeded: true as const }),
    rebootTimeoutMs:
      timeout === undefined ? defaultRebootTimeoutMs : parseDurationMs("--reboot-timeout", timeout, 1, "1m … 24h"),
    returnsRoles: !options["leave-roles"],
    lastStartAt: parseLastStart(options),
    maxParallel: /^([1-9]\d?|100)$/.test(parallel)
      ? Number(parallel)
      : rejectInvalidValue("--parallel", parallel, "1 … 100"),
    includes: [...(options["accept-outage"] ?? [])],
    nodes: await selectHosts(context, hosts, options),
  };
  if (!options["dry-run"]) await requireWritableJournal(context);
  return approvePatch(context, await context.core.handle("patch:plan", request), options);
}

/** A repetition continues the earlier attempt under its approval, or finds that the host is still out. */
async function takeOut(
  context: CommandContext,
  [node = ""]: readonly string[],
  options: ParsedCliOptions,
): Promise<number> {
  checkApprovalOptions(options);
  const forMs = parseDurationMs("--for", options.for ?? "1h", 30, "cli/expected.duration");
  await selectHosts(context, [node], {});
  const known = findTakeOut(await sendCoreRequest(context, "patch:list", {}), node);
  const earlier = known && (await readAgainIfOwing(context, known));
  if (earlier !== undefined && isRepetition(earlier) && !options["dry-run"]) {
    const renewal = forMs === earlier.work.outForMs ? {} : { forMs };
    return followPatch(context, await context.core.handle("patch:continue", { patchId: earlier.patchId, ...renewal }));
  }
  const acceptsOutage = options["accept-outage"]?.includes(node) === true;
  return approvePatch(
    context,
    await context.core.handle("patch:plan-take-out", { node, forMs, acceptsOutage }),
    options,
  );
}

function isRepetition(earlier: PatchRun): boolean {
  if (isActive(earlier) || earlier.state === "out") return true;
  return isUnfinished(earlier) && earlier.state !== "stopped" && Date.now() <= earlier.approvedAt + earlier.approvalMs;
}

/** Somebody may have started its servers or returned its roles, which only a poll shows. */
async function readAgainIfOwing(context: CommandContext, run: PatchRun): Promise<PatchRun> {
  const operation = (await readOperations(context)).find(({ operationId }) => operationId === run.patchId);
  if (operation === undefined || operation.owes.length === 0) return run;
  await Promise.all(
    operation.clusterIds.map((clusterId) => sendCoreRequest(context, "cluster:refresh", { clusterId })),
  );
  return findPatch(context, run.patchId, () => true);
}

function parseLastStart({ "last-start": text }: ParsedCliOptions): number | null {
  if (text === undefined) return null;
  return (
    findNextTimeOfDay(text, Date.now()) ??
    Date.now() + parseDurationMs("--last-start", text, 7, "patch/expected.last-start")
  );
}

async function selectHosts(
  context: CommandContext,
  hosts: readonly string[],
  options: ParsedCliOptions,
): Promise<string[]> {
  const fleet = await sendCoreRequest(context, "fleet:read", undefined);
  const known = [...new Set(fleet.flatMap(({ nodes }) => nodes))];
  const host = hosts.find((one) => !known.includes(one));
  if (host !== undefined) {
    const clusterOptions = fleet
      .filter(({ name }) => name === host)
      .map(({ name }) => createMessage("patch/next.cluster", { name }));
    failCommand(
      context,
      createMessage("cli/host-unknown", { host }),
      ...clusterOptions,
      ...suggestCorrections(host, known),
    );
  }
  const clusterIds: string[] = [];
  for (const name of options.cluster ?? []) clusterIds.push(await resolveClusterId(context, name));
  const chosen = (options.environment ?? []).map((one) => parseChoice("--environment", one, environments));
  const clusters = fleet.filter(
    (one) => clusterIds.includes(one.clusterId) || chosen.some((name) => name === one.environment),
  );
  const nodes = [...new Set([...hosts, ...clusters.flatMap((one) => one.nodes)])];
  if (nodes.length === 0) throw new UsageError([createMessage("patch/no-hosts")]);
  return nodes;
}

/** Without an ID, it is the latest that suits the command. */
async function findPatch(
  context: CommandContext,
  id: string | undefined,
  suits: (run: PatchRun) => boolean,
): Promise<PatchRun> {
  const runs = await sendCoreRequest(context, "patch:list", id === undefined ? {} : { patchId: id });
  if (id !== undefined && runs.length !== 1) failCommand(context, createMessage("patch/unknown", { id }));
  return runs.findLast(suits) ?? failCommand(context, createMessage("patch/none"));
}
