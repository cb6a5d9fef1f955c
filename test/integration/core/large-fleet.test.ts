import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type * as Pace from "../../../main/monitor/poll/poll-scheduler";
import { startEmbeddedCluster, type EmbeddedCluster } from "../../../tools/lab/embedded/embedded-cluster";
import { openTestCore, type TestCore } from "./open-core";

// Simulates thousands of other hosts, which delay the polling of a healthy cluster.
vi.mock("../../../main/monitor/poll/poll-scheduler", async (real) => ({
  ...(await real<typeof Pace>()),
  computePollIntervalsMs: () => ({ urgent: 1_000, normal: 3_600_000 }),
}));

let lab: EmbeddedCluster;
let core: TestCore;

beforeEach(async () => {
  lab = await startEmbeddedCluster();
  core = openTestCore(lab.sshConfigPath, { watch: true });
});
afterEach(async () => {
  await core.close();
  await lab.stop();
});

it("detects a dead primary on a running host long before its cluster's next scheduled poll", async () => {
  const { clusterId } = await core.add(lab.nodes[0].name, "postgresql", "one of many");
  // Reads the fleet summary, because opening a cluster would make it poll sooner.
  const row = async () => (await core.ask("fleet:read", undefined))[0];
  const readNow = () => core.ask("cluster:refresh", { clusterId }).then(row);
  await expect.poll(async () => (await readNow())?.tolerates, { timeout: 60_000 }).toBe(2);
  await lab.killPrimary();
  await expect.poll(async () => (await row())?.level, { timeout: 90_000 }).toBe("critical");
});
