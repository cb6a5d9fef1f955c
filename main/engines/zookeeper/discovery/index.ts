import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { EngineDiscovery, DiscoveryContext, HostProcess, HostDiscoveryResult } from "../../api/discovery";
import { buildPropertyAllowlistCommand, parseFilteredProperties } from "../../shared/config-files/properties";
import { toHostReachableAddress } from "../../shared/control/container";
import { resolveProcessPathOnHost, runElevated } from "../../shared/control/host-access";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { toLocalConnectAddress, isLoopback } from "../../shared/network/loopback";
import { serializeServiceControl } from "../../shared/control/service-control";
import { getInitialTlsSettings } from "../../shared/network/tls";
import { findSystemProperty } from "../../shared/process/java-process";
import { readHbaseServer } from "./hbase";
import { formatSettingLines, hbaseMainClass } from "../reading/hbase-site";
import { parseConfCommandOutput, parseSrvrCommandOutput } from "../reading/probes";
import { type EnsembleMembership, parseServerLines, type EnsembleServerEntry } from "../reading/server-lines";
import { unknownServerId, buildFourLetterCommand, zookeeperSettings, type ZookeeperMemberConfig } from "../settings";
import { detectZookeeperServiceControl } from "./start-script";
import { zookeeperPrograms } from "./programs";

const defaultMaxBufferBytes = 0xfffff;

/** Matches the main class of an ensemble member or of a standalone server. */
const mainClassPattern = /^org\.apache\.zookeeper\.server\.(?:quorum\.QuorumPeerMain|ZooKeeperServerMain)$/;

/**
 * Shell patterns for the zoo.cfg settings that discovery reads. All others are filtered out on the host, because the
 * file may contain key store passwords and the super user's digest.
 */
const settingPatterns = [
  "server.*",
  "group.*",
  "weight.*",
  "dataDir",
  "dataLogDir",
  "dynamicConfigFile",
  "clientPort*",
  "secureClientPort*",
  "admin.enableServer",
  "admin.serverAddress",
  "admin.serverPort",
];

/**
 * Prints the selected settings from the configuration file and the dynamic configuration file, followed by the server's
 * ID.
 */
const readConfigScript = `
root=$1 cwd=$2
locate() { case $1 in /*) echo "$root$1";; *) echo "$cwd/$1";; esac; }
file=$(locate "$3")
filter() { ${buildPropertyAllowlistCommand("line", settingPatterns)} <"$1"; }
path() {
  filter "$file" | sed -e :a -e '/\\\\$/{N;s/\\\\\\nline //;ba' -e '}' | sed -n "s/^line $1[=: \t][=: \t]*//p" | tail -n 1 | sed 's/[[:space:]]*$//; s/\\\\//g'
}
filter "$file" || echo closed
next=$(path dynamicConfigFile)
[ -z "$next" ] || filter "$(locate "$next")" || echo closed
data=$(locate "$(path dataDir)"); id=; read -r id <"$data/myid"; [ -z "$id" ] || echo "myid $id"
[ "$id" ] || { [ -x "$data" ] && [ ! -e "$data/myid" ]; } || echo "data-closed"
exit 0
`.trim();

export interface ZookeeperConfig {
  readonly isComplete: boolean;
  readonly serverId: number;
  readonly servers: readonly EnsembleServerEntry[];
  /** The client port given after the semicolon in this server's own `server.N` line. */
  readonly ownClientPort: number | null;
  setting(name: string): string | null;
}

/**
 * Parses the output of the configuration script, for example:
 * ```
 * line tickTime=1000
 * line dataDir=/var/lib/zookeeper
 * line server.1=10.77.0.51:2888:3888;2181
 * myid 1
 * ```
 */
function parseZookeeperConfig(text: string): ZookeeperConfig {
  const settings = parseFilteredProperties("line", text);
  const lines = [...settings].map(([name, value]) => `${name}=${value}`);
  const serverId = Number(/^myid (\d+)$/m.exec(text)?.[1] ?? (/^data-closed$/m.test(text) ? unknownServerId : 0));
  const own = lines.find((line) => line.startsWith(`server.${serverId}=`));
  const clientPort = /;(?:.*:)?(\d+)$/.exec(own ?? "")?.[1];
  return {
    isComplete: !text.split("\n").includes("closed"),
    serverId,
    servers: parseServerLines(lines.join("\n")),
    ownClientPort: clientPort === undefined ? null : Number(clientPort),
    setting: (name) => settings.get(name) ?? null,
  };
}

