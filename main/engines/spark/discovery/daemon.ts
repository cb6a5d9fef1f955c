import { type Message, createMessage } from "../../../../contract/i18n/message";
import type { HttpLogin } from "../../../remote/probe/probe";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext, HostDiscoveryResult, HostProcess } from "../../api/discovery";
import { selectLabelledLines } from "../../shared/config-files/properties";
import { hasOwnNetwork } from "../../shared/control/container";
import { serializeServiceControl } from "../../shared/control/service-control";
import { type HadoopAddress, parseAddress, splitCommaList } from "../../shared/hadoop/configuration";
import { decodeHexAddress } from "../../shared/hadoop/connections";
import { resolveHostNamesRemotely } from "../../shared/network/host-addresses";
import { isLocalOnlyAddress } from "../../shared/network/loopback";
import { type TlsSettings, getInitialTlsSettings, getTlsOptions } from "../../shared/network/tls";
import {
  findArgument,
  listClassPath,
  mapServerAddressToHost,
  mapServerPathsToHost,
  resolveProcessPath,
} from "../../shared/process/java-process";
import { runReadAsProcessOwner } from "../../shared/process/read-as-owner";
import { buildGetCall } from "../../shared/rest/details";
import {
  type SparkOptions,
  formatLaunchOptions,
  parseSparkConfiguration,
  printOptionsFunctions,
  readRecoveryStore,
} from "../reading/configuration";
import {
  type MasterStatus,
  type WorkerStatus,
  buildPageCall,
  parseHistoryVersion,
  parseMasterStatus,
  parseWorkerPage,
  withholdWorkerState,
} from "../reading/daemons";
import { type SparkDaemonKind, serviceNames, sparkMainClasses } from "../settings";
import { detectSparkServiceControl } from "./launch";

const describeScript = String.raw`${printOptionsFunctions}
spark_files "$2" "$3/spark-env.sh" "$4"
exec 2>/dev/null
sed -En 's/^[[:space:]]*(export +)?([A-Z_]+)\+?=.*/assigned \2/p' "$3/spark-env.sh"
for list in workers slaves; do sed 's/^/host /' "$3/$list"; echo; done
echo "name $(uname -n)"; echo "name $(hostname -f)"
ls -l "/proc/$1/fd" | awk '/socket:/ { gsub(/[^0-9]/, "", $NF); own[$NF] = 1 } $4 == "0A" && ($10 in own) { print "listens", $2 }' - "/proc/$1/net/tcp" "/proc/$1/net/tcp6"
exit 0`;

const defaultWebPorts = { master: 8080, worker: 8081, history: 18080 };

