import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext, HostDiscoveryResult, HostProcess } from "../../api/discovery";
import { hasOwnNetwork } from "../../shared/control/container";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { decodeHexAddress } from "../../shared/hadoop/connections";
import { findSystemProperty, mapServerAddressToHost, mapServerPathsToHost } from "../../shared/process/java-process";
import { isLocalOnlyAddress, toLocalConnectAddress } from "../../shared/network/loopback";
import { serializeServiceControl } from "../../shared/control/service-control";
import { getInitialTlsSettings, getTlsOptions } from "../../shared/network/tls";
import { buildLeaderCall, parseLeaderZnode } from "../reading/election";
import { isOwnJobManager, type ClusterIdentity } from "../model/identity";
import { getOption, readHighAvailability } from "../reading/options";
import { parseConfiguration, parseTaskManagers, parseVersion } from "../reading/rest/cluster";
import { flinkMainClasses, type NetworkAddress } from "../settings";
import { readProcessConfiguration, type ProcessConfiguration } from "./configuration";
import { detectFlinkServiceControl } from "./launch";
import { fetchJobStorage, fetchRest, formatStorage } from "./query";

const defaultPorts = { rest: 8081, rpc: 6123 };

export async function discoverStandaloneProcesses(
  access: HostSshClient,
  context: DiscoveryContext,
): Promise<readonly HostDiscoveryResult[]> {
  const mainClasses: readonly string[] = Object.values(flinkMainClasses);
  const processes = (await context.processes()).filter(({ argv }) => argv.some((arg) => mainClasses.includes(arg)));
  // The order of the log files, which Flink numbers, gives several TaskManagers on a host the same names every time.
  const getLogFile = (process: HostProcess): string => findSystemProperty(process, "log.file") ?? "";
  const sorted = processes.toSorted((one, other) =>
    getLogFile(one).localeCompare(getLogFile(other), "en", { numeric: true }),
  );
  const logFiles = generalizeLogFiles(sorted.map(findLogFile));
  return Promise.all(sorted.map((process, at) => discoverProcess(access, context, process, logFiles[at] ?? "")));
}

function findLogFile(process: HostProcess): string {
  return mapServerPathsToHost(process, findSystemProperty(process, "log.file") ?? process.outputFile);
}

/**
 * Replaces the number in each log file's name with `*`, unless only that number tells two processes apart. Flink's
 * scripts count the lines of the PID file, so the number rises whenever a process is started after a crash.
 */
export function generalizeLogFiles(paths: readonly string[]): readonly string[] {
  const patterns = paths.map((path) =>
    path.replace(/(-(?:standalonesession|standalonejob|taskexecutor)-)\d+(-[^/]*)$/, "$1*$2"),
  );
  return patterns.map((pattern, at) =>
    patterns.indexOf(pattern) === patterns.lastIndexOf(pattern) ? pattern : (paths[at] ?? ""),
  );
}

