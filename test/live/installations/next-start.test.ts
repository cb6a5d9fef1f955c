import { describe, expect, it, vi } from "vitest";
import { explainExit } from "../../../contract/logic/exit-cause";
import { buildMountCheckScript, parseUnmountedData } from "../../../main/engines/shared/start/next-start/mounts";
import { quoteShellArgs } from "../../../main/remote/ssh/quote";
import { summarizeRun, type LabConsole } from "../../../tools/lab/console";
import { addCluster, expectNoTrace, recover, waitForNoPrimary } from "./postgresql-checks";
import { dockerRun, openSite, siteSkipReason } from "./site";

/** Lists a plan's blockers, marked with `!`, or else its warnings about process control. */
async function check(app: LabConsole, action: string, target: string): Promise<readonly string[]> {
  const answer = await app.plan(action, target);
  if (answer.state === "refused") return answer.objections.map(({ code }) => `!${code}`);
  return answer.plan.warnings.map(({ code }) => code).filter((code) => code.startsWith("control/"));
}

async function readExit(app: LabConsole, member: string) {
  const { clusterId } = await app.read();
  const { lines, sources } = await app.ask("logs:read", { clusterId, member, mostLines: 1_000, withExit: true });
  return explainExit({ lines, exit: sources[0].exit });
}

const entryScript = `#!/bin/sh
if [ ! -s $PGDATA/PG_VERSION ]; then
  if [ $NUMBER = 1 ]; then initdb -N; printf 'host %s all all trust\\n' all replication >>$PGDATA/pg_hba.conf
  else until pg_basebackup -h $SOURCE -U postgres -D $PGDATA -R -N -c fast; do sleep 1; done; fi
fi
. /site/hook.sh
exec "$@"`;

