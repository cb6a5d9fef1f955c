import { describe, expect, it } from "vitest";
import { decideIfHostCanStop } from "../../../../contract/logic/host-stop";
import { parseClientOutput } from "../../../../main/engines/shared/connections/client";
import { attachSurveyedReadings, surveyConnections } from "../../../../main/engines/shared/connections/survey";
import { checkHandshakeAllowance } from "../../../../main/engines/mysql/recovery/safety/host-cache";
import { requireSenders } from "../../../../main/engines/postgresql/server/recovery/connections";
import { chooseRecoveryDryRunScenarios } from "../../../../main/recovery/preflight/checks";
import { createProbeRunner, parseProbeResponse } from "../../../../main/remote/probe/run-probes";
import { assessReadiness } from "../../../../main/operations/readiness/assess";
import { describeHostStop } from "../../../../main/operations/readiness/host-stop";
import { createSurveyMemory } from "../../../../main/operations/readiness/recent-surveys";
import { buildCaseFacts } from "../../../../tools/gallery/example-readiness";
import { replayCase } from "../../../../tools/record/case";
import { engines } from "../../../../tools/setup/all-engines";
import { nowMs, say } from "../../operations/readiness/facts";

const answer = (node, probe, text) => parseProbeResponse(probe, text, () => ({ node, takenAt: nowMs }));
const noPassword = "failed psql: error: fe_sendauth: no password supplied";

/** Recordings have no tries. Here each works unless `client` or `port` says otherwise, and other lookups find nothing. */
function createNetwork({ client = (_node, _command) => "connected", port = (_node, _target) => "connected" } = {}) {
  return (node, probe) => {
    const { ask } = probe;
    if (ask.kind === "connect")
      return answer(node, probe, ask.targets.map((one) => `${one.host}:${one.port} ${port(node, one)}\n`).join(""));
    if (ask.kind === "redis" && ask.command[0] === "PING") return answer(node, probe, '"PONG"');
    if (ask.kind === "redis" || ask.kind === "mysql") return answer(node, probe, "[]");
    const isTry = ask.kind === "run" && ask.command.argv.some((word) => word.includes("connected"));
    return answer(node, probe, isTry ? client(node, ask.command.argv.join(" ")) : "");
  };
}

function openCase(id: string, name = "healthy") {
  const engine = engines.find((one) => one.id === id).open((opened) => opened);
  const members = replayCase(engine, name);
  const snapshot = engine.reading.snapshot(members);
  const findRecovery = (action) => engine.recovery.actions.find((one) => one.action === `${id}/${action}`);
  const names = members.map(({ memberConfig }) => memberConfig.member);
  const select = (messages = []) => messages.filter(({ code }) => code.startsWith("connections/")).map(say);
  return {
    ...{ engine, members, snapshot, names },
    plan: (action, target, lookUp, on = snapshot) => {
      const { blockers, warnings } = findRecovery(action).plan(on, target, {}, lookUp);
      return { blockers: select(blockers), warnings: select(warnings) };
    },
    survey: (lookUp) =>
      surveyConnections(engine.recovery.safety, snapshot, names, (node, probe) => Promise.resolve(lookUp(node, probe))),
  };
}

/** Returns the answers on host loss, recovery and reboot, and what `may-stop` says of each host. */
async function judge(id: string, lookUp) {
  const { survey: connections } = await openCase(id).survey(lookUp);
  const facts = buildCaseFacts(`${id}/healthy`, nowMs);
  const { answers, risks } = assessReadiness({
    ...facts,
    plans: { value: { ...facts.plans.value, connections } },
  });
  risks.flatMap(({ problem, reasons, fix }) => [problem, ...reasons, fix.title]).forEach(say);
  const scene = {
    ...facts,
    failoverBlockers: new Map(),
    connections: new Map([[facts.cluster.clusterId, connections]]),
  };
  return {
    answers: ["host-loss", "recovery", "reboot"].map((name) => answers.find((one) => one.question === name).answer),
    stops: Object.fromEntries(
      facts.cluster.nodes.map(({ node }) => [node, decideIfHostCanStop([describeHostStop(scene, facts, node)])]),
    ),
  };
}

