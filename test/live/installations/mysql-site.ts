// Functions that install MySQL and MariaDB on lab hosts. Playwright specs use them too, so this module must not import vitest.
import { smallMariadbOptions } from "../../../tools/lab/clusters/mariadb";
import { smallMysqlOptions } from "../../../tools/lab/clusters/mysql";
import { addMysqlAccountScript } from "../../../tools/lab/clusters/mysql-host";
import { quote } from "./postgresql-site";
import { dockerRun, type Site, type SiteHost } from "./site";

export const mysqlSiteRecipe = "blank-mysql";
/** This password needs quoting in the shell, in SQL and in an option file. */
export const replicationPassword = String.raw`k33l's \pass`;
export const rootPassword = "r00t #pa$s";
const applicationPassword = "sh0p";

export interface MysqlInstallation {
  readonly site: Site;
  /** A shell command that runs SQL as root and prints bare values. */
  buildSql(statement: string): string;
  /** A shell command that ends the server abruptly, together with whatever would restart it. */
  readonly kill: string;
}

interface Replication {
  /** MySQL 8.0.23 introduced the words SOURCE and REPLICA, and 8.4 accepts no others. */
  readonly words: "master" | "source";
  /** The options of each replica's channel, besides the source's host and the login. */
  readonly channel: readonly string[];
  /** Names the source by host name instead of by address. */
  readonly usesHostName?: boolean;
}

const quoteSql = (text: string): string => `'${text.replaceAll("\\", "\\\\").replaceAll("'", "''")}'`;
/** Lines may use the variables of `Site.run`. */
const buildWriteScript = (path: string, lines: readonly string[]): string =>
  `cat >${path} <<END\n${lines.join("\n")}\nEND`;
const removeMariadbScript = `rm -rf /etc/mysql /var/lib/mysql /lib/systemd/system/{mariadb,mysql}*
rm -f /usr/{bin,sbin}/{maria,mysql,my_print}*`;

/** Makes the first host the primary of the other two, and creates the table `shop.t`. */
async function startReplication(installed: MysqlInstallation, replication: Replication): Promise<MysqlInstallation> {
  const { site, buildSql } = installed;
  const { words, channel, usesHostName } = replication;
  const [primary, ...replicas] = site.hosts;
  const account = `'copier'@'${primary.address.replace(/\d+$/, "%")}'`;
  await site.run(
    primary,
    buildSql(`CREATE USER ${account} IDENTIFIED BY ${quoteSql(replicationPassword)};
GRANT REPLICATION SLAVE ON *.* TO ${account};
CREATE USER shop IDENTIFIED BY '${applicationPassword}'; GRANT ALL ON shop.* TO shop;
CREATE DATABASE shop; CREATE TABLE shop.t (n INT PRIMARY KEY)`),
  );
  const options = [
    `host = '${usesHostName ? primary.name : primary.address}'`,
    "user = 'copier'",
    `password = ${quoteSql(replicationPassword)}`,
    ...channel,
  ].map((option) => `${words}_${option}`);
  const follow =
    words === "master"
      ? `CHANGE MASTER TO ${options.join(", ")}; START SLAVE`
      : `CHANGE REPLICATION SOURCE TO ${options.join(", ")}; START REPLICA`;
  for (const host of replicas) await site.run(host, buildSql(follow));
  for (const host of replicas) await site.waitFor(host, buildSql("SELECT COUNT(*) FROM shop.t"));
  return installed;
}

const mariadbReplicationOptions = ["server-id = $N", "log-slave-updates", "$([ $N = 1 ] || echo read-only)"];

/**
 * Debian's packages, set up as most guides describe: root logs in through unix_socket, the binary log is outside the
 * data directory, replication is asynchronous, and nothing sets report_host.
 */
export async function installDebianMariadb(site: Site): Promise<MysqlInstallation> {
  const options = ["[mariadb]", "log_bin = /var/log/mysql/mariadb-bin", ...mariadbReplicationOptions];
  await site.runOnAll(`${addMysqlAccountScript}
install -d -o mysql -g adm -m 2750 /var/log/mysql; install -d -o mysql /run/mysqld
sed -i 's/^bind-address.*/bind-address = 0.0.0.0/' /etc/mysql/mariadb.conf.d/50-server.cnf
${buildWriteScript("/etc/mysql/mariadb.conf.d/60-replication.cnf", [...options, ...smallMariadbOptions])}
systemctl -q enable --now mariadb`);
  const installed = {
    site,
    buildSql: (statement: string) => `mariadb -NBe ${quote(statement)}`,
    // The unit restarts a killed server after five seconds, unless it is stopped meanwhile.
    kill: "systemctl kill -s KILL mariadb; systemctl stop mariadb",
  };
  return startReplication(installed, {
    words: "master",
    usesHostName: true,
    channel: ["use_gtid = slave_pos"],
  });
}

