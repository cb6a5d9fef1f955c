import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { HostDiscoveryResult, EngineDiscovery, DiscoveryContext, HostProcess } from "../../api/discovery";
import { parseFilteredYaml } from "../../shared/config-files/yaml";
import { buildYamlFilter } from "../../shared/config-files/yaml-filter";
import { resolveProcessPathOnHost } from "../../shared/control/host-access";
import {
  findSystemProperty,
  listClassPath,
  mapServerAddressToHost,
  mapServerPathsToHost,
  resolveProcessPath,
} from "../../shared/process/java-process";
import { isLoopback } from "../../shared/network/loopback";
import { runReadAsProcessOwner } from "../../shared/process/read-as-owner";
import { serializeServiceControl } from "../../shared/control/service-control";
import { getInitialTlsSettings, tryPlaintextThenTls } from "../../shared/network/tls";
import { systemLocalQuery, parseSystemLocal, parsePeers, systemPeersQuery } from "../reading/parsers";
import { findJmxUser } from "../reading/jmx-login";
import { findCassandraServiceControl } from "./launch";
import { cassandraSettings, buildCqlRequest, getStoragePort, type CassandraMemberConfig } from "../settings";
import { cassandraPrograms } from "./programs";

const mainClass = "org.apache.cassandra.service.CassandraDaemon";

const requiredYamlKeys = {
  values: [
    "cluster_name",
    "native_transport_port",
    "rpc_address",
    "listen_address",
    "broadcast_address",
    "storage_port",
    "data_file_directories",
    "hints_directory",
    "seeds",
  ],
  sections: ["seed_provider", "parameters"],
};

/**
 * Shell script that finds cassandra.yaml, nodetool and the start script among the given paths. It prints only the settings that discovery
 * needs, because the file also contains keystore passwords.
 */
const readConfigScript = `
tool= script= found=
for file; do
 case $file in
 */nodetool) [ "$tool" ] || { [ -x "$file" ] && tool=$file && echo "nodetool $file"; } ;;
 */bin/cassandra|*/sbin/cassandra) [ "$script" ] || { [ -x "$file" ] && script=$file && echo "script $file"; } ;;
 *) [ "$found" ] || { [ -e "$file" ] && found=$file; } ;;
 esac
done
if [ -z "$found" ] || [ ! -r "$found" ]; then echo closed; exit 0; fi
echo "configuration $found"
${buildYamlFilter("file", requiredYamlKeys)} <"$found"
`.trim();

export interface DiscoveredCassandraConfig {
  readonly file: string | null;
  readonly nodetool: string;
  readonly startScript: string;
  readonly seeds: readonly string[];
  readonly dataDirectory: string;
  setting(name: string): string | null;
}

/**
 * Parses the nodetool path, the path of cassandra.yaml and its settings from the discovery script's output:
 * ```
 * nodetool /usr/bin/nodetool
 * script /usr/sbin/cassandra
 * configuration /etc/cassandra/cassandra.yaml
 * file cluster_name: 'Test Cluster'
 * file data_file_directories:
 * file - /var/lib/cassandra/data
 * file seed_provider: [{key7: withheld, parameters: [{seeds: "10.0.0.31,10.0.0.32"}]}]
 * ```
 */
export function parseDiscoveredConfig(text: string): DiscoveredCassandraConfig {
  const lines = text.split("\n");
  const findLineValue = (word: string): string | null =>
    lines.find((line) => line.startsWith(`${word} `))?.slice(word.length + 1) ?? null;
  const yaml = parseFilteredYaml("file", text);
  return {
    file: yaml.isValid ? findLineValue("configuration") : null,
    nodetool: findLineValue("nodetool") ?? "",
    startScript: findLineValue("script") ?? "",
    seeds: (yaml.text("seed_provider", "parameters", "seeds") ?? "")
      .split(",")
      .map((seed) => seed.trim())
      .filter((seed) => seed !== ""),
    dataDirectory: yaml.text("data_file_directories") ?? "",
    setting: (name) => yaml.text(name),
  };
}

export const cassandraDiscovery: EngineDiscovery = {
  processNames: ["java"],
  programs: cassandraPrograms,
  detect: async (access, context) => {
    const processes = (await context.processes()).filter(({ argv }) => argv.includes(mainClass));
    const seen = await Promise.all(processes.map((process) => discoverProcess(access, context, process)));
    return {
      members: seen.flatMap((one) => one.members),
      peers: seen.flatMap((one) => one.peers),
      problems: seen.flatMap((one) => one.problems),
    };
  },
};

