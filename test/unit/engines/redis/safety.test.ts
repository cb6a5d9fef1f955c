import { describe, expect, it } from "vitest";
import { chooseRecoveryDryRunScenarios } from "../../../../main/recovery/preflight/checks";
import { replayCase } from "../../../../tools/record/case";
import { observe } from "../safety/rules";
import { addKeys, answerLookups, combine, findRecovery, openEngine, replaceIn, setMinReplicas } from "./support";

const [cluster, replication, sentinel] = ["cluster", "replication", "sentinel"].map((name) =>
  openEngine(`redis-${name}`),
);
const assess = (engine, recording, alter) => observe(engine, { recording, alter }).assessment;
const findFinding = ({ findings }, name) => findings.find(({ code }) => code.endsWith(`/${name}`));
const listCauses = ({ findings }) =>
  findings.map(({ code, facts }) => facts.setting ?? (facts.shortfall ?? code).split("/")[1]);

describe("a replica that differs from its master", () => {
  it.each([
    ["passwords", /a2:6379 users/, /(user app [^#]*#)\S+/, "$1other"],
    ["permissions", /a2:6379 users/, " +@write", ""],
    ["modules", /a1:6379 info/, "# Modules", "module:name=ReJSON,ver=20609"],
    ["save", /a2:6379 runningSettings/, /"save","[^"]*"/, '"save",""'],
    ["databases", /a2:6379 runningSettings/, '"databases","16"', '"databases","1"'],
    ["notify-keyspace-events", /a1:6379 runningSettings/, 'events",""', 'events","xE"'],
    ["commands-denied", /a2:6379 users/, /(user watcher [^&]*)&\*/, "$1resetchannels"],
    ["masterauth-missing", /a3:6379 runningSettings/, /"master-login","/, "$&old"],
  ])("is reported for %s", (cause, where, from, to) => {
    expect(listCauses(assess(sentinel, "healthy-acl", replaceIn(where, from, to)))).toContain(cause);
  });

  it.each([
    ["more rights", replaceIn(/a2:6379 users/, "-@all +@read +@write", "+@all")],
    ["an append-only file", replaceIn(/a2:6379 info/, "aof_enabled:0", "aof_enabled:1")],
    [
      "a renamed command that the sentinels know",
      combine(
        replaceIn(/missingCommands/, '"config"', "null"),
        replaceIn(/sentinelConfig/, /^end/m, "renames config\nend"),
      ),
    ],
    [
      "priority 0",
      replaceIn(/a2:6379 info/, /maxclients:\d+(.*)slave_priority:100/, "maxclients:500$1slave_priority:0"),
    ],
  ])("is sound with %s", (_, alter) => {
    expect(listCauses(assess(sentinel, "healthy-acl", alter))).toEqual([]);
  });

  it.each([
    ["cannot save", /rdb_last_bgsave_status:ok/, "rdb_last_bgsave_status:err"],
    ["is over its maxmemory", /maxmemory:0/, "maxmemory:1000"],
  ])("does not count if it %s, because it would reject writes", (_, from, to) => {
    expect(assess(replication, "healthy", replaceIn(/g[23] info/, from, to)).tolerances[0].tolerates).toBe(0);
  });
});

describe("min-replicas-to-write", () => {
  it.each([
    [1, 1],
    [2, 0],
  ])("of %i lets %i of three servers fail, and allows a switchover", (needed, tolerates) => {
    const seen = observe(replication, {
      recording: "healthy",
      alterMembers: setMinReplicas(needed),
      action: "switchover",
      target: "g2",
    });
    expect([seen.assessment.tolerances[0].tolerates, seen.blockers]).toEqual([tolerates, []]);
  });

  it("is only a warning in an outage", () => {
    const { plan, blockers } = observe(replication, {
      recording: "leader-killed",
      alterMembers: setMinReplicas(2),
      action: "failover",
      target: "g2",
    });
    expect(blockers).toEqual([]);
    expect(plan.warnings.map(({ code }) => code)).toContain("redis-replication/too-few-replicas");
  });
});

describe("a start", () => {
  const start = (lookUp) =>
    observe(sentinel, {
      recording: "master-killed",
      alter: addKeys,
      action: "start-member",
      target: "s1:6379",
      lookUp,
    });

  it("of a master is safe if a start option enables its append-only file", () => {
    expect(start(answerLookups(["data", "append-only 1"], " --appendonly yes"))).toMatchObject({
      blockers: [],
      risk: "R2",
    });
  });

  it("is refused for a backup that was just restored", () => {
    expect(start(answerLookups(["data", "snapshot 0", `offset ${"c001".padEnd(32, "0")}`])).blockers).toEqual([
      "redis-sentinel/would-wipe",
    ]);
  });

  it("of a single server is refused if it would ignore the file that it writes now", () => {
    const { blockers } = observe(replication, {
      ...{ recording: "healthy", action: "restart-server", target: "g1", alterMembers: (all) => all.slice(0, 1) },
      alter: replaceIn(/info/, /slave\d:ip=[^\\]*\\r\\n/g, ""),
      lookUp: answerLookups(["set appendonly yes", "data", "snapshot 5"]),
    });
    expect(blockers).toEqual(["redis-replication/next-start.data"]);
  });
});

it("names the slots of a master that has lost its address", () => {
  const reset = replaceIn(
    /r2 nodes/,
    /.+/s,
    JSON.stringify(`${"b".repeat(40)} 198.18.0.12:6379@16379 myself,master - 0 0 0 connected\n`),
  );
  const noAddress = replaceIn(
    /nodes/,
    /198.18.0.12:6379@16379 master (- \d+ \d+ \d+) connected/,
    ":0@0 master,noaddr $1 disconnected",
  );
  const seen = observe(cluster, {
    recording: "healthy",
    alter: combine(reset, noAddress),
    action: "forced-failover",
    target: "r6",
  });
  const outage = { level: "critical", facts: { slots: "5461-10922" } };
  expect(findFinding(seen.assessment, "ShardWithoutMaster")).toMatchObject(outage);
  expect(seen.blockers).toEqual([]);
  expect(findFinding(assess(cluster, "healthy", noAddress), "ShardNotServed")).toMatchObject(outage);
});

it("names the node that its peers know as 127.0.0.1", () => {
  const seen = assess(cluster, "healthy", replaceIn(/r[^2] nodes/, "198.18.0.12:", "127.0.0.1:"));
  expect(seen.findings).toMatchObject([
    { code: "redis-cluster/RedirectsToLoopback", subject: { member: "r2" }, facts: { members: "r2" } },
  ]);
});

it("names the one sentinel that has had no INFO from a replica", () => {
  const seen = assess(
    sentinel,
    "healthy",
    replaceIn(/s2 replicas/, /"info-refresh","\d+"/, '"info-refresh","9000000"'),
  );
  expect(seen.findings).toMatchObject([{ code: "redis-sentinel/ReplicaInfoStale", subject: { member: "s2" } }]);
});

it.each([
  ["redis-cluster/start-node", cluster],
  ["redis-sentinel/start-member", sentinel],
])("doctor finds no fault with %s on a sound cluster that holds data", (action, engine) => {
  const { trials } = chooseRecoveryDryRunScenarios(engine, replayCase(engine, "healthy", addKeys)).find(
    (one) => one.action === action,
  );
  expect(trials.length).toBeGreaterThan(2);
  expect(trials.flatMap(({ snapshot, target }) => findRecovery(action).plan(snapshot, target).blockers)).toEqual([]);
});
