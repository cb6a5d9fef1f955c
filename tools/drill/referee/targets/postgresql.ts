import { waitForOutput } from "../../../lab/clusters/cluster-recipe";
import { buildPsqlCommand as psql, connectToPostgres, password, postgresql as target } from "../../targets/postgresql";
import type { EventName, RefereeTarget, Weakness } from "../target";
import {
  breakNextStart,
  disableUnit,
  hostLosses,
  leaderChanges,
  mountByHand,
  requireMissingFile,
  runOnAll,
  runOnReplicas,
  startWork,
  stopOnThird,
} from "./common";

const { unit, hosts } = target;
const configuration = "/etc/postgresql/15/main";
const reload = psql("select pg_reload_conf()");
const set = (setting: string): string => `${psql(`alter system set ${setting}`)} && ${reload}`;

function runOnPrimary(exposedBy: readonly EventName[], script: string): Weakness {
  return { exposedBy, plant: ({ lab, leader }) => lab.run(leader, script) };
}

function changeStandbys(script: string): Weakness {
  return { exposedBy: leaderChanges, plant: (site) => runOnReplicas(site, script) };
}

const weaknesses: RefereeTarget["weaknesses"] = {
  "mounted-by-hand": mountByHand(unit, "/var/lib/postgresql/15/main"),
  "backup-running": startWork("backup", "--uid postgres pg_basebackup -D /tmp/backup -c fast -X none -r 32k"),
  "unlogged-table": {
    ...runOnPrimary(leaderChanges, psql("create unlogged table sessions as select generate_series(1, 5000) as id")),
    hasData: async ({ lab }, leader) => Number(await lab.run(leader, psql("select count(*) from sessions"))) === 5000,
  },
  "asynchronous-role": runOnPrimary(["crash-leader"], psql("alter role app set synchronous_commit = off")),
  "replication-password-expired": runOnPrimary(
    [...leaderChanges, "reboot-second"],
    psql("alter role replicator valid until '2020-01-01'"),
  ),
  "replication-password-changed": runOnPrimary(
    [...leaderChanges, "reboot-leader"],
    psql("alter role replicator password 'new'"),
  ),
  "replication-role-without-login": runOnPrimary(
    [...leaderChanges, "restart-second"],
    psql("alter role replicator nologin"),
  ),
  "standbys-refuse-replication": changeStandbys(
    `sed -i '/^host replication replicator/d' ${configuration}/pg_hba.conf && ${reload}`,
  ),
  "standbys-refuse-application": changeStandbys(
    `sed -i '1i host all app all reject' ${configuration}/pg_hba.conf && ${reload}`,
  ),
  "standbys-read-only": changeStandbys(set("default_transaction_read_only = on")),
  "standbys-wait-for-absent-standby": {
    ...changeStandbys(set("synchronous_standby_names = 'retired'")),
    group: "synchronous",
  },
  "one-synchronous-standby": {
    ...runOnPrimary(["lose-second", "restart-second"], set("synchronous_standby_names = 'p2'")),
    group: "synchronous",
  },
  "two-synchronous-standbys": {
    exposedBy: hostLosses,
    group: "synchronous",
    plant: (site) => runOnAll(site, set("synchronous_standby_names = 'ANY 2 (p1, p2, p3)'")),
  },
  "replay-paused": changeStandbys(psql("select pg_wal_replay_pause()")),
  "unit-disabled": disableUnit("postgresql"),
  "manual-start": breakNextStart(`echo manual > ${configuration}/start.conf`),
  "environment-file-missing": requireMissingFile(unit),
  "library-missing": breakNextStart(psql("alter system set shared_preload_libraries = 'removed'")),
  "listens-locally-next": breakNextStart(psql("alter system set listen_addresses = 'localhost'")),
  "too-few-connections-next": breakNextStart(psql("alter system set max_connections = 30")),
  "hba-broken": breakNextStart(`echo 'host all all nonsense' >> ${configuration}/pg_hba.conf`),
  "standby-signal-removed": breakNextStart("rm /var/lib/postgresql/15/main/standby.signal"),
  "third-stopped": stopOnThird(unit),
};

/** The client has an account of its own, because some weaknesses do not affect a superuser. */
export const postgresql: RefereeTarget = {
  ...target,
  ports: [5432],
  partCount: 6,
  patienceMs: 20_000,
  restartAction: "postgresql/restart-server",
  weaknesses,
  prepare: async (lab) => {
    await runOnAll(
      { lab, hosts },
      `${set("wal_receiver_timeout = '10s'")} && ${set("wal_retrieve_retry_interval = '1s'")}`,
    );
    await lab.run(
      "p1",
      psql(`create role app login password '${password}'; create table drill (id int); grant all on drill to app`),
    );
    for (const host of hosts) await waitForOutput(lab.run, host, psql("select count(*) from drill"), /^0$/m);
  },
  connect: (address) => connectToPostgres(address, "app"),
};
