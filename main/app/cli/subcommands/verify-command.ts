import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../../contract/i18n/message";
import {
  describeEstimate,
  describeProgress,
  describeVerification,
  explainCopy,
  explainUnit,
  getUnitVerdict,
  levelByCopyVerdict,
  listGuides,
  sortWorstFirst,
} from "../../../../contract/logic/verification";
import type { UnitResult, VerificationStatus } from "../../../../contract/model/verification";
import { failCommand, resolveClusterId, sendCoreRequest, UsageError, type CommandContext } from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";
import { addGuideTexts, printGuide } from "../guide-text";
import { addTranslatedText, printTable } from "../output";

const modes = ["last", "pause", "schedule"] as const;
const runOptions = ["only", "unthrottled", "restart", "estimate"] as const;

export const verifyCommand: CliCommandUsingBackend = {
  name: "verify",
  arguments: "[cluster]",
  assumesOnlyCluster: true,
  options: [...runOptions, ...modes],
  examples: ["verify orders", "verify orders --only shop.orders --json", "verify orders --schedule 7d"],
  access: "read",
  promptsForSecrets: true,
  run: async (context, [name = ""], options) => {
    const given = [...modes, ...runOptions].filter((one) => options[one] !== undefined);
    if (given.length > 1 && modes.some((one) => given.includes(one)))
      throw new UsageError([
        createMessage("verify/options-conflict", { options: given.map((one) => `--${one}`).join(", ") }),
      ]);
    const clusterId = await resolveClusterId(context, name);
    if (options.schedule !== undefined) return setSchedule(context, clusterId, options.schedule);
    if (options.last) return printResult(context, name, await readStatus(context, clusterId));
    if (options.pause) return pauseVerification(context, clusterId);
    const estimate = await sendCoreRequest(context, "verify:estimate", { clusterId, only: [...(options.only ?? [])] });
    if (options.estimate) context.data(estimate);
    for (const line of describeEstimate(estimate))
      context.deps[options.estimate ? "out" : "err"](context.translate(line));
    return options.estimate ? 0 : printResult(context, name, await runVerification(context, clusterId, options));
  },
};

async function readStatus(context: CommandContext, clusterId: string): Promise<VerificationStatus> {
  return (
    (await sendCoreRequest(context, "verify:read", { clusterId })) ??
    failCommand(context, createMessage("verify/no-data"))
  );
}

async function setSchedule(context: CommandContext, clusterId: string, every: string): Promise<number> {
  const everyMs = every === "off" ? null : parseDurationMs("--schedule", every, 366, "12h, 7d, 4w, off");
  await sendCoreRequest(context, "verify:schedule", { clusterId, everyMs });
  context.data({ everyMs });
  context.deps.out(
    context.translate(
      everyMs === null ? createMessage("verify/schedule.off") : createMessage("verify/schedule.set", { everyMs }),
    ),
  );
  return 0;
}

async function pauseVerification(context: CommandContext, clusterId: string): Promise<number> {
  const state = (await readStatus(context, clusterId)).current?.state;
  const isPaused = state !== undefined && state !== "done" && state !== "stopped";
  await sendCoreRequest(context, "verify:pause", { clusterId });
  context.data({ isPaused });
  context.deps.out(context.translate(createMessage(isPaused ? "verify/resume-hint" : "verify/not-running")));
  return 0;
}

const statusIntervalMs = 200;
const progressIntervalMs = 10_000;

async function runVerification(
  context: CommandContext,
  clusterId: string,
  options: ParsedCliOptions,
): Promise<VerificationStatus> {
  const { deps, translate, core } = context;
  await sendCoreRequest(context, "verify:start", {
    clusterId,
    only: [...(options.only ?? [])],
    isThrottled: !options.unthrottled,
    restarts: options.restart === true,
  });
  const releaseSignals = deps.trapSignals?.(() => void core.handle("verify:pause", { clusterId }));
  try {
    for (let waitedMs = statusIntervalMs; ; waitedMs += statusIntervalMs) {
      await pause(statusIntervalMs);
      const status = await readStatus(context, clusterId);
      const { current } = status;
      if (current?.state !== "running") return status;
      if (waitedMs % progressIntervalMs === 0)
        deps.err([describeProgress(current), current.reason ?? []].flat().map(translate).join(" "));
    }
  } finally {
    releaseSignals?.();
  }
}

const exitCodes = { equal: 0, partial: 1, different: 2, unknown: 3 } as const;
const statusWords = ["OK", "WARNING", "CRITICAL", "UNKNOWN"] as const;
const maxPrintedUnits = 50;

function printResult(
  context: CommandContext,
  cluster: string,
  { current, units, history, everyMs }: VerificationStatus,
): number {
  const { deps, translate } = context;
  if (current === null) return failCommand(context, createMessage("verify/never"));
  const { state, result, reason, notes } = current;
  const isConclusive = state === "done" || result === "different";
  const code = exitCodes[isConclusive ? result : "unknown"];
  const sorted = sortWorstFirst(units);
  context.data({
    status: statusWords[code],
    cluster,
    ...current,
    reason: reason && addTranslatedText(context, reason),
    notes: notes.map((one) => addTranslatedText(context, one)),
    units: sorted.map((unit) => ({
      ...unit,
      verdict: getUnitVerdict(unit),
      copies: unit.copies.map((copy) => ({
        ...copy,
        text: explainCopy(copy).map(translate).join(" "),
        guide: copy.guide && addGuideTexts(context, copy.guide),
      })),
    })),
    history,
    everyMs,
  });
  deps.out(
    `EVENKEEL ${statusWords[code]} - ${cluster}: ${translate(createMessage(isConclusive ? `verify/result.${result}` : `verify/state.${state}`))}`,
  );
  const progress =
    state === "done"
      ? []
      : [describeProgress(current), ...(state === "paused" ? [createMessage("verify/resume-hint")] : [])];
  for (const line of [reason ?? [], ...progress, ...describeVerification(current)].flat()) deps.out(translate(line));
  printTable(
    context,
    sorted.slice(0, maxPrintedUnits).map((unit) => {
      const verdict = getUnitVerdict(unit);
      return [
        { text: translate(createMessage(`verify/verdict.${verdict}`)), level: levelByCopyVerdict[verdict] },
        unit.name,
        explainUnit(unit, translate).join(" "),
      ];
    }),
  );
  if (sorted.length > maxPrintedUnits)
    deps.out(translate(createMessage("verify/more-units", { count: sorted.length - maxPrintedUnits })));
  printGuides(context, sorted);
  return code;
}

const maxPrintedGuides = 3;

function printGuides(context: CommandContext, units: readonly UnitResult[]): void {
  const { deps, translate } = context;
  const guides = listGuides(units);
  for (const { unit, member, guide } of guides.slice(0, maxPrintedGuides)) {
    deps.out("");
    deps.out(translate(createMessage("verify/guide.title", { unit, member })));
    printGuide(context, guide);
  }
  if (guides.length > maxPrintedGuides)
    deps.out(translate(createMessage("verify/guide.more", { count: guides.length - maxPrintedGuides })));
}
