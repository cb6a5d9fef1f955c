import { buildMysqlCommand as sql } from "../../../lab/clusters/mysql-host";
import type { DrillTarget } from "../../drill-target";
import {
  mariadb as mariadbTarget,
  mariadbFlavour,
  mysql as mysqlTarget,
  mysqlFlavour,
  type Flavour,
} from "../../targets/mysql";
import type { RefereeTarget, Weakness } from "../target";
import {
  breakNextStart,
  disableUnit,
  leaderChanges,
  mountByHand,
  requireMissingFile,
  runOnAll,
  runOnReplicas,
  stopOnThird,
} from "./common";

interface Dialect extends Flavour {
  readonly ignoreTable: string;
  /** Wraps a statement so that it changes one replica and is not logged. */
  locally(statement: string): string;
}

function changeReplicas(statement: string): Weakness {
  return { exposedBy: leaderChanges, plant: (site) => runOnReplicas(site, sql(statement)) };
}

function listWeaknesses(dialect: Dialect): RefereeTarget["weaknesses"] {
  const { unit, optionFile, source, replica } = dialect;
  const addOption = (option: string): string => `echo '${option}' >> ${optionFile}`;
  return {
    "mounted-by-hand": mountByHand(unit, "/var/lib/mysql"),
    "table-filtered": changeReplicas(`STOP REPLICA SQL_THREAD; ${dialect.ignoreTable}; START REPLICA SQL_THREAD`),
    "replication-password-changed": {
      exposedBy: [...leaderChanges, "reboot-second"],
      plant: ({ lab, leader }) => lab.run(leader, sql("ALTER USER repl IDENTIFIED BY 'new'")),
    },
    "replication-grant-revoked": {
      exposedBy: [...leaderChanges, "reboot-leader"],
      plant: ({ lab, leader }) => lab.run(leader, sql("REVOKE REPLICATION SLAVE ON *.* FROM repl")),
    },
    "application-locked-on-replicas": changeReplicas(dialect.locally("ALTER USER app ACCOUNT LOCK")),
    "replication-locked-on-replicas": changeReplicas(dialect.locally("ALTER USER repl ACCOUNT LOCK")),
    "commits-wait-for-ever": {
      exposedBy: ["lose-two", "lose-leader"],
      plant: (site) => runOnAll(site, sql(`SET GLOBAL rpl_semi_sync_${source}_timeout = 3600000`)),
    },
    "lazy-flush": {
      exposedBy: ["crash-leader", "lose-leader"],
      plant: (site) =>
        runOnAll(
          site,
          sql(
            `SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0, GLOBAL rpl_semi_sync_${source}_enabled = OFF`,
          ),
        ),
    },
    "appliers-stopped": changeReplicas("STOP REPLICA SQL_THREAD"),
    "receivers-stopped": changeReplicas("STOP REPLICA IO_THREAD"),
    "primary-read-only-next": {
      exposedBy: ["reboot-leader", "lose-leader"],
      plant: ({ lab, leader }) => lab.run(leader, addOption("read_only = ON")),
    },
    "unit-disabled": disableUnit(unit),
    "environment-file-missing": requireMissingFile(unit),
    "unknown-option": breakNextStart(addOption("innodb_bufer_pool_size = 64M")),
    "replication-not-started-next": breakNextStart(addOption(`skip_${replica}_start`)),
    "listens-locally-next": breakNextStart(addOption("bind_address = 127.0.0.1")),
    "replica-writable-next": breakNextStart(`sed -i /read_only/d ${optionFile}`),
    "third-stopped": stopOnThird(unit),
  };
}

function defineTarget(base: DrillTarget, dialect: Dialect): RefereeTarget {
  const { hosts, optionFile, source, replica, changeSource } = dialect;
  return {
    ...base,
    ports: [3306],
    partCount: 6,
    patienceMs: 25_000,
    restartAction: "mysql/restart-server",
    weaknesses: listWeaknesses(dialect),
    prepare: async (lab) => {
      // A failover is refused until the replicas have noticed the loss of their source.
      const timeout = `${replica}_net_timeout = 10`;
      await runOnAll({ lab, hosts }, `echo '${timeout}' >> ${optionFile} && ${sql(`SET GLOBAL ${timeout}`)}`);
      const reconnect = `STOP REPLICA; ${changeSource} ${source}_heartbeat_period = 2; START REPLICA`;
      await runOnAll({ lab, hosts: hosts.slice(1) }, sql(reconnect));
    },
  };
}

export const mariadb = defineTarget(mariadbTarget, {
  ...mariadbFlavour,
  ignoreTable: "STOP REPLICA; SET GLOBAL replicate_ignore_table = 'lab.t'; START REPLICA",
  locally: (statement) => `SET sql_log_bin = 0; ${statement}`,
});

export const mysql = defineTarget(mysqlTarget, {
  ...mysqlFlavour,
  ignoreTable: "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = (lab.t)",
  locally: (statement) =>
    `SET sql_log_bin = 0; SET GLOBAL super_read_only = OFF; ${statement}; SET GLOBAL super_read_only = ON`,
});
