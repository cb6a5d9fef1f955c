import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import { listRules } from "../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { consumerGroupFindings } from "../../../../main/engines/kafka/health/groups";
import { createKafkaProbes, type KafkaProbes } from "../../../../main/engines/kafka/reading/probes";
import { abortTransaction } from "../../../../main/engines/kafka/recovery/abort-transaction";
import { kafkaEvaluators } from "../../../../main/engines/kafka/recovery/conditions";
import { kafkaSettings } from "../../../../main/engines/kafka/settings";
import { buildKafkaSnapshot } from "../../../../main/engines/kafka/snapshot";
import type { Probe } from "../../../../main/remote/probe/probe";
import { parseProbeResponse } from "../../../../main/remote/probe/run-probes";
import { replayCase } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof kafkaSettings, KafkaProbes>[];

const healthy: Members = replayCase(
  { id: "kafka", settings: kafkaSettings, reading: { probes: createKafkaProbes } } as unknown as Engine<
    typeof kafkaSettings,
    KafkaProbes,
    unknown
  >,
  "healthy",
);

/** Responses from Kafka 4.4.0. The first transaction is open, and the second was opened by a late message. */
const writtenAt = 1_797_525_935_484;
const openWrites = `{"topics":[{"name":"payments","partitions":[
 {"partitionIndex":0,"errorCode":0,"errorMessage":null,"activeProducers":[{"producerId":0,"producerEpoch":0,"lastSequence":0,"lastTimestamp":1797525894122,"coordinatorEpoch":-1,"currentTxnStartOffset":0}]},
 {"partitionIndex":1,"errorCode":0,"errorMessage":null,"activeProducers":[{"producerId":1000,"producerEpoch":0,"lastSequence":0,"lastTimestamp":${writtenAt},"coordinatorEpoch":-1,"currentTxnStartOffset":0}]},
 {"partitionIndex":2,"errorCode":0,"errorMessage":null,"activeProducers":[{"producerId":1000,"producerEpoch":0,"lastSequence":0,"lastTimestamp":1797526004939,"coordinatorEpoch":0,"currentTxnStartOffset":-1}]}]}]}`;
const transactions = `{"transactionStates":[{"errorCode":0,"transactionalId":"transfer-7","transactionState":"Ongoing","transactionTimeoutMs":600000,"transactionStartTimeMs":1797525889926,"producerId":0,"producerEpoch":0,"topics":[{"topic":"payments","partitions":[0]}]}]}`;
const idleProducers = '{"errorCode":0,"transactionStates":[{"transactionalId":"till-8","producerId":1000}]}';

interface Responses {
  readonly openWrites?: string;
  /** Null if the transactions could not be read. */
  readonly transactions?: string | null;
  readonly idleProducers?: string;
}
type OfEach = Readonly<Record<string, Responses>>;

/** Builds a snapshot from each broker's current and previous responses. */
function seen(now: OfEach, before: OfEach = now): ReturnType<typeof buildKafkaSnapshot> {
  const withResponses = ({ memberConfig, readings }: Members[number], of: OfEach) => {
    const own = of[memberConfig.member] ?? {};
    const answers = {
      openWrites: own.openWrites ?? '{"topics":[]}',
      transactions: own.transactions === undefined ? '{"transactionStates":[]}' : (own.transactions ?? "?"),
      idleProducers: own.idleProducers ?? '{"errorCode":0,"transactionStates":[]}',
    };
    const probes = createKafkaProbes(memberConfig);
    const parsed = Object.entries(answers).map(([name, raw]) => [
      name,
      parseProbeResponse(probes[name] as Probe<unknown>, raw, (outcome) => ({
        ...{ id: `${memberConfig.member} ${name}`, node: memberConfig.node, ask: name, outcome },
        ...{ takenAt: writtenAt + 600_000, tookMs: 1, rawBytes: raw.length },
      })),
    ]);
    return { ...readings, ...(Object.fromEntries(parsed) as typeof readings) };
  };
  return buildKafkaSnapshot(
    healthy.map((one) => ({ ...one, readings: withResponses(one, now), previous: withResponses(one, before) })),
  );
}

const standings = (snapshot: ReturnType<typeof seen>) =>
  snapshot.transactions.map(({ partition, memberState }) => [partition, memberState.kind]);
const found = (snapshot: ReturnType<typeof seen>) =>
  listRules(consumerGroupFindings).flatMap((rule) =>
    rule
      .find(snapshot)
      .filter(({ unconfirmedReason }) => unconfirmedReason === undefined)
      .map(({ facts }) => [rule.code, facts["partition"]]),
  );

const withResponses: OfEach = { k1: { openWrites }, k2: { transactions }, k3: { idleProducers } };

describe("an unfinished transaction in a partition", () => {
  it("is open if a coordinator knows it, and hanging if a coordinator lists its producer without it", () => {
    const snapshot = seen(withResponses);
    expect(standings(snapshot)).toEqual([
      ["payments-0", "open"],
      ["payments-1", "hanging"],
    ]);
    expect(found(snapshot)).toEqual([["kafka/TransactionHangs", "payments-1"]]);
    expect(abortTransaction.targets(snapshot).map(({ target, blockers }) => [target, blockers[0]?.code])).toEqual([
      ["payments-0", "kafka/transaction-open"],
      ["payments-1", undefined],
    ]);
  });

  it("is also hanging if its producer has since opened another transaction", () => {
    const other = transactions.replace('"producerId":0', '"producerId":1000');
    expect(standings(seen({ k1: { openWrites }, k2: { transactions: other } }))[1]).toEqual(["payments-1", "hanging"]);
  });

  it("is not reported as hanging while a coordinator may still know it", () => {
    const doubts: readonly (readonly [string, ReturnType<typeof seen>])[] = [
      ["kafka/coordinators-unread", seen({ ...withResponses, k2: { transactions: null } })],
      // The login lacks permission to describe the transaction, and Kafka omits it without an error.
      ["kafka/producer-untold", seen({ k1: { openWrites }, k2: { transactions } })],
      // The transaction started between two responses, or its coordinator has changed.
      ["kafka/needs-two-readings", seen(withResponses, { ...withResponses, k1: {} })],
      ["kafka/needs-two-readings", seen(withResponses, { ...withResponses, k3: {} })],
    ];
    for (const [why, snapshot] of doubts) {
      expect(snapshot.transactions[1]?.memberState).toMatchObject({ kind: "unsettled", reason: { code: why } });
      expect(found(snapshot)).toEqual([]);
      expect(abortTransaction.targets(snapshot)[1]?.blockers).toHaveLength(1);
    }
  });

  it("is aborted only through its partition's leader, which is then checked to confirm the abort", () => {
    const snapshot = seen(withResponses);
    const { steps, goal } = abortTransaction.plan(snapshot, "payments-1");
    const marker = { producerId: 1000, producerEpoch: 0, transactionResult: false, coordinatorEpoch: 0 };
    expect(steps.map(({ node, effect }) => [node, "body" in effect ? effect.body : null])).toEqual([
      ["k1", { markers: [{ ...marker, topics: [{ name: "payments", partitionIndexes: [1] }] }] }],
    ]);
    const missing = (now: ReturnType<typeof seen>) =>
      goal.map(({ code, facts }) => kafkaEvaluators[code]?.(now, facts)?.code ?? "shown");
    expect(missing(snapshot)).toEqual(["kafka/transaction-still-open"]);
    expect(missing(seen({}))).toEqual(["shown"]);
  });
});
