// The stage that turns to the servers' logs when no test has found a cause.
import { getNamedMember } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { getLineBody } from "../../../../contract/logic/log-entries";
import { parseLogHead } from "../../../../contract/logic/log-head";
import { newLogErrorCode } from "../../../../contract/logic/log-memory";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../engines/api/investigation";
import {
  createCause,
  hasCause,
  maxServersPerCheck as maxServers,
  mergeResults,
} from "../../../engines/shared/investigate/causes";
import { checkLogs } from "../../../engines/shared/investigate/check-logs";
import { checkNewLogErrors } from "../../../engines/shared/investigate/check-new-errors";
import type { ServerComparison } from "./compare";
import { explainOpenFiles } from "./open-files";
import { isAboutExit, selectAffected, selectExamined } from "./scope";
import type { ExaminationFacts, ExaminationResult } from "./stage";

export const unknownErrorCode = "investigate/java-failure";

export async function addLoggedErrors(
  inquiry: Inquiry<unknown>,
  found: ExaminationResult,
  { compare }: ExaminationFacts,
): Promise<ExaminationResult> {
  if (hasCause(found)) return found;
  const servers = selectExamined(inquiry);
  if (isAboutExit(inquiry))
    return blameLastErrors(found, await Promise.all(servers.map((one) => compare(inquiry, one))));
  const evidence = arrangeEvidence(found, selectAffected(inquiry));
  // While a server is away, the others' errors are about that.
  if (inquiry.servers.some(({ isStopped, isUnread }) => isStopped || isUnread)) return evidence;
  const newErrors = await explainOpenFiles(inquiry, await findNewErrors(inquiry, servers));
  return addNewErrors(await addLastErrors(inquiry, servers, evidence), newErrors);
}

/** If a server has exited with a failure and nothing else explains that, its last errors do. The first leads to the others. */
function blameLastErrors(result: ExaminationResult, comparisons: readonly ServerComparison[]): ExaminationResult {
  const [first, ...quotes] = result.lastErrors ?? [];
  if (first === undefined || !comparisons.every(({ hasFailed }) => hasFailed)) return result;
  const facts = { member: first.member, error: parseLogHead(getLineBody({ ...first, explanation: null })).message };
  const cause = createCause(unknownErrorCode, facts, { certainty: "likely", quotes, repair: null });
  return { ...result, causes: [cause], lastErrors: [] };
}

/** Only the first few notes are shown, so those about the finding's own server come first. */
function arrangeEvidence(result: ExaminationResult, affected: readonly InvestigatedServer[]): ExaminationResult {
  const { ruledOut = [], unread = [] } = result;
  const rank = ({ facts }: Message): number => affected.findIndex(({ member }) => member === getNamedMember(facts));
  const count = affected.length - maxServers;
  return {
    ...result,
    ruledOut: ruledOut.toSorted((one, other) => rank(one) - rank(other)),
    unread: count > 0 ? [...unread, createMessage("investigate/not-examined", { count })] : unread,
  };
}

/** An engine's check may have quoted the line that reports the failure itself, which says more than any other. */
async function addLastErrors(
  inquiry: Inquiry<unknown>,
  servers: readonly InvestigatedServer[],
  result: ExaminationResult,
): Promise<ExaminationResult> {
  if ((result.lastErrors ?? []).length > 0) return result;
  return { ...result, ...mergeResults([result, await checkLogs({ of: () => servers })(inquiry)]) };
}

/** The finding's own server is asked first, because the others often only log that they miss it. */
async function findNewErrors(inquiry: Inquiry<unknown>, servers: readonly InvestigatedServer[]): Promise<CheckResult> {
  const check = checkNewLogErrors();
  if (inquiry.finding.code === newLogErrorCode) return check(inquiry);
  for (const { member } of servers) {
    const result = await check({ ...inquiry, finding: { ...inquiry.finding, subject: { kind: "member", member } } });
    if (hasCause(result)) return result;
  }
  return {};
}

/** An error that began with the finding says more than the last one of the same log. */
function addNewErrors(result: ExaminationResult, { causes = [] }: CheckResult): ExaminationResult {
  const explained = causes.map(({ message }) => getNamedMember(message.facts));
  const lastErrors = (result.lastErrors ?? []).filter(({ member }) => !explained.includes(member));
  return { ...result, causes, lastErrors };
}
