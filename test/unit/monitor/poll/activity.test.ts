import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { listUnfilledPlaceholders } from "../../../../contract/i18n/format-message";
import { getActiveSessions, mergeSpans } from "../../../../contract/logic/activity";
import { listRepairs } from "../../../../contract/logic/diagnoses";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { listRules } from "../../../../main/engines/api/findings";
import { activityFindings } from "../../../../main/monitor/assess/activity/findings";
import { commonMessages } from "../../../../main/common-messages";
import { isOfOtherClient, parseLoggedError } from "../../../../main/engines/postgresql/server/activity/logged-errors";
import { followActivity } from "../../../../main/monitor/activity/follow";
import { createActivityStore } from "../../../../main/base/store/activity";
import { openHistoryStore } from "../../../support/stores";

const dayMs = 86_400_000;
const running = (client, count, more = {}) => ({
  what: "SELECT * FROM orders",
  client,
  wait: "running",
  count,
  ...more,
});
const slow = { rate: 40, timeMs: 200, active: [running("shop", 8)] };

/** A server whose load per second a test describes, polled every five seconds. */
function simulate(traits = {}) {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-activity-"));
  let nowMs = 100 * dayMs;
  const store = openHistoryStore(createActivityStore, {
    path: join(directory, "history.sqlite"),
    nowMs: () => nowMs,
    maxBytes: 1 << 26,
  });
  onTestFinished(() => store.close().then(() => rmSync(directory, { recursive: true })));
  const sums = { requests: 0, busyMs: 0, errors: 0, rollbacks: 0, own: 0, ownFailures: 0, writtenRows: 0 };
  const others = { conflicts: 0, unexecuted: 0, connections: 0, deniedLogins: 0 };
  const log = { lines: [], problem: null, readCount: 0 };
  const readLog = () => Promise.resolve({ ...log, readCount: (log.readCount += 1) });
  const follow = (isWatching = true) =>
    followActivity(
      { store, readLog, nowMs: () => nowMs, isWatching, failed: (error) => expect.unreachable(error) },
      "c",
    );
  let follower = follow();
  let judged;

  async function poll({
    rate = 100,
    timeMs = 0.5,
    errors = 0,
    rollbacks = 0,
    conflicts = 0,
    unexecuted = 0,
    connections = 1,
    deniedLogins = 0,
    own = 0,
    ownTimeMs = 0,
    ownFailures = 0,
    tookMs = 10,
    latencies,
    logRate = rollbacks,
    clients = ["shop"],
    stuck,
    active = [],
    role = "primary",
    indexes = ["by_day"],
    commands,
    logs,
    isDown,
    paths = {},
    index,
    writtenRows = 0,
    justFinishedCount,
    tables = ["db.orders"],
  }) {
    nowMs += 5_000;
    for (const [name, perSecond] of Object.entries({
      requests: rate + own,
      busyMs: rate * timeMs + own * ownTimeMs,
      errors,
      rollbacks,
      own,
      ownFailures,
      writtenRows,
    }))
      sums[name] += 5 * perSecond;
    for (const [name, perSecond] of Object.entries({ conflicts, unexecuted, connections, deniedLogins }))
      others[name] += 5 * perSecond;
    for (let ago = logs ? 5 * logRate : 0; ago > 0; ago -= 1)
      log.lines.push({ at: nowMs - (ago * 1_000) / logRate, text: logs });
    const evidence = { id: "e", takenAt: nowMs, tookMs, ownRequests: sums.own, ownFailures: sums.ownFailures };
    const read = (value) =>
      isDown
        ? { kind: "failed", reason: { code: "wire/silent", facts: {} }, evidence }
        : { kind: "value", value, evidence };
    const failures = [
      { kind: "OOM", count: sums.errors },
      { kind: "ROLLBACK", count: sums.rollbacks, mayBeDeliberate: true },
      { kind: "conflict", count: others.conflicts, mayBeDeliberate: true },
      { kind: "not executed", count: others.unexecuted, mayBeDeliberate: true },
    ];
    const rows = Object.entries(commands ?? {}).map(([name, [perSecond, ms, failed = 0]]) => ({
      kind: "command",
      name,
      requests: 5 * perSecond,
      busyMs: 5 * perSecond * ms,
      failed: 5 * failed,
    }));
    for (const [name, perSecond] of Object.entries(paths))
      rows.push({ kind: "path", name, requests: 5 * perSecond, busyMs: null });
    if (index) rows.push({ kind: "index", name: index, requests: rate, busyMs: rate * timeMs });
    const server = {
      ...{
        member: "m",
        unit: "request",
        programs: [],
        countsOwnRequests: true,
        parseLoggedError,
        isOfOtherClient,
        refusedWriteKinds: ["conflict"],
        rejectedKinds: ["not executed"],
        connectionCount: others.connections,
        deniedLoginCount: others.deniedLogins,
        ...traits,
      },
      counters: read({ ...sums, failures }),
      catalogue: read({
        isComplete: true,
        tables: tables.map((table) => ({
          name: table,
          indexes: indexes.map((name) => ({ name, definition: "CREATE INDEX" })),
        })),
      }),
      ...(commands
        ? { operations: [read({ rows, isRecent: true })] }
        : {
            sessions: read({
              active,
              stuck,
              latencies,
              justFinishedCount,
              clients: [...clients, ...active.map(({ client }) => client)],
            }),
          }),
    };
    const members = [{ member: "m", node: "n", role: { state: role ? "known" : "missing", value: role } }];
    judged = await follower.note({
      servers: [server],
      members,
      hosts: [
        {
          node: "n",
          cpuCount: 2,
          programs: read([]),
        },
      ],
      pauseMs: 5_000,
    });
  }

  return {
    log,
    store,
    everything: { clusterId: "c", member: "m", fromMs: 0, toMs: 1_000 * dayMs },
    getRate: () => judged[0].requestsPerSecond,
    restart: (isWatching?: boolean) => void (follower = follow(isWatching)),
    skip: (ms) => void (nowMs += ms),
    /** Returns the findings after that many seconds. */
    async run(seconds, load = {}) {
      for (let left = seconds; left > 0; left -= 5) await poll(load);
      const findings = listRules(activityFindings).flatMap(({ code, level, find }) =>
        find(judged).map((one) => ({ code, level, ...one })),
      );
      for (const { code, facts } of findings)
        for (const part of ["", ".meaning", ".remedy"])
          expect(listUnfilledPlaceholders(commonMessages.en, { code: code + part, facts })).toEqual([]);
      return findings;
    },
  };
}

