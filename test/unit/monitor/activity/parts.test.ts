import { execFile } from "node:child_process";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { mergeSpans } from "../../../../contract/logic/activity";
import { divideTotal, listBreakdowns } from "../../../../contract/logic/parts";
import { addRecordedParts } from "../../../../main/monitor/assess/activity/parts";
import { catalogues } from "../../../../main/catalogue";
import { formatParts } from "../../../../main/app/cli/parts-text";
import { explainLag } from "../../../../main/engines/kafka/health/diagnostics/lag";
import {
  parseClientSockets,
  readClientTraffic,
  readWaitingClients,
} from "../../../../main/engines/shared/load/client-sockets";
import { listStaleTables } from "../../../../main/engines/shared/load/table-statistics";
import { createPostgresqlServerTotals } from "../../../../main/engines/postgresql/server/health/totals";
import { checkUnreadReplies } from "../../../../main/engines/redis/server/activity/clients";
import { createRedisServerTotals } from "../../../../main/engines/redis/server/health/totals";
import { readKeyPatterns } from "../../../../main/engines/redis/server/activity/key-patterns";
import { addParts } from "../../../../main/monitor/investigate/read-parts";
import "../../../../tools/setup/all-engines";

const output = { language: "en", translate: (message) => formatMessage(catalogues.en, "en", message) };
const title = { code: "parts/connections", facts: { member: "db1" } };
const finding = { code: "e/Full", level: "watch", subject: { kind: "member", member: "db1" }, facts: {} };
const print = (one) => formatParts(output, one, [one]).flat();
const toParts = (amounts) => Object.entries(amounts).map(([name, amount]) => ({ name, amount }));

describe("a total", () => {
  it("names its three largest parts, with their shares of all", () => {
    const all = [...toParts({ a: 5, b: 40, c: 10, d: 15 }), { name: "b", amount: 30 }];
    expect(print({ ...finding, parts: [divideTotal(title, "count", all)] })).toEqual([
      "Connections to db1 by client:",
      "  70  70%  b",
      "  15  15%  d",
      "  10  10%  c",
    ]);
  });

  it("says why its parts are not known, and nothing if it has none", () => {
    const empty = divideTotal({ code: "parts/transactions", facts: { member: "db1" } }, "duration", []);
    const unread = { title, reason: { code: "parts/no-ss", facts: {} } };
    expect(print({ ...finding, parts: [empty] })).toEqual([]);
    expect(print({ ...finding, parts: [empty], diagnosis: { parts: [unread] } })).toEqual([
      "Connections to db1 by client: Not known. The host lacks the program ss, from iproute2.",
    ]);
  });

  it("has the parts of its symptoms too, each once", () => {
    const parts = [divideTotal(title, "count", toParts({ a: 1 }))];
    const symptoms = ["e/Slow", "e/Failing"].map((code) => ({ ...finding, code, parts, causedBy: finding }));
    expect(listBreakdowns(finding, [finding, ...symptoms])).toEqual(parts);
  });
});

describe("the activity record", () => {
  const members = [
    { member: "db1", node: "n1", role: { state: "known", value: "r" }, roleTraits: ["replica"] },
    { member: "db2", node: "n2", role: { state: "known", value: "l" }, roleTraits: ["leads"] },
  ];
  const judge = (member, work) => {
    const steps = [{ ...mergeSpans([]), observedMs: 10_000, ...work }];
    return { server: { member }, recent: { steps, minutes: steps } };
  };

  it("divides a replica's lag by what is written on its leader", () => {
    const tables = [
      { name: "shop.audit", writtenRows: 9_000 },
      { name: "shop.orders", writtenRows: 500, deletedRows: 500 },
    ];
    const judged = [judge("db1", {}), judge("db2", { tables, tablesMs: 10_000 })];
    expect(print(addRecordedParts(finding, ["leader-writes"], members, judged))).toEqual([
      "Rows written on db2 by table:",
      "  900/s  90%  shop.audit",
      "  100/s  10%  shop.orders",
    ]);
  });

  it("counts the rows without a name in the total, and prefers time to requests", () => {
    const operations = [
      { kind: "index", name: "logs", requests: 10, busyMs: 6_000 },
      { kind: "index", name: "orders", requests: 1_000, busyMs: 2_000 },
      { kind: "index", name: null, requests: 50, busyMs: 2_000 },
    ];
    const [{ parts }] = addRecordedParts(finding, ["work"], members, [judge("db1", { operations })]).parts;
    expect(parts).toMatchObject(toParts({ logs: 0.6, orders: 0.2 }));
  });

  it("says so if it has nothing", () => {
    expect(addRecordedParts(finding, ["work"], members, []).parts).toMatchObject([
      { reason: { code: "parts/unrecorded" } },
    ]);
  });
});

