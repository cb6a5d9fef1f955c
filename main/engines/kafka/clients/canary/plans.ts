// Creates and deletes the canary's topic.
import { createMessage } from "../../../../../contract/i18n/message";
import { groupBy } from "../../../../../contract/logic/lists";
import { parseJsonObject } from "../../../../remote/probe/parse/json";
import { ValueUnavailableError } from "../../../../remote/probe/probe";
import { canaryName } from "../../../api/clients";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { planWithLookups } from "../../../shared/canary/answers";
import { createCanaryStep, describeCanaryWrites } from "../../../shared/canary/steps";
import { isUserPartition } from "../../model/name-lists";
import type { PartitionWithIsrStatus } from "../../model/partitions";
import { unknownTopicErrorCode } from "../../reading/parsers";
import { buildKafkaRequest } from "../../settings";
import { findBrokerForAdminRequests, usesZooKeeper, type KafkaServer, type KafkaSnapshot } from "../../snapshot";

const maxPartitions = 16;
const usualReplicaCount = 3;
const timeoutMs = 20_000;
const topicExistsErrorCode = 36;

/** 1 MiB is the smallest segment of Kafka 4. Records do not expire by age, so that a pause does not look like a loss. */
const topicSettings = {
  "cleanup.policy": "delete",
  "retention.ms": -1,
  "retention.bytes": 1 << 20,
  "segment.bytes": 1 << 20,
  "segment.index.bytes": 64 << 10,
  "compression.type": "producer",
  "message.timestamp.type": "LogAppendTime",
};

/**
 * Follows the commonest kind of partition among those with the most replicas, up to three. The topic then needs no more
 * brokers than others do, and it always survives the loss of one if it has a second replica.
 */
export function chooseReplication(
  partitions: readonly Pick<PartitionWithIsrStatus, "topic" | "replicas" | "least">[],
  brokerCount: number,
): { readonly replicaCount: number; readonly least: number } {
  const others = partitions.filter(({ topic }) => topic !== canaryName);
  const most = others.reduce((count, { replicas }) => Math.max(count, replicas.length), 0);
  const wanted = Math.min(usualReplicaCount, most || usualReplicaCount);
  const models = others.filter((one) => isUserPartition(one) && one.replicas.length >= wanted);
  const [commonest] = groupBy(models, ({ replicas, least }) => `${replicas.length} ${least}`).toSorted(
    (one, other) => other.length - one.length,
  );
  const replicaCount = Math.min(brokerCount, commonest?.[0].replicas.length ?? wanted);
  return { replicaCount, least: Math.max(1, Math.min(replicaCount - 1, commonest?.[0].least ?? 2)) };
}

/** With ZooKeeper, only the controller creates and deletes topics. */
function planOnAdminBroker(
  snapshot: KafkaSnapshot,
  lookUp: PlanLookup,
  plan: (broker: KafkaServer, isPresent: boolean) => PartialRecoveryPlan,
): PartialRecoveryPlan {
  const broker = findBrokerForAdminRequests(snapshot);
  if (broker === null) return { blockers: [createMessage("kafka/partitions-untold")] };
  const body = { topics: [{ name: canaryName }], allowAutoTopicCreation: false };
  const reading = lookUp(broker.node, {
    ask: buildKafkaRequest(broker.memberConfig, { request: "Metadata", body }),
    parse: (text) => {
      const response = parseJsonObject("the canary's topic", text);
      const isPresent = response.objects("topics").some((one) => one.number("errorCode") !== unknownTopicErrorCode);
      return { isPresent, controllerId: response.number("controllerId") };
    },
  });
  return planWithLookups([reading], ([seen]) => {
    const controller = snapshot.servers.find(({ nodeId }) => usesZooKeeper(snapshot) && nodeId === seen?.controllerId);
    return plan(controller ?? broker, seen?.isPresent === true);
  });
}

function checkCreation(text: string): void {
  for (const topic of parseJsonObject("the canary's topic", text).objects("topics")) {
    const code = topic.number("errorCode");
    const problem = topic.textOrNull("errorMessage") ?? `error ${code}`;
    if (code !== 0 && code !== topicExistsErrorCode)
      throw new ValueUnavailableError(createMessage("kafka/canary.not-creatable", { name: canaryName, problem }));
  }
}

export function planInstallation(snapshot: KafkaSnapshot, lookUp: PlanLookup): PartialRecoveryPlan {
  return planOnAdminBroker(snapshot, lookUp, ({ node, memberConfig }) => {
    const brokerCount = snapshot.layout?.brokers.length ?? 1;
    const { replicaCount, least } = chooseReplication(snapshot.partitions, brokerCount);
    const settings = Object.entries({ ...topicSettings, "min.insync.replicas": least });
    const topic = {
      name: canaryName,
      numPartitions: Math.min(maxPartitions, brokerCount),
      replicationFactor: replicaCount,
      configs: settings.map(([name, value]) => ({ name, value: String(value) })),
    };
    const create = (validateOnly: boolean) =>
      buildKafkaRequest(memberConfig, { request: "CreateTopics", body: { topics: [topic], timeoutMs, validateOnly } });
    const title = createMessage("kafka/canary.step.create", { name: canaryName });
    return planWithLookups([lookUp(node, { ask: create(true), parse: checkCreation })], () => ({
      steps: [createCanaryStep(title, node, create(false))],
      warnings: [describeCanaryWrites(createMessage("kafka/canary.writes"))],
    }));
  });
}

export function planRemoval(snapshot: KafkaSnapshot, lookUp: PlanLookup): PartialRecoveryPlan {
  return planOnAdminBroker(snapshot, lookUp, ({ node, memberConfig }, isPresent) => {
    // Version 6 has replaced `topicNames` with `topics`.
    const body = { topics: [{ name: canaryName }], topicNames: [canaryName], timeoutMs };
    const title = createMessage("kafka/canary.step.drop", { name: canaryName });
    const step = createCanaryStep(title, node, buildKafkaRequest(memberConfig, { request: "DeleteTopics", body }));
    return { steps: isPresent ? [step] : [] };
  });
}