describe.skipIf(siteSkipReason !== null)("what a server does at its next start", { timeout: 240_000 }, () => {
  it("entry scripts that set the role or wipe data block a start, but not a failover", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    await site.startDocker();
    await site.runOnAll(`install -d -o 999 -m 700 /srv/pg; mkdir /srv/site; touch /srv/site/hook.sh
install /dev/stdin /srv/site/docker-entrypoint.sh <<'END'\n${entryScript}\nEND
${dockerRun} --name pg -u 999 -p 5432:5432 -v /opt/builds/postgresql-17:/usr/local:ro -v /srv/site:/site:ro -v /srv/pg:/pg \
  -e PGDATA=/pg -e NUMBER=$N -e SOURCE=$ADDRESS1 -e APP_PASSWORD=hunter2 -e PATH=/usr/local/bin:/site:/usr/bin base \
  docker-entrypoint.sh postgres -h '*' -k /run/postgresql -c fsync=off -c jit=off -c wal_log_hints=on -c wal_keep_size=64MB`);
    const streaming = "select count(*) from pg_stat_replication where application_name = 'walreceiver'";
    await site.waitFor(first, `docker exec pg psql -h /run/postgresql -XAtc "${streaming}"`, "2");
    const app = site.openConsole();
    await addCluster(app, first);
    expect(await check(app, "postgresql/switchover", second.name)).toEqual([]);

    await site.runOnAll("echo '[ $NUMBER != 1 ] || rm -f $PGDATA/standby.signal' >/srv/site/hook.sh");
    expect(await check(app, "postgresql/switchover", second.name)).toEqual(["!control/next-start.leader"]);
    expect(await check(app, "postgresql/restart-server", second.name)).toEqual([]);

    await site.runOnAll("echo 'rm -rf $PGDATA/*' >/srv/site/hook.sh");
    await site.run(first, "docker exec pg psql -h /run/postgresql -U nobody || docker kill pg");
    await waitForNoPrimary(app);
    expect(await readExit(app, first.name)).toMatchObject({ lines: [], kill: { code: "logs/exit.killed" } });
    expect(await check(app, "postgresql/start-primary", first.name)).toEqual(["!control/next-start.wipes"]);
    expect(await check(app, "postgresql/failover", second.name)).toContain("control/next-start.wipes");
    await recover(app, "failover", second);
    await expectNoTrace(site, app, "hunter2");
  });

  it("units: neighbours, commands before the start, exit causes and mounts", { tags: ["core"] }, async () => {
    const site = await openSite();
    const [host] = site.hosts;
    const run = (script: string) => site.run(host, `cd /etc/systemd/system\n${script}`);
    await site.runOnAll(`cd /etc/systemd/system
printf '%s\\n' [Unit] PartOf=all.target [Service] "ExecStart=/usr/bin/etcd --name m$N --data-dir /srv/kv \
--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$ADDRESS:2379 --listen-peer-urls http://$ADDRESS:2380 \
--initial-advertise-peer-urls http://$ADDRESS:2380 --initial-cluster m1=http://$ADDRESS1:2380,m2=http://$ADDRESS2:2380,m3=http://$ADDRESS3:2380" >kv.service
printf '%s\\n' [Unit] PartOf=all.target [Service] 'ExecStart=/bin/sleep infinity' >neighbour.service
printf '%s\\n' [Unit] Requires=kv.service [Service] 'ExecStart=/bin/sleep infinity' >kv-exporter.service
printf '%s\\n' [Unit] 'Requires=kv.service neighbour.service' >all.target
systemctl daemon-reload; systemctl start all.target kv-exporter`);
    await site.waitFor(host, "curl -s localhost:2379/health", "true");
    const app = site.openConsole({ account: "admin" });
    await app.findAndKeep(host.name, "etcd");
    const { member } = app.cluster().members.find(({ node }) => node === host.name)!;
    const checkRestart = () => check(app, "etcd/restart-member", member);
    await app.until((now) => now.level === "ok");
    expect(await checkRestart()).toEqual(["!control/unit-required"]);

    // A target that is not active passes no stop on.
    await run("systemctl stop --job-mode=ignore-dependencies all.target");
    expect(await checkRestart()).toEqual(["control/unit-stops-others"]);
    expect(summarizeRun(await app.recover("etcd/restart-member", member))).toBe("done");
    expect(await run("systemctl is-active neighbour || :")).toMatch(/^active/);

    await run(`echo RESET=yes | install -m 600 /dev/stdin /etc/kv.env
printf '%s\\n' EnvironmentFile=/etc/kv.env 'ExecStartPre=/bin/sh -c "[ $RESET = no ] || rm -rf /srv/kv"' >>kv.service`);
    expect(await checkRestart()).toEqual(["control/next-start.unit-edited"]);
    await run("systemctl daemon-reload");
    expect(await checkRestart()).toEqual(["!control/next-start.wipes"]);
    await run("rm /etc/kv.env");
    expect(await checkRestart()).toContain("!control/start-needs.file");
    await run("echo RESET=no >/etc/kv.env");
    expect(await checkRestart()).toEqual([]);

    await run("systemctl kill -s KILL kv");
    const patience = { timeout: 30_000, interval: 500 };
    await vi.waitFor(async () => expect((await readExit(app, member)).kill?.code).toBe("logs/exit.killed"), patience);
    await run("echo ETCD_LOG_OUTPUTS=stderr >>/etc/kv.env; echo User=nobody >>kv.service; systemctl daemon-reload");
    const denied = { kill: null, lines: [{ text: expect.stringContaining("error listing data dir") }] };
    // journald cannot name the unit of a process that has exited before it looks (systemd issue 2913). That is rare for
    // standard error, but happens on a busy machine, so each attempt starts the server again.
    await vi.waitFor(async () => {
      await run("systemctl reset-failed kv; systemctl start kv; sleep 1");
      expect(await readExit(app, member)).toMatchObject(denied);
    }, patience);

    const findUnmounted = async (path: string) =>
      parseUnmountedData(await run(quoteShellArgs(["sh", "-c", buildMountCheckScript(path)])))?.path;
    await run(`mkdir '/srv/big disk'; ln -s '/srv/big disk/db' /srv/link; echo 'none /srv/big\\040disk/ tmpfs noauto' >>/etc/fstab
printf '[Mount]\\nWhere=/srv/unit' >srv-unit.mount`);
    const paths = ["/srv/big disk/db", "/srv/link/data", "/srv/unit", "/srv/units"];
    expect(await Promise.all(paths.map(findUnmounted))).toEqual([
      "/srv/big disk",
      "/srv/big disk",
      "/srv/unit",
      undefined,
    ]);
    await run("mount -t tmpfs none '/srv/big disk'");
    expect(await findUnmounted("/srv/link/data")).toBeUndefined();
  });
});
