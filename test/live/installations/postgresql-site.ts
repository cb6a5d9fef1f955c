// Functions that install PostgreSQL on lab hosts. Playwright specs use them too, so this module must not import vitest.
import { dockerRun, type Site, type SiteHost } from "./site";

/** This password needs quoting in the shell, in libpq and in postgresql.auto.conf. */
export const replicationPassword = String.raw`k33l's \pass`;
export const superuserPassword = "sup3r";

export interface PostgresqlInstallation {
  readonly site: Site;
  readonly dataDirectory: string;
  /** A shell command that runs SQL as the superuser and prints bare values. */
  buildSql(statement: string): string;
}

export interface Layout {
  readonly bin: string;
  readonly dataDirectory: string;
  /** The command that starts the server on one host. */
  readonly start: string;
  readonly port?: number;
  readonly initdb?: string;
  readonly settings?: readonly string[];
  /** Puts the password in `primary_conninfo`, as `pg_basebackup -R` does, instead of in .pgpass. */
  readonly hasInlinePassword?: boolean;
  /** The third host replicates from the second. */
  readonly isCascaded?: boolean;
  /** Extra parameters for each standby's connection string; may use $N. */
  readonly connection?: string;
}

const asPostgres = "runuser -u postgres --";
export const quote = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;
const createObjects = `CREATE ROLE repl REPLICATION LOGIN PASSWORD $$${replicationPassword}$$; CREATE TABLE t (n int)`;
const smallServer = [
  "listen_addresses = '*'",
  "shared_buffers = 16MB",
  "fsync = off",
  // The lab's hosts lack the LLVM library.
  "jit = off",
  "wal_log_hints = on",
  "wal_retrieve_retry_interval = 1s",
];

/**
 * Installs a primary on the first host and standbys on the others. `postgres` has no password unless `initdb` sets one.
 */
export async function installStreaming(site: Site, layout: Layout): Promise<PostgresqlInstallation> {
  const { bin, dataDirectory: data, start, port = 5432, initdb = "--auth-local=peer --auth-host=md5" } = layout;
  const [primary, ...standbys] = site.hosts;
  const buildSql = (statement: string): string =>
    `${asPostgres} env PGPASSWORD=${superuserPassword} ${bin}/psql -h /tmp -p ${port} -XAtc ${quote(statement)}`;
  const passfile = `*:*:*:repl:${replicationPassword.replaceAll("\\", "\\\\")}`;
  await site.runOnAll(`install -d -o postgres /run/postgresql "$(dirname ${data})"; install -d -o postgres -m 700 ${data}
${layout.hasInlinePassword ? "" : `printf '%s\\n' ${quote(passfile)} | install -o postgres -m 600 /dev/stdin ~postgres/.pgpass`}`);
  const settings = [...smallServer, "unix_socket_directories = '/run/postgresql,/tmp'", ...(layout.settings ?? [])];
  await site.run(
    primary,
    `echo ${superuserPassword} >/tmp/password; ${asPostgres} ${bin}/initdb -N -D ${data} ${initdb}
printf '%s\\n' ${settings.map(quote).join(" ")} >>${data}/postgresql.conf
printf 'host %s all samenet md5\\n' all replication >>${data}/pg_hba.conf
${start}`,
  );
  await site.waitFor(primary, buildSql(`SET synchronous_commit = local; ${createObjects}`));
  const password = layout.hasInlinePassword ? `PGPASSWORD=${quote(replicationPassword)}` : "";
  for (const [index, host] of standbys.entries()) {
    const upstream = layout.isCascaded && index === 1 ? "$ADDRESS2" : "$ADDRESS1";
    const source = `"host=${upstream} port=${port} user=repl ${layout.connection ?? ""}"`;
    await site.run(
      host,
      `${asPostgres} env ${password} ${bin}/pg_basebackup -d ${source} -D ${data} -c fast -N -R\n${start}`,
    );
    await site.waitFor(host, buildSql("SELECT status FROM pg_stat_wal_receiver"), "streaming");
  }
  return { site, dataDirectory: data, buildSql };
}

export function buildUnit(unit: string, bin: string, dataDirectory: string, lines: readonly string[] = []): string {
  const service = [
    "User=postgres",
    `ExecStart=${bin}/postgres -D ${dataDirectory}`,
    "KillMode=mixed",
    "KillSignal=SIGINT",
  ];
  const text = ["[Service]", ...service, ...lines, "[Install]", "WantedBy=multi-user.target"];
  return `printf '%s\\n' ${text.map(quote).join(" ")} >/lib/systemd/system/${unit}.service`;
}

