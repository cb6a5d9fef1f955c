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
import { findJsvcUser, secureDataNodeMainClass } from "../../shared/hadoop/jsvc";
import { mapServerPathsToHost } from "../../shared/process/java-process";
import { isLoopback } from "../../shared/network/loopback";
import { serializeServiceControl } from "../../shared/control/service-control";
import { getInitialTlsSettings } from "../../shared/network/tls";
import { parseDataNodeStatus } from "../reading/data-node";
import { sshFenceKeyFilesSetting } from "../reading/fencing";
import { parseNameNodeStatus } from "../reading/name-node";
import {
  hdfsSettings,
  getDaemonKind,
  hdfsDaemonMainClasses,
  buildHdfsHttpLogin,
  type HdfsDaemonKind,
  type HdfsMemberConfig,
} from "../settings";
import { parseDirectoryList } from "../reading/storage";
import { hdfsPrograms } from "./programs";

/** A NameNode listed in the configuration. Its ID is empty if the cluster has only one NameNode. */
interface ConfiguredNameNode {
  readonly id: string;
  readonly rpc: HadoopAddress;
  readonly web: HadoopAddress;
}

interface HdfsLayout {
  readonly nameservice: string;
  readonly nameNodes: readonly ConfiguredNameNode[];
  readonly journalNodes: readonly HadoopAddress[];
  /** The journal ID, which is usually the same as the nameservice. */
  readonly journal: string;
  /** The SecondaryNameNode's web address. The host is a wildcard unless it is configured. */
  readonly secondary: HadoopAddress;
  readonly isSecured: boolean;
  readonly ports: typeof hadoop3Ports;
}

/** The default ports of the HDFS daemons in Hadoop 3. They differ from those in Hadoop 2 (HDFS-9427). */
const hadoop3Ports = {
  nameNode: { http: 9870, https: 9871 },
  secondary: { http: 9868, https: 9869 },
  dataNode: { http: 9864, https: 9865, data: 9866, ipc: 9867 },
};
const hadoop2Ports = {
  nameNode: { http: 50070, https: 50470 },
  secondary: { http: 50090, https: 50091 },
  dataNode: { http: 50075, https: 50475, data: 50010, ipc: 50020 },
};

/**
 * Reads a nameservice's topology from settings such as:
 * ```
 * dfs.nameservices = lab, dfs.ha.namenodes.lab = nn1,nn2, dfs.namenode.rpc-address.lab.nn1 = n1:8020
 * dfs.namenode.shared.edits.dir = qjournal://n1:8485;n2:8485;n3:8485/lab
 * ```
 */
export function parseHdfsTopologyConfig(
  configuration: HadoopConfiguration,
  isHadoop2 = false,
  nameservice = listNameservices(configuration)[0] ?? "",
): HdfsLayout {
  const { setting } = configuration;
  const ports = isHadoop2 ? hadoop2Ports : hadoop3Ports;

  const isSecured = equalsIgnoreCase(setting("dfs.http.policy"), "HTTPS_ONLY");
  const [web, webPort] = isSecured ? ["https", ports.nameNode.https] : ["http", ports.nameNode.http];
  const fileSystem = /^hdfs:\/\/([^/]+)/.exec(setting("fs.defaultFS") ?? "")?.[1] ?? "";
  const ids = nameservice === "" ? [] : splitCommaList(setting(`dfs.ha.namenodes.${nameservice}`) ?? "");
  const nameNodes = (ids.length === 0 ? [""] : ids).map((id): ConfiguredNameNode => {
    const keySuffix = [nameservice, id]
      .filter((part) => part !== "")
      .map((part) => `.${part}`)
      .join("");
    const reported = (name: string): string | null =>
      setting(`dfs.namenode.${name}${keySuffix}`) ?? setting(`dfs.namenode.${name}`);
    const rpc = parseAddress(reported("rpc-address") ?? fileSystem, 8020);
    const webAddress = parseAddress(reported(`${web}-address`) ?? `0.0.0.0:${webPort}`, webPort);
    return { id, rpc, web: isWildcardAddress(webAddress.host) ? { ...webAddress, host: rpc.host } : webAddress };
  });
  const edits = readNameNodeSetting(configuration, "dfs.namenode.shared.edits.dir", nameservice, ids[0] ?? "") ?? "";
  const [, journals, journal = ""] = /^qjournal:\/\/([^/]+)\/?([^/]*)/.exec(edits) ?? [];
  return {
    nameservice,
    nameNodes: nameNodes.filter(({ rpc }) => rpc.host !== ""),
    journalNodes: (journals?.split(";") ?? []).map((one) => parseAddress(one, 8485)),
    journal,
    // The SecondaryNameNode's address is ignored in an HA cluster, because that daemon refuses to start there.
    secondary: parseAddress(
      (ids.length > 0
        ? null
        : (setting(`dfs.namenode.secondary.${web}-address.${nameservice}`) ??
          setting(`dfs.namenode.secondary.${web}-address`))) ?? "0.0.0.0",
      ports.secondary[isSecured ? "https" : "http"],
    ),
    isSecured,
    ports,
  };
}

