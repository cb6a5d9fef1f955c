import type { EngineFindings } from "../../api/findings";
import { declareUnmonitoredDaemons, declarePartlyReadDaemons } from "../../shared/daemons/health";
import { hadoopFindings } from "../../shared/hadoop/findings";
import { rewordForSingleMaster } from "../../shared/hadoop/single-master";
import { declareUnmonitoredMembers } from "../../shared/health/unmonitored";
import { checkLogs } from "../../shared/investigate/check-logs";
import { selectResourceManagers } from "./diagnostics";
import { checkRegistration } from "./diagnostics/node-managers";
import { applicationFindings } from "./applications";
import { hung, each, notRead, keepsRestarting } from "./common";
import { nodeManagerFindings } from "./node-managers";
import { resourceManagerFindings } from "./resource-managers";
import { yarnFileChecks } from "../recovery/safety/start-files";
import { yarnDaemonDisplayNames } from "../settings";
import {
  type YarnSnapshot,
  getActiveResourceManagerStatus,
  findNodeManagerMember,
  listUnmonitoredResourceManagers,
  hasSingleResourceManager,
} from "../snapshot";

/**
 * Warn if a YARN daemon is still starting after this long. Startup normally takes seconds, but a ResourceManager that
 * becomes active must first recover all applications.
 */
const startWatchMs = 2 * 60_000;

const declared: EngineFindings<"yarn", YarnSnapshot> = {
  ...resourceManagerFindings,
  ...nodeManagerFindings,
  ...applicationFindings,
  "yarn/DaemonHung": hung,
  "yarn/StillStarting": {
    ...hadoopFindings.StillStarting,
    checks: [checkRegistration, checkLogs({ of: selectResourceManagers })],
    find: each(({ memberState, liveness }) => {
      const ageMs = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.ageMs : null;
      return memberState.kind !== "starting" || ageMs === null || ageMs < startWatchMs ? null : { facts: { ageMs } };
    }),
  },
  "yarn/DaemonNotRead": notRead,
  "discover/MemberNotMonitored": declareUnmonitoredMembers((snapshot: YarnSnapshot) => {
    const evidence = snapshot.resourceManagers.map(({ answer }) => answer.evidence.id);
    const unmatched = (getActiveResourceManagerStatus(snapshot)?.nodeManagers ?? []).filter(
      (one) => findNodeManagerMember(snapshot, one) === null,
    );
    return unmatched.map(({ name, host }) => ({ name, address: host, evidence }));
  }),
  "yarn/DaemonNotFound": declareUnmonitoredDaemons(
    "yarn",
    (snapshot) =>
      listUnmonitoredResourceManagers(snapshot).map((name) => ({
        service: yarnDaemonDisplayNames.resourcemanager,
        name,
      })),
    ({ daemons }) => daemons,
  ),
  "yarn/DaemonPartlyRead": declarePartlyReadDaemons(
    ({ resourceManagers }) => resourceManagers,
    // The lists of inactive nodes and pending applications are expected only from the active ResourceManager, because a
    // standby does not report them.
    ({ memberState, info, gone, waiting }) => [info, ...(memberState.kind === "active" ? [gone, waiting] : [])],
  ),
  "yarn/KeepsRestarting": keepsRestarting,
  "yarn/ConfigurationInvalid": yarnFileChecks.configurationInvalid,

  // What differs here for the common findings.
  // The exclude files are edited one after the other.
  "safety/SuccessorDiffers": { traits: ["run-effect"] },
};

export const findings = rewordForSingleMaster<YarnSnapshot>(declared, hasSingleResourceManager);
