import { describe, expect, it } from "vitest";
import { hive } from "../../../../main/engines/hive";
import {
  readDatabase,
  readMetastoreEndpoint,
  readServerEndpoint,
  readStopWaitMs,
} from "../../../../main/engines/hive/reading/configuration";
import { knownErrors } from "../../../../main/engines/hive/health/logs";
import { listHiveDependencies } from "../../../../main/engines/hive/settings";
import { decodeThriftReply, encodeThriftCall } from "../../../../main/remote/probe/parse/thrift";
import { hiveRequests } from "../../../../main/remote/probe/wire/hive/methods";
import { readResponse } from "../../../../tools/record/case";
import { editCase, listFindingLevels } from "../../../support/field-cases";

const load = () => editCase(hive, "healthy");
const readFrom = (settings: Record<string, string>) => (name: string) => settings[name] ?? null;
const withCompactions = (...compactions: object[]) => {
  const entries = compactions.map((one, id) => ({ id, table: "sales.orders", partition: "", error: "", ...one }));
  return listFindingLevels(
    load()
      .answer(/metastore/, "compactions", JSON.stringify({ compactions: entries }))
      .assess(),
  );
};

describe("the stop of a HiveServer2", () => {
  it.each([
    ["1800", 1_800_000],
    ["500ms", 500],
    ["2 Hours", 7_200_000],
    ["soon", null],
  ])("reads a timeout of %s", (text, expectedMs) => expect(readStopWaitMs(() => text)).toBe(expectedMs));

  it("is given the time that the server waits for its queries", () => {
    const cluster = load().set(/hiveserver2/, { stopWaitMs: 7_200_000 });
    expect(cluster.plan("hive/restart-daemon", "hv2:hiveserver2").steps[0].deadlineMs).toBe(7_500_000);
  });
});

describe("findings", () => {
  it("judges a table by its last compaction", () => {
    expect(withCompactions({ state: "succeeded" }, { state: "failed" })).toEqual(["degraded hive/CompactionsFail"]);
    expect(withCompactions({ state: "failed" }, { state: "succeeded" })).toEqual([]);
    expect(withCompactions({ state: "ready for cleaning", queuedAt: 1 })).toEqual(["degraded hive/CleanerWaits"]);
  });

  it("does not call a compaction overdue whose age the server does not tell", () => {
    expect(withCompactions({ state: "initiated" })).toEqual([]);
  });

  it("reports a heap that stays full after its collection", () => {
    const pool = {
      name: "java.lang:type=MemoryPool,name=G1 Old Gen",
      Usage: { max: 1000 },
      CollectionUsage: { used: 950 },
    };
    const cluster = load().answer(/hv2:hiveserver2/, "heap", `HTTP/1.1 200 OK\n\n${JSON.stringify({ beans: [pool] })}`);
    expect(listFindingLevels(cluster.assess())).toEqual(["degraded hive/HeapFull"]);
  });

  it("reports a server that ZooKeeper does not list, and one that only ZooKeeper knows", () => {
    const moved = readResponse("hive", "healthy", "hv2:hiveserver2", "registry").replace(
      "serverUri=hv2",
      "serverUri=hv9",
    );
    expect(
      listFindingLevels(
        load()
          .answer(/hiveserver2/, "registry", moved)
          .age(/./, 600_000)
          .assess(),
      ),
    ).toEqual(["degraded hive/NotRegistered", "watch discover/MemberNotMonitored"]);
  });

  it("says that no request is sent with Kerberos, and still knows a stopped server", () => {
    const secured = () => load().set(/./, { transport: "Kerberos" }).forget(/./);
    expect(listFindingLevels(secured().assess())).toEqual(["watch hive/RequestsNotTried"]);
    expect(
      listFindingLevels(
        secured()
          .kill(/hv2:metastore/)
          .assess(),
      ),
    ).toContain("degraded hive/DaemonStopped");
    expect(secured().assess().findings[0].facts.dismissalCode).toBe("not-tried");
  });

  it("counts a passive HiveServer2 as a stand-in", () => {
    const refusal = JSON.stringify({ error: "Cannot open sessions on an inactive HS2 instance" });
    expect(
      load()
        .answer(/hv2:hiveserver2/, "request", refusal)
        .assess().findings,
    ).toEqual([]);
  });

  it("does not count a metastore that no HiveServer2 names", () => {
    const { tolerances } = load()
      .set(/hiveserver2/, { metastores: "hv2:9083" })
      .assess();
    expect(tolerances[0]).toMatchObject({ object: { code: "hive/tolerance.metastore" }, tolerates: 0 });
  });

  it("does not take a load balancer for a metastore that is not monitored", () => {
    expect(
      load()
        .set(/hiveserver2/, { metastores: "balancer:9083" })
        .assess().findings,
    ).toEqual([]);
  });
});

