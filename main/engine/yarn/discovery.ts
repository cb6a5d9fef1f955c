import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { NodeAccess } from "../../ssh/access";
import type { Discovered, Discovery, DiscoveryAsk } from "../engine";
import { foundTogether } from "../shared/found-together";
import { beansCall } from "../shared/hadoop/beans";
import {
  addressIn,
  addressText,
  dialled,
  isEverywhere,
  listOf,
  type HadoopAddress,
  type HadoopConfiguration,
  isWord,
} from "../shared/hadoop/configuration";
import { hadoopDaemons, ownNames, type HadoopDaemon, listUnreadFiles, mapPorts } from "../shared/hadoop/daemons";
import { mapToHost } from "../shared/java-process";
import { isLoopback } from "../shared/loopback";
import { controlText } from "../shared/service-control";
import { givenTls } from "../shared/tls";
import { parseHostName } from "./node-manager";
import { parseResourceManager } from "./resource-manager";
import { mainClasses, webLogin, yarnSettings, type DaemonKind, type YarnSite } from "./settings";

/** A ResourceManager listed in the configuration. Its ID is empty if the cluster has only one ResourceManager. */
interface ConfiguredResourceManager {
  readonly id: string;
  readonly web: HadoopAddress;
  readonly admin: HadoopAddress;
  readonly tracker: HadoopAddress;
}

interface Layout {
  readonly clusterId: string;
  readonly resourceManagers: readonly ConfiguredResourceManager[];
  readonly isSecured: boolean;
}

/**
 * Reads the cluster topology from settings such as:
 * ```
 * yarn.resourcemanager.cluster-id = lab, yarn.resourcemanager.ha.rm-ids = rm1,rm2, yarn.resourcemanager.hostname.rm1 = y1
 * ```
 */
export function layoutOf({ setting }: HadoopConfiguration): Layout {
  const isSecured = isWord(setting("yarn.http.policy"), "HTTPS_ONLY");
  const isShared = isWord(setting("yarn.resourcemanager.ha.enabled"), "true");
  const ids = isShared ? listOf(setting("yarn.resourcemanager.ha.rm-ids") ?? "") : [""];
  const resourceManagers = ids.map((id): ConfiguredResourceManager => {
    const told = (name: string): string | null =>
      setting(`yarn.resourcemanager.${name}${id === "" ? "" : `.${id}`}`) ?? setting(`yarn.resourcemanager.${name}`);
    const host = told("hostname") ?? "0.0.0.0";
    const at = (name: string, port: number): HadoopAddress => addressIn(told(name) ?? `${host}:${port}`, port);
    return {
      id,
      web: isSecured ? at("webapp.https.address", 8090) : at("webapp.address", 8088),
      admin: at("admin.address", 8033),
      tracker: at("resource-tracker.address", 8031),
    };
  });
  return { clusterId: setting("yarn.resourcemanager.cluster-id") ?? "", resourceManagers, isSecured };
}

export const yarnDiscovery: Discovery = {
  processNames: ["java", "jsvc"],
  look: async (access, ask) => {
    const daemons = await hadoopDaemons("yarn", access, ask, Object.values(mainClasses));
    return foundTogether(await Promise.all(daemons.map((daemon) => lookAt(access, ask, daemon))));
  },
};

