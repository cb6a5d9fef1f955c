import { expect, it } from "vitest";
import type { Finding } from "../../../contract/model/health";
import type { EventActivePeriod } from "../../../contract/model/history/event-history";
import { listFindingSpans, buildEventTimeline, listLeaderChanges } from "../../../contract/logic/timeline";
import { explainTakeover } from "../../../contract/logic/explain-takeover";
import { addEventTraits } from "../../../main/base/migrations/format-4/judge-events";

const minuteMs = 60_000;

function finding(code: Finding["code"], level: Finding["level"], explainedBy: Finding["explainedBy"] = null): Finding {
  return { code, level, subject: { kind: "cluster" }, facts: {}, evidence: [], firstSeenAt: 0, explainedBy };
}
/** Builds a finding episode. `from` and `until` are in minutes. */
function found(from: number, until: number, one: Finding): EventActivePeriod {
  return { fromMs: from * minuteMs, untilMs: until * minuteMs, end: "over", told: { kind: "finding", finding: one } };
}
function role(from: number, member: string, name: string): EventActivePeriod {
  const told = addEventTraits({ kind: "role", member, role: `postgresql/role.${name}` });
  return { fromMs: from * minuteMs, untilMs: 100 * minuteMs, end: "lasts", told };
}

it("merges a finding that clears briefly and returns, at any level, into one occurrence", () => {
  const disk = "linux/DiskFull";
  const courses = listFindingSpans({
    episodes: [
      found(0, 10, finding(disk, "watch")),
      found(10, 12, finding(disk, "critical")),
      found(12.5, 20, finding(disk, "watch")),
      found(40, 41, finding(disk, "watch")),
    ],
  });
  expect(
    courses.map(({ fromMs, untilMs, times, finding: { level } }) => [
      fromMs / minuteMs,
      untilMs / minuteMs,
      times,
      level,
    ]),
  ).toEqual([
    [0, 20, 2, "critical"],
    [40, 41, 1, "watch"],
  ]);
  expect(courses.map(({ worsenedMs }) => worsenedMs)).toEqual([10 * minuteMs, undefined]);
});

it.each([
  ["hdfs/role.standby", "hdfs/role.active"],
  ["kafka/role.combined", "kafka/role.combined-leader"],
  ["redis-cluster/role.replica", "redis-cluster/role.master"],
])("detects a takeover when the role changes from %s to %s", (before, after) => {
  const reported = (fromMs: number, one: string): EventActivePeriod => ({
    fromMs,
    untilMs: fromMs + 1,
    end: "over",
    told: addEventTraits({ kind: "role", member: "m", role: one }),
  });
  expect(listLeaderChanges({ episodes: [reported(0, before), reported(1, after), reported(2, before)] })).toEqual([
    { kind: "leads", fromMs: 1, member: "m", role: after, before: null },
  ]);
});

it("reports the previous leader and the gap before a takeover, unless the previous leader is ambiguous", () => {
  const led = (member: string, until: number): EventActivePeriod => ({
    ...role(0, member, "primary"),
    untilMs: until * minuteMs,
    end: "over",
  });
  const next = [role(0, "p2", "standby"), role(8, "p2", "primary")];
  expect(listLeaderChanges({ episodes: [led("p1", 5), ...next] })[0]?.before).toEqual({
    member: "p1",
    gapMs: 3 * minuteMs,
  });
  expect(listLeaderChanges({ episodes: [led("p1", 5), led("p3", 6), ...next] })[0]?.before).toBeNull();
  const onlyUnread = [led("p1", 5), led("p3", 6), ...next, role(9, "p3", "primary")];
  expect(listLeaderChanges({ episodes: onlyUnread })[0]?.before?.member).toBe("p1");
  expect(listLeaderChanges({ episodes: next })[0]?.before).toBeNull();
});

it("lists takeovers, but omits secondary findings and unconfirmed findings that cleared", () => {
  const happened = buildEventTimeline(
    {
      episodes: [
        role(0, "p1", "primary"),
        role(0, "p2", "standby"),
        found(5, 8, finding("postgresql/NoPrimary", "critical")),
        found(5, 8, finding("postgresql/StandbyCut", "degraded", "postgresql/NoPrimary")),
        found(6, 6.5, finding("linux/Unreachable", "unknown")),
        role(8, "p2", "primary"),
        role(9, "p1", "standby"),
      ],
    },
    [],
  );
  expect(
    happened.map((one) => (one.kind === "finding" ? one.finding.code : one.kind === "leads" ? one.member : "")),
  ).toEqual(["postgresql/NoPrimary", "p2"]);
});

function logged(at: number, member: string, code: string): EventActivePeriod {
  const atMs = at * minuteMs;
  return {
    fromMs: atMs,
    untilMs: atMs,
    end: "over",
    told: {
      kind: "log",
      member,
      code,
      level: "watch",
      atMs,
      text: "",
      ...(code.endsWith("link-lost") && { noticesLoss: true }),
    },
  };
}

it("reports the previous leader, the detecting member and the findings for each of two consecutive failovers", () => {
  const led = (from: number, until: number, member: string): EventActivePeriod => ({
    ...role(from, member, "primary"),
    untilMs: until * minuteMs,
    end: "over",
  });
  const episodes = [
    ...[led(0, 5, "p1"), role(0, "p2", "standby"), role(0, "p3", "standby")],
    ...[
      logged(4, "p2", "postgresql/log.interrupted"),
      logged(4.5, "p3", "postgresql/log.link-lost"),
      logged(4.6, "p2", "postgresql/log.link-lost"),
    ],
    ...[found(5, 6, finding("postgresql/NoPrimary", "critical")), led(6, 8, "p2"), role(8, "p3", "primary")],
  ];
  const reported = listLeaderChanges({ episodes }).map((one) => {
    const { noticed, steps } = explainTakeover(one, { episodes }, []);
    return [one.before?.member, noticed?.member, steps.map(({ kind }) => kind)];
  });
  expect(reported).toEqual([
    ["p1", "p3", ["log", "log", "finding"]],
    ["p2", undefined, []],
  ]);
});

it("does not treat a link that broke minutes earlier as the first sign of a failover", () => {
  const episodes: EventActivePeriod[] = [
    { ...role(0, "p1", "primary"), untilMs: 5 * minuteMs, end: "over" },
    role(0, "p2", "standby"),
    logged(2, "p3", "postgresql/log.link-lost"),
    logged(4.9, "p2", "postgresql/log.link-lost"),
    role(6, "p2", "primary"),
  ];
  expect(explainTakeover(listLeaderChanges({ episodes })[0]!, { episodes }, []).noticed?.member).toBe("p2");
});

it("lists a repeating log line once, at its first occurrence", () => {
  const episodes = [1, 2, 9, 40].map((at) => logged(at, `p${at}`, "lost"));
  expect(buildEventTimeline({ episodes }, []).map(({ fromMs }) => fromMs / minuteMs)).toEqual([1, 40]);
});

it("searches the entire monitoring gap for the cause of an unobserved failover", () => {
  const asleep: EventActivePeriod = { ...role(0, "p2", "standby"), untilMs: 10 * minuteMs, end: "unwatched" };
  const episodes = [asleep, logged(180, "p2", "postgresql/log.link-lost"), role(480, "p2", "primary")];
  const [takeover] = listLeaderChanges({ episodes });
  expect(takeover?.unwatchedFromMs).toBe(10 * minuteMs);
  expect(explainTakeover(takeover!, { episodes }, []).noticed?.fromMs).toBe(180 * minuteMs);
});
