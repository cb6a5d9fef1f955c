// Changes of a server's start and of its SSH access. The folder `year` has the others.
import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createInstallation } from "../../tools/lab/installation";
import { checkLabRequirements, startLab } from "../../tools/lab/start-lab";
import { readRecord } from "../../tools/lab/saved-state";

const patient = { timeout: 150_000, interval: 3_000 };
const whyNot = checkLabRequirements("redis-replication");

describe.skipIf(whyNot !== null)(`servers that change ${whyNot ?? ""}`, { timeout: 400_000 }, () => {
  let lab;
  let evenkeel;
  const ask = async (...words) => JSON.parse(await evenkeel.run(...words, "--json"));
  const watch = () => evenkeel.isWatching() || evenkeel.startWatch();
  const readSetting = async (cluster, member, name) =>
    (await ask("settings", cluster, member)).settings.find((one) => one.name === name).value;

  beforeAll(async () => {
    lab = await startLab("redis-replication");
    evenkeel = createInstallation(lab.sshConfigPath);
    await evenkeel.run("add", "g1", "--name", "cache");
  }, 400_000);

  afterAll(async () => {
    await evenkeel?.close();
    await lab?.stop();
  });

  it("follows a restarted server from check alone, and compares it only once", async () => {
    await lab.run(
      "g2",
      "sleep 2; install -d -o redis /var/lib/redis/moved; echo 'dir /var/lib/redis/moved' >>/etc/redis/redis.conf; systemctl restart redis-server; sleep 3",
    );
    await evenkeel.run("check", "cache");
    expect(await readSetting("cache", "g2", "dataDirectory")).toBe("/var/lib/redis/moved");
    const readTimes = () =>
      JSON.stringify(
        readRecord(evenkeel.directory, "followed", readRecord(evenkeel.directory, "inventory")[0].clusterId),
      );
    const before = readTimes();
    await evenkeel.run("check", "cache");
    expect(readTimes()).toBe(before);
  });

  it("takes up a changed SSH configuration", async () => {
    await watch();
    await lab.run("g2", "sed -i '1i DenyUsers root' /etc/ssh/sshd_config; pkill sshd; systemctl restart ssh");
    await expect.poll(() => evenkeel.readOutput(), patient).toMatch(/g2 is unreachable/);
    const printedLength = evenkeel.readOutput().length;
    writeFileSync(lab.sshConfigPath, `Host g2\n  User admin\n${readFileSync(lab.sshConfigPath, "utf8")}`);
    await expect.poll(() => evenkeel.readOutput().slice(printedLength), patient).toMatch(/no problems found/);
  });

  it("replaces the key of a rebuilt host, but only by one that it presents", async () => {
    const key = "/etc/ssh/ssh_host_ed25519_key";
    await lab.run("g3", `rm ${key}*; ssh-keygen -q -t ed25519 -N "" -f ${key}; systemctl restart ssh`);
    const [fingerprint] = /SHA256:\S+/.exec(await lab.run("g3", `ssh-keygen -lf ${key}.pub`));
    const replace = (one) => evenkeel.run("host-key", "g3", "--replace-with", one, "--reason", "rebuilt");
    expect(await replace("SHA256:another")).toContain("Nothing was changed");
    expect(await replace(fingerprint)).toContain(`Known: ${fingerprint}`);
    expect(await evenkeel.run("status", "cache", "--fresh")).toMatch(/g3 +g3 +replica/);
  });
});
