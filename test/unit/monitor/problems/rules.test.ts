// The single rules, on findings that have only what each rule reads. The other files play whole recordings.
import { describe, expect, it } from "vitest";
import { dropLeftovers } from "../../../../main/monitor/problems/aftermath";
import { listUnfinishedFailovers } from "../../../../main/monitor/problems/failovers";
import { linkSymptoms } from "../../../../main/monitor/problems/link";
import {
  addPeerEvidence,
  keepsFromReading,
  listUnreadHostFindings,
} from "../../../../main/monitor/problems/lost-hosts";
import { companionRules, effectRules } from "../../../../main/monitor/problems/symptoms";
import { explainByWork } from "../../../../main/monitor/problems/work/explain";
import { findHold } from "../../../../main/monitor/problems/work/holds";
import { expectFromRun } from "../../../../main/monitor/problems/work/runs";
import { getActiveMaintenance } from "../../../../main/monitor/problems/work/windows";
import { cluster, createScene, find, host, noLeader, nowMs, on, say, stopped, warning } from "./scenes";
import { identifyFinding } from "../../../../contract/logic/findings";

const outage = noLeader();
const exitOf = (member, kind, more = {}) => ({
  member,
  kind,
  wasLeader: false,
  runningAtMs: nowMs - 3_000,
  noticedAtMs: nowMs - 1_000,
  ...more,
});

describe("a symptom", () => {
  const refusal = (subject, more = {}) =>
    find("db/Full", "degraded", subject, { consequences: ["some-clients-refused now"], ...more });
  const failing = find("assess/RequestsFailing", "critical", on("b"), { traits: ["measured"] });
  const logged = (more = {}) => find("logs/NewError", "watch", on("b"), more);
  const refusing = { consequences: ["some-clients-refused now"] };
  const unfinished = find("problem/FailoverUnfinished", "degraded", on("a"));

  it.each([
    ["failing requests follow a refusal on their server, and keep their level", refusal(on("b")), failing, "critical"],
    ["or one of the whole cluster", refusal(cluster), { ...failing, level: "watch" }, "watch"],
    ["but not another server's", refusal(on("c")), failing, null],
    [
      "they follow an earlier logged error",
      refusal(on("b"), { code: "logs/NewError", firstSeenAt: 0 }),
      failing,
      "critical",
    ],
    ["but not a later one", refusal(on("b"), { code: "logs/NewError" }), failing, null],
    ["a logged error follows a fault of its server", warning(on("b")), logged(), "watch"],
    ["and counts as much as a refusal", refusal(on("b")), logged(), "degraded"],
    ["but not a fault of long ago", warning(on("b"), { firstSeenAt: 0 }), logged(), null],
    ["nor a past event", warning(on("b"), { traits: ["past-event"] }), logged(), null],
    ["nor a warning about its host", warning(host("b")), logged(), null],
    ["it follows a critical fault of its host", warning(host("b"), { level: "critical" }), logged(), "watch"],
    ["or a fault of the cluster", warning(cluster), logged(), "watch"],
    ["or a peer's failure", stopped("c"), logged(), "watch"],
    [
      "or a peer's broken replication",
      warning(on("c"), { consequences: ["replication-stops now"] }),
      logged(),
      "watch",
    ],
    ["but not a peer's other fault", warning(on("c")), logged(), null],
    ["one that fails requests follows the cluster's refusal", refusal(cluster), logged(refusing), "degraded"],
    ["but not its other faults", warning(cluster), logged(refusing), null],
    [
      "a slot of the old leader follows its failover",
      unfinished,
      find("db/Slot", "watch", on("b"), { traits: ["run-effect"] }),
      "watch",
    ],
    ["and so does a missing copy", unfinished, warning(cluster, { traits: ["absence-effect"] }), "degraded"],
    ["but not another warning", unfinished, find("db/Old", "watch", on("b")), null],
    [
      "nor a suspected outage on its server",
      unfinished,
      find("db/Unread", "unknown", on("a"), { mayBeCritical: true }),
      null,
    ],
    [
      "a leader's filling disk belongs to its outage",
      outage,
      warning(host("a"), { consequences: ["clients-refused eventually"] }),
      "degraded",
    ],
    [
      "but not that of a follower which runs",
      outage,
      warning(host("b"), { consequences: ["clients-refused eventually"] }),
      null,
    ],
    ["a server that failed with an outage belongs to it", outage, stopped("b"), "degraded"],
    ["but not one that failed later", { ...outage, firstSeenAt: nowMs - 60_000 }, stopped("b"), null],
  ])("%s", (_, cause, finding, level) => {
    const [, linked] = linkSymptoms([cause, finding], [...effectRules, ...companionRules], createScene());
    expect(linked.causedBy && linked.level).toBe(level);
  });

  it.each([
    [60_000, []],
    [100_000, [failing]],
  ])("in a measurement fades with a refusal that ended %i ms ago", (agoMs, kept) => {
    const scene = createScene({ memory: { refusals: [{ finding: refusal(on("b")), atMs: nowMs - agoMs }] } });
    expect(dropLeftovers([failing, outage], scene)).toEqual([...kept, outage]);
  });

  it.each([
    ["ends with the problem that explained it", -65_000, 0],
    ["stands alone once it goes on without that problem", -5_000, 1],
  ])("that is a logged error %s", (_name, lastLineAgoMs, count) => {
    const error = { ...logged(), felt: { basis: "log", fromMs: 0, untilMs: null, lastLineMs: nowMs + lastLineAgoMs } };
    const explainedErrors = new Map([[identifyFinding(error), nowMs - 70_000]]);
    expect(dropLeftovers([error], createScene({ memory: { explainedErrors } }))).toHaveLength(count);
  });
});

