// The servers on which the rounds run, each with its sources and the settings that a round may change.
import { smallMysqlOptions } from "../../lab/clusters/mysql";
import { addMysqlAccountScript } from "../../lab/clusters/mysql-host";
import { mysql, postgres, type Dialect } from "./dialects";

export interface Source {
  /** The arguments of `evenkeel backups add`. */
  readonly words: readonly [tool: string, host: string, location: string, ...options: string[]];
  /** Takes a backup on that host. `$DB` is the round's database. */
  readonly script: string;
  /** Set if it has no log, and so only the data of its own time. */
  readonly isStatic?: true;
}

export interface Site {
  readonly recipe: string;
  readonly dialect: Dialect;
  readonly primary: string;
  /** Scripts by host. */
  readonly setUp: Readonly<Record<string, string>>;
  /** Reads SQL for the primary from its input, and stops at an error. A database follows. */
  readonly client: string;
  readonly adminDatabase: string;
  readonly sources: readonly Source[];
  /** Each list is one setting's statements, of which the first is the package's default. */
  readonly settings: readonly (readonly string[])[];
}

const asPostgres = (script: string, path = ""): string =>
  `cd /; runuser -u postgres -- env DB=$DB PATH=${path}$PATH bash -ec '${script}'`;
const alterSystem = (name: string, values: readonly string[]): readonly string[] =>
  values.map((value) => `ALTER SYSTEM SET ${name} = ${value}; SELECT pg_reload_conf()`);
const postgresBase = {
  dialect: postgres,
  adminDatabase: "postgres",
  settings: [
    alterSystem("wal_compression", ["off", "off", "on"]),
    alterSystem("timezone", ["DEFAULT", "'Europe/Berlin'"]),
  ],
};
const createRoles = `psql -c "CREATE ROLE app; CREATE ROLE reader"`;
const psql = "psql -XqAt -v ON_ERROR_STOP=1";

/** A fresh file that the host's own pg_restore cannot read may still be growing, so the dump is made a little older. */
function listPostgresDumps(host: string, root: string, path = ""): readonly Source[] {
  const commands = { "sql.gz": "pg_dump $DB | gzip", dump: "pg_dump -Fc $DB" };
  return Object.entries(commands).map(([suffix, command]) => ({
    words: ["dump", host, `${root}/dumps`],
    script: asPostgres(`cd ${root}/dumps; rm -f ./*; ${command} >$DB.${suffix}; touch -d "-2 min" ./*`, path),
    isStatic: true,
  }));
}

function buildBaseBackup(host: string, root: string, path = ""): Source {
  return {
    words: ["wal-archive", host, `${root}/wal`, "--base-backups", `${root}/base-*`, "--account", "postgres"],
    script: asPostgres(`rm -rf ${root}/base-*; pg_basebackup -c fast -N -Ft -D ${root}/base-$DB`, path),
  };
}

const postgresqlSite: Site = {
  ...postgresBase,
  recipe: "postgresql-backups",
  primary: "p1",
  setUp: { p1: asPostgres(`${createRoles}; mkdir /mnt/shared/dumps; psql -c "SELECT pg_switch_wal()"`) },
  client: `runuser -u postgres -- env PGCLIENTENCODING=UTF8 ${psql}`,
  sources: [
    {
      words: ["pgbackrest", "p1", "main", "--account", "postgres"],
      script: asPostgres("pgbackrest --stanza=main --type=incr backup"),
    },
    {
      words: ["barman", "p1", "orders", "--account", "postgres"],
      script: asPostgres("barman -q archive-wal orders; barman -q backup orders --wait"),
    },
    buildBaseBackup("p1", "/mnt/shared"),
    ...listPostgresDumps("p1", "/mnt/shared"),
  ],
};

function buildSinglePostgres(version: string): Site {
  const path = `/opt/builds/postgresql-${version}/bin:`;
  const start = `cd /srv/pg; mkdir wal dumps; initdb -N data
printf "%s\\n" "archive_mode = on" "archive_command = \\047cp %p /srv/pg/wal/%f\\047" | xargs -d "\\n" printf "%b\\n" >>data/postgresql.conf
pg_ctl -D /srv/pg/data -l log start; ${createRoles}`;
  return {
    ...postgresBase,
    recipe: "blank",
    primary: "a1",
    setUp: { a1: `install -d -o postgres /srv/pg; ${asPostgres(start, path)}` },
    client: `runuser -u postgres -- env PGCLIENTENCODING=UTF8 ${path.slice(0, -1)}/${psql}`,
    sources: [
      buildBaseBackup("a1", "/srv/pg", path),
      buildBaseBackup("a1", "/srv/pg", path),
      ...listPostgresDumps("a1", "/srv/pg", path),
    ],
  };
}

