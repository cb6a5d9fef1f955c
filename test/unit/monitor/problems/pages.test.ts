import { describe, expect, it } from "vitest";
import { getFindingMessage } from "../../../../contract/logic/findings";
import { alertChannelDefaults } from "../../../../contract/model/alerts";
import { emptyAlertState } from "../../../../main/reporting/alerts/state";
import { createAlertTranslator, formatAlertText } from "../../../../main/reporting/alerts/text";
import { updateAlertsFromPoll } from "../../../../main/reporting/alerts/channels";
import { findings as hdfsFindings } from "../../../../main/engines/hdfs/health/findings";
import { buildProblems } from "../../../../main/monitor/problems/build";
import { noCircumstances } from "../../../../main/monitor/problems/circumstances";
import { emptyEventRecord } from "../../../../main/monitor/problems/events/record";
import { markFenced } from "../../../../main/monitor/problems/failovers";
import { emptyProblemMemory } from "../../../../main/monitor/problems/memory";
import { getCaseEngine } from "../../../../tools/gallery/recorded-fleet";
import { openWindows, readState, startFakeWatch, startMs } from "../../../support/fake-watch";
import { listClusterOutages } from "../../../../contract/logic/history/outages";
import { summarizePeriod } from "../../../../contract/logic/history/period";
import { catalogues } from "../../../../main/catalogue";

const beganMs = 1_000_000;

/** A recorded state that began at `beganMs` and has lasted for some seconds. */
function see(id, seconds) {
  const recorded = readState(id).assessment;
  const findings = recorded.findings.map((one) => ({ ...one, firstSeenAt: beganMs }));
  return { ...recorded, findings, takenAt: beganMs + seconds * 1_000, tookMs: 500 };
}

/** Returns the events that a default channel gets from these polls. */
function send(polls, { leaders = ["pg-1"], soundSinceMs = null, translator = codesOnly, ...known } = {}) {
  let memory = { ...emptyProblemMemory, leaders, soundSinceMs };
  const state = polls.reduce((before, assessment) => {
    const causeRules = getCaseEngine(`${assessment.engine}/`).open(({ health }) => health.rules);
    const poll = { assessment, causeRules, isUpstreamLost: false, heardLeader: null, staleAfter: () => 30_000 };
    const built = buildProblems(poll, { ...noCircumstances, ...known }, memory);
    memory = built.memory;
    return updateAlertsFromPoll(before, {
      assessment: built.assessment,
      cluster: { clusterId: "c", name: "c", engine: assessment.engine },
      channels: [{ ...alertChannelDefaults, name: "ops" }],
      flapping: [],
      translator,
    });
  }, emptyAlertState);
  return state.queues.flatMap(({ events }) => events);
}
const codesOnly = { has: () => true, format: ({ code }) => code };

/** The log of each stopped server shows that it ended in this way. */
function endAs(kind, { members }) {
  const stopped = members.filter(({ roleTraits }) => roleTraits?.includes("stopped"));
  const exit = { sign: "stopped", kind, wasLeader: false, startedAtMs: null, runningAtMs: null, noticedAtMs: beganMs };
  return { ...emptyEventRecord, exits: stopped.map(({ member }) => ({ ...exit, member })) };
}
const listSent = (assessment, known) => send([assessment], known).map(({ code }) => code.split("/")[1]);

function markError(finding, hasError) {
  const traits = finding.traits.filter((one) => one !== "server-error");
  return { ...finding, traits: hasError ? [...traits, "server-error"] : traits };
}

const stepOn = (member, startedAt = beganMs - 1_000) => ({
  step: { changes: true, node: member, title: { facts: { member } } },
  startedAt,
  endedAt: null,
});
const switchover = {
  action: "",
  traits: ["switchover"],
  risk: "R2",
  target: "pg-2",
  operator: "ops",
  state: "running",
  approvedAt: beganMs - 2_000,
  endedAt: null,
  steps: [stepOn("pg-1")],
};

