import { createMessage, type Message } from "../../../../contract/i18n/message";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { HostDiscoveryResult, EngineDiscovery, DiscoveryContext, HostProcess } from "../../api/discovery";
import { buildPropertyAllowlistCommand, parseFilteredProperties } from "../../shared/config-files/properties";
import { resolveProcessPathOnHost } from "../../shared/control/host-access";
import { mergeDiscoveryResults } from "../../shared/merge-discovery-results";
import { findSystemProperty, mapServerAddressToHost, mapServerPathsToHost } from "../../shared/process/java-process";
import { toLocalConnectAddress, isLoopback } from "../../shared/network/loopback";
import { runReadAsProcessOwner } from "../../shared/process/read-as-owner";
import { serializeServiceControl } from "../../shared/control/service-control";
import { getInitialTlsSettings } from "../../shared/network/tls";
import { findKafkaServiceControl, findStartScript, kafkaMainClass } from "./launch";
import { findMetricsSource } from "../reading/metrics-source";
import { buildKafkaRequest, type KafkaMemberConfig } from "../settings";
import { kafkaPrograms } from "./programs";

/**
 * The broker settings that discovery reads from server.properties. The rest of the file stays on the host, because it
 * contains passwords.
 */
const requiredSettings = [
  "process.roles",
  "node.id",
  "broker.id",
  "listeners",
  "sasl.enabled.mechanisms",
  "listener.name.*.sasl.enabled.mechanisms",
  "listener.security.protocol.map",
  "inter.broker.listener.name",
  "security.inter.broker.protocol",
  "controller.listener.names",
  "controller.quorum.voters",
  "controller.quorum.bootstrap.servers",
  "log.dir",
  "log.dirs",
  "metadata.log.dir",
  "port",
  "host.name",
  "zookeeper.connect",
  "zookeeper.ssl.client.enable",
];

const readConfigScript = `if [ -r "$1" ]; then ${buildPropertyAllowlistCommand("line", requiredSettings)} <"$1"; else echo closed; fi
[ ! -x "$2" ] || echo startable`;
/**
 * Reads the cluster and node IDs from meta.properties. Every directory is tried, because a failed directory has no
 * readable file.
 */
const storageScript = `for directory; do
  [ ! -r "$directory/meta.properties" ] || ${buildPropertyAllowlistCommand("meta", ["cluster.id", "node.id", "broker.id"])} <"$directory/meta.properties"
done; exit 0`;

export interface DiscoveredKafkaConfig {
  readonly isComplete: boolean;
  readonly clusterId: string;
  /**
   * The node ID from meta.properties. In ZooKeeper mode the ID may be generated and so be missing from the
   * configuration.
   */
  readonly nodeId: string | null;
  setting(name: string): string | null;
}

/**
 * Parses the broker settings (`line`) and the IDs from meta.properties (`meta`) that the discovery scripts print:
 * ```
 * line process.roles=broker
 * line node.id=1
 * meta cluster.id=ZXZlbmtlZWwta2Fma2EtMQ
 * ```
 */
export function parseDiscoveredConfig(text: string, argv: readonly string[] = []): DiscoveredKafkaConfig {
  const settings = new Map([...parseFilteredProperties("line", text), ...listOverrides(argv)]);
  const meta = parseFilteredProperties("meta", text);
  return {
    isComplete: !text.split("\n").includes("closed"),
    clusterId: meta.get("cluster.id") ?? "",
    nodeId: meta.get("node.id") ?? meta.get("broker.id") ?? null,
    setting: (name) => settings.get(name) ?? null,
  };
}

/**
 * Lists the settings passed as `--override name=value` or `--override=name=value`, which take precedence over the file.
 */
function listOverrides(argv: readonly string[]): readonly (readonly [string, string])[] {
  return argv.flatMap((arg, at) => {
    const pair = argv[at - 1] === "--override" ? arg : /^--override=(.*)$/s.exec(arg)?.[1];
    const [, name, value = ""] = /^([^=]+)=(.*)$/s.exec(pair ?? "") ?? [];
    return name === undefined ? [] : [[name, value.trim()] as const];
  });
}

function listLogDirectories({ setting }: DiscoveredKafkaConfig): readonly string[] {
  return (setting("log.dirs") ?? setting("log.dir") ?? "/tmp/kafka-logs").split(",").map((path) => path.trim());
}

export interface KafkaListener {
  readonly name: string;
  readonly protocol: string;
  readonly host: string;
  readonly port: number;
}