const createOther = "CREATE DATABASE other; CREATE TABLE other.beats (n int AUTO_INCREMENT PRIMARY KEY)";
const zones = ["SYSTEM", "SYSTEM", "+05:30"].map((zone) => `SET GLOBAL time_zone = '${zone}'`);
const setFormat = (...formats: readonly string[]): readonly string[] =>
  formats.map((one) => `SET GLOBAL binlog_format = ${one}`);

function buildMysqlDump(host: string, command: string): Source {
  return {
    words: ["dump", host, "/srv/dumps"],
    script: `mkdir -p /srv/dumps; rm -f /srv/dumps/*; ${command} --single-transaction | gzip >/srv/dumps/$DB.sql.gz`,
  };
}

const catchUp = `mariadb -e "DO master_gtid_wait('$(mariadb -h ma1 -udba -pdba-secret -Ne 'SELECT @@gtid_binlog_pos')', 60)"`;

/** The replica does not log what it applies, which is the default. */
const mariadbSite: Site = {
  recipe: "mariadb",
  dialect: mysql,
  adminDatabase: "lab",
  primary: "ma1",
  setUp: {
    ma1: `mariadb -e '${createOther}'`,
    ma2: `sed -i /log_slave_updates/d /etc/mysql/mariadb.conf.d/90-lab.cnf; rm -rf /var/lib/mysql/lost+found; systemctl restart mariadb`,
  },
  client: "mariadb -N --default-character-set=utf8mb4",
  sources: [
    {
      words: ["mariadb-backup", "ma2", "/srv/backups/*", "--account", "root"],
      script: `${catchUp}; rm -rf /srv/backups; mkdir /srv/backups; mariadb-backup --backup --target-dir=/srv/backups/$DB 2>&1`,
    },
    buildMysqlDump("ma1", "mariadb-dump --master-data=2 $DB"),
    buildMysqlDump("ma1", "mariadb-dump --master-data=2 --gtid --databases $DB other"),
  ],
  settings: [setFormat("MIXED", "MIXED", "ROW"), zones],
};

function buildSingleMysql(version: string, hasGtids: boolean): Site {
  const bin = `/opt/builds/mysql-${version}/bin`;
  const gtids = hasGtids ? ["gtid_mode = ON", "enforce_gtid_consistency = ON"] : [];
  const options = [
    `basedir = /opt/builds/mysql-${version}`,
    "datadir = /srv/data",
    "socket = /tmp/mysql.sock",
    "user = mysql",
    "log_bin = bin",
    "server_id = 1",
    "log_error = /srv/data/error.log",
  ];
  const dump = `${bin}/mysqldump ${version === "5.7" ? "--master-data" : "--source-data"}=2`;
  return {
    recipe: "blank-mysql",
    dialect: mysql,
    adminDatabase: "other",
    primary: "a1",
    setUp: {
      a1: `${addMysqlAccountScript}
rm -rf /etc/mysql /usr/{bin,sbin}/{maria,mysql,my_print}*; cp -a /opt/builds/mysql-${version}-data /srv/data; chown -R mysql: /srv/data
printf '%s\\n' '[client]' 'socket = /tmp/mysql.sock' '[mysqld]' ${[...options, ...gtids, ...smallMysqlOptions].map((one) => `'${one}'`).join(" ")} >/etc/my.cnf
chmod 644 /etc/my.cnf; setsid ${bin}/mysqld --defaults-file=/etc/my.cnf --daemonize </dev/null >/srv/start.log 2>&1 || cat /srv/start.log /srv/data/error.log
${bin}/mysql -S /tmp/mysql.sock -e '${createOther}'`,
    },
    client: `${bin}/mysql -N --default-character-set=utf8mb4`,
    sources: [`${dump} $DB`, `${dump} --set-gtid-purged=OFF --databases $DB other`].map((one) =>
      buildMysqlDump("a1", one),
    ),
    settings: [setFormat("ROW", "ROW", "MIXED"), zones],
  };
}

export const sites: Readonly<Record<string, Site>> = {
  "postgresql-15": postgresqlSite,
  "postgresql-18": buildSinglePostgres("18"),
  "mariadb-10.11": mariadbSite,
  "mysql-5.7": buildSingleMysql("5.7", false),
  "mysql-8.0": buildSingleMysql("8.0", true),
  "mysql-8.4": buildSingleMysql("8.4", false),
  "mysql-9.6": buildSingleMysql("9.6", true),
};
