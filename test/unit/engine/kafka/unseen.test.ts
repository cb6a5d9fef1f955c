import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { createMessage } from "../../../../contract/i18n/message";
import type { Engine, MemberReadings } from "../../../../main/engine/engine";
import { kafka } from "../../../../main/engine/kafka";
import type { KafkaProbes } from "../../../../main/engine/kafka/probes";
import { kafkaEvaluators } from "../../../../main/engine/kafka/recovery/judges";
import { rollingRestart } from "../../../../main/engine/kafka/recovery/rolling-restart";
import type { kafkaSettings } from "../../../../main/engine/kafka/settings";
import { buildKafkaSnapshot, type KafkaSnapshot } from "../../../../main/engine/kafka/snapshot";
import { assessAltered, codesOf, offered } from "../../../support/altered";
import { replay, type Alter } from "../../../../tools/record/case";
import { assessMembers } from "../../../../tools/record/judged";

type Members = readonly MemberReadings<typeof kafkaSettings, KafkaProbes>[];

const engine = kafka.open((opened) => opened as unknown as Engine<typeof kafkaSettings, KafkaProbes, KafkaSnapshot>);
const assessed = (members: Members): Assessment => assessMembers(engine, "kafka", members);
const without = (name: string, ...gone: readonly string[]): Members =>
  replay(engine, name).filter(({ memberConfig }) => !gone.includes(memberConfig.member));
const tableOf = ({ consistency }: Assessment, name: string) =>
  consistency.tables.find((one) => one.name === `kafka/table.${name}`);

/** The healthy cluster with one server as another case has it, while all others tell what they told before. */
function healthyWith(member: string, name: string): Members {
  const other = replay(engine, name).find(({ memberConfig }) => memberConfig.member === member);
  return replay(engine, "healthy").map((one) => (one.memberConfig.member === member ? (other ?? one) : one));
}

describe("a server that has just died, before Kafka has noticed", () => {
  it("counts for no partition: no other broker may be stopped", () => {
    const members = healthyWith("k1", "member-killed");
    const seen = assessed(members);
    expect(offered(seen).filter((one) => /restart-server k|rolling/.test(one))).toEqual(["kafka/restart-server k1"]);
    expect(seen.ifGone.find(({ member }) => member === "k2")?.level).toBe("critical");
    expect(kafkaEvaluators["kafka/holds.rack-spared"]?.(buildKafkaSnapshot(members), { members: "k2" })).not.toBeNull();
  });

  it("counts for no majority: no other controller may be stopped", () => {
    const gone = replay(engine, "quorum-lost").find(({ memberConfig }) => memberConfig.member === "q1")?.readings;
    const leader = buildKafkaSnapshot(replay(engine, "healthy")).quorum?.leader;
    const dead = leader === 101 ? "q2" : "q1";
    const members = replay(engine, "healthy").map((one) =>
      one.memberConfig.member === dead ? { ...one, readings: gone ?? one.readings } : one,
    );
    expect(offered(assessed(members)).filter((one) => one.includes("restart-server q"))).toEqual([
      `kafka/restart-server ${dead}`,
    ]);
  });
});

it("a controller that answers is back only when it has caught up with the leader", () => {
  const healthy = buildKafkaSnapshot(replay(engine, "healthy"));
  const serves = (behindMs: number) => {
    const quorum = healthy.quorum === null ? null : { ...healthy.quorum, read: new Map([[101, behindMs]]) };
    return kafkaEvaluators["kafka/holds.serves"]?.({ ...healthy, quorum }, { member: "q1" })?.code;
  };
  expect([serves(500), serves(8_000)]).toEqual([undefined, "kafka/does-not-serve"]);
});

it("what a dead controller wrote down last is no word against the others", () => {
  const { witnesses } = assessAltered("kafka", "leader-killed", (raw) => raw).consistency;
  expect(witnesses.map(({ verdict }) => verdict)).toEqual(["unknown", "unknown", "holds"]);
});

it("no rolling restart begins while a server cannot be read, which would never be seen to be back", () => {
  expect(rollingRestart.objections(buildKafkaSnapshot(replay(engine, "refused")))).toEqual([
    createMessage("kafka/not-read", { member: "k3" }),
  ]);
});

describe("a broker that is not in the inventory", () => {
  it("is named, and no table of groups or directories is called complete", () => {
    const seen = assessed(without("throttle-left", "k3"));
    expect(seen.findings.map(({ code, facts }) => [code, facts["members"]])).toContainEqual([
      "kafka/ServersUnwatched",
      "k3 (3)",
    ]);
    expect(["groups", "directories"].map((name) => tableOf(seen, name)?.complete)).toEqual([false, false]);
  });

  it("is said to be left out of a rolling restart", () => {
    const { warnings } = rollingRestart.plan(buildKafkaSnapshot(without("healthy", "k3")), "all");
    expect(warnings).toContainEqual(createMessage("kafka/warning.unwatched", { members: "k3 (3)" }));
  });
});

