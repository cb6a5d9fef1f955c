// What a sequence draws for MariaDB and MySQL.
import { buildMysqlCommand, mysqlLogins, waitForServers } from "../../lab/clusters/mysql-host";
import type { Lab } from "../../lab/start-lab";
import type { Configuration } from "../drill-target";
import { foreignChannel, mariadbFlavour, startsAllWritable, type Flavour } from "../targets/mysql";
import { buildAppendScript } from "./configurations";
import type { Opening } from "./draw";
import type { RelayLogScripts, SequenceRules } from "./target";

/** Long enough to last into the failover of most rounds. */
const backupSeconds = 30;

const choices = {
  semiSync: ["off", "AFTER_SYNC", "AFTER_SYNC", "AFTER_COMMIT", "off"],
  semiSyncTimeoutMs: ["1000", "10000", "3600000"],
  /** The servers whose option file makes them read-only. The others get their role from SET GLOBAL after the boot. */
  readOnlyInFile: ["replicas", "replicas", "all", "none"],
  third: ["direct", "direct", "delayed", "cascading", "multi-source", "filtered", "by position"],
  /** A pair of masters has a read-only standby. The client could not tell which of two writable ones to use. */
  second: ["replica", "replica", "standby master"],
  positioning: ["GTIDs", "GTIDs", "files"],
  /** The client's table passes every filter, so a filter excuses no lost row. */
  binlogFilter: ["none", "none", "none", "binlog_do_db = lab", "binlog_ignore_db = scratch"],
  backupOn: ["none", "none", "second", "third"],
  replicationTimeoutSeconds: ["60", "10", "5"],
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
    // MySQL refuses this during a backup.
    stopApplier: `${buildMysqlCommand(`STOP ${replica} SQL_THREAD`)} || systemctl is-active backup`,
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
  const isReadOnly = readOnlyInFile === "all" || (!startsAllWritable(configuration) && !isPrimary);
  const { binlogFilter = "none", positioning, third } = configuration;
  return `sed -i -E '/^(rpl_semi_sync_|${readOnlyVariable} )/d' ${optionFile}
${buildAppendScript(optionFile, [
  `${replica}_net_timeout = ${replicationTimeoutSeconds}`,
  // Each login that the client gives up on a frozen server counts as an error, and 100 errors would block the client.
  "max_connect_errors = 1000000",
  ...(binlogFilter === "none" ? [] : [binlogFilter]),
  ...(third === "filtered" && host === hosts[2] ? ["replicate_ignore_db = scratch"] : []),
  ...(flavour === mariadbFlavour
    ? // The drill reads the client's rows from the relay log.
      ["plugin_load_add = metadata_lock_info", "binlog_format = ROW"]
    : positioning === "files"
      ? ["gtid_mode = OFF"]
      : []),
  ...(semiSync === "off" ? [] : semiSyncOptions),
  ...(isReadOnly ? [`${readOnlyVariable} = ON`] : []),
])}`;
}

async function applyRoles(flavour: Flavour, lab: Lab, configuration: Configuration): Promise<void> {
  const { source, replica, changeSource, readOnlyVariable, hosts } = flavour;
  const [first, second, third] = hosts;
  const { user, password } = mysqlLogins.replication;
  const sql = (host: string, statements: string): Promise<string> => lab.run(host, buildMysqlCommand(statements));
  // All servers have the same data, and the client has not started.
  const follow = async (host: string, from: string, shape = "direct"): Promise<void> => {
    const [file, offset] = (await sql(from, flavour.showLogStatus)).split("\t");
    const options = [
      `${source}_host = '${lab.host(from).address}', ${source}_user = '${user}', ${source}_password = '${password}', ${source}_connect_retry = 1`,
      `${source}_heartbeat_period = ${Number(configuration["replicationTimeoutSeconds"]) / 2}`,
      configuration["positioning"] === "files" || shape === "by position"
        ? `${flavour.byPosition}, ${source}_log_file = '${file}', ${source}_log_pos = ${offset}`
        : flavour.byGtid,
      ...(shape === "delayed" ? [`${source}_delay = 3600`] : []),
    ];
    await sql(host, `STOP ${replica}; ${changeSource} ${options.join(", ")}; START ${replica}`);
  };
  await waitForServers(
    lab.run,
    hosts.map((host) => lab.host(host)),
  );
  await Promise.all(
    hosts.map((host) => sql(host, `SET GLOBAL ${host === first ? "read_only = OFF" : `${readOnlyVariable} = ON`}`)),
  );
  await Promise.all([
    follow(second, first),
    follow(third, configuration["third"] === "cascading" ? second : first, configuration["third"]),
  ]);
  if (configuration["second"] === "standby master") {
    if (flavour === mariadbFlavour) await sql(first, "SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos");
    await follow(first, second);
  }
  if (configuration["third"] === "multi-source") {
    const address = `${source}_host = '127.0.0.1', ${source}_port = 3307, ${source}_user = '${user}'`;
    await sql(
      third,
      flavour === mariadbFlavour
        ? `CHANGE MASTER '${foreignChannel}' TO ${address}`
        : `${changeSource} ${address} FOR CHANNEL '${foreignChannel}'`,
    );
  }
  const backedUp = { second, third }[configuration["backupOn"] ?? ""];
  if (backedUp !== undefined)
    await lab.run(
      backedUp,
      `systemd-run --quiet --unit backup ${buildMysqlCommand(`${flavour.backupLock}; DO SLEEP(${backupSeconds})`)}`,
    );
}

export function defineMysqlRules(flavour: Flavour): SequenceRules {
  return {
    configurator: {
      choices,
      promptDetection: { replicationTimeoutSeconds: "5" },
      buildScript: (_lab, host, configuration) => buildOptionsScript(flavour, host, configuration),
      applyAfterBoot: (lab, configuration) => applyRoles(flavour, lab, configuration),
    },
    failovers: ["mysql/failover"],
    opening,
    relayLog: buildRelayLogScripts(flavour),
    comparesReplicas: true,
  };
}
