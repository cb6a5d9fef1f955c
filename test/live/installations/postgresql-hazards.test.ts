import { describe, expect, it } from "vitest";
import { summarizeRun, listAvailableTargets, type LabConsole } from "../../../tools/lab/console";
import { openSite, siteSkipReason } from "./site";

const bin = "/opt/builds/postgresql-17/bin";
const asDba = "runuser -u dba --";
const psql = `${asDba} ${bin}/psql -h /tmp -d postgres -XAtc`;
const smallSettings = `"listen_addresses = '*'" 'shared_buffers = 16MB' 'fsync = off'`;

async function listBlockers(app: LabConsole, action: string, target: string): Promise<readonly string[]> {
  const answer = await app.plan(`postgresql/${action}`, target);
  return answer.state === "refused" ? answer.objections.map(({ code }) => code) : [];
}

describe.skipIf(siteSkipReason !== null)(
  "PostgreSQL set-ups that a recovery could make worse",
  { timeout: 480_000 },
  () => {
    it("a rebuild keeps a separate WAL directory; tablespaces, archive variables and an unwritable log are refused beforehand", async () => {
      const site = await openSite();
      const [first, second, third] = site.hosts;
      const start = `${bin}/pg_ctl -s -D /data/pg -l /data/server.log start >/dev/null 2>&1`;
      await site.runOnAll("useradd --create-home dba; install -d -o dba /data /wal /space");
      await site.run(
        first,
        `${asDba} ${bin}/initdb -N -D /data/pg --waldir /wal/pg --auth-local peer >/dev/null
printf '%s\\n' ${smallSettings} >> /data/pg/postgresql.conf
echo 'host replication all samenet trust' >> /data/pg/pg_hba.conf
${asDba} ${start}`,
      );
      const copy = `${asDba} ${bin}/pg_basebackup -h $ADDRESS1 -D /data/pg --waldir /wal/pg -R -N -c fast`;
      await site.run(second, `${copy}; ${asDba} env WALG_FILE_PREFIX=/archive ${start}`);
      await site.run(third, `${copy}; ${asDba} ${start}`);
      await site.waitFor(first, `${psql} 'select count(*) from pg_stat_replication'`, "2");
      const app = site.openConsole();
      await app.findAndKeep(first.name, "postgresql");
      await app.until((now) => now.level === "ok");
      expect(await listBlockers(app, "restart-server", second.name)).toEqual(["postgresql/start-loses-variables"]);

      const stopThird = async (): Promise<void> => {
        await site.run(third, `${asDba} ${bin}/pg_ctl -s -D /data/pg stop`);
        await app.until((now) => listAvailableTargets(now, "postgresql/rebuild-from-primary").includes(third.name));
      };
      await stopThird();
      expect(summarizeRun(await app.recover("postgresql/rebuild-from-primary", third.name))).toBe("done");
      expect(await site.run(third, "readlink /data/pg/pg_wal; ls /data/pg.before-*/pg_wal")).toMatch(
        /^\/wal\/pg\n0000/,
      );

      await app.until((now) => now.level === "ok");
      await site.run(third, "mv /data/server.log /data/server.log.1; touch /data/server.log");
      expect(await listBlockers(app, "restart-server", third.name)).toEqual(["control/start-needs.unwritable"]);

      await site.run(first, `${psql} "create tablespace cold location '/space'"`);
      await stopThird();
      expect(await listBlockers(app, "rebuild-from-primary", third.name)).toEqual([
        "postgresql/rebuild-has-tablespaces",
      ]);
    });

    it("under supervisor a server stops cleanly despite a client, and one behind a shell script is refused", async () => {
      const site = await openSite();
      const [first, second] = site.hosts;
      await site.runOnAll(`useradd --create-home dba; install -d -o dba /data
${asDba} ${bin}/initdb -N -D /data/pg --auth-local peer >/dev/null
printf '#!/bin/sh\\n%s ${bin}/postgres -D /data/pg\\n' "$([ $N = 1 ] && echo exec)" > /data/run; echo 'exit 1' >> /data/run; chmod 755 /data/run
printf '%s\\n' '[program:pg]' command=/data/run user=dba stderr_logfile=/data/log > /etc/supervisor/conf.d/pg.conf
[ $N = 3 ] || systemctl start supervisor`);
      for (const host of [first, second]) await site.waitFor(host, `${psql} 'select 1'`);
      await site.run(first, `${psql} 'select pg_sleep(600)' >/dev/null 2>&1 &`);
      const [direct, wrapped] = [site.openConsole(), site.openConsole()];
      await direct.findAndKeep(first.name, "postgresql");
      expect(summarizeRun(await direct.recover("postgresql/restart-server", first.name))).toBe("done");
      const log = await site.run(first, "cat /data/log");
      expect(log).toContain("received fast shutdown request");
      expect(log).not.toContain("not properly shut down");
      await wrapped.findAndKeep(second.name, "postgresql");
      expect(await listBlockers(wrapped, "restart-server", second.name)).toEqual(["control/not-direct-child"]);
    });
  },
);
