import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import {
  assessKafkaFailureImpact,
  computeAffectedPartitionsPerBroker,
  type PartitionsAffectedByBrokerStop,
} from "../../../../main/engines/kafka/model/failure-impact";
import { createKafkaProbes, type KafkaProbes } from "../../../../main/engines/kafka/reading/probes";
import { kafkaSettings } from "../../../../main/engines/kafka/settings";
import { buildKafkaSnapshot, type KafkaSnapshot } from "../../../../main/engines/kafka/snapshot";
import { replayCase } from "../../../../tools/record/case";

interface Partition {
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
  readonly least: number;
}

const brokers = [1, 2, 3, 4, 5, 6];

/**
 * Generates partitions on brokers 1 to 8, where 7 and 8 are dead. Any subset of the live replicas may be in sync,
 * including none.
 */
const partition = fc
  .uniqueArray(fc.integer({ min: 1, max: 8 }), { minLength: 1, maxLength: 5 })
  .chain((replicas) =>
    fc.record({
      replicas: fc.constant(replicas),
      inSync: fc.subarray(replicas.filter((id) => brokers.includes(id))),
      least: fc.integer({ min: 1, max: 3 }),
    }),
  )
  .map((one): Partition => ({ ...one, leader: one.inSync[0] ?? -1 }));

type State = "offline" | "read-only" | "serving";

/** Returns the state of a partition in Kafka if only these brokers are running. */
function stateOf({ inSync, least }: Partition, running: readonly number[]): State {
  const left = inSync.filter((id) => running.includes(id)).length;
  return left === 0 ? "offline" : left < least ? "read-only" : "serving";
}

/**
 * Stops each broker in turn, together with the `ended` brokers, and re-evaluates every partition that has a replica on
 * it.
 */
function tried(
  partitions: readonly Partition[],
  ended: ReadonlySet<number>,
): ReadonlyMap<number, PartitionsAffectedByBrokerStop<Partition>> {
  return new Map(
    brokers.map((id) => {
      const left = brokers.filter((one) => one !== id && !ended.has(one));
      const becomes = (state: State) => (one: Partition) =>
        stateOf(one, left) === state && stateOf(one, brokers) !== state;
      const hasCopy = ({ replicas }: Partition, running: readonly number[]): boolean =>
        replicas.some((one) => running.includes(one));
      return [
        id,
        {
          offline: partitions.filter((one) => one.inSync.includes(id)).filter(becomes("offline")),
          readOnly: partitions.filter((one) => one.inSync.includes(id)).filter(becomes("read-only")),
          withoutCopy: partitions.filter((one) => one.replicas.includes(id) && !hasCopy(one, left)),
        },
      ];
    }),
  );
}

it("recorded: kafka / E: the predicted impact of stopping each broker matches a simulation on generated clusters", async () => {
  await fc.assert(
    fc.property(fc.array(partition, { maxLength: 40 }), fc.subarray(brokers), (partitions, together) => {
      const ended = new Set(together);
      expect(computeAffectedPartitionsPerBroker(partitions, new Set(brokers), ended)).toEqual(tried(partitions, ended));
    }),
    { numRuns: 500 },
  );
});

describe("when min.insync.replicas is unknown", () => {
  const parts = { id: "kafka", settings: kafkaSettings, reading: { probes: createKafkaProbes } };
  const healthy = buildKafkaSnapshot(
    replayCase(parts as unknown as Engine<typeof kafkaSettings, KafkaProbes, unknown>, "healthy"),
  );
  const unread = (snapshot: KafkaSnapshot, inSync?: readonly number[]): KafkaSnapshot => ({
    ...snapshot,
    partitions: snapshot.partitions.map((one) => ({ ...one, least: null, inSync: inSync ?? one.inSync })),
  });
  const summarize = (snapshot: KafkaSnapshot): readonly string[] =>
    assessKafkaFailureImpact(snapshot, new Set()).map(({ member, level }) => `${member} ${level}`);

  it("no broker is reported as safe to stop, but a broker that is certainly needed is reported", () => {
    expect(summarize(unread(healthy))).toEqual(["q1 ok", "q2 ok", "q3 ok"]);
    expect(summarize(unread(healthy, [1]))).toEqual(["q1 ok", "q2 ok", "q3 ok", "k1 critical", "k2 ok", "k3 ok"]);
  });

  it("a broker that is also a controller is not reported as safe to stop", () => {
    const voters = [1, 2, 3].map((id) => ({ id, behindMs: 0 }));
    const quorum = healthy.quorum === null ? null : { ...healthy.quorum, leader: 1, voters };
    expect(summarize({ ...healthy, quorum })).toEqual(["k1 ok", "k2 ok", "k3 ok"]);
    expect(summarize(unread({ ...healthy, quorum }))).toEqual([]);
  });
});
