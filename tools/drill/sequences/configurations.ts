import type { Lab } from "../../lab/start-lab";
import type { Configuration } from "../drill-target";
import type { ConfigurationChoices } from "./draw";

/** The settings that a round draws for a cluster, and how to apply them to the cluster's saved state. */
export interface Configurator {
  readonly choices: ConfigurationChoices;
  /** The settings with which a replica soon notices a dead leader. Until then a failover is refused. */
  readonly promptDetection?: Configuration;
  /** Returns a shell script that changes the files of one host before the host boots. */
  buildScript(lab: Lab, host: string, configuration: Configuration): string;
  /** Applies the settings that are not kept in files, and waits until they are in effect. */
  applyAfterBoot?(lab: Lab, configuration: Configuration): Promise<void>;
  /** Returns true if the engine's own failover must not lose writes or let two servers acknowledge them. */
  isLossless?(configuration: Configuration): boolean;
}

export const buildAppendScript = (path: string, lines: readonly string[]): string =>
  `cat >> ${path} <<'END'\n${lines.join("\n")}\nEND`;

export const postgresqlConfigurator: Configurator = {
  choices: {
    synchronous: ["off", "off", "ANY 1", "FIRST 1"],
    names: ["hosts", "sites"],
    password: ["pgpass", "conninfo"],
    slots: ["on", "off"],
    p3: ["direct", "direct", "delayed", "cascading"],
    replicationTimeout: ["60s", "10s", "5s"],
  },
  promptDetection: { replicationTimeout: "5s" },
  buildScript: (lab, host, { synchronous = "off", names, password, slots, p3, replicationTimeout = "60s" }) => {
    const directory = "/var/lib/postgresql/15/main";
    const getName = (one: string): string => (names === "sites" ? `site_${one}` : one);
    const listed = synchronous === "off" ? "" : `${synchronous} (${["p1", "p2", "p3"].map(getName).join(", ")})`;
    const unusedSlots = slots === "off" ? ["slot_p2", "slot_p3"] : p3 === "cascading" ? ["slot_p3"] : [];
    const upstream = lab.host(host === "p3" && p3 === "cascading" ? "p2" : "p1").address;
    const secret = password === "conninfo" ? " password=replicator" : "";
    const settings = Object.entries({
      synchronous_standby_names: listed,
      wal_receiver_timeout: replicationTimeout,
      wal_sender_timeout: replicationTimeout,
      wal_retrieve_retry_interval: "1s",
      // Its commits, also on the catalogs, would be counted as lost with the client's.
      autovacuum: "off",
      ...(host !== "p1" && {
        primary_conninfo: `host=${upstream} user=replicator application_name=${getName(host)}${secret}`,
      }),
      ...(unusedSlots.includes(`slot_${host}`) && { primary_slot_name: "" }),
      ...(host === "p3" && p3 === "delayed" && { recovery_min_apply_delay: "1h" }),
    });
    const file = `${directory}/postgresql.auto.conf`;
    return [
      ...settings.map(([name]) => `sed -i '/^${name} /d' ${file}`),
      buildAppendScript(
        file,
        settings.map(([name, value]) => `${name} = '${value}'`),
      ),
      ...unusedSlots.map((slot) => `rm -rf ${directory}/pg_replslot/${slot}`),
    ].join("\n");
  },
};

export const patroniConfigurator: Configurator = {
  // Patroni 3.0 accepts a ttl of 10. Later versions raise it to 20.
  choices: { synchronous: ["off", "on", "strict"], ttl: ["10", "10", "10", "10", "10", "20"], failsafe: ["off", "on"] },
  buildScript: () => "",
  applyAfterBoot: async (lab, { synchronous, ttl, failsafe }) => {
    const settings = JSON.stringify({
      synchronous_mode: synchronous !== "off",
      synchronous_mode_strict: synchronous === "strict",
      ttl: Number(ttl),
      failsafe_mode: failsafe === "on",
    });
    const retry = "curl -sf --retry 60 --retry-delay 1 --retry-all-errors";
    await lab.run("t1", `${retry} -X PATCH -d '${settings}' http://127.0.0.1:8008/config`);
    if (synchronous === "off") return;
    const isChosen = "curl -s -m 2 http://127.0.0.1:8008/cluster | grep -q sync_standby";
    await lab.run("t1", `for _ in $(seq 120); do ${isChosen} && exit; sleep 0.5; done; exit 1`);
  },
  isLossless: ({ synchronous }) => synchronous !== "off",
};

export const sentinelConfigurator: Configurator = {
  choices: {
    downAfterMs: ["2000", "3000", "3000", "8000"],
    failoverTimeoutMs: ["5000", "10000"],
    s3Priority: ["100", "10", "0"],
    minReplicas: ["0", "1"],
  },
  buildScript: (_lab, host, { downAfterMs, failoverTimeoutMs, s3Priority, minReplicas }) => `
sed -i -e '/^sentinel down-after-milliseconds /s/[0-9]*$/${downAfterMs}/' \\
  -e '/^sentinel failover-timeout /s/[0-9]*$/${failoverTimeoutMs}/' /etc/redis/sentinel.conf
${buildAppendScript("/etc/redis/redis.conf", [
  "appendfsync everysec",
  `min-replicas-to-write ${minReplicas}`,
  "min-replicas-max-lag 2",
  `replica-priority ${host === "s3" ? s3Priority : "100"}`,
])}`,
};

export const redisClusterConfigurator: Configurator = {
  choices: {
    nodeTimeoutMs: ["2000", "3000", "5000"],
    fullCoverage: ["yes", "no"],
    validityFactor: ["10", "0"],
    noFailover: ["no", "no", "no", "yes"],
  },
  buildScript: (_lab, _host, { nodeTimeoutMs, fullCoverage, validityFactor, noFailover }) =>
    buildAppendScript("/etc/redis/redis.conf", [
      `cluster-node-timeout ${nodeTimeoutMs}`,
      `cluster-require-full-coverage ${fullCoverage}`,
      `cluster-replica-validity-factor ${validityFactor}`,
      `cluster-replica-no-failover ${noFailover}`,
    ]),
};
