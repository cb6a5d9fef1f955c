import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { createMessage } from "../../../../contract/i18n/message";
import type { Engine } from "../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { kafka } from "../../../../main/engines/kafka";
import type { KafkaProbes } from "../../../../main/engines/kafka/reading/probes";
import { kafkaEvaluators } from "../../../../main/engines/kafka/recovery/conditions";
import { rollingRestart } from "../../../../main/engines/kafka/recovery/rolling-restart";
import type { kafkaSettings } from "../../../../main/engines/kafka/settings";
import { buildKafkaSnapshot, type KafkaSnapshot } from "../../../../main/engines/kafka/snapshot";
import { assessAltered, listFindingCodes, listOfferedActions } from "../../../support/altered";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";
import { assessMembers } from "../../../../tools/record/evaluate-case";

type Members = readonly MemberProbeResults<typeof kafkaSettings, KafkaProbes>[];

const engine = kafka.open((opened) => opened as unknown as Engine<typeof kafkaSettings, KafkaProbes, KafkaSnapshot>);
const assessed = (members: Members): Assessment => assessMembers(engine, "kafka", members);
const without = (name: string, ...gone: readonly string[]): Members =>
  replayCase(engine, name).filter(({ memberConfig }) => !gone.includes(memberConfig.member));
const tableOf = ({ consistency }: Assessment, name: string) =>
  consistency.tables.find((one) => one.name === `kafka/table.${name}`);

/**
 * Returns the healthy cluster with one server's readings taken from another case. All other servers still report the
 * healthy state.
 */
function healthyWith(member: string, name: string): Members {
  const other = replayCase(engine, name).find(({ memberConfig }) => memberConfig.member === member);
  return replayCase(engine, "healthy").map((one) => (one.memberConfig.member === member ? (other ?? one) : one));
}

describe("a server that has just died, before Kafka has noticed", () => {
  it("does not count as a replica of any partition, so no other broker may be stopped", () => {
    const members = healthyWith("k1", "member-killed");
    const seen = assessed(members);
    expect(listOfferedActions(seen).filter((one) => /restart-server k|rolling/.test(one))).toEqual([
      "kafka/restart-server k1",
    ]);
    expect(seen.ifGone.find(({ member }) => member === "k2")?.level).toBe("critical");
    expect(kafkaEvaluators["kafka/holds.rack-spared"]?.(buildKafkaSnapshot(members), { members: "k2" })).not.toBeNull();
  });

  it("does not count toward the quorum, so no other controller may be stopped", () => {
    const gone = replayCase(engine, "quorum-lost").find(({ memberConfig }) => memberConfig.member === "q1")?.readings;
    const leader = buildKafkaSnapshot(replayCase(engine, "healthy")).quorum?.leader;
    const dead = leader === 101 ? "q2" : "q1";
    const members = replayCase(engine, "healthy").map((one) =>
      one.memberConfig.member === dead ? { ...one, readings: gone ?? one.readings } : one,
    );
    expect(listOfferedActions(assessed(members)).filter((one) => one.includes("restart-server q"))).toEqual([
      `kafka/restart-server ${dead}`,
    ]);
  });
});

it("a responding controller counts as recovered only after it has caught up with the leader", () => {
  const healthy = buildKafkaSnapshot(replayCase(engine, "healthy"));
  const serves = (behindMs: number) => {
    const quorum = healthy.quorum === null ? null : { ...healthy.quorum, read: new Map([[101, behindMs]]) };
    return kafkaEvaluators["kafka/holds.serves"]?.({ ...healthy, quorum }, { member: "q1" })?.code;
  };
  expect([serves(500), serves(8_000)]).toEqual([undefined, "kafka/does-not-serve"]);
});

it("a dead controller's last saved state does not count as disagreement with the others", () => {
  const { witnesses } = assessAltered("kafka", "leader-killed", (raw) => raw).consistency;
  expect(witnesses.map(({ verdict }) => verdict)).toEqual(["unknown", "unknown", "holds"]);
});

it("a rolling restart is blocked while a server is unreadable, because its restart could not be verified", () => {
  expect(rollingRestart.blockers(buildKafkaSnapshot(replayCase(engine, "refused")))).toEqual([
    createMessage("kafka/not-read", { member: "k3" }),
  ]);
});

describe("a broker that is not in the inventory", () => {
  it("is reported, and the tables of groups and directories are marked incomplete", () => {
    const seen = assessed(without("throttle-left", "k3"));
    expect(seen.findings.map(({ code, facts }) => [code, facts["members"]])).toContainEqual([
      "kafka/ServersUnwatched",
      "k3 (3)",
    ]);
    expect(["groups", "directories"].map((name) => tableOf(seen, name)?.complete)).toEqual([false, false]);
  });

  it("causes a warning that a rolling restart skips it", () => {
    const { warnings } = rollingRestart.plan(buildKafkaSnapshot(without("healthy", "k3")), "all");
    expect(warnings).toContainEqual(
      expect.objectContaining(createMessage("kafka/warning.unwatched", { members: "k3 (3)" })),
    );
  });
});

