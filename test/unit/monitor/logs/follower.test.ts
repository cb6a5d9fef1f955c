// The follower reads real files with the real scripts. Only the clock and the polls are simulated.
import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { describeLogEvents, sumBuckets } from "../../../../contract/logic/log-pattern-text";
import { identifyWarning } from "../../../../contract/logic/acceptance";
import { findEngineById } from "../../../../main/engines/registry";
import { createLogFollower } from "../../../../main/monitor/logs/follower";
import { buildPatternReport } from "../../../../main/monitor/logs/pattern-report";
import { readGrowth } from "../../../../main/monitor/logs/read-growth";
import { buildMemberConfig } from "../../../../main/fleet/inventory/gather";
import { createLogMemoryStore } from "../../../../main/base/store/log-memory";
import { rebuildProblems } from "../../../../tools/record/evaluate-case";
import { parseLog } from "../../../support/inquiry";
import { openHistoryStore } from "../../../support/stores";
import "../../../../tools/setup/all-engines";

const engine = findEngineById("postgresql");
const startMs = Date.parse("2026-11-24T10:00:00Z");
const hourMs = 3_600_000;
const vacuumError = "ERROR:  found a loop in index 16384";
const damagedPage = "app@shop ERROR:  invalid page in block 7 of relation base/5/16384";
const formatLine = (atMs, text) => `${new Date(atMs).toISOString().replace("T", " ").slice(0, -1)} UTC [57] ${text}\n`;

function assess(findings, members, takenAt) {
  const polled = { engine: "postgresql", nodes: [], recoveries: [], setAside: [], staleAfterMs: 30_000 };
  return rebuildProblems({ ...polled, findings, members, takenAt });
}

function createSite() {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-follower-"));
  const getPath = (member) => join(directory, `${member}.log`);
  const members = ["p1", "p2"].map((member) => ({ member, node: member, settings: { logFile: getPath(member) } }));
  const cluster = { clusterId: "c", members };
  const site = { nowMs: startMs, findings: [], roles: ["primary", "standby"], commands: [], isRecovering: false };
  const run = ({ argv: [program, ...words], stdin = "" }) => {
    const { status, stdout, stderr } = spawnSync(program, words, {
      input: stdin,
      encoding: "utf8",
      maxBuffer: 2 ** 24,
    });
    site.commands.push({ program, bytes: stdout.length });
    return Promise.resolve({ stdout, stderr, ending: { kind: "exited", code: status } });
  };
  const host = { run, shown: () => "", state: () => ({ state: "ready", since: 1, isRoot: true }) };
  const nowMs = () => site.nowMs;
  const reader = {
    access: { node: () => host },
    resolveMemberConfig: buildMemberConfig,
    clockOffsetMs: () => 0,
    nowMs,
  };
  const storePath = join(directory, "history.sqlite");
  const store = openHistoryStore(createLogMemoryStore, { path: storePath, nowMs, maxBytes: 2 ** 26 });
  const createFollower = (isWatching = true) =>
    createLogFollower({
      ...{ isWatching, nowMs, monotonicMs: nowMs, load: store.list, save: store.save },
      readGrowth: (_, server, memory) => readGrowth(reader, { ...server, engine }, memory),
      readActivity: () => Promise.resolve([{ observedMs: 60_000, requests: site.requestsPerMinute }]),
      isConnected: () => true,
      isRecovering: () => site.isRecovering,
      listRelatedIds: () => ["c"],
      failed: (error) => expect.unreachable(String(error)),
    });
  let follower = createFollower();
  onTestFinished(async () => {
    await store.close();
    rmSync(directory, { recursive: true });
  });

  const log = (text, member = "p1") => appendFileSync(getPath(member), formatLine(site.nowMs, text));
  for (const { member } of members) log("LOG:  checkpoint starting: time", member);

  /** Polls every ten seconds, after calling `act`, and returns the findings of the last poll. */
  async function pass(seconds, act = () => undefined) {
    let findings = [];
    for (let left = seconds; left > 0; left -= 10) {
      site.nowMs += 10_000;
      act();
      const roles = members.map(({ member }, at) => ({ member, role: { state: "known", value: site.roles[at] } }));
      findings = await follower.listFindings(cluster, assess(site.findings, roles, site.nowMs));
      await new Promise(setImmediate);
      // The follower's own write comes before this one.
      await store.save("other", []);
    }
    return findings;
  }

  return Object.assign(site, {
    ...{ log, pass, getPath, store, storePath },
    restart: () => void (follower = createFollower()),
    readOnce: () => createFollower(false).listFindings(cluster, null),
    repeat: (seconds, text, member) => pass(seconds, () => log(text, member)),
    open: (code, rest = {}) => {
      const subject = { kind: "member", member: "p1" };
      site.findings = [
        { code, level: "degraded", subject, facts: {}, firstSeenAt: site.nowMs, explainedBy: null, ...rest },
      ];
    },
  });
}