describe("the connections of PostgreSQL's plans", () => {
  const { engine, members, snapshot, names, plan, survey } = openCase("postgresql");
  const [primary, second, third] = names;
  const { node, memberConfig } = snapshot.servers[2];
  const addressOf = (at) =>
    `host=${snapshot.servers[at].memberConfig.settings.host} port=${snapshot.servers[at].memberConfig.settings.port} `;
  const failTo = (at, said = noPassword) =>
    createNetwork({
      client: (from, command) =>
        from === node && command.includes(memberConfig.settings.dataDirectory) && command.includes(addressOf(at))
          ? said
          : "connected",
    });
  const sound = { blockers: [], warnings: [] };

  it("refuse a switchover only to the successor that a standby could not follow", () => {
    expect(plan("switchover", second, failTo(1)).blockers).toEqual([
      expect.stringMatching(`^${third} could not connect to ${second} .* The login is rejected`),
    ]);
    expect(plan("switchover", third, failTo(1))).toEqual(sound);
    expect(plan("restart-server", third, failTo(1))).toEqual(sound);
  });

  it("refuse the restart of either end, once, and still allow a switchover away from it", () => {
    const network = createNetwork({
      client: (_from, command) => (command.includes(addressOf(0)) ? noPassword : "connected"),
    });
    expect(plan("restart-server", third, network).blockers).toHaveLength(1);
    expect(plan("restart-server", primary, network).blockers).toEqual([expect.stringMatching(`^${second}, ${third} `)]);
    expect(plan("rolling-restart", "all", network).blockers).toHaveLength(1);
    expect(plan("switchover", second, network)).toEqual(sound);
  });

  it.each([noPassword, ""])("only warn in a failover, if the client says '%s'", (said) => {
    const { trials } = chooseRecoveryDryRunScenarios(engine, members).find(
      (one) => one.action === "postgresql/failover",
    );
    expect(plan("failover", second, failTo(1, said), trials[0].snapshot)).toEqual({
      blockers: [],
      warnings: [expect.stringContaining(`${third} could`)],
    });
  });

  it("warn of what could not be tried, unless the port shows the fault", () => {
    expect(plan("switchover", second, createNetwork({ client: () => "untried no-client" }))).toMatchObject({
      blockers: [],
      warnings: expect.arrayContaining([expect.stringMatching(/^It is not known whether .* not installed/)]),
    });
    const { blockers } = plan("switchover", second, createNetwork({ client: () => "", port: () => "unanswered" }));
    expect(blockers).toEqual([expect.stringContaining("a firewall drops the packets")]);
  });

  it("are not tried again by the dry runs that follow a survey", async () => {
    const { readings } = await survey(failTo(1));
    expect(
      plan("switchover", second, createNetwork(), attachSurveyedReadings(snapshot, readings)).blockers,
    ).toHaveLength(1);
  });

  it("need a WAL sender each", () => {
    const parameters = { kind: "value", value: { max_wal_senders: "3" } };
    const tryAll = (usedCount) =>
      requireSenders("postgresql", { parameters, usedCount }, [{}, {}]).map((one) => one.tryLogin?.().kind);
    expect([tryAll(1), tryAll(2)]).toEqual([
      [undefined, undefined],
      ["failed", "failed"],
    ]);
  });
});

describe("readiness and may-stop", () => {
  it.each([
    "postgresql",
    "patroni",
    "mysql",
    "redis-replication",
    "redis-sentinel",
    "redis-cluster",
    "zookeeper",
    "etcd",
    "kafka",
  ])("try something on %s, and find no fault in a sound cluster", async (id) => {
    const { restarts, successions } = (await openCase(id).survey(createNetwork())).survey;
    const tried = [...restarts, ...successions.flatMap(({ needs }) => needs)].flatMap((one) => one.connections);
    expect(tried).not.toEqual([]);
    expect(tried.filter(({ from, to, result }) => from === to || result.kind === "failed")).toEqual([]);
  });

  it("never say yes to what could not be tried", async () => {
    expect((await judge("patroni", createNetwork())).answers).toEqual(["yes", "yes", "yes"]);
    const { answers, stops } = await judge("patroni", createNetwork({ client: () => "" }));
    expect([...answers, ...new Set(Object.values(stops))]).toEqual(["unknown", "unknown", "unknown", "unknown"]);
  });

  it("foresee that ZooKeeper's followers could not form a quorum", async () => {
    const { servers, listed } = openCase("zookeeper").snapshot;
    const leader = servers.find(({ memberState }) => memberState.kind === "leader");
    const { host } = listed.servers.find(({ id }) => id === leader.serverId);
    const between = (outcome) =>
      createNetwork({
        port: (_node, target) => (target.port === 2888 && target.host !== host ? outcome : "connected"),
      });
    const { answers, stops } = await judge("zookeeper", between("unanswered"));
    expect([answers[0], answers[2]]).toEqual(["no", "no"]);
    expect(Object.entries(stops).filter(([, verdict]) => verdict !== "ok")).toEqual([[leader.node, "critical"]]);
    // Only a leader listens on that port.
    expect((await judge("zookeeper", between("refused"))).answers).toEqual(["yes", "yes", "yes"]);
  });
});