describe("a host that cannot be reached", () => {
  const lost = find("linux/NodeUnreachable", "unknown", host("a"), { reason: say("ssh/silent", { node: "a" }) });

  it.each([
    [say("ssh/jump-failed", { node: "a" }), true],
    [say("ssh/silent", { node: "b" }), false],
    [say("wire/refused", { node: "a" }), false],
    [undefined, false],
  ])("whether it explains a server's %j", (reason, explains) => {
    expect(keepsFromReading(lost, find("db/Unread", "unknown", on("b"), { reason }))).toBe(explains);
  });

  it("whose leader is still heard says so only in the cluster's suspected outage", () => {
    const doubts = [
      [cluster, true],
      [cluster, undefined],
      [on("a"), true],
    ].map(([subject, mayBeCritical]) => find("db/Doubt", "unknown", subject, { mayBeCritical }));
    const worded = addPeerEvidence(doubts, createScene({ heardLeader: { member: "a", receiver: "b" } }));
    expect(worded.map(({ reason }) => reason?.code)).toEqual(["assess/still-heard", undefined, undefined]);
  });

  it("is stood for by a doubt about the cluster, if its server has none", () => {
    const doubts = [
      [on("c"), []],
      [cluster, ["absence-effect"]],
      [cluster, []],
    ].map(([subject, traits]) => find("db/Doubt", "unknown", subject, { traits }));
    expect(listUnreadHostFindings(doubts, createScene({ unread: ["a"] }))).toEqual([doubts[2]]);
  });

  it.each([
    ["cannot be read", ["a"], { isLeader: true }, 1],
    ["can be read again", [], { isLeader: true }, 0],
    ["was last seen as a replica", ["a"], { isLeader: false, isStopped: false, seenAtMs: 2 }, 0],
  ])("keeps its failover open unless it is settled: the old leader %s", (_, unread, last, count) => {
    const memory = { absences: new Map([["a", { sinceMs: 0 }]]) };
    const scene = createScene({
      unread,
      memory,
      servers: [{ member: "a", ...last }],
      unfenced: [{ member: "a", node: "a", successor: "b", replacedAtMs: 1 }],
    });
    expect(listUnfinishedFailovers(scene)).toHaveLength(count);
  });
});

