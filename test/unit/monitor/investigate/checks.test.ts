import { describe, expect, it } from "vitest";
import { searchDiagnostics } from "../../../../main/engines/elasticsearch/health/diagnostics";
import { getDiagnosis } from "../../../../contract/logic/diagnoses";
import { redact } from "../../../../contract/logic/redact";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { formatCauseAndRepair } from "../../../../main/reporting/alerts/text";
import { catalogues } from "../../../../main/catalogue";
import { redisReplicationEngine as redis } from "../../../../main/engines/redis/replication";
import { blameConnectionHolder, parseClientHosts } from "../../../../main/engines/shared/investigate/check-clients";
import { explainOpenFiles } from "../../../../main/monitor/investigate/examine/open-files";
import { checkDiskUsage } from "../../../../main/engines/shared/investigate/check-disk";
import { parseListeners } from "../../../../main/engines/shared/investigate/check-link";
import { createAccessGuard } from "../../../../main/monitor/investigate/guarded-access";
import { replayCase } from "../../../../tools/record/case";
import { createInquiry, createServer, diagnoseFinding } from "../../../support/inquiry";
import "../../../../tools/setup/all-engines";

const subject = { kind: "member", member: "g1" };
const nowMs = Date.parse("2026-12-29T12:00:00Z");
const line = (time, text) => `80:M 29 Dec 2026 ${time}.000 # ${text}`;
const listCodes = ({ causes }) => causes.map(({ message }) => message.code);
const server = (path = "/var/lib/redis", rest = {}) =>
  createServer("g1", {
    account: "redis",
    files: {
      directories: [
        {
          path,
          content: "investigate/content.data",
          entries: [{ pattern: /\.aof$/, content: "redis-replication/content.aof" }],
        },
      ],
      configuration: [],
    },
    ...rest,
  });
const pathState = (rights, seen, free = 400_000) =>
  `path ${rights} root 755 ${seen}\nspace /dev/vdb 500000 1 ${free} 1% /var\ninodes /dev/vdb 100 1 99 1% /var\nmount rw /var\n`;

describe("a log that ends without a reason", () => {
  const diagnose = (log) =>
    diagnoseFinding(
      redis,
      { code: "redis-replication/ServerStopped", kind: "stopped", subject, firstSeenAt: nowMs },
      {
        servers: [server("/var/lib/redis", { isStopped: true })],
        logs: { g1: log },
        respond: () => pathState("drwx", "/var/lib/redis"),
      },
    );

  it("makes a kill likely, unless it is empty", async () => {
    const { causes } = await diagnose("80:M 29 Dec 2026 11:00:00.000 * Ready to accept connections");
    expect(causes).toMatchObject([{ message: { code: "investigate/looks-killed" }, certainty: "likely" }]);
    expect(listCodes(await diagnose(""))).toEqual([]);
  });

  it("has each directory ruled out once, whatever space was free", async () => {
    const ruledOut = [1, 2].map((freeBytes) => ({
      code: "investigate/paths-writable",
      facts: { member: "g1", freeBytes },
    }));
    const finding = { subject, level: "degraded", diagnosis: { ...(await diagnose("")), ruledOut } };
    expect(getDiagnosis(finding, []).ruledOut).toHaveLength(1);
  });
});

