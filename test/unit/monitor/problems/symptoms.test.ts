// Which findings make one problem, and so one alert.
import { describe, expect, it } from "vitest";
import { linkSymptoms } from "../../../../main/monitor/problems/link";
import { companionRules, effectRules } from "../../../../main/monitor/problems/symptoms";
import {
  ago,
  causing,
  cluster,
  createAssessment,
  createScene,
  critical,
  doubt,
  find,
  host,
  judge,
  lacksCopy,
  lostHost,
  marked,
  noLeader,
  on,
  outline,
  part,
  planned,
  play,
  say,
  seenOnce,
  stopped,
  suspected,
  warning,
} from "./scenes";

const rules = [...effectRules, ...companionRules];
const stopsCopy = causing("replication-stops now");
const refusesSome = causing("some-clients-refused now");

function isJoined(cause, finding, states = {}, known = {}) {
  const [, linked] = judge([cause, finding], states, known).findings;
  return linked.causedBy !== null;
}

describe("an effect that an engine has declared", () => {
  const causeRules = [
    { code: "db/Other" },
    { code: "db/Cause", explains: ["db/Warning", "db/Stopped", "db/Critical"] },
  ];
  const cause = (subject, ...more) => find("db/Cause", "degraded", subject, ...more);

  it.each([
    ["follows its cause on the same server", cause(on("b")), warning(on("b")), true],
    ["or on its host", cause(host("b")), warning(on("b")), true],
    ["or in the cluster", cause(cluster), warning(on("b")), true],
    ["or on the leader", cause(on("a")), warning(on("b")), true],
    ["but not on another follower", cause(on("c")), warning(on("b")), false],
    ["nor on another host", cause(host("c")), warning(on("b")), false],
    ["unless that concerns the whole cluster", cause(on("c"), marked("whole-cluster")), warning(on("b")), true],
    ["is no outage of another server than the leader", cause(on("a")), critical(on("b")), false],
    ["in the cluster follows any server", cause(on("c")), warning(cluster), true],
    ["on a host follows its server", cause(on("b")), warning(host("b")), true],
    ["on a slot follows its server", cause(on("b")), warning(part("b")), true],
    ["on a server follows its slot", cause(part("b")), warning(on("b")), true],
    ["on a slot follows that slot", cause(part("b")), warning(part("b")), true],
    ["but not another slot of the server", cause(part("b", "other")), warning(part("b")), false],
    ["follows an object that no one server holds", cause(part("")), warning(on("b")), true],
    ["or the outage of a shard", cause(part("c"), { level: "critical" }), warning(on("b")), true],
    ["needs a confirmed cause", cause(on("b"), { level: "unknown" }), warning(on("b")), false],
    ["or one that the next poll will confirm", cause(on("b"), seenOnce), warning(on("b")), true],
    ["must have been named", cause(on("b")), find("db/Old", "watch", on("b")), false],
    ["by that cause", find("db/Other", "degraded", on("b")), warning(on("b")), false],
    ["is no failure of a follower", cause(on("a")), stopped("b"), false],
    ["unless the cause comes of an absence", cause(on("a"), marked("absence-effect")), stopped("b"), true],
    ["is a failure up to 15 s after the cause", cause(cluster, ago(16)), stopped("b"), true],
    ["but not a later one", cause(cluster, ago(17)), stopped("b"), false],
  ])("%s", (_, one, finding, isEffect) => {
    const [, linked] = linkSymptoms([one, finding], effectRules, createScene({ causeRules }));
    expect(linked.explainedBy).toBe(isEffect ? "db/Cause" : null);
  });

  it("may have effects of its own, and a circle keeps its first finding as the root", () => {
    const codes = ["db/One", "db/Two", "db/Three"];
    const circle = codes.map((code, at) => ({ code, explains: [codes[(at + 1) % 3]] }));
    const findings = codes.map((code) => find(code, "degraded", on("b")));
    expect(outline(judge(findings, {}, { causeRules: circle }))).toEqual(["One b < Two b < Three b"]);
  });

  it("may be the refusal behind failing requests", () => {
    const failing = find("assess/RequestsFailing", "degraded", on("b"), marked("measured"));
    const findings = [cause(on("b")), warning(on("b"), refusesSome), failing];
    expect(outline(judge(findings, {}, { causeRules }))).toEqual(["Cause b < Warning b < RequestsFailing b"]);
  });

  it("does not become the cause of its own cause by a later rule", () => {
    const findings = [warning(on("b"), marked("measured")), critical(on("b"), refusesSome)];
    const known = { causeRules: [{ code: "db/Warning", explains: ["db/Critical"] }] };
    expect(outline(judge(findings, {}, known))).toEqual(["Warning b < Critical b"]);
  });

  describe("of work that is on course", () => {
    const outage = cause(cluster, planned, { level: "critical" });

    it.each([
      ["is expected with its outage", outage, warning(on("b")), true],
      ["unless it is an outage too", outage, critical(on("b")), false],
      ["or a crash", outage, stopped("b", { exit: "killed" }), false],
      ["is not hidden by an expected warning", cause(cluster, planned), warning(on("b")), false],
      ["unless it is expected itself", cause(cluster, planned), warning(on("b"), planned), true],
      ["stays expected under a fault", cause(cluster), warning(on("b"), planned), true],
    ])("%s", (_, one, finding, isEffect) => {
      const [, { explainedBy, expected }] = linkSymptoms([one, finding], rules, createScene({ causeRules }));
      expect([explainedBy, expected]).toEqual(isEffect ? ["db/Cause", planned.expected] : [null, undefined]);
    });
  });
});

