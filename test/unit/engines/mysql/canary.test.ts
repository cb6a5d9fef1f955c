import { describe, expect, it } from "vitest";
import { redact } from "../../../../contract/logic/redact";
import { mysqlCanary } from "../../../../main/engines/mysql/clients/canary";
import { listInstallationStatements } from "../../../../main/engines/mysql/clients/canary/objects";
import { dropsCanary } from "../../../../main/engines/mysql/clients/canary/obstacles";
import { parseLoginRules } from "../../../../main/engines/mysql/clients/canary/plans";
import { maxSilentAttempts } from "../../../../main/engines/mysql/clients/canary/requests";
import { countClientLead } from "../../../../main/engines/mysql/clients/canary/tally";
import { rememberPrimary } from "../../../../main/engines/mysql/recovery/history";
import { describeStrandedWrites } from "../../../../main/engines/mysql/recovery/safety/stranded-writes";
import { ServiceProtocolError } from "../../../../main/remote/probe/wire-error";
import type { UntypedValue } from "../../../support/field-cases";
import { connected, open, read, running, stopped, unreachable } from "./model-cluster";

const route = (members: UntypedValue[], memory?: unknown): UntypedValue =>
  mysqlCanary.createRouter()(open(members, memory).snapshot);
const listWriters = (...args: Parameters<typeof route>) =>
  route(...args).lanes.flatMap(({ writers }) => writers.map(({ member }) => member));
/** A writable server with this many sources. */
const answer = (sourceCount: number) => () =>
  Promise.resolve(
    JSON.stringify([
      { token: "a-1", identity: "db:3306/1", is_writable: "1", consistency: "" },
      ...Array.from({ length: sourceCount }, () => ({ Connection_name: "" })),
    ]),
  );

describe("the canary's route", () => {
  const healthy = [running(2, "0-1-9", connected), running(1, "0-1-9")];

  it("takes a writable replica for the writer only once it has no source", async () => {
    const [primary, replica] = route(healthy).lanes[0].writers;
    expect([primary.member, replica.member]).toEqual(["db1", "db2"]);
    for (const server of [primary, replica]) {
      expect(await server.read(answer(1), 0)).toEqual({ token: "a-1", acceptsWrites: false });
      expect(await server.read(answer(0), 0)).toEqual({ token: "a-1", acceptsWrites: true });
    }
  });

  it("finds procedures in the canary's own database, and then calls no others", async () => {
    const [primary] = route(healthy).lanes[0].writers;
    const called: string[] = [];
    const send = ({ statement }) => {
      called.push(/CALL ([\w.]+)/.exec(statement)[1]);
      const denied = new ServiceProtocolError("statement-failed", { code: "1370" });
      return statement.startsWith("CALL mysql.") ? Promise.reject(denied) : answer(0)();
    };
    await primary.read(send, 0);
    await primary.write(send, 0, "a-2");
    await primary.read(send, 0);
    const [reads, writes] = ["evenkeel_canary.read_token", "evenkeel_canary.write_token"];
    expect(called).toEqual(["mysql.evenkeel_canary_read_token", reads, writes, reads]);
  });

  it("leaves out a replaced primary that returns while its successor is down", () => {
    const { value } = rememberPrimary(open([unreachable(1), running(2, "0-1-9,0-2-20")]).snapshot);
    expect(listWriters([running(1, "0-1-9"), unreachable(2)], value)).toEqual(["db2"]);
  });

  it.each([
    ["access/canary.two-leaders", [running(1, "0-1-9"), running(2, "0-2-9")]],
    ["access/canary.read-only-cluster", [running(1, "0-7-9", { source: 7 }), running(2, "0-7-9", connected)]],
  ])("is suspended for %s", (code, members) => {
    expect(route(members)).toMatchObject({ kind: "suspended", reason: { code } });
  });

  it("stops connecting to a frozen server before that could block the host", async () => {
    const { value } = rememberPrimary(open(healthy).snapshot);
    const [frozen] = route([unreachable(1), healthy[0]], value).lanes[0].writers;
    let sentCount = 0;
    const send = () => (
      (sentCount += 1),
      Promise.reject(new ServiceProtocolError("silent", { service: "", node: "" }))
    );
    for (let at = 0; at < 100; at += 1) await expect(frozen.read(send, 0)).rejects.toMatchObject({ kind: "silent" });
    expect(sentCount).toBe(maxSilentAttempts);
  });
});

