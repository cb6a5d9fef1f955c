import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext } from "../../api/discovery";
import { equalsIgnoreCase, formatAddress, getConnectHost } from "../hadoop/configuration";
import { type HadoopDaemon, filterLocalHostNames, findHadoopDaemons } from "../hadoop/daemons";
import { findOwnResourceManager, parseYarnLayout, resourceManagerMainClass } from "../hadoop/yarn-layout";
import { mapServerAddressToHost } from "../process/java-process";
import { buildGetCall } from "../rest/details";
import {
  type ResourceManagerAccess,
  type YarnApplication,
  buildResourceManagerLogin,
  parseYarnApplications,
} from "./applications";

export interface FoundYarnApplications {
  readonly resourceManager: Omit<ResourceManagerAccess, "account">;
  readonly account: string;
  readonly applications: readonly YarnApplication[];
  /** The same on every ResourceManager of a cluster. */
  readonly yarnKey: string;
}

/** Asks each ResourceManager on a host for the list of applications at `path`. */
export async function findYarnApplications(
  engine: "flink" | "spark",
  access: HostSshClient,
  context: DiscoveryContext,
  path: string,
): Promise<readonly FoundYarnApplications[]> {
  const daemons = await findHadoopDaemons("yarn", access, context, [resourceManagerMainClass]);
  const readable = daemons.filter(({ configurationDirectory }) => configurationDirectory !== "");
  return Promise.all(readable.map((daemon) => discoverOnResourceManager(engine, access, context, path, daemon)));
}

async function discoverOnResourceManager(
  engine: "flink" | "spark",
  access: HostSshClient,
  context: DiscoveryContext,
  path: string,
  { configuration, process }: HadoopDaemon,
): Promise<FoundYarnApplications> {
  const layout = parseYarnLayout(configuration);
  const webAddresses = layout.resourceManagers.map(({ web }) => web);
  const ownHosts = await filterLocalHostNames(
    access,
    webAddresses.map(({ host }) => host),
  );
  const web = findOwnResourceManager(configuration, layout, ownHosts)?.web ?? { host: "0.0.0.0", port: 8088 };
  const resourceManager = {
    ...mapServerAddressToHost(process, getConnectHost(web.host), web.port),
    yarnTls: layout.isSecured,
    kerberos: equalsIgnoreCase(configuration.setting("hadoop.security.authentication"), "kerberos"),
    keytab: "",
  };
  // A standby lists nothing, so its host asks the other ResourceManagers. If none answers, YARN's discovery says why.
  const lists = await Promise.allSettled(
    [resourceManager, ...webAddresses.filter((one) => one !== web)].map(async (address) => {
      const login = buildResourceManagerLogin({
        settings: { ...resourceManager, ...address, account: process.account },
      });
      return parseYarnApplications(engine, await context.call(buildGetCall(login, path)));
    }),
  );
  const applications = lists.find((list) => list.status === "fulfilled")?.value ?? [];
  const yarnKey = [layout.clusterId, ...webAddresses.map(formatAddress).sort()].join(" ");
  return { resourceManager, account: process.account, applications, yarnKey };
}