async function startSite() {
  const site = createSite();
  await site.pass(20);
  return site;
}

describe.skipIf(process.platform !== "linux")("following logs", { timeout: 60_000 }, () => {
  it("reports an error that is new and repeats once for all servers, until it stops", async () => {
    const site = await startSite();
    const failEverywhere = () => ["p1", "p2"].forEach((member) => site.log(vacuumError, member));
    const findings = await site.pass(70, failEverywhere);
    expect(findings).toMatchObject([
      { code: "logs/NewError", level: "watch", facts: { pattern: "found a loop in index <*>", otherMemberCount: 1 } },
    ]);
    expect(await site.readOnce()).toEqual(findings);
    // An acceptance holds while the count grows.
    expect((await site.pass(70, failEverywhere)).map(identifyWarning)).toEqual(findings.map(identifyWarning));
    expect(await site.pass(200)).toEqual([]);
    // Having been reported does not make it usual.
    site.nowMs += hourMs;
    expect(await site.repeat(130, vacuumError)).toHaveLength(1);
  });

  it("warns of one failed request, and is degraded if they go on", async () => {
    const site = await startSite();
    site.log(damagedPage);
    expect(await site.pass(70)).toMatchObject([{ level: "watch", facts: { pattern: "postgresql/log.corruption" } }]);
    expect(await site.repeat(60, damagedPage)).toMatchObject([
      { level: "degraded", consequences: ["some-clients-refused now"] },
    ]);
  });

  it("is degraded below the finding that requests fail", async () => {
    const site = await startSite();
    site.open("assess/RequestsFailing", { traits: ["measured"], consequences: ["some-clients-refused now"] });
    const errors = (await site.repeat(70, vacuumError)).map((one) => ({ ...one, firstSeenAt: site.nowMs }));
    const members = [{ member: "p1", node: "p1", role: { state: "known" } }];
    const judge = (others) => assess([...errors, ...others], members, site.nowMs).findings[0];
    expect(judge(site.findings)).toMatchObject({ level: "degraded", explainedBy: "assess/RequestsFailing" });
    expect(judge([])).toMatchObject({ level: "watch", explainedBy: null });
  });

  it("does not report a burst, or the mistakes of clients", async () => {
    const site = await startSite();
    for (let count = 0; count < 100; count += 1) site.log(vacuumError);
    expect(await site.repeat(70, "app@shop ERROR:  division by zero")).toEqual([]);
  });

  describe("the errors of clients that no counter has", () => {
    const refusal = 'FATAL:  no pg_hba.conf entry for host "10.0.0.9", user "a", database "b", no encryption';
    const flood = (site, seconds, perMinute, text = refusal) =>
      site.pass(seconds, () => Array.from({ length: perMinute / 6 }, () => site.log(text)));

    it.each([
      [1, 30, 300],
      [0, 30, 3_000],
      [1, 120, 3_000],
      [0, 120, 30_000],
      [0, 6, 6],
      [0, 30, null],
      [1, 120, null],
    ])("are %i findings at %i a minute among %s requests", async (count, perMinute, requestsPerMinute) => {
      const site = Object.assign(await startSite(), { requestsPerMinute });
      expect(await flood(site, 190, perMinute)).toHaveLength(count);
    });

    it("name their client, rate and share, and end", async () => {
      const site = Object.assign(await startSite(), { requestsPerMinute: 300 });
      const facts = { effect: "clients", client: "10.0.0.9", perMinute: 30, share: 0.1 };
      expect(await flood(site, 190, 30)).toMatchObject([{ level: "watch", facts }]);
      expect(await site.pass(200)).toEqual([]);
    });

    it("include the refused logins of an account, which are no rollbacks", async () => {
      const site = Object.assign(await startSite(), { requestsPerMinute: 300 });
      const text = 'mailer@shop FATAL:  password authentication failed for user "mailer"';
      expect(await flood(site, 190, 120, text)).toMatchObject([{ level: "watch", facts: { effect: "clients" } }]);
    });

    it("include those of a session that no counter has, within two minutes, if they are more than checks make", async () => {
      const site = Object.assign(await startSite(), { requestsPerMinute: 1_000 });
      const text = "mailer@shop ERROR:  permission denied for table outbox";
      expect(await flood(site, 130, 300, text)).toMatchObject([{ level: "watch", facts: { effect: "clients" } }]);
    });

    it("count at five times their usual rate", async () => {
      const site = Object.assign(createSite(), { requestsPerMinute: 300 });
      for (let count = 0; count < 12; count += 1) site.log(refusal);
      expect(await flood(site, 190, 30)).toEqual([]);
      expect(await flood(site, 250, 90)).toHaveLength(1);
    });

    it("are left to a finding that has measured them, and to the counters of sessions", async () => {
      const site = Object.assign(await startSite(), { requestsPerMinute: 300 });
      expect(await flood(site, 190, 120, "app@shop ERROR:  division by zero")).toEqual([]);
      site.open("assess/RequestsFailing", { traits: ["measured"] });
      expect(await flood(site, 190, 120)).toEqual([]);
    });
  });

  it("remembers across a restart that the errors of the first look are usual", async () => {
    const site = createSite();
    site.log(vacuumError);
    expect(await site.repeat(130, vacuumError)).toEqual([]);
    site.restart();
    const failTwice = () => [vacuumError, "ERROR:  lost track of 7"].forEach((text) => site.log(text));
    expect(await site.pass(130, failTwice)).toMatchObject([{ facts: { pattern: "lost track of <*>" } }]);
  });

  const disturbances = [
    ["a finding", (site) => site.open("postgresql/ArchiveFailing")],
    ["a recovery", (site) => (site.isRecovering = true)],
    ["a change of role", (site) => (site.roles = ["standby", "primary"])],
    ["a peer's restart", (site) => site.log("LOG:  starting PostgreSQL 15.4", "p2")],
  ];

  it.each(disturbances)("does not report what %s explains, unless it lasts", async (_, disturb) => {
    const site = await startSite();
    disturb(site);
    expect(await site.repeat(70, vacuumError)).toEqual([]);
    Object.assign(site, { findings: [], isRecovering: false });
    expect(await site.repeat(40, vacuumError)).toEqual([]);
    expect(await site.repeat(200, vacuumError)).toHaveLength(1);
  });

  it.each([...disturbances, ["maintenance", (site) => site.open("assess/InMaintenance", { level: "watch" })]])(
    "reports requests that keep failing on damaged data in spite of %s",
    async (_, disturb) => {
      const site = await startSite();
      disturb(site);
      await site.repeat(70, damagedPage);
      // No log is read during a recovery.
      site.isRecovering = false;
      expect(await site.pass(70)).toMatchObject([{ level: "degraded" }]);
    },
  );

  it("is not blinded by a finding that has been open for long", async () => {
    const site = await startSite();
    site.open("backup/Overdue", { firstSeenAt: startMs - hourMs });
    expect(await site.repeat(70, vacuumError)).toMatchObject([{ level: "watch", explainedBy: null }]);
  });

  it("lets a new primary log what the old one did", async () => {
    const site = createSite();
    await site.repeat(20, vacuumError);
    site.roles = ["standby", "primary"];
    expect(await site.repeat(300, vacuumError, "p2")).toEqual([]);
  });

  it("stops reporting the error of a nightly job in the third night", async () => {
    const site = await startSite();
    const counts = [];
    for (let night = 0; night < 4; night += 1) {
      counts.push((await site.repeat(130, vacuumError)).length);
      site.nowMs += 24 * hourMs;
    }
    expect(counts).toEqual([1, 1, 0, 0]);
  });

  it.each([
    ["renamed", (path) => renameSync(path, `${path}.1`)],
    ["truncated", () => undefined],
  ])("follows a log that is %s", async (_, rotate) => {
    const site = createSite();
    await site.repeat(70, "LOG:  a line that makes the old file longer than the new one will be");
    rotate(site.getPath("p1"));
    writeFileSync(site.getPath("p1"), "");
    await site.repeat(30, vacuumError);
    expect(await site.pass(40)).toMatchObject([{ facts: { count: 3 } }]);
  });

  it("only asks for the size of a log that has not grown, once a minute", async () => {
    const site = await startSite();
    site.commands = [];
    await site.pass(180);
    expect(site.commands.map(({ program }) => program)).toEqual(Array(6).fill("stat"));
  });

  it("reads at most 1 MiB of a flood, and remembers a bounded number of patterns", async () => {
    const site = await startSite();
    const toWord = (number) => String(number).replace(/\d/g, (digit) => "ghijklmnop"[digit]);
    const lines = Array.from({ length: 30_000 }, (_, at) =>
      formatLine(site.nowMs, `FATAL:  ${toWord(at)} ${"x".repeat(300)}`),
    );
    appendFileSync(site.getPath("p1"), lines.join(""));
    expect(await site.pass(60)).toEqual([]);
    expect(Math.max(...site.commands.map(({ bytes }) => bytes))).toBeLessThan(2 ** 20 + 100);
    const [{ patterns, errors }] = await site.store.list("c");
    expect([patterns.length, errors.length]).toEqual([1_000, 50]);
  });

  it("stores no text but the template of a server's error", async () => {
    const site = await startSite();
    await site.pass(70, () => {
      site.log("app@shop ERROR:  PLANTEDcustomer has no credit");
      site.log("LOG:  PLANTEDnote was raised");
      site.log(`ERROR:  cannot reach "PLANTEDrow" with password=PLANTEDsecret`);
    });
    await site.store.close();
    const stored = readFileSync(site.storePath, "latin1");
    expect([stored.includes("cannot reach <*>"), stored.includes("PLANTED")]).toEqual([true, false]);
  });
});

