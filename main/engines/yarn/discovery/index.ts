import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { HostDiscoveryResult, EngineDiscovery, DiscoveryContext } from "../../api/discovery";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { buildJmxRequest } from "../../shared/hadoop/beans";
import {
  parseAddress,
  formatAddress,
  getConnectHost,
  isWildcardAddress,
  splitCommaList,
  type HadoopAddress,
  type HadoopConfiguration,
  equalsIgnoreCase,
} from "../../shared/hadoop/configuration";
import {
  findHadoopDaemons,
  filterLocalHostNames,
  type HadoopDaemon,
  listUnreadableConfigFiles,
  mapContainerPortsToHost,
} from "../../shared/hadoop/daemons";
import { findOwnResourceManager, parseYarnLayout, type YarnLayout } from "../../shared/hadoop/yarn-layout";
import { mapServerPathsToHost } from "../../shared/process/java-process";
import { isLoopback } from "../../shared/network/loopback";
import { serializeServiceControl } from "../../shared/control/service-control";
import { getInitialTlsSettings } from "../../shared/network/tls";
import { parseNodeManagerHostName } from "../reading/node-manager";
import { parseResourceManagerStatus } from "../reading/resource-manager";
import {
  yarnDaemonMainClasses,
  buildYarnHttpLogin,
  yarnSettings,
  type YarnDaemonKind,
  type YarnMemberConfig,
} from "../settings";
import { yarnPrograms } from "./programs";

export const yarnDiscovery: EngineDiscovery = {
  processNames: ["java", "jsvc"],
  programs: yarnPrograms,
  detect: async (access, discoveryContext) => {
    const daemons = await findHadoopDaemons("yarn", access, discoveryContext, Object.values(yarnDaemonMainClasses));
    return mergeDiscoveryResults(
      await Promise.all(daemons.map((daemon) => discoverDaemon(access, discoveryContext, daemon))),
    );
  },
};

async function discoverDaemon(
  access: HostSshClient,
  discoveryContext: DiscoveryContext,
  daemon: HadoopDaemon,
): Promise<HostDiscoveryResult> {
  const { configuration, process } = daemon;
  const { setting } = configuration;
  const kind: YarnDaemonKind = process.argv.includes(yarnDaemonMainClasses.resourcemanager)
    ? "resourcemanager"
    : "nodemanager";
  const layout = parseYarnLayout(configuration);
  if (daemon.configurationDirectory === "")
    return {
      members: [],
      peers: [],
      problems: [createMessage("yarn/configuration-closed", { node: access.node }), ...daemon.problems],
    };
  const hosts = layout.resourceManagers.map(({ web }) => web.host).filter((host) => !isWildcardAddress(host));
  const own = await filterLocalHostNames(access, hosts);
  const resourceManagers = layout.resourceManagers.map(({ web }) =>
    formatAddress(replaceWildcardHost(web, access.node)),
  );
  const keepsContainers = ["enabled", "supervised"].every((name) =>
    equalsIgnoreCase(setting(`yarn.nodemanager.recovery.${name}`), "true"),
  );
  const zooKeepers = setting("hadoop.zk.address") ?? "";
  const settings = {
    kind,
    ...getInitialTlsSettings(discoveryContext),
    tls: layout.isSecured,
    ...mapContainerPortsToHost(process, readListenSettings(kind, configuration, layout, own, access.node)),
    clusterId: layout.clusterId,
    resourceManagers: resourceManagers.join(","),
    trackerPort: layout.resourceManagers[0]?.tracker.port ?? yarnSettings.trackerPort.default,
    zooKeeperPort: parseAddress(splitCommaList(zooKeepers)[0] ?? "", yarnSettings.zooKeeperPort.default).port,
    keepsContainers,
    kerberos: equalsIgnoreCase(setting("hadoop.security.authentication"), "kerberos"),
    keytab: "",
    configurationDirectory: daemon.configurationDirectory,
    excludeFile: mapServerPathsToHost(process, setting("yarn.resourcemanager.nodes.exclude-path") ?? ""),
    tool: daemon.tool,
    account: process.account === "" ? "yarn" : process.account,
    control: serializeServiceControl(daemon.control),
    logFile: daemon.logFile,
  };
  const reported = await queryPeers(discoveryContext, { member: "", node: access.node, settings });
  const peers = hosts.filter((host) => !own.includes(host) && !isLoopback(host)).map((host) => [host]);
  return {
    members: [
      {
        clusterKeys: [[layout.clusterId, ...resourceManagers.toSorted()].join(" ")],
        clusterName: layout.clusterId === "" ? "yarn" : layout.clusterId,
        part: kind,
        member: { node: access.node, settings: { ...settings, name: reported.name ?? settings.name } },
      },
    ],
    peers: [...peers, ...reported.peers].map((names) => ({ names })),
    problems: [...listUnreadableConfigFiles("yarn", access.node, daemon), ...reported.problems],
  };
}

