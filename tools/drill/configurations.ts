import type { Lab } from "../lab/start-lab";
import type { Configuration, ConfigurationChoices } from "./draw";

/** The settings that a round draws for a cluster, and how to apply them to a new lab. */
export interface Configurator {
  readonly choices: ConfigurationChoices;
  apply(lab: Lab, configuration: Configuration): Promise<void>;
}

const runSql = (lab: Lab, host: string, statements: readonly string[]): Promise<string> =>
  lab.run(
    host,
    `cd / && runuser -u postgres -- psql -qAtX -v ON_ERROR_STOP=1 <<'END'\n${statements.join(";\n")};\nEND`,
  );

export const postgresqlConfigurator: Configurator = {
  choices: {
    synchronous: ["off", "ANY 1", "FIRST 1"],
    names: ["hosts", "sites"],
    password: ["pgpass", "conninfo"],
    slots: ["on", "off"],
    p3: ["direct", "delayed", "cascading"],
    replicationTimeout: ["60s", "10s"],
  },
  apply: async (lab, { synchronous = "off", names, password, slots, p3, replicationTimeout = "60s" }) => {
    const getName = (host: string): string => (names === "sites" ? `site_${host}` : host);
    const hosts = lab.hosts.map(({ name }) => name);
    const listed = synchronous === "off" ? "" : `${synchronous} (${hosts.map(getName).join(", ")})`;
    const unusedSlots = slots === "off" ? ["slot_p2", "slot_p3"] : p3 === "cascading" ? ["slot_p3"] : [];
    for (const host of hosts.toReversed()) {
      const upstream = lab.host(host === "p3" && p3 === "cascading" ? "p2" : "p1").address;
      const secret = password === "conninfo" ? " password=replicator" : "";
      const settings = {
        synchronous_standby_names: listed,
        wal_receiver_timeout: replicationTimeout,
        wal_sender_timeout: replicationTimeout,
        ...(host !== "p1" && {
          primary_conninfo: `host=${upstream} user=replicator application_name=${getName(host)}${secret}`,
        }),
        ...(unusedSlots.includes(`slot_${host}`) && { primary_slot_name: "" }),
        ...(host === "p3" && p3 === "delayed" && { recovery_min_apply_delay: "1h" }),
      };
      const changes = Object.entries(settings).map(([name, value]) => `alter system set ${name} = '${value}'`);
      await runSql(lab, host, [...changes, "select pg_reload_conf()"]);
    }
    for (const slot of unusedSlots)
      await runSql(lab, "p1", [
        "set statement_timeout = '60s'",
        `do $$ begin while (select active from pg_replication_slots where slot_name = '${slot}') loop
           perform pg_sleep(0.1); end loop; end $$`,
        `select pg_drop_replication_slot('${slot}')`,
      ]);
  },
};

export const patroniConfigurator: Configurator = {
  choices: { synchronous: ["off", "on", "strict"], ttl: ["20", "30"], failsafe: ["off", "on"] },
  apply: async (lab, { synchronous, ttl, failsafe }) => {
    const settings = JSON.stringify({
      synchronous_mode: synchronous !== "off",
      synchronous_mode_strict: synchronous === "strict",
      ttl: Number(ttl),
      failsafe_mode: failsafe === "on",
    });
    await lab.run("t1", `curl -sf -X PATCH -d '${settings}' http://127.0.0.1:8008/config`);
  },
};

export const sentinelConfigurator: Configurator = {
  choices: { downAfterMs: ["3000", "8000"], s3Priority: ["100", "10", "0"] },
  apply: async (lab, { downAfterMs = "3000", s3Priority = "100" }) => {
    for (const { name } of lab.hosts)
      await lab.run(name, `redis-cli -e -p 26379 sentinel set mymaster down-after-milliseconds ${downAfterMs}`);
    await lab.run("s3", `redis-cli -e config set replica-priority ${s3Priority} && redis-cli -e config rewrite`);
  },
};