describe("the outage of a run", () => {
  it.each([
    ["is quiet on course", 20, {}, []],
    ["is quiet in a poll that began before the run succeeded", 20, { state: "done", endedAt: beganMs + 19_900 }, []],
    ["pages when it overruns", 61, {}, ["NoPrimary"]],
    ["pages when the run fails", 5, { state: "failed", endedAt: beganMs + 4_900 }, ["NoPrimary"]],
    ["pages when it outlasts the run", 20, { state: "done", endedAt: beganMs + 10_000 }, ["NoPrimary"]],
    ["pages if it began before the first step", 5, { steps: [stepOn("pg-1", beganMs + 1)] }, ["NoPrimary"]],
    [
      "pages if the run restarts another server",
      5,
      { traits: ["restarts-leader"], steps: [stepOn("pg-2")] },
      ["NoPrimary"],
    ],
  ])("%s", (_what, seconds, change, sent) => {
    expect(listSent(see("postgresql/primary-killed", seconds), { runs: [{ ...switchover, ...change }] })).toEqual(sent);
  });

  it("explains neither two primaries nor a lost host", () => {
    expect(listSent(see("postgresql/two-primaries", 5), { runs: [switchover] })).toContain("TwoPrimaries");
    const lost = see("postgresql/primary-host-gone", 35);
    const leaders = lost.members.filter(({ role }) => role.state === "missing").map(({ member }) => member);
    expect(listSent(lost, { runs: [switchover], leaders })).toContain("NoPrimary");
  });
});

describe("maintenance", () => {
  function listSentInWindow(assessment, { isWanted = (_member) => true, sinceMs = 0, exit = "orderly" } = {}) {
    const hosts = assessment.members.filter(isWanted).map(({ node }) => node);
    const known = { windows: openWindows(hosts, sinceMs), events: endAs(exit, assessment) };
    return listSent(assessment, known);
  }

  it.each([
    ["of all hosts covers an outage", 500, {}, []],
    ["covers it for ten minutes only", 601, {}, ["NoPrimary"]],
    ["of one host does not", 5, { isWanted: ({ member }) => member === "pg-1" }, ["NoPrimary"]],
    ["does not cover a kill", 5, { exit: "killed" }, ["NoPrimary"]],
    ["does not cover a stop that nothing shows to be orderly", 5, { exit: "unknown" }, ["NoPrimary"]],
    ["that began later does not", 5, { sinceMs: beganMs + 1 }, ["NoPrimary"]],
  ])("%s", (_what, seconds, window, sent) => {
    expect(listSentInWindow(see("postgresql/primary-killed", seconds), window)).toEqual(sent);
  });

  it("covers the pause of shard allocation before the node is stopped", () => {
    const seen = see("elasticsearch/settings-left", 100);
    const paused = { ...seen, findings: seen.findings.filter(({ code }) => code.endsWith("AllocationDisabled")) };
    const inWindow = listSentInWindow(paused, { isWanted: ({ member }) => member === "es3" });
    expect([listSent(paused, { soundSinceMs: 0 }), inWindow]).toEqual([["AllocationDisabled"], []]);
  });

  it("does not cover two primaries", () => {
    expect(listSentInWindow(see("postgresql/two-primaries", 5))).toContain("TwoPrimaries");
  });

  it("covers the replicas that a stopped broker takes away, if its own host is the one", () => {
    const assessment = see("kafka/member-killed", 60);
    const isStopped = ({ roleTraits }) => roleTraits?.includes("stopped") === true;
    const running = assessment.members.find((one) => !isStopped(one));
    expect(listSentInWindow(assessment, { isWanted: isStopped })).toEqual([]);
    expect(listSentInWindow(assessment, { isWanted: (one) => one === running })).toEqual(["ServerStopped"]);
  });

  it("covers the blocks that a stopped DataNode leaves with one replica", () => {
    const seen = see("hdfs/datanode-killed", 200);
    const lacking = seen.findings.find(({ code }) => code === "hdfs/BlocksUnderReplicated");
    const code = "hdfs/LastReplicas";
    const last = { ...lacking, code, level: "degraded", explainedBy: null, traits: hdfsFindings[code].traits };
    const assessment = { ...seen, findings: [last] };
    const inWindow = listSentInWindow(assessment, {
      isWanted: ({ roleTraits }) => roleTraits?.includes("stopped") === true,
    });
    expect([listSent(assessment), inWindow]).toEqual([["LastReplicas"], []]);
  });

  it("makes an outage planned, unless it overruns", () => {
    const state = (fromMs, plannedWork) => ({
      fromMs,
      untilMs: fromMs + 10,
      end: "over",
      told: { kind: "level", level: "critical", service: "none", plannedWork },
    });
    const count = (...episodes) =>
      summarizePeriod({ fromMs: 0, untilMs: 20, watched: [], episodes }, []).incidents.length;
    const work = { code: "assess/work.maintenance", facts: {} };
    expect([count(state(0, work)), count(state(0, work), state(10))]).toEqual([0, 1]);
  });
});

