import { describe, expect, it } from "vitest";
import { cassandra } from "../../../../main/engines/cassandra";
import { readResponse } from "../../../../tools/record/case";
import { listOfferedActions } from "../../../support/altered";
import { editCase, listBlockerCodes, listFindingLevels } from "../../../support/field-cases";

describe.each([
  ["healthy-3", "ct1", "ct2"],
  ["healthy-passwords", "cp1", "cp2"],
  ["healthy-no-grants", "cp1", "cp2"],
])("a ring that is read over JMX: %s", (name, first, second) => {
  const editFirst = (wanted: string, edit: (raw: string) => string) =>
    editCase(cassandra, name, (raw, probe, member) => (probe === wanted && member === first ? edit(raw) : raw));

  it("is healthy, and explains why it cannot be repaired", () => {
    const seen = editCase(cassandra, name).assess();
    expect(seen.level).toBe("ok");
    expect(listBlockerCodes(seen, "cassandra/repair-keyspace", "shop")).toContain("cassandra/table-unavailable");
  });

  it.each([
    ["is refused", () => '{"error":"java.lang.SecurityException: Authentication failed! Credentials required"}'],
    ["is answered by another node", () => readResponse("cassandra", name, second, "ringByJmx")],
  ])("is unknown and allows no recovery if JMX %s", (_, edit) => {
    const seen = editFirst("ringByJmx", edit).assess();
    expect([seen.level, listOfferedActions(seen)]).toEqual(["unknown", []]);
  });

  it("is not healthy, and is not restarted, if one node's failure detector has marked the others down", () => {
    const seen = editFirst("ringByJmx", (raw) => raw.replaceAll('"UP"', '"DOWN"')).assess();
    expect(listFindingLevels(seen)).toContain("degraded cassandra/Split");
    expect(listOfferedActions(seen).filter((one) => one.includes("rolling"))).toEqual([]);
  });
});

it("counts system_auth for a role without grants, because JMX shows that logins are checked", () => {
  const seen = editCase(cassandra, "healthy-no-grants", (raw, probe) =>
    probe === "keyspaces" ? raw.replace(/("system_auth", "replication": \{[^}]*"dc1": )"3"/, '$1"1"') : raw,
  ).assess();
  expect(seen.findings).toMatchObject([{ code: "cassandra/OneCopy", facts: { keyspace: "system_auth" } }]);
});

it("stops no second node in two data centres if that would break QUORUM, although LOCAL_QUORUM is lost anyway", () => {
  expect(
    listOfferedActions(editCase(cassandra, "healthy-3").kill(/ct2/).assess()).filter((one) => one.includes("restart")),
  ).toEqual(["cassandra/restart-node ct2"]);
});
