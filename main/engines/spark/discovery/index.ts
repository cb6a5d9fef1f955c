import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext, EngineDiscovery, HostDiscoveryResult } from "../../api/discovery";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { findYarnApplications } from "../../shared/yarn-applications/discovery";
import { sparkApplicationsPath } from "../reading/applications";
import { sparkMainClasses } from "../settings";
import { discoverDaemon } from "./daemon";
import { sparkPrograms } from "./programs";

export const sparkDiscovery: EngineDiscovery = {
  processNames: ["java"],
  programs: sparkPrograms,
  detect: async (access, context) => {
    const processes = (await context.processes()).filter(
      ({ argv }) => !argv.includes("org.apache.spark.launcher.Main"),
    );
    const daemons = (["master", "worker", "history"] as const).flatMap((kind) =>
      processes
        .filter(({ argv }) => argv.includes(sparkMainClasses[kind]))
        .map((process, _at, all) => discoverDaemon(access, context, kind, process, all.length > 1)),
    );
    const found = mergeDiscoveryResults(await Promise.all([...daemons, discoverOnYarn(access, context)]));
    // A history server that names no master joins the cluster on its host, if there is one.
    const hostKeys = found.members.find(({ clusterKeys }) => clusterKeys.length > 0)?.clusterKeys ?? [access.node];
    return {
      ...found,
      members: found.members.map((one) => (one.clusterKeys.length > 0 ? one : { ...one, clusterKeys: hostKeys })),
    };
  },
  // A master and a worker on one host can swap their web ports.
  scoreMatch: (_saved, _found, isSame) => (isSame("control") ? 1 + Number(isSame("port")) : null),
};

/** Applications come and go, so all those of a YARN cluster form one Spark cluster. */
async function discoverOnYarn(access: HostSshClient, context: DiscoveryContext): Promise<HostDiscoveryResult> {
  const found = await findYarnApplications("spark", access, context, `${sparkApplicationsPath}&limit=1`);
  const members = found
    .filter(({ applications }) => applications.length > 0)
    .map(({ yarnKey, account, resourceManager: { yarnTls, ...address } }) => ({
      clusterKeys: [yarnKey],
      clusterName: "spark",
      part: "spark",
      member: { node: access.node, settings: { kind: "yarn", ...address, tls: yarnTls, account } },
    }));
  return { members, peers: [], problems: [] };
}
