import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import { loadScript } from "../../../remote/ssh/script";
import type { DiscoveryContext, EngineDiscovery, HostDiscoveryResult, HostProcess } from "../../api/discovery";
import { serializeServiceControl } from "../../shared/control/service-control";
import {
  getConnectHost,
  parseAddress,
  parseHadoopConfiguration,
  splitCommaList,
} from "../../shared/hadoop/configuration";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { isLoopback } from "../../shared/network/loopback";
import { getInitialTlsSettings } from "../../shared/network/tls";
import {
  findArgument,
  findSystemProperty,
  listClassPath,
  mapServerAddressToHost,
  mapServerPathsToHost,
  resolveProcessPath,
} from "../../shared/process/java-process";
import { runReadAsProcessOwner } from "../../shared/process/read-as-owner";
import {
  listMetastoreAddresses,
  listSiteFiles,
  readDatabase,
  readMetastoreEndpoint,
  readStopWaitMs,
  readRegistry,
  readServerEndpoint,
  siteFilterScript,
  type Setting,
} from "../reading/configuration";
import { detectControl, findLauncherPath } from "./launch";
import { buildRegistryCall, parseRegistry } from "../reading/parsers";
import { hiveSettings, mainClasses, type DaemonKind, type HiveMemberConfig } from "../settings";
import { hivePrograms } from "./programs";

type Settings = HiveMemberConfig["settings"];

const readScript = `${siteFilterScript}\n${loadScript(new URL("../reading/read-configuration.sh", import.meta.url))}`;

export const hiveDiscovery: EngineDiscovery = {
  processNames: ["java"],
  programs: hivePrograms,
  detect: async (access, context) => {
    const processes = await context.processes();
    const daemons = (["metastore", "hiveserver2"] as const).flatMap((kind) =>
      processes
        .filter(({ argv }) => argv.includes(mainClasses[kind]))
        .map((one) => discoverDaemon(access, context, kind, one)),
    );
    return mergeDiscoveryResults(await Promise.all(daemons));
  },
};

const findLines = (output: string, word: string): readonly string[] =>
  output.match(new RegExp(`(?<=^${word} ).+`, "gm")) ?? [];

async function discoverDaemon(
  access: HostSshClient,
  context: DiscoveryContext,
  kind: DaemonKind,
  process: HostProcess,
): Promise<HostDiscoveryResult> {
  const { node } = access;
  const names = ["core-site.xml", ...listSiteFiles(kind)].join(" ");
  const args = [
    process.root ?? "",
    String(process.pid),
    names,
    findLauncherPath(process),
    ...listConfigurationCandidates(process),
  ];
  const isComplete = (output: string): boolean => /^file /m.test(output) && !/^(?:unread |hidden$)/m.test(output);
  const { text, problems } = await runReadAsProcessOwner(
    access,
    process,
    ["/bin/sh", "-c", readScript, "sh", ...args],
    isComplete,
  );
  if (!/^name /m.test(text) || /^unread /m.test(text) || (/^hidden$/m.test(text) && findSiteFile(text) === ""))
    return { members: [], peers: [], problems: [createMessage("hive/configuration-unread", { node }), ...problems] };

  const setting = createSettingReader(process, text);
  const hasTwin = (await context.processes()).filter(({ argv }) => argv.includes(mainClasses[kind])).length > 1;
  const control = serializeServiceControl(detectControl(process, kind, findLines(text, "launcher")[0], hasTwin));
  const settings = { ...buildSettings(context, kind, process, setting, text), control };
  const metastores = listMetastoreAddresses(setting);
  const registered = await listRegisteredServers(context, settings);
  const hosts = [...metastores, ...registered.addresses].map((address) => parseAddress(address, 0).host);
  const clusterKeys = listClusterKeys(node, settings);
  return {
    members: [{ clusterKeys, clusterName: "hive", part: kind, member: { node, settings } }],
    peers: [...new Set(hosts)].filter((host) => !isLoopback(host)).map((host) => ({ names: [host] })),
    problems: registered.problems,
  };
}

function listConfigurationCandidates(process: HostProcess): readonly string[] {
  const { HIVE_CONF_DIR, METASTORE_CONF_DIR, HADOOP_CONF_DIR } = process.environment ?? {};
  const onClassPath = listClassPath(process).filter((path) => !/\.jar$|\*$/.test(path));
  // The jar that RunJar is given lies in the installation's `lib`.
  const besideJar = process.argv.flatMap(
    (arg) => /^(\/.*)\/lib\/hive-[^/]*\.jar$/.exec(arg)?.[1]?.concat("/conf") ?? [],
  );
  return [
    HIVE_CONF_DIR,
    METASTORE_CONF_DIR,
    ...onClassPath,
    HADOOP_CONF_DIR,
    ...besideJar,
    "/etc/hive/conf",
    "/etc/hadoop/conf",
  ]
    .filter((path): path is string => path !== undefined && path !== "")
    .map((path) => resolveProcessPath(process, path));
}

