import { expect, it } from "vitest";
import { createInvestigator } from "../../../../main/monitor/investigate/investigator";

const proved = { takenAt: 1, causes: [{ message: { code: "x/cause", facts: {} } }] };
const unproved = { takenAt: 1, causes: [] };
const settle = () => new Promise((resolve) => setTimeout(resolve, 5));

const createFinding = (rest = {}) => ({
  code: "x/LinkDown",
  level: "degraded",
  subject: { kind: "member", member: "a" },
  facts: { source: "b", sinceMs: 1 },
  firstSeenAt: 0,
  explainedBy: null,
  ...rest,
});

function start({ isWatching = true, diagnose = () => Promise.resolve(proved) } = {}) {
  const world = { nowMs: 0, isRecovering: false, latest: new Map(), batches: [], refreshed: [] };
  const investigator = createInvestigator({
    isWatching,
    monotonicMs: () => world.nowMs,
    findAssessment: (clusterId) => world.latest.get(clusterId) ?? null,
    isRecovering: () => world.isRecovering,
    hasChecks: (_clusterId, { code }) => code !== "x/Plain",
    diagnoseAll: (batch) => (world.batches.push(batch), Promise.all(batch.findings.map(diagnose))),
    refresh: (clusterId) => world.refreshed.push(clusterId),
    failed: (error) => expect.unreachable(String(error)),
  });
  const poll = async (findings, { clusterId = "c", afterMs = 0, members = [], nodes = [] } = {}) => {
    world.nowMs += afterMs;
    const assessment = investigator.annotate({
      clusterId,
      level: findings[0]?.level ?? "ok",
      findings,
      members,
      nodes,
      takenAt: world.nowMs,
    });
    world.latest.set(clusterId, assessment);
    await settle();
    return assessment.findings;
  };
  return { world, investigator, poll };
}

it("nothing is read for a healthy cluster, an unconfirmed finding, or one that states its cause", async () => {
  const { world, poll } = start();
  await poll([]);
  await poll([createFinding({ level: "unknown" }), createFinding({ code: "x/Plain" })]);
  expect([world.batches, world.refreshed]).toEqual([[], []]);
});

it.each([
  ["reachable", 1],
  ["unreachable", 0],
])("a server that stays unreadable on a %s host has %i investigations", async (state, count) => {
  const { world, poll } = start();
  const findings = [createFinding({ level: "unknown" })];
  const members = [{ member: "a", node: "a", role: { state: "missing" } }];
  const nodes = [{ node: "a", reachability: { state } }];
  await poll(findings, { members, nodes });
  expect(world.batches).toEqual([]);
  await poll(findings, { members, nodes, afterMs: 20_000 });
  expect(world.batches).toHaveLength(count);
});

it("a finding is investigated once, and the next poll carries the result", async () => {
  const { world, poll } = start();
  expect(await poll([createFinding()])).toMatchObject([{ isInvestigating: true }]);
  expect(world.refreshed).toEqual(["c"]);
  const later = await poll([createFinding({ facts: { source: "b", sinceMs: 999 } })], { afterMs: 3_600_000 });
  expect(later).toMatchObject([{ diagnosis: proved, isInvestigating: undefined }]);
  expect(world.batches).toHaveLength(1);
});

it.each([
  ["critical", 10_000],
  ["degraded", 30_000],
])("advice about a %s finding waits %i ms for an investigation that hangs", async (level, limitMs) => {
  const { poll } = start({ diagnose: () => new Promise(() => {}) });
  const findings = [createFinding({ level })];
  await poll(findings);
  expect(await poll(findings, { afterMs: limitMs - 1 })).toMatchObject([{ isInvestigating: true }]);
  expect(await poll(findings, { afterMs: 1 })).toEqual(findings);
  expect(await poll(findings, { afterMs: 1 })).toEqual(findings);
});

it("it is investigated again when its facts change, less and less often, and when it returns", async () => {
  const { world, poll } = start();
  for (let count = 0; count < 20; count += 1)
    await poll([createFinding({ facts: { error: `e${count}` } })], { afterMs: 5_000 });
  expect(world.batches).toHaveLength(5);
  await poll([]);
  expect(await poll([createFinding({ firstSeenAt: 7 })])).toEqual([expect.not.objectContaining({ diagnosis: proved })]);
  expect(world.batches).toHaveLength(6);
});

it("an investigation that proved nothing is repeated twice", async () => {
  const { world, poll } = start({ diagnose: () => Promise.resolve(unproved) });
  for (let count = 0; count < 8; count += 1) await poll([createFinding()], { afterMs: 60_000 });
  expect(world.batches).toHaveLength(3);
});

it("100 clusters wait their turn, four at a time, while their polls go on", async () => {
  const releases = [];
  const { world, investigator, poll } = start({
    diagnose: () => new Promise((resolve) => releases.push(() => resolve(proved))),
  });
  const pollAll = () =>
    Promise.all(Array.from({ length: 100 }, (_, at) => poll([createFinding()], { clusterId: `c${at}` })));
  await pollAll();
  await pollAll();
  expect(world.batches).toHaveLength(4);
  while (releases.length > 0) {
    for (const release of releases.splice(0)) release();
    await settle();
    expect(releases.length).toBeLessThanOrEqual(4);
  }
  investigator.close();
  expect(new Set(world.batches.map(({ assessment }) => assessment.clusterId)).size).toBe(100);
  expect(world.batches).toHaveLength(100);
});

it("a recovery stops an investigation, and none starts while it runs", async () => {
  let finish;
  const { world, poll } = start({ diagnose: () => new Promise((resolve) => (finish = resolve)) });
  await poll([createFinding()]);
  world.isRecovering = true;
  expect(world.batches[0].isCancelled()).toBe(true);
  finish(unproved);
  await settle();
  expect(await poll([createFinding()])).toEqual([createFinding()]);
  expect([world.batches.length, world.refreshed]).toEqual([1, []]);
});

it("a command that polls once investigates only on request, and reuses a young result", async () => {
  const { world, investigator, poll } = start({ isWatching: false });
  await poll([createFinding()]);
  expect(world.batches).toEqual([]);
  expect(await investigator.investigateNow("c", 10_000)).toMatchObject([{ diagnosis: proved }]);
  await investigator.investigateNow("c", 10_000);
  expect(world.batches).toMatchObject([{ isRequested: true }]);
});

it("a fault that 200 servers share is investigated on three", async () => {
  const { world, poll } = start();
  await poll(Array.from({ length: 200 }, (_, at) => createFinding({ subject: { kind: "member", member: `m${at}` } })));
  await expect.poll(() => world.batches[0]?.findings).toHaveLength(3);
});
