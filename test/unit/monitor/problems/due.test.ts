// When a problem is sent, and at which level.
import { describe, expect, it } from "vitest";
import { isConclusive, listDueProblems } from "../../../../main/monitor/problems/due";
import {
  ago,
  causing,
  cluster,
  createAssessment,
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
  planned,
  play,
  say,
  seenOnce,
  stopped,
  suspected,
  warning,
} from "./scenes";

const listDue = (assessment) => listDueProblems(assessment).map((one) => `${one.alertLevel} ${name(one.headline)}`);
const investigating = { isInvestigating: true };

it.each([
  ["a critical finding", critical(on("b")), 0],
  ["a degraded one", warning(on("b")), 15],
  ["a doubt", doubt(on("b")), 30],
  ["a suspected outage", noLeader(suspected), 30],
  ["a warning", warning(on("b"), { level: "watch" }), 60],
  ["a critical forecast", critical(on("b"), marked("forecast")), 60],
  ["an event", warning(on("b"), marked("past-event")), 0],
  ["an outage whose cause is being looked for", noLeader(investigating), 3],
  ["a degraded finding whose cause is being looked for", warning(on("b"), investigating), 30],
  ["an outage that peers have corroborated", noLeader(suspected, investigating, { isCorroborated: true }), 0],
])("%s is due after its time", (_, finding, seconds) => {
  const count = (age) => listDue(judge([{ ...finding, ...ago(age) }])).length;
  expect([count(Math.max(0, seconds - 0.1)), count(seconds)]).toEqual([seconds === 0 ? 1 : 0, 1]);
});

it.each([
  ["a critical finding that one poll has seen", critical(on("b"), seenOnce, ago(600))],
  ["what work explains", noLeader(planned, ago(600))],
])("%s is not due", (_, finding) => expect(listDue(judge([finding]))).toEqual([]));

it.each([
  ["a fresh poll", 30_000, [warning(on("b"))], true],
  ["a stale one", 0, [], false],
  ["one with an unconfirmed critical finding", 30_000, [warning(on("b")), critical(on("c"), seenOnce)], false],
])("whether %s starts and ends alerts", (_, staleAfterMs, findings, decides) => {
  expect(isConclusive({ staleAfterMs, findings })).toBe(decides);
});

describe("an unreadable server", () => {
  const because = (code) => ({ reason: say(code) });

  it.each([
    ["is only a doubt during a quick reboot", [lostHost("b", ago(89))], "unknown"],
    ["is degraded after 90 seconds", [lostHost("b", ago(90))], "degraded"],
    ["counts from its first timeout", [lostHost("b", ago(40)), doubt(on("b"), ago(90))], "degraded"],
    ["but not from another host's", [lostHost("b", ago(40)), doubt(on("c"), ago(90))], "unknown"],
    ["nor from an old fault of its host", [lostHost("b", ago(40)), warning(host("b"), ago(90))], "unknown"],
    [
      "is degraded at once if its host key has changed",
      [lostHost("b", ago(30), because("ssh/host-key-changed"))],
      "degraded",
    ],
    ["or is revoked", [lostHost("b", ago(30), because("ssh/host-key-revoked"))], "degraded"],
  ])("%s", (_, findings, level) => {
    expect(listDue(judge(findings, { b: "lost" }))[0]).toBe(`${level} NodeUnreachable b`);
  });

  it.each([
    ["is degraded soon after its host has fallen silent", { since: nowMs - 10_000, fellSilent: true }, "reachable", 1],
    ["once a new login has had time to succeed", { since: nowMs - 9_000, fellSilent: true }, "reachable", 0],
    ["but not if the host closed the connection, as in a reboot", { since: nowMs - 20_000 }, "reachable", 0],
    ["nor if no other host answers", { since: nowMs - 20_000, fellSilent: true }, "connecting", 0],
  ])("%s", (_, silence, others, count) => {
    const judged = judge([lostHost("b", ago(20))], { b: "lost" });
    const nodes = judged.nodes.map(({ node, reachability }) => ({
      node,
      reachability: node === "b" ? { ...reachability, ...silence } : { state: others },
    }));
    expect(listDue({ ...judged, nodes })).toEqual(Array(count).fill("degraded NodeUnreachable b"));
  });

  it("is not any server with a reading that fails", () => {
    expect(listDue(judge([doubt(on("b"), ago(600))]))).toEqual(["unknown Unread b"]);
  });

  it.each([
    ["wire/password-missing", "wire/password-missing", "degraded"],
    ["wire/password-missing", "wire/silent", "critical"],
    ["wire/password-missing", "wire/login-refused", "critical"],
    ["wire/login-refused", "wire/password-missing", "critical"],
  ])("with %s, beside one with %s, makes a suspected outage %s", (first, second, level) => {
    const findings = [noLeader(suspected, ago(30)), doubt(on("a"), because(first)), doubt(on("b"), because(second))];
    expect(listDue(judge(findings, { a: "unread", b: "unread" }))).toEqual([`${level} NoLeader`]);
  });
});