function findSiteFile(output: string): string {
  return findLines(output, "file").find((path) => !path.endsWith("/core-site.xml")) ?? "";
}

/** `--hiveconf` and system properties override the files, and a few variables override all three. */
function createSettingReader(process: HostProcess, output: string): Setting {
  const { argv, environment = {} } = process;
  const site = parseHadoopConfiguration(output);
  const assignments = argv.filter((_arg, at) => /^--?hiveconf$/.test(argv[at - 1] ?? ""));
  const overrides: Readonly<Record<string, string | undefined>> = {
    "metastore.thrift.port": findArgument(process, "-p") ?? environment["METASTORE_PORT"],
    "hive.server2.thrift.port": environment["HIVE_SERVER2_THRIFT_PORT"],
    "hive.server2.thrift.bind.host": environment["HIVE_SERVER2_THRIFT_BIND_HOST"],
  };
  return (name) =>
    overrides[name] ??
    assignments.findLast((one) => one.startsWith(`${name}=`))?.slice(name.length + 1) ??
    findSystemProperty(process, name) ??
    site.setting(name);
}

function buildSettings(
  context: DiscoveryContext,
  kind: DaemonKind,
  process: HostProcess,
  setting: Setting,
  output: string,
): Omit<Settings, "control"> {
  const { bindHost, httpPort, ...endpoint } = (kind === "metastore" ? readMetastoreEndpoint : readServerEndpoint)(
    setting,
  );
  const metastores = kind === "metastore" ? [] : listMetastoreAddresses(setting);
  const names = [...findLines(output, "name"), ...context.addresses, bindHost].filter((name) => name !== "");
  const account = process.account || "hive";
  return {
    ...getInitialTlsSettings(context),
    ...endpoint,
    ...mapServerAddressToHost(process, getConnectHost(bindHost), endpoint.port),
    ...readRegistry(kind === "metastore" ? () => null : setting),
    kind,
    user: account,
    httpPort: httpPort && mapServerAddressToHost(process, "127.0.0.1", httpPort).port,
    hostNames: [...new Set(names.map((name) => name.toLowerCase()))].join(","),
    metastores: metastores.join(","),
    database: metastores.length === 0 ? readDatabase(setting) : "",
    fileSystem: setting("fs.defaultFS") ?? "",
    kerberos: endpoint.transport === "Kerberos",
    stopWaitMs: kind === "metastore" ? 0 : (readStopWaitMs(setting) ?? hiveSettings.stopWaitMs.default),
    keytab: "",
    configFile: findSiteFile(output),
    account,
    logFile: mapServerPathsToHost(process, findLogFile(process, setting, output)),
    dismissedFindings: "",
  };
}

/** The log's path is usually set in a log4j file, so the open files are the better source. */
function findLogFile(process: HostProcess, setting: Setting, output: string): string {
  const [open] = findLines(output, "log").filter(
    (path) => /(?:hive|metastore)[^/]*$/i.test(path) && !/gc|audit|perf/i.test(path.replace(/.*\//, "")),
  );
  const [directory, name] = [setting("hive.log.dir"), setting("hive.log.file") ?? "hive.log"];
  return open ?? (directory === null ? process.outputFile : `${directory}/${name}`);
}

/** Daemons belong together if they use one database, or one names the other as its metastore. */
function listClusterKeys(node: string, { kind, database, metastores, hostNames, port }: Settings): readonly string[] {
  const qualify = (address: string): string =>
    isLoopback(parseAddress(address, 0).host) ? `${node} ${address.replace(/.*:/, "")}` : address.toLowerCase();
  const own = kind === "metastore" ? ["localhost", ...splitCommaList(hostNames)].map((name) => `${name}:${port}`) : [];
  const isLocalDatabase = !database.includes("//") || /\/\/(?:localhost|127\.)/.test(database);
  return [
    ...(database === "" ? [] : [isLocalDatabase ? `${node} ${database}` : database]),
    ...[...own, ...splitCommaList(metastores)].map(qualify),
  ];
}

/** The first ZooKeeper server that answers is enough. */
async function listRegisteredServers(
  context: DiscoveryContext,
  { zooKeepers, namespace }: Settings,
): Promise<{ readonly addresses: readonly string[]; readonly problems: readonly Message[] }> {
  const problems: Message[] = [];
  for (const server of splitCommaList(zooKeepers)) {
    try {
      return { addresses: parseRegistry(await context.call(buildRegistryCall(server, namespace))), problems: [] };
    } catch (error) {
      problems.push(context.describeReason(error));
    }
  }
  return { addresses: [], problems: problems.slice(0, 1) };
}