it.each([
  ["an expected outage hides no failed server", noLeader(planned), stopped("b"), false],
  ["a fault takes in no server that was stopped on purpose", noLeader(), stopped("b", planned), false],
  ["an expected outage takes in the server that was stopped for it", noLeader(planned), stopped("b", planned), true],
])("%s", (_, outage, finding, joins) => {
  expect(linkSymptoms([outage, finding], rules, createScene())[1].causedBy !== null).toBe(joins);
});

describe("a server that cannot be read", () => {
  const keyless = { reason: say("ssh/no-key") };

  it.each([
    ["follows its host, if it has the same error", lostHost("b", keyless), doubt(on("b"), keyless), true],
    ["but not if it has another", lostHost("b"), doubt(on("b"), keyless), false],
    ["follows no other server with that error", doubt(on("c"), keyless), doubt(on("b"), keyless), false],
    ["follows what is known about it", warning(on("b")), doubt(on("b")), true],
    ["but not a mere warning", warning(on("b"), { level: "watch" }), doubt(on("b")), false],
    ["nor a fault of its host", warning(host("b")), doubt(on("b")), false],
    ["nor that of another server", warning(on("c")), doubt(on("b")), false],
    ["keeps a suspected outage apart", warning(on("b")), doubt(on("b"), suspected), false],
    ["and a doubt about its slot", warning(on("b")), doubt(part("b")), false],
    ["and a second fault", warning(on("b")), find("db/Other", "degraded", on("b")), false],
  ])("%s", (_, cause, finding, joins) => expect(isJoined(cause, finding, { b: "unread" })).toBe(joins));

  it.each(["replica", "lost"])("needs its own finding if it is %s", (b) => {
    expect(isJoined(warning(on("b")), doubt(on("b")), { b })).toBe(false);
  });

  it("is no reason to join two hosts that have the same error", () => {
    expect(isJoined(lostHost("b", keyless), lostHost("c", keyless), { b: "lost", c: "lost" })).toBe(false);
  });

  it("is not confused with a critical finding that awaits its second poll, as one of some host does", () => {
    expect(isJoined(critical(host("c"), seenOnce), critical(on("b"), seenOnce))).toBe(false);
  });
});

describe("failing requests", () => {
  const failing = find("assess/RequestsFailing", "critical", on("b"), marked("measured"));

  it.each([
    ["follow a refusal that concerns the whole cluster", warning(on("c"), refusesSome, marked("whole-cluster")), true],
    ["but not a fault that refuses nobody", warning(on("b")), false],
    ["nor a limit that is only a warning", warning(on("b"), refusesSome, { level: "watch" }), false],
    ["nor another measurement", warning(on("b"), refusesSome, marked("measured")), false],
  ])("%s", (_, cause, joins) => expect(isJoined(cause, failing)).toBe(joins));

  it.each([
    ["are dropped just after a probable outage", { isCorroborated: true }, []],
    ["but not after a mere doubt", {}, ["RequestsFailing b"]],
  ])("%s", (_, proof, expected) => {
    const polls = [createAssessment([noLeader(suspected, proof)]), createAssessment([failing])];
    expect(outline(play(polls))).toEqual(expected);
  });

  it("are the only effect of a refusal", () => {
    expect(isJoined(warning(on("b"), refusesSome), find("db/Other", "degraded", on("b")))).toBe(false);
  });
});

