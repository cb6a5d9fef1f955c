import { expect, it } from "vitest";
import { createFleetManager } from "../../../../main/app/core/fleet";
import { buildCaseCluster } from "../../../../tools/gallery/recorded-fleet";
import { readState } from "../../../support/fake-watch";

const caseId = "etcd/healthy";

function startFleet() {
  const cluster = buildCaseCluster(caseId);
  const state = { clusters: [cluster], assessment: null };
  const levels = [];
  const none = [];
  const fleet = createFleetManager({
    inventory: { read: () => state.clusters },
    hosts: { read: () => none },
    mutes: { read: () => none },
    clock: { nowMs: () => 0 },
    access: { know: () => undefined },
    monitor: { add: () => (state.assessment = null), latest: () => state.assessment },
    runner: { isRecoveryActive: () => false, openRun: () => null },
    announce: (name, row) => name === "cluster:changed" && levels.push(row.level),
    onPublished: () => undefined,
  });
  fleet.startPolling(cluster);
  const poll = () => {
    state.assessment = readState(caseId).assessment;
    fleet.publishCluster(cluster.clusterId);
  };
  return { cluster, state, levels, poll };
}

it("announces the result of the first poll, and of the first after the saved clusters have changed", () => {
  const { cluster, state, levels, poll } = startFleet();
  poll();
  state.clusters = [{ ...cluster, environment: "production" }];
  poll();
  expect(levels).toEqual(["ok", "ok"]);
});

it("announces no result for a cluster whose settings have just changed", () => {
  const { cluster, state, levels, poll } = startFleet();
  state.clusters = [{ ...cluster, members: cluster.members.slice(1) }];
  poll();
  expect(levels).toEqual([]);
});
