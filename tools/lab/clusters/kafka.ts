import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import type { KafkaMessageFields } from "../../../main/remote/probe/wire/kafka/codec";
import { openKafkaSession, type KafkaSession } from "../../../main/remote/probe/wire/kafka/session";
import type { ClusterRecipe, HostWithAddress } from "./cluster-recipe";

interface KafkaHost {
  readonly name: string;
  readonly lastNumber: number;
  readonly id: number;
  /** The rack number. Defaults to the node ID. */
  readonly rack?: number;
  readonly roles: "broker" | "controller" | "broker,controller";
  /** True for the broker whose host also runs ZooKeeper. */
  readonly hasZooKeeper?: boolean;
  readonly javaOptions?: string;
}

const clusterId = Buffer.from("evenkeel-kafka-1").toString("base64url");

/** Kafka 4 with brokers k1 to k3 in three racks, and controllers q1 to q3 in a dynamic quorum. */
export const kafka = defineKafkaCluster("kafka", "4.4.0", [
  ...[1, 2, 3].map((id) => ({ name: `k${id}`, lastNumber: 100 + id, id, roles: "broker" as const })),
  ...[1, 2, 3].map((id) => ({ name: `q${id}`, lastNumber: 110 + id, id: 100 + id, roles: "controller" as const })),
]);

/**
 * Kafka 3.9 on hosts m1 to m3 in two racks. Each process is both broker and controller, and the quorum is configured
 * statically.
 */
export const kafkaCombined = defineKafkaCluster(
  "kafka-combined",
  "3.9.2",
  [1, 2, 3].map((id) => ({
    name: `m${id}`,
    lastNumber: 120 + id,
    id,
    rack: Math.ceil(id / 2),
    roles: "broker,controller" as const,
  })),
);

/** Kafka 3.9 in ZooKeeper mode, with brokers w1 to w3 and Kafka's bundled ZooKeeper on w1. */
export const kafkaZooKeeper = defineKafkaCluster(
  "kafka-zookeeper",
  "3.9.2",
  [1, 2, 3].map((id) => ({
    name: `w${id}`,
    lastNumber: 125 + id,
    id,
    roles: "broker" as const,
    hasZooKeeper: id === 1,
  })),
);

const jmxOptions = ["port=9999", "authenticate=false", "ssl=false"].map(
  (one) => `-Dcom.sun.management.jmxremote.${one}`,
);
const metricsOptions = [
  jmxOptions.join(" "),
  "-javaagent:/opt/kafka/agents/jolokia-jvm-1.6.2-agent.jar=port=8779,discoveryEnabled=false",
  "-javaagent:/opt/kafka/agents/jmx_prometheus_javaagent-0.20.0.jar=7071:/opt/kafka/config/exporter.yaml",
];

/**
 * Kafka 2.8 on Java 8, with brokers v1 to v3 and ZooKeeper on v1. The brokers publish their metrics through JMX,
 * Jolokia and the Prometheus JMX exporter respectively.
 */
export const kafka2 = defineKafkaCluster(
  "kafka-2",
  process.env["EVENKEEL_KAFKA_2"] ?? "2.8.2",
  metricsOptions.map((javaOptions, at) => ({
    name: `v${at + 1}`,
    lastNumber: 116 + at,
    id: at + 1,
    roles: "broker" as const,
    hasZooKeeper: at === 0,
    javaOptions,
  })),
);

function defineKafkaCluster(name: string, version: string, hosts: readonly KafkaHost[]): ClusterRecipe {
  const controllers = hosts.filter((host) => host.roles.includes("controller"));
  const brokers = hosts.filter((host) => host.roles.includes("broker"));
  return {
    name,
    layers: version.startsWith("2.")
      ? [
          { name: "kafka-2", version },
          { name: "java", version: "8" },
        ]
      : [{ name: "kafka", version }],
    hosts: hosts.map(({ name: host, lastNumber, roles }) => ({
      name: host,
      lastNumber,
      memoryMb: roles === "controller" ? 512 : 1024,
      disks: ["/var/lib/kafka"],
    })),
    prepare: (placed) => prepare(version, hosts.find((host) => host.name === placed.name) as KafkaHost, hosts),
    bringUp: async (_runOn, all) => {
      const placed = all.filter((host) => brokers.some((broker) => broker.name === host.name));
      await waitUntilHealthy(placed, controllers.length);
    },
  };
}