describe("the canary's installation", () => {
  it.each([
    ["Binlog_Do_DB=shop", true],
    ["Replicate_Do_DB=shop,evenkeel_canary", false],
    ["Binlog_Ignore_DB=mysql", false],
    ["Replicate_Ignore_Table=shop.logs", false],
    ["Replicate_Do_Table=shop.carts", true],
    ["Replicate_Wild_Ignore_Table=mysql.%", true],
    ["Replicate_Wild_Ignore_Table=shop.tmp\\_%", false],
    ["Replicate_Wild_Do_Table=evenkeel\\_canary.%", true],
    ["Replicate_Wild_Do_Table=%.%", false],
  ])("is refused for %s: %s", (filter, isRefused) => expect(dropsCanary(filter)).toBe(isRefused));

  it("pads the password for a validation plugin", () => {
    const values = { "validate_password.length": "60", "validate_password.number_count": "3", skip_name_resolve: "ON" };
    const rows = Object.entries(values).map(([name, value]) => ({ Variable_name: name, Value: value }));
    expect(parseLoginRules(JSON.stringify(rows))).toEqual({ paddingCount: 7, maxConnectErrors: null });
  });

  it.each(["mysql", "mariadb"] as const)("has nothing that looks like a secret in %s", (flavor) => {
    const installed = { hasPassword: true, hasCurrentProcedures: false, paddingCount: 1 };
    const layout = { dialect: { flavor, version: "10.11.1" }, clustering: null, home: "mysql" };
    const text = listInstallationStatements(layout, installed).join(";\n");
    expect(redact(text)).toBe(text);
  });

  it("creates no procedure in, and grants nothing on a table of, a database that a replica may have filtered out", () => {
    const installed = { hasPassword: false, hasCurrentProcedures: false, paddingCount: 1 };
    const layout = { dialect: { flavor: "mysql", version: "8.0.40" }, clustering: null, home: "mysql" };
    const text = listInstallationStatements(layout, installed).join(";\n");
    const objects = [
      ...text.matchAll(/(?:PROCEDURE(?: IF EXISTS)?|^GRANT [A-Z, ]+? ON(?! PROCEDURE)) (\w+\.[\w*]+|\w+)/gm),
    ];
    expect([...new Set(objects.map(([, name]) => name))]).toEqual([
      "mysql.evenkeel_canary_read_token",
      "mysql.evenkeel_canary_write_token",
      "evenkeel_canary.*",
      "performance_schema.replication_connection_configuration",
    ]);
  });
});

describe("a replaced primary's extra transactions", () => {
  const catalog = read({ databases: [], accounts: null, hasCanary: true });
  const cluster = open([
    stopped(1, "0-1-93", { isFenced: true }),
    running(2, "0-1-90,0-2-99", { readings: { catalog } }),
    running(3, "0-1-90,0-2-99", { source: 2, channel: { receiver: "running" } }),
  ]);
  const scan = (lines: string) => (_node, probe) => {
    const argv = probe.ask.command?.argv ?? [];
    if (!argv.includes("bin.2")) return null;
    return read(
      probe.parse(
        `${argv.includes("bin.1") ? `file 1000 bin.1\n${lines}\nnext 1000\n` : ""}file 300 bin.2\nnext 300\nend\n`,
      ),
    );
  };

  it.each([
    ["are the canary's", "segment 400 1000 3 0-1-/91/93 canary=3", 0],
    ["include a client's", "segment 400 1000 3 0-1-/91/93 canary=2", 1],
    ["are not all in the log", "segment 400 1000 2 0-1-/92/93 canary=2", 3],
  ])("that %s", (_, lines, lostCount) => {
    expect(describeStrandedWrites(cluster.snapshot, "db1", scan(lines))).toMatchObject({ lostCount });
    const { blockers = [], sql } = cluster.plan("rejoin-as-replica", "db1", scan(lines));
    expect(blockers.filter(({ code }) => code === "mysql/has-diverged").map(({ facts }) => facts.count)).toEqual(
      lostCount === 0 ? [] : [lostCount],
    );
    expect(sql.includes("RESET MASTER TO 12; SET GLOBAL gtid_binlog_state = '0-1-90'")).toBe(lostCount === 0);
  });

  it.each([
    ["0-1-95", { gtids: "0-1-95", writeCount: 15 }, 0],
    ["0-1-95", { gtids: "0-1-95", writeCount: 13 }, 2],
    ["0-1-96", { gtids: "0-1-95", writeCount: 15 }, null],
    ["0-1-95", { gtids: "0-1-95", writeCount: 40 }, null],
  ])("are counted up to %s by the tally %o as %s", (known, tally, count) => {
    expect(countClientLead(known, tally, { gtids: "0-1-90", writeCount: 10 })).toBe(count);
  });
});
