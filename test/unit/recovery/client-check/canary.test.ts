// The canary against servers that fail on demand, on a fake clock.
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { createCanary } from "../../../../main/recovery/client-check/canary/run";
import { startMeasuring, sumGaps } from "../../../../main/recovery/client-check/interruption/by-canary";
import { ServiceProtocolError } from "../../../../main/remote/probe/wire-error";
import { SshError } from "../../../../main/remote/ssh/ssh-error";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date", "performance"] }));
afterEach(() => void vi.useRealTimers());

const nodes = ["a", "b", "c"];
const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const pass = (seconds) => vi.advanceTimersByTimeAsync(seconds * 1_000);

/** `site.answer(from, to)` says what the network and the server do with a request. */
async function startCanary({ clientAddress, isCache, loginMs = 0 } = {}) {
  const site = { leaders: ["a"], tokens: {}, writers: [], isSshSilent: false, answer: () => "ok" };
  const getHost = (node) => ({
    node,
    state: () => ({ state: site.hostsOff?.includes(node) ? "broken" : "ready" }),
    read: () => (site.isSshSilent ? wait(60_000) : (site.heldAnswers?.then(() => wait(1)) ?? Promise.resolve())),
  });
  const loggedIn = new Set();
  async function call({ node: from }, { to }, deadlineMs) {
    if (loginMs > 0 && !loggedIn.has(from + to)) await wait(loginMs);
    loggedIn.add(from + to);
    const answer = site.isSshSilent ? "silent" : site.answer(from, to);
    await wait(answer === "silent" ? deadlineMs : (site.latencyMs ?? 5));
    await site.heldAnswers;
    if (answer === "refused") throw new SshError("dial-refused", from, { problem: "Connection refused" });
    if (answer !== "ok") throw new ServiceProtocolError(answer, {});
  }
  const createServer = (node, to = node) => ({
    member: node,
    node,
    address: `${to}:1`,
    read: (send) =>
      send({ to }).then(() => ({ token: site.tokens[node] ?? null, acceptsWrites: site.leaders.includes(node) })),
    write: async (send, _slot, token) => {
      await send({ to });
      site.writers.push(node);
      for (const one of site.copies ?? nodes) site.tokens[one] = token;
    },
  });
  const canary = createCanary({
    nodes,
    getHost,
    nowMs: () => Date.now(),
    writerId: "me",
    firstSlot: 1,
    getIntervalMs: () => 1_000,
    openClient: () => ({ call, close: () => undefined }),
    countRequest: () => undefined,
    changed: () => undefined,
    failed: (error) => expect.unreachable(String(error)),
  });
  onTestFinished(() => canary.close());
  const writers = nodes.map((node) => createServer(node));
  const lane = { id: "", hasOneLeader: true, isCache, writers, replicas: writers.slice(1) };
  canary.noteRoute({
    kind: "open",
    lanes: [{ ...lane, clientAddress: clientAddress && createServer("a", clientAddress) }],
  });
  canary.start();
  await pass(5.5);
  const listSeconds = () =>
    canary.getStatus().pauses.map(({ fromMs, untilMs }) => Math.round((untilMs - fromMs) / 1_000));
  return { site, canary, listSeconds };
}

it.each(["refused", "silent"])("measures an outage until a successor writes, if the leader is %s", async (fault) => {
  const { site, canary, listSeconds } = await startCanary();
  site.answer = (_from, to) => (to === "a" ? fault : "ok");
  await pass(20);
  expect(canary.getStatus()).toMatchObject({ state: "failing", failure: { service: "none" } });
  expect(canary.measureSilenceMs("b", "a") > 15_000).toBe(fault === "silent");
  site.leaders = ["b"];
  await pass(5);
  expect(canary.getStatus()).toMatchObject({ state: "writing", failure: null });
  expect(Math.abs(listSeconds()[0] - 20)).toBeLessThanOrEqual(1);
  expect([canary.takeLosses(), canary.measureSilenceMs("b", "a")]).toEqual([[], 0]);
});

it("does not take its own first login for a pause", async () => {
  const { canary, listSeconds } = await startCanary({ loginMs: 2_400 });
  expect([canary.getStatus().state, listSeconds()]).toEqual(["writing", []]);
});

it("records no downtime if Evenkeel's connections stall while a slow answer is on its way", async () => {
  const { site, canary, listSeconds } = await startCanary();
  site.latencyMs = 700;
  await pass(1.1);
  Object.assign(site, { latencyMs: 5, heldAnswers: wait(3_000) });
  await pass(10);
  expect([canary.getStatus().state, listSeconds()]).toEqual(["writing", []]);
});