async function afterCalm(load = {}, traits = {}) {
  const server = simulate(traits);
  expect(await server.run(125, load)).toEqual([]);
  return server;
}

describe("slow requests", () => {
  it("are reported after most of a minute, for as long as they last, and stored from their onset", async () => {
    const server = await afterCalm();
    const load = { ...slow, indexes: [] };
    expect(await server.run(30, load)).toEqual([]);
    const finding = {
      code: "assess/RequestsSlow",
      level: "degraded",
      facts: { timeMs: 200, calmMs: 0.5, index: "by_day" },
    };
    expect(await server.run(30, load)).toMatchObject([finding]);
    expect(await server.run(7_200, load)).toMatchObject([finding]);
    expect(await server.run(10)).toMatchObject([finding]);
    expect(await server.run(30)).toEqual([]);
    const minutes = await server.store.readMinutes(server.everything);
    expect(minutes.slice(0, 3).map(({ cause }) => cause?.code)).toEqual([
      undefined,
      undefined,
      "assess/cause.index-dropped",
    ]);
  });

  it("notice a flood although some of Evenkeel's own requests find the queue empty", async () => {
    const server = await afterCalm();
    let findings;
    for (let turn = 0; turn < 4; turn += 1) {
      await server.run(10, { rate: 2_000, tookMs: 20 });
      findings = await server.run(20, { rate: 2_000, tookMs: 200 });
    }
    expect(findings).toMatchObject([{ facts: { likelyCause: "assess/cause.more-requests", calmRate: 100 } }]);
  });

  it("are not put down to a few new connections", async () => {
    const [{ facts }] = await (await afterCalm()).run(60, { ...slow, rate: 100, connections: 6 });
    expect(facts.likelyCause).not.toBe("assess/cause.reconnects");
  });

  it("are put down to a storm of connections, and not to the few lock waits that it causes", async () => {
    const server = await afterCalm();
    const load = { ...slow, rate: 100, connections: 200, tookMs: 300 };
    const waiting = [running("shop", 1, { wait: "lock", blockedBy: "shop" })];
    let findings = [];
    for (let at = 0; at < 18; at++) findings = await server.run(5, { ...load, active: at % 3 === 0 ? waiting : [] });
    expect(findings).toMatchObject([{ facts: { likelyCause: "assess/cause.reconnects" } }]);
  });

  it("are put down to a storm of connections, and not to the statement that its client is seldom seen with", async () => {
    const server = await afterCalm();
    const load = { ...slow, rate: 100, connections: 200, tookMs: 300 };
    const sighted = [running("shop", 2), running("mailer", 1, { what: "SELECT ?" })];
    let findings = [];
    for (let at = 0; at < 18; at++) findings = await server.run(5, { ...load, active: at % 3 === 0 ? sighted : [] });
    expect(findings).toMatchObject([{ facts: { likelyCause: "assess/cause.reconnects" } }]);
  });

  it("do not blame the disk while they queue for a processor", async () => {
    const active = [running(null, 2, { what: null }), running(null, 6, { what: null, wait: "commit" })];
    expect(await (await afterCalm()).run(60, { tookMs: 300, active })).toMatchObject([
      { facts: { extent: "assess/slow.queue", likelyCause: "assess/cause.none" } },
    ]);
  });

  it.each([
    ["the network alone", { tookMs: 150 }],
    ["new connections that delay nobody", { connections: 200, tookMs: 15 }],
    ["a flood that delays nobody", { rate: 2_000, tookMs: 15 }],
  ])("do not call %s slow", async (_, load) => {
    expect(await (await afterCalm()).run(90, load)).toEqual([]);
  });

  it.each([
    [
      "a stall that no counter shows",
      { rate: 0, active: [running("shop", 8, { wait: "lock", blockedBy: "etl" })] },
      "critical",
      "lock-holder",
    ],
    ["a new client", { ...slow, active: [running("shop", 8), running("etl", 4)] }, "degraded", "new-client-statement"],
    [
      "a client that crowds the processors",
      { tookMs: 90, active: [running("etl", 12)] },
      "degraded",
      "new-client-statement",
    ],
    ["a flood that the server times as fast as ever", { rate: 2_000, tookMs: 150 }, "degraded", "more-requests"],
    ["a client that connects for each request", { rate: 160, connections: 60, tookMs: 150 }, "degraded", "reconnects"],
    ["a pool that grows with its load", { rate: 2_000, connections: 6, tookMs: 150 }, "degraded", "more-requests"],
    ["more requests", { rate: 400, timeMs: 50, active: [running("shop", 20)] }, "degraded", "more-requests"],
    ["slow commits", { ...slow, active: [running("shop", 8, { wait: "commit" })] }, "degraded", "wait-commit"],
  ])("name %s", async (_, load, level, cause) => {
    expect(await (await afterCalm()).run(60, load)).toMatchObject([
      { level, facts: { likelyCause: `assess/cause.${cause}` } },
    ]);
  });

  it.each([
    ["a batch", { timeMs: 120, active: [running("etl", 12)] }],
    ["a batch beside a slow network", { tookMs: 90, active: [running("etl", 2)] }],
    ["a batch on the application's login", { timeMs: 10, active: [running("shop", 1)] }],
    ["long reports on the application's login", { timeMs: 30, active: [running("shop", 3, { longestMs: 60_000 })] }],
    ["a batch after the application has left", { rate: 1, timeMs: 1_000, active: [running("etl", 1)] }],
  ])("need a victim, which %s lacks", async (_, load) => {
    const server = await afterCalm();
    expect(await server.run(300, load)).toEqual([]);
    expect((await server.store.readMarkers(server.everything)).filter(({ kind }) => kind === "batch")).toHaveLength(1);
    expect(await server.run(7_200, load)).toEqual([]);
  });

  it("compare each command with itself, and add the queue of a serial server", async () => {
    const calm = { commands: { get: [100, 0.5], search: [2, 5] } };
    expect(await (await afterCalm(calm)).run(60, { commands: { get: [100, 0.5], search: [2, 90] } })).toMatchObject([
      { facts: { victim: "search" } },
    ]);
    const scans = { timeMs: 8, commands: { get: [100, 0.5], keys: [1, 800] } };
    expect(await (await afterCalm(calm)).run(60, scans)).toEqual([]);
    expect(await (await afterCalm(calm, { isSerial: true })).run(60, scans)).toMatchObject([
      { facts: { victim: "get", name: "keys" } },
    ]);
  });

  it("on a server with only housekeeping must take a second longer", async () => {
    const renewals = (timeMs) => ({ rate: 0.4, timeMs, commands: { renew: [0.4, timeMs] } });
    const server = await afterCalm(renewals(1));
    expect(await server.run(120, renewals(300))).toEqual([]);
    expect(await server.run(70, renewals(5_000))).toMatchObject([{ facts: { victim: "renew" } }]);
  });

  it("are blamed on a path that has taken over the requests", async () => {
    const server = await afterCalm({ commands: { read: [100, 0.5] }, paths: { "/settings": 100 } });
    const herd = { rate: 400, timeMs: 90, commands: { read: [400, 90] }, paths: { "/settings": 100, "/tasks": 300 } };
    expect(await server.run(60, herd)).toMatchObject([{ facts: { name: "/tasks", share: 0.75, calmShare: 0 } }]);
  });

  it("are blamed on an index rather than on its only command", async () => {
    const search = (timeMs) => ({ timeMs, commands: { search: [100, timeMs] }, index: "orders" });
    const server = await afterCalm(search(1));
    expect(await server.run(60, search(200))).toMatchObject([{ facts: { name: "orders" } }]);
    expect(await server.run(70, { ...search(200), index: null })).toMatchObject([{ facts: { name: "orders" } }]);
  });

  it("are blamed on what has the largest share, and that gives way only to a clearly larger one", async () => {
    const mix = (working, waiting) => ({
      ...slow,
      active: [
        running("shop", working),
        running("till", waiting, { what: "UPDATE t", wait: "lock", blockedBy: "till" }),
      ],
    });
    const server = await afterCalm({ clients: ["shop", "till"] });
    const findCause = async (load) => (await server.run(70, load))[0].facts.likelyCause;
    expect(await findCause(mix(11, 9))).toBe("assess/cause.slower-work");
    expect(await findCause(mix(19, 21))).toBe("assess/cause.slower-work");
    expect(await findCause(mix(4, 16))).toBe("assess/cause.lock-holder");
  });

  it("get a repair for work that is new, and none for work that has only become slower", async () => {
    const listAdvice = async (commands) => {
      const server = await afterCalm({ commands: { get: [100, 0.5], search: [2, 5] } }, { isSerial: true });
      const [finding] = await server.run(60, { commands: { get: [100, 0.5], ...commands } });
      return listRepairs(finding, null, (code) => code in commonMessages.en).map(
        ({ facts }) => facts.checks ?? facts.advice,
      );
    };
    expect(await listAdvice({ keys: [1, 800] })).toEqual(["assess/cause.operation.remedy"]);
    expect(await listAdvice({ search: [2, 400] })).toEqual(["assess/RequestsSlow.check"]);
  });

  it("are not blamed on their repair", async () => {
    const server = await afterCalm();
    await server.run(60, { ...slow, indexes: [] });
    expect(await server.run(20, slow)).toMatchObject([{ facts: { likelyCause: "assess/cause.index-dropped" } }]);
    expect(await server.run(120, slow)).toMatchObject([{ facts: { likelyCause: "assess/cause.slower-work" } }]);
  });

  it("are judged against the time since the application started", async () => {
    const server = simulate();
    await server.run(900, { rate: 0.2, clients: [] });
    expect(await server.run(240, { timeMs: 20, active: [running("shop", 2)] })).toEqual([]);
    expect(await server.run(70, { rate: 1, timeMs: 2_000, active: [running("shop", 2)] })).toHaveLength(1);
  });

  it("suggest cancelling only the client that is blamed, and only statements that last", async () => {
    const targets = ["shop (m)", "etl (m)"].map((target) => ({ target, objections: [] }));
    const offers = [
      { action: "e/cancel", risk: "R2", answers: ["assess/RequestsSlow"], targets, objections: [], traits: [] },
    ];
    const suggest = async (load) =>
      listSuggestedActions((await (await afterCalm()).run(60, load))[0], [], offers).map(({ target }) => target);
    expect(await suggest(slow)).toEqual([]);
    const besideEtl = (ages) => ({ ...slow, active: [running("shop", 8), running("etl", 4, ages)] });
    expect(await suggest(besideEtl({ longestMs: 60_000, meanMs: 40_000 }))).toEqual(["etl (m)"]);
    expect(await suggest(besideEtl({ longestMs: 9_000, meanMs: 4_500 }))).toEqual([]);
    const mixed = besideEtl({ longestMs: 60_000, meanMs: 40_000 });
    expect(await suggest({ ...mixed, active: [...mixed.active, running("etl", 4, { meanMs: 900 })] })).toEqual([]);
  });

  it("outlast a restart of Evenkeel, but not a new role or a server that cannot be read", async () => {
    const server = await afterCalm();
    const load = { ...slow, active: [running("shop", 4)] };
    await server.run(1_800, load);
    server.restart();
    expect(await server.run(5, load)).toMatchObject([{ facts: { timeMs: 200, calmMs: 0.5 } }]);
    expect(await server.run(100, { isDown: true })).toEqual([]);
    expect(await server.run(70, load)).toHaveLength(1);
    expect(await server.run(120, { ...load, role: "standby" })).toEqual([]);
  });

  it.each([
    [10, 1],
    [900, 0],
  ])("are compared with the baseline of a role that the server left for %d s: %d", async (seconds, count) => {
    const server = await afterCalm();
    await server.run(seconds, { role: "standby" });
    expect(await server.run(70, { ...slow, active: [running("shop", 4)] })).toHaveLength(count);
  });

  it.each([
    [20, [{ code: "assess/LostUnderLoad", facts: { sessions: 20 } }]],
    [4, []],
  ])("that silence a server within seconds leave its last %d statements as evidence: %j", async (count, expected) => {
    const server = await afterCalm();
    await server.run(15, { ...slow, active: [running("mailer", count)] });
    expect(await server.run(10, { isDown: true, role: null })).toEqual([]);
    expect(await server.run(200, { isDown: true, role: null })).toMatchObject(expected);
    expect(await server.run(5, { isDown: true, role: "stopped" })).toEqual([]);
    expect(await server.run(5)).toEqual([]);
  });

  it("only need attention from their third night", async () => {
    const server = simulate();
    const levels = [];
    for (let night = 0; night < 3; night += 1) {
      await server.run(300);
      levels.push((await server.run(300, slow))[0].level);
      server.skip(dayMs - 600_000);
    }
    expect(levels).toEqual(["degraded", "degraded", "watch"]);
  });
});