export async function discoverDaemon(
  access: HostSshClient,
  context: DiscoveryContext,
  kind: SparkDaemonKind,
  process: HostProcess,
  hasSibling: boolean,
): Promise<HostDiscoveryResult> {
  const { node } = access;
  const { pid, root = "", environment = {} } = process;
  const { home, directory, configFile } = locateInstallation(process);
  const argv = [
    "/bin/sh",
    "-c",
    describeScript,
    "sh",
    String(pid),
    root + configFile,
    root + directory,
    kind.toUpperCase(),
  ] as const;
  const { text, problems } = await runReadAsProcessOwner(
    access,
    process,
    argv,
    (output) => /^complete$/m.test(output) && /^listens /m.test(output),
  );
  const listWords = (label: string) => selectLabelledLines(label, text).match(/^[^\s#]+/gm) ?? [];
  const isRead = /^complete$/m.test(text);
  const launchOptions = formatLaunchOptions(process);
  const { current: options, masters } = parseSparkConfiguration(isRead ? text : "complete", launchOptions);
  const port = Number(
    options[`spark.${kind}.ui.port`] ??
      findArgument(process, "--webui-port") ??
      environment[`SPARK_${kind.toUpperCase()}_WEBUI_PORT`] ??
      defaultWebPorts[kind],
  );
  const web = await findWebServer(
    context,
    kind,
    listWebAddresses(
      process,
      port,
      listWords("listens"),
      context.addresses.find((one) => one === context.address) ?? context.addresses[0] ?? "::1",
    ),
  );
  const givenHost =
    findArgument(process, "--host", "-h") ?? environment["SPARK_LOCAL_HOSTNAME"] ?? listWords("name")[0] ?? node;
  const own = parseAddress(web.status?.address ?? givenHost, Number(findArgument(process, "--port", "-p") ?? 7077));
  const named = [...masters, ...(web.master ? [web.master] : [])].map((address) => parseAddress(address, 7077));
  // A master's spark.master may have been copied from another cluster, so it only suggests where to look.
  const resolved = await Promise.all(
    (kind === "master" ? [own] : named).map(async (one) => ({
      ...one,
      addresses: await resolveHostNamesRemotely(access, [one.host]),
    })),
  );
  const store = readRecoveryStore(kind === "master" ? options : {});
  const zooKeeperHosts = splitCommaList(store.zooKeepers).map((server) => parseAddress(server, 0).host);
  const settings = {
    kind,
    ...web.settings,
    addresses: [...new Set([own.host, node, ...listWords("name"), ...context.addresses])].join(",").toLowerCase(),
    ...(kind === "master" && { rpcPort: own.port }),
    resolvedNames: [
      ...new Set(resolved.flatMap(({ host, addresses }) => addresses.map((address) => `${host}=${address}`))),
    ].join(","),
    launchOptions,
    zooKeepers: store.zooKeepers,
    electionPath: store.zooKeepers === "" ? "" : store.directory,
    eventLogDirectory:
      kind === "history"
        ? (options["spark.history.fs.logDirectory"] ?? "file:/tmp/spark-events")
        : (options["spark.eventLog.dir"] ?? ""),
    workDirectories: kind === "worker" ? listWorkDirectories(process, home, options).join(",") : "",
    configurationDirectory: directory,
    configFile,
    account: process.account || "spark",
    control: serializeServiceControl(
      detectSparkServiceControl(process, sparkMainClasses[kind], {
        home,
        directory,
        assigned: listWords("assigned"),
        hasSibling,
      }),
    ),
    logFile: mapServerPathsToHost(process, process.outputFile),
  };
  const qualify = (host: string): string => (isLocalOnlyAddress(host) ? node : host.toLowerCase());
  const clusterKeys = [
    ...resolved.flatMap((one) => [one.host, ...one.addresses].map((host) => `${qualify(host)}:${one.port}`)),
    ...zooKeeperHosts.map((host) => `${qualify(host)}${store.directory}`),
    ...(web.status?.workers.map(({ id }) => id) ?? []),
    ...(web.id ? [web.id] : []),
  ];
  const hosts = [
    ...[...named, ...(web.status?.workers.filter(({ state }) => state !== "DEAD") ?? [])].map(({ host }) => host),
    ...listWords("host"),
    ...zooKeeperHosts,
  ];
  return {
    members: [{ clusterKeys, clusterName: "spark", part: kind, member: { node, settings } }],
    // The names of a container network mean nothing outside it.
    peers: hasOwnNetwork(process.service)
      ? []
      : [...new Set(hosts)].filter((host) => !isLocalOnlyAddress(host)).map((host) => ({ names: [host] })),
    problems: [
      ...(isRead ? [] : [createMessage("spark/file-unread", { file: configFile }), ...problems]),
      ...web.problems,
    ],
  };
}

/** Spark's scripts put the configuration directory just before the jars on the class path. */
function locateInstallation(process: HostProcess) {
  const { environment = {} } = process;
  const classPath = listClassPath(process);
  const at = classPath.findIndex((path) => /(?:^|\/)jars\/\*$/.test(path));
  const resolve = (path: string): string => resolveProcessPath(process, path).replace(/\/$/, "");
  const home = resolve(environment["SPARK_HOME"] ?? classPath[at]?.slice(0, -"jars/*".length) ?? "");
  const directory = resolve(
    environment["SPARK_CONF_DIR"] ?? classPath.slice(0, at).findLast((path) => path.endsWith("/")) ?? `${home}/conf`,
  );
  return {
    home,
    directory,
    configFile: resolve(findArgument(process, "--properties-file") ?? `${directory}/spark-defaults.conf`),
  };
}

function listWorkDirectories(process: HostProcess, home: string, options: SparkOptions): readonly string[] {
  const { environment } = process;
  // Without the environment, which sudo may hide, the defaults would be a guess.
  const work =
    findArgument(process, "--work-dir", "-d") ??
    environment?.["SPARK_WORKER_DIR"] ??
    (environment?.["PATH"] && `${home}/work`);
  return work
    ? [resolveProcessPath(process, work), environment?.["SPARK_LOCAL_DIRS"] ?? options["spark.local.dir"] ?? "/tmp"]
    : [];
}

/** If its port is taken, a daemon tries the next 16. With TLS, it also listens 400 ports higher. */
function listWebAddresses(
  process: HostProcess,
  port: number,
  sockets: readonly string[],
  ownAddress: string,
): readonly HadoopAddress[] {
  const listening = sockets.map((socket) => {
    const [address = "", number = ""] = socket.split(":");
    return { host: /^0+$/.test(address) ? "127.0.0.1" : decodeHexAddress(address), port: Number.parseInt(number, 16) };
  });
  const likely = [port, port + 400].flatMap((first) =>
    listening.filter((one) => one.port >= first && one.port <= first + 16),
  );
  return (likely.length > 0 ? likely : ["127.0.0.1", ownAddress].map((host) => ({ host, port }))).map((one) =>
    mapServerAddressToHost(process, one.host, one.port),
  );
}

interface WebServer extends Partial<WorkerStatus> {
  readonly settings: Partial<HadoopAddress & TlsSettings>;
  readonly status?: MasterStatus;
  readonly problems: readonly Message[];
}

async function findWebServer(
  context: DiscoveryContext,
  kind: SparkDaemonKind,
  candidates: readonly HadoopAddress[],
): Promise<WebServer> {
  const problems: Message[] = [];
  for (const address of candidates)
    for (const tls of [false, true]) {
      const settings = { ...address, ...getInitialTlsSettings(context), tls };
      try {
        return {
          ...(await queryDaemon(context, kind, {
            service: serviceNames[kind],
            target: { kind: "tcp", ...address },
            tls: getTlsOptions(settings),
          })),
          settings,
          problems: [],
        };
      } catch (error) {
        problems.push(context.describeReason(error));
      }
    }
  return { settings: { ...candidates[0] }, problems: problems.slice(0, 1) };
}

async function queryDaemon(
  context: DiscoveryContext,
  kind: SparkDaemonKind,
  login: HttpLogin,
): Promise<Partial<WebServer>> {
  if (kind === "worker") return parseWorkerPage(await context.call(buildPageCall(login)));
  if (kind === "history")
    return { version: parseHistoryVersion(await context.call(buildGetCall(login, "/api/v1/version"))) };
  return { status: parseMasterStatus(withholdWorkerState(await context.call(buildGetCall(login, "/json/")))) };
}