/** The JVM's options save memory and time at the start. The listeners after the first are for the tests of logins. */
function prepare(version: string, host: KafkaHost, hosts: readonly KafkaHost[]): string {
  const home = `/opt/kafka-${version}`;
  const major = Number.parseInt(version, 10);
  const isDynamic = major >= 4;
  const controllers = hosts.filter(({ roles }) => roles.includes("controller"));
  const java =
    major === 2 ? "/opt/java-8/bin/java -Xverify:none" : `/usr/bin/java -XX:SharedArchiveFile=${home}/classes.jsa`;
  const isBroker = host.roles.includes("broker");
  const isController = host.roles.includes("controller");
  const listeners = [
    isBroker ? `PLAINTEXT://${host.name}:9092,CLIENTS://${host.name}:9094` : "",
    isController ? `CONTROLLER://${host.name}:9093` : "",
    hasTlsListener(host) ? `OPERATORS://${host.name}:9095` : "",
  ];
  const log =
    major < 4
      ? `-Dlog4j.configuration=file:${home}/config/reload4j.properties`
      : `-Dlog4j2.configurationFile=${home}/config/log4j2.properties`;
  return `
useradd --system --home-dir ${home} --shell /usr/sbin/nologin kafka
ln -s ${home} /opt/kafka
cat > /opt/kafka/config/server.properties <<END
${controllers.length === 0 ? buildZooKeeperSettings(host, hosts) : buildQuorumSettings(host, controllers, isDynamic)}
listeners=${listeners.filter(Boolean).join(",")}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_PLAINTEXT,OPERATORS:SASL_SSL
# On a busy machine two seconds, the default, would have the quorum vote again and again.
controller.quorum.fetch.timeout.ms=6000
controller.quorum.election.timeout.ms=3000
# On controllers too: where leaders may be elected from eligible replicas (4.1 and newer), theirs becomes the cluster's and a broker's own is not looked at.
min.insync.replicas=2
# Or leaders would move by themselves every five minutes, between a plan and its approval.
auto.leader.rebalance.enable=false
${isBroker ? buildBrokerSettings(host) : "log.dirs=/var/lib/kafka/metadata"}
${hasTlsListener(host) ? tlsListenerSettings : ""}
END
${hasTlsListener(host) ? certificateScript : ""}
echo 'includeObjectNames: ["kafka.server:type=BrokerTopicMetrics,*"]' > /opt/kafka/config/exporter.yaml
${controllers.length === 0 ? buildZooKeeperScript(host, home) : isController && isDynamic ? buildStorageFormatScript(controllers) : buildMetaPropertiesScript(host, isBroker ? ["a", "b"] : ["metadata"])}
cat > /etc/systemd/system/kafka.service <<END
[Unit]
Description=Apache Kafka ${version}
After=network.target
[Service]
User=kafka
ExecStart=${java} -Xms32m -Xmx${isBroker ? 160 : 80}m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xss512k \\
  ${host.javaOptions ?? ""} -Dkafka.logs.dir=/var/log/kafka ${log} \\
  -cp ${home}/libs/* kafka.Kafka ${home}/config/server.properties
SuccessExitStatus=143
[Install]
WantedBy=multi-user.target
END
chown -R kafka: /var/lib/kafka /var/log/kafka
ln -sf /etc/systemd/system/kafka.service /etc/systemd/system/multi-user.target.wants/
`;
}

/** A lost broker is noticed after 10 s instead of 18. A starting one waits longer for ZooKeeper, which starts at the same time. */
function buildZooKeeperSettings({ id }: KafkaHost, hosts: readonly KafkaHost[]): string {
  return `broker.id=${id}
zookeeper.connect=${hosts.flatMap(({ name, hasZooKeeper }) => (hasZooKeeper === true ? `${name}:2181` : [])).join(",")}
zookeeper.session.timeout.ms=10000
zookeeper.connection.timeout.ms=120000`;
}

