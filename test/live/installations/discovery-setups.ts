// Debian's PostgreSQL 15 with its stock authentication, and only the settings that replication needs.
import { readFileSync, writeFileSync } from "node:fs";
import type { Site, SiteHost } from "./site";

const dataDirectory = "/var/lib/postgresql/15/main";
const psql = "runuser -u postgres -- psql -qAtX -c";

/** The lab's hosts have no LLVM, so jit is off. */
const configure = `cat > /etc/postgresql/15/main/conf.d/replication.conf <<END
listen_addresses = '*'
wal_log_hints = on
shared_buffers = '16MB'
jit = off
END
echo 'host replication replicator samenet scram-sha-256' >> /etc/postgresql/15/main/pg_hba.conf
systemctl --quiet add-wants multi-user.target postgresql.service`;

export async function installPrimary(site: Site): Promise<void> {
  const [host] = site.hosts;
  await site.run(host, `${configure}\nsystemctl start postgresql@15-main`);
  await site.waitFor(host, "pg_isready", "accepting");
  await site.run(host, `${psql} "create role replicator login replication password 'replicator-secret'"`);
}

/** `pg_basebackup -R` writes the password into primary_conninfo. */
export async function addStandby(site: Site, host: SiteHost, primaryAddress: string): Promise<void> {
  await site.run(
    host,
    `${configure}
rm -r ${dataDirectory}
runuser -u postgres -- pg_basebackup -d 'host=${primaryAddress} user=replicator password=replicator-secret' -D ${dataDirectory} -c fast -R
systemctl start postgresql@15-main`,
  );
  await site.waitFor(host, `${psql} 'select status from pg_stat_wal_receiver'`, "streaming");
}

/** Installation 20: PostgreSQL replicates over second addresses, at which no sshd listens. */
export async function installOnSecondAddresses(site: Site): Promise<void> {
  const [first, ...others] = site.hosts;
  for (const host of site.hosts)
    await site.run(
      host,
      `ip address replace ${host.spareAddress}/24 dev eth0
echo "ListenAddress $ADDRESS" > /etc/ssh/sshd_config.d/listen.conf
systemctl restart ssh
${host === first ? "" : `ip route replace ${first.spareAddress} dev eth0 src ${host.spareAddress}`}`,
    );
  await installPrimary(site);
  for (const host of others) await addStandby(site, host, first.spareAddress);
}

/** Writes an ssh_config in which the hosts have these aliases. A host whose alias is null is left out. */
export function writeAliases(site: Site, aliases: readonly (string | null)[], account = "root"): string {
  const path = site.writeSshConfig(account);
  const entries = readFileSync(path, "utf8").split(/^(?=Host )/m);
  const renamed = entries.flatMap((entry, at) =>
    aliases[at] ? [entry.replace(/^Host .*/, `Host ${aliases[at]}`)] : [],
  );
  // The lab's key and known_hosts, for addresses that have no entry.
  const shared = (entries[0] ?? "").split("\n").filter((line) => !/^\s*(?:Host|HostName|HostKeyAlias) /.test(line));
  writeFileSync(path, [...renamed, "Host *", ...shared].join("\n"));
  return path;
}
