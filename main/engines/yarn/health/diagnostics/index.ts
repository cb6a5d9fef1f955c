import type { EngineDiagnostics, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { selectSubject } from "../../../shared/investigate/causes";
import { checkLogs } from "../../../shared/investigate/check-logs";
import type { yarnSettings } from "../../settings";
import { findDaemon, findResourceManager, type YarnSnapshot } from "../../snapshot";
import { checkExit } from "../../../shared/investigate/check-exit";
import { findOutputBesideLog, listExitChecks } from "../../../shared/process/exit-checks";
import { listYarnFiles } from "./files";

export function selectResourceManagers(inquiry: Inquiry<YarnSnapshot>): readonly InvestigatedServer[] {
  return selectSubject(inquiry).filter(
    ({ member, isStopped }) => !isStopped && findResourceManager(inquiry.snapshot, member) !== null,
  );
}

export const checkElectionLogs = checkLogs({
  of: selectResourceManagers,
  signs: [
    { code: "yarn/cause.queues-rejected", pattern: /^Caused by: .{0,100}Failed to re-init queues/ },
    { code: "yarn/log.cannot-recover", pattern: /Failed to load\/recover state/ },
  ],
  failure: /Exception handling the winning of election|transition(?:ing)? to [Aa]ctive/,
  endedBy: /Transitioned to active state/,
});

const exitChecks = listExitChecks<YarnSnapshot>("yarn", [checkExit()], {
  announcements: ["yarn/log.cannot-become-active"],
  findOutputFile: (snapshot, member) =>
    findOutputBesideLog(findDaemon(snapshot, member)?.memberConfig.settings.logFile),
});

export const yarnDiagnostics: EngineDiagnostics<typeof yarnSettings, YarnSnapshot> = {
  exitChecks,
  listFiles: listYarnFiles,
};