describe("a logged error", () => {
  const logged = (member, ...more) => find("logs/NewError", "watch", on(member), ...more);

  it.each([
    ["follows no other logged error", logged("b", ago(5), { level: "degraded", subject: cluster }), logged("b"), false],
    ["follows no mere warning", warning(on("b"), { level: "watch" }), logged("b"), false],
    [
      "that fails requests follows no refusal of a peer",
      warning(on("c"), refusesSome),
      logged("b", refusesSome),
      false,
    ],
  ])("%s", (_, cause, finding, joins) => expect(isJoined(cause, finding)).toBe(joins));

  it("follows the critical fault of a host that runs several servers", () => {
    const scene = createScene();
    scene.assessment.members[2].node = "b";
    expect(linkSymptoms([critical(host("b")), logged("c")], rules, scene)[1].explainedBy).toBe("db/Critical");
  });
});

describe("an unfinished failover", () => {
  const unfinished = (member) => find("problem/FailoverUnfinished", "degraded", on(member));

  it.each([
    ["stands for its old leader's lost host", lostHost("a"), true],
    ["and for its stop", stopped("a"), true],
    ["but not for its damaged data", warning(on("a"), causing("data-lost now")), false],
    ["nor for what may be critical in the next poll", critical(on("a"), seenOnce), false],
    ["nor for another server's lost host", lostHost("b"), false],
    ["nor for another server's broken replication", warning(on("b"), marked("run-effect")), false],
  ])("%s", (_, finding, joins) => expect(isJoined(unfinished("a"), finding)).toBe(joins));

  it("is a root even after its lost host in the list", () => {
    expect(outline(judge([lostHost("a"), unfinished("a")], { a: "lost" }))).toEqual([
      "FailoverUnfinished a < NodeUnreachable a",
    ]);
  });
});

describe("a split brain", () => {
  const split = (...more) => find("db/Split", "critical", cluster, marked("split-brain"), ...more);
  const threat = "clients-refused on-failure";

  it.each([
    ["stands for a handover", split(), warning(on("b"), marked("handover")), true],
    ["and for an interruption", split(), noLeader(), true],
    ["and for a missing copy", split(), lacksCopy(), true],
    ["and for a threat to the service", split(), warning(on("b"), causing(threat)), true],
    ["but not if data is at stake too", split(), warning(on("b"), causing(threat, "data-lost eventually")), false],
    ["nor for a refusal", split(causing("clients-refused now")), warning(on("b"), refusesSome), false],
    ["nor for any other fault", split(), warning(on("b")), false],
    ["nor for a mere warning", split(), lacksCopy({ level: "watch" }), false],
    ["nor for what is worse", split({ level: "degraded" }), noLeader(), false],
    ["nor for what began over two minutes later", split(ago(122)), lacksCopy(), false],
    [
      "stands for nothing while it is unconfirmed",
      split({ level: "watch" }),
      warning(on("b"), marked("handover")),
      false,
    ],
    ["never belongs to an outage", noLeader(ago(200)), split(), false],
  ])("%s", (_, cause, finding, joins) => expect(isJoined(cause, finding)).toBe(joins));

  it("keeps its own alert beside an outage that it does not explain", () => {
    const outage = critical(cluster, causing("clients-refused now"));
    expect(isJoined(outage, split(refusesSome))).toBe(false);
  });
});