describe("a failed save", () => {
  const finding = { code: "redis-replication/PersistenceFails", subject, firstSeenAt: nowMs };
  const denied = (directory) =>
    line(
      "11:59:58",
      `Failed opening the temp RDB file temp-9.rdb (in server root dir ${directory}) for saving: Permission denied`,
    );
  const diagnose = (log, response, servers = [server()]) =>
    diagnoseFinding(redis, finding, { servers, logs: { g1: log }, respond: () => response });

  it("gets the command that gives the server its directory back", async () => {
    const { causes } = await diagnose(denied("/var/lib/redis"), pathState("drx", "/var/lib/redis"));
    expect(causes).toMatchObject([{ commands: [{ node: "g1", text: "chown -R redis: /var/lib/redis" }] }]);
  });

  it.each([
    ["only a log line names", "/etc/cron.d", "/var/lib/redis"],
    ["others need too", "/var/log", "/var/log"],
  ])("gets no command for a directory that %s", async (_, named, own) => {
    const { causes } = await diagnose(denied(named), pathState("drx", named), [server(own)]);
    expect(causes).toMatchObject([{ message: { code: "investigate/path-denied" }, commands: [] }]);
  });

  it.each([
    ["is old", line("09:00:00", "Can't save in background: fork: Cannot allocate memory")],
    [
      "is over",
      `${line("11:59:00", "Can't save in background: fork: Cannot allocate memory")}\n${line("11:59:30", "Background saving terminated with success")}`,
    ],
    ["is about something else", line("11:59:59", "Accepting client connection: accept: Too many open files")],
  ])("does not take its cause from an error that %s", async (_, log) => {
    const { causes, ruledOut } = await diagnose(log, pathState("drwx", "/var/lib/redis"));
    expect(causes).toEqual([]);
    expect(ruledOut.map(({ code }) => code)).toContain("investigate/paths-writable");
  });

  it("quotes an error that no pattern knows, and says what could not be checked", async () => {
    const diagnosis = await diagnose(line("11:59:59", "Write error saving DB on disk: Stale file handle"), undefined);
    expect(diagnosis).toMatchObject({
      causes: [],
      lastErrors: [{ text: expect.stringContaining("Stale file handle") }],
      unread: expect.arrayContaining([{ code: "probe/not-told", facts: {} }]),
    });
  });

  it("is traced to a full disk without any log line", async () => {
    expect(listCodes(await diagnose("", pathState("drwx", "/var/lib/redis", 0)))).toEqual(["investigate/disk-full"]);
  });
});

describe("a server that logged no error before it stopped", () => {
  const finding = { code: "redis-replication/NodeStopped", kind: "stopped", subject };
  const diagnose = (log, bootedAtMs) =>
    diagnoseFinding(redis, finding, { servers: [server("", { bootedAtMs })], logs: { g1: log } });

  it.each([
    [line("11:00:00", "User requested shutdown..."), 0, ["investigate/shut-down"]],
    [line("11:59:00", "User requested shutdown..."), nowMs, ["investigate/not-started-since-boot"]],
    [line("08:00:00", "User requested shutdown..."), nowMs, ["investigate/shut-down"]],
    [line("11:00:00", "DB saved on disk"), nowMs, ["investigate/not-started-since-boot"]],
    [line("11:00:00", "DB saved on disk"), 0, []],
  ])("%s, booted at %i", async (log, bootedAtMs, codes) => {
    expect(listCodes(await diagnose(log, bootedAtMs))).toEqual(codes);
  });
});

