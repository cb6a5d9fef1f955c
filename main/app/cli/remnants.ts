// Before a cluster is removed, names what Evenkeel has on its hosts, and removes that through the usual plans.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { findOffer } from "../../../contract/logic/traits";
import type { Remnant } from "../../../contract/model/remnants";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { approveAndRunPlan, requireWritableJournal } from "./approve-plan";
import { failCommand, fetchFreshAssessment, sendCoreRequest, type CommandContext } from "./context";
import type { ParsedCliOptions } from "./definition";
import { toOneLine } from "./output";
import { withRecoveringCore } from "./recovering-core";

interface SavedCluster {
  readonly clusterId: string;
  readonly name: string;
}

export async function printRemnants(
  context: CommandContext,
  { clusterId, name }: SavedCluster,
): Promise<readonly Remnant[]> {
  const { deps, translate } = context;
  const remnants = await sendCoreRequest(context, "cluster:list-remnants", { clusterId });
  if (remnants.length > 0) deps.err(translate(createMessage("recovery/remnants", { name })));
  for (const { text } of remnants) deps.err(`  ${translate(text)}`);
  return remnants;
}

/** Returns once nothing is left on the hosts, or the user has agreed to leave it. Otherwise it fails the command. */
export async function settleRemnants(
  context: CommandContext,
  cluster: SavedCluster,
  options: ParsedCliOptions,
): Promise<void> {
  const found = await printRemnants(context, cluster);
  if (found.length === 0 || (options.leave && !options.yes)) return;
  const isAsking = !options.yes && context.deps.input?.isTerminal === true;
  if (options.yes || isAsking) {
    await withRecoveringCore(context, options, async (recovering) => {
      await requireWritableJournal(recovering);
      for (const remnant of found) await removeRemnant(recovering, cluster, remnant, options);
    });
    if ((await printRemnants(context, cluster)).length === 0 || options.leave) return;
  }
  const { name } = cluster;
  if (isAsking && (await confirm(context, createMessage("recovery/remnants.prompt", { name })))) return;
  failCommand(context, createMessage("recovery/remnants.refused", { name, cluster: quoteShellArgs([name]) }));
}

async function removeRemnant(
  context: CommandContext,
  { clusterId, name }: SavedCluster,
  { kind, subject }: Remnant,
  options: ParsedCliOptions,
): Promise<void> {
  // Only the return of its host, or the word that the host is gone, ends a fence.
  if (kind === "fence") return;
  if (kind === "copy") return removeCopy(context, clusterId, subject, options);
  const action = findOffer(await fetchFreshAssessment(context, clusterId), "removes-start-check")?.action ?? "";
  const reply = await (kind === "canary"
    ? context.core.handle("client-check:plan-canary", { clusterId, isInstalling: false })
    : context.core.handle("recovery:plan", { clusterId, action, target: subject }));
  context.deps.err("");
  await approveAndRunPlan(context, name, reply, options);
}

async function removeCopy(
  context: CommandContext,
  clusterId: string,
  copyId: string,
  { yes }: ParsedCliOptions,
): Promise<void> {
  if (!yes && !(await confirm(context, createMessage("recovery/remnants.copy-prompt", { copyId })))) return;
  const reply = await context.core.handle("restore:remove", { clusterId, copyId });
  if (!reply.ok) context.deps.err(context.translate(reply.sentence));
}

async function confirm({ deps, translate }: CommandContext, question: Message): Promise<boolean> {
  const signal = new AbortController().signal;
  return (await deps.input?.read(toOneLine(`${translate(question)} `), { isSecret: false, signal }))?.trim() === "yes";
}