describe("failing requests", () => {
  it.each([
    [0, 0.5, []],
    [0, 2, ["degraded"]],
    [10, 15, []],
    [0, 100, ["critical"]],
  ])("that rise from %d to %d in a hundred are %j", async (before, errors, levels) => {
    expect((await (await afterCalm({ errors: before })).run(60, { errors })).map(({ level }) => level)).toEqual(levels);
  });

  it("are told from rollbacks on purpose by the log, which is then left alone", async () => {
    const server = await afterCalm();
    expect(await server.run(60, { rollbacks: 30, logs: "ERROR:  integer out of range" })).toMatchObject([
      { facts: { share: 0.3, error: "integer out of range" } },
    ]);
    expect(await server.run(900, { rollbacks: 30 })).toEqual([]);
    const { readCount } = server.log;
    await server.run(900, { rollbacks: 30 });
    expect(server.log.readCount).toBe(readCount);
  });

  it.each([
    ["replace the usual work", { rollbacks: 100 }, ["critical"]],
    ["come on top of it", { rate: 400, rollbacks: 300 }, []],
    ["remain when it has ended", { rate: 5, rollbacks: 5 }, []],
  ])("without a log, are judged where rollbacks %s", async (_, load, levels) => {
    const server = await afterCalm({}, { parseLoggedError: undefined });
    expect((await server.run(120, load)).map(({ level }) => level)).toEqual(levels);
    expect(await server.run(40)).toEqual([]);
  });

  it("include those of stuck sessions, which no counter shows", async () => {
    const stuck = { kind: "aborted", count: 2, otherCount: 6 };
    expect(await (await afterCalm()).run(60, { rate: 75, stuck })).toMatchObject([
      { facts: { share: 0.25, error: "aborted" } },
    ]);
  });

  it("include logged errors that the server has not counted", async () => {
    const latencies = [{ client: "shop", typicalMs: 0.5 }];
    const refused = { rate: 0, latencies, logRate: 100, logs: "ERROR:  permission denied for table orders" };
    const server = await afterCalm({ latencies });
    expect(await server.run(70, refused)).toMatchObject([{ level: "critical", facts: { share: 1 } }]);
    expect(await server.run(40, { latencies })).toEqual([]);
  });

  it("do not include Evenkeel's own", async () => {
    expect(await simulate().run(300, { rate: 0, own: 3, errors: 1, ownFailures: 1 })).toEqual([]);
  });

  it("stay in doubt if the log cannot be read", async () => {
    const server = await afterCalm();
    server.log.problem = { code: "logs/denied", facts: {} };
    expect(await server.run(60, { rollbacks: 30 })).toMatchObject([{ code: "assess/RollbacksRose", level: "watch" }]);
  });
});

