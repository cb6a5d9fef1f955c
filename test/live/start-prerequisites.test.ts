import { describe, expect, it } from "vitest";
import { listAvailableTargets, summarizeRun } from "../../tools/lab/console";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startDedicatedCluster } from "./own-cluster";

const why = checkLabRequirements("postgresql");
const unit = "postgresql@15-main";
const buildSql = (statement: string) => `cd / && runuser -u postgres -- psql -qAtXc "${statement}"`;
const refusedWith = (code: string) => ({ state: "refused", objections: [{ code }] });

describe.skipIf(why !== null)(`recoveries that could not work ${why ?? ""}`, () => {
  it("live: postgresql / rejoin-as-standby: is refused for WAL beyond the fork after the last checkpoint, and without a route to the primary", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("postgresql", {
      password: "postgres",
      prepare: (made) => made.run("p1", buildSql("alter role postgres password 'postgres'")),
    });
    await untilOffered("switchover");
    await lab.run("p3", `systemctl stop ${unit}`);
    await lab.faults.partition(["p1"], ["p2"]);
    await lab.run("p1", buildSql("select pg_terminate_backend(pid) from pg_stat_replication"));
    await lab.run("p1", buildSql("create table only_on_p1 as select 1 as one"));
    await lab.faults.kill("p1", unit);
    await lab.run("p2", buildSql("select pg_promote()"));
    await untilOffered("rebuild-from-primary");
    expect(await console.plan("postgresql/rebuild-from-primary", "p1")).toMatchObject(
      refusedWith("connections/fails.join"),
    );
    await lab.faults.healPartitions();
    expect(await console.plan("postgresql/rejoin-as-standby", "p1")).toMatchObject(
      refusedWith("postgresql/has-diverged"),
    );

    // This standby is on the old timeline too, but its WAL ends before the fork.
    expect(summarizeRun(await console.recover("postgresql/rejoin-as-standby", "p3"))).toBe("done");
    await lab.run(
      "p1",
      `runuser -u postgres -- sh -c 'umask 077; echo "*:*:*:postgres:postgres" >>/var/lib/postgresql/.pgpass'`,
    );
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", "p1"))).toBe("done");
  });

  it("live: postgresql / starting-unit: a server whose unit is still starting is recorded with that unit", async () => {
    const { console } = await startDedicatedCluster("postgresql", {
      password: "postgres",
      prepare: async (lab) => {
        await lab.run("p1", buildSql("alter role postgres password 'postgres'"));
        await lab.run(
          "p1",
          `mkdir -p /run/systemd/system/${unit}.service.d && cd /run/systemd/system/${unit}.service.d
printf '[Service]\\nExecStartPost=/bin/sleep 600\\nTimeoutStartSec=infinity\\n' >slow.conf
systemctl daemon-reload && systemctl restart --no-block ${unit}
until [ "$(systemctl show -P SubState ${unit})" = start-post ]; do sleep 0.2; done`,
        );
      },
    });
    const { settings } = console.cluster().members.find(({ node }) => node === "p1");
    expect(settings.control).toBe(`systemd:${unit}.service`);
  });

  it("live: redis-cluster / start-node: waits for a short start limit, and is refused for a long one", async () => {
    const { lab, console } = await startDedicatedCluster("redis-cluster");
    const { members } = await console.until((now) => now.level !== "unknown" && now.ifGone.length > 0);
    const { member, node } = members.find(({ role }) => String(role.value).includes("replica"));
    const start = "redis-cluster/start-node";
    async function crashUntilLimit(interval: string) {
      await lab.run(node, "systemctl stop redis-server");
      await console.until((now) => listAvailableTargets(now, start).includes(member));
      await lab.run(
        node,
        `mkdir -p /run/systemd/system/redis-server.service.d && cd /run/systemd/system/redis-server.service.d
printf '[Unit]\\nStartLimitIntervalSec=${interval}\\nStartLimitBurst=3\\n[Service]\\nRestart=always\\n' >zz-limit.conf
echo no-such-setting >>/etc/redis/redis.conf
systemctl daemon-reload && systemctl start --no-block redis-server
until systemctl is-failed redis-server; do sleep 0.2; done
sed -i /no-such-setting/d /etc/redis/redis.conf
! systemctl start redis-server`,
      );
    }

    await crashUntilLimit("10s");
    expect(summarizeRun(await console.recover(start, member))).toBe("done");

    await crashUntilLimit("10min");
    const refused = await console.plan(start, member);
    expect(refused).toMatchObject(refusedWith("control/start-limit"));
    const { command, waitMs } = refused.objections[0].facts;
    expect(waitMs / 60_000).toBeCloseTo(10, 0);
    await lab.run(node, command);
    expect(summarizeRun(await console.recover(start, member))).toBe("done");
  });
});
