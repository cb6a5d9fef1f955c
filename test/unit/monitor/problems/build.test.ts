// What a problem says about itself, and the levels that follow from it.
import { describe, expect, it } from "vitest";
import { getFindingSubjectKey } from "../../../../contract/logic/acceptance";
import { buildProblemsAlone } from "../../../../main/monitor/problems/build";
import { noCircumstances } from "../../../../main/monitor/problems/circumstances";
import { emptyProblemMemory, rememberServers } from "../../../../main/monitor/problems/memory";
import { applyOrigins } from "../../../../main/monitor/problems/origins";
import { comesWithAbsence } from "../../../../main/monitor/problems/scene";
import {
  ago,
  causing,
  cluster,
  createAssessment,
  createPoll,
  critical,
  doubt,
  find,
  host,
  judge,
  lacksCopy,
  lostHost,
  marked,
  name,
  noLeader,
  nowMs,
  on,
  outline,
  part,
  play,
  say,
  stopped,
  suspected,
  warning,
} from "./scenes";

const earlier = (findings, states) => createAssessment(findings, states, { takenAt: nowMs - 60_000 });
const listLevels = (all) => all.map(({ level }) => level);
const windowOn = (node) => ({ windows: new Map([[node, { node, sinceMs: 0, untilMs: Infinity, reason: "" }]]) });
const record = (more) => ({ events: { ...noCircumstances.events, ...more } });

describe("a problem", () => {
  it("is named after its critical symptom, and begins with it", () => {
    const causeRules = [{ code: "db/Warning", explains: ["db/Critical"] }];
    expect(judge([warning(on("b"), ago(90)), critical(on("b"), ago(5))], {}, { causeRules }).problems).toMatchObject([
      { root: { code: "db/Warning" }, headline: { code: "db/Critical" }, level: "critical", startedAt: nowMs - 5_000 },
    ]);
  });

  it.each([
    ["of a server that crashes at each start begins with its absence", stopped("b", { exit: "crashed" }), 60_000],
    ["or with its finding, if that is older", stopped("b", { exit: "crashed" }, ago(90)), 90_000],
    ["of an orderly stop begins with that stop", stopped("b", { exit: "orderly" }), 1_000],
    ["of lost data begins with the loss", critical(part("b"), { exit: "crashed" }), 1_000],
    ["of a server that was not away begins with its finding", stopped("c", { exit: "crashed" }), 1_000],
  ])("%s", (_, finding, ageMs) => {
    const { problems } = play([earlier([], { b: "unread" }), createAssessment([finding], { b: "stopped" })]);
    expect(nowMs - problems[0].startedAt).toBe(ageMs);
  });

  it.each([
    [
      "of the whole cluster has every absent server",
      [noLeader(), warning(on("a"), causing("clients-refused now"))],
      ["b", "c"],
    ],
    ["of one server has only that", [critical(on("b"))], ["b"]],
    ["of a host has its servers", [warning(host("c"))], ["c"]],
    ["of the cluster that is no outage has no server", [warning(cluster)], []],
    ["of a running server has none", [warning(on("a"))], []],
    ["that is only a warning has none", [warning(on("b"), { level: "watch" })], []],
    ["that is over has none", [warning(on("b"), marked("past-event"))], []],
  ])("%s", (_, findings, members) => {
    expect(judge(findings, { b: "stopped", c: "hung" }).problems[0].absentMembers).toEqual(members);
  });

  it("says what clients get because of it alone", () => {
    const findings = [stopped("b"), stopped("c"), warning(on("a")), noLeader(ago(600))];
    const assessment = createAssessment(findings, { b: "stopped", c: "stopped" });
    Object.assign(assessment.members[1], { isAwaited: true });
    expect(play([assessment]).problems.map(({ service }) => service)).toEqual(["part", "all", "all", "none"]);
  });

  it("is no part of a sound cluster", () => {
    const sound = buildProblemsAlone(createPoll(createAssessment()));
    expect(sound).toMatchObject({ level: "ok", unknowns: 0, problems: [] });
    expect([sound.events, sound.accepted]).toEqual([undefined, undefined]);
  });

  it("is made of a crash that is over, which leaves the level alone", () => {
    const crash = { member: "b", kind: "killed", hasInterrupted: true, count: 1, atMs: 0, recordedAtMs: 0 };
    const assessment = judge([], {}, record({ crashes: [crash] }));
    expect(outline(assessment)).toEqual(["Crashed b"]);
    expect(assessment).toMatchObject({
      level: "ok",
      events: [{ level: "degraded", traits: ["past-event", "interruption"] }],
    });
  });

  it("is not made of an accepted warning", () => {
    const finding = warning(on("b"), { level: "watch" });
    const acceptances = [{ key: getFindingSubjectKey(finding), untilMs: null }];
    expect(judge([finding], {}, { acceptances })).toMatchObject({ level: "ok", problems: [], accepted: [{ finding }] });
  });
});

