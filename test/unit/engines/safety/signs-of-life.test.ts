import { describe, expect, it } from "vitest";
import { findEngineById } from "../../../../main/engines/registry";
import { isSignOfLife, listServerAddresses } from "../../../../main/fleet/inventory/signs-of-life";
import { describeOffClaim } from "../../../../main/recovery/runner/plan/attested-hosts";
import "../../../../tools/setup/all-engines";

describe("the hosts that a plan takes to be off", () => {
  const failover = { action: "x/failover", traits: ["failover"] };
  const plan = { steps: [], effects: [{ unlessOff: "a" }, {}], deferredFences: [{ node: "a" }, { node: "b" }] };

  it("are those of its attestations and deferred fences", () => {
    expect(describeOffClaim(failover, plan)).toEqual({ nodes: ["a", "b"], givesUpData: false });
    expect(describeOffClaim({ action: "x/rebuild", traits: ["rebuilds-from-backup"] }, plan).givesUpData).toBe(true);
  });

  it("do not include one that it powers off itself", () => {
    const steps = [{ effect: { powersOff: { node: "a" } } }];
    expect(describeOffClaim(failover, { ...plan, steps }).nodes).toEqual(["b"]);
  });
});

it.each([
  ["connected", false, false, true],
  ["refused", true, false, false],
  ["refused", true, true, true],
  ["refused", false, true, false],
  ["unanswered", true, true, false],
  ["no-route", true, true, false],
  ["unknown", true, true, false],
])(
  "%s, at a members' address: %s, giving up the data: %s, is a sign of life: %s",
  (outcome, isForMembers, givesUpData, is) => {
    expect(isSignOfLife(outcome, { isForMembers }, { givesUpData })).toBe(is);
  },
);

describe("the addresses at which peers try a server", () => {
  function list(engine, settings, ssh = { a: "10.0.0.1", b: "10.0.0.2" }, links = []) {
    const cluster = { members: [{ member: "a", node: "a", settings }] };
    const found = listServerAddresses(findEngineById(engine), cluster, "a", new Map(Object.entries(ssh)), links);
    return found.map(({ host, port, isForMembers }) => `${host}:${port}${isForMembers ? "" : " by SSH"}`);
  }

  it.each([
    ["postgresql", { host: "10.0.0.1" }, ["10.0.0.1:5432"]],
    ["mysql", { peerHost: "10.1.0.1", peerPort: 3307 }, ["10.1.0.1:3307", "10.0.0.1:3307 by SSH"]],
    ["patroni", { postgresHost: "10.0.0.1", postgresPort: 5433 }, ["10.0.0.1:5433"]],
    ["etcd", {}, ["10.0.0.1:2379 by SSH"]],
  ])("follow from the settings of %s", (engine, settings, addresses) => {
    expect(list(engine, settings)).toEqual(addresses);
  });

  it("include those that the members are known to use", () => {
    const links = ["a", "b"].map((to) => ({ to, target: { host: `${to}.internal`, port: 2380 } }));
    expect(list("etcd", {}, { a: "localhost" }, links)).toEqual(["a.internal:2380"]);
  });

  it("leave out an SSH address that several hosts share", () => {
    expect(list("etcd", {}, { a: "gateway", b: "gateway" })).toEqual([]);
  });
});