describe("an outage", () => {
  const refusal = (subject, ...more) => critical(subject, causing("clients-refused now"), ...more);
  const threat = (subject, ...more) => warning(subject, causing("clients-refused eventually"), ...more);
  const probable = noLeader(suspected, { isCorroborated: true });
  const corroborated = lostHost("a", { isCorroborated: true });

  it.each([
    ["stands for another interruption", noLeader(), critical(on("b"), marked("interruption")), true],
    ["but not for any other critical finding", noLeader(), critical(on("b")), false],
    ["nor for another full refusal", noLeader(), refusal(on("b")), false],
    ["stands for the same outage of another shard", refusal(part("b"), ago(9)), refusal(part("c")), true],
    ["or of another server in the same poll", refusal(on("b")), refusal(on("c"), suspected), true],
    ["but not in a later one", refusal(on("b"), ago(9)), refusal(on("c")), false],
    ["stands for a missing copy anywhere", refusal(on("b")), lacksCopy({ subject: on("c") }), true],
    ["and for a warning of one", noLeader(), lacksCopy({ level: "watch" }), true],
    ["but not over two minutes later", noLeader(ago(122)), lacksCopy(), false],
    ["stands for a refusal", noLeader(), warning(on("b"), causing("clients-refused now")), true],
    ["but not on a server that it does not reach", refusal(on("c")), warning(on("b"), refusesSome), false],
    [
      "nor for an interruption there that is no outage",
      refusal(on("c"), marked("interruption")),
      warning(on("b"), marked("interruption")),
      false,
    ],
    ["stands for the outage of some clients", noLeader(), critical(on("b"), refusesSome), true],
    [
      "unless that loses data",
      noLeader(),
      critical(on("b"), causing("some-clients-refused now", "data-lost now")),
      false,
    ],
    ["or it is partial itself", noLeader(refusesSome), critical(on("b"), refusesSome), false],
    ["stands for replicas without a leader", noLeader(), warning(on("b"), marked("run-effect"), stopsCopy), true],
    ["but not for a replica's own fault", noLeader(), warning(on("b"), stopsCopy), false],
    ["nor for another passing state", noLeader(), warning(on("b"), marked("run-effect")), false],
    ["nor for a doubt", noLeader(), doubt(on("b"), refusesSome), false],
    ["stands for a threat to the cluster", noLeader(), threat(cluster), true],
    [
      "and for a follower that could not take over",
      noLeader(),
      warning(on("b"), causing("clients-refused on-failure")),
      true,
    ],
    ["and for a follower's threat, if it is no loss of the leader", refusal(cluster), threat(on("b")), true],
    ["and for a suspected threat", noLeader(), threat(cluster, suspected), true],
    ["but not for a distant one", noLeader(), threat(cluster, { level: "watch" }), false],
    ["that is suspected hides no confirmed threat", noLeader(suspected), threat(cluster), false],
    ["nor a suspected refusal of some clients", noLeader(suspected), doubt(on("b"), suspected, refusesSome), false],
    ["but stands for a stopped server", noLeader(suspected), stopped("b"), true],
    [
      "that is probable stands for its lost host, however long ago that began",
      probable,
      { ...corroborated, ...ago(500) },
      true,
    ],
    ["but not for a host that only this computer has lost", probable, lostHost("c"), false],
    ["nor for a stopped server on another host", probable, stopped("b"), false],
    [
      "nor for another suspicion that peers have corroborated",
      probable,
      doubt(on("b"), suspected, { isCorroborated: true }),
      false,
    ],
    ["that is confirmed leaves a lost host its own alert", noLeader(), corroborated, false],
    ["must refuse clients to stand for anything", critical(cluster), stopped("b"), false],
    ["must be critical to stand for anything", noLeader({ level: "degraded" }), stopped("b"), false],
    ["needs no refusal if it is an interruption", noLeader(causing()), stopped("b"), true],
  ])("%s", (_, cause, finding, joins) => expect(isJoined(cause, finding)).toBe(joins));

  it("stands for the filling disk of a follower that has stopped", () => {
    expect(isJoined(noLeader(), threat(host("b")), { b: "stopped" })).toBe(true);
  });

  it("stands for the filling disk of a host that ran the leader beside a follower", () => {
    const scene = createScene();
    scene.assessment.members[1].node = "a";
    expect(linkSymptoms([noLeader(), threat(host("a"))], rules, scene)[1].causedBy).not.toBeNull();
  });

  it("that is probable stands for a server that the cluster has declared dead on a lost host", () => {
    expect(isJoined(probable, stopped("b"), { b: "lost" })).toBe(true);
  });

  it("stands for a server that was away before it, although it is declared dead later", () => {
    const scene = createScene({ memory: { absences: new Map([["b", { sinceMs: 0 }]]) } });
    expect(linkSymptoms([noLeader(ago(60)), stopped("b")], rules, scene)[1].causedBy).not.toBeNull();
  });

  it.each([
    ["the earlier one", noLeader(ago(9)), "NoLeader < Critical b"],
    ["the confirmed one", noLeader(ago(9), suspected), "Critical b < NoLeader"],
  ])("of two is named after %s", (_, first, problem) => {
    expect(outline(judge([critical(on("b"), marked("interruption")), first]))).toEqual([problem]);
  });

  it("that is expected does not keep a real one from standing for its servers", () => {
    const findings = [refusal(on("c"), planned, ago(9)), noLeader(), stopped("b")];
    expect(linkSymptoms(findings, rules, createScene())[2].causedBy?.code).toBe("db/NoLeader");
  });
});