it("reports the writes that a successor lacks", async () => {
  const { site, canary } = await startCanary();
  site.copies = ["a"];
  await pass(3);
  const reading = canary.readReplicas();
  await pass(0.1);
  await reading;
  expect(canary.getStatus().lags).toContainEqual({ member: "b", lagMs: 3_000 });
  Object.assign(site, { leaders: ["b"], copies: nodes });
  await pass(5);
  expect(canary.takeLosses()).toMatchObject([{ member: "b", count: 3 }]);
});

it.each([
  ["Evenkeel's own connections are lost", { isSshSilent: true }, "unknown"],
  ["one testing host cannot reach the leader", { answer: (from) => (from === "b" ? "silent" : "ok") }, "writing"],
  [
    "the leader is cut off from the other members only",
    { answer: (from, to) => (to === "a" && from !== "a" ? "silent" : "ok") },
    "unknown",
  ],
  ["its own login is refused", { answer: () => "login-refused" }, "unusable"],
])("records no downtime if %s", async (_name, fault, state) => {
  const { site, canary, listSeconds } = await startCanary();
  Object.assign(site, fault);
  await pass(30);
  expect([canary.getStatus().state, listSeconds()]).toEqual([state, []]);
  Object.assign(site, { isSshSilent: false, answer: () => "ok" });
  await pass(310);
  expect([canary.getStatus().state, listSeconds()]).toEqual(["writing", []]);
});

it("goes on writing when the other hosts return, after the leader's own host has stood in", async () => {
  const { site, listSeconds } = await startCanary();
  site.hostsOff = ["b", "c"];
  await pass(5);
  Object.assign(site, { hostsOff: [], writers: [] });
  await pass(5);
  expect([site.writers.length, listSeconds()]).toEqual([5, []]);
});

it.each([
  ["an older value", {}, "me-1", 1],
  ["an older value in a cache", { isCache: true }, "me-1", 0],
  ["no value", {}, null, 0],
])("counts the losses if a server has %s after an outage", async (_name, lane, token, count) => {
  const { site, canary } = await startCanary(lane);
  site.answer = () => "connection-lost";
  await pass(3);
  Object.assign(site, { answer: () => "ok", tokens: { a: token } });
  await pass(5);
  expect([canary.getStatus().state, canary.takeLosses().length]).toEqual(["writing", count]);
});

it("does not write while two servers say that they lead", async () => {
  const { site, canary } = await startCanary();
  site.leaders = ["b", "c"];
  site.writers.length = 0;
  await pass(10);
  expect([canary.getStatus().state, site.writers]).toEqual(["suspended", []]);
});

it("writes through the client address, and to the servers if that refuses its login", async () => {
  const { site, canary, listSeconds } = await startCanary({ clientAddress: "proxy" });
  site.answer = (_from, to) => (to === "proxy" ? "refused" : "ok");
  await pass(5);
  expect(canary.getStatus()).toMatchObject({ state: "failing", address: "proxy:1" });
  site.answer = (_from, to) => (to === "proxy" ? "login-refused" : "ok");
  await pass(5);
  expect([canary.getStatus(), listSeconds()]).toMatchObject([
    { state: "writing", address: null },
    [expect.any(Number)],
  ]);
});

it.each([
  [[[0, 200, 400, 3_600, 3_800]], { durationMs: 3_000, isBelowResolution: false }],
  [[[0, 200, 500, 700]], { durationMs: 300, isBelowResolution: true }],
  [
    [
      [0, 2_200],
      [1_000, 3_200],
    ],
    { durationMs: 3_000, isBelowResolution: false },
  ],
])("sums the gaps of a run's writes %j", (acknowledgedAtMs, interruption) => {
  expect(sumGaps({ acknowledgedAtMs, intervalMs: 200, hasDoubt: false }, null)).toMatchObject(interruption);
});

it.each([
  [[{ fromMs: 50_000, untilMs: 60_000 }], { durationMs: 10_000 }],
  [[], null],
])("measures a run with a doubtful gap by its recorded pauses %j", async (added, interruption) => {
  const pauses = [{ fromMs: 0, untilMs: 3_000 }];
  const finish = await startMeasuring({
    hurry: () => () => ({ acknowledgedAtMs: [[0, 90_000]], intervalMs: 200, hasDoubt: true }),
    tryNow: () => Promise.resolve(),
    getStatus: () => ({ state: "writing", address: null, pauses: [...pauses] }),
  });
  pauses.push(...added);
  expect(await finish()).toEqual(interruption && expect.objectContaining(interruption));
});