function buildQuorumSettings(host: KafkaHost, controllers: readonly KafkaHost[], isDynamic: boolean): string {
  const quorum = isDynamic
    ? `controller.quorum.bootstrap.servers=${controllers.map((one) => `${one.name}:9093`).join(",")}`
    : `controller.quorum.voters=${controllers.map((one) => `${one.id}@${one.name}:9093`).join(",")}`;
  return `process.roles=${host.roles}
node.id=${host.id}
${quorum}
controller.listener.names=CONTROLLER${hasTlsListener(host) ? ",OPERATORS" : ""}`;
}

/** The admin server is off, as in the zookeeper.properties that Kafka ships. */
function buildZooKeeperScript({ hasZooKeeper }: KafkaHost, home: string): string {
  if (hasZooKeeper !== true) return "";
  return `cat > /etc/systemd/system/kafka-zookeeper.service <<END
[Service]
User=kafka
ExecStart=${home}/bin/kafka-run-class.sh -Dzookeeper.admin.enableServer=false org.apache.zookeeper.server.ZooKeeperServerMain 2181 /var/lib/kafka-zookeeper
StateDirectory=kafka-zookeeper
END
ln -sf /etc/systemd/system/kafka-zookeeper.service /etc/systemd/system/multi-user.target.wants/`;
}

/** The password of the SASL user `reader`, which connects on port 9094. */
export const kafkaPassword = "tell-me-k";

/** Returns true for the controller that has a second listener, which requires TLS and a login as the user `reader`. */
const hasTlsListener = ({ name }: KafkaHost): boolean => name === "q1";

const certificate = "/etc/kafka-operators.pem";
const tlsListenerSettings = `listener.name.operators.sasl.enabled.mechanisms=PLAIN
listener.name.operators.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_reader="${kafkaPassword}";
listener.name.operators.ssl.keystore.type=PEM
listener.name.operators.ssl.keystore.location=${certificate}`;
const certificateScript = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 400 -subj /CN=q1 -keyout /tmp/key -out /tmp/crt 2>/dev/null
cat /tmp/key /tmp/crt > ${certificate}
chown kafka: ${certificate}`;

/**
 * The replication factors are those of a production cluster, and no mistyped name creates a topic. The numbers of partitions
 * and the sizes fit a small host. The delays and timeouts are short, so that a test waits seconds for a failure.
 * Racks and a second log directory are for the tests of placement and of a failed disk.
 */
function buildBrokerSettings({ id, rack = id }: KafkaHost): string {
  // Broker k1 uses SCRAM and the others use PLAIN. All accept the user `reader`, but k1 only after the SCRAM password
  // has been set.
  const clients = id === 1 ? "scram-sha-512" : "plain";
  const module =
    id === 1 ? "scram.ScramLoginModule required" : `plain.PlainLoginModule required user_reader="${kafkaPassword}"`;
  return `broker.rack=rack-${rack}
listener.name.clients.sasl.enabled.mechanisms=${clients.toUpperCase()}
listener.name.clients.${clients}.sasl.jaas.config=org.apache.kafka.common.security.${module};
log.dirs=/var/lib/kafka/a,/var/lib/kafka/b
default.replication.factor=3
auto.create.topics.enable=false
offsets.topic.num.partitions=3
offsets.topic.replication.factor=3
transaction.state.log.num.partitions=3
transaction.state.log.replication.factor=3
transaction.state.log.min.isr=2
group.initial.rebalance.delay.ms=0
broker.heartbeat.interval.ms=1000
broker.session.timeout.ms=4000
replica.lag.time.max.ms=5000
log.cleaner.dedupe.buffer.size=2097152
log.index.size.max.bytes=1048576`;
}

const computeDirectoryId = (host: KafkaHost, directory: string): string =>
  Buffer.from(`${host.name}-${directory}`.padEnd(16, "-").slice(0, 16)).toString("base64url");

/** Returns a script that writes the same meta.properties files as Kafka's storage tool, without starting a JVM. */
function buildMetaPropertiesScript(host: KafkaHost, directories: readonly string[]): string {
  return directories
    .map(
      (directory) => `mkdir -p /var/lib/kafka/${directory}