it.each([
  [20, beganMs - 5_000, false],
  [31, beganMs - 5_000, true],
  [5, beganMs, true],
])("two Sentinel masters for %d s, with all servers up since %d, page: %s", (seconds, soundSinceMs, pages) => {
  expect(listSent(see("redis-sentinel/split-view", seconds), { soundSinceMs }).includes("SplitView")).toBe(pages);
});

it("keeps a takeover between two polls as an incident, although the old leader's return was expected", () => {
  const span = (from, until, told) => ({ fromMs: from * 1_000, untilMs: until * 1_000, end: "over", told });
  const lead = (member) => ({ kind: "role", member, role: "redis-sentinel/role.master", roleTraits: ["leads"] });
  const stopped = see("redis-sentinel/after-master-killed", 0).findings.find(({ kind }) => kind === "stopped");
  const plannedWork = { code: "assess/work.handover", facts: {} };
  const episodes = [
    span(0, 100, lead(stopped.subject.member)),
    span(0, 100, { ...lead("successor"), role: "redis-sentinel/role.replica", roleTraits: ["replica"] }),
    span(100, 130, { kind: "finding", finding: stopped }),
    span(103, 200, lead("successor")),
    span(130, 145, { kind: "level", level: "critical", service: "all", plannedWork }),
  ];
  expect(listClusterOutages({ episodes }, [])).toMatchObject([{ fromMs: 103_000, severity: "takeover" }]);
});

it.each([
  [20, false],
  [31, true],
])("a restarted master that awaits its demotion for %d s pages: %s", (seconds, pages) => {
  const seen = see("redis-sentinel/split-view", seconds);
  const split = seen.findings.find(({ code }) => code === "redis-sentinel/SplitView");
  const findings = [{ ...split, traits: [...split.traits, "rejoining"] }];
  expect(listSent({ ...seen, findings }).includes("SplitView")).toBe(pages);
});

it.each([
  [5, false, []],
  [31, false, ["ApplierStopped"]],
  [5, true, ["ApplierStopped"]],
])("an applier that is stopped %d s after a backup was seen, with error: %s, sends %j", (seconds, hasError, sent) => {
  const assessment = see("mysql/threads-stopped", 600);
  const stopped = assessment.findings.find(({ code }) => code === "mysql/ApplierStopped");
  const backup = { name: "mysqldump", firstSeenAtMs: beganMs, lastSeenAtMs: assessment.takenAt - seconds * 1_000 };
  const findings = [markError(stopped, hasError)];
  expect(listSent({ ...assessment, findings }, { backups: new Map([[stopped.subject.member, backup]]) })).toEqual(sent);
});

it("sends a member that stays unreadable once, as a warning", () => {
  const polls = [60, 121, 300, 900].map((seconds) => see("postgresql/one-node-unreachable", seconds));
  expect(send(polls)).toMatchObject([{ type: "firing", level: "degraded", at: beganMs + 121_000 }]);
});

it("does not say that a lost host is back when its outage ends", () => {
  const lost = see("postgresql/primary-host-gone", 40);
  const replaced = { ...lost, findings: [] };
  expect(send([lost, replaced, replaced])).toContainEqual(
    expect.objectContaining({ type: "resolved", title: "alerts/resolved.served" }),
  );
});