/** Reads a setting that Hadoop lets one NameNode (`NAME.lab.nn1`) or one nameservice (`NAME.lab`) override. */
function readNameNodeSetting(
  { setting }: HadoopConfiguration,
  name: string,
  nameservice: string,
  nameNodeId: string,
): string | null {
  return setting(`${name}.${nameservice}.${nameNodeId}`) ?? setting(`${name}.${nameservice}`) ?? setting(name);
}

/** Returns the configured nameservices, or a single empty name if there are none. */
function listNameservices({ setting }: HadoopConfiguration): readonly string[] {
  const names = splitCommaList(setting("dfs.internal.nameservices") ?? setting("dfs.nameservices") ?? "");
  return names.length === 0 ? [""] : names;
}

export const hdfsDiscovery: EngineDiscovery = {
  processNames: ["java", "jsvc"],
  programs: hdfsPrograms,
  detect: async (access, discoveryContext) => {
    const mainClasses = [...Object.values(hdfsDaemonMainClasses), secureDataNodeMainClass];
    const daemons = await findHadoopDaemons("hdfs", access, discoveryContext, mainClasses);
    return mergeDiscoveryResults(
      await Promise.all(daemons.map((daemon) => discoverNameservices(access, discoveryContext, daemon))),
    );
  },
};

/**
 * Discovers which nameservices an HDFS daemon belongs to. Evenkeel treats each nameservice of a federation as a
 * separate cluster, so a DataNode belongs to all of those clusters.
 */
async function discoverNameservices(
  access: HostSshClient,
  discoveryContext: DiscoveryContext,
  daemon: HadoopDaemon,
): Promise<HostDiscoveryResult> {
  const { configuration, isHadoop2 } = daemon;
  const layouts = listNameservices(configuration).map((name) =>
    parseHdfsTopologyConfig(configuration, isHadoop2, name),
  );
  return mergeDiscoveryResults(
    await Promise.all(
      layouts.map((layout) =>
        discoverDaemon(
          access,
          discoveryContext,
          daemon,
          layout,
          layouts.filter((other) => other !== layout),
        ),
      ),
    ),
  );
}

/**
 * Returns true if the daemon belongs to the given nameservice of a federated cluster. A DataNode always does. Any other
 * daemon does if the nameservice's configuration lists its host.
 */
function servesNameservice(
  kind: HdfsDaemonKind,
  { nameNodes, journalNodes, secondary }: HdfsLayout,
  own: readonly string[],
): boolean {
  if (kind === "datanode") return true;
  const addresses =
    kind === "journalnode"
      ? journalNodes
      : kind === "secondarynamenode"
        ? [secondary]
        : nameNodes.map(({ rpc }) => rpc);
  return addresses.some(({ host }) => own.includes(host));
}