describe("usual work that stops succeeding", () => {
  const levelsOf = (findings) => findings.map(({ code, level }) => `${code.slice(7)} ${level}`);
  const atWork = { latencies: [{ client: "shop", typicalMs: 0.5 }] };

  it.each([
    ["has no errors", null],
    ["cannot be read", { code: "logs/denied", facts: {} }],
  ])("is reported although the log %s, also if clients retry slowly", async (_, problem) => {
    for (const rate of [100, 15]) {
      const server = await afterCalm();
      server.log.problem = problem;
      expect(levelsOf(await server.run(70, { rate, rollbacks: rate }))).toEqual(["RequestsFailing critical"]);
      expect(await server.run(40)).toEqual([]);
    }
  });

  it.each([
    ["the server logs no errors", { blindSpot: { code: "blind", facts: {} } }, ["RequestsFailing degraded"]],
    ["the log that was read is not the current one", { logsToListedFile: true }, ["RequestsFailing degraded"]],
    ["the log is written and has no error", {}, []],
  ])("shows in the written rows where %s", async (_, traits, levels) => {
    const server = await afterCalm({ writtenRows: 25 }, traits);
    expect(levelsOf(await server.run(70, { rollbacks: 25 }))).toEqual(levels);
  });

  it("shows in the samples where the server counts nothing", async () => {
    const server = await afterCalm({ justFinishedCount: 4 });
    expect(await server.run(120, { rate: 1, justFinishedCount: 1 })).toEqual([]);
    expect(levelsOf(await server.run(80, { rate: 0, justFinishedCount: 4 }))).toEqual(["RequestsFailing critical"]);
  });

  it("is not inferred from the samples by a command, whose few counts may only be late", async () => {
    const uncounted = { rate: 0, justFinishedCount: 4 };
    const server = await afterCalm({ justFinishedCount: 4 });
    server.restart(false);
    expect(await server.run(10, uncounted)).toEqual([]);

    server.restart();
    await server.run(80, uncounted);
    server.restart(false);
    expect((await server.run(10, uncounted)).map(({ code }) => code)).toEqual(["assess/RequestsFailing"]);
  });

  it("shows in the log where only the writer's counts are missing", async () => {
    const server = await afterCalm({ ...atWork, writtenRows: 25 });
    const refused = { ...atWork, rate: 75, logRate: 25, logs: 'ERROR:  relation "t" does not exist' };
    expect(levelsOf(await server.run(80, refused))).toEqual(["RequestsFailing degraded"]);
  });

  it.each([["errors"], ["rollbacks"]])("may be one rare command, whose failures are %s", async (kind) => {
    const load = (failed) => ({ rate: 1_000, [kind]: failed, commands: { get: [998, 0.1], set: [2, 0.1, failed] } });
    const server = await afterCalm(load(0), { parseLoggedError: undefined });
    expect(levelsOf(await server.run(120, load(2)))).toEqual(["RequestsFailing degraded"]);
  });

  it("states its cause if the errors are of the kind that the engine declares as deadlocks", async () => {
    const [{ facts, traits }] = await (await afterCalm({}, { deadlockKind: "OOM" })).run(60, { errors: 30 });
    expect(facts).toMatchObject({ remedy: "assess/cause.deadlocks.remedy" });
    expect(traits).toContain("states-cause");
  });

  it("is put down to a table that has just gone", async () => {
    const server = await afterCalm({}, { parseLoggedError: undefined });
    const [{ facts }] = await server.run(80, { rate: 0, justFinishedCount: 4, tables: [] });
    expect(facts).toMatchObject({ headline: "assess/RequestsFailing.table-gone", table: "db.orders" });
  });

  const check = { errors: 1, logRate: 1, logs: 'lb@shop ERROR:  relation "health" does not exist' };
  it.each([
    ["a quiet night", { writtenRows: 25 }, { rate: 0 }],
    ["a batch that has finished", { rate: 900, writtenRows: 800 }, { rate: 100 }],
    ["a reader that rolls back, and goes on at night", { rollbacks: 20, writtenRows: 25 }, { rate: 20, rollbacks: 20 }],
    ["a failing check that goes on at night", { errors: 1 }, { rate: 1, errors: 1 }],
    ["many failing checks that go on at night", { errors: 8 }, { rate: 8, errors: 8 }],
    ["a logged check that goes on at night", { rollbacks: 1 }, { ...check, rate: 1, errors: 0, rollbacks: 1 }],
    ["a new failing check of an idle replica", { rate: 0, clients: [] }, { ...check, rate: 1 }],
    [
      "a new failing check of an idle replica, whose logins count as requests",
      { rate: 0.2, clients: [] },
      { rate: 2.2, rollbacks: 1, clients: [], logs: check.logs },
    ],
    [
      "a new failing check under its own account",
      { ...atWork, rate: 10 },
      { ...atWork, rate: 11, rollbacks: 1, logs: `2027-01-02 10:00:00 UTC [7] ${check.logs}` },
    ],
    [
      "a new failing check of a replica that applies writes",
      { rate: 5, commands: { sadd: [5, 0.1] } },
      { rate: 6, errors: 1, commands: { sadd: [5, 0.1], get: [1, 0, 1] } },
    ],
  ])("is not %s", async (_, before, now) => {
    for (const traits of [{}, { logsToListedFile: now.logs === undefined }]) {
      const server = await afterCalm(before, traits);
      for (let minute = 0; minute < 10; minute += 1) expect(await server.run(60, now)).toEqual([]);
    }
  });

  it("can be as rare as a check, if it is the usual client's", async () => {
    const server = await afterCalm({ ...atWork, rate: 10 });
    const logs = "2027-01-02 10:00:00 UTC [7] shop@shop ERROR:  division by zero";
    expect(levelsOf(await server.run(80, { ...atWork, rate: 10, rollbacks: 1, logs }))).toEqual([
      "RequestsFailing degraded",
    ]);
  });
});