it("advises against starting a server that has been down since its fence", () => {
  const stopped = see("postgresql/old-primary-stopped", 20).findings.find(({ kind }) => kind === "stopped");
  const advise = (endedAt) => {
    const fence = { ...switchover, traits: [], state: "done", target: stopped.subject.member, endedAt };
    const scene = { runs: [fence], isFence: () => true, events: emptyEventRecord };
    return getFindingMessage(markFenced(stopped, scene), () => true, "remedy").code;
  };
  expect([advise(beganMs), advise(beganMs - 600_000)]).toEqual(["assess/stays-fenced", `${stopped.code}.remedy`]);
});

it.each([
  [false, []],
  [true, ["NoLeader"]],
])("Patroni without a leader for a moment, with a crashed server: %s, sends %j", (hasError, sent) => {
  const assessment = see("patroni/no-leader", 10);
  const outage = assessment.findings.find(({ code }) => code === "patroni/NoLeader");
  const findings = [markError(outage, hasError)];
  expect(listSent({ ...assessment, findings }, { soundSinceMs: 0 })).toEqual(sent);
});

it.each([
  ["postgresql/primary-host-gone", ["NoPrimary"]],
  ["kafka/member-killed", ["ServerStopped"]],
  ["redis-cluster/replica-killed", ["NodeStopped"]],
  ["zookeeper/leader-killed", ["ServerStopped"]],
  ["hive/database-down", ["NoMetastore"]],
  ["redis-cluster/replica-link-down", ["ReplicaLinkDown"]],
  ["hbase/server-hung", ["DaemonHung"]],
  ["cassandra/one-node-silent", ["NodeUnreachable"]],
  ["elasticsearch/disk-full", ["IndicesBlockedByDisk"]],
  ["etcd/no-space", ["AlarmNoSpace"]],
  ["flink/application-killed", ["ApplicationEnded"]],
  ["redis-sentinel/master-unseen", ["NoMaster"]],
  ["redis-sentinel/no-quorum-master-killed", ["NoMaster"]],
  ["redis-sentinel/split-view", ["SplitView"]],
  ["cassandra/schemas-differ-4", ["Split"]],
  ["mysql/threads-stopped", ["ApplierStopped", "ReceiverStopped"]],
  ["redis-cluster/writes-refused", ["MemoryNearLimit", "WritesRefused"]],
  ["redis-cluster/slot-open", ["SlotOpen"]],
  ["postgresql/checksum-failures", ["ChecksumFailures", "StandbyNotStreaming"]],
  ["postgresql/one-node-silent", ["ServerNotRead"]],
  ["flink/leader-unknown", ["LeaderUnknown"]],
  ["patroni/failsafe", ["StoreLost"]],
])("sends one alert for each problem of %s", (id, sent) => expect(listSent(see(id, 100)).sort()).toEqual(sent));

it.each([
  [50, ["kafka/ServerStopped"]],
  [61, ["kafka/ServerStopped", "kafka/PartitionsLackReplicas"]],
])("replicas that still lag %d s after their broker's return send %j", (seconds, sent) => {
  const later = see("kafka/member-killed", 100 + seconds);
  const findings = later.findings.filter(({ code }) => code === "kafka/PartitionsLackReplicas");
  expect(send([see("kafka/member-killed", 100), { ...later, findings }]).map(({ code }) => code)).toEqual(sent);
});

it("ends a page with the recovery that `status` suggests", () => {
  expect(send([see("postgresql/primary-killed", 20)])[0].remedy).toMatch(/cli\/next.repair$/);
});

it.each([
  [20, 1],
  [31, 2],
])("an outage that outlasts the one that paged by %d s makes %d pages", (seconds, count) => {
  const [first, later] = [100, 100 + seconds].map((age) => see("kafka/two-brokers-killed", age));
  const findings = later.findings.filter(({ code }) => code === "kafka/PartitionsReadOnly");
  expect(send([first, { ...later, findings }])).toHaveLength(count);
});