describe("when the leading controller is unreadable and brokers forward the query to it", () => {
  it("partitions are still checked, and the quorum is not reported as leaderless", () => {
    const seen = assessAltered("kafka", "leader-unread", (raw, probe) =>
      probe === "layout" ? raw.replaceAll(/"leaderId":\d+/g, '"leaderId":-1') : raw,
    );
    expect(listFindingCodes(seen)).toEqual(["kafka/PartitionsOffline", "kafka/ServerNotRead"]);
  });

  it("the same applies if the inventory has no controller, or only a dead one", () => {
    const brokers = without("leader-unread", "q1", "q2", "q3");
    expect(listFindingCodes(assessed(brokers))).toEqual(["kafka/ServersUnwatched"]);
    expect(assessed(brokers).tolerances.map(({ tolerates }) => tolerates)).toEqual([1, 1, 1, 1]);
    const dead = replayCase(engine, "quorum-lost").filter(({ memberConfig }) => memberConfig.member === "q1");
    expect(listFindingCodes(assessed([...brokers, ...dead]))).not.toContain("kafka/NoQuorum");
  });
});

describe("the lag of a consumer group", () => {
  const cellsOf = (seen: Assessment, group: string) =>
    tableOf(seen, "groups")
      ?.rows.filter(({ subject }) => subject === group)
      .flatMap(({ cells }) => cells.slice(1).map((one) => (one.state === "known" ? one.value : one.reason.code)));
  const seenWith = (alter: ResponseModifier): Assessment => assessAltered("kafka", "consumer-lag", alter);

  it("is reported with its trend", () => {
    const seen = seenWith((raw) => raw);
    expect(cellsOf(seen, "archive")?.[3]).toBeGreaterThan(0);
    expect(cellsOf(seen, "billing")?.[3]).toBe(0);
  });

  it("is not shown as zero if the group never committed", () => {
    const seen = seenWith((raw, probe) =>
      probe === "committed" ? raw.replaceAll(/"committedOffset":\d+/g, '"committedOffset":-1') : raw,
    );
    expect(cellsOf(seen, "billing")).toEqual(Array(4).fill("kafka/nothing-committed"));
  });

  it("is not shown as zero if the end offsets were not read", () => {
    const seen = seenWith((raw, probe) => (probe === "ends" ? raw.replaceAll('"errorCode":0', '"errorCode":56') : raw));
    expect(cellsOf(seen, "billing")).toEqual(Array(4).fill("kafka/offsets-untold"));
  });

  it("is checked even if the group never gets a partition assignment", () => {
    const unassigned = ({ assigned, ...rest }: Members[number]["readings"]): Members[number]["readings"] => ({
      ...rest,
      assigned:
        assigned.kind === "value"
          ? { ...assigned, value: new Map([...assigned.value.keys()].map((name) => [name, []])) }
          : assigned,
    });
    const members = replayCase(engine, "consumer-lag").map(({ readings, previous = readings, ...one }) => ({
      ...one,
      readings: unassigned(readings),
      previous: unassigned(previous),
    }));
    expect(listFindingCodes(assessed(members))).toContain("kafka/GroupStandsStill");
  });

  it("is not read from an out-of-service broker, which reports stale data", () => {
    const seen = seenWith((raw, probe) =>
      probe === "layout" ? raw.replace(/\{"nodeId":2,[^}]*\},?/, "").replace(",]", "]") : raw,
    );
    expect(listFindingCodes(seen)).toContain("kafka/BrokerFenced");
    expect(cellsOf(seen, "billing")).toEqual([]);
    expect(tableOf(seen, "groups")?.complete).toBe(false);
  });
});

describe("a transaction that stays open", () => {
  const hangs = (alter: ResponseModifier) =>
    assessAltered("kafka", "transaction-hanging", alter)
      .findings.filter(({ code }) => code === "kafka/TransactionHangs" || code === "kafka/ServerPartlyRead")
      .map(({ code, level, reason }) => [code, level, reason?.code]);

  it("is named by the group that it holds back", () => {
    const { findings } = assessed(replayCase(engine, "transaction-hanging"));
    expect(findings.find(({ code }) => code === "kafka/GroupHeldBack")?.parts?.[0]).toMatchObject({
      parts: expect.arrayContaining([expect.objectContaining({ name: "till-8" })]),
    });
  });

  it("is unconfirmed if no coordinator reports its producer", () => {
    const forgotten: ResponseModifier = (raw, probe) =>
      probe === "idleProducers" ? raw.replace(/"transactionStates":\[.*\]/, '"transactionStates":[]') : raw;
    expect(hangs(forgotten)).toEqual([["kafka/TransactionHangs", "unknown", "kafka/producer-untold"]]);
  });

  it("is unconfirmed if its partition's leader refuses to describe it", () => {
    const refused: ResponseModifier = (raw, probe) =>
      probe === "openWrites" ? raw.replace('"errorCode":0', '"errorCode":29') : raw;
    expect(hangs(refused)).toContainEqual(["kafka/ServerPartlyRead", "unknown", "kafka/answered-error"]);
  });

  it("is not reported as hanging based on an out-of-service broker", () => {
    const { transactions, servers } = buildKafkaSnapshot(replayCase(engine, "transaction-hanging"));
    const teller = transactions.find(({ memberState }) => memberState.kind === "hanging")?.leader;
    const id = servers.find(({ member }) => member === teller)?.nodeId;
    const fenced: ResponseModifier = (raw, probe) =>
      probe === "layout" ? raw.replace(new RegExp(`\\{"nodeId":${id},[^}]*\\},?`), "").replace(",]", "]") : raw;
    expect(hangs(fenced)).toEqual([]);
  });
});

it("deleting a topic between two queries does not prevent reading the other topics' settings", () => {
  const deleted: ResponseModifier = (raw, probe) =>
    probe === "configs"
      ? raw.replace('"results":[', '"results":[{"errorCode":3,"resourceType":2,"resourceName":"gone","configs":[]},')
      : raw;
  expect(listFindingCodes(assessAltered("kafka", "healthy", deleted))).toEqual([]);
});
