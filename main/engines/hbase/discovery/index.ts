import { createMessage, type Message } from "../../../../contract/i18n/message";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext, EngineDiscovery, HostDiscoveryResult, HostProcess } from "../../api/discovery";
import { serializeServiceControl } from "../../shared/control/service-control";
import {
  equalsIgnoreCase,
  getConnectHost,
  parseAddress,
  parseHadoopConfiguration,
  splitCommaList,
} from "../../shared/hadoop/configuration";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { isLoopback } from "../../shared/network/loopback";
import { getInitialTlsSettings } from "../../shared/network/tls";
import { readHbaseInstallation, type HbaseInstallation } from "../../shared/hbase-launch/installation";
import { mapServerAddressToHost, mapServerPathsToHost } from "../../shared/process/java-process";
import { buildZnodeCall } from "../../shared/quorum/read-election";
import { readClusterSettings, readDaemonSettings, siteFilterScript } from "../reading/configuration";
import { parseMasterMetrics, parseRegionServerMetrics } from "../reading/beans";
import { getServerAddress } from "../reading/rpc";
import { buildRegistryCall, parseMasterHost, parseRegistry } from "../reading/znodes";
import { buildBeanCall, mainClasses, type DaemonKind, type HbaseMemberConfig } from "../settings";
import { hbasePrograms } from "./programs";

type Settings = HbaseMemberConfig["settings"];

export const hbaseDiscovery: EngineDiscovery = {
  processNames: ["java"],
  programs: hbasePrograms,
  detect: async (access, context) => {
    const processes = (await context.processes()).filter(({ argv }) => argv.includes("start"));
    const daemons = (["master", "regionserver"] as const).flatMap((kind) =>
      processes
        .filter(({ argv }) => argv.includes(mainClasses[kind]))
        .map((one) => discoverDaemon(access, context, kind, one)),
    );
    return mergeDiscoveryResults(await Promise.all(daemons));
  },
};

async function discoverDaemon(
  access: HostSshClient,
  context: DiscoveryContext,
  kind: DaemonKind,
  process: HostProcess,
): Promise<HostDiscoveryResult> {
  const { node } = access;
  const { installation, problems } = await readHbaseInstallation(access, process, kind, siteFilterScript);
  if (installation === null)
    return { members: [], peers: [], problems: [createMessage("hbase/configuration-unread", { node }), ...problems] };
  if (!equalsIgnoreCase(parseHadoopConfiguration(installation.siteText).setting("hbase.cluster.distributed"), "true"))
    return { members: [], peers: [], problems: [], notes: [createMessage("hbase/standalone", { node })] };

  const configured = buildSettings(context, kind, process, installation);
  const [own, registered] = await Promise.all([
    askDaemon(context, configured),
    listRegisteredHosts(context, configured),
  ]);
  const serverNames = [...new Set([...own.addresses, ...configured.serverNames.split(" ")])].join(" ");
  return {
    members: [
      {
        clusterKeys: [buildClusterKey(node, configured), ...own.clusterIds],
        clusterName: "hbase",
        part: kind,
        member: { node, settings: { ...configured, serverNames } },
      },
    ],
    peers: [...new Set([...registered.hosts, ...own.hosts])]
      .filter((host) => !isLoopback(host))
      .map((host) => ({ names: [host] })),
    problems: [...own.problems, ...registered.problems],
  };
}

function buildSettings(
  context: DiscoveryContext,
  kind: DaemonKind,
  process: HostProcess,
  installation: HbaseInstallation,
): Settings {
  const site = parseHadoopConfiguration(installation.siteText);
  const own = readDaemonSettings(site, kind);
  const configuredName = site.setting(`hbase.${kind}.hostname`) ?? site.setting(`hbase.unsafe.${kind}.hostname`);
  const names = [...(configuredName === null ? [] : [configuredName]), ...installation.hostNames];
  // By default, the RPC server listens only on the address of the host's name.
  const rpcHost = site.setting(`hbase.${kind}.ipc.address`) ?? names[0] ?? "";
  const webHost = site.setting(`hbase.${kind}.info.bindAddress`) ?? "";
  const web = mapServerAddressToHost(process, getConnectHost(webHost), own.httpPort);
  return {
    ...getInitialTlsSettings(context),
    ...own,
    ...readClusterSettings(site),
    ...mapServerAddressToHost(process, getConnectHost(rpcHost), own.port),
    kind,
    httpHost: web.host,
    httpPort: web.port,
    serverNames: [...names, ...context.addresses].map((name) => `${name.toLowerCase()},${own.port}`).join(" "),
    keytab: "",
    configurationDirectory: installation.configurationDirectory,
    account: process.account || "hbase",
    control: serializeServiceControl(installation.control),
    logFile: mapServerPathsToHost(process, installation.logFile),
  };
}

function buildClusterKey(node: string, { zooKeepers, parentZnode }: Settings): string {
  const servers = splitCommaList(zooKeepers).map((server) =>
    isLoopback(parseAddress(server, 0).host) ? `${node} ${server}` : server,
  );
  return `${servers.toSorted().join(",")}${parentZnode}`;
}

const getHost = (serverName: string): string => serverName.split(",", 1)[0] ?? "";

const beanRetryMs = 1_500;

/** HBase restarts its metrics system after a region has closed, and has no beans for half a second. */
export async function retryMissingBeans<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof ValueUnavailableError)) throw error;
    await new Promise((resolve) => setTimeout(resolve, beanRetryMs));
    return read();
  }
}

async function askDaemon(context: DiscoveryContext, settings: Settings) {
  const none = { addresses: [], clusterIds: [], hosts: [], problems: [] };
  const ask = <T>(bean: string, parse: (text: string) => T): Promise<T> =>
    retryMissingBeans(async () => parse(await context.call(buildBeanCall({ settings }, bean))));
  try {
    if (settings.kind === "master") {
      const { clusterId, live } = await ask("Master,*", parseMasterMetrics);
      return { ...none, clusterIds: clusterId === null ? [] : [clusterId], hosts: live.map(getHost) };
    }
    const { clusterId, name } = await ask("RegionServer,sub=Server", parseRegionServerMetrics);
    return { ...none, clusterIds: clusterId === null ? [] : [clusterId], addresses: [getServerAddress(name)] };
  } catch (error) {
    // A daemon that is starting or does not respond is still a member.
    return { ...none, problems: [context.describeReason(error)] };
  }
}

/** Only ZooKeeper knows all the Masters. The first of its servers that answers is enough. */
async function listRegisteredHosts(
  context: DiscoveryContext,
  { zooKeepers, parentZnode }: Settings,
): Promise<{ readonly hosts: readonly string[]; readonly problems: readonly Message[] }> {
  const problems: Message[] = [];
  for (const server of splitCommaList(zooKeepers)) {
    try {
      const { servers: others } = parseRegistry(
        await context.call(buildRegistryCall(server, parentZnode, ["backup-masters", "rs"])),
      );
      const active = parseMasterHost(await context.call(buildZnodeCall(server, `${parentZnode}/master`)));
      return { hosts: [...(active === null ? [] : [active]), ...others.map(getHost)], problems: [] };
    } catch (error) {
      problems.push(context.describeReason(error));
    }
  }
  return { hosts: [], problems: problems.slice(0, 1) };
}
