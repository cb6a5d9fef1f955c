// The long operations in a terminal: their list, their report, and the requests that all kinds share.
import { formatValueWithUnit } from "../../../contract/i18n/format";
import { createMessage } from "../../../contract/i18n/message";
import { describeProgress, isLasting } from "../../../contract/logic/operation";
import type { Operation } from "../../../contract/model/operation";
import type { RunRecord } from "../../../contract/model/recovery";
import { sendCoreRequest, type CommandContext } from "./context";
import { followReopenedPatch, reportRefusal } from "./follow-patch";
import { printTable } from "./output";
import { formatNote, toPatchJson } from "./patch-text";
import { readAllRuns } from "./read-runs";
import { connectToRunningCore } from "./remote-core";
import { describeAction, healthLevelByRunState, shortenRunId, toRunSummaryJson } from "./run-text";

const maxShownParts = 8;

/** Only the process that holds the journal knows what it is executing. */
export async function readOperations(context: CommandContext): Promise<readonly Operation[]> {
  const own = await sendCoreRequest(context, "operation:list", {});
  const isInDoubt = own.some((one) => one.state === "interrupted" || isLasting(one, Date.now()));
  const holder = context.isAttached === true || !isInDoubt ? null : await connectToRunningCore(context.directory);
  if (holder === null || "code" in holder) return own;
  const held = await holder.handle("operation:list", {});
  await holder.close();
  return held.ok ? held.value : own;
}

/** Returns null for an ID that is also a run's, because the commands for runs serve that. */
export async function findOperation(context: CommandContext, id: string): Promise<Operation | null> {
  const [found, another] = (await readOperations(context)).filter(
    ({ operationId }) => id !== "" && operationId.startsWith(id),
  );
  if (found === undefined || another !== undefined) return null;
  const isRun = (await readOwnRuns(context, found)).some(({ runId }) => runId === found.operationId);
  return isRun ? null : found;
}

export async function readOwnRuns(context: CommandContext, { operationId }: Operation): Promise<readonly RunRecord[]> {
  return (await readAllRuns(context)).filter((run) => run.operationId === operationId);
}

export function formatOperation(
  { translate }: CommandContext,
  operation: Operation,
  hasAllParts = false,
): readonly string[] {
  const { operationId, title, operator, approvedAt, parts, waitsFor, problems, owes, actions } = operation;
  const id = operationId.slice(0, 8);
  const shownParts = hasAllParts ? parts : parts.filter(({ stage }) => stage === "begun").slice(0, maxShownParts);
  const details = [
    translate(createMessage("operation/approved", { id, operator, at: approvedAt })),
    ...shownParts.map(({ name, state }) => formatNote(translate, { name, message: state })),
    ...waitsFor.map((note) => translate(createMessage("patch/waits", { text: formatNote(translate, note) }))),
    ...problems.map((note) => formatNote(translate, note)),
    ...(owes.length === 0 ? [] : [translate(createMessage("operation/heading.owes"))]),
    ...owes.map((note) => `  ${formatNote(translate, note)}`),
    ...actions.map((action) => translate(createMessage(`operation/next.${action}`, { id }))),
  ];
  return [`${translate(title)} (${translate(describeProgress(operation))})`, ...details.map((line) => `  ${line}`)];
}

export function printRuns(context: CommandContext, runs: readonly RunRecord[]): void {
  const { translate, language } = context;
  const columns = ["id", "started", "cluster", "state", "operator", "what"] as const;
  const rows = runs.map((run) => [
    shortenRunId(run.runId),
    formatValueWithUnit(run.approvedAt, "instant", language),
    run.clusterName,
    { text: run.needsAcknowledgement ? `${run.state}*` : run.state, level: healthLevelByRunState[run.state] },
    run.operator,
    describeAction(translate, run),
  ]);
  if (rows.length > 0)
    printTable(context, [columns.map((one) => translate(createMessage(`cli/column.${one}`))), ...rows]);
  if (runs.some((run) => run.needsAcknowledgement))
    context.deps.out(translate(createMessage("cli/runs.unacknowledged")));
}

export async function showOperation(context: CommandContext, operation: Operation): Promise<number> {
  const runs = await readOwnRuns(context, operation);
  context.data({ operation: toPatchJson(context, operation), runs: runs.map((run) => toRunSummaryJson(context, run)) });
  for (const line of [...formatOperation(context, operation, true), ""]) context.deps.out(line);
  printRuns(context, runs);
  return 0;
}

export async function pauseOperation(context: CommandContext, { operationId }: Operation): Promise<number> {
  await sendCoreRequest(context, "operation:pause", { operationId });
  context.data({ operationId });
  context.deps.out(context.translate(createMessage("operation/pausing")));
  return 0;
}

/** Only a patch has work that its approval still covers. */
export async function continueOperation(context: CommandContext, { operationId }: Operation): Promise<number> {
  return followReopenedPatch(context, operationId, await context.core.handle("operation:continue", { operationId }));
}

export async function abandonOperation(
  context: CommandContext,
  { operationId, kind, owes }: Pick<Operation, "operationId" | "kind" | "owes">,
  returnsRoles: boolean,
): Promise<number> {
  const reply = await context.core.handle("operation:abandon", { operationId, returnsRoles });
  if (kind === "patch") return followReopenedPatch(context, operationId, reply);
  if (!reply.ok) return reportRefusal(context, reply);
  const abandoned = (await readOperations(context)).find((one) => one.operationId === operationId);
  const { deps, translate } = context;
  context.data({ operation: abandoned && toPatchJson(context, abandoned), remains: toPatchJson(context, owes) });
  for (const line of abandoned === undefined ? [] : formatOperation(context, abandoned, true)) deps.out(line);
  if (owes.length > 0) deps.out(translate(createMessage("patch/heading.remains")));
  for (const note of owes) deps.out(`  ${formatNote(translate, note)}`);
  return 0;
}
