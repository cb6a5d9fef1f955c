import { createConnection, type RowDataPacket } from "mysql2/promise";
import { waitForOutput } from "../lab/clusters/cluster-recipe";
import { mariadbOptionFile } from "../lab/clusters/mariadb";
import { mysqlOptionFile } from "../lab/clusters/mysql";
import { buildMysqlCommand, mysqlLogins, waitForServers } from "../lab/clusters/mysql-host";
import type { Lab } from "../lab/start-lab";
import { buildAppendScript, type Configurator } from "./configurations";
import type { Configuration, Opening } from "./draw";
import { mariadbProcess, mysqlProcess, type ServerProcess } from "./process-control";
import type { DrillClient, DrillTarget, RelayLogScripts } from "./drill-target";
import { responseTimeoutMs } from "./writes";

/** What differs between the lab's MariaDB and MySQL clusters. */
interface Flavour {
  readonly server: ServerProcess;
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
}

const mariadb: Flavour = {
  server: mariadbProcess,
  hosts: ["ma1", "ma2", "ma3"],
  optionFile: mariadbOptionFile,
  source: "master",
  replica: "slave",
  changeSource: "CHANGE MASTER TO",
  readOnlyVariable: "read_only",
  transactionReadOnlyVariable: "tx_read_only",
  statusPrivilege: "SLAVE MONITOR",
};

const mysql: Flavour = {
  server: mysqlProcess,
  hosts: ["my1", "my2", "my3"],
  optionFile: mysqlOptionFile,
  source: "source",
  replica: "replica",
  changeSource: "CHANGE REPLICATION SOURCE TO",
  readOnlyVariable: "super_read_only",
  transactionReadOnlyVariable: "transaction_read_only",
  statusPrivilege: "REPLICATION CLIENT",
};

const choices = {
  semiSync: ["off", "AFTER_SYNC", "AFTER_SYNC", "AFTER_COMMIT", "off"],
  semiSyncTimeoutMs: ["1000", "10000", "3600000"],
  /** The servers whose option file makes them read-only. The others get their role from SET GLOBAL after the boot. */
  readOnlyInFile: ["replicas", "replicas", "all", "none"],
  third: ["direct", "direct", "delayed", "cascading"],
  replicationTimeoutSeconds: ["60", "10", "5"],
  login: ["root", "root", "sudo"],
};

/**
 * Leads up to a failover. Freely drawn steps seldom do: a primary that is cut off from its replicas still takes writes,
 * systemd restarts a killed one, and Evenkeel's first advice for a stopped one is to start it.
 */
const opening: Opening = [
  {
    none: 12,
    "switch-over": 5,
    "replica-stalled": 3,
    "replica-cut-off": 2,
    "replica-killed": 2,
    "replica-switched-off": 1,
    "replica-misses-failover": 3,
  },
  { none: 4, "appliers-stopped": 3, "appliers-blocked": 2, "replication-stopped": 2, "leader-cut-off": 1 },
  { "leader-killed": 7, "leader-killed-for-good": 10, "leader-switched-off": 2, "leader-hung": 1 },
  { none: 5, "restart-evenkeel": 1 },
  { "fail-over": 1 },
];

// BEGIN (START TRANSACTION in MariaDB)
// ### INSERT INTO `lab`.`t`
// ### SET
// ###   @1=57
// COMMIT/*!*/;
const printCommittedIdsProgram = String.raw`/^(BEGIN|START TRANSACTION)/ { ids = "" } sub(/^###   @1=/, "") { ids = ids $1 "\n" }
/^COMMIT/ { printf "%s", ids; ids = "" }`;

/** The relay log is read from its files, so that the drill does not rely on the GTIDs that Evenkeel goes by. */
function buildRelayLogScripts({ replica }: Flavour): RelayLogScripts {
  return {
    read: `command -v mysqlbinlog >/dev/null && for file in /var/lib/mysql/relay.[0-9]*; do
mysqlbinlog --no-defaults --verbose --base64-output=decode-rows "$file"; done | awk '${printCommittedIdsProgram}'`,
    stopApplier: buildMysqlCommand(`STOP ${replica} SQL_THREAD`),
    stopReceiver: buildMysqlCommand(`STOP ${replica} IO_THREAD`),
    blockApplier: `systemd-run --quiet ${buildMysqlCommand("LOCK TABLES lab.t READ; DO SLEEP(15)")}`,
  };
}

