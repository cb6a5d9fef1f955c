import type { Operation } from "../../../../contract/model/operation";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import { findLastRun, isLasting } from "../../../../contract/logic/operation";
import { isUndoing } from "../../../recovery/runner/journal/run-state";
import {
  approvalOptions,
  approveAndRunPlan,
  checkApprovalOptions,
  getRunExitCode,
  requireWritableJournal,
} from "../approve-plan";
import { failCommand, sendCoreRequest, resolveClusterId, rejectInvalidValue, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import {
  abandonOperation,
  continueOperation,
  findOperation,
  formatOperation,
  pauseOperation,
  printRuns,
  readOperations,
  readOwnRuns,
  showOperation,
} from "../operations";
import { toPatchJson } from "../patch-text";
import { findRun, readAllRuns, readRuns } from "../read-runs";
import {
  formatRunHeadline,
  formatRunFollowUpHints,
  formatStep,
  formatRun,
  shortenRunId,
  toRunJson,
  toRunSummaryJson,
} from "../run-text";
import { continueRebuild } from "./rebuild-command";

const listRuns: CliCommandUsingBackend["run"] = async (context, [cluster], { limit = "20" }) => {
  const { deps, translate } = context;
  if (!/^[1-9]\d*$/.test(limit)) rejectInvalidValue("--limit", limit, "cli/expected.count");
  const clusterId = cluster === undefined ? null : await resolveClusterId(context, cluster);
  const all = await (clusterId === null ? readAllRuns(context) : readRuns(context, clusterId));
  const operations = (await readOperations(context)).filter(
    (one) => isLasting(one, Date.now()) && (clusterId === null || one.clusterIds.includes(clusterId)),
  );
  const runs = all.toReversed().slice(0, Number(limit));
  context.data({
    runs: runs.map((run) => toRunSummaryJson(context, run)),
    total: all.length,
    operations: toPatchJson(context, operations),
  });
  for (const operation of operations) for (const line of [...formatOperation(context, operation), ""]) deps.out(line);
  printRuns(context, runs);
  if (all.length > runs.length)
    deps.err(translate(createMessage("cli/runs.more", { count: all.length - runs.length })));
  const { problem } = await sendCoreRequest(context, "recovery:journal", undefined);
  if (problem !== null) deps.err(translate(problem));
  else if (runs.length === 0) deps.out(translate(createMessage("cli/runs.none")));
  return problem === null ? 0 : 3;
};

function printOutcome(context: CommandContext, run: RunRecord): void {
  context.data({ run: toRunJson(context, run) });
  const { translate } = context;
  // A result, such as the path of a savepoint, may not have been shown if the run was interrupted.
  const results = run.steps.flatMap((step, index) =>
    step.result === undefined ? [] : formatStep(translate, step, index),
  );
  for (const line of [formatRunHeadline(translate, run), ...results, ...formatRunFollowUpHints(translate, run)])
    context.deps.out(line);
}

/** Returns the run whose rest is planned. To continue its operation acknowledges it, as it does in a patch. */
async function prepareRest(context: CommandContext, operation: Operation, isDryRun: boolean): Promise<RunRecord> {
  const { operationId } = operation;
  const run = findLastRun(await readOwnRuns(context, operation), operationId);
  if (run === undefined) return failCommand(context, createMessage("operation/unknown", { id: operationId }));
  const note = context.translate(createMessage("report/no-check-recorded"));
  if (run.needsAcknowledgement && !isDryRun)
    await sendCoreRequest(context, "recovery:acknowledge", { runId: run.runId, note });
  return run;
}

/** The rest of a rebuild's run is the rest of that rebuild, so either ID will do. */
async function findRebuild(context: CommandContext, named: Operation | null, id: string): Promise<Operation | null> {
  const operation = named ?? (await findOperation(context, (await findRun(context, id)).operationId ?? ""));
  return operation?.kind === "rebuild" ? operation : null;
}

function defineFollowUpCommand(
  name: string,
  request: "recovery:plan-undo" | "recovery:plan-rest",
): CliCommandUsingBackend {
  return {
    name,
    arguments: "<run>",
    options: approvalOptions,
    examples: [`${name} 3f9c2a71`, `${name} 3f9c2a71 --dry-run`],
    access: "recover",
    promptsForSecrets: true,
    run: async (context, [id = ""], options) => {
      checkApprovalOptions(options);
      await requireWritableJournal(context);
      const operation = request === "recovery:plan-rest" ? await findOperation(context, id) : null;
      const rebuild = request === "recovery:plan-rest" ? await findRebuild(context, operation, id) : null;
      if (rebuild !== null)
        return options["dry-run"] ? showOperation(context, rebuild) : continueRebuild(context, rebuild);
      const plansRest = operation?.kind === "rolling-restart" && operation.actions.includes("continue");
      if (operation !== null && !plansRest)
        return options["dry-run"] ? showOperation(context, operation) : continueOperation(context, operation);
      const { runId, clusterId, clusterName } = await (operation === null
        ? findRun(context, id)
        : prepareRest(context, operation, options["dry-run"] === true));
      // Poll the cluster first, because planning is refused if this computer has been asleep since the last poll.
      await sendCoreRequest(context, "cluster:refresh", { clusterId });
      return approveAndRunPlan(context, clusterName, await context.core.handle(request, { runId }), options);
    },
  };
}

const listCommandBase = { arguments: "[cluster]", options: ["limit"], access: "read", run: listRuns } as const;

export const runsCommands: readonly CliCommandUsingBackend[] = [
  { name: "runs", ...listCommandBase, examples: ["runs", "runs orders --limit 5", "runs show 3f9c2a71"] },
  { name: "runs list", ...listCommandBase, examples: ["runs list orders --json"] },
  {
    name: "runs show",
    arguments: "<run>",
    options: [],
    examples: ["runs show 3f9c2a71"],
    access: "read",
    run: async (context, [id = ""]) => {
      const operation = await findOperation(context, id);
      if (operation !== null) return showOperation(context, operation);
      const run = await findRun(context, id);
      context.data({ run: toRunJson(context, run) });
      for (const line of formatRun(context.translate, run)) context.deps.out(line);
      return 0;
    },
  },
  {
    name: "runs stop",
    arguments: "<run>",
    options: [],
    examples: ["runs stop 3f9c2a71"],
    access: "recover",
    run: async (context, [id = ""]) => {
      await requireWritableJournal(context);
      const operation = await findOperation(context, id);
      if (operation !== null) return pauseOperation(context, operation);
      const { runId } = await findRun(context, id);
      context.data({ run: toRunJson(context, await sendCoreRequest(context, "recovery:stop", { runId })) });
      context.deps.out(context.translate(createMessage("cli/run.stop-asked", { id: shortenRunId(runId) })));
      return 0;
    },
  },
  {
    name: "runs acknowledge",
    arguments: "<run>",
    options: ["note"],
    examples: ['runs acknowledge 3f9c2a71 --note "clients reconnected"'],
    access: "recover",
    run: async (context, [id = ""], options) => {
      const { deps, translate } = context;
      if (options.note?.trim() === "") rejectInvalidValue("--note", options.note, "cli/expected.text");
      const { runId } = await findRun(context, id);
      const note = options.note ?? translate(createMessage("report/no-check-recorded"));
      context.data({
        run: toRunJson(context, await sendCoreRequest(context, "recovery:acknowledge", { runId, note })),
      });
      deps.out(translate(createMessage("cli/run.acknowledged", { id: shortenRunId(runId) })));
      return 0;
    },
  },
  {
    name: "runs resolve",
    arguments: "<run>",
    options: [],
    examples: ["runs resolve 3f9c2a71"],
    access: "recover",
    promptsForSecrets: true,
    run: async (context, [id = ""]) => {
      const { runId } = await findRun(context, id);
      const run = await sendCoreRequest(context, "recovery:resolve", { runId });
      printOutcome(context, run);
      const wasUndoRequested = isUndoing(run) && run.acts.some(({ kind }) => kind === "undo-approved");
      return getRunExitCode(run, wasUndoRequested ? "undone" : "done");
    },
  },
  {
    name: "runs abandon",
    arguments: "<operation>",
    options: ["leave-roles"],
    examples: ["runs abandon 3f9c2a71"],
    access: "recover",
    promptsForSecrets: true,
    run: async (context, [id = ""], options) => {
      await requireWritableJournal(context);
      const [found, another] = (await readOperations(context)).filter(
        (one) => id !== "" && one.operationId.startsWith(id),
      );
      if (found === undefined || another !== undefined)
        return failCommand(context, createMessage("operation/unknown", { id }));
      return abandonOperation(context, found, !options["leave-roles"]);
    },
  },
  defineFollowUpCommand("runs undo", "recovery:plan-undo"),
  defineFollowUpCommand("runs continue", "recovery:plan-rest"),
];
