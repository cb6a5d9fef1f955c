import { connect } from "node:net";
import { createConnection, type RowDataPacket } from "mysql2/promise";
import { waitForOutput } from "../../lab/clusters/cluster-recipe";
import { mariadbOptionFile } from "../../lab/clusters/mariadb";
import { mysqlOptionFile } from "../../lab/clusters/mysql";
import { buildMysqlCommand, mysqlLogins } from "../../lab/clusters/mysql-host";
import type { Configuration, DrillClient, DrillTarget } from "../drill-target";
import { responseTimeoutMs } from "../writes";

/** The second channel of a multi-source replica. Its source is not part of the lab, so it never replicates. */
export const foreignChannel = "other_cluster";

/** What differs between the lab's MariaDB and MySQL clusters. */
export interface Flavour {
  readonly unit: string;
  readonly hosts: readonly [string, string, string];
  readonly optionFile: string;
  /** The words for the two roles in variable names and statements. */
  readonly source: "master" | "source";
  readonly replica: "slave" | "replica";
  readonly changeSource: string;
  readonly readOnlyVariable: string;
  readonly transactionReadOnlyVariable: string;
  /** The privilege for SHOW REPLICA STATUS. */
  readonly statusPrivilege: string;
  readonly showLogStatus: string;
  readonly backupLock: string;
  readonly byGtid: string;
  readonly byPosition: string;
}

export const mariadbFlavour: Flavour = {
  unit: "mariadb",
  hosts: ["ma1", "ma2", "ma3"],
  optionFile: mariadbOptionFile,
  source: "master",
  replica: "slave",
  changeSource: "CHANGE MASTER TO",
  readOnlyVariable: "read_only",
  transactionReadOnlyVariable: "tx_read_only",
  statusPrivilege: "SLAVE MONITOR",
  showLogStatus: "SHOW MASTER STATUS",
  backupLock: "BACKUP STAGE START",
  byGtid: "master_use_gtid = slave_pos",
  byPosition: "master_use_gtid = no",
};

export const mysqlFlavour: Flavour = {
  unit: "mysqld",
  hosts: ["my1", "my2", "my3"],
  optionFile: mysqlOptionFile,
  source: "source",
  replica: "replica",
  changeSource: "CHANGE REPLICATION SOURCE TO",
  readOnlyVariable: "super_read_only",
  transactionReadOnlyVariable: "transaction_read_only",
  statusPrivilege: "REPLICATION CLIENT",
  showLogStatus: "SHOW BINARY LOG STATUS",
  backupLock: "LOCK INSTANCE FOR BACKUP",
  byGtid: "source_auto_position = 1, get_source_public_key = 1",
  byPosition: "source_auto_position = 0, get_source_public_key = 1",
};

/** In a pair, both masters have a source, so only `read_only` can tell the client which one to avoid. */
export function startsAllWritable({ readOnlyInFile, second }: Configuration): boolean {
  return readOnlyInFile === "none" && second !== "standby master";
}

const readOnlyServerError = 1290;

/**
 * The client writes to every server that lets it, as a proxy that goes by `read_only` would. Where no option file has
 * `read_only`, any restart makes a replica writable, so the client there also avoids servers that have a source.
 */
async function connectToMysql(flavour: Flavour, host: string, configuration: Configuration): Promise<DrillClient> {
  // The library only half-closes its socket, which then outlives a host without power and keeps the drill from exiting.
  const stream = connect({ host, port: 3306, noDelay: true }).unref();
  const connection = await createConnection({
    stream,
    ...mysqlLogins.application,
    connectTimeout: responseTimeoutMs,
    allowPublicKeyRetrieval: true,
  });
  const close = (): void => connection.destroy();
  connection.on("error", close);
  const query = async (sql: string) =>
    (await connection.query<RowDataPacket[]>({ sql, timeout: responseTimeoutMs }))[0];
  const isAvoided = async (): Promise<boolean> =>
    startsAllWritable(configuration) && (await query(`SHOW ${flavour.replica} STATUS`)).length > 0;
  return {
    close,
    write: async (id) => {
      if (await isAvoided()) return false;
      try {
        await query(`INSERT INTO lab.t (n) VALUES (${id})`);
        return true;
      } catch (error) {
        // Any other error ends the connection. A session that began with read-only transactions would keep them.
        if ((error as { readonly errno?: number }).errno === readOnlyServerError) return false;
        throw error;
      }
    },
    read: async () => {
      const rows = await query("SELECT n FROM lab.t");
      const [state] = await query(`SELECT @@read_only OR @@global.${flavour.transactionReadOnlyVariable} AS refuses`);
      const isLeader = state?.["refuses"] === 0 && !(await isAvoided());
      return { ids: new Set(rows.map((row) => Number(row["n"]))), isLeader };
    },
  };
}

function defineTarget(flavour: Flavour): DrillTarget {
  const grant = `GRANT ${flavour.statusPrivilege} ON *.* TO ${mysqlLogins.application.user}`;
  return {
    engine: "mysql",
    unit: flavour.unit,
    hosts: flavour.hosts,
    switchover: "mysql/switchover",
    attestedFailover: "mysql/failover-on-attestation",
    keptScript: buildMysqlCommand("SELECT n FROM lab.t"),
    prepare: async (lab) => {
      const [primary, ...replicas] = flavour.hosts;
      await lab.run(primary, buildMysqlCommand(grant));
      const showGrants = buildMysqlCommand(`SHOW GRANTS FOR ${mysqlLogins.application.user}`);
      for (const host of replicas) await waitForOutput(lab.run, host, showGrants, flavour.statusPrivilege);
    },
    connect: (address, _lab, configuration = {}) => connectToMysql(flavour, address, configuration),
  };
}

export const mariadb = defineTarget(mariadbFlavour);
export const mysql = defineTarget(mysqlFlavour);