describe("where the leading controller cannot be read, brokers hand the question on to it", () => {
  it("so partitions are judged, and nobody is called without a leader", () => {
    const seen = assessAltered("kafka", "leader-unread", (raw, probe) =>
      probe === "layout" ? raw.replaceAll(/"leaderId":\d+/g, '"leaderId":-1') : raw,
    );
    expect(codesOf(seen)).toEqual(["kafka/PartitionsOffline", "kafka/ServerNotRead"]);
  });

  it("and so where no controller is in the inventory, or only a dead one", () => {
    const brokers = without("leader-unread", "q1", "q2", "q3");
    expect(codesOf(assessed(brokers))).toEqual(["kafka/ServersUnwatched"]);
    expect(assessed(brokers).tolerances.map(({ tolerates }) => tolerates)).toEqual([1, 1, 1, 1]);
    const dead = replay(engine, "quorum-lost").filter(({ memberConfig }) => memberConfig.member === "q1");
    expect(codesOf(assessed([...brokers, ...dead]))).not.toContain("kafka/NoQuorum");
  });
});

describe("the lag of a consumer group", () => {
  const cellsOf = (seen: Assessment, group: string) =>
    tableOf(seen, "groups")
      ?.rows.filter(({ subject }) => subject === group)
      .flatMap(({ cells }) => cells.slice(1).map((one) => (one.state === "known" ? one.value : one.reason.code)));
  const seenWith = (alter: Alter): Assessment => assessAltered("kafka", "consumer-lag", alter);

  it("is told with whether it grows", () => {
    const seen = seenWith((raw) => raw);
    expect(cellsOf(seen, "archive")?.[3]).toBeGreaterThan(0);
    expect(cellsOf(seen, "billing")?.[3]).toBe(0);
  });

  it("is not zero where it never committed", () => {
    const seen = seenWith((raw, probe) =>
      probe === "committed" ? raw.replaceAll(/"committedOffset":\d+/g, '"committedOffset":-1') : raw,
    );
    expect(cellsOf(seen, "billing")).toEqual(Array(4).fill("kafka/nothing-committed"));
  });

  it("is not zero where the ends of its partitions were not read", () => {
    const seen = seenWith((raw, probe) => (probe === "ends" ? raw.replaceAll('"errorCode":0', '"errorCode":56') : raw));
    expect(cellsOf(seen, "billing")).toEqual(Array(4).fill("kafka/offsets-untold"));
  });

  it("is judged also while it never gets its partitions shared out", () => {
    const unassigned = ({ assigned, ...rest }: Members[number]["readings"]): Members[number]["readings"] => ({
      ...rest,
      assigned:
        assigned.kind === "value"
          ? { ...assigned, value: new Map([...assigned.value.keys()].map((name) => [name, []])) }
          : assigned,
    });
    const members = replay(engine, "consumer-lag").map(({ readings, previous = readings, ...one }) => ({
      ...one,
      readings: unassigned(readings),
      previous: unassigned(previous),
    }));
    expect(codesOf(assessed(members))).toContain("kafka/GroupStandsStill");
  });

  it("is not taken from a broker that is out of service, which goes on telling what it knew", () => {
    const seen = seenWith((raw, probe) =>
      probe === "layout" ? raw.replace(/\{"nodeId":2,[^}]*\},?/, "").replace(",]", "]") : raw,
    );
    expect(codesOf(seen)).toContain("kafka/BrokerFenced");
    expect(cellsOf(seen, "billing")).toEqual([]);
    expect(tableOf(seen, "groups")?.complete).toBe(false);
  });
});

describe("a transaction that stays open", () => {
  const hangs = (alter: Alter) =>
    assessAltered("kafka", "transaction-hanging", alter)
      .findings.filter(({ code }) => code === "kafka/TransactionHangs" || code === "kafka/ServerPartlyRead")
      .map(({ code, level, reason }) => [code, level, reason?.code]);

  it("is a doubt where no coordinator tells of its producer", () => {
    const forgotten: Alter = (raw, probe) =>
      probe === "idleProducers" ? raw.replace(/"transactionStates":\[.*\]/, '"transactionStates":[]') : raw;
    expect(hangs(forgotten)).toEqual([["kafka/TransactionHangs", "unknown", "kafka/producer-untold"]]);
  });

  it("is a doubt where the leader of its partition refuses to tell of it", () => {
    const refused: Alter = (raw, probe) =>
      probe === "openWrites" ? raw.replace('"errorCode":0', '"errorCode":29') : raw;
    expect(hangs(refused)).toContainEqual(["kafka/ServerPartlyRead", "unknown", "kafka/answered-error"]);
  });

  it("does not hang by the word of a broker that is out of service", () => {
    const { transactions, servers } = buildKafkaSnapshot(replay(engine, "transaction-hanging"));
    const teller = transactions.find(({ memberState }) => memberState.kind === "hanging")?.leader;
    const id = servers.find(({ member }) => member === teller)?.nodeId;
    const fenced: Alter = (raw, probe) =>
      probe === "layout" ? raw.replace(new RegExp(`\\{"nodeId":${id},[^}]*\\},?`), "").replace(",]", "]") : raw;
    expect(hangs(fenced)).toEqual([]);
  });
});

it("a topic that is deleted between two questions leaves the settings of the others read", () => {
  const deleted: Alter = (raw, probe) =>
    probe === "configs"
      ? raw.replace('"results":[', '"results":[{"errorCode":3,"resourceType":2,"resourceName":"gone","configs":[]},')
      : raw;
  expect(codesOf(assessAltered("kafka", "healthy", deleted))).toEqual([]);
});
