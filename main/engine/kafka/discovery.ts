import { sentence, type Sentence } from "../../../contract/sentence";
import { parseJsonObject } from "../../probe/parse/json";
import type { NodeAccess } from "../../ssh/access";
import type { Discovered, Discovery, DiscoveryAsk, HostProcess } from "../engine";
import { buildPropertiesFilter, parseFilteredProperties } from "../shared/config-files/properties";
import { foundTogether } from "../shared/found-together";
import { dialled, isLoopback } from "../shared/loopback";
import { controlText } from "../shared/service-control";
import { givenTls } from "../shared/tls";
import { callOf, type KafkaSite } from "./settings";

const mainClass = "kafka.Kafka";

/** No other entry leaves the host: the file holds the passwords of key stores and logins. */
const wantedSettings = [
  "process.roles",
  "node.id",
  "broker.id",
  "listeners",
  "advertised.listeners",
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
];

const configureScript = `if [ -r "$1" ]; then ${buildPropertiesFilter("line", wantedSettings)} <"$1"; else echo closed; fi`;
/** What the storage was formatted with. A failed directory has no readable file, so all of them are tried. */
const storageScript = `for directory; do
  [ ! -r "$directory/meta.properties" ] || ${buildPropertiesFilter("meta", ["cluster.id", "node.id", "broker.id"])} <"$directory/meta.properties"
done; exit 0`;

export interface Configured {
  readonly isWhole: boolean;
  readonly clusterId: string;
  /** As its storage has it: with ZooKeeper a broker may have been given its number there. */
  readonly nodeId: string | null;
  setting(name: string): string | null;
}

/**
 * ```
 * line process.roles=broker
 * line node.id=1
 * meta cluster.id=ZXZlbmtlZWwta2Fma2EtMQ
 * ```
 */
export function parseConfigured(text: string, argv: readonly string[] = []): Configured {
  const settings = new Map([...parseFilteredProperties("line", text), ...listOverrides(argv)]);
  const meta = parseFilteredProperties("meta", text);
  return {
    isWhole: !text.split("\n").includes("closed"),
    clusterId: meta.get("cluster.id") ?? "",
    nodeId: meta.get("node.id") ?? meta.get("broker.id") ?? null,
    setting: (name) => settings.get(name) ?? null,
  };
}

/** `--override name=value` and `--override=name=value` win over the file. */
function listOverrides(argv: readonly string[]): readonly (readonly [string, string])[] {
  return argv.flatMap((word, at) => {
    const pair = argv[at - 1] === "--override" ? word : /^--override=(.*)$/s.exec(word)?.[1];
    const [, name, value = ""] = /^([^=]+)=(.*)$/s.exec(pair ?? "") ?? [];
    return name === undefined ? [] : [[name, value.trim()] as const];
  });
}

function listLogDirectories({ setting }: Configured): readonly string[] {
  return (setting("log.dirs") ?? setting("log.dir") ?? "/tmp/kafka-logs").split(",").map((path) => path.trim());
}

export interface Listener {
  readonly name: string;
  readonly protocol: string;
  readonly host: string;
  readonly port: number;
}

/** `PLAINTEXT://k1:9092,CONTROLLER://k1:9093`, each with the protocol that its name stands for. Kafka ignores the case of names. */
export function listenersOf({ setting }: Configured): readonly Listener[] {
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
    return [{ name, protocol: protocols.get(name) ?? name, host: dialled(host), port: Number(port) }];
  });
}

export const kafkaDiscovery: Discovery = {
  processNames: ["java"],
  look: async (access, ask) => {
    const processes = (await ask.processes()).filter(({ argv }) => argv.includes(mainClass));
    return foundTogether(await Promise.all(processes.map((process) => lookAt(access, ask, process))));
  },
};

