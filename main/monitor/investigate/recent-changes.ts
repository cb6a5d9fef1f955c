// Lists what changed shortly before a problem whose cause is not known.
import { readSubject } from "../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { EventHistory } from "../../../contract/model/history/event-history";
import type { CheckResult, Inquiry } from "../../engines/api/investigation";
import { hasCause, selectSubject } from "../../engines/shared/investigate/causes";
import { changeWindowMs, listEditedFiles } from "../../engines/shared/investigate/edited-files";
import type { ExaminationFacts, ExaminationResult } from "./examine/stage";

const maxServers = 3;

/** The last stage of an examination. */
export async function addRecentChanges(
  inquiry: Inquiry<unknown>,
  found: ExaminationResult,
  facts: ExaminationFacts,
): Promise<ExaminationResult> {
  if (hasCause(found) || (found.changes ?? []).length > 0) return found;
  return { ...found, changes: omitOutlived(await facts.listRecentChanges(inquiry), found) };
}

/** `history` supplies the changed settings and versions that the check for drift has recorded. */
export async function listRecentChanges(inquiry: Inquiry<unknown>, history: EventHistory | null): Promise<Message[]> {
  const sinceMs = inquiry.finding.firstSeenAt - changeWindowMs;
  const servers = selectSubject(inquiry).slice(0, maxServers);
  const settings = (history?.episodes ?? []).flatMap(({ told, fromMs }) =>
    told.kind === "configuration" && fromMs >= sinceMs ? [told.message] : [],
  );
  const files = await Promise.all(servers.map((server) => listEditedFiles(inquiry, server)));
  const edits = files.flat().map((file) => createMessage("investigate/change.file", { ...file }));
  const boots = servers.flatMap(({ node, bootedAtMs }) =>
    bootedAtMs !== null && bootedAtMs >= sinceMs
      ? [createMessage("investigate/change.boot", { node, at: bootedAtMs })]
      : [],
  );
  return [...settings.slice(-maxServers), ...edits, ...boots];
}

/** An edit or a boot is no news if the servers have been well since. */
export function omitOutlived(changes: readonly Message[], { ruledOut = [] }: CheckResult): readonly Message[] {
  const times = ruledOut.flatMap(({ code, facts }) =>
    code === "investigate/unchanged" ? Number(readSubject(facts).at) : [],
  );
  const wellAtMs = times.length === 0 ? -Infinity : Math.min(...times);
  return changes.filter(({ facts }) => {
    const { at } = readSubject(facts);
    return typeof at !== "number" || at > wellAtMs;
  });
}