describe("a server that is away", () => {
  it.each([
    ["stands for a missing copy", stopped("b"), lacksCopy(), true],
    ["but not for one that began over two minutes later", stopped("b", ago(122)), lacksCopy(), false],
    ["nor for a critical one", stopped("b"), lacksCopy({ level: "critical" }), false],
    ["nor for a suspected one", stopped("b"), lacksCopy({ level: "unknown" }), false],
    ["stands for its own lag", stopped("b"), warning(on("b")), true],
    ["but not for another server's", stopped("b"), warning(on("c")), false],
    ["nor for its warning", stopped("b"), warning(on("b"), { level: "watch" }), false],
    ["nor for its failed start", stopped("b"), warning(on("b"), { kind: "start-failure" }), false],
    ["nor for its host's fault", stopped("b"), warning(host("b")), false],
    ["stands for nothing if it is only a warning", stopped("b", { level: "watch" }), lacksCopy(), false],
    ["is not any server with a fault", warning(on("b")), lacksCopy(), false],
  ])("%s", (_, cause, finding, joins) => expect(isJoined(cause, finding)).toBe(joins));

  it("with its host is one problem, even if the cluster declares it dead much later", () => {
    const findings = [stopped("b"), lacksCopy(ago(590)), lostHost("b", ago(600))];
    expect(outline(judge(findings, { b: "lost" }))).toEqual(["NodeUnreachable b < Stopped b < LacksCopy"]);
  });

  it("is not stood for by a slot that cannot be read", () => {
    expect(isJoined(doubt(part("b")), warning(on("b")), { b: "unread" })).toBe(false);
  });
});

it.each([
  ["a replica that keeps no copy stands for the missing copy", warning(on("b"), stopsCopy), lacksCopy(), true],
  ["but not over two minutes later", warning(on("b"), stopsCopy, ago(122)), lacksCopy(), false],
  ["nor if it is only a warning", warning(on("b"), stopsCopy, { level: "watch" }), lacksCopy(), false],
  ["nor if it merely misses another", warning(on("b"), stopsCopy, marked("absence-effect")), lacksCopy(), false],
])("%s", (_, cause, finding, joins) => expect(isJoined(cause, finding)).toBe(joins));

describe("the same fault", () => {
  const because = (code) => ({ diagnosis: { causes: [{ message: say(code) }] } });
  const other = (subject, ...more) => find("db/Other", "degraded", subject, ...more);
  const past = marked("past-event");

  it.each([
    ["on two servers in one poll is one problem", warning(on("b")), warning(on("c")), true],
    ["but not in two polls", warning(on("b"), ago(9)), warning(on("c")), false],
    ["nor at two levels", warning(on("b"), { level: "critical" }), warning(on("c")), false],
    ["nor with two causes", warning(on("b"), because("x/disk")), warning(on("c"), because("x/link")), false],
    ["stays one with the same cause", warning(on("b"), because("x/disk")), warning(on("c"), because("x/disk")), true],
    ["and while only one has a cause", warning(on("b"), because("x/disk")), warning(on("c")), true],
    ["is not the failure of two servers", stopped("b"), stopped("c"), false],
    ["nor two losses", critical(part("b"), past), critical(part("c"), past), false],
    ["may stop two threads of one replica", warning(on("b"), stopsCopy), other(on("b"), stopsCopy), true],
    ["but not of two", warning(on("b"), stopsCopy), other(on("c"), stopsCopy), false],
    ["nor a replica and its slot", warning(part("b"), stopsCopy), other(part("b"), stopsCopy), false],
    ["is not any two faults of a replica", warning(on("b"), stopsCopy), other(on("b")), false],
  ])("%s", (_, cause, finding, joins) => expect(isJoined(cause, finding)).toBe(joins));
});