/** The account that owns a tarball installation. It can log in, and has no sudo. */
export const tarballAccount = "dbadmin";

/**
 * A tarball under /data, started by hand with mysqld_safe on port 3307. Root has a password, and no MySQL program is on
 * the PATH. Version 5.7 is semi-synchronous, and the later versions replicate over TLS.
 */
export async function installTarball(site: Site, version: string): Promise<MysqlInstallation> {
  const [base, home] = [`/data/apps/mysql-${version}`, "/data/inst3307"];
  const isOld = version === "5.7";
  const options = [
    "[client]",
    `socket = ${home}/run/db.sock`,
    "[mysqld]",
    `basedir = ${base}`,
    `datadir = ${home}/data`,
    `socket = ${home}/run/db.sock`,
    `pid-file = ${home}/run/db.pid`,
    `log-error = ${home}/logs/error.log`,
    `log-bin = ${home}/logs/bin`,
    `relay-log = ${home}/logs/relay`,
    "port = 3307",
    "server-id = 3307$N",
    "skip-name-resolve",
    "gtid-mode = on",
    "enforce-gtid-consistency = true",
    ...(isOld ? ["log-slave-updates = 1", "innodb_log_file_size = 4M"] : []),
    ...(isOld ? ['plugin-load = "semisync_master.so;semisync_slave.so"', "rpl_semi_sync_slave_enabled = 1"] : []),
    "$([ $N = 1 ] || echo read_only = 1)",
    ...smallMysqlOptions,
  ];
  await site.addLogin(tarballAccount);
  await site.runOnAll(`${removeMariadbScript}
mkdir -p /data/apps ${home}/{run,logs}; ln -s /opt/builds/mysql-${version} ${base}
cp -a /opt/builds/mysql-${version}-data ${home}/data
${buildWriteScript(`${home}/my.cnf`, options)}
chown -R ${tarballAccount}: ${home}
runuser -l ${tarballAccount} -c 'cd ${base}; setsid nohup bin/mysqld_safe --defaults-file=${home}/my.cnf >/dev/null 2>&1 &'`);
  const client = `${base}/bin/mysql --defaults-file=${home}/my.cnf -uroot -NB`;
  await setRootPassword(site, client);
  const installed = {
    site,
    buildSql: (statement: string) => `env MYSQL_PWD=${quote(rootPassword)} ${client} -e ${quote(statement)}`,
    kill: `pid=$(cat ${home}/run/db.pid); kill -KILL $(ps -o ppid= -p $pid) $pid`,
  };
  await startReplication(installed, {
    words: isOld ? "master" : "source",
    channel: ["port = 3307", "auto_position = 1", ...(isOld ? [] : ["ssl = 1"])],
  });
  if (isOld) await site.run(site.hosts[0], installed.buildSql("SET GLOBAL rpl_semi_sync_master_enabled = 1"));
  return installed;
}

async function setRootPassword(site: Site, client: string): Promise<void> {
  const statement = `SET sql_log_bin = 0; ALTER USER root@localhost IDENTIFIED BY ${quoteSql(rootPassword)}`;
  for (const host of site.hosts) await site.waitFor(host, `${client} -e ${quote(statement)}`);
}

const runContainer = `${dockerRun} --name db --restart unless-stopped -u 999 -p 13306:3306 \
-v /srv/db/data:/var/lib/mysql`;

/** Builds the image `server` from `base` and the files under /tmp/image. */
const buildImageScript = `install -d -m 1777 /tmp/image/run/mysqld
mkdir -p /tmp/image/etc/alternatives; cp -a /etc/alternatives/awk /tmp/image/etc/alternatives/
docker create --name image base true
tar --create --directory /tmp/image $(ls /tmp/image) | docker cp - image:/
docker commit image server; docker rm image`;

function describeContainers(site: Site, client: string): MysqlInstallation {
  return {
    site,
    buildSql: (statement) => `docker exec -e MYSQL_PWD=${quote(rootPassword)} db ${client} -NBe ${quote(statement)}`,
    kill: "docker kill db",
  };
}

