import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { NodeAccess } from "../../ssh/access";
import type { Discovery, DiscoveryAsk, HostProcess, Discovered } from "../engine";
import { buildPropertiesFilter, parseFilteredProperties } from "../shared/config-files/properties";
import { dialAddress } from "../shared/control/container";
import { processPath, runElevated } from "../shared/control/host-access";
import { foundTogether } from "../shared/found-together";
import { dialled, isLoopback } from "../shared/loopback";
import { controlText } from "../shared/service-control";
import { givenTls } from "../shared/tls";
import { parseConf, parseSrvr } from "./probes";
import { serversIn, type ListedServer } from "./server-lines";
import { wordCall, zookeeperSettings, type ZookeeperSite } from "./settings";
import { findServerControl } from "./start-script";

/** Matches the main class of an ensemble member or of a standalone server. */
const mainClass = /^org\.apache\.zookeeper\.server\.(?:quorum\.QuorumPeerMain|ZooKeeperServerMain)$/;

/** Only these settings leave the host, because the file may contain key store passwords and the super user's digest. */
const wantedSettings = [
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
const configureScript = `
root=$1 cwd=$2
locate() { case $1 in /*) echo "$root$1";; *) echo "$cwd/$1";; esac; }
file=$(locate "$3")
filter() { ${buildPropertiesFilter("line", wantedSettings)} <"$1"; }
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

export interface Configured {
  readonly isWhole: boolean;
  readonly serverId: number;
  readonly servers: readonly ListedServer[];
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
export function parseConfigured(text: string): Configured {
  const settings = parseFilteredProperties("line", text);
  const lines = [...settings].map(([name, value]) => `${name}=${value}`);
  const serverId = Number(/^myid (\d+)$/m.exec(text)?.[1] ?? 0);
  const own = lines.find((line) => line.startsWith(`server.${serverId}=`));
  const clientPort = /;(?:.*:)?(\d+)$/.exec(own ?? "")?.[1];
  return {
    isWhole: !text.split("\n").includes("closed"),
    serverId,
    servers: serversIn(lines.join("\n")),
    ownClientPort: clientPort === undefined ? null : Number(clientPort),
    setting: (name) => settings.get(name) ?? null,
  };
}

export const zookeeperDiscovery: Discovery = {
  processNames: ["java"],
  look: async (access, ask) => {
    const processes = (await ask.processes()).filter(({ argv }) => argv.some((word) => mainClass.test(word)));
    const sighted = await Promise.all(processes.map((process) => lookAt(access, ask, process)));
    return foundTogether(sighted);
  },
};

async function lookAt(access: NodeAccess, ask: DiscoveryAsk, process: HostProcess): Promise<Discovered> {
  const given = process.argv.slice(process.argv.findIndex((word) => mainClass.test(word)) + 1);
  const [first = ""] = given;
  // A server may be started with a port and a data directory instead of a configuration file.
  const file = /^\d+$/.test(first) ? "" : absolute(first, process);
  const { text, problem } = file === "" ? { text: "", problem: null } : await readConfiguration(access, process, first);
  const configured = parseConfigured(text);
  const problems: Sentence[] = configured.isWhole
    ? []
    : [sentence("zookeeper/configuration-closed", { node: access.node }), ...(problem === null ? [] : [problem])];
  const found = settingsOf(ask, process, configured, file, given);
  const control = await findServerControl(access, process, { ...found, configArgument: first });
  const settings = { ...found, control: controlText(control) };
  const site: ZookeeperSite = { member: "", node: access.node, settings };
  try {
    parseSrvr(await ask.call(wordCall(site, "srvr")));
  } catch (error) {
    // A server that is not serving is still added to the cluster, and the error is shown with it.
    problems.push(ask.reasonOf(error));
  }
  const servers = configured.servers.length > 0 ? configured.servers : await runningList(ask, site);
  const own = servers.find(({ id }) => id === settings.serverId);
  // Each server line is a cluster key. Lists that have diverged still share a line, so their servers are grouped into
  // one cluster and the mismatch can be reported. Lines with 0.0.0.0, common in containers, are skipped because they
  // identify no ensemble.
  const keys = servers
    .filter(({ host }) => host !== "0.0.0.0")
    .map(({ id, host, quorumPort, electionPort }) => `${id}=${host}:${quorumPort}:${electionPort}`);
  const clusterKeys = keys.length > 0 ? keys : [`${access.node}:${settings.port}`];
  const member = { node: access.node, settings: { ...settings, quorumAddress: own?.host ?? "" } };
  return {
    members: [{ clusterKeys, clusterName: "zookeeper", member }],
    peers: servers
      .filter(({ id, host }) => id !== settings.serverId && !isLoopback(host))
      .map(({ host }) => ({ names: [host] })),
    problems,
  };
}

/** Reads the configuration as the SSH user, and falls back to sudo if access is denied. */
async function readConfiguration(
  access: NodeAccess,
  process: HostProcess,
  file: string,
): Promise<{ readonly text: string; readonly problem: Sentence | null }> {
  const argv = ["/bin/sh", "-c", configureScript, "sh", process.root ?? "", processPath(process, "."), file] as const;
  const limits = { deadlineMs: 15_000, maxBytes: 1 << 18 };
  const { stdout } = await access.run({ argv }, limits);
  if (!/^(data-)?closed$/m.test(stdout)) return { text: stdout, problem: null };
  const { output, problem } = await runElevated(access, argv, limits);
  return { text: output.stdout, problem };
}

async function runningList(ask: DiscoveryAsk, site: ZookeeperSite): Promise<readonly ListedServer[]> {
  try {
    return parseConf(await ask.call(wordCall(site, "conf"))).servers;
  } catch (error) {
    // The error can be ignored, because the earlier `srvr` request already reported why the server does not respond.
    void error;
    return [];
  }
}

function settingsOf(
  ask: DiscoveryAsk,
  process: HostProcess,
  configured: Configured,
  configFile: string,
  given: readonly string[],
): ZookeeperSite["settings"] {
  const property = (name: string): string | null =>
    process.argv.find((word) => word.startsWith(`-Dzookeeper.${name}=`))?.split("=")[1] ?? null;
  const setting = (name: string): string | null => property(name) ?? configured.setting(name);
  const dataDirectory = configured.setting("dataDir") ?? given[1] ?? "";
  const clear = configured.ownClientPort ?? configured.setting("clientPort") ?? (configFile === "" ? given[0] : null);
  // The TLS port is used only if there is no plaintext client port.
  const secure = clear == null ? configured.setting("secureClientPort") : null;
  const port = Number(secure ?? clear);
  const isAdminOff = setting("admin.enableServer") === "false";
  const client = dialAddress(
    process.service,
    dialled(configured.setting(secure === null ? "clientPortAddress" : "secureClientPortAddress") ?? ""),
    Number.isInteger(port) && port > 0 ? port : zookeeperSettings.port.default,
  );
  const admin = dialAddress(
    process.service,
    dialled(setting("admin.serverAddress") ?? ""),
    Number(setting("admin.serverPort") ?? zookeeperSettings.adminPort.default),
  );
  return {
    ...client,
    ...givenTls(ask),
    tls: secure !== null,
    adminHost: admin.host,
    adminPort: isAdminOff ? 0 : admin.port,
    serverId: configured.serverId,
    quorumAddress: "",
    configFile,
    configArgument: configFile === "" || given[0] === configFile ? "" : (given[0] ?? ""),
    dataDirectory: absolute(dataDirectory, process),
    dataLogDirectory: absolute(configured.setting("dataLogDir") ?? dataDirectory, process),
    account: process.account === "" ? "zookeeper" : process.account,
    control: controlText(process.service),
    logFile:
      process.outputFile === "" && property("log.dir") !== null
        ? `${property("log.dir") ?? ""}/zookeeper.log`
        : process.outputFile,
  };
}

function absolute(path: string, { workingDirectory }: HostProcess): string {
  if (path === "" || path.startsWith("/")) return path;
  return `${workingDirectory === "/" ? "" : workingDirectory}/${path}`;
}
