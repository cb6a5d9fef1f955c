import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { getDiagnosis, listRepairs } from "../../../../contract/logic/diagnoses";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { formatPage } from "../../../../main/reporting/alerts/page";
import { createAlertTranslator } from "../../../../main/reporting/alerts/text";
import { catalogues } from "../../../../main/catalogue";
import { createCause } from "../../../../main/engines/shared/investigate/causes";
import { checkExit } from "../../../../main/engines/shared/investigate/check-exit";
import { diagnose } from "../../../../main/monitor/investigate/diagnose";
import { addOutage } from "../../../../main/monitor/activity/outage";
import { replayCase } from "../../../../tools/record/case";
import { createInquiry, createServer, diagnoseFinding, unchanged } from "../../../support/inquiry";
import { engines } from "../../../../tools/setup/all-engines";
import { readState } from "../../../support/fake-watch";

const [kafkaEngine, mysqlEngine] = ["kafka", "mysql"].map((name) => engines.find(({ id }) => id === name));
const has = (code) => code in catalogues.en;
const format = (message) => formatMessage(catalogues.en, "en", message);
const about = (member) => ({ subject: { kind: "member", member }, level: "degraded", facts: {}, explainedBy: null });
const empty = { takenAt: 0, causes: [], ruledOut: [], unread: [], lastErrors: [], changes: [] };

function show(finding, diagnosis) {
  const diagnosed = { ...finding, diagnosis };
  const shown = getDiagnosis(diagnosed, [diagnosed]);
  return {
    causes: shown?.causes.map(({ message }) => format(message)) ?? [],
    repairs: listRepairs(diagnosed, shown, has).map(format),
    commands: shown?.causes.flatMap(({ commands }) => commands.map(({ text }) => text)) ?? [],
  };
}

describe("a broker that exits after an error of the operating system", () => {
  const stopped = { ...about("b"), code: "kafka/ServerStopped", kind: "stopped" };
  const logAround = (error) =>
    [
      "[2026-12-17 09:14:02,100] WARN [ReplicaManager broker=2] Stopping serving logs in dir /data (kafka.server.ReplicaManager)",
      "[2026-12-17 09:14:02,110] ERROR Error while writing to checkpoint file (kafka.server.LogDirFailureChannel)",
      `java.io.IOException: ${error}`,
      "[2026-12-17 09:14:02,120] ERROR Shutdown broker because all log dirs in /data have failed (kafka.log.LogManager)",
    ].join("\n");

  async function investigate(error, sockets = {}) {
    const own = { isStopped: true, port: 9092, control: "systemd:kafka.service" };
    const respond = ({ command }, node) => (command?.argv.includes("2384") ? sockets[node] : undefined);
    const world = { servers: [createServer("b", own), createServer("c")], logs: { b: logAround(error) }, respond };
    const diagnosis = await diagnose(createInquiry(kafkaEngine, stopped, world), [checkExit()], unchanged);
    return { ...show(stopped, diagnosis), quoteCount: diagnosis.causes.flatMap(({ quotes }) => quotes).length };
  }

  it("has that error as its only cause, and its other lines as quotes", async () => {
    expect(await investigate("Too many open files")).toMatchObject({
      causes: ["The server reached its limit of open files."],
      repairs: [expect.stringContaining("Raise the limit")],
      quoteCount: 3,
    });
  });

  it.each([
    ["10.77.0.15", { b: "12 0E004D0A\n3900 0F004D0A\nunclosed 0\nLimitNOFILE=4096\n" }],
    ["c", { b: "unclosed 0\nLimitNOFILE=4096\n", c: "unclosed 3900\n" }],
  ])("names the client %s, whose connections took the files", async (client, sockets) => {
    expect(await investigate("Too many open files", sockets)).toMatchObject({
      causes: [expect.stringContaining(`4,096 open files, because ${client} opened 3,900 connections`)],
      repairs: [expect.stringContaining(`Stop the program on ${client}`)],
    });
  });

  it("blames no client that holds a small share of the limit", async () => {
    const sockets = { b: "3900 0F004D0A\nunclosed 0\nLimitNOFILE=100000\n" };
    expect((await investigate("Too many open files", sockets)).causes).toEqual([
      "The server reached its limit of open files.",
    ]);
  });
});

