import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";
import { createStartClusterAction } from "../../shared/start/cold-start/start-cluster";
import { countMajority } from "../../shared/quorum/voter-start";
import { kafkaSafety } from "./safety";
import { assessEmptiedBroker } from "./safety/broker-start";
import { readMetadataLog } from "./safety/storage";
import { listControllers, type KafkaServer, type KafkaSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { kafkaStartStopStepBuilders } from "./steps";

export const startCluster = createStartClusterAction<KafkaSnapshot, KafkaServer>({
  ...kafkaSafety,
  engine: "kafka",
  answers: ["kafka/NoQuorum", "kafka/NoBroker", "kafka/ServerStopped"],
  listMembers: ({ servers }) => servers,
  // After a power cut, a broker checks every segment that it had not flushed.
  verifyWithinMs: 1_800_000,
  listStages: (snapshot, lookUp) => {
    const controllers = listControllers(snapshot);
    // A broker opens its port only with a quorum and after recovering its logs, which all brokers can do at once.
    const planStart = (server: KafkaServer): PartialRecoveryPlan =>
      mergePartialRecoveryPlans(assessEmptiedBroker(snapshot, server, lookUp), {
        steps: [kafkaStartStopStepBuilders.start(server, [conditions.processRuns(server.member)])],
        goal: [conditions.serves(server.member)],
      });
    return [
      {
        members: controllers,
        rule: { kind: "quorum", quorumSize: countMajority(controllers.length) },
        isFormed: snapshot.quorum !== null,
        readData: (server) => readMetadataLog(server, lookUp).data,
        formatPosition: ([offset]) => `__cluster_metadata offset ${offset}`,
        planStart,
        // Some quorums can be read only through a broker, and brokers wait for the quorum by themselves.
        gate: ({ holders, hasJoiners }) => (hasJoiners ? [conditions.ledByOneOf({ members: holders })] : []),
      },
      {
        members: snapshot.servers.filter((one) => !controllers.includes(one)),
        rule: { kind: "any", minimum: 0 },
        planStart,
      },
    ];
  },
});
