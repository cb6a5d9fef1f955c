import type { Catalogue, Language } from "../contract/i18n/message";
import alertsEn from "./alerts/messages.en.json";
import alertsZh from "./alerts/messages.zh-CN.json";
import assessEn from "./assess/messages.en.json";
import assessZh from "./assess/messages.zh-CN.json";
import backupsEn from "./backups/messages.en.json";
import backupsZh from "./backups/messages.zh-CN.json";
import configEn from "./config/messages.en.json";
import configZh from "./config/messages.zh-CN.json";
import operationEn from "./operation/messages.en.json";
import operationZh from "./operation/messages.zh-CN.json";
import patchEn from "./patch/messages.en.json";
import platformEn from "./platform/messages.en.json";
import patchZh from "./patch/messages.zh-CN.json";
import platformZh from "./platform/messages.zh-CN.json";
import cliEn from "./cli/messages.en.json";
import cliZh from "./cli/messages.zh-CN.json";
import discoverEn from "./discover/messages.en.json";
import discoverZh from "./discover/messages.zh-CN.json";
import outageEn from "./engine/shared/start/cold-start/messages.en.json";
import outageZh from "./engine/shared/start/cold-start/messages.zh-CN.json";
import startCheckEn from "./engine/shared/start/peer-check/messages.en.json";
import startCheckZh from "./engine/shared/start/peer-check/messages.zh-CN.json";
import predictionEn from "./engine/shared/prediction/messages.en.json";
import predictionZh from "./engine/shared/prediction/messages.zh-CN.json";
import connectionsEn from "./engine/shared/connections/messages.en.json";
import connectionsZh from "./engine/shared/connections/messages.zh-CN.json";
import controlEn from "./engine/shared/control/messages.en.json";
import controlZh from "./engine/shared/control/messages.zh-CN.json";
import safetyEn from "./engine/shared/safety/messages.en.json";
import safetyZh from "./engine/shared/safety/messages.zh-CN.json";
import investigateEn from "./engine/shared/investigate/messages.en.json";
import investigateZh from "./engine/shared/investigate/messages.zh-CN.json";
import filesEn from "./files/messages.en.json";
import filesZh from "./files/messages.zh-CN.json";
import requestEn from "./core/messages.en.json";
import requestZh from "./core/messages.zh-CN.json";
import teamEn from "./team/messages.en.json";
import teamZh from "./team/messages.zh-CN.json";
import importEn from "./import/messages.en.json";
import importZh from "./import/messages.zh-CN.json";
import limitsEn from "./limits/messages.en.json";
import limitsZh from "./limits/messages.zh-CN.json";
import jobsEn from "./jobs/messages.en.json";
import jobsZh from "./jobs/messages.zh-CN.json";
import logsEn from "./logs/messages.en.json";
import logsZh from "./logs/messages.zh-CN.json";
import accessEn from "./client-check/messages.en.json";
import accessZh from "./client-check/messages.zh-CN.json";
import problemsEn from "./problems/messages.en.json";
import problemsZh from "./problems/messages.zh-CN.json";
import probeEn from "./probe/messages.en.json";
import probeZh from "./probe/messages.zh-CN.json";
import readinessEn from "./readiness/messages.en.json";
import readinessZh from "./readiness/messages.zh-CN.json";
import recoveryEn from "./recovery/messages.en.json";
import recoveryZh from "./recovery/messages.zh-CN.json";
import rehearsalEn from "./rehearsal/messages.en.json";
import restoreEn from "./restore/messages.en.json";
import rehearsalZh from "./rehearsal/messages.zh-CN.json";
import restoreZh from "./restore/messages.zh-CN.json";
import loadEn from "./engine/shared/load/messages.en.json";
import loadZh from "./engine/shared/load/messages.zh-CN.json";
import incidentEn from "./incidents/messages.en.json";
import incidentZh from "./incidents/messages.zh-CN.json";
import reportEn from "./report/messages.en.json";
import reportZh from "./report/messages.zh-CN.json";
import sshEn from "./ssh/messages.en.json";
import sshZh from "./ssh/messages.zh-CN.json";
import verifyEn from "./verify/messages.en.json";
import verifyZh from "./verify/messages.zh-CN.json";
import storeEn from "./store/messages.en.json";
import storeZh from "./store/messages.zh-CN.json";

/** The messages that belong to no engine. Each is defined in the folder of the code that uses it. */
const parts: Readonly<Record<Language, readonly Catalogue[]>> = {
  en: [
    alertsEn,
    sshEn,
    outageEn,
    startCheckEn,
    predictionEn,
    connectionsEn,
    controlEn,
    safetyEn,
    investigateEn,
    filesEn,
    importEn,
    limitsEn,
    jobsEn,
    logsEn,
    accessEn,
    assessEn,
    configEn,
    operationEn,
    patchEn,
    platformEn,
    backupsEn,
    probeEn,
    problemsEn,
    discoverEn,
    readinessEn,
    recoveryEn,
    rehearsalEn,
    restoreEn,
    storeEn,
    teamEn,
    verifyEn,
    requestEn,
    reportEn,
    incidentEn,
    loadEn,
    cliEn,
  ],
  "zh-CN": [
    alertsZh,
    sshZh,
    outageZh,
    startCheckZh,
    predictionZh,
    connectionsZh,
    controlZh,
    safetyZh,
    investigateZh,
    filesZh,
    importZh,
    limitsZh,
    jobsZh,
    logsZh,
    accessZh,
    assessZh,
    configZh,
    operationZh,
    patchZh,
    platformZh,
    backupsZh,
    probeZh,
    problemsZh,
    discoverZh,
    readinessZh,
    recoveryZh,
    rehearsalZh,
    restoreZh,
    storeZh,
    teamZh,
    verifyZh,
    requestZh,
    reportZh,
    incidentZh,
    loadZh,
    cliZh,
  ],
};

/** Kept apart from the engines' messages, so that the command line can print them without loading an engine. */
export const commonMessages: Readonly<Record<Language, Catalogue>> = {
  en: Object.assign({}, ...parts.en) as Catalogue,
  "zh-CN": Object.assign({}, ...parts["zh-CN"]) as Catalogue,
};