describe("a symptom that outlasts its cause", () => {
  const old = ago(600);
  const at = (seconds, ...findings) => createAssessment(findings, {}, { takenAt: nowMs + seconds * 1_000 });
  const second = critical(on("b"), marked("interruption"), old);
  const unreadable = doubt(cluster, suspected, old);
  const findHold = (polls, known = {}) => play(polls, known).problems[0].heldBy;

  it.each([
    ["a failed server", stopped("b", old), 15],
    ["an outage", second, 30],
    ["anything else", lacksCopy(old), 60],
  ])("is sent after its time: %s", (_, symptom, seconds) => {
    const count = (age) => listDue(play([at(0, noLeader(old), symptom), at(1, symptom), at(age, symptom)])).length;
    expect([count(seconds - 1), count(seconds)]).toEqual([0, 1]);
  });

  it("names the work that explained its cause", () => {
    const lacking = lacksCopy(old);
    expect(findHold([at(0, stopped("b", planned, old), { ...lacking, ...planned }), at(5, lacking)])).toEqual({
      kind: "aftermath",
      work: planned.expected.work,
    });
  });

  it("waits although it was hidden for a poll", () => {
    expect(findHold([at(0, noLeader(old), second), at(5), at(10, second)])).toEqual({ kind: "aftermath" });
  });

  it.each([
    ["waits from when its cluster can be read again", [warning(on("c")), unreadable], 100, "aftermath"],
    ["but not if it was in sight meanwhile", [second, { ...unreadable, ...ago(-100) }], 100, undefined],
    ["nor if it was simply gone", [warning(on("c"))], 100, undefined],
    ["nor if it is long forgotten", [unreadable], 120, undefined],
  ])("%s", (_, between, seconds, kind) => {
    const polls = [at(0, noLeader(old), second), at(seconds, ...between), at(seconds + 5, second)];
    expect(findHold(polls)?.kind).toBe(kind);
  });

  it("is not kept waiting by a problem that is itself waiting to end", () => {
    const [failure, lacking] = [stopped("b", old), lacksCopy(old)];
    const polls = [at(0, noLeader(old), failure, lacking), at(14, failure, lacking), at(60, lacking)];
    expect(listDue(play(polls))).toEqual(["degraded LacksCopy"]);
  });

  describe("in a measurement", () => {
    const refusal = warning(on("b"), causing("some-clients-refused now"), old);
    const failing = find("assess/RequestsFailing", "degraded", on("b"), marked("measured"), old);
    const listNames = (...polls) => play(polls).findings.map(name);

    it("is shown while the refusal lasts", () => {
      expect(listNames(at(0, refusal, failing), at(5, refusal, failing))).toEqual(["Warning b", "RequestsFailing b"]);
    });

    it("is dropped for 90 seconds after any refusal on its server, and is then sent at once", () => {
      const before = [at(0, refusal, { ...refusal, subject: on("c"), ...ago(9) }, failing), at(5), at(10, failing)];
      expect(listNames(...before, at(89, failing))).toEqual([]);
      expect(listDue(play([...before, at(90, failing)]))).toEqual(["degraded RequestsFailing b"]);
    });

    it("does not wait for a cause that refused nobody", () => {
      const causeRules = [{ code: "db/Warning", explains: [failing.code] }];
      const polls = [at(0, warning(on("b"), old), failing), at(5, failing)];
      expect(listDue(play(polls, { causeRules }))).toEqual(["degraded RequestsFailing b"]);
    });
  });

  describe("is not one that a warning has led to:", () => {
    const causeRules = [{ code: "db/Warning", explains: ["db/Critical"] }];
    const cause = warning(on("b"), old);
    const effect = critical(on("b"));

    it.each([
      ["an outage pages with its second poll", [{ ...effect, ...seenOnce }, effect]],
      [
        "also if it was a lesser symptom before",
        [{ ...effect, level: "degraded" }, { ...effect, ...seenOnce }, effect],
      ],
      ["and stays due", [effect, effect]],
      ["also if it was suspected before", [{ ...effect, ...suspected }, effect]],
    ])("%s", (_, effects) => {
      const polls = effects.map((one, seconds) => at(seconds, cause, one));
      expect(listDue(play(polls, { causeRules }))).toEqual(["critical Critical b"]);
    });

    it("an outage that a page has stood for still waits if it shows once more", () => {
      const paged = at(0, noLeader(old), second);
      const polls = [paged, at(5), at(10, cause, { ...effect, ...seenOnce }), at(11, cause, effect)];
      expect(findHold(polls, { causeRules })).toEqual({ kind: "aftermath" });
    });

    it("an outage that has paged stays due when the warning ends", () => {
      expect(listDue(play([at(0, cause, effect), at(5, effect)], { causeRules }))).toEqual(["critical Critical b"]);
    });
  });
});
