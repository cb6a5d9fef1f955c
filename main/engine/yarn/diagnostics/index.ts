import type { EngineDiagnostics, Inquiry, InvestigatedServer } from "../../api/investigation";
import { selectLeaders, selectSubject } from "../../shared/investigate/causes";
import { checkHostReachable } from "../../shared/investigate/check-host";
import { checkLogs } from "../../shared/investigate/check-logs";
import { declareInvestigations } from "../../shared/investigate/declare";
import type { yarnSettings } from "../settings";
import { findDaemon, findResourceManager, type YarnSnapshot } from "../snapshot";
import { checkExit } from "../../shared/investigate/check-exit";
import { findOutputBesideLog, listExitChecks } from "../../shared/process/exit-checks";
import { checkWaitingApplication } from "./applications";
import { listYarnFiles } from "./files";
import { checkHealthReport, checkRegistration } from "./node-managers";

function selectResourceManagers(inquiry: Inquiry<YarnSnapshot>): readonly InvestigatedServer[] {
  return selectSubject(inquiry).filter(
    ({ member, isStopped }) => !isStopped && findResourceManager(inquiry.snapshot, member) !== null,
  );
}

const checkElectionLogs = checkLogs({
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
  listFiles: listYarnFiles,
  investigations: declareInvestigations<YarnSnapshot>("yarn", {
    ResourceManagerStopped: exitChecks,
    NodeManagerStopped: exitChecks,
    KeepsRestarting: exitChecks,
    NoActiveResourceManager: [checkElectionLogs],
    TwoActiveResourceManagers: [checkLogs({ of: selectResourceManagers })],
    NoZooKeeper: [checkLogs({ failure: /ClientCnxn: .{0,200}(?:error|Closing socket|timed out)/ })],
    NodeManagerNotRegistered: [checkRegistration],
    NodeManagerLost: [checkHostReachable, checkRegistration],
    NodeManagerUnhealthy: [checkHealthReport],
    StillStarting: [checkRegistration, checkLogs({ of: selectResourceManagers })],
    ApplicationsWait: [checkWaitingApplication],
    WritesStalled: [checkLogs({ of: selectLeaders, failure: /RMStateStore: .{0,200}(?:Exception|Error|Retrying)/ })],
    NoNodeManager: "states-its-cause",
    QueuesRejectApplications: "states-its-cause",
    ConfigurationInvalid: "states-its-cause",
  }),
};