describe("a full disk", () => {
  const own = (aof) =>
    `space /dev/vdb 1000 950 50 95% /var\ndirectory /var/lib/redis\n${aof + 50}\t/var/lib/redis\n${aof}\t/var/lib/redis/a.aof\n`;
  const measure = (...responses) =>
    checkDiskUsage(createInquiry(redis, {}, { servers: [server()], respond: () => responses.shift() }), "g1", "/var");

  it("names the server's own content without measuring the rest", async () => {
    const { causes, diskUsage } = await measure(own(800));
    expect(causes).toMatchObject([{ repair: { code: "redis-replication/content.aof.remedy" } }]);
    expect(diskUsage.parts.map(({ bytes }) => bytes / 1024)).toEqual([800, 50, 100]);
  });

  it("does not call an unknown file in the data directory data", async () => {
    const files = { directories: [{ path: "/var/lib/redis", content: "investigate/content.data" }] };
    const world = { servers: [{ ...server(), files }], respond: () => own(800).replace("a.aof", "old.tar") };
    const { causes } = await checkDiskUsage(createInquiry(redis, {}, world), "g1", "/var");
    expect(causes[0].message).toMatchObject({
      code: "investigate/disk.entry",
      facts: { path: "/var/lib/redis/old.tar" },
    });
  });

  it.each([
    ["nodes", "elasticsearch/content.shards.remedy"],
    ["old.tar", "investigate/disk.entry.remedy"],
  ])("advises deleting indices only if they take the space: %s", async (entry, code) => {
    const settings = { dataDirectory: "/var/lib/redis", configFile: "" };
    const files = searchDiagnostics.listFiles({ settings });
    const world = { servers: [{ ...server(), files }], respond: () => own(800).replace("a.aof", entry) };
    expect((await checkDiskUsage(createInquiry(redis, {}, world), "g1", "/var")).causes[0].repair.code).toBe(code);
  });

  it.each([
    [["mail_1.ibd", "mail_22.ibd", "orders.ibd"], "/var/lib/redis/shop/mail_*.ibd"],
    [["mail.ibd", "orders.ibd", "users.ibd"], "/var/lib/redis/shop"],
    [["16384", "16385", "16386"], "/var/lib/redis/shop"],
  ])("narrows a database's directory to the files that fill it: %s", async (names, path) => {
    const files = { directories: [{ path: "/var/lib/redis", content: "investigate/content.data" }] };
    const inner = names.map((name) => `260\t/var/lib/redis/shop/${name}\n`).join("");
    const responses = [
      own(800).replace("a.aof", "shop"),
      `space /dev/vdb 1000 950 50 95% /var\ndirectory /var/lib/redis/shop\n800\t/var/lib/redis/shop\n${inner}`,
    ];
    const world = { servers: [{ ...server(), files }], respond: () => responses.shift() };
    const { causes } = await checkDiskUsage(createInquiry(redis, {}, world), "g1", "/var");
    expect(causes[0].message.facts.path).toBe(path);
  });

  it("names the deepest foreign path that holds most of it", async () => {
    const rest =
      "950\t/var\n780\t/var/log\n770\t/var/log/app\n300\t/var/log/app/1.log\n160\t/var/lib\n150\t/var/lib/redis\n";
    expect((await measure(own(100), rest)).causes).toMatchObject([{ message: { facts: { path: "/var/log/app" } } }]);
  });

  it("names the process that holds deleted files, and counts each file once", async () => {
    const rest =
      "150\t/var\n150\t/var/lib/redis\ndeleted 7 1600 /proc/41/fd/3 java\ndeleted 7 1600 /proc/41/fd/4 java\n";
    const facts = { program: "java", pid: 41, bytes: 800 * 1024 };
    expect((await measure(own(100), rest)).causes).toMatchObject([
      { message: { code: "investigate/disk.deleted-file", facts } },
    ]);
  });

  it.each([[undefined], ["150\t/var\n150\t/var/lib/redis\n"]])(
    "blames nothing if most of it could not be measured",
    async (rest) => {
      const { causes, unread } = await measure(own(100), rest);
      expect([causes, unread[0].code]).toEqual([undefined, "investigate/disk.unmeasured"]);
    },
  );
});

it.each([
  ["read\n", "nothing"],
  ["listens 0101007F\nlistens 00000000000000000000000001000000\nread\n", "loopback"],
  ["listens 0000000000000000FFFF00000101007F\nread\n", "loopback"],
  ["listens 00000000\nread\n", "all"],
  ["listens 0100007F\nlistens 0F004D0A\nread\n", "other"],
])("the listeners %j are %s", (text, kind) => {
  expect(parseListeners(text)).toBe(kind);
});

it("client addresses are decoded", () => {
  const text = "9 0F004D0A\n5 0000000000000000FFFF000010004D0A\n1 B80D0120000000000000000001000000\n";
  expect(parseClientHosts(text).map(({ address }) => address)).toEqual(["10.77.0.15", "10.77.0.16", "2001:db8::1"]);
});