it.each([
  [[5, 10, 20], ["firing NoQuorum"]],
  [
    [5, 31, 36],
    ["firing NoQuorum", "firing PartitionsReadOnly", "resolved NoQuorum"],
  ],
])("an outage that took another form, polled %j s later, sends %j", (ages, sent) => {
  const keep = (name, seconds, firstSeenAt) => {
    const seen = see("kafka/two-brokers-killed", seconds);
    const finding = seen.findings.find(({ code }) => code === "kafka/PartitionsReadOnly");
    return { ...seen, findings: [{ ...finding, code: `kafka/${name}`, firstSeenAt }] };
  };
  const later = ages.map((age) => keep("PartitionsReadOnly", 100 + age, beganMs + 100_000));
  const events = send([keep("NoQuorum", 99, beganMs), ...later]);
  expect(events.map(({ type, code }) => `${type} ${code.split("/")[1]}`)).toEqual(sent);
});

it("does not page again for a symptom that was hidden for a poll", () => {
  const [first, hidden, later] = [100, 110, 120].map((age) => see("kafka/two-brokers-killed", age));
  const findings = later.findings.filter(({ code }) => code === "kafka/PartitionsReadOnly");
  const events = send([first, { ...hidden, findings: [] }, { ...later, findings }]);
  expect(events.filter(({ type }) => type === "firing")).toHaveLength(1);
});

it("pages at once for an outage that its first poll showed below a stopped server", () => {
  const fired = startFakeWatch({ confirms: true }).pass(40, readState("hbase/all-stopped")).listFired();
  expect(fired).toMatchObject([{ level: "critical", code: "hbase/NoZooKeeper" }]);
  expect(fired[0].at - startMs).toBeLessThan(10_000);
});

it("does not wait out a reboot for a host whose key has changed", () => {
  const seen = see("postgresql/one-node-unreachable", 31);
  const findings = seen.findings.map((one) => ({ ...one, reason: { code: "ssh/host-key-changed", facts: {} } }));
  expect(send([{ ...seen, findings }])).toMatchObject([{ level: "degraded" }]);
});

it.each([
  [60, []],
  [91, ["kafka/ServerStopped"]],
])("a server that is not running %d s after its host's return sends %j", (seconds, sent) => {
  const away = see("kafka/member-killed", 0);
  const nodes = away.nodes.map((one) => ({ ...one, reachability: { state: "unreachable" } }));
  const events = send([{ ...away, nodes, findings: [] }, see("kafka/member-killed", seconds)]);
  expect(events.map(({ code }) => code)).toEqual(sent);
});

it.each([
  ["wire/password-missing", "degraded", true],
  ["wire/timed-out", "critical", false],
])("a rejected password on one server, and %s on another, is %s", (other, level, blamesPassword) => {
  const seen = see("postgresql/primary-host-gone", 40);
  const outage = { ...seen.findings.find((one) => one.mayBeCritical), isCorroborated: undefined };
  const unread = ["wire/password-missing", other].map((code, at) => ({
    ...{ code: "postgresql/MemberNotRead", level: "unknown", facts: {}, firstSeenAt: beganMs, explainedBy: null },
    subject: { kind: "member", member: seen.members[at].member },
    reason: { code, facts: {} },
  }));
  const events = send([{ ...seen, findings: [outage, ...unread] }]);
  expect(events.map((one) => [one.level, one.remedy === "investigate/labelled"])).toEqual([[level, blamesPassword]]);
});

it("gives the next step in a chat message that also has other events, as far as there is room", () => {
  const fired = { type: "firing", level: "critical", cluster: "c", title: "Down.", remedy: "Fail over." };
  const events = [{ ...fired, type: "resolved" }, { ...fired, level: "degraded", remedy: "x".repeat(800) }, fired];
  expect(formatAlertText(events, { format: () => "L" }, 500)).toBe(`${"[L] c: Down.\n".repeat(3)}Fail over.`);
});

it("sends one alert for STOP REPLICA on the only server that could take over", () => {
  const seen = see("mysql/threads-stopped", 100);
  const [first, second] = seen.findings.filter(({ code }) => code.endsWith("Stopped"));
  const code = "safety/FailoverBlocked";
  const blocked = { ...first, code, traits: seen.traits[code], consequences: [], subject: { kind: "cluster" } };
  expect(listSent({ ...seen, findings: [first, { ...second, subject: first.subject }, blocked] })).toHaveLength(1);
});

