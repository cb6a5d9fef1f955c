import { describe, expect, it } from "vitest";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import type { Engine } from "../../../../main/engines/api/engine";
import { listRules } from "../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { findings as kafkaFindings } from "../../../../main/engines/kafka/health/findings";
import { createKafkaProbes, type KafkaProbes } from "../../../../main/engines/kafka/reading/probes";
import { electUncleanLeaders } from "../../../../main/engines/kafka/recovery/elect-unclean";
import { kafkaEvaluators } from "../../../../main/engines/kafka/recovery/conditions";
import { restartServer } from "../../../../main/engines/kafka/recovery/restart";
import { kafkaSettings } from "../../../../main/engines/kafka/settings";
import { buildKafkaSnapshot } from "../../../../main/engines/kafka/snapshot";
import type { Reading } from "../../../../main/remote/probe/probe";
import { assessAltered, listFindingCodes } from "../../../support/altered";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof kafkaSettings, KafkaProbes>[];

const parts = { id: "kafka", settings: kafkaSettings, reading: { probes: createKafkaProbes } };
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof kafkaSettings, KafkaProbes, unknown>, name);

function withValue<T>(reading: Reading<T>, change: (value: T) => T): Reading<T> {
  return reading.kind === "value" ? { ...reading, value: change(reading.value) } : reading;
}

/** Returns the findings, each with the reason if it is unconfirmed. */
function found(members: Members): readonly (readonly [string, string | undefined, unknown])[] {
  const snapshot = buildKafkaSnapshot(members);
  return listRules(kafkaFindings).flatMap((rule) =>
    rule
      .find(snapshot)
      .map(
        ({ unconfirmedReason }) => [rule.code, unconfirmedReason?.code, unconfirmedReason?.facts["members"]] as const,
      ),
  );
}

describe("when no controller is seen as the leader", () => {
  const unknownCodes = ["kafka/PartitionsNotTold", "kafka/partitions-of-the-past", undefined];

  it("the quorum is not reported as leaderless if a controller outside the inventory may lead", () => {
    const all = recorded("healthy");
    const leader = buildKafkaSnapshot(all).quorum?.leader;
    const withoutLeader = all.filter(({ memberConfig }) => memberConfig.settings.nodeId !== leader);
    expect(found(withoutLeader)).toEqual([
      ["kafka/NoQuorum", "kafka/controllers-unread", String(leader)],
      unknownCodes,
    ]);
    const onlyBrokers = withoutLeader.filter(({ memberConfig }) => memberConfig.settings.isBroker);
    expect(found(onlyBrokers)).toEqual([unknownCodes]);
  });

  it("the quorum is not reported as leaderless if a running controller's role is unknown, as when it requires a login", () => {
    const refused = recorded("healthy").map((one): Members[number] => {
      const { quorum } = one.readings;
      const reason = { code: "wire/connection-lost", facts: {} } as const;
      const failed: typeof quorum = { kind: "failed", reason, evidence: quorum.evidence };
      return one.memberConfig.settings.isBroker ? one : { ...one, readings: { ...one.readings, quorum: failed } };
    });
    expect(found(refused)[0]).toEqual(["kafka/NoQuorum", "kafka/controllers-unread", "q1, q2, q3"]);
  });
});

describe("brokers that are cut off from the controllers", () => {
  const cutOff = (ids: readonly number[], forMs = 60_000): Members =>
    recorded("healthy").map((one): Members[number] => {
      const quorum = withValue(one.readings.quorum, (value) => ({
        ...value,
        read: new Map([...value.read].map(([id, behindMs]) => [id, ids.includes(id) ? forMs : behindMs])),
      }));
      return { ...one, readings: { ...one.readings, quorum } };
    });

  it("are not trusted when they report that everything is healthy", () => {
    expect(found(recorded("healthy"))).toEqual([]);
    expect(buildKafkaSnapshot(cutOff([1])).layout?.from.member).toBe("k2");
    expect(found(cutOff([1, 2, 3]))).toEqual([["kafka/PartitionsNotTold", "kafka/partitions-of-the-past", undefined]]);
  });

  it("do not outvote an up-to-date broker that reports leaderless partitions", () => {
    const members = cutOff([1, 2], 20_000).map((one): Members[number] => {
      const layout = withValue(one.readings.layout, (value) => ({
        ...value,
        partitions: value.partitions.map((partition) => ({ ...partition, leader: -1 })),
      }));
      return one.memberConfig.member === "k3" ? { ...one, readings: { ...one.readings, layout } } : one;
    });
    expect(found(members).map(([code]) => code)).toContain("kafka/PartitionsOffline");
  });

  it("are not shown as in service and are not restarted", () => {
    const snapshot = buildKafkaSnapshot(cutOff([1, 2, 3]));
    expect(kafkaEvaluators["kafka/holds.serves"]?.(snapshot, { member: "k1" })?.code).toBe("kafka/partitions-untold");
    const offered = restartServer.targets(snapshot).filter(({ blockers }) => blockers.length === 0);
    expect(offered.map(({ target }) => target)).toEqual(["q1", "q2", "q3"]);
  });
});