describe("errors that hurt only the client that causes them", () => {
  const counting = { parseLoggedError: undefined };

  it.each([
    ["assess/LoginsFailing", { deniedLogins: 2 }, { perSecond: 2, calmPerSecond: 0 }],
    ["assess/WritesFailing", { rate: 140, conflicts: 40 }, { perSecond: 40, calmPerSecond: 0, error: "conflict" }],
    ["assess/RequestsRejected", { rate: 140, unexecuted: 40 }, { perSecond: 40, calmPerSecond: 0 }],
  ])("are the warning %s for as long as they last", async (code, load, facts) => {
    const server = await afterCalm({}, counting);
    expect(await server.run(30, load)).toEqual([]);
    expect(await server.run(40, load)).toMatchObject([{ code, level: "watch", facts }]);
    expect(await server.run(7_200, load)).toMatchObject([{ code, facts }]);
    expect(await server.run(50)).toEqual([]);
  });

  it.each([
    ["an occasional duplicate key", { rate: 5 }, { rate: 6, conflicts: 1 }],
    ["a few conflicts on a busy server", { rate: 5_000 }, { rate: 5_000, conflicts: 50 }],
    ["an application that has always relied on them", { conflicts: 30 }, { conflicts: 60 }],
    ["the busy hour of such an application", { conflicts: 20 }, { rate: 1_000, conflicts: 200 }],
    ["three checks that log in without a password every five seconds", {}, { deniedLogins: 0.6 }],
    ["many such checks that have always run", { deniedLogins: 4 }, { deniedLogins: 8 }],
    ["a new check of the port", {}, { connections: 20 }],
  ])("are not %s", async (_, before, now) => {
    const server = await afterCalm(before, counting);
    for (let minute = 0; minute < 5; minute += 1) expect(await server.run(60, now)).toEqual([]);
  });

  it("stay reported when they have become as rare as a health check's", async () => {
    const load = (failed) => ({
      rate: 16 + failed,
      errors: failed,
      commands: { get: [16, 0.1], sadd: [failed, 0, failed] },
    });
    const server = await afterCalm(load(0), counting);
    expect(await server.run(70, load(5))).toMatchObject([{ code: "assess/RequestsFailing" }]);
    expect(await server.run(120, load(2))).toMatchObject([{ code: "assess/RequestsFailing" }]);
    expect(await server.run(40, load(0))).toEqual([]);
  });

  it("are not new after a restart of Evenkeel", async () => {
    const usual = { deniedLogins: 4, conflicts: 30 };
    const server = await afterCalm(usual, counting);
    server.restart();
    expect(await server.run(120, usual)).toEqual([]);
  });

  it("are no health check's if they refuse data", async () => {
    const atWork = { latencies: [{ client: "shop", typicalMs: 0.5 }] };
    const server = await afterCalm({ ...atWork, rate: 10 });
    const logs = "2027-01-02 10:00:00 UTC [7] mailer@shop ERROR:  index row requires 12016 bytes, maximum size is 8191";
    expect(await server.run(80, { ...atWork, rate: 12, rollbacks: 2, logs })).toMatchObject([
      { code: "assess/RequestsFailing" },
    ]);
  });
});

