import { expect, it, onTestFinished } from "vitest";
import { startEmbeddedCluster } from "../../../tools/lab/embedded/embedded-cluster";
import { openTestCore } from "./open-core";

it("polls again and plans, if Evenkeel was held up before the request", async () => {
  const lab = await startEmbeddedCluster();
  const core = openTestCore(lab.sshConfigPath);
  onTestFinished(async () => {
    await core.close();
    await lab.stop();
  });
  const { clusterId } = await core.add("keel-1", "postgresql", "orders");
  await core.read(clusterId);

  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3_000);
  const answer = await core.ask("recovery:plan", { clusterId, action: "postgresql/switchover", target: "keel-2" });

  expect(answer).toMatchObject({ state: "planned" });
}, 120_000);