interface ReportedPeers {
  /** The name under which the ResourceManagers list this NodeManager. */
  readonly name?: string;
  readonly peers: readonly (readonly string[])[];
  readonly problems: readonly Message[];
}

/**
 * Queries a ResourceManager for its NodeManagers, or a NodeManager for its own name. A daemon that does not respond is
 * still added to the cluster.
 */
async function queryPeers(discoveryContext: DiscoveryContext, memberConfig: YarnMemberConfig): Promise<ReportedPeers> {
  const login = buildYarnHttpLogin(memberConfig);
  try {
    if (memberConfig.settings.kind === "nodemanager") {
      const host = parseNodeManagerHostName(
        await discoveryContext.call({ kind: "http", login, method: "GET", path: "/ws/v1/node/info" }),
      );
      return {
        name: formatAddress({
          host,
          port: parseAddress(memberConfig.settings.name, memberConfig.settings.httpPort).port,
        }),
        peers: [],
        problems: [],
      };
    }
    const { nodeManagers } = parseResourceManagerStatus(await discoveryContext.call(buildJmxRequest(login)));
    return { peers: nodeManagers.map(({ name }) => [parseAddress(name, 0).host]), problems: [] };
  } catch (error) {
    return { peers: [], problems: [discoveryContext.describeReason(error)] };
  }
}

type ListenSettings = Pick<YarnMemberConfig["settings"], "host" | "port" | "httpPort" | "name">;

/**
 * Returns the host, ports and name of a YARN daemon from its Hadoop configuration. By default, a NodeManager listens on
 * all interfaces. A ResourceManager listens on its configured address.
 */
function readListenSettings(
  kind: YarnDaemonKind,
  configuration: HadoopConfiguration,
  layout: YarnLayout,
  own: readonly string[],
  node: string,
): ListenSettings {
  const [{ setting }, { isSecured }] = [configuration, layout];
  if (kind === "resourcemanager") {
    const found = findOwnResourceManager(configuration, layout, own);
    const web = found?.web ?? { host: "0.0.0.0", port: 8088 };
    const port = found?.admin.port ?? 8033;
    return {
      host: getConnectHost(web.host),
      port,
      httpPort: web.port,
      name: formatAddress(replaceWildcardHost(web, node)),
    };
  }
  const hostname = setting("yarn.nodemanager.hostname") ?? "0.0.0.0";
  const [name, defaultPort] = isSecured ? ["webapp.https.address", 8044] : ["webapp.address", 8042];
  const web = parseAddress(setting(`yarn.nodemanager.${name}`) ?? `${hostname}:${defaultPort}`, defaultPort);
  const { port } = parseAddress(setting("yarn.nodemanager.address") ?? `${hostname}:0`, 0);
  return {
    host: getConnectHost(web.host),
    port,
    httpPort: web.port,
    name: formatAddress(replaceWildcardHost(web, node)),
  };
}

/** Replaces a wildcard host such as `0.0.0.0` with the node's name, so that the address identifies the daemon. */
function replaceWildcardHost({ host, port }: HadoopAddress, node: string): HadoopAddress {
  return { host: isWildcardAddress(host) ? node : host, port };
}
