import { describe, expect, it } from "vitest";
import { cassandra } from "../../../../main/engines/cassandra";
import { listOfferedActions } from "../../../support/altered";
import { editCase, listFindingLevels, readAdvice } from "../../../support/field-cases";

describe("while gossip state cannot be read", () => {
  const blind = (name: string) => editCase(cassandra, name).fail(/./, ["gossip"], "wire/permission-denied");

  it.each(["healthy", "split", "gossip-stopped"])("no action stops a running node in %s", (name) => {
    expect(listOfferedActions(blind(name).assess())).toEqual([]);
  });

  it("a stopped node can be started, with a goal that can be verified", () => {
    expect(listOfferedActions(blind("node-killed").assess())).toEqual(["cassandra/restart-node cs3"]);
    expect(blind("node-killed").plan("cassandra/restart-node", "cs3").goal).toMatchObject([
      { code: "cassandra/holds.answers" },
    ]);
  });
});

it("is critical when the only replica of the login role is down, and offers to start it", () => {
  const problem = "Unable to perform authentication: Cannot achieve consistency level QUORUM";
  const probes = ["local", "peers", "gossip", "outbound", "keyspaces"];
  const seen = editCase(cassandra, "node-killed")
    .fail(/cs[12]/, probes, "wire/statement-failed", { problem })
    .assess();
  expect(seen.findings.filter(({ level }) => level === "critical")).toMatchObject([
    { code: "cassandra/LoginsUnavailable", facts: { down: "cs3" } },
  ]);
  expect(listOfferedActions(seen)).toEqual(["cassandra/restart-node cs3"]);
});

it("reports a peer that only one node lists", () => {
  const ghost = { peer: "192.0.2.9", host_id: "11111111-2222-4333-8444-555555555555", tokens: ["42"] };
  const seen = editCase(cassandra, "healthy", (raw, probe, member) =>
    probe === "peers" && member === "cs1"
      ? JSON.stringify([...JSON.parse(raw), { ...JSON.parse(raw)[0], ...ghost }])
      : raw,
  ).assess();
  expect(seen.findings).toMatchObject([{ level: "watch", facts: { member: "cs1", addresses: "192.0.2.9:7000" } }]);
});

it.each([
  ['"DC1": "3"', "critical"],
  ['"dc1": "3", "DC1": "3"', "degraded"],
])("reports the data centre without nodes in %s", (replication, level) => {
  const seen = editCase(cassandra, "healthy", (raw, probe) =>
    probe === "keyspaces" ? raw.replace('"dc1": "3"', replication) : raw,
  ).assess();
  expect(listFindingLevels(seen)).toEqual([`${level} cassandra/DataCentreUnknown`]);
  expect(readAdvice(seen)).toMatch(/DC1.*dc1[^]*ALTER KEYSPACE/);
});

it.each([
  ["dc1", false],
  ["dc2", true],
])("counts a repair limited to %s only if it covers all replicas", (dataCenters, isOverdue) => {
  const repair = {
    keyspace_name: "shop",
    columnfamily_names: ["orders"],
    started_at: "2100-01-01 00:00:00.000Z",
    successful_ranges: ["(0,1]", "(1,0]"],
    options: { dataCenters },
  };
  const seen = editCase(cassandra, "repair-overdue")
    .answer(/./, "repairHistory", JSON.stringify([repair]))
    .assess();
  expect(listFindingLevels(seen).includes("degraded cassandra/RepairOverdue")).toBe(isOverdue);
});

it("reports a node that advertises a loopback address to clients", () => {
  const seen = editCase(cassandra, "healthy", (raw, probe, member) =>
    probe === "local" && member === "cs2" ? raw.replace(/"rpc_address": "[^"]*"/, '"rpc_address": "127.0.0.1"') : raw,
  ).assess();
  expect(seen.findings).toMatchObject([{ code: "cassandra/AdvertisesLoopback", facts: { member: "cs2" } }]);
});