it.each([
  [20, []],
  [61, ["WalFillsDisk"]],
])("a forecast that has stood for %d s sends %j", (seconds, sent) => {
  const seen = see("postgresql/slot-inactive", seconds);
  const code = "postgresql/WalFillsDisk";
  const findings = [{ ...seen.findings[0], code, level: "critical", traits: seen.traits[code] }];
  expect(listSent({ ...seen, findings })).toEqual(sent);
});

it.each([
  ["pg-2", 300, "reachable", []],
  ["pg-2", 300, "connecting", ["ServerNotRead"]],
  ["pg-2", 601, "reachable", ["ServerNotRead"]],
  ["pg-3", 300, "reachable", ["ServerNotRead"]],
])(
  "while a run starts %s, pg-2 that is unreadable for %d s on a host that is %s sends %j",
  (member, seconds, state, sent) => {
    const seen = see("postgresql/one-node-silent", seconds);
    const nodes = seen.nodes.map((one) => (one.node === "pg-2" ? { ...one, reachability: { state } } : one));
    const runs = [{ ...switchover, traits: ["start"], steps: [stepOn(member)] }];
    expect(listSent({ ...seen, nodes }, { runs })).toEqual(sent);
  },
);

function diagnose(assessment, cause) {
  const diagnosis = { causes: [{ commands: [], ...cause }], ruledOut: [], unread: [], lastErrors: [], changes: [] };
  const findings = assessment.findings.map((one) => (one.kind === "stopped" ? { ...one, diagnosis } : one));
  return { ...assessment, findings };
}

it("adds a cause that is found while the page waits to be sent", () => {
  const explained = diagnose(see("postgresql/primary-killed", 8), { message: { code: "x/cause", facts: {} } });
  const findings = explained.findings.map((one) => ({ ...one, diagnosis: undefined, isInvestigating: true }));
  const early = { ...see("postgresql/primary-killed", 4), findings };
  expect(send([early])[0].remedy).not.toBe(send([explained])[0].remedy);
  expect(send([early, explained])).toMatchObject([{ at: early.takenAt, remedy: send([explained])[0].remedy }]);
});

it("filters a server's words in an alert, and leaves the remedy whole", () => {
  const remedy = "Set masterauth to the master's password.";
  const catalogue = { "investigate/labelled": "{{text}}", "x/cause": "{{error}}", "x/repair": remedy };
  const message = { code: "x/cause", facts: { error: "password=hunter2" } };
  const stopped = diagnose(see("postgresql/standby-stopped", 100), {
    message,
    repair: { code: "x/repair", facts: {} },
  });
  const [page] = send([stopped], { translator: createAlertTranslator(catalogue, "en") });
  expect(page.remedy).toContain("password=[removed]");
  expect(page.remedy).toContain(remedy);
});

describe("a weakness that keeps the servers from taking over", () => {
  const translator = createAlertTranslator(catalogues.en, "en");
  const listTexts = (assessment, known) => send([assessment], { translator, ...known }).map(({ remedy }) => remedy);

  it("is the cause of a probable outage, and lends it its repair", () => {
    const texts = listTexts(see("redis-sentinel/master-unseen", 40), { leaders: ["s1:6379"] });
    expect(texts).toEqual([expect.stringMatching(/No other server takes over.*quorum.*Start the stopped sentinels/s)]);
  });

  it("is named if it was a mere warning before the leader failed", () => {
    const outage = see("patroni/no-leader", 40);
    const paused = see("patroni/paused", 0).findings.find(({ code }) => code === "patroni/Paused");
    const others = outage.findings.filter(({ code }) => code !== paused.code);
    const findings = [...others, { ...paused, firstSeenAt: beganMs - 3_600_000 }];
    expect(listTexts({ ...outage, findings })[0]).toMatch(/Patroni is paused.*Resume Patroni/s);
    expect(listTexts({ ...outage, findings: others })[0]).not.toContain("No other server takes over");
  });
});
