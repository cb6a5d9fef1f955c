import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { summarizeRun, type LabConsole } from "../../../../tools/lab/console";
import { checkHostSystem } from "../../../../tools/lab/hosts/host-system";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { runCli } from "../../backup-console";
import { summarizePlan } from "../../outage/site";
import { startDedicatedCluster } from "../../own-cluster";

/** Returns the members that have a log line from the last ten minutes. A misread time zone is hours off. */
async function listRecentlyLogging(console: LabConsole): Promise<readonly string[]> {
  const { clusterId } = await console.read();
  const { lines } = await console.ask("logs:read", { clusterId, mostLines: 300 });
  const recent = lines.filter(({ at }) => at !== null && Math.abs(Date.now() - at) < 600_000);
  return [...new Set(recent.map(({ member }) => member))].sort();
}

for (const system of ["rhel7", "busybox"] as const) {
  const why = checkLabRequirements() ?? checkHostSystem(system);

  describe.skipIf(why !== null)(`hosts that imitate ${system} ${why ?? ""}`, { timeout: 400_000 }, () => {
    it(`live: postgresql / failover: replaces and rebuilds a killed primary on ${system}`, async () => {
      const { lab, console, untilOffered } = await startDedicatedCluster("postgresql", { system });
      const query = (host: string, sql: string) => lab.run(host, `runuser -u postgres -- psql -Atc '${sql}'`);
      await console.until(({ level }) => level === "ok");
      await query("p1", "create table kept as select 7");
      await lab.faults.kill("p1", "postgresql@15-main");
      await untilOffered("failover");
      expect(summarizeRun(await console.recover("postgresql/failover", "p2"))).toBe("done");

      // The lab has no SELinux, so these stand-ins only record what a new data directory would be labelled like.
      await lab.run(
        "p1",
        `cd /usr/sbin; echo '#!/bin/sh' >selinuxenabled
printf '#!/bin/sh\\necho "$@" >/tmp/labelled\\n' >chcon; chmod 755 selinuxenabled chcon`,
      );
      expect(summarizeRun(await console.recover("postgresql/rebuild-from-primary", "p1"))).toBe("done");
      await console.until(({ level }) => level === "ok");
      expect(await query("p1", "table kept")).toBe("7\n");
      expect.soft(await lab.run("p1", "cat /tmp/labelled")).toMatch(/^--reference=(\S+)\.\S+ \1\n$/);
      expect.soft(await listRecentlyLogging(console)).toEqual(["p1", "p2", "p3"]);
      for (const { name } of lab.hosts) expect.soft(await lab.run(name, "journalctl -q -t sync")).toBe("");

      const report = join(console.directory, "report.html");
      await runCli(lab, console, "report", "postgresql", "--out", report);
      expect(readFileSync(report, "utf8")).toMatch(/Fail over/i);
    });

    it(`live: zookeeper / leader-hung: checks the unit and restarts a frozen server on ${system}`, async () => {
      const { lab, console } = await startDedicatedCluster("zookeeper", { system });
      const judge = async () => summarizePlan(await console.plan("zookeeper/restart-server", "z1"));
      await console.until(({ level }) => level === "ok");
      expect.soft(await listRecentlyLogging(console)).toEqual(["z1", "z2", "z3"]);

      await lab.run(
        "z1",
        `cd /etc/systemd/system; printf '[Service]\\nEnvironmentFile=/etc/zookeeper.env\\n' >>zookeeper.service
printf '[Unit]\\nPartOf=apps.target\\n[Service]\\nExecStart=/usr/bin/sleep infinity\\n' >app.service
printf '[Unit]\\nPartOf=zookeeper.service\\n' >apps.target; systemctl daemon-reload`,
      );
      expect.soft(await judge()).toMatch(/^refused control.start-needs.file/);
      await lab.run("z1", "touch /etc/zookeeper.env; systemctl start apps.target app");
      expect.soft(await judge(), "a service that depends on it through a target").toMatch(/^refused control.unit-req/);
      await lab.run("z1", "systemctl stop apps.target");

      await lab.faults.hang("z1", "zookeeper");
      await console.until(({ findings }) => findings.some(({ code }) => code === "zookeeper/ServerHung"));
      expect(summarizeRun(await console.recover("zookeeper/restart-server", "z1"))).toBe("done");
    });
  });
}