describe("the patterns of a period", () => {
  const report = (memory, ...entries) => {
    const text = entries.map(([minutes, line]) => formatLine(startMs + minutes * 60_000, line)).join("");
    const log = {
      member: "p1",
      lines: parseLog(engine, "p1", text),
      problem: null,
      memory,
      declared: engine.open(({ health }) => health.logs),
    };
    return buildPatternReport([log], startMs, startMs + hourMs);
  };
  const list = ({ patterns }) => patterns.map(({ novelty, count, template }) => `${novelty} ${count} ${template}`);

  it("begin with a crash, a promotion, an error and a start, however rare, but not with a client's words", () => {
    const found = report(
      undefined,
      ...[1, 2, 3].map((minutes) => [minutes, "ERROR:  frequent"]),
      [4, "LOG:  starting PostgreSQL 15.4 on x86_64-pc-linux-gnu"],
      [5, "LOG:  database system was not properly shut down; automatic recovery in progress"],
      [6, "LOG:  received promote request"],
      [7, "app@shop ERROR:  received promote request again"],
    );
    expect(found.patterns.map(({ event }) => event)).toEqual(["crash", "role", null, "start", null]);
    expect(describeLogEvents(found).map(({ code }) => code)).toEqual(["logs/event.crash", "logs/event.role"]);
    expect(sumBuckets(found.patterns).slice(0, 7)).toEqual([1, 1, 1, 1, 2, 1, 0]);
  });

  it("are new if the log does not have them earlier, and then come first", () => {
    const entries = [
      [-5, "ERROR:  old"],
      [1, "ERROR:  old"],
      [2, "ERROR:  old"],
      [3, "LOG:  the news"],
      [4, "ERROR:  new"],
    ];
    expect(list(report(undefined, ...entries))).toEqual(["new 1 new", "new 1 the news", "usual 2 old"]);
  });

  it("are not called new if nothing is known of the time before", () => {
    const result = report(undefined, [1, "ERROR:  the first"]);
    expect([list(result), result.notes]).toMatchObject([["unknown 1 the first"], [{ code: "logs/patterns.partial" }]]);
  });
});
