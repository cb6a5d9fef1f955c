import { describe, expect, it } from "vitest";
import { redisSentinelEngine } from "../../../main/engines/redis/sentinel";
import { createCaseRecorder } from "../record-case";
import {
  addCluster,
  cliWithPassword as cli,
  findMember,
  recover,
  redis8,
  waitForFinding,
  waitForSentinels,
  waitUntilGreen,
} from "./redis-setup";
import { openSite, siteSkipReason, type Site } from "./site";

const engine = "redis-sentinel";

/** The sentinels log in as a user with the rights that Redis's manual lists. */
async function installHardened(site: Site): Promise<void> {
  await site.removeDebianServers();
  await site.runOnAll(`mkdir /srv/kv; cd /srv/kv
printf '%s\\n' 'dir /srv/kv' 'requirepass secret' 'masterauth secret' 'repl-diskless-sync-delay 0' 'user app on >app-secret ~app:* +@read +@write' \\
  'user watcher on >watcher-secret allchannels +multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish +info +client|setname +client|kill +script|kill' > redis.conf
[ $N = 1 ] || echo "replicaof $ADDRESS1 6379" >> redis.conf
printf '%s\\n' 'port 26379' 'dir /tmp' "sentinel monitor main $ADDRESS1 6379 2" 'sentinel auth-user main watcher' 'sentinel auth-pass main watcher-secret' \\
  'sentinel down-after-milliseconds main 5000' 'sentinel failover-timeout main 15000' > sentinel.conf
chown -R redis .; chmod 700 .; cd /etc/systemd/system
printf '%s\\n' [Service] User=redis 'ExecStart=${redis8}/redis-server /srv/kv/redis.conf' > kv.service
printf '%s\\n' [Service] User=redis 'ExecStart=${redis8}/redis-server /srv/kv/sentinel.conf --sentinel' > watch.service
systemctl daemon-reload; systemctl start kv`);
  await site.waitFor(site.hosts[0], `printf 'set a 1\\nwait 2 500\\n' | ${cli}`, "OK\n2");
  await site.runOnAll("systemctl start watch");
  await waitForSentinels(site);
}

describe.skipIf(siteSkipReason !== null)(
  `Redis Sentinel's safety rules ${siteSkipReason ?? ""}`,
  { timeout: 240_000 },
  () => {
    it("checks rights, files and data before it changes anything, and each way out works", async () => {
      const site = await openSite();
      const [first, second] = site.hosts;
      await installHardened(site);
      const console = site.openConsole({ account: "admin", password: "secret" });
      await addCluster(console, first.name, engine, 6);
      const recordCase = createCaseRecorder(
        redisSentinelEngine,
        "Redis 8",
        () => ({ lab: site.lab, console }),
        "cycle",
        "secret",
      );
      await recordCase("healthy-acl", "The application and the sentinels have ACL users of their own.");
      const [master, replica] = [first, second].map(({ name }) => findMember(console, name, 6379));
      const expectRefusal = async (action: string, target: string, cause: string) => {
        const plan = await console.plan(`${engine}/${action}`, target);
        expect
          .soft(plan.state === "refused" ? plan.objections.map(({ code }) => code).join() : plan.state)
          .toMatch(cause);
        expect(JSON.stringify(plan)).not.toContain("secret");
      };

      await site.run(second, `${cli} acl setuser watcher '-client|kill'`);
      await expectRefusal("failover", master, "commands-denied");
      await site.run(second, `${cli} acl setuser watcher '+client|kill'`);
      await site.run(first, `${cli} config set masterauth old-secret`);
      await expectRefusal("failover", master, "masterauth-missing");
      await site.run(first, `${cli} config set masterauth secret`);

      for (const [line, cause] of [
        ["requirepass new secret", "configuration-invalid"],
        ["maxmemroy 1gb", "next-start.unknown"],
        ["loadmodule /opt/absent.so", "configuration-invalid"],
        ['logfile "/var/log/absent/redis.log"', "configuration-invalid"],
        ["bind 127.0.0.1 198.19.250.9", "configuration-invalid"],
      ]) {
        await site.run(second, `echo '${line}' >> /srv/kv/redis.conf`);
        await expectRefusal("restart-member", replica, cause);
        await site.run(second, "sed -i '$d' /srv/kv/redis.conf");
      }
      await site.run(second, `${cli} acl setuser report on '>report-secret' +@read`);
      await expectRefusal("restart-member", replica, "next-start.access");
      await site.run(second, `${cli} config rewrite`);
      expect.soft(await console.plan(`${engine}/restart-member`, replica)).toMatchObject({ plan: { warnings: [] } });
      // If this replica is promoted below, the other servers would be reported for lacking its user.
      await site.run(second, `${cli} acl deluser report; ${cli} config rewrite`);

      await site.runOnAll("echo 'rename-command CONFIG hidden' >> /srv/kv/redis.conf; systemctl restart kv");
      expect((await waitForFinding(console, "FailoverBlocked")).tolerances[1].tolerates).toBe(0);
      await site.waitFor(first, `printf 'set b 2\\nwait 2 500\\n' | ${cli}`, "OK\n2");
      await site.run(first, "systemctl kill -s KILL kv");
      await waitForFinding(console, "NoMaster");
      await expectRefusal("start-member", master, "would-wipe");
      await site.runOnAll(`${redis8}/redis-cli -p 26379 sentinel set main rename-command CONFIG hidden`);
      await waitForFinding(console, "GhostCounted");
      await recover(console, "start-member", master);
      await waitUntilGreen(console);
      expect(await site.run(first, `${cli} get b`)).toBe("2\n");
    });
  },
);