it.each([
  [365, "Make the program on 10.77.0.15 close"],
  [40, "Raise the limit"],
])("repairs a server near its 528 open files by a client's %i connections", async (count, repair) => {
  const finding = { ...about("b"), code: "kafka/FilesNearLimit", facts: { maxFiles: 528 } };
  const world = { servers: [createServer("b", { port: 9092 })], respond: () => `${count} 0F004D0A\n` };
  const { repairs } = show(finding, await diagnoseFinding(kafkaEngine, finding, world));
  expect(repairs).toEqual([expect.stringContaining(repair)]);
});

describe("the repair of a problem", () => {
  const lagging = { ...about("a"), code: "etcd/MemberBehind" };
  const cause = (code, member, certainty) =>
    createCause(
      `investigate/${code}`,
      { member, node: member },
      { certainty, commands: [{ node: member, text: code }] },
    );

  it("is that of a stopped server alone, and not of what the others lack without it", () => {
    const explain = (one) => ({ ...empty, causes: [one] });
    const stopped = {
      ...about("a"),
      code: "kafka/ServerStopped",
      kind: "stopped",
      diagnosis: explain(cause("error.io", "a")),
    };
    const lack = {
      ...about("b"),
      traits: ["absence-effect"],
      causedBy: stopped,
      diagnosis: explain(cause("link.peer-stopped", "b")),
    };
    expect(getDiagnosis(stopped, [stopped, lack]).causes).toEqual(stopped.diagnosis.causes);
  });

  it("gives way to things to check for a symptom without a cause", () => {
    expect(show(lagging, { ...empty, ruledOut: [{ code: "investigate/process-runs", facts: {} }] }).repairs).toEqual([
      expect.stringMatching(/^Things to check: .*iostat/),
    ]);
  });

  it.each([
    ["proved", "proved", "a", ["error.io"]],
    ["likely", "likely", "b", ["error.io"]],
    ["likely", "proved", "b", ["error.heap"]],
    ["proved", "proved", "b", ["error.io", "error.heap"]],
  ])("is one for each server with a proof: a %s cause on a, and a %s one on %s", (first, second, other, expected) => {
    const causes = [cause("error.io", "a", first), cause("error.heap", other, second)];
    const { repairs, commands } = show(lagging, { ...empty, causes });
    expect([repairs.length, commands]).toEqual([expected.length, expected]);
  });

  it("is given once for a disk that two checks have measured", () => {
    const fill = (bytes) =>
      createCause("investigate/disk.foreign", { node: "a", path: "/dump", bytes, usedBytes: bytes });
    const { causes, repairs } = show(lagging, { ...empty, causes: [fill(900), cause("error.io", "a"), fill(901)] });
    expect([causes.length, repairs]).toEqual([2, [expect.stringContaining("/dump")]]);
  });

  it.each([
    ["etcd/TwoLeaders", [], 1, "states-its-cause"],
    ["assess/RequestsSlow", ["measured", "states-cause"], 0, []],
  ])("stays that of %s, which states its cause, beside a likely one", async (code, traits, causeCount, declared) => {
    const finding = { ...about("a"), code, traits };
    const own = [{ code: "investigate/differs.missing", facts: { path: "/etc/a" }, words: [], breaks: "server" }];
    const facts = {
      ...unchanged,
      readBaselines: () => [{ member: "a", latest: { pid: 6 } }],
      compare: (_inquiry, server) => Promise.resolve({ server, own, hasRestarted: true, wellAtMs: null, unread: [] }),
    };
    const inquiry = createInquiry(kafkaEngine, finding, { servers: [createServer("a", { pid: 7 })] });
    const diagnosis = await diagnose(inquiry, declared, facts);
    const { causes, repairs } = show(finding, diagnosis);
    expect([causes.length, repairs]).toEqual([causeCount, [format({ code: `${code}.remedy`, facts: {} })]]);
  });
});