describe("the clients' sockets", () => {
  const read = async ({ ask: { command }, parse }) => {
    const { stdout } = await promisify(execFile)(command.argv[0], command.argv.slice(1));
    return { kind: "value", value: parse(stdout) };
  };

  it("are named by their address in every notation", () => {
    const rows = parseClientSockets(
      "[::ffff:10.0.0.9] 87 0 5120 40.5 0\n::ffff:10.0.0.8 1 0 0 0.0 8200\n[fd00::1] 2 3 0 0.0 0\n",
    );
    expect(rows.map(({ address }) => address)).toEqual(["10.0.0.9", "10.0.0.8", "fd00::1"]);
  });

  it.runIf(process.platform === "linux")("show who sends most now, not who has sent most", async () => {
    const server = createServer((socket) => socket.resume()).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address();
    const [former, busy] = ["127.0.0.2", "127.0.0.3"].map((localAddress) =>
      connect({ host: "127.0.0.1", port, localAddress }),
    );
    await new Promise((resolve) => former.write(Buffer.alloc(50_000), resolve));
    const timer = setInterval(() => busy.write(Buffer.alloc(100)), 50);
    onTestFinished(() => {
      clearInterval(timer);
      for (const socket of [former, busy]) socket.destroy();
      server.close();
    });
    const [traffic] = await readClientTraffic({ read, port, server: { member: "db1", control: "" } });
    expect(traffic.parts.map(({ name }) => name)).toEqual(["127.0.0.3"]);
  });

  it.runIf(process.platform === "linux")("show who waits for a reply, and not who is idle", async () => {
    const answer = (socket) => socket.on("data", (data) => String(data) === "PING" && socket.write("PONG"));
    const server = createServer(answer).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address();
    const sockets = ["127.0.0.2", "127.0.0.3", "127.0.0.4"].map((localAddress) =>
      connect({ host: "127.0.0.1", port, localAddress }),
    );
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy();
      server.close();
    });
    const [idle, waiting] = sockets;
    for (const socket of [idle, waiting]) {
      socket.write("PING");
      await once(socket, "data");
    }
    waiting.write("EVAL");
    const [{ parts }] = await readWaitingClients({ read, port, server: { member: "db1", control: "" } });
    expect(parts.map(({ name }) => name)).toEqual(["127.0.0.3"]);
    expect(parts[0].amount).toBeGreaterThan(900);
  });
});

describe("Redis's list of clients", () => {
  const line = (user, fields) => `id=9 addr=10.0.0.7:4100 name= age=90 qbuf=0 user=${user} ${fields}\n`;
  const server = {
    member: "r1",
    node: "r1",
    memberConfig: { settings: { host: "r1", port: 6379, user: "", socket: "" } },
    memberState: { kind: "serving", info: { memory: { usedBytes: 1_000 } } },
  };
  const answer = (probe, lines) =>
    Promise.resolve({ kind: "value", value: probe.parse(JSON.stringify(lines.join(""))) });

  it.each([
    ["flags=N omem=800", ["CLIENT KILL ADDR 10.0.0.7:4100"]],
    ["flags=N omem=100", []],
    ["flags=S omem=800", []],
  ])("makes unread replies the cause of full memory only if they fill it: %s", async (fields, commands) => {
    const read = (_node, probe) => answer(probe, [line("mailer", `idle=1 cmd=get ${fields}`)]);
    const { causes = [] } = await checkUnreadReplies("redis-replication", { read }, server);
    expect(causes.flatMap((one) => one.commands.map(({ text }) => text))).toEqual(commands);
  });

  it("names who has paused the writes", async () => {
    const lines = [line("mailer", "idle=70 cmd=client|pause"), line("default", "idle=0 cmd=client|list")];
    const totals = createRedisServerTotals({ engine: "e", listServers: () => [server] });
    const [{ parts }] = await totals["e/WritesPaused"][0]({ server, read: (probe) => answer(probe, lines) });
    expect(parts).toEqual([{ name: "mailer@10.0.0.7", amount: 70_000 }]);
  });
});

it("divides Redis's memory by key pattern, and keeps no key's name", async () => {
  const pages = {
    0: ["7", [["mail:ann@example.org", 900, -1]]],
    7: [
      "0",
      [
        ["mail:bob@example.org", 900, 60],
        ["cart:7", 200, 60],
      ],
    ],
  };
  const read = ({ ask, parse }) =>
    Promise.resolve({ kind: "value", value: parse(JSON.stringify(pages[ask.command[3]])) });
  const measure = (readsShapes) =>
    readKeyPatterns(
      { read },
      { member: "r1", memberConfig: { readsShapes, settings: { host: "r1", port: 6379, user: "", socket: "" } } },
    );
  expect((await measure(true))[0].parts).toMatchObject([
    { name: "mail:*", amount: 1_800, note: { facts: { count: 2, lasting: 1 } } },
    { name: "cart:*", amount: 200 },
  ]);
  expect(await measure(false)).toMatchObject([{ reason: { code: "parts/shapes-off" } }]);
});