describe("the configuration", () => {
  it.each([
    ["jdbc:mysql://db1:3306/hive?user=hive&password=secret", "mysql://db1:3306/hive", { mysql: "db1:3306" }],
    ["jdbc:mysql:loadbalance://hive:secret@db1,db2/hive", "mysql:loadbalance://db1,db2/hive", { mysql: "db1,db2" }],
    ["jdbc:postgresql://pg1/metastore", "postgresql://pg1/metastore", { postgresql: "pg1" }],
    ["jdbc:oracle:thin:hive/secret@ora1:1521:hive", "oracle:thin:ora1:1521:hive", {}],
    ["jdbc:sqlserver://sql1;password=secret", "sqlserver://sql1", {}],
  ])("keeps no login of %s", (url, database, dependencies) => {
    expect(readDatabase(readFrom({ "javax.jdo.option.ConnectionURL": url }))).toBe(database);
    expect(listHiveDependencies({ settings: { database, zooKeepers: "", fileSystem: "" } })).toEqual(dependencies);
  });

  it.each([
    [{}, "sasl", 10_000],
    [{ "hive.server2.authentication": "nosasl" }, "plain", 10_000],
    [{ "hive.server2.authentication": "LDAP" }, "LDAP", 10_000],
    [{ "hive.server2.transport.mode": "http" }, "HTTP", 10_001],
  ])("finds HiveServer2's transport in %j", (settings, transport, port) => {
    expect(readServerEndpoint(readFrom(settings))).toMatchObject({ transport, port });
  });

  it("accepts both names of a metastore's setting", () => {
    for (const name of ["hive.metastore.sasl.enabled", "metastore.sasl.enabled"])
      expect(readMetastoreEndpoint(readFrom({ [name]: "true" })).transport).toBe("Kerberos");
  });
});

it.each([
  ["local-scratch", "IOException: Failed to create directory /tmp/hive/a3d6 on fs file:///"],
  ["database-login", "Caused by: java.sql.SQLException: Your password has expired. To log in you must change it"],
  ["notifications", "TApplicationException: Internal error processing get_current_notificationEventId"],
  ["schema", "MetaException: Hive Schema version 4.0.0 does not match metastore's schema version 1.2.0"],
])("knows the error %s", (name, text) => {
  expect(knownErrors.find(({ pattern }) => pattern.test(text))?.code).toBe(`hive/log.${name}`);
});

describe("Thrift", () => {
  const message = encodeThriftCall("m", { 1: { 2: "text", 3: 7 } });

  it("decodes what it encodes, and waits for the rest of a message that is cut anywhere", () => {
    expect(decodeThriftReply(message).result).toEqual({ 1: { 2: Buffer.from("text"), 3: 7 } });
    for (let end = 0; end < message.length; end += 1)
      expect(() => decodeThriftReply(message.subarray(0, end))).toThrow(RangeError);
  });

  it("does not wait for the rest of another protocol's greeting", () => {
    expect(() => decodeThriftReply(Buffer.from("SSH-2.0-OpenSSH_9.2"))).toThrow(TypeError);
  });

  it("keeps no query from a compaction's error", async () => {
    const error = "Failed to run INSERT into table t select 'private' from u\n\tat Worker.run";
    const entry = {
      1: Buffer.from("sales"),
      2: Buffer.from("orders"),
      5: Buffer.from("failed"),
      14: Buffer.from(error),
    };
    const { compactions } = await hiveRequests.show_compact(() => Promise.resolve({ 1: [entry] }));
    expect(compactions).toMatchObject([{ table: "sales.orders", error: "Failed to run …" }]);
  });
});