describe("the levels", () => {
  it("are those of the worst finding about each server and host", () => {
    const assessment = judge([warning(on("a")), lostHost("b"), critical(host("c"))], { b: "lost" });
    expect(assessment).toMatchObject({ level: "critical", unknowns: 1 });
    expect(listLevels(assessment.nodes)).toEqual(["ok", "unknown", "critical"]);
    expect(assessment.members[0].level).toBe("degraded");
  });

  it("leave a server that cannot be read unknown, even without a finding", () => {
    expect(listLevels(judge([], { b: "unread" }).members)).toEqual(["ok", "unknown", "ok"]);
  });

  it("show a host in maintenance as a warning, and keep what is an effect among its findings", () => {
    const unread = doubt(on("b"), { reason: lostHost("b").reason });
    const assessment = judge([lostHost("b"), unread], { b: "lost" }, windowOn("b"));
    expect(assessment.setAside.map((one) => [name(one), one.explainedBy])).toEqual([
      ["NodeUnreachable b", null],
      ["Unread b", "linux/NodeUnreachable"],
    ]);
    expect([assessment.members, assessment.nodes].map(listLevels)).toEqual([
      ["ok", "watch", "ok"],
      ["ok", "watch", "ok"],
    ]);
  });

  it("show the servers of a planned stop as warnings, and a host that is switched off as unknown", () => {
    const findings = [stopped("a"), stopped("b"), lostHost("c"), doubt(on("c"), { reason: lostHost("c").reason })];
    const known = { platform: { stop: { operator: "ops", at: 0, members: ["a", "b", "c"] } } };
    const all = [...findings, find("backup/Failed", "degraded", on("a"))];
    const assessment = judge(all, { a: "stopped", b: "stopped", c: "lost" }, known);
    expect(assessment.setAside.map(({ explainedBy }) => explainedBy)).toEqual(
      findings.map(() => "platform/PlannedStop"),
    );
    expect([assessment.members, assessment.nodes].map(listLevels)).toEqual([
      ["degraded", "watch", "watch"],
      ["ok", "ok", "unknown"],
    ]);
  });
});

describe("a proved fault on a", () => {
  const proof = { diagnosis: { causes: [{ message: say("x/disk-full"), origin: "a", certainty: "proved" }] } };
  const lag = (member, ...more) => warning(on(member), proof, ...more);

  it("stands above the servers that suffer, since the first did, with what they all lead to", () => {
    const findings = [
      lag("b", ago(5), causing("data-lost on-failure"), { evidence: ["1"] }),
      lag("c", ago(9), causing("data-lost on-failure"), { evidence: ["2"], level: "watch" }),
      find("db/Old", "watch", on("a")),
      find("db/Other", "degraded", on("c")),
    ];
    const assessment = judge(findings);
    expect(outline(assessment)).toEqual(["ServerAtFault a < Warning b < Warning c", "Old a", "Other c"]);
    expect(listLevels(assessment.findings)).toEqual(["degraded", "degraded", "degraded", "watch", "degraded"]);
    expect(assessment.findings[0]).toMatchObject({
      ...ago(9),
      facts: { member: "a", affected: "b, c" },
      consequences: ["data-lost on-failure"],
      evidence: ["1", "2"],
    });
  });

  it("is found through the diagnosis that an earlier poll began", () => {
    expect(outline(judge([warning(on("b"))], {}, { findDiagnosis: () => proof.diagnosis }))).toEqual([
      "ServerAtFault a < Warning b",
    ]);
  });

  it.each([
    ["if that server has a problem already", [lag("b"), stopped("a")], ["Warning b", "Stopped a"]],
    ["for an outage", [lag("b", { level: "critical" })], ["Warning b"]],
    ["for a finding about the cluster", [warning(cluster, proof)], ["Warning"]],
    ["for an effect of another finding", [find("db/Cause", "degraded", on("b")), lag("b")], ["Cause b < Warning b"]],
  ])("gets no finding of its own %s", (_, findings, problems) => {
    expect(outline(judge(findings, {}, { causeRules: [{ code: "db/Cause", explains: ["db/Warning"] }] }))).toEqual(
      problems,
    );
  });

  it("that a command finds after its poll raises the levels, and is taken back with its diagnosis", () => {
    const polled = judge([warning(on("b"), { level: "watch" })]);
    expect(applyOrigins(polled)).toBe(polled);
    const blamed = applyOrigins({ ...polled, findings: [lag("b", { level: "watch" })] });
    expect(listLevels([blamed, ...blamed.members])).toEqual(["degraded", "degraded", "degraded", "ok"]);
    expect(applyOrigins(blamed).findings).toEqual(blamed.findings);
    const findings = blamed.findings.map((one) => ({ ...one, diagnosis: undefined }));
    expect(applyOrigins({ ...blamed, findings }).findings).toMatchObject([{ code: "db/Warning", causedBy: null }]);
  });
});

