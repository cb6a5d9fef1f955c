import { expect, it, vi } from "vitest";
import { openAccess, rateServer } from "./fake-access";

/** `answer` gives the outcome of a connection to a host's port. Each poll is a minute after the last. */
function follow(answer, { isWatching = false } = {}) {
  const ports = ["a", "b", "c"].map((node) => ({
    member: node,
    node,
    host: node,
    port: 9866,
    setting: "",
    isForMembers: true,
  }));
  let nowMs = 0;
  const dial = (_from, port, to) => answer(to, port);
  const { poll } = openAccess({ nodes: ["a", "b", "c"], dial, isWatching, nowMs: () => nowMs });
  return async () => {
    nowMs += 60_000;
    const findings = await poll({ endpoints: ports });
    return findings.map(({ level, facts }) => `${level} ${facts.member}`);
  };
}

const closing = (hosts) => (to, port) => (port !== 22 && hosts.includes(to) ? "unanswered" : "connected");

it("one closed port is degraded, and all are an outage", async () => {
  expect(await follow(closing([]))()).toEqual([]);
  expect(await follow(closing(["b"]))()).toEqual(["degraded b"]);
  expect(await follow(closing(["a", "b", "c"]))()).toEqual(["critical a", "critical b", "critical c"]);
});

it("does not try a port whose server a test would harm", async () => {
  const dial = vi.fn(() => "refused");
  const { poll } = openAccess({ nodes: ["a", "b"], dial, isWatching: false, nowMs: () => 0 });
  const endpoint = { member: "a", node: "a", host: "a", port: 3306, isForMembers: true, isTestHarmful: true };
  expect(await poll({ endpoints: [endpoint] })).toEqual([]);
  expect(dial).not.toHaveBeenCalled();
});

it("a host that is cut off altogether has no closed port", async () => {
  expect(await follow((to) => (to === "b" ? "unanswered" : "connected"))()).toEqual([]);
});

it.each([
  [1, []],
  [2, ["degraded b"]],
])("under watch, %i refused tests give %j", async (count, expected) => {
  let round = 0;
  const poll = follow((to) => (to === "b" && round < count ? "refused" : "connected"), { isWatching: true });
  const seen = [];
  for (; round < 4; round += 1) seen.push(...(await poll()));
  expect(seen).toEqual(expected);
});

const warning = "a watch some-clients-refused eventually";
const partialOutage = "a critical some-clients-refused now";

/** Polls three servers every five seconds, and returns the findings of the last poll. */
function watchServers(declared = {}, isWatching = true) {
  const names = ["a", "b", "c"];
  const ports = names.map((name) => ({ member: name, node: name, host: name, port: 9092, ...declared }));
  let firewalled = "";
  let nowMs = 0;
  const dial = (_from, port, to) => (port !== 22 && firewalled.includes(to) ? "unanswered" : "connected");
  const { poll } = openAccess({ nodes: names, dial, isWatching, nowMs: () => nowMs });
  return async (count, perSecond, closed = "") => {
    firewalled = closed;
    let findings = [];
    for (let done = 0; done < count; done += 1) {
      nowMs += 5_000;
      const servers = names.map((name, at) => rateServer(name, nowMs, perSecond[at]));
      findings = await poll({ endpoints: ports, servers });
    }
    return findings.map(({ facts, level, consequences }) => `${facts.member} ${level} ${consequences}`);
  };
}

it.each([
  ["whose clients move to the others", {}, [0, 15, 15], [warning]],
  ["whose clients find no other", {}, [0, 0, 0], [partialOutage]],
  ["that leads data", { leadsData: true }, [0, 10, 10], [partialOutage]],
  ["that leads data, and still serves it", { leadsData: true }, [10, 10, 10], [warning]],
])("judges a closed server %s, until it opens", async (_name, declared, rates, verdicts) => {
  const poll = watchServers(declared);
  await poll(6, [10, 10, 10]);
  expect(await poll(200, rates, "a")).toEqual(verdicts);
  expect(await poll(2, rates)).toEqual([]);
});

