// The one command that alerts and `status` give for a problem.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { isAwaitingCause } from "../../../contract/logic/diagnoses";
import { isProbablyDown, listDownMembers } from "../../../contract/logic/findings";
import { selectTopSuggestedActions, type SuggestedAction } from "../../../contract/logic/suggested-actions";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import { quoteShellArgs } from "../../remote/ssh/quote";

export function pointToStatus(name: string): Message {
  return createMessage("investigate/see-status", { command: quoteShellArgs(["evenkeel", "status", name]) });
}

/** Gives the command of the best recovery that can run now, or the one that waits for the cause. */
export function describeRecovery(finding: Finding, assessment: Assessment): Message | null {
  if (isAwaitingCause(finding, assessment.findings)) return pointToStatus(assessment.name);
  if (isProbablyDown(finding)) return null;
  const open = listOpenActions(finding, assessment);
  const best = open.find((one) => !startsMaintainedServer(one, assessment)) ?? open[0];
  return best === undefined ? null : createMessage("cli/next.repair", { command: formatCommand(best, assessment) });
}

/** Gives the command that replaces a leader whose host is probably down, if that can run now. */
export function describeFailover(finding: Finding, assessment: Assessment): Message | null {
  const [failover] = isProbablyDown(finding) ? listOpenActions(finding, assessment) : [];
  return failover === undefined
    ? null
    : createMessage("cli/next.failover", { command: formatCommand(failover, assessment) });
}

function listOpenActions(finding: Finding, { findings, recoveries }: Assessment): readonly SuggestedAction[] {
  return selectTopSuggestedActions(finding, findings, recoveries).filter(({ objections }) => objections.length === 0);
}

/** Such a start is suggested only if nothing else helps, and its plan then warns. */
function startsMaintainedServer({ action, target }: SuggestedAction, { setAside, recoveries }: Assessment): boolean {
  const maintained = listDownMembers(setAside.filter(({ expected }) => expected?.during === "maintenance"));
  if (maintained.length === 0) return false;
  const startsAll = recoveries.some((offer) => offer.action === action && hasRecoveryTrait(offer, "cluster-start"));
  return startsAll || maintained.includes(target ?? "");
}

function formatCommand({ action, target }: SuggestedAction, { name, engine }: Assessment): string {
  const words = ["evenkeel", "recover", name, action.replace(`${engine}/`, "")];
  return quoteShellArgs(target === null ? words : [...words, target]);
}
