import { sentence } from "../../../../contract/i18n/message";
import type { KafkaCall } from "../../../probe/probe";
import type { Step } from "../../engine";
import { processSteps } from "../../shared/member-process";
import type { Partition } from "../answers";
import { callOf } from "../settings";
import type { Server } from "../snapshot";
import { holds } from "./judges";

/** The stop and start steps for one server. The start timeout allows for log recovery after an unclean shutdown. */
export const serverSteps = processSteps("kafka", holds, { stopMs: 150_000, startMs: 180_000 });

/**
 * The stop and start steps for rolling restarts. The start timeout is long because the broker must catch up on all its
 * replicas before the next server is stopped.
 */
export const patientSteps = processSteps("kafka", holds, { stopMs: 150_000, startMs: 1_800_000 });

export const electMs = 30_000;
const elections = { preferred: 0, unclean: 1 };

type Elected = readonly Pick<Partition, "topic" | "index">[] | null;

/** Builds an `ElectLeaders` request for the partitions in `of`, or for all partitions if `of` is null. */
export function electCall({ site }: Server, of: Elected, election: keyof typeof elections = "preferred"): KafkaCall {
  const wanted = new Map<string, number[]>();
  for (const { topic, index } of of ?? []) wanted.set(topic, [...(wanted.get(topic) ?? []), index]);
  const topicPartitions = of === null ? null : [...wanted].map(([topic, partitions]) => ({ topic, partitions }));
  const body = { electionType: elections[election], topicPartitions, timeoutMs: electMs };
  return callOf(site, { request: "ElectLeaders", body });
}

export function electStep(by: Server, of: Elected): Step {
  return {
    title: of === null ? sentence("kafka/step.elect-all") : sentence("kafka/step.elect", { count: of.length }),
    node: by.node,
    effect: electCall(by, of),
    changes: true,
    deadlineMs: electMs,
    preconditions: [],
    postconditions: [holds.preferredLead()],
    undo: { kind: "none", reason: sentence("kafka/no-undo.elected") },
  };
}
