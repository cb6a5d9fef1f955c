import { describe, expect, it } from "vitest";
import type { SettingValue } from "../../../contract/model/inventory";
import { summarizeRun, listAvailableTargets, summarizeFindings, type LabConsole } from "../../../tools/lab/console";
import { openSite, siteSkipReason, type Site } from "./site";

const asPostgres = "runuser -u postgres --";

/**
 * Installs Debian's PostgreSQL behind PgBouncer on each host. The keepalived address stays on the first host,
 * regardless of which server is primary.
 */
async function installPostgresqlBehindKeepalived(site: Site): Promise<void> {
  const [first, ...standbys] = site.hosts;
  await site.runOnAll(`printf '%s\\n' "listen_addresses = '*'" 'shared_buffers = 16MB' 'fsync = off' 'jit = off' > /etc/postgresql/15/main/conf.d/site.conf
printf 'host %s all samenet scram-sha-256\\n' all replication >> /etc/postgresql/15/main/pg_hba.conf
echo '*:*:*:postgres:secret' | install -o postgres -m 600 /dev/stdin ~postgres/.pgpass`);
  await site.run(
    first,
    `systemctl start postgresql@15-main
${asPostgres} psql -c "alter role postgres password 'secret'" -c "create role app login password 'secret'" -c 'create table t(n int); grant all on t to app'`,
  );
  for (const standby of standbys)
    await site.run(
      standby,
      `rm -r /var/lib/postgresql/15/main
${asPostgres} pg_basebackup -h $ADDRESS1 -D /var/lib/postgresql/15/main -R -N -c fast
systemctl start postgresql@15-main`,
    );
  await site.runOnAll(`cat > /etc/keepalived/keepalived.conf <<END
vrrp_instance database {
  interface eth0
  virtual_router_id ${site.virtualAddress.split(".").at(-1)}
  priority $((100 - N))
  advert_int 0.3
  version 3
  virtual_ipaddress {
    ${site.virtualAddress}/24
  }
}
END
keepalived --vrrp >/dev/null 2>&1
echo '"app" "secret"' > /tmp/users
cat > /tmp/pgbouncer.ini <<END
[databases]
postgres = host=127.0.0.1
[pgbouncer]
listen_addr = *
auth_type = scram-sha-256
auth_file = /tmp/users
pidfile = /tmp/pgbouncer.pid
logfile = /tmp/pgbouncer.log
END
pgbouncer --daemon --quiet --user postgres /tmp/pgbouncer.ini >/dev/null 2>&1`);
  await site.waitFor(first, "ip address", site.virtualAddress);
  await site.waitFor(site.hosts[2], insertThrough(site), "INSERT 0 1");
}

function insertThrough(site: Site): string {
  return `PGPASSWORD=secret PGCONNECT_TIMEOUT=3 psql -h ${site.virtualAddress} -p 6432 -U app postgres -c 'insert into t values (1)'`;
}

async function changeSettings(
  console: LabConsole,
  clusterId: string,
  change: Readonly<Record<string, SettingValue>>,
  members = console.cluster().members.map(({ member }) => member),
): Promise<void> {
  await console.ask("settings:change", { clusterId, members, change });
}

/** Makes keepalived win the election on the new leader's host and lose it on all other hosts. */
const moveAddress = `if [ "$EVENKEEL_ROLE" = leader ]; then p=200; else p=50; fi; sed -i "s/priority .*/priority $p/" /etc/keepalived/keepalived.conf; kill -HUP "$(cat /run/keepalived.pid)"`;

describe.skipIf(siteSkipReason !== null)(`the client address ${siteSkipReason ?? ""}`, () => {
  it("installation 09: PostgreSQL behind keepalived and PgBouncer is verified only when clients can write", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    await installPostgresqlBehindKeepalived(site);
    const console = site.openConsole({ password: "secret" });
    const { clusterId } = await console.findAndKeep(first.name, "postgresql");
    await console.until((now) => now.level === "ok");

    const unrouted = await console.plan("postgresql/switchover", second.name);
    const warnings = "plan" in unrouted ? unrouted.plan.warnings : [];
    expect(warnings.map(({ code }) => code)).toContain("postgresql/warning.clients-not-moved");
    const routers = warnings.find(({ code }) => code === "postgresql/warning.routers-seen")?.facts["routers"];
    expect(routers).toContain(`keepalived (${first.name})`);
    expect(routers).toContain(`pgbouncer (${first.name})`);

    await changeSettings(console, clusterId, { clientHost: site.virtualAddress, clientPort: 6433, clientUser: "app" });
    await console.until((now) => summarizeFindings(now).includes("critical postgresql/ClientAddressUnreachable"));
    await changeSettings(console, clusterId, { clientPort: 6432, afterPromotionCommand: moveAddress });
    await console.until((now) => now.level === "ok");
    expect(summarizeRun(await console.recover("postgresql/switchover", second.name))).toBe("done");
    expect(await site.run(third, insertThrough(site))).toContain("INSERT 0 1");
    await console.until((now) => now.level === "ok");

    // When keepalived stops on the primary's host, the address moves to a standby.
    await site.run(second, 'kill "$(cat /run/keepalived.pid)"');
    await console.until((now) => summarizeFindings(now).includes("critical postgresql/ClientAddressOnReplica"));
    await site.run(second, `ip address add ${site.virtualAddress}/24 dev eth0`);
    await console.until((now) => summarizeFindings(now).includes("critical postgresql/ClientAddressDuplicated"));
  }, 400_000);

  it("a failover from an unreachable host fences it first, and promotes nothing if the fencing command fails", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    await installPostgresqlBehindKeepalived(site);
    const console = site.openConsole({ password: "secret" });
    const { clusterId } = await console.findAndKeep(first.name, "postgresql");
    const routing = { clientHost: site.virtualAddress, clientPort: 6432, clientUser: "app" };
    await changeSettings(console, clusterId, { ...routing, afterPromotionCommand: moveAddress });
    // The lab has no power controller, so this command stands in for one and fails until the test lets it work.
    const fenceCommand = "test -e /tmp/controller-is-up; touch /tmp/fenced";
    await changeSettings(console, clusterId, { fenceCommand }, [first.name]);
    await site.runOnAll(
      `${asPostgres} psql -c "alter system set wal_receiver_timeout = '5s'" -c 'select pg_reload_conf()'`,
    );
    await console.until((now) => now.level === "ok");

    await site.lab.faults.switchOff(first.name);
    const action = "postgresql/failover-on-attestation";
    await console.until((now) => listAvailableTargets(now, action).includes(third.name), 180_000);
    const failed = await console.recover(action, third.name);
    expect(failed.state).toBe("failed");
    expect(await site.run(third, `${asPostgres} psql -Atc 'select pg_is_in_recovery()'`)).toBe("t\n");

    await site.run(third, "touch /tmp/controller-is-up");
    expect(summarizeRun(await console.recover(action, third.name))).toBe("done");
    await site.run(third, "test -e /tmp/fenced");
    expect(await site.run(second, insertThrough(site))).toContain("INSERT 0 1");
  }, 500_000);
});
