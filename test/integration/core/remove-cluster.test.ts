import { expect, it, onTestFinished } from "vitest";
import { startEmbeddedCluster } from "../../../tools/lab/embedded/embedded-cluster";
import { openTestCore } from "./open-core";

it("records the end of a run on the hosts, even if the cluster is removed at once", async () => {
  const lab = await startEmbeddedCluster();
  const core = openTestCore(lab.sshConfigPath, { watch: true });
  onTestFinished(async () => {
    await core.close();
    await lab.stop();
  });
  const { clusterId } = await core.add("keel-1", "postgresql", "orders");
  await core.read(clusterId);
  lab.kill("keel-3");
  await expect.poll(async () => (await core.read(clusterId)).level, { timeout: 60_000 }).toBe("degraded");
  expect(await core.recover(clusterId, "postgresql/rejoin-as-standby", "keel-3")).toMatchObject({ state: "done" });
  await core.ask("cluster:forget", { clusterId });

  const added = await core.add("keel-1", "postgresql", "orders");
  const { findings } = await core.read(added.clusterId);
  expect(findings.map(({ code }) => code)).not.toContain("team/RecoveryElsewhere");
});