/** The layout of the RPM packages: a unit for each version, and the configuration inside the data directory. */
export async function installLikeRpm(
  site: Site,
  version: number,
  layout: Partial<Layout> = {},
): Promise<PostgresqlInstallation> {
  const [bin, dataDirectory] = [`/usr/pgsql-${version}/bin`, `/var/lib/pgsql/${version}/data`];
  await site.removeDebianServers();
  await site.runOnAll(`ln -s /opt/builds/postgresql-${version} /usr/pgsql-${version}; mkdir -p /var/lib/pgsql
${buildUnit(`postgresql-${version}`, bin, dataDirectory)}`);
  const start = `systemctl -q enable --now postgresql-${version}`;
  return installStreaming(site, { bin, dataDirectory, start, ...layout });
}

/** Debian's own packages and tools, with the configuration under /etc and peer authentication. */
export async function installDebian(site: Site): Promise<PostgresqlInstallation> {
  const dataDirectory = "/var/lib/postgresql/15/main";
  const buildSql = (statement: string): string => `${asPostgres} psql -XAtc ${quote(statement)}`;
  const [primary, ...standbys] = site.hosts;
  await site.runOnAll(`rm -rf /etc/postgresql/15 ${dataDirectory}; pg_createcluster 15 main -- -N
printf '%s\\n' ${smallServer.map(quote).join(" ")} >>/etc/postgresql/15/main/postgresql.conf
printf 'host %s all samenet scram-sha-256\\n' all replication >>/etc/postgresql/15/main/pg_hba.conf`);
  await site.run(primary, `systemctl start postgresql@15-main; ${buildSql(createObjects)}`);
  for (const host of standbys) {
    await site.run(
      host,
      `rm -r ${dataDirectory}
${asPostgres} env PGPASSWORD=${quote(replicationPassword)} pg_basebackup -h $ADDRESS1 -U repl -D ${dataDirectory} -c fast -N -R
systemctl start postgresql@15-main`,
    );
    await site.waitFor(host, buildSql("SELECT status FROM pg_stat_wal_receiver"), "streaming");
  }
  return { site, dataDirectory, buildSql };
}

/** Containers in the shape of the official image: a bridge network, a published port, a volume, and no client programs on the host. */
export async function installInDocker(site: Site, publishedPort = 5432): Promise<PostgresqlInstallation> {
  const buildSql = (statement: string): string => `docker exec pg psql -h /run/postgresql -XAtc ${quote(statement)}`;
  const [primary, ...standbys] = site.hosts;
  await site.removeDebianServers();
  await site.startDocker();
  await site.runOnAll("install -d -o 999 -m 700 /srv/pg");
  const buildRun = (firstStart: string): string =>
    `${dockerRun} --name pg --restart unless-stopped -u 999 -p ${publishedPort}:5432 -v /opt/builds/postgresql-17:/usr/local:ro \
-v /srv/pg:/var/lib/postgresql/data -e PGDATA=/var/lib/postgresql/data -e PRIMARY=$ADDRESS1 base \
sh -c ${quote(`[ -e $PGDATA/PG_VERSION ] || { ${firstStart}; }; exec postgres`)}`;
  const settings = [...smallServer, "unix_socket_directories = '/var/run/postgresql'"].map(quote).join(" ");
  await site.run(
    primary,
    buildRun(`echo ${superuserPassword} >/tmp/password; initdb -N --pwfile /tmp/password; cd $PGDATA
printf '%s\\n' ${settings} >>postgresql.conf; printf 'host %s all all scram-sha-256\\n' all replication >>pg_hba.conf`),
  );
  await site.waitFor(primary, buildSql("CREATE TABLE t (n int)"));
  for (const host of standbys) {
    const source = `"host=$PRIMARY port=${publishedPort} user=postgres password=${superuserPassword}"`;
    await site.run(host, buildRun(`pg_basebackup -d ${source} -D $PGDATA -N -R -c fast`));
    await site.waitFor(host, buildSql("SELECT status FROM pg_stat_wal_receiver"), "streaming");
  }
  return { site, dataDirectory: "/srv/pg", buildSql };
}

export function killServer({ site, dataDirectory }: PostgresqlInstallation, host: SiteHost): Promise<string> {
  return site.run(
    host,
    `pid=$(head -1 ${dataDirectory}/postmaster.pid); kill -KILL $pid $(cat /proc/$pid/task/$pid/children)`,
  );
}