describe("work that becomes slower step by step", () => {
  /** Three sessions pause for 40 ms between two reads, beside a writer. */
  const reading = (readMs, count = 3) => {
    const reads = (count * 1_000) / (40 + readMs);
    const timeMs = (reads * readMs + 100) / (reads + 22);
    return {
      rate: reads + 22,
      timeMs,
      active: [running("shop", Math.round((reads * readMs) / 1_000), { meanMs: readMs / 2 })],
    };
  };
  const searching = (timeMs, rate = 10) => ({ rate, timeMs, commands: { search: [rate, timeMs] } });

  async function raise(server, load, seconds) {
    let findings = [];
    for (let timeMs = 22; timeMs < 220; timeMs *= 1.1) findings = await server.run(seconds, load(timeMs));
    return findings;
  }

  it.each([
    ["a sampled statement, within minutes", reading, 15, "SELECT * FROM orders"],
    ["a timed command, within half an hour", searching, 75, "search"],
    ["a timed command, within hours", searching, 600, "search"],
  ])("is reported for %s, and until it is quick again", { timeout: 60_000 }, async (_, load, seconds, victim) => {
    const server = await afterCalm(load(20));
    expect(await raise(server, load, seconds)).toMatchObject([
      { code: "assess/RequestsSlow", level: "degraded", facts: { victim } },
    ]);
    server.restart();
    expect(await server.run(5, load(220))).toHaveLength(1);
    expect(await server.run(70, load(20))).toEqual([]);
  });

  it("is reported over days, although Evenkeel runs for only a part of each", async () => {
    const server = simulate();
    const counts = [];
    for (const timeMs of [20, 30, 50, 80, 130, 200]) {
      server.restart();
      counts.push((await server.run(300, searching(timeMs))).length);
      server.skip(dayMs - 300_000);
    }
    expect(counts).toEqual([0, 0, 0, 0, 1, 1]);
  });

  it.each([
    ["has always been slow", () => reading(300)],
    ["has always been slow, and runs more and more often", (step) => ({ ...reading(300, step / 10), timeMs: 90 })],
    [
      "is one long statement",
      (step) => ({ active: [running("shop", 1, { meanMs: step * 1_000, longestMs: step * 1_000 })] }),
    ],
    ["is what remains at night", (step) => searching(step, 200 / step)],
  ])("is not work that %s", { timeout: 60_000 }, async (_, load) => {
    expect(await raise(await afterCalm(load(20)), load, 240)).toEqual([]);
  });
});

