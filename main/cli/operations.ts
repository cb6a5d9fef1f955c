// The long operations in a terminal: their list, their report, and the requests that all kinds share.
import { createMessage } from "../../contract/i18n/message";
import { describeProgress, isLasting } from "../../contract/logic/operation";
import type { Operation } from "../../contract/model/operation";
import { sendCoreRequest, type CommandContext } from "./context";
import { followReopenedPatch, reportRefusal } from "./follow-patch";
import { formatNote, toPatchJson } from "./patch-text";
import { connectToRunningCore } from "./remote-core";

const maxShownParts = 8;

/** Only the process that holds the journal knows what it is executing. One of an earlier release refuses the request. */
export async function readOperations(context: CommandContext): Promise<readonly Operation[]> {
  const own = await context.core.handle("operation:list", {});
  if (!own.ok) return [];
  const isInDoubt = own.value.some((one) => one.state === "interrupted" || isLasting(one, Date.now()));
  const holder = context.isAttached === true || !isInDoubt ? null : await connectToRunningCore(context.directory);
  if (holder === null) return own.value;
  const held = await holder.handle("operation:list", {});
  await holder.close();
  return held.ok ? held.value : own.value;
}

/** A rolling restart has the ID of its run, which the commands for runs serve. */
export async function findOperation(context: CommandContext, id: string): Promise<Operation | null> {
  const [found, another] = (await readOperations(context)).filter(
    ({ operationId, kind }) => id !== "" && operationId.startsWith(id) && kind !== "rolling-restart",
  );
  return another === undefined ? (found ?? null) : null;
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

export function showOperation(context: CommandContext, operation: Operation): number {
  context.data({ operation: toPatchJson(context, operation) });
  for (const line of formatOperation(context, operation, true)) context.deps.out(line);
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
  { operationId, kind }: Pick<Operation, "operationId" | "kind">,
  returnsRoles: boolean,
): Promise<number> {
  const reply = await context.core.handle("operation:abandon", { operationId, returnsRoles });
  if (kind === "patch") return followReopenedPatch(context, operationId, reply);
  if (!reply.ok) return reportRefusal(context, reply);
  const abandoned = (await readOperations(context)).find((one) => one.operationId === operationId);
  return abandoned === undefined ? 0 : showOperation(context, abandoned);
}