describe("an orderly restart", () => {
  const effect = (subject, ...traits) => find("db/Effect", "degraded", subject, { traits });
  const longAgo = { runningAtMs: nowMs - 60_000, noticedAtMs: nowMs - 50_000 };

  it.each([
    ["holds back its server's stop", stopped("b"), {}, [], true],
    ["even beside another failure", stopped("b"), {}, [stopped("c")], true],
    ["and a slow start", effect(on("b")), longAgo, [], true],
    ["and an interruption", outage, {}, [stopped("b"), effect(on("c"))], true],
    ["and a missing copy", effect(on("c"), "absence-effect"), {}, [], true],
    ["and a passing state of the cluster", effect(cluster, "run-effect"), {}, [], true],
    ["and of a follower, if it led", effect(on("c"), "run-effect"), { wasLeader: true }, [], true],
    ["but not of a follower otherwise", effect(on("c"), "run-effect"), {}, [], false],
    ["nor an interruption beside another failure", outage, {}, [stopped("c")], false],
    ["nor one that began long after the stop", outage, longAgo, [], false],
    ["nor a split brain", effect(on("b"), "split-brain"), {}, [], false],
    ["nor a failed start", { ...effect(on("b")), kind: "start-failure" }, {}, [], false],
    ["nor another fault of the cluster", effect(cluster), {}, [], false],
  ])("%s", (_, finding, exit, others, isHeld) => {
    const scene = createScene({ exits: [exitOf("b", "orderly", exit)] });
    expect(findHold(finding, finding, [finding, ...others], scene)?.kind).toBe(isHeld ? "restart" : undefined);
  });
});

describe("a switchover from a to b explains its interruption", () => {
  const stepOn = (member) => ({
    startedAt: nowMs - 5_000,
    endedAt: null,
    step: { node: member, title: say("step", { member }), changes: true, postconditions: [] },
  });
  const run = (...members) => ({
    state: "running",
    endedAt: null,
    approvedAt: nowMs - 6_000,
    target: "b",
    traits: ["switchover"],
    steps: members.map(stepOn),
  });

  it.each([
    ["while the old leader is stopped", run("a"), stopped("a"), [], true],
    ["and a follower that it restarts", run("a", "c"), stopped("c"), [], true],
    ["but not if another follower has stopped", run("a"), stopped("c"), [], false],
    ["nor if the successor has", run("a", "b"), stopped("b"), [], false],
    ["nor if the old leader has crashed", run("a"), stopped("a"), [exitOf("a", "crashed")], false],
    ["nor if it fails to start", run("a"), { ...stopped("a"), kind: "start-failure" }, [], false],
  ])("%s", (_, one, failure, exits, isExpected) => {
    expect(expectFromRun(outage, [outage, failure], createScene({ runs: [one], exits }))?.during).toBe(
      isExpected ? "run" : undefined,
    );
  });
});

describe("a platform's", () => {
  const disk = find("linux/DiskFull", "degraded", host("a"));

  it.each([
    [outage, true],
    [find("safety/FailoverBlocked", "degraded", cluster), true],
    [find("linux/NodeUnreachable", "unknown", host("a")), true],
    [find("assess/NoSuccessor", "degraded", cluster, { traits: ["run-effect"] }), true],
    [{ ...outage, traits: ["split-brain"] }, false],
    [disk, false],
  ])("run explains only what a stop or start does: %#", (finding, isExpected) => {
    const [explained] = explainByWork(
      [finding],
      createScene({ platform: { run: { operator: "operator", approvedAt: 0 } } }),
    ).counted;
    expect(explained.expected?.during).toBe(isExpected ? "run" : undefined);
  });

  it("stop sets aside neither a crash of a server that ran again, nor what is known about a host", () => {
    const aside = [stopped("a"), find("assess/NoSuccessor", "watch", cluster)];
    const findings = [...aside, stopped("b"), disk, find("assess/DiskFilling", "watch", host("a"))];
    const scene = createScene({
      exits: [exitOf("b", "crashed")],
      platform: { stop: { operator: "operator", at: 0, members: ["a"] } },
    });
    expect(explainByWork(findings, scene).setAside).toMatchObject(
      aside.map(({ code, subject }) => ({ code, subject })),
    );
  });
});

it.each([
  [null, nowMs - 1, ["a", "b"]],
  ["b", nowMs - 1, ["b"]],
  [null, nowMs - 5_000, []],
])("a saved window of %s from %i covers the hosts %j", (node, sinceMs, nodes) => {
  const windows = [{ node, reason: "", recurrence: null, sinceMs, forMs: 1_000 }];
  expect([
    ...getActiveMaintenance([], nowMs, { name: "db", nodes: [{ node: "a" }, { node: "b" }], windows }).keys(),
  ]).toEqual(nodes);
});
