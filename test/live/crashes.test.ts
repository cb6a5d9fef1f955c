// Debian's Redis with its default snapshots, which systemd starts again within a moment of a crash.
import { writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { createInstallation } from "../../tools/lab/installation";
import { checkLabRequirements, startLab } from "../../tools/lab/start-lab";
import { startReceiver } from "../unit/reporting/alerts/receiver";

const patient = { timeout: 90_000, interval: 1_000 };
/** Long enough for two polls. */
const pollsMs = 12_000;

it.skipIf(checkLabRequirements("redis-replication") !== null)(
  "a crash and lost writes between two polls are sent once, and an orderly restart is not",
  async () => {
    const lab = await startLab("redis-replication");
    const evenkeel = createInstallation(lab.sshConfigPath);
    const receiver = await startReceiver();
    onTestFinished(async () => {
      await evenkeel.close();
      await lab.stop();
    });
    writeFileSync(`${evenkeel.directory}/url`, receiver.url);
    await evenkeel.run("alerts", "add", "ops", "webhook", "--url", `file:${evenkeel.directory}/url`);
    await evenkeel.run("add", "g1", "--name", "cache");
    await evenkeel.startWatch();
    const listFired = () =>
      receiver.requests.flatMap(({ json }) => json.events).filter(({ type }) => type === "firing");
    const readHealth = async () => JSON.parse(await evenkeel.run("status", "cache", "--json")).clusters[0].health;

    await pause(pollsMs);
    await lab.run("g1", "systemctl restart redis-server");
    await pause(pollsMs);
    await lab.faults.crash("g3", "redis-server");
    await expect.poll(listFired, patient).toMatchObject([{ code: "problem/Crashed", subject: "g3" }]);

    await lab.run("g1", "seq 500 | sed 's/.*/set order:& 1/' | redis-cli --pipe");
    await pause(pollsMs);
    await lab.faults.crash("g1", "redis-server");
    await expect.poll(listFired, patient).toHaveLength(2);
    const { code, level, title, remedy } = listFired()[1];
    expect(await lab.run("g1", "redis-cli exists order:1")).toContain("0");
    expect([code, level, await readHealth()]).toEqual(["problem/DataLost", "critical", "critical"]);
    expect(title).toMatch(/g1 was killed with SIGKILL, and came back without at least 500 /);

    await evenkeel.run("accept", "cache", /\w+(?= --reason)/.exec(remedy)[0], "--reason", "repeated");
    await expect.poll(readHealth, patient).toMatch(/^(ok|watch)$/);
    expect(listFired()).toHaveLength(2);
  },
);
