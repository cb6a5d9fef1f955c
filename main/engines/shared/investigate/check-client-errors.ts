// Quotes the error that a server's clients get most often. Other checks pass over the errors of clients, as no fault of the server.
import { rankBy } from "../../../../contract/logic/activity";
import { minFailuresPerMinute } from "../../../../contract/logic/failure-rate";
import { isMonitoringTrace } from "../../../../contract/logic/log-errors";
import { getLastEntry, groupLogEntries } from "../../../../contract/logic/log-patterns";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { checkEach, selectSubject } from "./causes";
import { findSignedCause, quoteEntry, type LogSign } from "./check-logs";

const windowMs = 60_000;

/** For a finding that has measured failures. The examination says so if the log cannot be read. */
export function checkClientErrors(signs: readonly LogSign[] = []): Check<unknown> {
  return (inquiry) => checkEach(selectSubject(inquiry), (server) => checkServer(inquiry, server, signs));
}

async function checkServer(
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
  signs: readonly LogSign[],
): Promise<CheckResult> {
  const { lines } = await inquiry.readLog(server);
  const counted = groupLogEntries(lines)
    .filter((group) => group.kind === "client-error" && !isMonitoringTrace(getLastEntry(group)))
    .map((group) => ({
      group,
      count: group.entries.filter(([{ at }]) => at !== null && at >= inquiry.nowMs - windowMs).length,
    }));
  const [main] = rankBy(counted, ({ count }) => count);
  if (main === undefined || main.count < minFailuresPerMinute) return {};
  const entry = getLastEntry(main.group);
  const cause = findSignedCause([entry], signs, server, inquiry.finding.facts);
  return cause === null ? { lastErrors: quoteEntry(lines, entry) } : { causes: [cause] };
}
