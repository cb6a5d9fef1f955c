// Cases from public reports, which README.md lists. A statement is the value of one message, which has no key.
import { connect as dial } from "node:net";
import { openKafkaSession } from "../../main/probe/wire/kafka/session";
import { encodeBatch, noProducer } from "../../main/probe/parse/kafka-records";
import { createFirewallScenario, deploy, type Client, type Connection, type Scenario, type Target } from "./scenario";

const port = 9092;
/** Each scenario gets a new topic, because deleting one takes the brokers a while. */
let topic = "";

async function connect(host: string): Promise<Connection> {
  const session = await openKafkaSession(dial({ host, port }), { service: "Kafka", node: host });
  return {
    query: async (value) => {
      const records = encodeBatch([value], noProducer, Date.now()).toString("base64");
      const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
      const request = { transactionalId: null, acks: -1, timeoutMs: 8_000, topicData };
      const response = JSON.stringify(await session.ask("Produce", request, { newest: 11 }));
      if (/"errorCode":(?!0)/.test(response)) throw new Error(response.slice(0, 200));
    },
    end: () => Promise.resolve(session.drop()),
  };
}

const producer: Client = { account: "shop", connections: 2, perSecond: 10, request: () => "order" };

const scenarios: Scenario[] = [
  {
    name: "message-too-large",
    application: producer,
    calmMs: 105_000,
    change: deploy({ ...producer, request: () => "x".repeat(Math.random() < 0.3 ? 20_000 : 10) }),
    cause: /error (?:is: )?Produce MESSAGE_TOO_LARGE/,
  },
  {
    name: "compacted-without-key",
    application: producer,
    change: ({ administer }) => administer("kafka.admin.ConfigCommand --alter --add-config cleanup.policy=compact"),
    cause: /error (?:is: )?Produce INVALID_RECORD/,
  },
  createFirewallScenario(producer, port),
];

const administer: Target["administer"] = (lab, host, command) =>
  lab.run(host, `/opt/kafka/bin/kafka-run-class.sh ${command} --topic ${topic} --bootstrap-server ${host}:${port}`);

export const target: Target = {
  recipe: "kafka-2",
  hosts: ["v1"],
  port,
  cpuPercent: 50,
  reset: (lab, host) => {
    topic = `prices-${Date.now()}`;
    return administer(
      lab,
      host,
      "kafka.admin.TopicCommand --create --replica-assignment 1:2:3 --config max.message.bytes=10000",
    );
  },
  administer,
  connect,
  scenarios,
};
