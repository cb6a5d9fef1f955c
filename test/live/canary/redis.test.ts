import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openCanaryLab, patient } from "./support";

const listLosses = ({ listFired }) => listFired().filter(({ code }) => code === "problem/DataLost");
const expectNoLag = ({ readCanary }, count) =>
  expect.poll(async () => (await readCanary()).lags.map(({ lagMs }) => lagMs), patient).toEqual(Array(count).fill(0));

describe.skipIf(checkLabRequirements("redis-replication") !== null)("live: redis-replication / client check", () => {
  it("canary: reports its lost writes, which are no stranded keys", async () => {
    const canary = await openCanaryLab("redis-replication", "g1");
    const { lab, evenkeel, approve, readJson } = canary;
    await lab.run("g1", "redis-cli set cart 1");
    await canary.installAndWatch();
    await expectNoLag(canary, 2);

    // The replicas are frozen and disconnected, so that only the master has the canary's next writes.
    const signalReplicas = (signal) =>
      Promise.all(["g2", "g3"].map((host) => lab.run(host, `systemctl kill -s ${signal} redis-server`)));
    await signalReplicas("STOP");
    await lab.run("g1", "redis-cli client kill type replica; sleep 3; redis-cli save");
    await lab.faults.switchOff("g1");
    await signalReplicas("CONT");
    const failover = ["failover", "c", "g2"];
    await expect.poll(() => readJson(...failover, "--dry-run"), patient).toMatchObject({ outcome: "planned" });
    expect(await approve(...failover)).toMatchObject({ outcome: "done" });
    await expect.poll(() => listLosses(canary), patient).toMatchObject([{ title: expect.stringContaining("canary") }]);

    await lab.faults.switchOn("g1");
    const findFence = async () => (await readJson("runs")).runs.find(({ action }) => action.endsWith("/fence"));
    await expect.poll(findFence, patient).toMatchObject({ state: "done" });
    await evenkeel.run("runs", "acknowledge", (await findFence()).runId);
    expect(await evenkeel.run("recover", "c", "rejoin", "g1", "--dry-run")).toContain("Nothing was lost");
    await canary.expectRemoval();
    expect(await lab.run("g2", "redis-cli keys '*'")).toBe("cart\n");
  });
});

describe.skipIf(checkLabRequirements("redis-cluster") !== null)("live: redis-cluster / client check", () => {
  it("canary: follows an election, and invents no loss", async () => {
    const canary = await openCanaryLab("redis-cluster", "r1");
    const { lab, evenkeel, readCanary } = canary;
    await canary.installAndWatch();
    await expectNoLag(canary, 3);

    await lab.faults.switchOff("r1");
    await expect.poll(async () => (await readCanary()).pauses.length, patient).toBeGreaterThan(0);
    await canary.expectWriting();
    await lab.faults.switchOn("r1");
    await expectNoLag(canary, 3);
    expect(listLosses(canary)).toEqual([]);
    expect(await evenkeel.run("verify", "c")).toMatch(/ 0 different, 0 still changing/);
    await canary.expectRemoval();
  });
});
