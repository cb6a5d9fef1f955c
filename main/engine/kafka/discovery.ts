import { sentence, type Sentence } from "../../../contract/sentence";
import { parseJsonObject } from "../../probe/parse/json";
import type { NodeAccess } from "../../ssh/access";
import type { Discovered, Discovery, DiscoveryAsk, HostProcess } from "../engine";
import { foundTogether } from "../shared/found-together";
import { dialled, isLoopback } from "../shared/loopback";
import { controlText } from "../shared/service-control";
import { givenTls } from "../shared/tls";
import { callOf, type KafkaSite } from "./settings";

const mainClass = "kafka.Kafka";

/**
 * What the configuration says of the cluster and where it listens, and what the storage was formatted with. No other line leaves the host: among
 * them are the passwords of key stores and logins.
 */
const configureScript = `
sed -n -e 's/^ *process\\.roles *=/line &/p' -e 's/^ *node\\.id *=/line &/p' -e 's/^ *broker\\.id *=/line &/p' \\
 -e 's/^ *listeners *=/line &/p' -e 's/^ *listener\\.security\\.protocol\\.map *=/line &/p' -e 's/^ *controller\\.[a-z.]* *=/line &/p' \\
 -e 's/^ *log\\.dirs* *=/line &/p' -e 's/^ *metadata\\.log\\.dir *=/line &/p' "$1" || echo closed
logs=$(sed -n 's/^ *log.dirs\\{0,1\\} *= *//p' "$1" | tail -n 1)
sed 's/^/meta /' "\${logs%%,*}/meta.properties"
exit 0
`.trim();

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
export function parseConfigured(text: string): Configured {
  const lines = text.split("\n");
  const pairs = (word: string): ReadonlyMap<string, string> =>
    new Map(
      lines.flatMap((line) => {
        const [, name, value] = new RegExp(`^${word} \\s*([^#=\\s][^=\\s]*)\\s*=\\s*(.*?)\\s*$`).exec(line) ?? [];
        return name === undefined || value === undefined ? [] : [[name, value] as const];
      }),
    );
  const [settings, meta] = [pairs("line"), pairs("meta")];
  return {
    isWhole: !lines.includes("closed"),
    clusterId: meta.get("cluster.id") ?? "",
    nodeId: meta.get("node.id") ?? meta.get("broker.id") ?? null,
    setting: (name) => settings.get(name) ?? null,
  };
}

export interface Listener {
  readonly name: string;
  readonly protocol: string;
  readonly host: string;
  readonly port: number;
}

/** `PLAINTEXT://k1:9092,CONTROLLER://k1:9093`, each with the protocol that its name stands for. */
export function listenersOf({ setting }: Configured): readonly Listener[] {
  const protocols = new Map(
    (setting("listener.security.protocol.map") ?? "").split(",").map((pair) => {
      const [name = "", protocol = ""] = pair.split(":");
      return [name.trim(), protocol.trim()] as const;
    }),
  );
  return (setting("listeners") ?? "PLAINTEXT://:9092").split(",").flatMap((text) => {
    const [, name, host, port] = /^\s*([^:]+):\/\/(.*):(\d+)\s*$/.exec(text) ?? [];
    if (name === undefined || host === undefined) return [];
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
  const file = given.startsWith("/") ? given : `${process.workingDirectory}/${given}`;
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", configureScript, "sh", file] },
    { deadlineMs: 15_000, maxBytes: 1 << 18 },
  );
  const configured = parseConfigured(stdout);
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
  const controllerNames = (setting("controller.listener.names") ?? "").split(",").map((name) => name.trim());
  const all = listenersOf(configured);
  const ofControllers = all.find(({ name }) => controllerNames.includes(name));
  // One that wants no login is taken first.
  const [ofClients] = all
    .filter(({ name }) => !controllerNames.includes(name))
    .sort((one, other) => Number(one.protocol.startsWith("SASL")) - Number(other.protocol.startsWith("SASL")));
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
    logDirectories: isBroker ? (setting("log.dirs") ?? setting("log.dir") ?? "") : "",
    dataDirectory: setting("metadata.log.dir") ?? (setting("log.dirs") ?? setting("log.dir") ?? "").split(",")[0] ?? "",
    account: process.account === "" ? "kafka" : process.account,
    control: controlText(process.service),
    logFile: logs === undefined ? "" : `${logs}/server.log`,
  };
}
