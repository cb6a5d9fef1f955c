import { setTimeout as pause } from "node:timers/promises";
import { readSubject } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { isActive } from "../../../../contract/logic/operation";
import { isZoneName } from "../../../../contract/logic/restore-time";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { Operation } from "../../../../contract/model/operation";
import type { Plan, RunRecord } from "../../../../contract/model/recovery";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { approvalOptions, chooseStepDetail, getConfirmation, printPlanRefusalReasons } from "../approve-plan";
import { failCommand, rejectInvalidValue, resolveClusterId, sendCoreRequest, type CommandContext } from "../context";
import { finishWithCopy, makeCopy, printCopy, requestPlan } from "../copies";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { formatNote, toPatchJson } from "../patch-text";
import { readAllRuns } from "../read-runs";
import { createRunProgress } from "../run-progress";
import { describeAction, formatPlan, shortenRunId, toPlanJson, toRunJson, type StepDetail } from "../run-text";

export const rebuildCommand: CliCommandUsingBackend = {
  name: "restore rebuild",
  arguments: "<cluster>",
  options: ["source", "host", "directory", "gone", "replication-user", "server-time-zone", ...approvalOptions],
  examples: ["restore rebuild orders", "restore rebuild orders --host db-2 --gone"],
  access: "recover",
  promptsForSecrets: true,
  run: (context, [cluster = ""], options) => rebuild(context, cluster, options),
};

const progressPauseMs = 250;

export function parseServerZone({ "server-time-zone": zone }: ParsedCliOptions): string | undefined {
  if (zone === undefined || isZoneName(zone)) return zone;
  return rejectInvalidValue("--server-time-zone", zone, "restore/expected.zone");
}

async function rebuild(context: CommandContext, cluster: string, options: ParsedCliOptions): Promise<number> {
  const { source, host: node, directory, gone, "replication-user": replicationUser } = options;
  const serverZone = parseServerZone(options);
  const purpose = { kind: "rebuild", areOthersGone: gone === true, replicationUser } as const;
  const request = { clusterId: await resolveClusterId(context, cluster), source, node, directory, serverZone, purpose };
  const ask = () => context.core.handle("restore:plan", request);
  const first = await requestPlan(context, options, ask);
  if (typeof first === "number") return first;
  if (hasRecoveryTrait(first, "rebuilds-from-backup")) return approveRebuild(context, cluster, first, options);

  const copy = await makeCopy(context, cluster, first, options, { releasesJournal: false });
  if (typeof copy === "number") return copy;
  if (copy.state !== "ready") return finishWithCopy(context, first, copy);
  if (!context.isJson) printCopy(context, copy);
  const second = await requestPlan(context, options, ask);
  if (typeof second === "number") return second;
  if (!hasRecoveryTrait(second, "rebuilds-from-backup"))
    return printPlanRefusalReasons(context, [createMessage("restore/rebuild.source-moved")]);
  context.deps.out("");
  // No option can have approved a recovery point that was not known yet.
  const { yes: _yes, confirm: _confirm, fingerprint: _fingerprint, ...unapproved } = options;
  return approveRebuild(context, cluster, second, unapproved);
}

async function approveRebuild(
  context: CommandContext,
  cluster: string,
  plan: Plan,
  options: ParsedCliOptions,
): Promise<number> {
  const { deps, translate, isJson } = context;
  const { planId, fingerprint } = plan;
  const show = isJson ? deps.err : deps.out;
  const showPlan = (detail: StepDetail): void =>
    formatPlan(translate, plan, cluster, detail).forEach((line) => show(line));
  showPlan(chooseStepDetail(options));
  if (options["dry-run"]) {
    context.data({ outcome: "planned", plan: toPlanJson(context, plan), run: null, blockers: [] });
    deps.out(translate(createMessage("cli/dry-run", { fingerprint })));
    return 0;
  }
  const typed = await getConfirmation(context, plan, options, () => showPlan("commands"));
  if (typeof typed !== "string") {
    const hint = createMessage("restore/rebuild.next.approve", { fingerprint });
    const isUnasked = typed.code === "cli/needs-approval" || typed.code === "cli/needs-fingerprint";
    return printPlanRefusalReasons(context, isUnasked ? [hint] : [typed, hint], plan);
  }
  const ended = await startAndFollow(context, async () => {
    const approval = { planId, fingerprint, typed, reason: options.reason ?? "" };
    const started = await context.core.handle("restore:approve-rebuild", approval);
    return started.ok ? (started.value.operationId ?? "") : started.sentence;
  });
  return "code" in ended ? printPlanRefusalReasons(context, [ended], plan) : printResult(context, cluster, plan, ended);
}