function buildOptionsScript(flavour: Flavour, host: string, configuration: Configuration): string {
  const { source, replica, optionFile, readOnlyVariable, hosts } = flavour;
  const { semiSync, semiSyncTimeoutMs, readOnlyInFile, replicationTimeoutSeconds } = configuration;
  const isPrimary = host === hosts[0];
  const semiSyncOptions = [
    `rpl_semi_sync_${replica}_enabled = ON`,
    `rpl_semi_sync_${source}_wait_point = ${semiSync}`,
    `rpl_semi_sync_${source}_timeout = ${semiSyncTimeoutMs}`,
    ...(isPrimary ? [`rpl_semi_sync_${source}_enabled = ON`] : []),
  ];
  const isReadOnly = readOnlyInFile === "all" || (readOnlyInFile === "replicas" && !isPrimary);
  return `sed -i -E '/^(rpl_semi_sync_|${readOnlyVariable} )/d' ${optionFile}
${buildAppendScript(optionFile, [
  `${replica}_net_timeout = ${replicationTimeoutSeconds}`,
  // Each login that the client gives up on a frozen server counts as an error, and 100 errors would block the client.
  "max_connect_errors = 1000000",
  ...(semiSync === "off" ? [] : semiSyncOptions),
  ...(isReadOnly ? [`${readOnlyVariable} = ON`] : []),
])}`;
}

async function applyRoles(flavour: Flavour, lab: Lab, configuration: Configuration): Promise<void> {
  const { source, replica, changeSource, readOnlyVariable, hosts } = flavour;
  const [first, second, third] = hosts;
  const buildReplicaSql = (host: string): string => {
    const shape = host === third ? configuration["third"] : "direct";
    const options = [
      `${source}_heartbeat_period = ${Number(configuration["replicationTimeoutSeconds"]) / 2}`,
      ...(shape === "delayed" ? [`${source}_delay = 3600`] : []),
      ...(shape === "cascading" ? [`${source}_host = '${lab.host(second).address}'`] : []),
    ];
    return `SET GLOBAL ${readOnlyVariable} = ON; STOP ${replica}; ${changeSource} ${options.join(", ")}; START ${replica}`;
  };
  // In this order, each replica finds its source running.
  for (const host of hosts) {
    await waitForServers(lab.run, [lab.host(host)]);
    await lab.run(host, buildMysqlCommand(host === first ? "SET GLOBAL read_only = OFF" : buildReplicaSql(host)));
  }
}

const readOnlyServerError = 1290;

/**
 * The client writes to every server that lets it, as a proxy that goes by `read_only` would. Where no option file has
 * `read_only`, any restart makes a replica writable, so the client there also avoids servers that have a source.
 */
async function connectToMysql(flavour: Flavour, host: string, configuration: Configuration): Promise<DrillClient> {
  const connection = await createConnection({
    host,
    ...mysqlLogins.application,
    connectTimeout: responseTimeoutMs,
    allowPublicKeyRetrieval: true,
  });
  const close = (): void => connection.destroy();
  connection.on("error", close);
  const query = async (sql: string) =>
    (await connection.query<RowDataPacket[]>({ sql, timeout: responseTimeoutMs }))[0];
  const isAvoided = async (): Promise<boolean> =>
    configuration["readOnlyInFile"] === "none" && (await query(`SHOW ${flavour.replica} STATUS`)).length > 0;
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
  const configurator: Configurator = {
    choices,
    buildScript: (_lab, host, configuration) => buildOptionsScript(flavour, host, configuration),
    applyAfterBoot: (lab, configuration) => applyRoles(flavour, lab, configuration),
  };
  const grant = `GRANT ${flavour.statusPrivilege} ON *.* TO ${mysqlLogins.application.user}`;
  return {
    ...flavour.server,
    engine: "mysql",
    hosts: flavour.hosts,
    configurator,
    switchover: "mysql/switchover",
    failovers: ["mysql/failover"],
    attestedFailover: "mysql/failover-on-attestation",
    opening,
    relayLog: buildRelayLogScripts(flavour),
    comparesReplicas: true,
    keptScript: buildMysqlCommand("SELECT n FROM lab.t"),
    prepare: async (lab) => {
      const [primary, ...replicas] = flavour.hosts;
      await lab.run(primary, buildMysqlCommand(grant));
      const showGrants = buildMysqlCommand(`SHOW GRANTS FOR ${mysqlLogins.application.user}`);
      for (const host of replicas) await waitForOutput(lab.run, host, showGrants, flavour.statusPrivilege);
    },
    connect: (address, configuration = {}) => connectToMysql(flavour, address, configuration),
  };
}

export const mariadbTarget = defineTarget(mariadb);
export const mysqlTarget = defineTarget(mysql);