describe("the examination of a symptom without checks", () => {
  const finding = { ...about("a"), code: "etcd/CommitSlow", consequences: [], facts: { members: "b, c, d, e, f, g" } };
  const servers = "a b c d e f g".split(" ").map((member) => createServer(member, { pid: 7 }));
  const investigate = (suspended) => {
    const respond = (_ask, node) => (node === suspended ? "thread 7 T 1\npresent\n" : "present\n");
    return diagnose(createInquiry(kafkaEngine, finding, { servers, respond }), [], unchanged);
  };

  it("finds a fault on another member that the finding names", async () => {
    expect((await investigate("d")).causes).toMatchObject([
      { message: { code: "investigate/suspended", facts: { member: "d" } }, certainty: "likely" },
    ]);
  });

  it("gives the evidence, and says how many servers it left out", async () => {
    const { causes, ruledOut, unread } = await investigate(null);
    expect([causes, format(ruledOut[0]), unread.map(format)]).toEqual([
      [],
      "The log of a has no recent error.",
      ["2 more servers were not examined."],
    ]);
  });
});

describe("the order of an examination", () => {
  const hung = { ...about("a"), code: "kafka/ServerHung", kind: "unresponsive", consequences: [] };
  const proof = () => Promise.resolve({ causes: [createCause("investigate/error.io", { member: "a" })] });
  const open = (state) =>
    createInquiry(kafkaEngine, hung, { servers: [createServer("a", { pid: 7 })], respond: () => state });
  const listCodes = (messages) => messages.map((one) => one.message?.code ?? one.code);

  it.each([
    ["thread 7 T 1\npresent\n", "investigate/suspended"],
    ["present\n", "investigate/error.io"],
  ])("tests a hung server's process before the engine's checks: %j", async (state, code) => {
    expect(listCodes((await diagnose(open(state), [proof], unchanged)).causes)).toEqual([code]);
  });

  it("reports a stage that fails, and runs the later ones", async () => {
    const change = { code: "investigate/change.boot", facts: { node: "a", at: 1 } };
    const { unread, changes } = await diagnose(open("present\n"), [], {
      ...unchanged,
      compare: () => Promise.reject(new Error("no answer")),
      listRecentChanges: () => Promise.resolve([change]),
    });
    expect([listCodes(unread), changes]).toEqual([["investigate/fault"], [change]]);
  });
});

describe("logins that a MySQL server refuses without a reason", () => {
  const snapshot = mysqlEngine.open((engine) => engine.reading.snapshot(replayCase(engine, "healthy")));
  const { member } = snapshot.servers[0];
  const finding = { ...about(member), code: "access/LoginsRefused" };
  const abort =
    "2026-12-31 14:20:07 0 [Warning] Aborted connection 0 to db: 'unconnected' user: 'unauthenticated' host: 'web1' (This connection closed normally without authentication)\n";

  async function investigate({ abortCount = 0, skipsNames = 0, cache }) {
    const settings = { max_errors: "100", skips_names: `${skipsNames}`, has_cache: cache ? "1" : "0" };
    const respond = ({ statement }) => JSON.stringify(statement.includes("host_cache") ? cache : [settings]);
    const logs = { [member]: abort.repeat(abortCount) };
    const { causes } = await diagnoseFinding(mysqlEngine, finding, {
      snapshot,
      servers: [createServer(member)],
      logs,
      respond,
    });
    return causes.map(({ message, certainty = "proved" }) => `${certainty} ${message.facts.address}`);
  }

  it.each([
    [{ cache: [{ address: "web2" }] }, ["proved web2"]],
    [{ cache: [], abortCount: 100 }, []],
    [{ abortCount: 100 }, ["likely web1"]],
    [{ abortCount: 99 }, []],
    [{ abortCount: 100, skipsNames: 1 }, []],
  ])("with %j come from the blocked hosts %j", async (world, expected) => {
    expect(await investigate(world)).toEqual(expected);
  });
});

describe("a Galera member whose applier waits for a lock", () => {
  const snapshot = mysqlEngine.open((engine) => engine.reading.snapshot(replayCase(engine, "galera-flow-control")));
  const session = (id, age = null) => ({ id, account: "dba@localhost", age });

  it.each([
    ["the only session", [session("18")], "18 (dba@localhost)", ["KILL CONNECTION 18;"]],
    ["both of two sessions", [session("18"), session("19")], "18 (dba@localhost), 19", []],
    ["an old transaction", [session("19", "40"), session("18")], "sessions: 19 (dba@localhost).", []],
    ["none of many sessions", ["1", "2", "3", "4"].map((id) => session(id)), "a client's lock", []],
  ])("names %s as the cause of stalled writes", async (_, sessions, text, commands) => {
    const respond = ({ statement }) => {
      if (statement.includes("STATE REGEXP"))
        return JSON.stringify([{ id: "1", state: "Waiting to execute in isolation" }]);
      return statement.includes("LEFT JOIN") ? JSON.stringify(sessions) : undefined;
    };
    const finding = { ...about(snapshot.servers[0].member), code: "mysql/WritesStalled" };
    const diagnosis = await diagnoseFinding(mysqlEngine, finding, { snapshot, servers: [], respond });
    expect(show(finding, diagnosis)).toMatchObject({ causes: [expect.stringContaining(text)], commands });
  });
});