async function discoverDaemon(
  access: HostSshClient,
  discoveryContext: DiscoveryContext,
  daemon: HadoopDaemon,
  layout: HdfsLayout,
  others: readonly HdfsLayout[],
): Promise<HostDiscoveryResult> {
  const { configuration, process } = daemon;
  const kind = detectDaemonKind(process.argv);

  const createEmptyResult = (problem: Message): HostDiscoveryResult => ({
    members: [],
    peers: [],
    problems: [problem, ...daemon.problems],
  });
  if (layout.nameNodes.length === 0)
    return createEmptyResult(createMessage("hdfs/configuration-closed", { node: access.node }));

  const { nameNodes, journalNodes, nameservice } = layout;
  const hosts = [...nameNodes.map(({ rpc }) => rpc), ...journalNodes, layout.secondary]
    .map(({ host }) => host)
    .filter((host) => !isWildcardAddress(host));
  const own = await filterLocalHostNames(access, hosts);
  if (others.length > 0 && !servesNameservice(kind, layout, own)) return { members: [], peers: [], problems: [] };
  const isListOfLines = !/CombinedHostFileManager/.test(
    configuration.setting("dfs.namenode.hosts.provider.classname") ?? "",
  );
  const listening = readListenSettings(kind, configuration, layout, own, access.node);
  const nameDirectories = ["dfs.namenode.name.dir", "dfs.namenode.edits.dir"].map((name) =>
    readNameNodeSetting(configuration, name, nameservice, listening.nameNodeId),
  );
  const jsvcUser = findJsvcUser(process);
  const settings = {
    kind,
    ...getInitialTlsSettings(discoveryContext),
    tls: layout.isSecured && kind !== "zkfc",
    ...mapContainerPortsToHost(process, listening),
    nameservice,
    journalNodes: journalNodes.map(formatAddress).join(","),
    journal: layout.journal,
    otherNameNodes: others.flatMap((other) => other.nameNodes.map(({ rpc }) => formatAddress(rpc))).join(","),
    replication: Number(configuration.setting("dfs.replication") ?? hdfsSettings.replication.default),
    kerberos: equalsIgnoreCase(configuration.setting("hadoop.security.authentication"), "kerberos"),
    keytab: "",
    ...readFailoverSettings(configuration, nameservice),
    deadAfterMs: computeDeadAfterMs(configuration),
    configurationDirectory: daemon.configurationDirectory,
    excludeFile: isListOfLines ? mapServerPathsToHost(process, configuration.setting("dfs.hosts.exclude") ?? "") : "",
    quotaDirectories: "",
    nameDirectories: kind === "namenode" ? mapServerPathsToHost(process, listDirectories(nameDirectories)) : "",
    reservedBytes:
      parseSize(configuration.setting("dfs.namenode.resource.du.reserved")) ?? hdfsSettings.reservedBytes.default,
    dataDirectories:
      kind === "datanode"
        ? mapServerPathsToHost(process, listDirectories([configuration.setting("dfs.datanode.data.dir")]))
        : "",
    tool: daemon.tool,
    account: jsvcUser === "" ? process.account || "hdfs" : "root",
    jsvcUser,
    control: serializeServiceControl(daemon.control),
    logFile: daemon.logFile,
  };

  const reported = await queryPeers(discoveryContext, { member: "", node: access.node, settings });
  const configuredPeers = hosts.filter((host) => !own.includes(host) && !isLoopback(host)).map((host) => [host]);
  return {
    members: [
      {
        clusterKeys: [
          `${nameservice} ${nameNodes
            .map(({ rpc }) => formatAddress(rpc))
            .sort()
            .join(" ")}`,
        ],
        clusterName: nameservice === "" ? "hdfs" : nameservice,
        part: kind,
        member: { node: access.node, settings: { ...settings, name: reported.name ?? settings.name } },
      },
    ],
    peers: [...configuredPeers, ...reported.peers].map((names) => ({ names })),
    problems: [...listUnreadableConfigFiles("hdfs", access.node, daemon), ...reported.problems],
  };
}

function readFailoverSettings(
  { setting }: HadoopConfiguration,
  nameservice: string,
): Pick<HdfsMemberConfig["settings"], "zooKeeperPort" | "zooKeepers" | "electionPath" | "fencingKeys"> {
  const reported = (name: string): string | null => setting(`${name}.${nameservice}`) ?? setting(name);
  // The ZooKeeper server list may end in a chroot path, such as `/hadoop` in `z1:2181,z2:2181/hadoop`. All znode paths
  // are relative to that path.
  const [, quorum = "", root = ""] = /^([^/]*)(.*?)\/?$/.exec(reported("ha.zookeeper.quorum") ?? "") ?? [];
  const servers = splitCommaList(quorum).map((one) => parseAddress(one, hdfsSettings.zooKeeperPort.default));
  return {
    zooKeeperPort: servers[0]?.port ?? hdfsSettings.zooKeeperPort.default,
    zooKeepers: servers.map(formatAddress).join(","),
    electionPath: `${root}${reported("ha.zookeeper.parent-znode") ?? hdfsSettings.electionPath.default}`,
    fencingKeys: setting(sshFenceKeyFilesSetting) ?? "",
  };
}

/**
 * Computes the DataNode timeout: two recheck intervals plus ten heartbeat intervals. The heartbeat interval may have a
 * unit: `3`, `3s`, `500ms`.
 */
function computeDeadAfterMs({ setting }: HadoopConfiguration): number {
  const heartbeat = setting("dfs.heartbeat.interval") ?? "3";
  const unitMs = heartbeat.endsWith("ms") ? 1 : heartbeat.endsWith("m") ? 60_000 : 1_000;
  const recheckMs = Number(setting("dfs.namenode.heartbeat.recheck-interval") ?? 300_000);
  const deadAfterMs = 2 * recheckMs + 10 * Number.parseInt(heartbeat, 10) * unitMs;
  return Number.isFinite(deadAfterMs) ? deadAfterMs : hdfsSettings.deadAfterMs.default;
}