export const zookeeperDiscovery: EngineDiscovery = {
  processNames: ["java"],
  programs: zookeeperPrograms,
  detect: async (access, discoveryContext) => {
    const discoveries = (await discoveryContext.processes()).flatMap((process) => {
      if (process.argv.includes(hbaseMainClass)) return [discoverHbaseServer(access, discoveryContext, process)];
      const isServer = process.argv.some((arg) => mainClassPattern.test(arg));
      return isServer ? [discoverServer(access, discoveryContext, process)] : [];
    });
    return mergeDiscoveryResults(await Promise.all(discoveries));
  },
};

async function discoverServer(
  access: HostSshClient,
  discoveryContext: DiscoveryContext,
  process: HostProcess,
): Promise<HostDiscoveryResult> {
  const args = process.argv.slice(process.argv.findIndex((arg) => mainClassPattern.test(arg)) + 1);
  const [first = ""] = args;
  // The path of the configuration file; empty if the first argument is a port, because ZooKeeper can also be started
  // with just a port and a data directory.
  const file = /^\d+$/.test(first) ? "" : toAbsolutePath(first, process);
  const { text, problem } = file === "" ? { text: "", problem: null } : await readConfiguration(access, process, first);
  const configured = parseZookeeperConfig(text);
  const problems: Message[] = configured.isComplete
    ? []
    : [createMessage("zookeeper/configuration-closed", { node: access.node }), ...(problem === null ? [] : [problem])];
  const found = buildServerSettings(discoveryContext, process, configured, file, args);
  const control = await detectZookeeperServiceControl(access, process, { ...found, configArgument: first });
  const settings = { ...found, control: serializeServiceControl(control) };
  return findEnsemble(access, discoveryContext, settings, configured, problems);
}

async function discoverHbaseServer(
  access: HostSshClient,
  discoveryContext: DiscoveryContext,
  process: HostProcess,
): Promise<HostDiscoveryResult> {
  const { server, problems } = await readHbaseServer(access, process);
  if (server === null) {
    const closed = createMessage("zookeeper/configuration-closed", { node: access.node });
    return { members: [], peers: [], problems: [closed, ...problems] };
  }
  const { configurationDirectory, control, logFile } = server.installation;
  const configured: ZookeeperConfig = {
    isComplete: true,
    serverId: server.serverId,
    servers: parseServerLines(formatSettingLines(server.settings)),
    ownClientPort: null,
    setting: (name) => server.settings.get(name) ?? null,
  };
  const found = buildServerSettings(
    discoveryContext,
    process,
    configured,
    `${configurationDirectory}/hbase-site.xml`,
    [],
  );
  const settings = { ...found, isRunByHbase: true, control: serializeServiceControl(control), logFile };
  return findEnsemble(access, discoveryContext, settings, configured, problems);
}

/** Asks the server for what its files did not tell, and lists its peers. */
async function findEnsemble(
  access: HostSshClient,
  discoveryContext: DiscoveryContext,
  settings: ZookeeperMemberConfig["settings"],
  configured: ZookeeperConfig,
  fileProblems: readonly Message[],
): Promise<HostDiscoveryResult> {
  const problems = [...fileProblems];
  const memberConfig: ZookeeperMemberConfig = { member: "", node: access.node, settings };
  try {
    parseSrvrCommandOutput(await discoveryContext.call(buildFourLetterCommand(memberConfig, "srvr")));
  } catch (error) {
    // The `srvr` request failed, for example because the server has no quorum. Record the error for the user, but still
    // add the server to the discovered cluster.
    problems.push(discoveryContext.describeReason(error));
  }
  const isIdUnknown = configured.serverId === unknownServerId;
  const running =
    configured.servers.length === 0 || isIdUnknown ? await queryServerList(discoveryContext, memberConfig) : null;
  const servers = configured.servers.length > 0 ? configured.servers : (running?.servers ?? []);
  // A standalone server has no ID, so it does not matter whether its data directory is readable.
  const isStandalone = configured.isComplete && servers.length === 0;
  const serverId = isIdUnknown ? (running?.ownId ?? (isStandalone ? 0 : unknownServerId)) : configured.serverId;
  if (serverId === unknownServerId) problems.push(createMessage("zookeeper/id-unread", { node: access.node }));
  const own = servers.find(({ id }) => id === serverId);
  // Builds one key per `server.N` line. Discovery groups servers that share any key into one cluster, even if their
  // server lists have diverged. Lines with 0.0.0.0, common in containers, are skipped because they do not identify an
  // ensemble.
  const keys = servers
    .filter(({ host }) => host !== "0.0.0.0")
    .map(({ id, host, quorumPort, electionPort }) => `${id}=${host}:${quorumPort}:${electionPort}`);
  const clusterKeys = keys.length > 0 ? keys : [`${access.node}:${settings.port}`];
  const member = { node: access.node, settings: { ...settings, serverId, quorumAddress: own?.host ?? "" } };
  return {
    members: [{ clusterKeys, clusterName: "zookeeper", member }],
    peers: servers
      .filter(({ id, host }) => id !== serverId && !isLoopback(host))
      .map(({ host }) => ({ names: [host] })),
    problems,
  };
}

