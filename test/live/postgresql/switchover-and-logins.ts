import { expect, it } from "vitest";
import { openLabConsole, summarizeRun } from "../../../tools/lab/console";
import {
  all,
  unit,
  password,
  data,
  lab,
  console,
  cleanUps,
  isHealthy,
  inRole,
  primary,
  others,
  waitForHealthyPrimary,
  sql,
  offered,
} from "./cluster";

export function defineSwitchoverAndLoginsScenarios(): void {
  it("live: postgresql / switchover: promotes the chosen standby, all servers follow it, and no data is lost", async () => {
    const old = await waitForHealthyPrimary();
    const [next = ""] = others(old);
    await sql(old, "create table kept as select generate_series(1, 1000) as n");
    expect(summarizeRun(await console.recover("postgresql/switchover", next))).toBe("done");
    const seen = await console.until(isHealthy);
    expect([primary(seen), [...inRole(seen, "standby")].sort()]).toEqual([next, others(next)]);
    for (const one of all) expect(await sql(one, "select count(*) from kept")).toBe("1000\n");
  });

  it("live: postgresql / sudo: an account without privileges is shown sudoers lines, which are enough to restart a standby", async () => {
    const [standby = ""] = others(await waitForHealthyPrimary());
    const allowed = "/etc/sudoers.d/admin-of-the-test";
    await lab.run(standby, "mkdir /etc/sudoers.aside && mv /etc/sudoers.d/* /etc/sudoers.aside/");
    const asAdmin = openLabConsole(lab.adminSshConfigPath, password);
    try {
      await asAdmin.keep(console.cluster(), "postgresql");
      await asAdmin.until(isHealthy);
      const refused = await asAdmin.plan("postgresql/restart-server", standby);
      const objections = refused.state === "refused" ? refused.objections : [];
      expect(objections.map(({ code }) => code)).toEqual(["control/sudo-missing"]);
      const lines = String(objections[0]?.facts.sudoers).split("\n");
      await lab.run(standby, `cat >${allowed} <<'END'\n${lines.join("\n")}\nEND`);
      expect(summarizeRun(await asAdmin.recover("postgresql/restart-server", standby))).toBe("done");
      expect(lines).toEqual([
        expect.stringMatching(/^admin ALL=\(root\) NOPASSWD: \S*systemctl stop postgresql@15-main.service$/),
        expect.stringMatching(/^admin ALL=\(root\) NOPASSWD: \S*systemctl start postgresql@15-main.service$/),
      ]);
    } finally {
      await asAdmin.close();
      await lab.run(standby, `rm -f ${allowed}; mv /etc/sudoers.aside/* /etc/sudoers.d/; rmdir /etc/sudoers.aside`);
    }
  });

  it("live: postgresql / closed-directory: with an unreadable data directory, ignores another cluster's hung server, and offers nothing if Patroni is running", async () => {
    const first = await waitForHealthyPrimary();
    const [standby = ""] = others(first);
    const asAdmin = openLabConsole(lab.adminSshConfigPath, password);
    cleanUps.push(() => asAdmin.close());
    await asAdmin.keep(console.cluster(), "as admin");
    expect(offered(await asAdmin.until(isHealthy), "restart-server")).toContain(standby);
    await lab.run(
      first,
      `printf 'scope: other\nname: a\nrestapi: {listen: 127.0.0.1:8008, connect_address: 127.0.0.1:8008}\netcd3: {host: 127.0.0.1:1}\npostgresql: {listen: 127.0.0.1:5498, connect_address: 127.0.0.1:5498, data_dir: /tmp/none, authentication: {}}\n' >/tmp/patroni.yml
systemd-run -q --unit=patroni-that-waits --uid=postgres patroni /tmp/patroni.yml`,
    );
    cleanUps.push(() => lab.run(first, "systemctl stop patroni-that-waits"));
    const concurrent = await asAdmin.until(({ recoveries }) =>
      recoveries.every(({ objections }) => objections.some(({ code }) => code === "postgresql/may-be-kept-by-patroni")),
    );
    expect(concurrent.recoveries[0]?.objections[0]?.facts).toEqual({ members: first });
    expect(offered(await console.read(), "restart-server")).toContain(standby);
    const old = `${data}-old`;
    await lab.run(
      standby,
      `cd / && runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb -D ${old} >/dev/null
runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl -D ${old} -o '-c port=5499' -l /dev/null -w start >/dev/null
kill -STOP $(head -1 ${old}/postmaster.pid)`,
    );
    cleanUps.push(() => lab.run(standby, `kill -KILL $(head -1 ${old}/postmaster.pid); rm -r ${old}`));
    await lab.faults.kill(standby, unit);
    cleanUps.push(() => lab.faults.revive(standby, unit));
    const seen = await asAdmin.until((now) => !inRole(now, "standby").includes(standby));
    expect(inRole(seen, "hung")).toEqual([]);
  });
}
