// What is said about a leader that is lost, replaced or fenced.
import { describe, expect, it } from "vitest";
import { getDiagnosis } from "../../../../contract/logic/diagnoses";
import { markFenced } from "../../../../main/monitor/problems/failovers";
import { noCircumstances } from "../../../../main/monitor/problems/circumstances";
import { addPeerEvidence, listUnreadHostFindings } from "../../../../main/monitor/problems/lost-hosts";
import {
  cluster,
  createAssessment,
  createScene,
  doubt,
  judge,
  lostHost,
  name,
  noLeader,
  nowMs,
  on,
  planned,
  say,
  stopped,
  suspected,
  warning,
} from "./scenes";

describe("a leader's host that its peers have lost too", () => {
  const lostToPeers = (node) => lostHost(node, { reason: say("ssh/lost-to-peers", { node }) });
  const corroborate = (...findings) => addPeerEvidence(findings, createScene({ isUpstreamLost: true }));

  it("corroborates the suspected outages and its own finding, and nothing else", () => {
    const unread = doubt(on("a"), { reason: lostToPeers("a").reason });
    const all = corroborate(noLeader(suspected), doubt(on("a"), suspected), lostToPeers("a"), lostHost("c"), unread);
    expect(all.map(({ isCorroborated }) => isCorroborated)).toEqual([true, true, true, undefined, undefined]);
  });

  it("is named by the first outage only", () => {
    const [first, second] = corroborate(
      noLeader(suspected),
      doubt(on("a"), suspected),
      lostToPeers("a"),
      lostToPeers("b"),
    );
    expect(first).toMatchObject({ facts: { lostHosts: "a, b", lostHostCount: 2 }, reason: lostToPeers("a").reason });
    expect(second.facts).toEqual({});
  });

  it.each([
    ["after an election", lostToPeers("a")],
    ["before the host has its finding", noLeader(suspected)],
  ])("is named by no outage %s", (_, finding) => {
    expect(corroborate(finding)).toEqual([{ ...finding, isCorroborated: true }]);
  });

  it("is not assumed before they have tried", () => {
    expect(addPeerEvidence([noLeader(suspected)], createScene())).toEqual([noLeader(suspected)]);
  });
});

describe("a host with an unreadable server", () => {
  it.each([
    [
      "is stood for by its first doubt",
      [warning(on("b")), doubt(on("c")), lostHost("b"), doubt(on("b"))],
      { b: "lost" },
      ["NodeUnreachable b"],
    ],
    ["also if the host answers", [doubt(cluster), doubt(on("b"))], { b: "unread" }, ["Unread b"]],
    ["needs none beside a suspected outage", [noLeader(suspected), lostHost("b")], { b: "lost" }, []],
    [
      "unless that is expected",
      [doubt(on("b"), suspected, planned), lostHost("b")],
      { b: "lost" },
      ["NodeUnreachable b"],
    ],
    ["is not one whose servers can be read", [doubt(cluster), doubt(on("b"))], {}, []],
    ["needs none in maintenance", [doubt(cluster)], { c: "unread" }, []],
    ["unless another is unreadable too", [doubt(cluster)], { b: "unread", c: "unread" }, ["Unread"]],
  ])("%s", (_, roots, states, names) => {
    const scene = createScene({ assessment: createAssessment(roots, states), windows: new Map([["c", {}]]) });
    expect(listUnreadHostFindings(roots, scene).map(name)).toEqual(names);
  });
});

describe("a failover whose old leader cannot be read", () => {
  const unfenced = [{ member: "b", node: "b", successor: "c", replacedAtMs: 100 }];
  const judgeAfter = (servers, b = "lost") =>
    judge([], { b }, { unfenced, events: { ...noCircumstances.events, servers } }).findings;

  it("is unfinished since that server's absence, and may lose data", () => {
    expect(judgeAfter([])).toMatchObject([
      {
        ...{ code: "problem/FailoverUnfinished", level: "degraded", subject: on("b"), firstSeenAt: nowMs },
        facts: { member: "b", node: "b", successor: "c", cluster: "db" },
        consequences: ["data-lost eventually"],
      },
    ]);
  });

  it("names the cluster if the run chose no successor", () => {
    const [finding] = judge([], { b: "lost" }, { unfenced: [{ ...unfenced[0], successor: "all" }] }).findings;
    expect(finding.facts.successor).toBe("db");
  });

  it.each([
    ["stays so if it was last seen stopped", { member: "b", isLeader: false, isStopped: true }, "lost", 1],
    ["or if only another server was seen as a replica", { member: "a", isLeader: false, isStopped: false }, "lost", 1],
    [
      "or if it was a follower before the run",
      { member: "b", isLeader: false, isStopped: false, seenAtMs: 90 },
      "lost",
      1,
    ],
    ["ends if it was a replica since", { member: "b", isLeader: false, isStopped: false, seenAtMs: 110 }, "lost", 0],
    ["leaves a stopped server to its own finding", { member: "b", isLeader: true, isStopped: true }, "stopped", 0],
  ])("%s", (_, last, state, count) => expect(judgeAfter([last], state)).toHaveLength(count));
});

