import { describe, expect, it } from "vitest";
import { kafka } from "../../../../main/engines/kafka";
import { parseCommittedOffsets } from "../../../../main/engines/kafka/reading/group-parsers";
import { ServiceProtocolError } from "../../../../main/remote/probe/wire-error";
import { decodeResponse, encodeRequest } from "../../../../main/remote/probe/wire/kafka/codec";
import { queryAllKafkaResources } from "../../../../main/remote/probe/wire/kafka/lists";
import { sendKafkaRequestWithFallback } from "../../../../main/remote/probe/wire/kafka/wire";
import { listOfferedActions } from "../../../support/altered";
import {
  editCase,
  explainLogLine,
  listFindingLevels,
  listBlockerCodes,
  readAdvice,
  type UntypedValue,
} from "../../../support/field-cases";

/** Makes `payments` the consumer offsets topic and edits one probe's response. */
const editAnswer = (name: string, wanted: string, edit: (answer: UntypedValue) => void) =>
  editCase(kafka, name, (recorded, probe) => {
    const raw = recorded.replaceAll('"payments"', '"__consumer_offsets"');
    if (probe !== wanted) return raw;
    const answer = JSON.parse(raw);
    edit(answer);
    return JSON.stringify(answer);
  }).assess();
const findOffsets = (topics: UntypedValue[]) =>
  topics.find(({ name }) => name === "__consumer_offsets")?.partitions ?? [];

describe("addresses that Kafka advertises", () => {
  it("are reported if one broker advertises a loopback address", () => {
    const seen = editCase(kafka, "healthy", (raw) => raw.replaceAll('"host":"k3"', '"host":"localhost"')).assess();
    expect(seen.findings).toMatchObject([{ code: "kafka/AdvertisesLoopback", facts: { member: "k3" } }]);
  });

  it.each([
    ["EXTERNAL://:9094", ["degraded kafka/AdvertisesLoopback"]],
    ["EXTERNAL://127.0.0.1:9094", []],
  ])("are checked on a listener that Evenkeel does not use, bound to %s", (bound, levels) => {
    const configs = [
      { name: "listeners", value: `INTERNAL://:9092,${bound}` },
      { name: "advertised.listeners", value: "INTERNAL://k3:9092,EXTERNAL://localhost:9094" },
    ];
    const cluster = editCase(kafka, "healthy").answer(
      /k3/,
      "misadvertised",
      JSON.stringify({ results: [{ errorCode: 0, configs }] }),
    );
    expect(listFindingLevels(cluster.assess())).toEqual(levels);
  });

  it("raise no false alarm if a broker lacks the listener that is read", () => {
    const seen = editAnswer("healthy", "layout", (answer) => {
      answer.brokers = answer.brokers.filter(({ nodeId }: UntypedValue) => nodeId !== 3);
      for (const one of answer.topics.flatMap(({ partitions }: UntypedValue) => partitions))
        if (one.leaderId === 3) Object.assign(one, { leaderId: -1, errorCode: 72 });
    });
    expect(new Set(seen.findings.map(({ level }) => level))).toEqual(new Set(["unknown"]));
    expect(seen.findings.map(({ reason }) => reason?.code)).toContain("kafka/listener-not-on-all");
  });
});

describe("the consumer offsets topic", () => {
  it("is reported if it has only one replica", () => {
    const seen = editAnswer("healthy", "layout", ({ topics }) => {
      for (const one of findOffsets(topics)) one.replicaNodes = one.isrNodes = [one.leaderId];
    });
    expect(listFindingLevels(seen)).toEqual(["watch kafka/InternalTopicNotReplicated"]);
  });

  it.each([
    [6e9, "watch"],
    [6e11, "degraded"],
  ])("is reported when a partition has %d bytes", (bytes, level) => {
    const seen = editAnswer("healthy", "directories", ({ results }) => {
      for (const one of results.flatMap(({ topics }: UntypedValue) => findOffsets(topics)))
        one.partitionSize = one.partitionIndex === 1 ? bytes : 2e6;
    });
    expect(seen.findings[0]).toMatchObject({ level, facts: { partition: "__consumer_offsets-1" } });
  });
});

it.each([
  ["ERROR [kafka-log-cleaner-thread-0]: Error due to (kafka.log.LogCleaner)", "kafka/log.cleaner-failed"],
  [
    "kafka.common.InconsistentClusterIdException: The Cluster ID a doesn't match stored clusterId Some(b)",
    "kafka/log.cluster-id-mismatch",
  ],
])("explains the log line %s", (line, code) => expect(explainLogLine(kafka, line)).toBe(code));

