import { expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { listMemberRoleChanges, type Maintenance } from "../../../../contract/model/maintenance";
import { getActiveMaintenance } from "../../../../main/monitor/problems/work/windows";
import { engines } from "../../../../tools/setup/all-engines";
import { findAutoRecoveryBlocker } from "../../../../main/operations/automatic/policy";
import { replayCase } from "../../../../tools/record/case";
import { assessMembers } from "../../../../tools/record/evaluate-case";
import { buildProblemsAlone } from "../../../../main/monitor/problems/build";
import { openWindows, readState } from "../../../support/fake-watch";

const on = (node: string, untilMs: number): Maintenance => ({
  node,
  sinceMs: 0,
  untilMs,
  reason: "kernel update",
  operator: "ops",
  roles: [{ clusterId: "case", member: node, role: "zookeeper/role.leader" }],
});

function assessed(engine: string, name: string, work: readonly Maintenance[], nowMs = 1_000): Assessment {
  const found = engines.find(({ id }) => id === engine);
  if (found === undefined) throw new Error(`there is no engine ${engine}`);
  return found.open((one) => assessMembers(one, name, replayCase(one, name), getActiveMaintenance(work, nowMs)));
}

const codes = (findings: Assessment["findings"]): readonly string[] => findings.map(({ code }) => code);

it("suppresses the findings of a host in maintenance, and reports the impact on the other members", () => {
  const seen = assessed("zookeeper", "leader-killed", [on("z3", 2_000)]);
  expect(codes(seen.setAside)).toEqual(["zookeeper/ServerStopped"]);
  expect(codes(seen.findings)).toEqual(["zookeeper/FollowersNotSynced", "assess/InMaintenance"]);
  expect(seen.findings.at(-1)).toMatchObject({
    level: "watch",
    facts: { node: "z3", count: 1, reason: "kernel update" },
  });
  expect(
    findAutoRecoveryBlocker(
      { kind: "start", finding: seen.findings[0]! },
      { assessment: seen, fleet: [], runs: [], ready: null, nowMs: 0 },
    )?.code,
  ).toBe("recovery/held.maintenance");
});

it("ends maintenance when it expires, and does not affect clusters without servers on that host", () => {
  expect(codes(assessed("zookeeper", "leader-killed", [on("z3", 2_000)], 2_000).findings)).toContain(
    "zookeeper/ServerStopped",
  );
  expect(codes(assessed("zookeeper", "healthy", [on("z9", 2_000)]).findings)).toEqual([]);
});

it("never hides a full or partial outage during maintenance", () => {
  for (const [engine, name, node] of [
    ["zookeeper", "quorum-lost", "z1"],
    ["etcd", "quorum-lost", "e1"],
    ["postgresql", "primary-killed", "pg-1"],
    ["hdfs", "quorum-lost", "h2"],
    ["redis-cluster", "shard-gone", "r1"],
  ] as const)
    expect([engine, assessed(engine, name, [on(node, 2_000)]).level]).toEqual([engine, "critical"]);
});

it("lists what changed during maintenance and the action that restores it", () => {
  expect(listMemberRoleChanges(on("z3", 0), [assessed("zookeeper", "leader-killed", [])])).toMatchObject([
    {
      member: "z3",
      before: "zookeeper/role.leader",
      now: "zookeeper/role.stopped",
      act: { action: "zookeeper/restart-server", target: "z3" },
    },
  ]);
  const [leader] = assessed("zookeeper", "healthy", []).members.filter(
    ({ role }) => role.state === "known" && role.value === "zookeeper/role.leader",
  );
  expect(listMemberRoleChanges(on(leader?.member ?? "", 0), [assessed("zookeeper", "healthy", [])])).toEqual([]);
});

it("keeps the cause of a finding that is set aside", () => {
  const windows = openWindows(["pg-2"], 0);
  const { setAside } = buildProblemsAlone(readState("postgresql/one-node-unreachable"), { windows });
  expect(setAside.flatMap(({ explainedBy }) => explainedBy ?? [])).toEqual(["linux/NodeUnreachable"]);
});