/**
 * Parses listeners such as `PLAINTEXT://k1:9092,CONTROLLER://k1:9093` and maps each name to its security protocol.
 * Names are case-insensitive, as in Kafka.
 */
export function parseListeners({ setting }: Pick<DiscoveredKafkaConfig, "setting">): readonly KafkaListener[] {
  const protocols = new Map(
    (setting("listener.security.protocol.map") ?? "")
      .toUpperCase()
      .split(",")
      .map((pair) => {
        const [name = "", protocol = ""] = pair.split(":");
        return [name.trim(), protocol.trim()] as const;
      }),
  );
  const legacy = `PLAINTEXT://${setting("host.name") ?? ""}:${setting("port") ?? 9092}`;
  return (setting("listeners") ?? legacy).split(",").flatMap((text) => {
    const [, written, host, port] = /^\s*([^:]+):\/\/(.*):(\d+)\s*$/.exec(text) ?? [];
    if (written === undefined || host === undefined) return [];
    const name = written.toUpperCase();
    return [{ name, protocol: protocols.get(name) ?? name, host: toLocalConnectAddress(host), port: Number(port) }];
  });
}

/** Returns true if a listener's only way to log in is Kerberos, which is Kafka's default for SASL. */
export function needsKerberos(
  { setting }: Pick<DiscoveredKafkaConfig, "setting">,
  { name, protocol }: KafkaListener,
): boolean {
  const mechanisms =
    setting(`listener.name.${name.toLowerCase()}.sasl.enabled.mechanisms`) ??
    setting("sasl.enabled.mechanisms") ??
    "GSSAPI";
  return protocol.includes("SASL") && mechanisms.includes("GSSAPI") && !/SCRAM|PLAIN/.test(mechanisms);
}

export const kafkaDiscovery: EngineDiscovery = {
  processNames: ["java"],
  programs: kafkaPrograms,
  // A controller does not report the brokers' addresses.
  listGaps: (members) =>
    members.some(({ settings }) => settings.isBroker === true)
      ? []
      : members.slice(0, 1).map(({ node }) => createMessage("kafka/begin-at-a-broker", { node })),
  detect: async (access, context) => {
    const processes = (await context.processes()).filter(({ argv }) => argv.includes(kafkaMainClass));
    return mergeDiscoveryResults(
      await Promise.all(processes.map((process) => discoverProcess(access, context, process))),
    );
  },
};

async function discoverProcess(
  access: HostSshClient,
  context: DiscoveryContext,
  process: HostProcess,
): Promise<HostDiscoveryResult> {
  const configArgument = process.argv[process.argv.indexOf(kafkaMainClass) + 1] ?? "";
  const read = (script: string, paths: readonly string[], isComplete: (output: string) => boolean) =>
    runReadAsProcessOwner(
      access,
      process,
      ["/bin/sh", "-c", script, "sh", ...paths.map((path) => resolveProcessPathOnHost(process, path))],
      isComplete,
    );
  const { node } = access;
  const startScript = findStartScript(process);
  const file = await read(
    readConfigScript,
    [configArgument, startScript ?? ""],
    (output) => parseDiscoveredConfig(output).isComplete,
  );
  if (!parseDiscoveredConfig(file.text).isComplete)
    return {
      members: [],
      peers: [],
      problems: [createMessage("kafka/configuration-closed", { node }), ...file.problems],
    };
  const directories = listLogDirectories(parseDiscoveredConfig(file.text, process.argv));
  const storage = await read(storageScript, directories, (output) => output !== "");
  const configured = parseDiscoveredConfig(file.text + storage.text, process.argv);
  const control = findKafkaServiceControl(process, /^startable$/m.test(file.text) ? startScript : null);
  const settings = {
    ...buildSettings(context, process, configured, configArgument),
    control: serializeServiceControl(control),
  };
  const kerberos = listListeners(process, configured).find(
    (listener) => listener.port === settings.port && needsKerberos(configured, listener),
  );
  const problems: Message[] = [...storage.problems];
  if (kerberos !== undefined)
    problems.push(
      createMessage("kafka/needs-kerberos", { node, listener: kerberos.name, port: String(kerberos.port) }),
    );
  const fetchBrokerHosts = async (): Promise<readonly string[]> => {
    try {
      const call = buildKafkaRequest(
        { member: "", node, settings },
        { request: "DescribeCluster", body: { endpointType: 1 } },
      );
      return parseJsonObject("the brokers", await context.call(call))
        .objects("brokers")
        .map((broker) => broker.text("host"));
    } catch (error) {
      // Record the error and continue, so that an unresponsive broker is still discovered as a cluster member.
      problems.push(context.describeReason(error));
      return [];
    }
  };
  const brokers = settings.isBroker && kerberos === undefined ? await fetchBrokerHosts() : [];
  return {
    members: [{ clusterKeys: [configured.clusterId], clusterName: "kafka", member: { node, settings } }],
    peers: [...new Set([...brokers, ...listControllerHosts(configured)])]
      .filter((host) => !isLoopback(host))
      .map((host) => ({ names: [host] })),
    problems,
  };
}