it("tests at once when the requests stop, and calls it an outage if every port is closed", async () => {
  const poll = watchServers({ isTestLogged: true });
  await poll(6, [10, 10, 10]);
  expect(await poll(2, [0, 0, 0], "abc")).toContain("c critical clients-refused now");
});

it("does not blame a port that closed long ago for the end of a job", async () => {
  const poll = watchServers();
  await poll(6, [10, 10, 10]);
  await poll(100, [10, 10, 10], "a");
  expect(await poll(3, [0, 0, 0], "a")).toEqual([warning]);
});

it("says nothing of client ports that were never open to the members", async () => {
  expect(await watchServers({ leadsData: true })(30, [0, 0, 0], "abc")).toEqual([]);
});

it("needs no history for a port that the members use", async () => {
  expect(await watchServers({ leadsData: true, isForMembers: true }, false)(1, [], "a")).toEqual([partialOutage]);
});

/** Each call of `check` is a command that polls once, a minute after the last. */
function runCommands(declared = {}) {
  const nodes = ["a", "b", "c"];
  const endpoints = nodes.map((node) => ({ member: node, node, host: node, port: 3306, ...declared }));
  const stored = { records: {} };
  const dials = [];
  let nowMs = 0;
  const check = async (answer, hosts = nodes) => {
    nowMs += 60_000;
    const dial = (from, port, to) => (dials.push({ from, to, port }), answer(from, port));
    const { poll } = openAccess({ nodes: hosts, dial, isWatching: false, stored, nowMs: () => nowMs });
    const findings = await poll({ endpoints: endpoints.filter(({ node }) => hosts.includes(node)) });
    return findings.map(({ level, facts }) => `${level} ${facts.member}`);
  };
  return { check, dials };
}

it("a command knows which ports an earlier one found open", async () => {
  const { check } = runCommands();
  expect(await check(() => "connected")).toEqual([]);
  expect(await check(() => "refused")).toEqual(["critical a", "critical b", "critical c"]);
});

it("a command does not wait again for a port that was never open", async () => {
  const { check, dials } = runCommands();
  await check(() => "unanswered");
  dials.length = 0;
  expect(await check(() => "unanswered")).toEqual([]);
  expect(dials).toEqual([]);
});

it("a check in every minute leaves fewer test logins than fail2ban bans for", async () => {
  const { check, dials } = runCommands({ isTestLogged: true });
  for (let minute = 0; minute < 10; minute += 1) await check(() => "connected");
  expect(dials.filter(({ to }) => to === "a")).toHaveLength(4);
});

it("a port that is open to one member raises nothing while that member is away", async () => {
  const { check } = runCommands();
  const answer = (from, port) => (from === "b" || port === 22 ? "connected" : "unanswered");
  await check(answer);
  expect(await check(answer, ["a", "c"])).toEqual([]);
});

it.each([
  ["every DataNode, while the NameNode answers", "ab", ["critical a", "critical b"]],
  ["the one server that carries no work", "c", ["watch c"]],
])("judges the closed ports of %s", async (_name, closed, verdicts) => {
  const nodes = ["a", "b", "c"];
  const endpoints = nodes.map((node) => ({
    member: node,
    node,
    host: node,
    port: 1,
    setting: node === "c" ? "master" : "worker",
  }));
  const stored = { records: Object.fromEntries(nodes.map((node) => [node, { openTo: nodes, loggedAtMs: [] }])) };
  const dial = (_from, _port, to) => (closed.includes(to) ? "refused" : "connected");
  const findings = await openAccess({ nodes, dial, isWatching: false, stored, nowMs: () => 0 }).poll({ endpoints });
  expect(findings.map(({ level, facts }) => `${level} ${facts.member}`)).toEqual(verdicts);
});
