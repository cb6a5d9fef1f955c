import { expect, it } from "vitest";
import { reuseUnchangedParts } from "../../../renderer/state/structural-sharing";
import { buildManyServers } from "../../../tools/bench/cluster-tabs";

const before = buildManyServers(60);

it("shows every change of a large cluster, whichever tab is open", () => {
  const now = structuredClone(before);
  now.members[55].level = "critical";
  now.balances[0].shares.pop();
  now.consistency.tables[0].rows[55].subject = "renamed";
  for (const tab of ["overview", "balance", "consistency", null])
    expect(reuseUnchangedParts(before, now, tab)).toEqual(now);
});

it("compares a large part only for the tabs that show it", () => {
  const listReused = (tab) => {
    const shared = reuseUnchangedParts(before, structuredClone(before), tab);
    return ["members", "balances", "consistency", "recoveries"].filter((part) => shared[part] === before[part]);
  };
  expect(listReused("overview")).toEqual([]);
  expect(listReused("consistency")).toEqual(["consistency", "recoveries"]);
});
