import { once } from "node:events";
import { connect } from "node:net";
import pg from "pg";
import type { Lab } from "../lab/start-lab";
import { patroniConfigurator, postgresqlConfigurator, sentinelConfigurator, type Configurator } from "./configurations";

export const password = "postgres";
const responseTimeoutMs = 2_000;

export interface DrillClient {
  /** Resolves to whether the server acknowledged the write. Rejects if the connection is no longer usable. */
  write(id: number): Promise<boolean>;
  close(): void;
}

/** A lab cluster that a drill can run against, registered under its recipe name. */
export interface DrillTarget {
  /** The engine ID, if it differs from the recipe name. */
  readonly engine?: string;
  readonly hosts: readonly [string, ...string[]];
  readonly unit: string;
  readonly configurator: Configurator;
  /** The action that hands leadership over as planned. */
  readonly switchover: string;
  /** The action that replaces an unreachable leader on the operator's word. */
  readonly attestedFailover?: string;
  /** How long the engine's own failover can take. Absent if it has none. */
  readonly failoverMs?: number;
  prepare(lab: Lab): Promise<void>;
  connect(address: string): Promise<DrillClient>;
  /** A shell command that prints the IDs stored on a server, one per line. */
  readonly keptScript: string;
}

const buildPsqlCommand = (statement: string): string => `cd / && runuser -u postgres -- psql -qAtX -c "${statement}"`;

function definePostgresTarget(
  hosts: DrillTarget["hosts"],
  unit: string,
): Omit<DrillTarget, "configurator" | "switchover"> {
  return {
    hosts,
    unit,
    keptScript: buildPsqlCommand("select id from drill"),
    prepare: async (lab) => {
      for (const { name: host } of lab.hosts) {
        await lab.run(host, `echo '*:*:*:postgres:${password}' >> /var/lib/postgresql/.pgpass`);
        if ((await lab.run(host, buildPsqlCommand("select pg_is_in_recovery()"))).trim() === "f")
          await lab.run(
            host,
            buildPsqlCommand(`alter role postgres password '${password}'; create table drill (id int)`),
          );
      }
    },
    connect: async (host) => {
      const client = new pg.Client({
        host,
        user: "postgres",
        password,
        connectionTimeoutMillis: responseTimeoutMs,
        query_timeout: responseTimeoutMs,
      });
      const close = (): void => void client.connection.stream.destroy();
      client.on("error", close);
      await client.connect();
      return {
        close,
        write: async (id) => {
          // Check the role first, because a standby would log every rejected write.
          const { rows } = await client.query<{ standby: boolean }>("select pg_is_in_recovery() as standby");
          return rows[0]?.standby === false && (await client.query(`insert into drill values (${id})`)).rowCount === 1;
        },
      };
    },
  };
}

const sentinelTarget: DrillTarget = {
  hosts: ["s1", "s2", "s3"],
  unit: "redis-server",
  configurator: sentinelConfigurator,
  switchover: "redis-sentinel/failover",
  failoverMs: 20_000,
  keptScript: "redis-cli smembers drill",
  prepare: async (lab) => {
    // Without appendonly, a restarted master has no data. Without min-replicas-to-write, a partitioned master keeps
    // accepting writes alongside the new master.
    const settings = "appendonly yes appendfsync always min-replicas-to-write 1 min-replicas-max-lag 1";
    for (const { name: host } of lab.hosts)
      await lab.run(host, `redis-cli config set ${settings} && redis-cli config rewrite`);
  },
  connect: (host) => {
    const socket = connect({ host, port: 6379 }).on("error", () => socket.destroy());
    return Promise.resolve({
      close: () => void socket.destroy(),
      write: async (id) => {
        socket.write(`SADD drill ${id}\r\n`);
        return String(await once(socket, "data", { signal: AbortSignal.timeout(responseTimeoutMs) })) === ":1\r\n";
      },
    });
  },
};

const patroniTarget: DrillTarget = {
  ...definePostgresTarget(["t1", "t2", "t3"], "patroni"),
  engine: "patroni",
  configurator: patroniConfigurator,
  switchover: "patroni/switchover",
  failoverMs: 40_000,
};

export const drillTargets: Readonly<Record<string, DrillTarget>> = {
  postgresql: {
    ...definePostgresTarget(["p1", "p2", "p3"], "postgresql@15-main"),
    configurator: postgresqlConfigurator,
    switchover: "postgresql/switchover",
    attestedFailover: "postgresql/failover-on-attestation",
  },
  patroni: patroniTarget,
  "patroni-4": patroniTarget,
  "redis-sentinel": sentinelTarget,
};