it.each([
  "Duplicate entry 'o'hara-MARKER' for key 'users.email'",
  "Error 'x' on query. Default database: 'shop'. Query: 'insert into t values (\"MARKER\")'",
  "DETAIL:  Key (email)=(MARKER) already exists.",
  "DETAIL:  Failing row contains (1, MARKER).",
  'invalid input syntax for type integer: "MARKER"',
  "DETAIL:  Failed process was running: select 'MARKER'",
  `ERROR:  syntax error at or near "'MARKER'" at character 10`,
  'CONTEXT:  COPY people, line 1: "MARKER"',
  'DETAIL:  Token "MARKER" is invalid.',
  "DETAIL:  parameters: $1 = 'MARKER'",
  "LOG:  duration: 2100.1 ms  execute <unnamed>: select 'MARKER'",
  '[[2,1798728090,14,["set","user:7","a\\"] MARKER"],"10.0.0.5:40276",""]]',
  '[[2,1798728090,14,["set","MARKER',
  "Process 812: update people set mail = 'MARKER'",
  "could not connect: host=a password=MARKER",
])("a quote loses the value in: %s", (text) => {
  expect(redact(text)).toMatch(/^(?!.*MARKER).{9,}\[removed\]/);
});

describe("a proved cause", () => {
  const cause = (rest) => ({
    message: { code: "redis-replication/cause.wrong-password", facts: { member: "g1" } },
    repair: { code: "redis-replication/cause.wrong-password.remedy", facts: { member: "g1" } },
    quotes: [],
    commands: [],
    ...rest,
  });
  const diagnosis = (causes) => ({
    takenAt: 0,
    causes,
    ruledOut: [{ code: "a", facts: {} }],
    unread: [],
    lastErrors: [],
    changes: [],
  });
  const finding = (causes, rest) => ({
    code: "x/LinkDown",
    level: "degraded",
    subject,
    facts: {},
    explainedBy: null,
    diagnosis: diagnosis(causes),
    ...rest,
  });
  const offer = (action, answers, traits = []) => ({
    action,
    answers,
    traits,
    risk: "R1",
    objections: [],
    targets: ["g1", "g2"].map((target) => ({ target, objections: [] })),
  });
  const offers = [
    offer("x/rebuild", ["x/LinkDown"]),
    offer("x/purge", []),
    offer("x/switchover", ["x/LinkDown"], ["switchover"]),
  ];
  const suggest = (one) => listSuggestedActions(one, [one], offers).map(({ action, target }) => `${action} ${target}`);

  it("chooses the recoveries, and leaves a leader change in place", () => {
    expect(suggest(finding([cause()]))).toEqual(["x/rebuild g1", "x/switchover g1"]);
    expect(suggest(finding([cause({ recoveries: [] })]))).toEqual(["x/switchover g1"]);
    expect(suggest(finding([cause({ recoveries: [{ action: "x/purge", target: "g2" }] })]))).toEqual([
      "x/purge g2",
      "x/switchover g1",
    ]);
  });

  it("shows under the summary that stands for its finding, in place of what was ruled out", () => {
    const all = [finding([], { code: "x/NoMaster" }), finding([cause()], { explainedBy: "x/NoMaster" })];
    expect(getDiagnosis(all[0], all)).toMatchObject({ causes: [cause()], ruledOut: [] });
  });

  it("goes into the alert with its repair", () => {
    const translator = {
      has: (code) => code in catalogues.en,
      format: (one) => formatMessage(catalogues.en, "en", one),
    };
    const one = finding([cause({ commands: [{ node: "g1", text: "true" }] })]);
    expect(formatCauseAndRepair(one, [one], translator)).toMatch(
      /^Cause: The master rejects the password of g1\. Repair: On g1, set masterauth .* On g1: true$/,
    );
  });
});