it("a deliberately single-replica partition accepts writes although the cluster default requires two in-sync replicas", () => {
  const single: ResponseModifier = (raw, probe) =>
    probe === "layout"
      ? raw.replace(
          /"leaderId":(\d+),"leaderEpoch":(\d+),"replicaNodes":\[[^\]]*\],"isrNodes":\[[^\]]*\]/g,
          '"leaderId":$1,"leaderEpoch":$2,"replicaNodes":[$1],"isrNodes":[$1]',
        )
      : raw;
  expect(listFindingCodes(assessAltered("kafka", "healthy", single))).not.toContain("kafka/PartitionsReadOnly");
});

describe("an empty consumer group whose topic still receives messages", () => {
  /** The group's committed offset in the previous recorded poll. */
  const committedBefore = 1080;
  const left =
    (committed: number, name = "archive"): ResponseModifier =>
    (raw, probe) => {
      const renamed = raw.replaceAll('"groupId":"archive"', `"groupId":"${name}"`);
      if (probe === "committed") return renamed.replace('"committedOffset":1380', `"committedOffset":${committed}`);
      return renamed
        .replaceAll('"groupState":"Stable"', '"groupState":"Empty"')
        .replace(/"members":\[.*?\](?=,"authorizedOperations")/g, '"members":[]');
    };
  const describeResult = (alter: ResponseModifier): readonly unknown[] =>
    assessAltered("kafka", "consumer-lag", alter)
      .findings.filter(({ code }) => code.startsWith("kafka/Group"))
      .map(({ code, facts }) => [code, facts["group"]]);

  it("is reported as abandoned if it has committed nothing while new messages arrived", () => {
    expect(describeResult(left(committedBefore))).toEqual([["kafka/GroupLeftAlone", "archive"]]);
  });

  it("is reported as falling behind if it committed offsets since the previous poll", () => {
    expect(describeResult(left(1380))).toEqual([["kafka/GroupFallsBehind", "archive"]]);
  });
});

it.each([
  ["VersionsDiffer", "m1", /("metadata.version","minVersion":\d+,"maxVersion":)21/, "$125"],
  ["UpgradeNotFinalized", "m", /"maxVersionLevel":21/, '"maxVersionLevel":19'],
  ["RackMissing", "m", /"rack":"rack-2"/, '"rack":null'],
  ["FilesNearLimit", "m1", /^(usage \d+) \d+ \d+/, "$1 1000 1024"],
])("reports only %s", (code, whose, was, is) => {
  const alter: ResponseModifier = (raw, _probe, member) => (member.startsWith(whose) ? raw.replace(was, is) : raw);
  expect(listFindingCodes(assessAltered("kafka", "healthy-combined", alter))).toEqual([`kafka/${code}`]);
});

describe("a partition whose last in-sync replica was killed", () => {
  const killed = (change: (readings: Members[number]["readings"]) => Members[number]["readings"] = (same) => same) =>
    buildKafkaSnapshot(
      recorded("last-copy-killed").map((one) =>
        one.memberConfig.member === "k1" ? { ...one, readings: change(one.readings) } : one,
      ),
    );

  it("suggests starting that broker and no action that loses messages", () => {
    const { findings, recoveries } = assessAltered("kafka", "last-copy-killed", (raw) => raw);
    const acts = listSuggestedActions(
      findings.find(({ code }) => code === "kafka/PartitionsOffline")!,
      findings,
      recoveries,
    );
    expect(acts.map(({ action, target, objections }) => [action, target, ...objections])).toEqual([
      ["kafka/restart-server", "k1"],
    ]);
  });

  it("reports what an unclean election would lose, and never claims that it loses nothing", () => {
    expect(electUncleanLeaders.plan(killed(), "notes").warnings[0]?.facts).toMatchObject({ messages: 7 });
    const unread = killed((all) => ({ ...all, checkpoint: withValue(all.checkpoint, () => new Map()) }));
    expect(electUncleanLeaders.plan(unread, "notes").warnings[0]?.code).toBe("kafka/warning.loses-unknown");
  });

  it("is not offered an unclean election while that broker is starting", () => {
    const running = { kind: "running", pid: 7, isStopped: false, ageMs: 900 } as const;
    const starting = killed((all) => ({ ...all, liveness: withValue(all.liveness, () => running) }));
    expect(electUncleanLeaders.targets(starting)).toMatchObject([{ blockers: [{ code: "kafka/may-come-back" }] }]);
  });
});

it("lists the consumer groups that losing a broker would affect", () => {
  const alone: ResponseModifier = (raw, probe) =>
    probe === "layout" ? raw.replaceAll(/"isrNodes":\[[^\]]*\]/g, '"isrNodes":[1,2]') : raw;
  const gone = assessAltered("kafka", "consumer-lag", alone).ifGone.find(({ member }) => member === "k1");
  expect(gone?.outcome.facts).toMatchObject({ groups: "archive, billing" });
});
