// One patch meets every kind of failure in turn, and is continued after each.
import { expect, it, vi } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openNight, patient, sharedHosts, sharedTargets } from "./night";

const command = `test ! -e /root/ask || { echo "Keep the local version?"; read -r answer </dev/tty; }
echo once >>/root/patched
while test -e /root/hold; do sleep 1; done`;
const units = "systemctl is-active postgresql@15-main redis-server redis-sentinel | xargs";

it.skipIf(checkLabRequirements("postgresql-sentinel") !== null)(
  "a patch stops safely and continues after a question, a lost host, a dead neighbour and its own crash",
  { timeout: 1_800_000 },
  async () => {
    const night = await openNight(["postgresql-sentinel"], sharedTargets);
    const { lab, evenkeel, run, ask, onAll, keptOff } = night;
    const waitForCommand = (host) => vi.waitFor(() => lab.run(host, "test -e /root/patched"), patient);
    const expectStop = async (running, cause) =>
      expect(await running).toEqual({ code: 2, text: expect.stringMatching(cause) });

    // The command fails, because nobody answers its question.
    await lab.run("p3", "touch /root/ask");
    const patch = ["patch", ...sharedHosts, "--command", command, "--reboot", "--reboot-timeout", "1m", "--yes"];
    await expectStop(run(...patch), /Run your command on p3: failed[^]*\/dev\/tty/);
    expect(await onAll(units)).toEqual(sharedHosts.map(() => "active active active"));
    expect.soft(night.listEvents("firing")).toEqual([]);

    // Evenkeel is killed during the command, with a pause requested. It finds the result, and starts the servers.
    await lab.run("p3", "rm /root/ask; touch /root/hold");
    const orphan = run("patch", "continue");
    await waitForCommand("p3");
    await run("patch", "pause");
    await evenkeel.kill();
    expect((await orphan).code).toBe(3);
    expect((await ask("patch", "show")).run.state).toBe("interrupted");
    await evenkeel.startWatch();
    await lab.run("p3", "rm /root/hold");
    await vi.waitFor(async () => expect((await ask("patch", "show")).run.state).toBe("paused"), {
      ...patient,
      interval: 8_000,
    });
    expect(await lab.run("p3", units)).toBe("active active active\n");
    expect.soft(night.listEvents("firing")).toEqual([]);

    // The host does not return from its reboot, which needs a person.
    keptOff.add("p3");
    await expectStop(run("patch", "continue"), /Reboot p3: failed/);
    await vi.waitFor(() => expect(night.listEvents("firing").join()).toContain("p3"), patient);
    keptOff.delete("p3");
    await night.waitUntilHealthy();

    // Another host dies during the next command. The servers start again at once, without the reboot.
    await night.expectNoWriteLost();
    await lab.run("p1", "touch /root/hold");
    const boot = await lab.run("p1", "cat /proc/sys/kernel/random/boot_id");
    const continued = run("patch", "continue");
    await Promise.race([waitForCommand("p1"), continued]);
    keptOff.add("p2");
    await lab.faults.switchOff("p2");
    await lab.run("p1", "rm /root/hold");
    await expectStop(continued, /p2 does not answer/);
    expect(await lab.run("p1", `cat /proc/sys/kernel/random/boot_id; ${units}`)).toBe(`${boot}active active active\n`);
    // The sentinels replace their master. Its last writes may be lost with it, which no patch can prevent.
    const redis = night.clients.pop();
    expect(await redis.waitForWrite(120_000)).not.toBeNull();
    await redis.stop();
    keptOff.delete("p2");
    await night.waitUntilHealthy();

    // Evenkeel is killed in the last wave, and finishes without an operator.
    await lab.run("p2", "touch /root/hold");
    const last = run("patch", "continue");
    await Promise.race([waitForCommand("p2"), last]);
    await evenkeel.kill();
    await lab.run("p2", "rm /root/hold");
    await evenkeel.startWatch();
    await vi.waitFor(async () => expect((await ask("patch", "show")).run.state).toMatch(/done|stopped/), {
      timeout: 600_000,
      interval: 15_000,
    });
    expect((await run("patch", "show")).text).toContain("Patching has ended: 3 of 3");
    expect(await onAll("cat /root/patched")).toEqual(["once", "once", "once"]);
    expect(await Promise.all(night.clients.map((one) => one.findLeader()))).toEqual(["p1"]);
    await night.expectNoWriteLost();
  },
);
