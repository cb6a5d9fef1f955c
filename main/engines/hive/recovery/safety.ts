// The facts on which the shared safety rules decide. No daemon leads, and none keeps data of its own.
import type { EngineSafetyFacts } from "../../api/safety";
import { inspectSiteFile } from "../../shared/hadoop/site-file";
import { listEditedFileChecks } from "../../shared/start/next-start/checks";
import { siteFilterScript } from "../reading/configuration";
import { findDaemon, type HiveSnapshot } from "../snapshot";

export const hiveSafetyFacts: EngineSafetyFacts<HiveSnapshot> = {
  listTakeoverGroups: () => [],
  // The queries of other sessions are not read, so a restart warns whenever clients are connected.
  readWorkInFlight: () => [],
  describeStart: () => null,
  inspectConfiguration: (snapshot, member, lookUp) => {
    const memberConfig = findDaemon(snapshot, member)?.memberConfig;
    if (memberConfig === undefined || memberConfig.settings.configFile === "") return {};
    return inspectSiteFile(
      "hive",
      memberConfig,
      { path: memberConfig.settings.configFile, filter: siteFilterScript },
      lookUp,
    );
  },
  listStartChecks: (snapshot, member) => {
    const daemon = findDaemon(snapshot, member);
    const path = daemon?.memberConfig.settings.configFile ?? "";
    return daemon === null || path === ""
      ? []
      : listEditedFileChecks(daemon, [path, path.replace(/[^/]*$/, "hive-env.sh")]);
  },
};