function listDirectories(values: readonly (string | null)[]): string {
  return parseDirectoryList(values.join(",")).join(",");
}

/** Parses a size such as `104857600` or `100m` into bytes. */
function parseSize(text: string | null): number | null {
  const [, amount, unit = ""] = /^(\d+)([kmgt]?)$/i.exec(text ?? "") ?? [];
  return amount === undefined ? null : Number(amount) * 1024 ** ["", "k", "m", "g", "t"].indexOf(unit.toLowerCase());
}

interface ReportedPeers {
  /** The name under which the NameNodes list this DataNode. */
  readonly name?: string;
  readonly peers: readonly (readonly string[])[];
  readonly problems: readonly Message[];
}

/**
 * Asks a NameNode for its list of DataNodes, or asks a DataNode for its own name. If the daemon does not respond,
 * discovery still adds it to the cluster.
 */
async function queryPeers(discoveryContext: DiscoveryContext, memberConfig: HdfsMemberConfig): Promise<ReportedPeers> {
  const kind = getDaemonKind(memberConfig);
  if (kind !== "namenode" && kind !== "datanode") return { peers: [], problems: [] };
  try {
    const response = await discoveryContext.call(buildJmxRequest(buildHdfsHttpLogin(memberConfig)));
    if (kind === "datanode") return { name: parseDataNodeStatus(response).name, peers: [], problems: [] };
    const peers = parseNameNodeStatus(response).dataNodes.map((one) =>
      [one.name, one.address].map((text) => parseAddress(text, 0).host),
    );
    return { peers, problems: [] };
  } catch (error) {
    return { peers: [], problems: [discoveryContext.describeReason(error)] };
  }
}

function detectDaemonKind(argv: readonly string[]): HdfsDaemonKind {
  const found = (Object.keys(hdfsDaemonMainClasses) as HdfsDaemonKind[]).find((kind) =>
    argv.includes(hdfsDaemonMainClasses[kind]),
  );
  return found ?? "datanode";
}

type ListenSettings = Pick<HdfsMemberConfig["settings"], "host" | "port" | "httpPort" | "name" | "nameNodeId">;

/**
 * Returns the host, ports and name of an HDFS daemon from its Hadoop configuration. By default, DataNodes and
 * JournalNodes listen on all interfaces. A NameNode listens only on its configured address.
 */
function readListenSettings(
  kind: HdfsDaemonKind,
  configuration: HadoopConfiguration,
  { nameservice, nameNodes, journalNodes, secondary, isSecured, ports }: HdfsLayout,
  own: readonly string[],
  node: string,
): ListenSettings {
  const { setting } = configuration;
  const at = (name: string, port: number): HadoopAddress => parseAddress(setting(name) ?? `0.0.0.0:${port}`, port);
  const web = isSecured ? "https" : "http";
  const nameNode = nameNodes.find(({ rpc }) => own.includes(rpc.host)) ?? nameNodes[0];
  const nameNodeId = nameNode?.id ?? "";
  const rpc = nameNode?.rpc ?? { host: "127.0.0.1", port: 8020 };
  switch (kind) {
    case "namenode":
      return {
        host: rpc.host,
        port: rpc.port,
        httpPort: nameNode?.web.port ?? 9870,
        name: formatAddress(rpc),
        nameNodeId,
      };
    case "secondarynamenode":
      return {
        host: getConnectHost(secondary.host),
        port: secondary.port,
        httpPort: secondary.port,
        name: `${node}:${secondary.port}`,
        nameNodeId: "",
      };
    case "zkfc": {
      const port = Number(readNameNodeSetting(configuration, "dfs.ha.zkfc.port", nameservice, nameNodeId) ?? 8019);
      return { host: rpc.host, port, httpPort: 0, name: `${rpc.host}:${port}`, nameNodeId };
    }
    case "journalnode": {
      const { host, port } = at("dfs.journalnode.rpc-address", 8485);
      const known = journalNodes.find((one) => own.includes(one.host)) ?? { host: node, port };
      const { port: httpPort } = at(`dfs.journalnode.${web}-address`, isSecured ? 8481 : 8480);
      return { host: getConnectHost(host), port, httpPort, name: formatAddress(known), nameNodeId: "" };
    }
    case "datanode": {
      const { host, port } = at("dfs.datanode.ipc.address", ports.dataNode.ipc);
      const { port: httpPort } = at(`dfs.datanode.${web}.address`, ports.dataNode[web]);
      const data = at("dfs.datanode.address", ports.dataNode.data);
      return {
        host: getConnectHost(host),
        port,
        httpPort,
        name: `${setting("dfs.datanode.hostname") ?? node}:${data.port}`,
        nameNodeId: "",
      };
    }
  }
}