/**
 * MySQL 8.0 in the shape of the official image, as a Compose file would run it: a bridge network, a published port,
 * replication options on the command line, and no client programs on the host.
 */
export async function installMysqlInDocker(site: Site): Promise<MysqlInstallation> {
  const socket = "socket = /var/run/mysqld/mysqld.sock";
  await site.startDocker();
  await site.runOnAll(`${removeMariadbScript}
mkdir -p /srv/db; cp -a /opt/builds/mysql-8.0-data /srv/db/data; chown -R 999:999 /srv/db/data
${buildWriteScript("/srv/db/my.cnf", ["[client]", socket, "[mysqld]", socket, "datadir = /var/lib/mysql", "skip-name-resolve", ...smallMysqlOptions])}
${buildImageScript}
${runContainer} -v /opt/builds/mysql-8.0:/usr/local:ro -v /srv/db/my.cnf:/etc/my.cnf:ro server \
mysqld --server-id=$N --gtid-mode=ON --enforce-gtid-consistency=ON --relay-log=relay`);
  await setRootPassword(site, "docker exec db mysql -uroot");
  const installed = describeContainers(site, "mysql -uroot");
  for (const host of site.hosts.slice(1)) await site.run(host, installed.buildSql("SET PERSIST super_read_only = ON"));
  return startReplication(installed, { words: "source", channel: ["port = 13306", "auto_position = 1", "ssl = 1"] });
}

/** MariaDB in the shape of the official image, with a directory of the host mounted as conf.d. */
export async function installMariadbInDocker(site: Site): Promise<MysqlInstallation> {
  const defaults = [
    "[client-server]",
    "socket = /run/mysqld/mysqld.sock",
    "[mariadbd]",
    "skip-name-resolve",
    "!includedir /etc/mysql/conf.d/",
  ];
  const options = ["[mariadbd]", "log-bin", "log-basename = db", "binlog-format = row", ...mariadbReplicationOptions];
  await site.startDocker();
  await site.runOnAll(`mkdir -p /srv/db/conf.d /tmp/image/etc/mysql; cp -a /var/lib/mysql /srv/db/data; chown -R 999:999 /srv/db/data
rm -rf /etc/mysql /var/lib/mysql /lib/systemd/system/{mariadb,mysql}*
${buildWriteScript("/tmp/image/etc/mysql/my.cnf", defaults)}
${buildWriteScript("/srv/db/conf.d/replication.cnf", [...options, ...smallMariadbOptions])}
${buildImageScript}
${runContainer} -v /srv/db/conf.d:/etc/mysql/conf.d server mariadbd`);
  await setRootPassword(site, "docker exec -u root db mariadb");
  const channel = ["port = 13306", "use_gtid = slave_pos"];
  return startReplication(describeContainers(site, "mariadb -uroot"), { words: "master", channel });
}

export function killServer({ site, kill }: MysqlInstallation, host: SiteHost): Promise<string> {
  return site.run(host, kill);
}

/** Kills the primary after a commit that no replica has received. It needs a version that knows the word SLAVE. */
export async function killWithUnsentRow({ site, kill, buildSql }: MysqlInstallation, primary: SiteHost): Promise<void> {
  const replicas = site.hosts.filter((host) => host !== primary);
  for (const host of replicas) await site.run(host, buildSql("STOP SLAVE IO_THREAD"));
  await site.run(primary, `${buildSql("INSERT INTO shop.t VALUES (0)")}; ${kill}`);
  for (const host of replicas) await site.run(host, buildSql("START SLAVE IO_THREAD"));
}

let lastRow = 0;

/** Commits a row on the primary, waits until the replicas have the same rows as the primary, and returns their number. */
export async function replicateRow(
  { site, buildSql }: MysqlInstallation,
  primary: SiteHost,
  replicas = site.hosts.filter((host) => host !== primary),
): Promise<number> {
  const listRows = "SELECT CONCAT('[', GROUP_CONCAT(n ORDER BY n), ']') FROM shop.t";
  lastRow += 1;
  const rows = await site.run(primary, `timeout 30 ${buildSql(`INSERT INTO shop.t VALUES (${lastRow}); ${listRows}`)}`);
  for (const host of replicas) await site.waitFor(host, buildSql(listRows), rows);
  return rows.split(",").length;
}
