// The offer of the start check, with which `add` ends and automatic failover begins.
import { createMessage } from "../../../contract/i18n/message";
import { findStartCheckOffer, isStartCheckUndecided, shouldOfferStartCheck } from "../../../contract/logic/start-check";
import { findOffer } from "../../../contract/logic/traits";
import type { Plan } from "../../../contract/model/recovery";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { approveAndRunPlan, printPlanRefusalReasons, requireWritableJournal, type PlanPrompt } from "./approve-plan";
import { fetchFreshAssessment, sendCoreRequest, type CommandContext } from "./context";
import type { ParsedCliOptions } from "./definition";
import { toOneLine } from "./output";
import { withRecoveringCore } from "./recovering-core";

interface SavedCluster {
  readonly clusterId: string;
  readonly name: string;
}

export async function needsStartCheckDecision(context: CommandContext, clusterId: string): Promise<boolean> {
  return isStartCheckUndecided(await sendCoreRequest(context, "start-check:read", { clusterId }));
}

export function warnOfMissingStartCheck({ deps, translate }: CommandContext, name: string): void {
  deps.err(translate(createMessage("recovery/start-check.undecided", { name, cluster: quoteShellArgs([name]) })));
}

/** A script approves with `--yes`. Without that, it must neither meet a prompt nor change a host. */
export function canApproveStartCheck({ deps }: CommandContext, { yes }: ParsedCliOptions): boolean {
  const isOutputOnTerminal = deps.showProgress !== undefined;
  return yes === true || (deps.input?.isTerminal === true && isOutputOnTerminal);
}

/** Records nothing for a cluster that cannot have the check, or has it already. */
export async function declineStartCheck(context: CommandContext, clusterId: string): Promise<void> {
  if (await needsStartCheckDecision(context, clusterId))
    await sendCoreRequest(context, "start-check:decline", { clusterId, isDeclined: true });
}

/** Ends `add` for one cluster. Returns false if `--yes` asked for the check and it was not installed. */
export async function offerStartCheck(
  context: CommandContext,
  cluster: SavedCluster,
  options: ParsedCliOptions,
): Promise<boolean> {
  const { clusterId, name } = cluster;
  if (!shouldOfferStartCheck(await sendCoreRequest(context, "start-check:read", { clusterId }))) return true;
  if (findStartCheckOffer(await fetchFreshAssessment(context, clusterId)) === null) return true;
  if (canApproveStartCheck(context, options)) await installStartCheck(context, cluster, options);
  if (!(await needsStartCheckDecision(context, clusterId))) return true;
  warnOfMissingStartCheck(context, name);
  return options.yes !== true;
}

/** Shows the plan and runs it if it is approved. An operator who answers no has declined the check. */
export async function installStartCheck(
  context: CommandContext,
  { clusterId, name }: SavedCluster,
  options: ParsedCliOptions,
): Promise<void> {
  const answers: ("yes" | "no" | null)[] = [];
  const prompt: PlanPrompt = async (plan, showCommands) => {
    const answer = await askToInstall(context, plan, showCommands);
    answers.push(answer);
    return answer === "yes";
  };
  await withRecoveringCore(context, options, async (recovering) => {
    const assessment = await fetchFreshAssessment(recovering, clusterId);
    const request = findStartCheckOffer(assessment);
    recovering.deps.err("");
    recovering.deps.err(context.translate(createMessage("team/start-check.offer")));
    if (request === null)
      return void printPlanRefusalReasons(recovering, findOffer(assessment, "start-check")?.objections ?? []);
    await requireWritableJournal(recovering);
    const reply = await recovering.core.handle("recovery:plan", { clusterId, ...request });
    await approveAndRunPlan(recovering, name, reply, options, [], prompt);
  });
  if (!answers.includes("no")) return;
  await sendCoreRequest(context, "start-check:decline", { clusterId, isDeclined: true });
  context.deps.err(
    context.translate(createMessage("recovery/start-check.declined", { cluster: quoteShellArgs([name]) })),
  );
}

/** Enter means yes. Returns null if the input ends or the plan expires, which decides nothing. */
async function askToInstall(
  { deps, translate }: CommandContext,
  { expiresAt }: Plan,
  showCommands: () => void,
): Promise<"yes" | "no" | null> {
  const signal = AbortSignal.timeout(Math.max(0, Math.round(expiresAt - Date.now())));
  const question = toOneLine(`${translate(createMessage("recovery/start-check.prompt"))} `);
  for (;;) {
    const answer = (await deps.input?.read(question, { isSecret: false, signal }))?.trim();
    if (answer === undefined) return null;
    if (/^(y|yes|是)?$/i.test(answer)) return "yes";
    if (/^(n|no|否)$/i.test(answer)) return "no";
    if (/^[?？]$/.test(answer)) showCommands();
  }
}
