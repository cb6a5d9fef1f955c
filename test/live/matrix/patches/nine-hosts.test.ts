import { expect, it } from "vitest";
import { refereeTargets } from "../../../../tools/drill/referee/targets";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { expectRefereeToAgree, openNight, sharedHosts, sharedTargets } from "../../patch/night";

const recipes = ["postgresql-sentinel", "mariadb", "kafka-combined"];
const readBootId = "cat /proc/sys/kernel/random/boot_id";
/** Without policy-rc.d, the package starts its own service. */
const install = (age) => `rm -f /usr/sbin/policy-rc.d; dpkg -i /opt/packages/${age}/*.deb`;

it.skipIf(checkLabRequirements(...recipes) !== null)(
  "one approval upgrades and reboots nine hosts of four clusters under writing clients",
  { timeout: 1_800_000 },
  async () => {
    const targets = [...sharedTargets, refereeTargets.mariadb, refereeTargets["kafka-combined"]];
    const night = await openNight(recipes, targets, (lab) =>
      Promise.all(sharedHosts.map((host) => lab.run(host, `${install("old")} && systemctl start postgresql@15-main`))),
    );
    const { lab, clients, run, ask, onAll } = night;
    const findLeaders = () => Promise.all(clients.slice(0, 3).map((one) => one.findLeader()));
    const [boots, leaders] = [await onAll(readBootId), await findLeaders()];

    const command = `echo once >>/root/patched; case $(hostname) in p?) ${install("new")};; esac`;
    const { code } = await run(
      "patch",
      ...lab.hosts.map(({ name }) => name),
      "--command",
      command,
      "--reboot",
      "--yes",
    );
    expect.soft(code).toBe(0);

    const report = (await ask("patch", "show")).run;
    expect(await onAll("cat /root/patched")).toEqual(boots.map(() => "once"));
    expect((await onAll(readBootId)).filter((id) => boots.includes(id))).toEqual([]);
    expect.soft(report.waves.map(({ hosts }) => hosts.length)).toEqual([1, 3, 3, 2]);
    expect.soft(await findLeaders()).toEqual(leaders);
    const readVersion = async (age) =>
      (await lab.run("p1", `dpkg-deb -f /opt/packages/${age}/postgresql-15_* Version`)).split("-")[0];
    for (const { before, after } of report.hosts.filter(({ node }) => sharedHosts.includes(node))) {
      expect.soft(before.servers.join()).toContain(await readVersion("old"));
      expect.soft(after.servers.join()).toContain(await readVersion("new"));
    }
    await night.waitUntilHealthy();
    await night.expectNoWriteLost();
    expectRefereeToAgree(night, report);
    expect.soft((await ask("incidents")).incidents).toEqual([]);
    expect(night.listEvents("firing")).toEqual([]);
  },
);
