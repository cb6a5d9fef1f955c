import { expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openNight } from "./night";

const signal = "/var/lib/postgresql/15/main/standby.signal";
const readBootId = "cat /proc/sys/kernel/random/boot_id";

it.skipIf(checkLabRequirements("postgresql-sentinel") !== null)(
  "a command that changes a replica's saved role leaves no second leader",
  { timeout: 900_000 },
  async () => {
    const { lab, run, evenkeel } = await openNight(["postgresql-sentinel"], []);
    const onHost = async (script) => (await lab.run("p3", script)).trim();
    const readStates = async () =>
      (await onHost("systemctl is-active postgresql@15-main redis-server || :")).split("\n");
    const patch = (command) => run("patch", "p3", "--command", command, "--reboot", "--yes");
    const boot = await onHost(readBootId);

    const { code, text } = await patch(`mv ${signal} /root; sed -i 's/^replicaof/#&/' /etc/redis/redis.conf`);
    expect([code, await onHost(readBootId), await readStates()]).toEqual([2, boot, ["inactive", "inactive"]]);
    expect.soft(await onHost("systemctl is-active redis-sentinel || :")).toBe("active");
    expect.soft(text.match(/^ .* would start as a second leader/gm)).toHaveLength(2);
    expect.soft(evenkeel.readOutput()).not.toContain("Split brain");

    await onHost(`mv /root/standby.signal ${signal}; sed -i 's/^#replicaof/replicaof/' /etc/redis/redis.conf`);
    expect([(await run("patch", "continue")).code, await readStates()]).toEqual([0, ["active", "active"]]);

    // A server that the command itself starts as a primary can only be stopped again.
    expect((await patch(`rm ${signal}; systemctl start postgresql@15-main`)).code).toBe(2);
    expect(await readStates()).toEqual(["inactive", "active"]);
  },
);

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "a replica that boots as a primary because its disk is missing is stopped, and the patch names the mount",
  { timeout: 600_000 },
  async () => {
    const { lab, run } = await openNight(["postgresql"], []);
    const unit = `[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
ExecStart=/bin/umount -l /var/lib/postgresql
[Install]
WantedBy=sysinit.target`;
    await lab.run("p2", `echo '${unit}' >/etc/systemd/system/lose.service; systemctl -q enable lose`);

    const { code, text } = await run("patch", "p2", "--reboot", "--yes");
    expect([code, await lab.run("p2", "systemctl is-active postgresql@15-main || :")]).toEqual([2, "inactive\n"]);
    expect(text).toMatch(/hosts? done\.\n.* \/var\/lib\/postgresql, which holds the data of p2, is no longer mounted/);
    expect(text).not.toContain("Correct the configuration");
  },
);

it.skipIf(checkLabRequirements("mariadb") !== null)(
  "a MariaDB replica stays stopped if the command has removed its read_only, but not if it never had one",
  { timeout: 900_000 },
  async () => {
    const { lab, run } = await openNight(["mariadb"], []);
    const edit = (script) => `sed -i '${script}' $(grep -rl 'read_only = ON' /etc/mysql)`;
    const readState = (host) => lab.run(host, "mariadb -Ne 'SELECT @@read_only' 2>/dev/null || echo stopped");
    const boot = await lab.run("ma3", readBootId);

    const stopped = await run("patch", "ma3", "--command", edit("s/^read_only/#&/"), "--reboot", "--yes");
    expect(stopped).toEqual({ code: 2, text: expect.stringContaining("would start as a second leader") });
    expect([await lab.run("ma3", readBootId), await readState("ma3")]).toEqual([boot, "stopped\n"]);
    await lab.run("ma3", edit("s/^#read_only/read_only/"));
    expect([(await run("patch", "continue")).code, await readState("ma3")]).toEqual([0, "1\n"]);

    await lab.run("ma2", edit("s/^read_only/#&/"));
    expect([(await run("patch", "ma2", "--reboot", "--yes")).code, await readState("ma2")]).toEqual([0, "1\n"]);
  },
);
