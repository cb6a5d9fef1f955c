import { sentence } from "../../../../contract/i18n/message";
import type { KafkaCall } from "../../../probe/probe";
import type { Step } from "../../engine";
import { processSteps } from "../../shared/member-process";
import type { Partition } from "../answers";
import { callOf } from "../settings";
import type { Server } from "../snapshot";
import { holds } from "./judges";

/** A broker that was not stopped in an orderly way reads its logs anew. */
export const serverSteps = processSteps("kafka", holds, { stopMs: 150_000, startMs: 180_000 });

/** Between two servers all replicas have to be in sync again, and a broker that was away copies what it missed. */
export const patientSteps = processSteps("kafka", holds, { stopMs: 150_000, startMs: 1_800_000 });

export const electMs = 30_000;
const elections = { preferred: 0, unclean: 1 };

type Elected = readonly Pick<Partition, "topic" | "index">[] | null;

/** `of` are the partitions to be elected for; null means every one there is. */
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