describe("a login with limited permissions", () => {
  it("makes consumer lag unknown instead of absent", () => {
    const seen = editAnswer("consumer-lag", "committed", ({ groups }) => {
      for (const group of groups) Object.assign(group, { topics: [], errorCode: 30 });
    });
    expect(seen.findings.map(({ reason }) => reason?.code)).toContain("kafka/groups-denied");
  });

  it("makes log directories unknown instead of healthy", () => {
    const seen = editAnswer("directory-failed", "directories", (answer) => (answer.results = []));
    expect(seen.findings.map(({ reason }) => reason?.code)).toContain("kafka/directories-denied");
  });

  it.each([
    ["need the ALTER right", () => editCase(kafka, "healthy").answer(/^q/, "served", '{"errorCode":31}')],
    ["are older than 3.7", () => editCase(kafka, "healthy").fail(/^q/, ["served"], "wire/request-unknown")],
  ])("reads dedicated controllers that %s", (_, cluster) => {
    const seen = cluster().assess();
    expect(seen.level).toBe("ok");
    expect(listOfferedActions(seen)).toContain("kafka/rolling-restart all");
  });
});

describe("brokers before 3.0", () => {
  it("are queried separately for each group's offsets", async () => {
    // An empty version 7 response: no header tags, no throttle, no topics, no error, no tags.
    const empty = decodeResponse("OffsetFetch", 7, Buffer.from([0, 0, 0, 0, 0, 1, 0, 0, 0]));
    const topics = [{ name: "orders", partitions: [{ partitionIndex: 0, committedOffset: 7, errorCode: 0 }] }];
    const ask = (request: string, body: UntypedValue) => {
      if (request === "ListGroups") return Promise.resolve({ groups: [{ groupId: "billing" }] });
      return Promise.resolve(
        encodeRequest("OffsetFetch", 7, 1, body).includes("billing") ? { ...empty, topics } : empty,
      );
    };
    const answer = await queryAllKafkaResources({ ask } as never, "OffsetFetch", { group: "all" }, 1 << 20);
    expect(parseCommittedOffsets(JSON.stringify(answer)).get("billing")).toEqual(new Map([["orders-0", 7]]));
  });

  it("are sent a Metadata request if they lack DescribeCluster", async () => {
    const unknown = new ServiceProtocolError("request-unknown", { service: "Kafka", node: "k1" });
    const ask = (request: string) =>
      request === "Metadata" ? Promise.resolve({ clusterId: "c" }) : Promise.reject(unknown);
    expect(await sendKafkaRequestWithFallback({ ask } as never, "DescribeCluster", { endpointType: 1 }, 1)).toEqual({
      clusterId: "c",
    });
    await expect(
      sendKafkaRequestWithFallback({ ask } as never, "DescribeCluster", { endpointType: 2 }, 1),
    ).rejects.toBe(unknown);
  });
});

describe("Kafka with ZooKeeper", () => {
  const connect = () => editCase(kafka, "with-zookeeper").set(/./, { zooKeepers: "w1:2181/kafka" });
  const naming = (brokerid: number) =>
    connect()
      .answer(/./, "zooKeeper0", "Mode: standalone\n")
      .answer(
        /./,
        "controller0",
        JSON.stringify({ error: 0, data: Buffer.from(JSON.stringify({ brokerid })).toString("hex") }),
      );
  const controller = connect()
    .assess()
    .members.find(({ role }) => role.state === "known" && String(role.value).endsWith("leader"))!.member;
  const lose = () => connect().fail(/./, ["zooKeeper0"], "ssh/dial-refused", { problem: "Connection refused" });

  it("is healthy once ZooKeeper names its controller, which restarts last", () => {
    const cluster = naming(Number(controller.slice(1)));
    expect(cluster.assess().level).toBe("ok");
    expect(listOfferedActions(cluster.assess())).toContain("kafka/rolling-restart all");
    expect(cluster.plan("kafka/rolling-restart", "all").steps.at(-1).rollingMember).toBe(controller);
  });

  it("does not stop a broker while ZooKeeper names a different controller", () => {
    const seen = naming(9).assess();
    expect([listFindingLevels(seen), listOfferedActions(seen)]).toEqual([["watch kafka/RunsWithZooKeeper"], []]);
  });

  it("is critical without ZooKeeper", () => {
    expect(listFindingLevels(lose().assess())).toEqual(["critical kafka/NoZooKeeper"]);
    expect(readAdvice(lose().assess())).toContain("w1:2181");
  });

  it.each(["w1", "w2", "w3"])(
    "has offline partitions when %s also dies, and advises restoring ZooKeeper first",
    (broker) => {
      const seen = lose().kill(new RegExp(broker)).assess();
      expect(listFindingLevels(seen)).toContain("critical kafka/PartitionsOffline");
      expect(listBlockerCodes(seen, "kafka/restart-server", broker)).toEqual(["kafka/zookeeper-first"]);
    },
  );
});

it("shows a reassignment, whoever started it", () => {
  const seen = editAnswer(
    "healthy",
    "moving",
    (answer) => (answer.topics = [{ name: "orders", partitions: [{ partitionIndex: 0, addingReplicas: [3] }] }]),
  );
  expect(seen.findings).toMatchObject([{ code: "kafka/ReassignmentRunning", facts: { partitions: "orders-0" } }]);
});
