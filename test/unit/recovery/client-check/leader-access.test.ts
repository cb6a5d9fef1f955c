import { describe, expect, it } from "vitest";
import { judgeLogins } from "../../../../main/recovery/client-check/logins/judge";
import { postgresAccess } from "../../../../main/engines/shared/network/postgresql-access";
import { openAccess, rateServer } from "./fake-access";

const none = "critical clients-refused now";
const wrongPassword = (user) => `FATAL:  password authentication failed for user "${user}"`;
const busy = { rate: 50, accounts: ["shop"] };
const idle = { rate: 0, accounts: [] };

/** Polls a leader every five seconds. `poll` returns the distinct verdicts, in order. */
function watchLeader({ isCounted = false, peers = ["b", "c"], isTestLogged = false, peerPort = 5432 } = {}) {
  const calls = { dials: 0, logReads: 0 };
  const lines = [];
  let atMs = 0;
  let outcomeOf;
  const access = openAccess({
    nodes: ["a", ...peers],
    dial: (from, port) => ((calls.dials += 1), outcomeOf(from, port)),
    nowMs: () => atMs,
    readLog: () => ((calls.logReads += 1), Promise.resolve({ lines, problem: null })),
  });
  const links = peers.map((from) => ({ from, to: "a", target: { host: "a", port: peerPort } }));
  const endpoints = [
    { member: "a", node: "a", host: "a", port: 5432, isForMembers: false, isSole: true, isTestLogged },
  ];
  async function poll(count, { rate, accounts }, { refusal = "", isInDoubt = false, dial = () => "connected" } = {}) {
    const verdicts = new Set();
    outcomeOf = dial;
    for (let done = 0; done < count; done += 1) {
      atMs += 5_000;
      if (refusal !== "") lines.push(...Array(10).fill({ at: atMs - 1, text: refusal }));
      const logins = isCounted ? { refusedCount: lines.length } : postgresAccess;
      const servers = [rateServer("a", atMs, rate, { access: logins, accounts })];
      const [found = null] = await access.poll({
        endpoints,
        links,
        servers,
        leaders: ["a"],
        isReplicationBroken: isInDoubt,
      });
      verdicts.add(found && `${found.level} ${found.consequences}`);
    }
    return [...verdicts];
  }
  return { poll, calls };
}

describe.each([false, true])("refused logins (only counted: %s)", (isCounted) => {
  it("are an outage for as long as the application stays out", async () => {
    const { poll } = watchLeader({ isCounted });
    await poll(6, busy);
    expect(await poll(70, idle, { refusal: wrongPassword("shop") })).toEqual([none]);
    expect(await poll(3, busy)).toEqual([null]);
  });

  it("are a partial outage while another application works", async () => {
    const { poll } = watchLeader({ isCounted });
    await poll(6, { rate: 90, accounts: ["shop", "mail"] });
    await poll(2, busy, { refusal: wrongPassword("mail") });
    expect(await poll(8, busy, { refusal: wrongPassword("mail") })).toEqual(["critical some-clients-refused now"]);
  });

  it("are noticed for an application that is never sampled", async () => {
    const { poll } = watchLeader({ isCounted });
    await poll(6, { rate: 50, accounts: [] });
    expect(await poll(30, idle, { refusal: wrongPassword("shop") })).toEqual([none]);
  });

  it.each([busy, idle])("of a stray client raise nothing, even under the application's name", async (traffic) => {
    const { poll } = watchLeader({ isCounted });
    expect(await poll(30, traffic, { refusal: wrongPassword("shop") })).toEqual([null]);
  });

  it("of a stray client raise nothing when the application is stopped", async () => {
    const { poll } = watchLeader({ isCounted });
    await poll(20, busy, { refusal: wrongPassword("old") });
    expect(await poll(30, idle, { refusal: wrongPassword("old") })).toEqual([null]);
  });
});

it("tells an expired password from a wrong one", () => {
  const lines = ['DETAIL:  User "shop" has an expired password.', wrongPassword("shop"), wrongPassword("shop")];
  const signs = { now: {}, loss: { lostAccounts: ["shop"] }, refusals: lines.map(postgresAccess.parseRefusal) };
  expect(judgeLogins(signs).facts).toMatchObject({ accounts: "shop", why: "access/refusal.expired" });
});

it("does not take a slow application for one that is shut out", async () => {
  const { poll } = watchLeader({ isCounted: true });
  await poll(6, busy);
  expect(await poll(6, { ...busy, rate: 1 }, { refusal: wrongPassword("old") })).toEqual([null]);
});

it("leaves a locked replication account to the replicas' findings", async () => {
  const refusal = 'FATAL:  role "replicator" is not permitted to log in';
  expect(await watchLeader().poll(3, idle, { refusal, isInDoubt: true })).toEqual([null]);
});

it("does not take the counted refusals of replicas for those of clients", async () => {
  const { poll } = watchLeader({ isCounted: true });
  await poll(6, { rate: 3, accounts: [] });
  expect(await poll(6, idle, { refusal: wrongPassword("replicator"), isInDoubt: true })).toEqual([null]);
});

it("needs no history for an account that the server shuts out", async () => {
  expect(await watchLeader().poll(1, idle, { refusal: 'FATAL:  role "shop" is not permitted to log in' })).toEqual([
    none,
  ]);
});

it("reads no log of a busy server, and leaves one test login on it in ten minutes", async () => {
  const { poll, calls } = watchLeader({ isTestLogged: true });
  await poll(200, busy);
  expect(calls).toEqual({ dials: 2, logReads: 0 });
});

describe("a leader's port", () => {
  const dropped = (_from, port) => (port === 22 ? "connected" : "unanswered");
  const warned = [null, "degraded some-clients-refused eventually"];
  it.each([
    ["refuses all", {}, idle, () => "refused", [none]],
    ["is firewalled", {}, idle, dropped, [none]],
    ["is firewalled while clients work", {}, busy, dropped, warned],
    ["is silent for the only peer", { peers: ["b"] }, idle, dropped, warned],
    ["is closed to one of two peers", {}, idle, (from) => (from === "b" ? "refused" : "connected"), [null]],
    ["is behind a partition", {}, idle, () => "unanswered", [null]],
    ["cannot be tested", {}, idle, () => "unknown", [null]],
    ["was never open to peers, which use another", { peerPort: 2380 }, idle, dropped, [null]],
  ])("%s", async (_name, options, traffic, dial, verdicts) => {
    const { poll } = watchLeader(options);
    expect(await poll(3, traffic, { dial })).toEqual(verdicts);
    expect(await poll(1, traffic)).toEqual([null]);
  });
});

it("does not blame a single burst of counted refusals for a job that has ended", async () => {
  const { poll } = watchLeader({ isCounted: true });
  await poll(6, { rate: 90, accounts: ["shop", "mail"] });
  expect(await poll(1, busy, { refusal: wrongPassword("shop") })).toEqual([null]);
  expect(await poll(9, busy)).toEqual([null]);
});

it("does not blame the burst that ends a stall for the traffic that the stall took", async () => {
  const { poll } = watchLeader({ isCounted: true });
  await poll(6, busy);
  await poll(8, idle);
  expect(await poll(1, idle, { refusal: wrongPassword("shop") })).toEqual([null]);
  expect(await poll(9, busy)).toEqual([null]);
});

it("reports an application that comes back from a pause with a wrong password", async () => {
  const { poll } = watchLeader({ isCounted: true });
  await poll(6, busy);
  await poll(4, idle);
  expect(await poll(3, idle, { refusal: wrongPassword("shop") })).toEqual([null, none]);
});