describe("the guard on an investigation's commands", () => {
  const limits = { deadlineMs: 1, maxBytes: 1 };
  const rules = { mayPrompt: false, findStopReason: () => null };
  function createHost(respond) {
    const sent = [];
    const run = ({ argv }) => (sent.push(argv[0]), Promise.resolve(respond(argv)));
    return {
      sent,
      node: "g1",
      ready: () => Promise.resolve(),
      state: () => ({ state: "ready", account: "ops", isRoot: false }),
      run,
    };
  }

  it.each(["no", "asks"])("sends nothing through sudo if its answer is %s", async (answer) => {
    const host = createHost(() => ({ stdout: `${answer}\n` }));
    const running = createAccessGuard(() => 0)(host, rules).run({ argv: ["du"], runAs: "root" }, limits);
    await expect(running).rejects.toThrow("investigate/no-sudo");
    expect(host.sent).not.toContain("du");
  });

  it("does not repeat a command that timed out", async () => {
    const host = createHost(() => ({ stderr: "", ending: { kind: "timed-out" } }));
    const guarded = createAccessGuard(() => 0)(host, rules);
    await guarded.run({ argv: ["du"] }, limits);
    await expect(guarded.run({ argv: ["du"] }, limits)).rejects.toThrow("investigate/timed-out-before");
    expect(host.sent).toEqual(["du"]);
  });
});

it("a replica's short write, which Redis logs without an error, leads to its full disk", async () => {
  const snapshot = redis.open((engine) => engine.reading.snapshot(replayCase(engine, "healthy")));
  const code = "redis-replication/ReplicaLinkDown";
  const finding = {
    code,
    subject,
    firstSeenAt: nowMs,
    consequences: redis.open(({ health }) => health.consequences[code]),
  };
  const log = line(
    "11:59:58",
    "Write error or short write writing to the DB dump file needed for MASTER <-> REPLICA synchronization: short write",
  );
  const respond = () => pathState("drwx", "/var/lib/redis", 0);
  const diagnosis = await diagnoseFinding(redis, finding, {
    snapshot,
    servers: [server()],
    logs: { g1: log },
    respond,
  });
  expect(listCodes(diagnosis)).toEqual(["investigate/disk-full"]);
});

describe("a server's connections", () => {
  const spread = (name, length) => Array.from({ length }, (_, at) => ({ name: `${name}10.0.0.${at}`, count: 5 }));

  it.each([
    ["one client", [...spread("shop@", 4), { name: "mailer@10.0.1.1", count: 80 }], "mailer@10.0.1.1"],
    ["one account on many hosts", [...spread("shop@", 18), { name: "mailer@10.0.1.1", count: 10 }], "shop@*"],
    ["nobody if many hosts hold a few each", spread("", 20), "investigate/connections-spread"],
  ])("are blamed on %s", (_, holders, blamed) => {
    const { causes } = blameConnectionHolder("g1", holders, ({ name }) => ({ message: { code: name } }));
    expect(causes.map(({ message }) => message.code)).toEqual([blamed]);
  });
});

it("still names the client that used up a server's files after the kernel has forgotten its connections", async () => {
  const logged = {
    message: { code: "too-many-files", facts: { member: "g1" } },
    quotes: [{ text: "Too many open files" }],
  };
  const explain = async (sockets, diagnosis) => {
    const servers = [{ ...server(), port: 6379, isStopped: true }];
    const world = { servers, respond: () => `${sockets}unclosed 0\nLimitNOFILE=1024\n` };
    return explainOpenFiles(createInquiry(redis, { diagnosis }, world), { causes: [logged] });
  };
  const first = await explain("900 0F004D0A\n");
  expect(first.causes).toMatchObject([{ message: { facts: { client: "10.77.0.15", count: 900 } } }]);
  expect(await explain("", first)).toEqual(first);
  expect((await explain("")).causes).toEqual([logged]);
});
