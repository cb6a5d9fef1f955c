// Gets a patch approved in a terminal, and follows it to its end.
import { setTimeout as pause } from "node:timers/promises";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { RequestReply } from "../../../contract/ipc/channels";
import type { PatchRun } from "../../../contract/model/patch";
import { getConfirmation, printPlanRefusalReasons } from "./approve-plan";
import { failCommand, sendCoreRequest, type CommandContext } from "./context";
import type { ParsedCliOptions } from "./definition";
import { addTranslatedText } from "./output";
import {
  formatHostState,
  formatNote,
  formatPatchCommands,
  formatPatchPlan,
  formatPatchReport,
  toPatchJson,
} from "./patch-text";
import { isActive } from "../../../contract/logic/operation";

const progressIntervalMs = 1_000;
/** Every restart passes through short waits, which are no news. */
const minShownWaitMs = 10_000;

export function reportRefusal(
  context: CommandContext,
  { kind, sentence }: { readonly kind: string; readonly sentence: Message },
): number {
  return kind === "refused" ? printPlanRefusalReasons(context, [sentence]) : failCommand(context, sentence);
}

export async function approvePatch(
  context: CommandContext,
  reply: RequestReply<"patch:plan">,
  options: ParsedCliOptions,
): Promise<number> {
  if (!reply.ok) return reportRefusal(context, reply);
  const { deps, translate, isJson } = context;
  const plan = reply.value;
  const { planId, fingerprint } = plan;
  const show = (lines: readonly string[]): void => lines.forEach((line) => (isJson ? deps.err : deps.out)(line));
  const showCommands = (): void => show(formatPatchCommands(translate, plan));
  if (options["dry-run"] && !isJson) showCommands();
  if (!(options["dry-run"] && isJson)) show(formatPatchPlan(translate, plan));
  const result = { plan: toPatchJson(context, plan), run: null };
  if (plan.waves.length === 0) {
    const blockers = plan.leftOut.flatMap(({ reasons }) =>
      reasons.map(({ message }) => addTranslatedText(context, message)),
    );
    context.data({ outcome: "refused", ...result, blockers });
    return 1;
  }
  if (options["dry-run"]) {
    context.data({ outcome: "planned", ...result, blockers: [] });
    deps.out(translate(createMessage("cli/dry-run", { fingerprint })));
    return 0;
  }
  const typed = await getConfirmation(context, { ...plan, risk: "R2", warnings: [] }, options, showCommands);
  if (typeof typed !== "string") return printPlanRefusalReasons(context, [typed]);
  const started = await context.core.handle("patch:approve", {
    planId,
    fingerprint,
    typed,
    reason: options.reason ?? "",
  });
  return followPatch(context, started, result.plan);
}

/** Returns 0 if all that was asked for is done, and otherwise 2. */
export async function followPatch(
  context: CommandContext,
  started: RequestReply<"patch:approve">,
  plan: unknown = null,
): Promise<number> {
  if (!started.ok) return reportRefusal(context, started);
  const run = await showProgress(context, started.value);
  context.data({
    outcome: run.endedBy === "abandonment" ? "abandoned" : run.state,
    plan,
    run: toPatchJson(context, run),
    blockers: [],
  });
  for (const line of formatPatchReport(context.translate, run)) context.deps.out(line);
  if (run.endedBy === "abandonment") return (await isOwing(context, run)) ? 2 : 0;
  return (run.state === "done" || run.state === "out") && run.leftOut.length === 0 ? 0 : 2;
}

async function isOwing(context: CommandContext, { patchId }: PatchRun): Promise<boolean> {
  const operations = await sendCoreRequest(context, "operation:list", {});
  return operations.some(({ operationId, owes }) => operationId === patchId && owes.length > 0);
}

/** Follows a patch that a request for its operation has started again. */
export async function followReopenedPatch(
  context: CommandContext,
  patchId: string,
  reply: RequestReply<"operation:continue">,
): Promise<number> {
  if (!reply.ok) return reportRefusal(context, reply);
  const [run] = await sendCoreRequest(context, "patch:list", { patchId });
  if (run === undefined) return failCommand(context, createMessage("patch/unknown", { id: patchId }));
  return followPatch(context, { ok: true, value: run });
}

/** The first Ctrl-C pauses the patch; the second exits the command. */
async function showProgress(context: CommandContext, started: PatchRun): Promise<PatchRun> {
  const { deps, translate } = context;
  const { patchId } = started;
  const printChanges = createChangePrinter(context, started);
  const lost = createMessage("patch/next.show", { id: patchId.slice(0, 8) });
  let interruptCount = 0;
  const releaseSignals = deps.trapSignals?.(() => void (interruptCount += 1));
  try {
    for (; ; await pause(progressIntervalMs)) {
      const reply = await context.core.handle("patch:list", { patchId });
      if (!reply.ok) return failCommand(context, reply.sentence, lost);
      const [run] = reply.value;
      if (run === undefined || interruptCount > 1) return failCommand(context, lost);
      if (!isActive(run)) return run;
      printChanges(run);
      if (interruptCount === 0 || run.state === "pausing") continue;
      await sendCoreRequest(context, "operation:pause", { operationId: patchId });
      deps.err(translate(createMessage("patch/pausing")));
    }
  } finally {
    releaseSignals?.();
  }
}

function createChangePrinter({ deps, translate, isJson }: CommandContext, started: PatchRun): (run: PatchRun) => void {
  const print = (text: string): void =>
    (isJson ? deps.err : deps.out)(`${new Date().toTimeString().slice(0, 8)} ${text}`);
  let earlier = started;
  /** When each present wait is due to be printed. */
  let dueMs = new Map<string, number>();
  return (run) => {
    for (const [at, host] of run.hosts.entries())
      if (host.state !== earlier.hosts[at]?.state) print(formatHostState(translate, host));
    for (const { name, cause } of run.interruptions.slice(earlier.interruptions.length))
      print(`${name}: ${translate(cause)}`);
    earlier = run;
    const known = dueMs;
    dueMs = new Map();
    for (const note of run.waitsFor) {
      const key = `${note.name} ${note.message.code}`;
      const atMs = known.get(key) ?? Date.now() + minShownWaitMs;
      const isDue = atMs <= Date.now();
      dueMs.set(key, isDue ? Infinity : atMs);
      if (isDue) print(translate(createMessage("patch/waits", { text: formatNote(translate, note) })));
    }
  };
}