async function lookAt(access: NodeAccess, ask: DiscoveryAsk, process: HostProcess): Promise<Discovered> {
  const given = process.argv[process.argv.indexOf(mainClass) + 1] ?? "";
  const resolve = (path: string): string => (path.startsWith("/") ? path : `${process.workingDirectory}/${path}`);
  const read = async (script: string, paths: readonly string[]): Promise<string> => {
    const argv = ["/bin/sh", "-c", script, "sh", ...paths.map(resolve)] as const;
    return (await access.run({ argv }, { deadlineMs: 15_000, maxBytes: 1 << 18 })).stdout;
  };
  const text = await read(configureScript, [given]);
  const storage = await read(storageScript, listLogDirectories(parseConfigured(text, process.argv)));
  const configured = parseConfigured(text + storage, process.argv);
  const { node } = access;
  if (!configured.isWhole) return nobody(sentence("kafka/configuration-closed", { node }));
  const settings = settingsOf(ask, process, configured, given);
  const problems: Sentence[] = [];
  const neighbours = async (): Promise<readonly string[]> => {
    try {
      const call = callOf({ member: "", node, settings }, { request: "DescribeCluster", body: { endpointType: 1 } });
      return parseJsonObject("the brokers", await ask.call(call))
        .objects("brokers")
        .map((broker) => broker.text("host"));
    } catch (error) {
      // It belongs to the cluster though it does not answer now; the reason is shown beside it.
      problems.push(ask.reasonOf(error));
      return [];
    }
  };
  // A controller does not tell where the brokers are.
  if (!settings.isBroker) problems.push(sentence("kafka/begin-at-a-broker", { node }));
  const brokers = settings.isBroker ? await neighbours() : [];
  return {
    members: [{ clusterKeys: [configured.clusterId], clusterName: "kafka", member: { node, settings } }],
    peers: [...new Set([...brokers, ...controllersIn(configured)])]
      .filter((host) => !isLoopback(host))
      .map((host) => ({ names: [host] })),
    problems,
  };
}

const nobody = (problem: Sentence): Discovered => ({ members: [], peers: [], problems: [problem] });

/** `101@q1:9093,102@q2:9093`, or without the numbers where the quorum can change. */
function controllersIn({ setting }: Configured): readonly string[] {
  const text = `${setting("controller.quorum.voters") ?? ""},${setting("controller.quorum.bootstrap.servers") ?? ""}`;
  return text.split(",").flatMap((one) => /^\s*(?:\d+@)?\[?(.+?)\]?:\d+\s*$/.exec(one)?.[1] ?? []);
}

function settingsOf(
  ask: DiscoveryAsk,
  process: HostProcess,
  configured: Configured,
  configFile: string,
): KafkaSite["settings"] {
  const { setting } = configured;
  const roles = (setting("process.roles") ?? "").split(",").map((role) => role.trim());
  const controllerNames = (setting("controller.listener.names") ?? "")
    .toUpperCase()
    .split(",")
    .map((name) => name.trim());
  const all = listenersOf(configured);
  const ofControllers = all.find(({ name }) => controllerNames.includes(name));
  // A listener without a login is preferred, then the inter-broker one: metadata omits brokers that lack the caller's listener.
  const interBroker = setting("inter.broker.listener.name") ?? setting("security.inter.broker.protocol") ?? "PLAINTEXT";
  const rank = ({ name, protocol }: Listener): number =>
    2 * Number(protocol.startsWith("SASL")) + Number(name !== interBroker.toUpperCase());
  const [ofClients] = all
    .filter(({ name }) => !controllerNames.includes(name))
    .sort((one, other) => rank(one) - rank(other));
  const usesZooKeeper = (setting("process.roles") ?? "") === "";
  const isBroker = usesZooKeeper || roles.includes("broker");
  const main = isBroker ? ofClients : ofControllers;
  const speaksTls = (listener: Listener | undefined): boolean => listener?.protocol.endsWith("SSL") ?? false;
  const wantsLogin = (listener: Listener | undefined): boolean => listener?.protocol.startsWith("SASL") ?? false;
  const logs = process.argv.find((word) => word.startsWith("-Dkafka.logs.dir="))?.split("=")[1];
  return {
    host: main?.host ?? "127.0.0.1",
    port: main?.port ?? 9092,
    ...givenTls(ask),
    tls: speaksTls(main),
    user: wantsLogin(main) ? ask.given.user : "",
    isBroker,
    usesZooKeeper,
    controllerHost: ofControllers?.host ?? "127.0.0.1",
    controllerPort: roles.includes("controller") ? (ofControllers?.port ?? 0) : 0,
    controllerTls: speaksTls(ofControllers),
    controllerUser: isBroker && wantsLogin(ofControllers) ? ask.given.user : "",
    nodeId: Number(configured.nodeId ?? setting("node.id") ?? setting("broker.id") ?? -1),
    configFile,
    logDirectories: isBroker ? listLogDirectories(configured).join(",") : "",
    dataDirectory: setting("metadata.log.dir") ?? listLogDirectories(configured)[0] ?? "",
    account: process.account === "" ? "kafka" : process.account,
    control: controlText(process.service),
    logFile: logs === undefined ? "" : `${logs}/server.log`,
  };
}
