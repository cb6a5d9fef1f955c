import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parseScenarios } from "../../../tools/record/scenarios";

it("finds the scenario that records a case, regardless of its row name", () => {
  const scenarios = parseScenarios(readFileSync("test/live/etcd.test.ts", "utf8"));
  const rowOf = (name: string): string | undefined =>
    scenarios
      .find(({ cases }) => cases.includes(name))
      ?.title.split(":")[1]
      ?.trim();
  expect(scenarios[0]?.title).toContain("live: etcd / A:");
  expect([rowOf("leader-hung"), rowOf("one-node-silent"), rowOf("folder-closed")]).toEqual([
    "etcd / leader-hung",
    "etcd / host-gone",
    "etcd / replace-member",
  ]);
});