describe("the activity of a server", () => {
  const served = { code: "load/idle", facts: {} };
  const report = {
    state: "served",
    headline: served,
    details: [],
    source: { member: "a" },
    period: { failedRatio: 0 },
  };
  const refusal = (member) => ({
    ...about(member),
    code: "mysql/WritesStalled",
    level: "critical",
    facts: { member, count: 2 },
    consequences: ["clients-refused now"],
    diagnosis: { ...empty, causes: [createCause("investigate/error.open-files", { member })] },
  });

  it("begins with its outage and that cause, and claims no share of failures", () => {
    const { state, headline, details, period } = addOutage(report, [refusal("a")], { isOngoing: true, has });
    expect([state, headline.code, format(details[0]), period.failedRatio]).toEqual([
      "suffering",
      "mysql/WritesStalled",
      "Cause: a has reached its limit of open files.",
      null,
    ]);
  });

  it("has the level of an outage only while that lasts", () => {
    const levels = [true, false].map((isOngoing) => addOutage(report, [refusal("a")], { isOngoing, has }).level);
    expect(levels).toEqual(["critical", undefined]);
  });

  it("says nothing of another server's refusals", () => {
    expect(addOutage(report, [refusal("b")], { isOngoing: true, has })).toBe(report);
  });
});

describe("a server that cannot write to its full disk", () => {
  const disk = { node: "a", mountedOn: "/data" };
  const full = createCause("investigate/disk-full", { ...disk, member: "a" });
  const stalled = { ...about("a"), code: "mysql/WritesStalled", level: "critical" };
  const purge = { action: "mysql/purge-binary-logs", target: "a" };
  const offers = [{ ...purge, answers: [], objections: [], targets: [{ target: "a", objections: [] }] }];

  function advise(content, facts = disk) {
    const root = { ...stalled, diagnosis: { ...empty, causes: [full] } };
    const symptom = {
      ...{ code: "linux/DiskFull", level: "critical", facts, causedBy: root },
      subject: { kind: "object", object: facts.mountedOn, member: "a" },
      diagnosis: { ...empty, causes: [content], diskUsage: { freeBytes: 0, parts: [] } },
    };
    return {
      repairs: listRepairs(root, getDiagnosis(root, [root, symptom]), has).map(({ code }) => code),
      actions: listSuggestedActions(root, [root, symptom], offers).map(({ action }) => action),
    };
  }

  const logs = (recoveries) => createCause("mysql/cause.binary-logs", { member: "a" }, { recoveries });

  it("gets the recovery that frees that disk", () => {
    expect(advise(logs([purge]))).toEqual({ repairs: ["mysql/cause.binary-logs.remedy"], actions: [purge.action] });
  });

  it("gets the general repair if no recovery frees that disk", () => {
    expect(advise(logs([]))).toEqual({ repairs: ["investigate/disk-full.remedy"], actions: [] });
    expect(advise(logs([purge]), { ...disk, mountedOn: "/logs" }).repairs).toEqual(["investigate/disk-full.remedy"]);
  });
});

it.each([
  ["logs/exit.killed", false],
  ["investigate/disk-full", true],
])("a page names the other servers with the cause %s only if it gives that cause", (code, isGiven) => {
  const causes = ["b", "c"].map((member) => createCause(code, { member, node: member, mountedOn: "/", freeBytes: 0 }));
  const root = { ...about("a"), code: "mysql/CommitsHang", level: "critical", diagnosis: { ...empty, causes } };
  const problem = { root, headline: root, symptoms: [], absentMembers: [], startedAt: 0 };
  const assessment = { ...readState("postgresql/healthy").assessment, findings: [root] };
  const page = formatPage(problem, assessment, createAlertTranslator(catalogues.en, "en"));
  expect([page.includes("Cause:"), page.includes("The same applies to c.")]).toEqual([isGiven, isGiven]);
});
