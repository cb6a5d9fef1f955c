import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { summarizeFindings, listAvailableTargets, type LabConsole } from "../../../tools/lab/console";
import { recover } from "./postgresql-checks";
import { openSite, siteSkipReason, type Site, type SiteHost } from "./site";

const restPassword = "r3st";

/**
 * Installs Patroni with a REST API password, a configuration that other accounts cannot read, and a symbolic link as
 * the data directory.
 */
async function installPatroni(site: Site, hosts: readonly SiteHost[], store: string): Promise<void> {
  const script = `install -d -o postgres /run/postgresql /pg /etc/patroni; install -d -o postgres -m 700 /data/pg; ln -s /data/pg /pg/data
install -o postgres -m 600 /dev/stdin /etc/patroni/patroni.yml <<END
scope: main
name: pg-main-$N
restapi:
  listen: $ADDRESS:8008
  connect_address: $ADDRESS:8008
  authentication: {username: patroni, password: ${restPassword}}
${store}
bootstrap:
  dcs: {ttl: 30, loop_wait: 3, retry_timeout: 10, postgresql: {use_pg_rewind: true, parameters: {shared_buffers: 16MB, fsync: "off", wal_level: logical}}}
  initdb: [data-checksums, no-sync]
  pg_hba: [local all all peer, host all all samenet md5, host replication all samenet md5]
postgresql:
  listen: $ADDRESS,127.0.0.1:5432
  connect_address: $ADDRESS:5432
  use_unix_socket: true
  data_dir: /pg/data
  bin_dir: /usr/lib/postgresql/15/bin
  pgpass: /tmp/pgpass
  basebackup: {checkpoint: fast}
  authentication:
    replication: {username: replicator, password: r3pl}
    superuser: {username: postgres, password: sup3r}
  parameters: {unix_socket_directories: /run/postgresql}
END
printf '%s\\n' [Service] User=postgres 'ExecStart=/usr/bin/patroni /etc/patroni/patroni.yml' KillMode=process >/etc/systemd/system/patroni.service
systemctl daemon-reload; systemctl start patroni`;
  const streaming = `runuser -u postgres -- psql -XAtc "SELECT NOT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')"`;
  // The members start one at a time so that the first host becomes the leader.
  for (const host of hosts) {
    await site.run(host, script);
    await site.waitFor(host, streaming, /^t$/m);
  }
  await site.waitFor(
    hosts[0]!,
    `curl -s http://$ADDRESS:8008/cluster | grep -o '"timeline": 1' | wc -l`,
    String(hosts.length),
  );
}

async function installWithZookeeper(site: Site): Promise<void> {
  const [first] = site.hosts;
  await site.run(
    first,
    `printf '%s\\n' tickTime=2000 dataDir=/tmp/zookeeper clientPort=2181 admin.enableServer=false >/tmp/zoo.cfg
systemd-run -q -u store java -Xmx96m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.server.ZooKeeperServerMain /tmp/zoo.cfg`,
  );
  await site.waitFor(first, "echo srvr | nc -N 127.0.0.1 2181", "Mode");
  await installPatroni(site, site.hosts, "zookeeper: {hosts: ['$ADDRESS1:2181']}");
}

function waitForHealthy(app: LabConsole): Promise<Assessment> {
  return app.until((now) => summarizeFindings(now).length === 0);
}

/** Switches over to `next`, kills Patroni and PostgreSQL there, and brings that member back. */
async function switchOverAndRecover(site: Site, app: LabConsole, next: SiteHost): Promise<void> {
  await waitForHealthy(app);
  await recover(app, "patroni/switchover", next);
  await waitForHealthy(app);
  await site.run(next, "systemctl kill -s KILL patroni");
  await app.until((now) => summarizeFindings(now).includes("critical patroni/NoLeader"));
  await app.until((now) => !summarizeFindings(now).includes("critical patroni/NoLeader"));
  await recover(app, "patroni/restart-patroni", next);
  // Patroni 3.0 does not always rewind a former leader, so the member is always reinitialized.
  const isReplica = ({ member, role }: Assessment["members"][number]): boolean =>
    member === next.name && role.state === "known" && role.value === "patroni/role.replica";
  await app.until(
    (now) => now.members.some(isReplica) && listAvailableTargets(now, "patroni/reinitialize").includes(next.name),
  );
  await recover(app, "patroni/reinitialize", next);
  await waitForHealthy(app);
  // PostgreSQL itself is read by peer authentication.
  expect(JSON.stringify(app.asked)).not.toContain("PostgreSQL");
}

describe.skipIf(siteSkipReason !== null)("Patroni installations", { timeout: 480_000 }, () => {
  it("12: ZooKeeper as the store, through a sudo account", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    await installWithZookeeper(site);
    const app = site.openConsole({ account: "admin", password: restPassword });
    await app.findAndKeep(first.name, "patroni");
    expect(app.cluster().members).toHaveLength(3);
    await switchOverAndRecover(site, app, second);
  });
});