it.each([
  ["an import", 2_000, [], true],
  ["steady writes that the server will catch up with", 2_000, ["people"], false],
  ["steady writes that it has not caught up with", 20_000, ["people"], true],
  ["a few changes", 600, [], false],
])("judges statistics after %s", (_, changedRows, steady, isStale) => {
  const tables = [{ name: "shop.public.people", liveRows: 50_000, changedRows }];
  expect(listStaleTables(tables, steady)).toEqual(isStale ? tables : []);
});

// Each partition has its written messages and its lag, and each consumer the numbers of its partitions.
it.each([
  [
    "one key",
    [
      [960, 9_000],
      [10, 2],
      [10, 0],
      [10, 4],
    ],
    [[0], [1], [2], [3]],
    "hot-partition",
  ],
  [
    "one key and few consumers",
    [
      [960, 9_000],
      [10, 90],
      [10, 0],
      [10, 4],
    ],
    [
      [0, 1],
      [2, 3],
    ],
    "hot-partition",
  ],
  [
    "two keys",
    [
      [500, 4_000],
      [500, 4_000],
      [10, 0],
      [10, 4],
    ],
    [[0], [1], [2], [3]],
    "hot-partition",
  ],
  [
    "one slow consumer",
    [
      [250, 9_000],
      [250, 2],
      [250, 0],
      [250, 4],
    ],
    [[0], [1], [2], [3]],
    "consumer-slow",
  ],
  [
    "too few consumers",
    [
      [250, 900],
      [250, 800],
      [250, 950],
      [250, 900],
    ],
    [
      [0, 1],
      [2, 3],
    ],
    "few-consumers",
  ],
  [
    "a consumer for each partition",
    [
      [250, 900],
      [250, 800],
      [250, 950],
      [250, 900],
    ],
    [[0], [1], [2], [3], []],
    "consumers-busy",
  ],
  ["a single partition", [[250, 900]], [[0]], "consumers-busy"],
])("explains a consumer group's lag with %s", (_, figures, assignment, cause) => {
  const partitions = figures.map(([written, waiting], at) => ({
    partition: `orders-${at}`,
    read: 5,
    waiting,
    waitingBefore: waiting + 5 - written,
  }));
  const consumers = assignment.map((own, at) => ({
    clientId: `c${at}`,
    host: "h",
    partitions: own.map((index) => `orders-${index}`),
  }));
  const causes = explainLag({ name: "g", since: { seconds: 10, partitions } }, consumers);
  expect(causes.map(({ message }) => message.code)).toEqual([`kafka/cause.${cause}`]);
});

it.each([
  [
    "%m [%p] %u@%d ",
    (account) => `2027-01-03 04:00:00 UTC [7] ${account}@shop `,
    { parts: toParts({ etl: 2, web: 1 }) },
  ],
  ["%m [%p] ", () => "2027-01-03 04:00:00 UTC [7] ", { reason: { code: "parts/no-accounts" } }],
])("divides PostgreSQL's recent errors by account, with the prefix %s", async (_, getPrefix, expected) => {
  const logged = [
    ["web", 0],
    ["web", 0],
    ["web", 99_000],
    ["etl", 99_000],
    ["etl", 99_500],
  ];
  const lines = logged.map(([account, at]) => ({ at, text: `${getPrefix(account)}ERROR:  division by zero` }));
  const totals = createPostgresqlServerTotals({ engine: "postgresql", findDetails: () => ({ port: 5432 }) });
  const [readErrors] = totals["assess/RequestsFailing"];
  const inquiry = {
    server: { member: "p1" },
    nowMs: 100_000,
    readLog: () => Promise.resolve({ lines, problem: null }),
  };
  expect(await readErrors(inquiry)).toMatchObject([expected]);
});

it("holds no diagnosis back for parts that a server does not give", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const known = divideTotal(title, "count", toParts({ a: 1 }));
  const engine = {
    settings: {},
    health: { totals: { "e/Full": [() => new Promise(() => {}), () => Promise.resolve([known])] } },
  };
  const server = { member: "db1", node: "n", isReachable: true, settings: {} };
  const diagnosis = addParts(engine, { members: [server] }, { finding, servers: [server] }, Promise.resolve({}));
  await vi.advanceTimersByTimeAsync(5_000);
  expect((await diagnosis).parts).toMatchObject([{ reason: { code: "parts/unanswered" } }, known]);
});