it.each([
  ['psql: error: could not translate host name "db" to address: Name or service not known', "cause.unresolved"],
  ['psql: error: connection to server at "db" (10.0.0.5), port 5432 failed: Connection refused', "cause.refused"],
  ['psql: error: connection to server at "db", port 5432 failed: timeout expired', "untried.inconclusive"],
  ['FATAL:  no pg_hba.conf entry for replication connection from host "10.0.0.6", user "r", SSL off', "cause.access"],
  ["FATAL:  number of requested standby connections exceeds max_wal_senders (currently 2)", "untried.inconclusive"],
  ['server certificate for "db" does not match host name "10.0.0.5"', "cause.tls-name"],
  ['root certificate file "/etc/ca.crt" does not exist', "cause.tls-file"],
  ["SSL error: certificate verify failed", "cause.tls"],
  ["ERROR 1045 (28000): Access denied for user 'repl'@'db' (using password: YES)", "cause.password"],
  ["ERROR 2003 (HY000): Can't connect to MySQL server on 'db:3306' (110)", "untried.inconclusive"],
  ["DENIED Redis is running in protected mode because no password is set for the default user.", "cause.access"],
  ["FATAL:  用户 r 认证失败", "cause.other"],
])("names the cause of: %s", (error, cause) => {
  expect(parseClientOutput(`failed ${error}\n`, "db").cause.code).toBe(`connections/${cause}`);
});

it.each([
  [{ is_used: "0", has_table: "0" }, 900, "allowed"],
  [{ is_used: "1", has_table: "1" }, 49, "allowed"],
  [{ is_used: "1", has_table: "1" }, 50, "untried"],
  [{ is_used: "1", has_table: "0" }, 50, "untried"],
])("risks a TLS handshake with MySQL only while it cannot block a host: %o, %i errors", (cache, count, expected) => {
  const row = { ...cache, max_errors: "100", errors: String(count), Value: String(count) };
  const result = checkHandshakeAllowance(openCase("mysql").snapshot.servers[0], (node, probe) =>
    answer(node, probe, JSON.stringify([row])),
  );
  expect(result.kind ?? result).toBe(expected);
});

it("gives a command another host's secret on its standard input only", async () => {
  const inputs = [];
  const createHost = (node) => ({
    node,
    state: () => ({ state: "idle" }),
    run: ({ stdin }) => {
      inputs.push(stdin);
      return Promise.resolve({
        ending: { kind: "exited", code: 0 },
        stdout: node === "a" ? "s3cr3t\n" : "connected\n",
        droppedBytes: 0,
      });
    },
  });
  const take = createProbeRunner({
    clock: { nowMs: () => 0, monotonicMs: () => 0 },
    wire: {},
    access: { node: createHost },
  });
  const secretInput = { node: "a", call: { kind: "run", command: { argv: ["cat"] } } };
  const probe = { ask: { kind: "run", command: { argv: ["client"] }, secretInput }, parse: String };
  const result = await take(createHost("b"), "b", { probe }, new Map());
  expect(inputs).toEqual([undefined, "s3cr3t\n"]);
  expect(JSON.stringify([result, probe])).not.toContain("s3cr3t");
});

it("keeps a survey for the host page until it is old or a role changes", () => {
  const clock = { atMs: 0, monotonicMs: () => clock.atMs };
  const recall = createSurveyMemory(clock);
  const seeing = (value) => ({ clusterId: "c", members: [{ member: "a", role: { state: "known", value } }] });
  recall("a", false).keep(seeing("leader"), "survey");
  const found = [
    ["a", true, "leader"],
    ["a", false, "leader"],
    ["b", true, "leader"],
    ["a", true, "follower"],
  ].map(([node, mayReuse, role]) => recall(node, mayReuse).find(seeing(role)));
  expect(found).toEqual(["survey", undefined, undefined, undefined]);
  clock.atMs = 600_000;
  expect(recall("a", true).find(seeing("leader"))).toBeUndefined();
});