it.each([
  [{ errors: 60 }, ["assess/RequestsFailing"]],
  [{ rollbacks: 60, logs: "错误:  整数超出范围" }, ["assess/RequestsFailing"]],
  [{ rollbacks: 60, errors: 10 }, []],
  [slow, ["assess/Overloaded"]],
])("a single check judges %j without history, and stores nothing", async (load, codes) => {
  const server = simulate();
  server.restart(false);
  expect((await server.run(10, load)).map(({ code }) => code)).toEqual(codes);
  expect(await server.store.listSources("c")).toEqual([]);
});

it.each([
  [0, 7, []],
  [0.2, 7, []],
  [0.2, 300, [{ code: "assess/RequestsSlow" }]],
])(
  "does not put a canary's time down to the clients that remain: %d a second at %d ms",
  async (rate, timeMs, expected) => {
    const server = await afterCalm({ rate: 5, timeMs: 7, own: 2, ownTimeMs: 7, commands: { update: [7, 7] } });
    const load = { rate, timeMs, own: 2, ownTimeMs: timeMs, commands: { update: [2 + rate, timeMs] } };
    expect(await server.run(120, load)).toMatchObject(expected);
  },
);

it("leaves Evenkeel's own requests out of the rate", async () => {
  const server = await afterCalm({ rate: 18, own: 176 });
  expect(server.getRate()).toBe(18);
});