async function lookAt(access: NodeAccess, ask: DiscoveryAsk, daemon: HadoopDaemon): Promise<Discovered> {
  const { configuration, process } = daemon;
  const { setting } = configuration;
  const kind: DaemonKind = process.argv.includes(mainClasses.resourcemanager) ? "resourcemanager" : "nodemanager";
  const layout = layoutOf(configuration);
  if (daemon.configurationDirectory === "")
    return {
      members: [],
      peers: [],
      problems: [sentence("yarn/configuration-closed", { node: access.node }), ...daemon.problems],
    };
  const hosts = layout.resourceManagers.map(({ web }) => web.host).filter((host) => !isEverywhere(host));
  const own = await ownNames(access, hosts);
  const resourceManagers = layout.resourceManagers.map(({ web }) => addressText(named(web, access.node)));
  const keepsContainers = ["enabled", "supervised"].every((name) =>
    isWord(setting(`yarn.nodemanager.recovery.${name}`), "true"),
  );
  const zooKeepers = setting("hadoop.zk.address") ?? "";
  const settings = {
    kind,
    ...givenTls(ask),
    tls: layout.isSecured,
    ...mapPorts(process, listensAt(kind, configuration, layout, own, access.node)),
    clusterId: layout.clusterId,
    resourceManagers: resourceManagers.join(","),
    trackerPort: layout.resourceManagers[0]?.tracker.port ?? yarnSettings.trackerPort.default,
    zooKeeperPort: addressIn(listOf(zooKeepers)[0] ?? "", yarnSettings.zooKeeperPort.default).port,
    keepsContainers,
    kerberos: isWord(setting("hadoop.security.authentication"), "kerberos"),
    configurationDirectory: daemon.configurationDirectory,
    excludeFile: mapToHost(process, setting("yarn.resourcemanager.nodes.exclude-path") ?? ""),
    tool: daemon.tool,
    account: process.account === "" ? "yarn" : process.account,
    control: controlText(daemon.control),
    logFile: daemon.logFile,
  };
  const told = await toldBy(ask, { member: "", node: access.node, settings });
  const peers = hosts.filter((host) => !own.includes(host) && !isLoopback(host)).map((host) => [host]);
  return {
    members: [
      {
        clusterKeys: [[layout.clusterId, ...resourceManagers.toSorted()].join(" ")],
        clusterName: layout.clusterId === "" ? "yarn" : layout.clusterId,
        part: kind,
        member: { node: access.node, settings: { ...settings, name: told.name ?? settings.name } },
      },
    ],
    peers: [...peers, ...told.peers].map((names) => ({ names })),
    problems: [...listUnreadFiles("yarn", access.node, daemon), ...told.problems],
  };
}

interface Told {
  /** The name under which the ResourceManagers list this NodeManager. */
  readonly name?: string;
  readonly peers: readonly (readonly string[])[];
  readonly problems: readonly Sentence[];
}

/**
 * Queries a ResourceManager for its NodeManagers, or a NodeManager for its own name. A daemon that does not respond is
 * still added to the cluster.
 */
async function toldBy(ask: DiscoveryAsk, site: YarnSite): Promise<Told> {
  const login = webLogin(site);
  try {
    if (site.settings.kind === "nodemanager") {
      const host = parseHostName(await ask.call({ kind: "http", login, method: "GET", path: "/ws/v1/node/info" }));
      return {
        name: addressText({ host, port: addressIn(site.settings.name, site.settings.httpPort).port }),
        peers: [],
        problems: [],
      };
    }
    const { nodeManagers } = parseResourceManager(await ask.call(beansCall(login)));
    return { peers: nodeManagers.map(({ name }) => [addressIn(name, 0).host]), problems: [] };
  } catch (error) {
    return { peers: [], problems: [ask.reasonOf(error)] };
  }
}

type Listening = Pick<YarnSite["settings"], "host" | "port" | "httpPort" | "name">;

/** By default, a NodeManager listens on all interfaces. A ResourceManager listens on its configured address. */
function listensAt(
  kind: DaemonKind,
  { setting }: HadoopConfiguration,
  { resourceManagers, isSecured }: Layout,
  own: readonly string[],
  node: string,
): Listening {
  if (kind === "resourcemanager") {
    const id = setting("yarn.resourcemanager.ha.id");
    const [first] = resourceManagers;
    const found = resourceManagers.find((one) => (id === null ? own.includes(one.web.host) : one.id === id)) ?? first;
    const web = found?.web ?? { host: "0.0.0.0", port: 8088 };
    const port = found?.admin.port ?? 8033;
    return { host: dialled(web.host), port, httpPort: web.port, name: addressText(named(web, node)) };
  }
  const hostname = setting("yarn.nodemanager.hostname") ?? "0.0.0.0";
  const [name, standard] = isSecured ? ["webapp.https.address", 8044] : ["webapp.address", 8042];
  const web = addressIn(setting(`yarn.nodemanager.${name}`) ?? `${hostname}:${standard}`, standard);
  const { port } = addressIn(setting("yarn.nodemanager.address") ?? `${hostname}:0`, 0);
  return { host: dialled(web.host), port, httpPort: web.port, name: addressText(named(web, node)) };
}

/** A daemon that listens on all interfaces is identified by its host's name. */
function named({ host, port }: HadoopAddress, node: string): HadoopAddress {
  return { host: isEverywhere(host) ? node : host, port };
}
