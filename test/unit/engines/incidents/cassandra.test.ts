// Incidents that Cassandra administrators have described in public, rebuilt from the recordings of real clusters.
import { expect, it } from "vitest";
import { cassandra } from "../../../../main/engines/cassandra";
import { editCase, listFindingLevels, readAdvice, type UntypedValue } from "../../../support/field-cases";
import { readLogAdvice, readOverview } from "../../../support/incident";

const editRows = (name: string, edit: (rows: UntypedValue[], probe: string, member: string) => unknown) =>
  editCase(cassandra, name, (raw, probe, member) =>
    raw.startsWith("[") && probe !== "jvm" ? JSON.stringify(edit(JSON.parse(raw), probe, member)) : raw,
  );
const isOwnRow = ({ address }: UntypedValue, member: string) => address.endsWith(`.13${member.slice(2)}`);
const tables = ["local", "peers", "gossip", "outbound", "inbound", "pools", "hints", "keyspaces", "tables", "options"];

it("a node does not start after a power cut, because a commit log segment is damaged", () => {
  const advice = readLogAdvice(
    cassandra,
    "ERROR [main] JVMStabilityInspector.java:82 - Exiting due to error while processing commit log during initialization.",
  );
  expect(advice).toMatch(/commit log.*only copy/);
  expect(advice).not.toMatch(/remove the corrupt file/);
});

it("a new node does not start, because it reaches none of its seeds", () => {
  expect(readLogAdvice(cassandra, "java.lang.RuntimeException: Unable to gossip with any seeds")).toMatch(/7000/);
});

it("every node is its own seed and forms its own ring", () => {
  const seen = editRows("healthy", (rows, probe, member) => {
    if (probe === "gossip") return rows.filter((row) => isOwnRow(row, member));
    return ["peers", "outbound", "inbound"].includes(probe) ? [] : rows;
  }).assess();
  expect(seen.level).toBe("critical");
  // Emptying each node that is told to rejoin would leave no data at all.
  expect(readAdvice(seen)).not.toMatch(/start it empty/);
  expect(readOverview(seen).remedy).toContain("Do not empty");
  expect(readOverview(seen).offered).not.toContainEqual(expect.stringMatching(/remove|replace|decommission/));
});

it("every node sees all the others as down", () => {
  const cluster = editRows("split", (rows, probe) =>
    probe === "outbound" ? rows.map((row) => ({ ...row, active_connections: 0 })) : rows,
  )
    .persist(/./, "outbound", 5_000)
    .persist(/./, "gossip", 5_000);
  expect(readOverview(cluster.assess())).toMatchObject({
    level: "critical",
    remedy: expect.stringContaining("network"),
    offered: [],
  });
});

it.each([
  ["one node", /cs2/, "degraded"],
  ["every node", /./, "critical"],
])("nodetool disablebinary was left in effect on %s", (_, who, level) => {
  const cluster = editCase(cassandra, "healthy")
    .fail(who, tables, "ssh/dial-refused", { problem: "Connection refused" })
    .age(/./, 3_600_000);
  expect(readOverview(cluster.assess())).toMatchObject({ level, remedy: expect.stringContaining("enablebinary") });
});

it("drivers are sent to 127.0.0.1 for a node that listens on every address", () => {
  const cluster = editRows("healthy", (rows, probe, member) =>
    rows.map((row) => {
      if (probe === "local" && member === "cs2") return { ...row, rpc_address: "0.0.0.0" };
      return probe === "peers" && row.peer.endsWith(".132") ? { ...row, native_address: "127.0.0.1" } : row;
    }),
  );
  expect(readOverview(cluster.assess())).toMatchObject({
    level: "degraded",
    headline: expect.stringMatching(/cs2.*127\.0\.0\.1/),
  });
});

it("nobody can log in on the nodes of a new data centre, where system_auth has no replica", () => {
  const problem = "Unable to perform authentication: Cannot achieve consistency level LOCAL_ONE";
  const cluster = editRows("healthy", (rows, probe) =>
    rows.map((row) => (probe === "peers" && row.peer.endsWith(".133") ? { ...row, data_center: "dc2" } : row)),
  ).fail(/cs3/, tables, "wire/statement-failed", { problem });
  expect(readOverview(cluster.assess())).toMatchObject({
    level: "degraded",
    headline: expect.stringContaining("cs3"),
    remedy: expect.stringContaining("system_auth"),
  });
});

it("thousands of compactions are pending", () => {
  const seen = editCase(cassandra, "repair-interrupted", (raw, probe) =>
    probe === "jvm" ? raw.replace(/"Value":\d+/, '"Value":6000') : raw,
  ).assess();
  expect(listFindingLevels(seen)).toContain("degraded cassandra/CompactionsBehind");
});

it("a closed port is not held against a node that is starting, or whose port may be wrong in the inventory", () => {
  const refuse = () => editCase(cassandra, "healthy").fail(/cs2/, tables, "ssh/dial-refused");
  for (const cluster of [refuse().age(/./, 60_000), refuse().age(/./, 3_600_000).set(/cs2/, { port: 9999 })])
    expect(listFindingLevels(cluster.assess())).toEqual(["unknown cassandra/NodeNotRead"]);
});