/** Reads the configuration as the SSH user, and falls back to sudo if access is denied. */
async function readConfiguration(
  access: HostSshClient,
  process: HostProcess,
  file: string,
): Promise<{ readonly text: string; readonly problem: Message | null }> {
  const argv = [
    "/bin/sh",
    "-c",
    readConfigScript,
    "sh",
    process.root ?? "",
    resolveProcessPathOnHost(process, "."),
    file,
  ] as const;
  const limits = { deadlineMs: 15_000, maxBytes: 1 << 18 };
  const { stdout } = await access.run({ argv }, limits);
  if (!/^(data-)?closed$/m.test(stdout)) return { text: stdout, problem: null };
  const { output, problem } = await runElevated(access, argv, limits);
  return { text: output.stdout, problem };
}

async function queryServerList(
  discoveryContext: DiscoveryContext,
  memberConfig: ZookeeperMemberConfig,
): Promise<EnsembleMembership | null> {
  try {
    return parseConfCommandOutput(await discoveryContext.call(buildFourLetterCommand(memberConfig, "conf")));
  } catch (error) {
    // If the `conf` command fails, return null without reporting an error. Discovery has already sent
    // the `srvr` command, which reports a server that does not respond.
    void error;
    return null;
  }
}

function buildServerSettings(
  discoveryContext: DiscoveryContext,
  process: HostProcess,
  configured: ZookeeperConfig,
  configFile: string,
  args: readonly string[],
): ZookeeperMemberConfig["settings"] {
  const property = (name: string): string | null =>
    process.argv.find((arg) => arg.startsWith(`-Dzookeeper.${name}=`))?.split("=")[1] ?? null;
  const setting = (name: string): string | null => property(name) ?? configured.setting(name);
  const dataDirectory = configured.setting("dataDir") ?? args[1] ?? "";
  const plainPort =
    configured.ownClientPort ?? configured.setting("clientPort") ?? (configFile === "" ? args[0] : null);
  // The TLS port is used only if there is no plaintext client port.
  const secure = plainPort == null ? configured.setting("secureClientPort") : null;
  const port = Number(secure ?? plainPort);
  const isAdminOff = setting("admin.enableServer") === "false";
  const client = toHostReachableAddress(
    process.service,
    toLocalConnectAddress(configured.setting(secure === null ? "clientPortAddress" : "secureClientPortAddress") ?? ""),
    Number.isInteger(port) && port > 0 ? port : zookeeperSettings.port.default,
  );
  const admin = toHostReachableAddress(
    process.service,
    toLocalConnectAddress(setting("admin.serverAddress") ?? ""),
    Number(setting("admin.serverPort") ?? zookeeperSettings.adminPort.default),
  );
  return {
    ...client,
    ...getInitialTlsSettings(discoveryContext),
    tls: secure !== null,
    adminHost: admin.host,
    adminPort: isAdminOff ? 0 : admin.port,
    serverId: configured.serverId,
    quorumAddress: "",
    isRunByHbase: false,
    configFile,
    configArgument: configFile === "" || args[0] === configFile ? "" : (args[0] ?? ""),
    maxBufferBytes: Number(findSystemProperty(process, "jute.maxbuffer")) || defaultMaxBufferBytes,
    dataDirectory: toAbsolutePath(dataDirectory, process),
    dataLogDirectory: toAbsolutePath(configured.setting("dataLogDir") ?? dataDirectory, process),
    account: process.account === "" ? "zookeeper" : process.account,
    control: serializeServiceControl(process.service),
    logFile:
      process.outputFile === "" && property("log.dir") !== null
        ? `${property("log.dir") ?? ""}/zookeeper.log`
        : process.outputFile,
  };
}

function toAbsolutePath(path: string, { workingDirectory }: HostProcess): string {
  if (path === "" || path.startsWith("/")) return path;
  return `${workingDirectory === "/" ? "" : workingDirectory}/${path}`;
}