describe("a stopped server", () => {
  const stepOn = (member, changes = true) => ({ step: { changes, node: member, title: say("step", { member }) } });
  const done = { state: "done", traits: [], steps: [], approvedAt: nowMs - 500, endedAt: nowMs };
  const fence = { ...done, action: "fence", target: "a" };
  const failover = {
    ...done,
    action: "failover",
    target: "b",
    traits: ["failover", "needs-redirect"],
    steps: [stepOn("b"), stepOn("a")],
  };
  const findFence = (finding, run, exits = []) =>
    markFenced(finding, createScene({ runs: [run], exits, isFence: (one) => one === "fence" })).facts.fencedAt;

  it.each([
    ["must stay down after its fence", fence, true],
    ["also if a poll shows the stop 30 seconds later", { ...fence, endedAt: nowMs - 31_000 }, true],
    ["but not if it stopped after that", { ...fence, endedAt: nowMs - 32_000 }, false],
    ["nor if the fence failed", { ...fence, state: "failed" }, false],
    ["nor after another server's", { ...fence, target: "b" }, false],
    ["nor after another run on it", { ...fence, action: "restart" }, false],
    ["must stay down once it is replaced, if clients were redirected", failover, true],
    ["but not if an election will demote it", { ...failover, traits: ["failover"] }, false],
    ["nor after a switchover", { ...failover, traits: ["switchover", "needs-redirect"] }, false],
    ["nor if it stopped after the approval", { ...failover, approvedAt: nowMs - 2_000 }, false],
    ["nor if the failover only checked it", { ...failover, steps: [stepOn("b"), stepOn("a", false)] }, false],
  ])("%s", (_, run, isFenced) => expect(findFence(stopped("a"), run)).toBe(isFenced ? run.approvedAt : undefined));

  it("stays fenced when Evenkeel starts again, unless it has served since", () => {
    const earlier = { ...fence, approvedAt: nowMs - 3_601_000, endedAt: nowMs - 3_600_000 };
    const exit = { member: "a", noticedAtMs: earlier.endedAt };
    expect(findFence(stopped("a"), earlier, [exit])).toBe(earlier.approvedAt);
    expect(findFence(stopped("a"), earlier, [{ ...exit, backAtMs: nowMs - 60_000 }])).toBeUndefined();
  });

  it("has a cause of its own only if it was down before the fence", () => {
    const diagnosis = { causes: [] };
    const findCause = (approvedAt) =>
      markFenced({ ...stopped("a"), diagnosis }, createScene({ runs: [{ ...fence, approvedAt }], isFence: () => true }))
        .diagnosis;
    expect([nowMs - 500, nowMs - 2_000].map(findCause)).toEqual([diagnosis, undefined]);
  });

  it("has no unknown cause once it is fenced, unless it has logged an error", () => {
    const diagnosis = { causes: [], ruledOut: [say("fine")], unread: [], lastErrors: [], changes: [] };
    const isShown = (runs, lastErrors = []) => {
      const finding = { ...stopped("a"), diagnosis: { ...diagnosis, lastErrors } };
      return getDiagnosis(markFenced(finding, createScene({ runs, isFence: () => true })), []) !== null;
    };
    expect([isShown([]), isShown([fence]), isShown([fence], [{ text: "PANIC" }])]).toEqual([true, false, true]);
  });

  it("has no other finding that speaks of the fence", () => {
    expect(findFence(warning(on("a")), fence)).toBeUndefined();
  });
});