/** Finishes a rebuild under its approval. */
export async function continueRebuild(context: CommandContext, { operationId, title }: Operation): Promise<number> {
  const ended = await startAndFollow(context, async () => {
    const continued = await context.core.handle("operation:continue", { operationId });
    return continued.ok ? operationId : continued.sentence;
  });
  if ("code" in ended) return printPlanRefusalReasons(context, [ended]);
  return printResult(context, String(readSubject(title.facts).name), null, ended);
}

interface EndedRebuild {
  readonly operation: Operation;
  readonly runs: readonly RunRecord[];
}

/** `start` returns the ID of the operation, or the refusal. The first Ctrl-C pauses it after the present server; the second exits. */
async function startAndFollow(
  context: CommandContext,
  start: () => Promise<string | Message>,
): Promise<EndedRebuild | Message> {
  const { core, deps, translate } = context;
  const show = context.isJson ? deps.err : deps.out;
  const changes: RunRecord[] = [];
  const runs = new Map<string, RunRecord>();
  const progress = createRunProgress(context, show);
  let interrupts = 0;
  const stopListening = core.onEvent((name, payload) => name === "run:changed" && changes.push(payload as RunRecord));
  const releaseSignals = deps.trapSignals?.(() => (interrupts += 1));
  const printRun = (run: RunRecord): void => {
    progress.clear();
    const heading = { title: describeAction(translate, run), id: shortenRunId(run.runId) };
    if (!runs.has(run.runId)) show(translate(createMessage("rehearsal/cli.run", heading)));
    runs.set(run.runId, run);
    progress.update(run);
  };
  try {
    const known = new Set((await readAllRuns(context)).map(({ runId }) => runId));
    const operationId = await start();
    if (typeof operationId !== "string") return operationId;
    for (; ; await pause(progressPauseMs)) {
      const operation = (await sendCoreRequest(context, "operation:list", {})).find(
        (one) => one.operationId === operationId,
      );
      for (const run of changes.splice(0)) if (run.operationId === operationId && !known.has(run.runId)) printRun(run);
      if (operation === undefined || interrupts > 1)
        return failCommand(
          context,
          createMessage("cli/run.left"),
          createMessage("cli/next.show", { id: shortenRunId(operationId) }),
        );
      if (!isActive(operation)) return { operation, runs: [...runs.values()] };
      if (interrupts > 0 && operation.state === "running") {
        await sendCoreRequest(context, "operation:pause", { operationId });
        deps.err(translate(createMessage("operation/pausing")));
      }
    }
  } finally {
    progress.clear();
    stopListening();
    releaseSignals?.();
  }
}

function printResult(
  context: CommandContext,
  cluster: string,
  plan: Plan | null,
  { operation, runs }: EndedRebuild,
): number {
  const { deps, translate } = context;
  context.data({
    outcome: operation.state,
    plan: plan && toPlanJson(context, plan),
    operation: toPatchJson(context, operation),
    runs: runs.map((run) => toRunJson(context, run)),
    blockers: [],
  });
  const facts = {
    leader: operation.parts[0]?.name ?? "",
    cluster: quoteShellArgs([cluster]),
    id: shortenRunId(operation.operationId),
  };
  if (operation.state === "done") {
    deps.out(translate(createMessage("restore/rebuild.done", facts)));
    return 0;
  }
  const next = chooseNextStep(operation);
  for (const note of operation.problems) deps.out(formatNote(translate, note));
  deps.out(translate(createMessage(`restore/rebuild.next.${next}`, facts)));
  return runs.some(({ state }) => state === "in-doubt") ? 3 : 2;
}

/** Once the approval has expired, the ordinary recoveries do the rest. */
function chooseNextStep({ actions, parts }: Operation): "continue" | "actions" | "again" {
  if (actions.includes("continue")) return "continue";
  return parts[0]?.stage === "done" ? "actions" : "again";
}