it.each([
  [0, 0],
  [1, null],
])("with only its own requests counted and %d clients seen at work, gives the rate %j", async (seen, rate) => {
  const server = simulate();
  await server.run(10, { rate: 0, own: 8, justFinishedCount: seen });
  expect(server.getRate()).toBe(rate);
});

it("stores 20 rows and a remainder a minute for eight days, and nothing for unpolled time", async () => {
  const server = simulate();
  await server.run(65, { active: Array.from({ length: 50 }, (_, at) => running(`client${at}`, 1)) });
  const read = () => server.store.readMinutes(server.everything);
  expect((await read())[0].sessions).toHaveLength(21);
  expect(getActiveSessions(mergeSpans(await server.store.readTotals(server.everything)))).toBe(50);
  server.skip(7.9 * dayMs);
  await server.run(4_005);
  expect(mergeSpans(await read()).observedMs).toBe(4_060_000);
  server.skip(0.2 * dayMs);
  await server.run(4_005);
  expect(mergeSpans(await read()).observedMs).toBe(8_000_000);
  await server.store.forget("c");
  expect(await read()).toEqual([]);
});

it("only warns of a short delay without a cause, until it has been a long one", async () => {
  const server = simulate();
  const waiting = (timeMs) => ({ rate: 20, timeMs, latencies: [{ client: "shop", typicalMs: timeMs }] });
  await server.run(120, waiting(2));
  expect(await server.run(90, waiting(22))).toMatchObject([{ level: "watch" }]);
  expect(await server.run(90, waiting(200))).toMatchObject([{ level: "degraded" }]);
  expect(await server.run(90, waiting(22))).toMatchObject([{ level: "degraded" }]);
});

it.each([
  [10, []],
  [300, [{ level: "degraded" }]],
])("judges calls without clients' names by Evenkeel's own, which take %i ms", async (tookMs, findings) => {
  const server = simulate();
  await server.run(120, { rate: 20, timeMs: 0, clients: [] });
  const crowded = { rate: 16, timeMs: 0, clients: [], active: [running(null, 2)], tookMs };
  expect(await server.run(90, crowded)).toMatchObject(findings);
});

it("keeps a finding over a restart, although most of its short calm shares a minute with the onset", async () => {
  const server = simulate();
  server.skip(35_000);
  await server.run(65, {});
  await server.run(90, slow);
  server.restart();
  expect(await server.run(90, slow)).toMatchObject([{ level: "degraded" }]);
});
