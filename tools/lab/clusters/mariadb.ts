import { mainDebianVersion } from "../hosts/debian-releases";
import { debianProgramsDirectory } from "../hosts/host-system";
import { buildEnableUnitsScript, type ClusterRecipe, type HostWithAddress } from "./cluster-recipe";
import {
  addMysqlAccountScript,
  buildCreateObjectsSql,
  buildMysqlCommand,
  buildOptionFileScript,
  listLocaleOptions,
  listMysqlHosts,
  mysqlLogins,
  smallInnodbOptions,
  waitForObjects,
  waitForServers,
  waitForSql,
} from "./mysql-host";

export const mariadbLayer = { name: "mariadb", version: "10.11" };
export const mariadbOptionFile = "/etc/mysql/mariadb.conf.d/90-lab.cnf";
/** Small enough for a host's memory and disk. */
export const smallMariadbOptions = [
  ...smallInnodbOptions,
  "innodb_log_file_size = 8M",
  "innodb_log_buffer_size = 2M",
  "key_buffer_size = 1M",
  "aria_pagecache_buffer_size = 2M",
];

/** Debian 13 has this program only under its new name. The lab's scripts get the old one, and Evenkeel does not. */
const addOldNameScript = `mkdir -p ${debianProgramsDirectory}
ln -s /usr/bin/mariadb-binlog ${debianProgramsDirectory}/mysqlbinlog`;

/** The log and the socket of Red Hat's package. */
const rpmLayoutScript = `install -d -o mysql -g mysql -m 750 /var/log/mariadb
printf '%s\\n' '[client-server]' 'socket = /var/lib/mysql/mysql.sock' '[mysqld]' 'log_error = /var/log/mariadb/mariadb.log' \\
  | tee -a /etc/mysql/debian.cnf >/etc/mysql/mariadb.conf.d/80-rpm.cnf`;

function buildSetupScript(host: HostWithAddress, options: readonly string[]): string {
  const { debian, layout } = host.profile;
  // The servers must reach each other, and tell each other apart.
  const common = ["bind_address = 0.0.0.0", `server_id = ${host.lastNumber}`];
  return `${debian === mainDebianVersion ? addMysqlAccountScript : addOldNameScript}
${layout === "rpm" ? rpmLayoutScript : ""}
${buildOptionFileScript(mariadbOptionFile, [...common, ...smallMariadbOptions, ...listLocaleOptions(host), ...options])}`;
}

/**
 * Debian's MariaDB: primary ma1 and semi-synchronous replicas ma2 and ma3, with GTIDs. Only the
 * replicas have `read_only` in their option file, so a former primary restarts writable.
 */
export const mariadb: ClusterRecipe = {
  name: "mariadb",
  hosts: listMysqlHosts("ma", 171, 768),
  layers: [mariadbLayer],
  prepare: (host, all) => `${buildSetupScript(host, [
    // The tests name these files, which would otherwise be called after the host.
    "log_bin = binlog",
    "relay_log = relay",
    // A site that plans to fail over sets these. The tests of their absence turn them off.
    "log_slave_updates = ON",
    "gtid_strict_mode = ON",
    "sync_binlog = 1",
    // With these, no acknowledged write may be lost, which the tests can assert.
    "rpl_semi_sync_slave_enabled = ON",
    "rpl_semi_sync_master_wait_point = AFTER_SYNC",
    host.name === all[0]?.name ? "rpl_semi_sync_master_enabled = ON" : "read_only = ON",
  ])}
${buildEnableUnitsScript("mariadb.service")}`,
  bringUp: async (runOn, all) => {
    const [primary, ...replicas] = all;
    if (primary === undefined) return;
    await waitForServers(runOn, all);
    // A commit would wait for a replica, and no replica can connect before its account exists.
    const create = `SET GLOBAL rpl_semi_sync_master_enabled = OFF; ${buildCreateObjectsSql()}
SET GLOBAL rpl_semi_sync_master_enabled = ON`;
    await runOn(primary.name, buildMysqlCommand(create));
    const { user, password } = mysqlLogins.replication;
    // A replica reconnects after 1 s instead of 60, so that a test waits less.
    const follow = `CHANGE MASTER TO MASTER_HOST = '${primary.address}', MASTER_USER = '${user}',
MASTER_PASSWORD = '${password}', MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1; START SLAVE`;
    await Promise.all(replicas.map(({ name }) => runOn(name, buildMysqlCommand(follow))));
    await waitForObjects(runOn, replicas);
    await waitForSql(runOn, [primary], "SHOW STATUS LIKE 'Rpl_semi_sync_master_clients'", `\t${replicas.length}\n`);
  },
};

/** The same cluster on other hosts, so that one lab can have several. */
export const mariadbCopies: readonly ClusterRecipe[] = ["b", "c"].map((letter, at) => ({
  ...mariadb,
  name: `mariadb-${letter}`,
  hosts: listMysqlHosts(`m${letter}`, 231 + 3 * at, 768),
}));

/** A Galera cluster of MariaDB 10.11 on ga1 to ga3, with state transfer by rsync. */
export const galera: ClusterRecipe = {
  name: "galera",
  hosts: listMysqlHosts("ga", 177, 768),
  layers: [mariadbLayer],
  prepare: (host, all) =>
    buildSetupScript(host, [
      // Galera needs all of these. Only the size of its cache is a choice, for the small disk.
      "binlog_format = ROW",
      "wsrep_on = ON",
      "wsrep_provider = /usr/lib/galera/libgalera_smm.so",
      "wsrep_provider_options = gcache.size=16M",
      "wsrep_cluster_name = lab",
      `wsrep_cluster_address = gcomm://${all.map(({ address }) => address).join(",")}`,
      `wsrep_node_address = ${host.address}`,
      "wsrep_sst_method = rsync",
      "innodb_autoinc_lock_mode = 2",
    ]),
  bringUp: async (runOn, all) => {
    const [first, ...others] = all;
    if (first === undefined) return;
    // The unit is enabled only now, because at the first boot there is no cluster to join.
    const enable = buildEnableUnitsScript("mariadb.service");
    const waitForBoot = "systemctl start basic.target";
    await runOn(first.name, `${waitForBoot} && galera_new_cluster && ${enable}`);
    await runOn(first.name, buildMysqlCommand(buildCreateObjectsSql()));
    for (const { name } of others) await runOn(name, `systemctl start mariadb && ${enable}`);
    await waitForSql(runOn, all, "SHOW STATUS LIKE 'wsrep_local_state_comment'", "\tSynced\n");
    await waitForObjects(runOn, all);
  },
};

/** Adds pt-table-checksum, for the benchmark of data verification. */
export const mariadbWithPercona: ClusterRecipe = {
  ...mariadb,
  name: "mariadb-percona",
  layers: [mariadbLayer, { name: "percona-toolkit", version: "1" }],
};