async function discoverProcess(
  access: HostSshClient,
  context: DiscoveryContext,
  process: HostProcess,
): Promise<HostDiscoveryResult> {
  const { root = "" } = process;
  const paths = listCandidatePaths(process).map((path) => resolveProcessPathOnHost(process, path));
  const read = await runReadAsProcessOwner(
    access,
    process,
    ["/bin/sh", "-c", readConfigScript, "sh", ...paths],
    (output) => !/^closed$/m.test(output),
  );
  const configured = parseDiscoveredConfig(read.text.replaceAll(` ${root}/`, " /"));
  const problems: Message[] =
    configured.file === null
      ? [createMessage("cassandra/configuration-closed", { node: access.node }), ...read.problems]
      : [];
  const jmxLogin = await findJmxUser(access, process, context.given.user);
  problems.push(...jmxLogin.problems);
  const settings = { ...buildSettings(context, process, configured), jmxUser: jmxLogin.user };
  const clusterName = configured.setting("cluster_name") ?? "cassandra";
  try {
    return await tryPlaintextThenTls(context, async (tls) => {
      const memberConfig = { settings: { ...settings, tls } };
      const own = parseSystemLocal(
        await context.call(buildCqlRequest(memberConfig, systemLocalQuery)),
        getStoragePort(memberConfig),
      );
      const others = parsePeers(
        await context.call(buildCqlRequest(memberConfig, systemPeersQuery)),
        getStoragePort(memberConfig),
      );
      return {
        members: [
          {
            // Nodes that share one of these keys are grouped into one cluster. The keys include addresses as well as
            // host IDs, because an unresponsive node can be matched only by address.
            clusterKeys: [own, ...others].flatMap(({ hostId, address }) => [hostId, address]),
            clusterName: own.clusterName,
            member: { node: access.node, settings: { ...memberConfig.settings, address: own.address } },
          },
        ],
        peers: others.map(({ clientAddress, address }) => ({ names: listHostNames(clientAddress, address) })),
        problems,
      };
    });
  } catch (error) {
    // The CQL query failed. Report the node as a member anyway, and use its configured seed addresses to identify its
    // cluster.
    const port = configured.setting("storage_port") ?? "7000";
    const seeds = configured.seeds.map((seed) => (/:\d+$/.test(seed) ? seed : `${seed}:${port}`));
    return {
      members: [
        {
          clusterKeys: [settings.address, ...seeds].filter((key) => key !== ""),
          clusterName,
          member: { node: access.node, settings },
        },
      ],
      peers: seeds.filter((seed) => seed !== settings.address).map((seed) => ({ names: listHostNames(seed) })),
      problems: [...problems, context.describeReason(error)],
    };
  }
}

function listHostNames(...addresses: readonly string[]): readonly string[] {
  const hosts = addresses.map((address) => address.replace(/^(.*):\d+$/, "$1").replace(/^\[|\]$/g, ""));
  return [...new Set(hosts)].filter((host) => host !== "" && !isLoopback(host));
}

/**
 * Lists possible paths of the configuration file and tools: first those from the process's command line, then the
 * package defaults.
 */
function listCandidatePaths(process: HostProcess): readonly string[] {
  const named = findSystemProperty(process, "cassandra.config")?.replace(/^file:(?:\/\/)?/, "");
  const classPath = listClassPath(process).map((path) => resolveProcessPath(process, path));
  const home = classPath.map((path) => /^(\/.*)\/lib\//.exec(path)?.[1]).find((path) => path !== undefined);
  return [
    ...(named === undefined ? [] : [named]),
    ...classPath
      .filter((path) => path.startsWith("/") && !/\.jar$|\*$/.test(path))
      .map((path) => `${path}/cassandra.yaml`),
    "/etc/cassandra/cassandra.yaml",
    "/etc/cassandra/conf/cassandra.yaml",
    ...(home === undefined ? [] : [`${home}/bin/nodetool`, `${home}/bin/cassandra`]),
    ...(home === "/usr/share/cassandra" ? ["/usr/sbin/cassandra"] : []),
    "/usr/bin/nodetool",
    "/usr/local/bin/nodetool",
  ];
}

function findJmxPort(process: HostProcess): number {
  const names = ["com.sun.management.jmxremote.port", "cassandra.jmx.remote.port", "cassandra.jmx.local.port"];
  return (
    names.map((name) => Number(findSystemProperty(process, name))).find(Number.isInteger) ??
    cassandraSettings.jmxPort.default
  );
}

function buildSettings(
  context: DiscoveryContext,
  process: HostProcess,
  configured: DiscoveredCassandraConfig,
): Omit<CassandraMemberConfig["settings"], "jmxUser"> {
  const { account } = process;
  const storageDirectory = findSystemProperty(process, "cassandra.storagedir") ?? "";
  const reached = configured.setting("broadcast_address") ?? configured.setting("listen_address") ?? context.address;
  return {
    ...mapServerAddressToHost(
      process,
      resolveConnectAddress(configured.setting("rpc_address"), context.address),
      Number(configured.setting("native_transport_port") ?? cassandraSettings.port.default),
    ),
    ...getInitialTlsSettings(context),
    user: context.given.user,
    address: `${reached}:${configured.setting("storage_port") ?? "7000"}`,
    jmxPort: findJmxPort(process),
    configFile: mapServerPathsToHost(process, configured.file ?? ""),
    dataDirectory: mapServerPathsToHost(
      process,
      configured.dataDirectory || `${storageDirectory || "/var/lib/cassandra"}/data`,
    ),
    storageDirectory: mapServerPathsToHost(process, storageDirectory),
    hintsDirectory: mapServerPathsToHost(
      process,
      configured.setting("hints_directory") ?? `${storageDirectory || "/var/lib/cassandra"}/hints`,
    ),
    logDirectory: mapServerPathsToHost(
      process,
      findSystemProperty(process, "cassandra.logdir") ?? cassandraSettings.logDirectory.default,
    ),
    account: account === "" ? "cassandra" : account,
    control: serializeServiceControl(findCassandraServiceControl(process, configured.startScript)),
    nodetool: configured.nodetool,
  };
}

/**
 * Returns the address to connect to: the host's own address if `rpc_address` is not set, and loopback if the node
 * listens on all interfaces.
 */
function resolveConnectAddress(address: string | null, own: string): string {
  if (address === null) return own;
  if (address === "0.0.0.0" || address === "localhost") return "127.0.0.1";
  return address === "::" ? "::1" : address;
}
