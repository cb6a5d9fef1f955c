import type { EngineDiscovery } from "../../api/discovery";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { discoverYarnApplications } from "./on-yarn";
import { discoverStandaloneProcesses } from "./standalone";
import { flinkPrograms } from "./programs";

export const flinkDiscovery: EngineDiscovery = {
  processNames: ["java"],
  programs: flinkPrograms,
  detect: async (access, context) => {
    const results = await Promise.all([
      discoverStandaloneProcesses(access, context),
      discoverYarnApplications(access, context),
    ]);
    return mergeDiscoveryResults(results.flat());
  },
  scoreMatch: (saved, found, isSame) => {
    // All applications on one YARN cluster are read through the same port.
    if (found.settings.kind === "application")
      return isSame("applicationId")
        ? 2
        : Number(saved.settings.followsName === true && isSame("applicationName") && isSame("account"));
    // The JobManagers of two clusters on one host can swap their REST ports.
    const identity = ["rpcPort", "electionPath"].find((name) => saved.settings[name] && found.settings[name]);
    if (found.settings.kind !== "jobmanager" || identity === undefined) return null;
    return isSame(identity) ? 1 + Number(isSame("port")) : 0;
  },
};
