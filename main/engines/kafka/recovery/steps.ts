import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import type { KafkaCall } from "../../../remote/probe/probe";
import type { Condition, Step } from "../../api/recovery";
import { createStopStartStepBuilders } from "../../shared/process/member-process";
import type { Partition } from "../reading/parsers";
import { buildKafkaRequest } from "../settings";
import type { KafkaServer } from "../snapshot";
import { conditions } from "./conditions";

function createStepBuilders(startMs: number) {
  const builders = createStopStartStepBuilders("kafka", conditions, { stopMs: 150_000, startMs });
  return {
    ...builders,
    start: (server: KafkaServer, postconditions: readonly Condition[], noUndo?: MessageCode): Step => {
      const step = builders.start(server, postconditions, noUndo);
      // A killed broker's session lasts until its timeout, which starts again with ZooKeeper. A start before then exits.
      return server.memberConfig.settings.usesZooKeeper
        ? { ...step, awaited: [conditions.canRegister(server.member)] }
        : step;
    },
  };
}

/** The stop and start steps for one server. The start timeout allows for log recovery after an unclean shutdown. */
export const kafkaStartStopStepBuilders = createStepBuilders(180_000);

/**
 * The stop and start steps for rolling restarts. The start timeout is long because the broker must catch up on all its
 * replicas before the next server is stopped.
 */
export const rollingRestartStepBuilders = createStepBuilders(1_800_000);

export const electionTimeoutMs = 30_000;
const electionTypes = { preferred: 0, unclean: 1 };

type ElectionTargets = readonly Pick<Partition, "topic" | "index">[] | null;

/** Builds an `ElectLeaders` request for the given partitions, or for all partitions if the list is null. */
export function buildElectLeadersRequest(
  { memberConfig }: KafkaServer,
  of: ElectionTargets,
  election: keyof typeof electionTypes = "preferred",
): KafkaCall {
  const requested = new Map<string, number[]>();
  for (const { topic, index } of of ?? []) requested.set(topic, [...(requested.get(topic) ?? []), index]);
  const topicPartitions = of === null ? null : [...requested].map(([topic, partitions]) => ({ topic, partitions }));
  const body = { electionType: electionTypes[election], topicPartitions, timeoutMs: electionTimeoutMs };
  return buildKafkaRequest(memberConfig, { request: "ElectLeaders", body });
}

export function buildPreferredElectionStep(by: KafkaServer, of: ElectionTargets): Step {
  return {
    title:
      of === null ? createMessage("kafka/step.elect-all") : createMessage("kafka/step.elect", { count: of.length }),
    node: by.node,
    effect: buildElectLeadersRequest(by, of),
    changes: true,
    deadlineMs: electionTimeoutMs,
    preconditions: [],
    postconditions: [conditions.preferredLead()],
    undo: { kind: "none", reason: createMessage("kafka/no-undo.elected"), isReversible: true },
  };
}