it.each([
  ["a doubt about anything", doubt(part("b")), true],
  ["a lag", warning(on("b")), true],
  ["a stop, whatever it leads to", stopped("b", causing("some-clients-refused now")), true],
  ["a warning of a distant harm", warning(on("b"), { level: "watch" }, causing("data-lost eventually")), true],
  ["a passing refusal", warning(on("b"), marked("run-effect"), causing("some-clients-refused now")), true],
  ["a critical finding", critical(on("b")), false],
  ["a fault of a slot", warning(part("b")), false],
  ["a failed start", warning(on("b"), { kind: "start-failure" }), false],
  ["a refusal", warning(on("b"), causing("some-clients-refused now")), false],
  ["damaged data", warning(on("b"), causing("data-lost now")), false],
  ["a filling disk", warning(host("b"), causing("clients-refused eventually")), false],
])("whether %s comes with a host's absence", (_, finding, comes) => expect(comesWithAbsence(finding)).toBe(comes));

describe("the memory", () => {
  const remember = (...polls) => polls.reduce((memory, poll) => rememberServers(memory, poll, []), emptyProblemMemory);

  it.each([
    [{ a: "stopped" }, ["a"]],
    [{ a: "replica", b: "leads" }, ["b"]],
  ])("has the last leader after %j", (states, leaders) => {
    expect(remember(earlier([], {}), createAssessment([], states)).leaders).toEqual(leaders);
  });

  it.each([
    ["goes back to the first sound poll", {}, createAssessment([lacksCopy()]), nowMs - 60_000],
    ["begins at a server's return", { b: "unread" }, createAssessment(), nowMs],
    ["ends with an unreadable server", {}, createAssessment([], { b: "unread" }), null],
    ["ends with a failed one", {}, createAssessment([lacksCopy(), stopped("b")]), null],
  ])("of soundness %s", (_, states, poll, sinceMs) => {
    expect(remember(earlier([], states), poll).soundSinceMs).toBe(sinceMs);
  });

  it("has since when each server is away, and when each host last was", () => {
    const memory = remember(earlier([], { a: "lost", b: "lost" }), createAssessment([], { b: "hung", c: "lost" }));
    expect(Object.fromEntries(memory.absences)).toMatchObject({
      b: { sinceMs: nowMs - 60_000 },
      c: { sinceMs: nowMs },
    });
    expect(memory.absences.has("a")).toBe(false);
    expect(Object.fromEntries(memory.unreachableAtMs)).toEqual({ a: nowMs - 60_000, b: nowMs - 60_000, c: nowMs });
  });

  it.each([
    ["its host is silent", lostHost("b"), true],
    ["it times out", doubt(on("b"), { reason: say("wire/silent") }), true],
    ["it refuses connections", doubt(on("b"), { reason: say("ssh/dial-refused") }), false],
    ["another host is silent", lostHost("c"), false],
  ])("has whether a server left without an answer: %s", (_, finding, isSilent) => {
    const poll = createAssessment([warning(on("b")), finding, noLeader(suspected)], { b: "unread" });
    expect(remember(poll).absences.get("b")?.beganSilently).toBe(isSilent);
  });
});