cat > /var/lib/kafka/${directory}/meta.properties <<END
version=1
cluster.id=${clusterId}
node.id=${host.id}
directory.id=${computeDirectoryId(host, directory)}
END`,
    )
    .join("\n");
}

/**
 * Formats a controller with the storage tool, because only that tool can write the initial snapshot that lists the
 * voters of a dynamic quorum.
 */
function buildStorageFormatScript(controllers: readonly KafkaHost[]): string {
  const voters = controllers
    .map((one) => `${one.id}@${one.name}:9093:${computeDirectoryId(one, "metadata")}`)
    .join(",");
  return `/opt/kafka/bin/kafka-storage.sh format -c /opt/kafka/config/server.properties -t ${clusterId} --initial-controllers ${voters}`;
}

const startupTimeoutMs = 180_000;

/**
 * Waits until the quorum has all its voters, every broker is registered, and the initial topics are in sync on all
 * brokers.
 */
async function waitUntilHealthy(brokers: readonly HostWithAddress[], voters: number): Promise<void> {
  let missing = "";
  let turn = 0;
  for (const end = Date.now() + startupTimeoutMs; Date.now() < end; await pause(100)) {
    try {
      // Try each broker in turn, because in ZooKeeper mode only the controller broker can create topics.
      missing = await findHealthProblem(
        brokers[(turn += 1) % brokers.length] as HostWithAddress,
        brokers.length,
        voters,
      );
      if (missing === "") return;
    } catch (error) {
      missing = String(error);
    }
  }
  throw new Error(`Kafka is not healthy after ${startupTimeoutMs / 1000} s: ${missing}`);
}

const getListField = (fields: KafkaMessageFields | undefined, name: string): readonly KafkaMessageFields[] =>
  (fields?.[name] ?? []) as readonly KafkaMessageFields[];

/**
 * Describes why the cluster is not yet healthy according to this broker, or returns an empty string if it is healthy.
 * Creates the initial topics if there are none.
 */
async function findHealthProblem(host: HostWithAddress, brokers: number, voters: number): Promise<string> {
  const kafka = await connectToBroker(host);
  try {
    const metadata = await kafka.ask("Metadata", { topics: null, allowAutoTopicCreation: false });
    const inService = getListField(metadata, "brokers").length;
    if (inService < brokers) return `${inService} brokers are in service`;
    const topics = getListField(metadata, "topics");
    if (topics.length === 0) return JSON.stringify(await kafka.ask("CreateTopics", buildInitialTopics(brokers)));
    const partitions = topics.flatMap((topic) => getListField(topic, "partitions"));
    const short = partitions.filter((one) => (one["isrNodes"] as readonly unknown[]).length < brokers);
    if (short.length > 0) return `${short.length} partitions are not in sync`;
    // On a busy machine a new broker can miss its heartbeats, and nothing else would give it its partitions back.
    if (partitions.some((one) => one["leaderId"] !== (one["replicaNodes"] as readonly unknown[])[0]))
      return JSON.stringify(
        await kafka.ask("ElectLeaders", { electionType: 0, topicPartitions: null, timeoutMs: 2_000 }),
      );
    if (voters === 0) return "";
    const quorum = await kafka.ask("DescribeQuorum", {
      topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }],
    });
    const voterCount = getListField(
      getListField(getListField(quorum, "topics")[0], "partitions")[0],
      "currentVoters",
    ).length;
    return voterCount === voters ? "" : `the quorum has ${voterCount} voters`;
  } finally {
    kafka.drop();
  }
}

const buildInitialTopics = (replicationFactor: number): KafkaMessageFields => ({
  topics: [
    { name: "orders", numPartitions: 6, replicationFactor, assignments: [], configs: [] },
    { name: "payments", numPartitions: 3, replicationFactor, assignments: [], configs: [] },
  ],
  timeoutMs: 10_000,
});

function connectToBroker({ address, name }: HostWithAddress): Promise<KafkaSession> {
  const socket = connect({ host: address, port: 9092 });
  socket.setTimeout(3000, () => socket.destroy(new Error("silent")));
  return openKafkaSession(socket, { service: "Kafka", node: name });
}