/**
 * Lists the controller hosts from a setting such as `101@q1:9093,102@q2:9093`. A dynamic quorum lists them without IDs.
 */
function listControllerHosts({ setting }: DiscoveredKafkaConfig): readonly string[] {
  const text = `${setting("controller.quorum.voters") ?? ""},${setting("controller.quorum.bootstrap.servers") ?? ""}`;
  return text.split(",").flatMap((one) => /^\s*(?:\d+@)?\[?(.+?)\]?:\d+\s*$/.exec(one)?.[1] ?? []);
}

function listListeners(process: HostProcess, configured: DiscoveredKafkaConfig): readonly KafkaListener[] {
  return parseListeners(configured).map((listener) => ({
    ...listener,
    ...mapServerAddressToHost(process, listener.host, listener.port),
  }));
}

function buildSettings(
  context: DiscoveryContext,
  process: HostProcess,
  configured: DiscoveredKafkaConfig,
  configFile: string,
): Omit<KafkaMemberConfig["settings"], "control"> {
  const { setting } = configured;
  const roles = (setting("process.roles") ?? "").split(",").map((role) => role.trim());
  const controllerNames = (setting("controller.listener.names") ?? "")
    .toUpperCase()
    .split(",")
    .map((name) => name.trim());
  const all = listListeners(process, configured);
  const controllerListener = all.find(({ name }) => controllerNames.includes(name));
  // Choose the listener that Evenkeel connects to. Prefer one without SASL, then one without Kerberos, and then the
  // inter-broker listener. That one exists on every broker, which matters because Kafka's metadata omits brokers that
  // lack the client's listener.
  const interBroker = setting("inter.broker.listener.name") ?? setting("security.inter.broker.protocol") ?? "PLAINTEXT";
  const rank = (listener: KafkaListener): number =>
    4 * Number(needsKerberos(configured, listener)) +
    2 * Number(listener.protocol.startsWith("SASL")) +
    Number(listener.name !== interBroker.toUpperCase());
  const [clientListener] = all
    .filter(({ name }) => !controllerNames.includes(name))
    .sort((one, other) => rank(one) - rank(other));
  const usesZooKeeper = (setting("process.roles") ?? "") === "";
  const isBroker = usesZooKeeper || roles.includes("broker");
  const main = isBroker ? clientListener : controllerListener;
  const usesTls = (listener: KafkaListener | undefined): boolean => listener?.protocol.endsWith("SSL") ?? false;
  const requiresLogin = (listener: KafkaListener | undefined): boolean =>
    listener?.protocol.startsWith("SASL") ?? false;
  const logs = findSystemProperty(process, "kafka.logs.dir");
  const metadataDirectory = setting("metadata.log.dir") ?? listLogDirectories(configured)[0] ?? "";
  return {
    host: main?.host ?? "127.0.0.1",
    port: main?.port ?? 9092,
    ...getInitialTlsSettings(context),
    tls: usesTls(main),
    user: requiresLogin(main) ? context.given.user : "",
    isBroker,
    usesZooKeeper,
    zooKeepers:
      usesZooKeeper && setting("zookeeper.ssl.client.enable")?.toLowerCase() !== "true"
        ? (setting("zookeeper.connect") ?? "")
        : "",
    controllerHost: controllerListener?.host ?? "127.0.0.1",
    controllerPort: roles.includes("controller") ? (controllerListener?.port ?? 0) : 0,
    controllerTls: usesTls(controllerListener),
    controllerUser: isBroker && requiresLogin(controllerListener) ? context.given.user : "",
    nodeId: Number(configured.nodeId ?? setting("node.id") ?? setting("broker.id") ?? -1),
    configFile,
    logDirectories: isBroker ? mapServerPathsToHost(process, listLogDirectories(configured).join(",")) : "",
    dataDirectory: mapServerPathsToHost(process, metadataDirectory) || metadataDirectory,
    account: process.account === "" ? "kafka" : process.account,
    ...findMetricsSource(process),
    logFile: logs === undefined ? "" : mapServerPathsToHost(process, `${logs}/server.log`),
  };
}
