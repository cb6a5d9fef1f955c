import { describe, expect, it } from "vitest";
import { listFindingTasks } from "../../../../contract/logic/finding-tasks";
import { listRootCauseFindings } from "../../../../contract/logic/findings";
import { selectTopSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { createSuggestionChecker } from "../../../../main/recovery/preflight/suggestion-checker";
import { listReasonsAgainst } from "../../../../main/recovery/preflight/trials";
import { fakeCluster } from "../../../support/fake-service";

const finding = (code, level) => ({
  ...{ code, level, subject: { kind: "member", member: "a" }, facts: { member: "a" } },
  ...{ evidence: [], firstSeenAt: 0, explainedBy: null },
});
const offer = (way, risk) => ({
  ...{ action: `fake/${way}`, traits: [way], risk, answers: ["fake/Stopped"], objections: [] },
  targets: [{ target: "a", objections: [] }],
});
const stopped = {
  clusterId: "c",
  members: [],
  findings: [finding("fake/Stopped", "degraded")],
  recoveries: [offer("rejoin", "R2"), offer("rewind", "R3"), offer("rebuild", "R3")],
};

function setUp(refused: Set<string>) {
  const [tried, time] = [[], { ms: 0 }];
  const checker = createSuggestionChecker({
    clock: { monotonicMs: () => time.ms, nowMs: () => time.ms },
    watch: true,
    isReadOnly: () => false,
    findIdleCluster: () => fakeCluster,
    listRuns: () => [],
    rehearse: (_cluster, { action }) => {
      tried.push(action);
      return Promise.resolve(refused.has(action) ? [{ code: "fake/refused", facts: { action } }] : []);
    },
  });
  const recommend = (assessment = stopped) => {
    const { findings, recoveries } = checker.apply(assessment);
    return selectTopSuggestedActions(findings[0], findings, recoveries)
      .filter(({ objections }) => objections.length === 0)
      .map(({ action }) => action);
  };
  return { checker, tried, time, recommend };
}

it("keeps recommending a recovery whose plan needs text from the operator", async () => {
  const { checker, tried, recommend } = setUp(new Set(["fake/resubmit"]));
  const failed = { ...stopped, recoveries: [{ ...offer("resubmit", "R2"), traits: [], textOptions: ["jar"] }] };
  await checker.check(failed);
  expect([tried, recommend(failed)]).toEqual([[], ["fake/resubmit"]]);
});

it.each([
  ["its own server is expected not to start", "a", "start-fails now", ["fake/obstacle"]],
  ["another server is expected not to start", "b", "start-fails now", []],
  ["the start could not be checked", "a", "start-fails unchecked", []],
])("judges a trial plan which warns that %s", (_what, member, consequence, expected) => {
  const plan = { warnings: [{ code: "fake/obstacle", facts: { member }, consequences: [consequence] }] };
  expect(listReasonsAgainst({ state: "planned", plan }, "a").map(({ code }) => code)).toEqual(expected);
});

describe("the way back", () => {
  it.each([
    [[], ["fake/rejoin"]],
    [["fake/rejoin"], ["fake/rewind"]],
    [["fake/rejoin", "fake/rewind"], ["fake/rebuild"]],
  ])("is recommended only after its trial, and alone, if %j are refused", async (refused, expected) => {
    const { checker, tried, recommend } = setUp(new Set(refused));
    expect(recommend()).toEqual([]);
    await checker.check(stopped);
    expect(recommend()).toEqual(expected);
    expect(tried).toEqual([...refused, ...expected]);
  });

  it("has the reason in its task if every one is refused", async () => {
    const { checker } = setUp(new Set(stopped.recoveries.map(({ action }) => action)));
    await checker.check(stopped);
    const checked = checker.apply(stopped);
    const [task] = listFindingTasks(checked, listRootCauseFindings(checked.findings), () => false);
    expect(task.acts).toEqual([]);
    expect(task.messages.map(({ code }) => code)).toEqual([
      "fake/Stopped",
      "incident/way-back.refused",
      "fake/refused",
    ]);
  });

  it.each([
    { what: "without a target", targets: [] },
    { what: "of the same server", targets: [{ target: "a", objections: [] }] },
  ])("is named in its task although a blocked start $what comes first", async ({ targets }) => {
    const { checker } = setUp(new Set(stopped.recoveries.map(({ action }) => action)));
    const start = { ...offer("start", "R2"), targets, objections: [{ code: "fake/has-leader", facts: {} }] };
    const replaced = { ...stopped, recoveries: [start, ...stopped.recoveries] };
    const readWayBack = () => listFindingTasks(checker.apply(replaced), replaced.findings, () => false)[0].messages[1];
    expect(readWayBack()?.code).toBe("incident/way-back.due");
    await checker.check(replaced);
    expect(readWayBack()?.code).toBe("incident/way-back.refused");
  });

  it("is never a rejoin for a server with stranded writes", async () => {
    const { checker, recommend } = setUp(new Set());
    const stranded = { ...stopped, findings: [...stopped.findings, finding("team/StrandedWrites", "critical")] };
    await checker.check(stranded);
    expect(recommend(stranded)).toEqual(["fake/rewind"]);
    expect(checker.apply(stranded).recoveries[0].targets[0].notSuggested).toMatchObject([
      { code: "team/StrandedWrites" },
    ]);
  });
});

it("repeats only a refused trial, and not in every poll", async () => {
  const refused = new Set(["fake/rejoin"]);
  const { checker, tried, time, recommend } = setUp(refused);
  await checker.check(stopped);
  refused.clear();
  expect(await checker.check(stopped)).toBe(false);
  time.ms += 10_000;
  await checker.check(stopped);
  expect(tried).toEqual(["fake/rejoin", "fake/rewind", "fake/rejoin"]);
  expect(recommend()).toEqual(["fake/rejoin"]);
});

it("starts nothing on the hosts for a mere warning", async () => {
  const { checker, tried } = setUp(new Set());
  await checker.check({ ...stopped, findings: [finding("fake/Stopped", "watch")] });
  expect(tried).toEqual([]);
});

it("tries 100 clusters four at a time, while their polls go on and a person does not wait", async () => {
  const [running, tried] = [[], []];
  const checker = createSuggestionChecker({
    clock: { monotonicMs: () => 0, nowMs: () => 0 },
    watch: true,
    isReadOnly: () => false,
    // A recovery is running on c50.
    findIdleCluster: (clusterId) => (clusterId === "c50" ? null : { ...fakeCluster, clusterId }),
    listRuns: () => [],
    rehearse: ({ clusterId }) => (tried.push(clusterId), new Promise((resolve) => running.push(() => resolve([])))),
  });
  const outage = Array.from({ length: 100 }, (_, at) => ({ ...stopped, clusterId: `c${at}` }));
  const checks = [...outage, ...outage].map((one) => checker.check(checker.apply(one)));
  expect(tried).toEqual(["c0", "c1", "c2", "c3"]);

  const requested = checker.check(outage[99], true);
  running.pop()();
  expect([await requested, tried.at(-1)]).toEqual([true, "c99"]);

  while (running.length > 0) {
    expect(running.length).toBeLessThanOrEqual(4);
    for (const finish of running.splice(0)) finish();
    await new Promise((resolve) => setImmediate(resolve));
  }
  await Promise.all(checks);
  expect([tried.length, new Set(tried).size, tried.includes("c50")]).toEqual([99, 99, false]);
});