async function discoverProcess(
  access: HostSshClient,
  context: DiscoveryContext,
  process: HostProcess,
  logFile: string,
): Promise<HostDiscoveryResult> {
  const { node } = access;
  const configuration = await readProcessConfiguration(access, process);
  const { options, directory } = configuration;
  if (!configuration.isRead)
    return {
      members: [],
      peers: [],
      problems: [createMessage("flink/configuration-unread", { node, directory }), ...configuration.problems],
    };
  const kind = process.argv.includes(flinkMainClasses.taskManager) ? "taskmanager" : "jobmanager";
  const { highAvailability, zooKeepers, electionPath, clusterId } = readHighAvailability(options);
  const [found, leader] = await Promise.all([
    kind === "jobmanager" ? queryJobManager(context, process, configuration) : describeTaskManager(configuration),
    findLeader(context, zooKeepers, electionPath),
  ]);
  const directories = {
    checkpointDirectory: getOption(options, "checkpointDirectory"),
    highAvailabilityDirectory: getOption(options, "highAvailabilityDirectory"),
  };
  const settings = {
    kind,
    ...(kind === "jobmanager" && {
      mode: process.argv.includes(flinkMainClasses.application) ? "application" : "session",
    }),
    ...found.settings,
    highAvailability,
    zooKeepers,
    electionPath,
    storage: formatStorage(directories, found.jobPaths),
    home: configuration.home,
    configurationDirectory: directory,
    account: process.account === "" ? "flink" : process.account,
    control: serializeServiceControl(detectFlinkServiceControl(process, configuration)),
    logFile,
  };
  const isInOwnNetwork = hasOwnNetwork(process.service);
  // The names of a container network mean nothing outside it, so they lead to no other host.
  const isPeer = (host: string): boolean => host !== "" && !isLocalOnlyAddress(host) && !isInOwnNetwork;
  const named = [getOption(options, "rpcHost") ?? "", ...configuration.listedHosts, ...leader.hosts, ...found.hosts];
  const name = clusterId.replace(/^\//, "");
  return {
    members: [
      {
        clusterKeys: [buildClusterKey(node, configuration, isInOwnNetwork)],
        clusterName: highAvailability === "none" || name === "default" ? "flink" : name,
        part: kind,
        member: { node, settings },
      },
    ],
    peers: [...new Set(named.filter(isPeer))].map((host) => ({ names: [host] })),
    problems: [...found.problems, ...leader.problems],
  };
}

/** Processes belong together if they use the same election or, without one, the same JobManager address. */
function buildClusterKey(node: string, { options }: ProcessConfiguration, isInOwnNetwork: boolean): string {
  const { zooKeepers, electionPath } = readHighAvailability(options);
  const qualify = (host: string): string =>
    isLocalOnlyAddress(host) ? node : isInOwnNetwork && !host.includes(".") ? `${node}/${host}` : host.toLowerCase();
  if (zooKeepers === "")
    return `${qualify(getOption(options, "rpcHost") ?? "localhost")}:${getOption(options, "rpcPort") ?? defaultPorts.rpc}`;
  const hosts = splitCommaList(zooKeepers).map((server) => server.replace(/:\d+$/, ""));
  // If every host uses its local ZooKeeper server, only the path is left to compare.
  return `${hosts
    .filter((host) => !isLocalOnlyAddress(host))
    .sort()
    .join()
    .toLowerCase()}${electionPath}`;
}

interface Found {
  readonly settings: Readonly<Record<string, string | number | boolean>>;
  readonly hosts: readonly string[];
  readonly jobPaths: readonly string[];
  readonly problems: readonly Message[];
}

function describeTaskManager({ options }: ProcessConfiguration): Found {
  const port = getOption(options, "taskManagerPort") ?? "";
  const settings = {
    port: /^\d+$/.test(port) ? Number(port) : 0,
    name: getOption(options, "taskManagerHost") ?? "",
    resourceId: getOption(options, "resourceId") ?? "",
  };
  return { settings, hosts: [], jobPaths: [], problems: [] };
}

/** `rest.bind-port` may be a list of ranges, such as `8080-8090,9000`. The JobManager then takes the first free port. */
function listRestPorts({ options, sockets }: ProcessConfiguration): readonly number[] {
  const ranges = splitCommaList(getOption(options, "restBindPort") ?? "").map((range) => range.split("-").map(Number));
  const listening = sockets.filter(({ remoteAddress }) => remoteAddress === null).map(({ localPort }) => localPort);
  const inRange = listening.filter((port) => ranges.some(([first = 0, last = first]) => port >= first && port <= last));
  return inRange.length > 0
    ? [...new Set(inRange)].sort((one, other) => one - other)
    : [ranges[0]?.[0] || defaultPorts.rest];
}

/** With high availability, a JobManager ignores `jobmanager.rpc.port` and picks a port at each start. */
function readClusterIdentity({ options }: ProcessConfiguration): ClusterIdentity {
  const { highAvailability, electionPath } = readHighAvailability(options);
  const port = getOption(options, "rpcPort") ?? String(defaultPorts.rpc);
  return {
    highAvailability,
    electionPath,
    rpcPort: highAvailability === "none" && /^\d+$/.test(port) ? Number(port) : 0,
  };
}

async function queryJobManager(
  context: DiscoveryContext,
  process: HostProcess,
  configuration: ProcessConfiguration,
): Promise<Found> {
  const { options, sockets } = configuration;
  const tls = { ...getInitialTlsSettings(context), tls: getOption(options, "restTls")?.toLowerCase() === "true" };
  const toLogin = (address: NetworkAddress) =>
    ({ service: "JobManager", target: { kind: "tcp", ...address }, tls: getTlsOptions(tls) }) as const;
  const bindHost = toLocalConnectAddress(getOption(options, "restBindHost") ?? "");
  const candidates = listRestPorts(configuration).map((port) => mapServerAddressToHost(process, bindHost, port));
  const identity = readClusterIdentity(configuration);
  // The sockets are those of the whole host, so a port in the range may be that of another cluster's JobManager.
  const results = await Promise.allSettled(
    candidates.map(async (one) => {
      const hasLeader = parseVersion(await fetchRest(context, toLogin(one), "/config")) !== null;
      if (!hasLeader || candidates.length === 1) return false;
      return isOwnJobManager(
        identity,
        parseConfiguration(await fetchRest(context, toLogin(one), "/jobmanager/config")),
      );
    }),
  );
  const at =
    [
      results.findIndex((one) => one.status === "fulfilled" && one.value),
      results.findIndex(({ status }) => status === "fulfilled"),
    ].find((index) => index >= 0) ?? 0;
  const address = candidates[at] ?? { host: bindHost, port: defaultPorts.rest };
  const found = {
    settings: { ...address, rpcPort: identity.rpcPort, ...tls, name: getOption(options, "rpcHost") ?? "" },
    hosts: [],
    jobPaths: [],
    problems: [],
  };
  const result = results[at];
  if (result?.status === "rejected") return { ...found, problems: [context.describeReason(result.reason)] };
  try {
    const login = toLogin(address);
    const { rpcAddress } = parseConfiguration(await fetchRest(context, login, "/jobmanager/config"));
    const taskManagers = parseTaskManagers(await fetchRest(context, login, "/taskmanagers"));
    // Nothing lists the standbys, but each keeps a connection to the leader's RPC port.
    const connected = sockets.flatMap(({ localPort, remoteAddress }) =>
      localPort === rpcAddress?.port && remoteAddress !== null ? [decodeHexAddress(remoteAddress)] : [],
    );
    const hosts = [...taskManagers.map((one) => one.address.host), ...connected];
    return { ...found, hosts, jobPaths: await fetchJobStorage(context, login) };
  } catch (error) {
    return { ...found, problems: [context.describeReason(error)] };
  }
}

/** With high availability, a TaskManager's configuration need not name any JobManager. */
async function findLeader(
  context: DiscoveryContext,
  zooKeepers: string,
  electionPath: string,
): Promise<Pick<Found, "hosts" | "problems">> {
  let problems: readonly Message[] = [];
  for (const server of splitCommaList(zooKeepers))
    try {
      const leader = parseLeaderZnode(await context.call(buildLeaderCall(server, electionPath)));
      return { hosts: leader === null ? [] : [leader.host], problems: [] };
    } catch (error) {
      problems = [context.describeReason(error)];
    }
  return { hosts: [], problems };
}
