// Errors whose words suggest another cause than they have.
import { describe, expect, it } from "vitest";
import { checkFullTable } from "../../../../main/engines/mysql/health/diagnostics/failing-tables";
import { findSignedCause } from "../../../../main/engines/shared/investigate/check-logs";
import { explainSystemError } from "../../../../main/engines/shared/investigate/system-errors";
import { listClientErrorSigns } from "../../../../main/engines/postgresql/server/health/diagnostics/client-errors";
import { checkMemory } from "../../../../main/engines/redis/server/health/diagnostics";
import { selectUnread } from "../../../../main/monitor/investigate/schedule";
import { engines } from "../../../../tools/setup/all-engines";
import { createInquiry, createServer, diagnoseFinding, parseLog, examineAfter } from "../../../support/inquiry";

const findEngine = (name) => engines.find(({ id }) => id === name);
const subject = { kind: "member", member: "m" };
const server = createServer("m", { account: "db" });
const listCodes = ({ causes = [] }) => causes.map(({ message }) => message.code);
const ownedByRoot = (seen) => `path drx root 755 ${seen}\nspace /dev/vda 500000 1 400000 1% /\nmount rw /\n`;
const stamp = (text) => `2027-01-03 10:00:00.000 UTC [972] ${text}`;

describe("no space left on device", () => {
  const shared = 'could not resize shared memory segment "/PostgreSQL.40017" to 182112 bytes: No space left on device';

  it.each([
    [shared, "investigate/error.shared-memory"],
    ['could not write to file "/scratch/sort.1": No space left on device', "investigate/error.no-space"],
  ])("is never put down to the rights of a path: %s", async (text, code) => {
    const inquiry = createInquiry(findEngine("postgresql"), {}, { servers: [server], respond: () => ownedByRoot("/") });
    expect((await explainSystemError(inquiry, server, [{ member: "m", at: null, text }])).message.code).toBe(code);
  });

  it.each(["postgresql", "patroni"])("in shared memory is no full disk on %s", (id) => {
    const [{ explanation }] = parseLog(findEngine(id), "m", stamp(`app@shop ERROR:  ${shared}`));
    expect(explanation.code).toBe(`${id}/log.shared-memory`);
  });
});

it("puts Patroni's loss of its DCS down to etcd's quota", async () => {
  const log = "2027-01-03 10:00:00,879 ERROR: <Unknown error: 'etcdserver: mvcc: database space exceeded', code: 2>";
  const world = { servers: [server], snapshot: { members: [] }, logs: { m: log } };
  const diagnosis = await diagnoseFinding(findEngine("patroni"), { code: "patroni/StoreLost", subject }, world);
  expect(listCodes(diagnosis)).toEqual(["patroni/cause.store-full"]);
});

it("tells a subscription's duplicate key from a client's", () => {
  const error = stamp('ERROR:  duplicate key value violates unique constraint "o_pkey"');
  const context = stamp(
    'CONTEXT:  processing remote data for replication origin "pg_16403" during message type "INSERT" for replication target relation "public.o" in transaction 4175, finished at 0/45A3758',
  );
  const explain = (log) =>
    findSignedCause([parseLog(findEngine("postgresql"), "m", log)], listClientErrorSigns("postgresql"), server, {});
  expect(explain(`${error}\n${context}`).message).toMatchObject({
    code: "postgresql/cause.subscription-conflict",
    facts: { table: "public.o" },
  });
  expect(explain(error)).toMatchObject({
    message: { code: "postgresql/cause.key-exists", facts: { constraint: "o_pkey" } },
    repair: { code: "investigate/things-to-check" },
  });
});

it.each([
  [{ scriptBytes: 900, datasetBytes: 10 }, ["redis-replication/cause.cached-scripts"]],
  [{ scriptBytes: 10, datasetBytes: 900 }, ["redis-replication/cause.many-keys"]],
  [{ scriptBytes: 10, datasetBytes: 10 }, []],
])("advises a higher maxmemory only if keys fill Redis: %o", async (use, codes) => {
  const memberState = { kind: "serving", info: { memory: { usedBytes: 1_000, ...use } } };
  const memberConfig = { settings: { port: 6379, host: "", user: "", tls: false } };
  const redis = { member: "m", node: "m", memberConfig, memberState };
  const check = checkMemory({ engine: "redis-replication", listServers: () => [redis] });
  const inquiry = createInquiry(findEngine("redis-replication"), { subject }, { servers: [server] });
  expect(listCodes(await check(inquiry))).toEqual(codes);
});

it.each([
  ['[{"name":"shop.sessions"}]', ["mysql/cause.memory-table-full"]],
  ["[]", []],
])("blames max_heap_table_size only for a MEMORY table: %s", async (rows, codes) => {
  const memberConfig = { settings: { port: 3306, socket: "", user: "root" } };
  const world = {
    servers: [server],
    snapshot: { servers: [{ member: "m", node: "m", memberConfig }] },
    logs: { m: "2027-01-03 10:00:00 14 [ERROR] mariadbd: The table 'sessions' is full" },
    respond: () => rows,
  };
  const finding = { subject, facts: { pattern: "mysql/log.table-full" } };
  expect(listCodes(await checkFullTable(createInquiry(findEngine("mysql"), finding, world)))).toEqual(codes);
});

it("examines a server that answers Evenkeel with an error of its host", async () => {
  const toDoubt = (problem) => ({
    code: "mysql/ServerPartlyRead",
    level: "unknown",
    subject,
    facts: {},
    reason: { code: "wire/statement-failed", facts: { problem } },
  });
  const doubt = toDoubt(`Can't create/write to file '/tmp/#sql-69.MAI' (Errcode: 13 "Permission denied")`);
  const members = [{ member: "m", node: "m", role: { state: "known" } }];
  const nodes = [{ node: "m", reachability: { state: "reachable" } }];
  expect(selectUnread({ findings: [toDoubt("Unknown column 'x'")], members, nodes })).toEqual([]);
  expect(selectUnread({ findings: [doubt], members, nodes })).toEqual([doubt]);

  const inquiry = createInquiry(findEngine("mysql"), doubt, { servers: [server], respond: () => ownedByRoot("/tmp") });
  const { causes } = await examineAfter(inquiry, {});
  expect(causes).toMatchObject([{ message: { code: "investigate/cannot-create", facts: { seen: "/tmp" } } }]);
});
