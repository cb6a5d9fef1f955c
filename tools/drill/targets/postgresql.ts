import pg from "pg";
import type { DrillClient, DrillTarget } from "../drill-target";
import { responseTimeoutMs } from "../writes";

export const password = "postgres";

export const buildPsqlCommand = (statement: string): string =>
  `cd / && runuser -u postgres -- psql -qAtX -c "${statement}"`;

export async function connectToPostgres(host: string, user: string): Promise<DrillClient> {
  const client = new pg.Client({
    host,
    user,
    database: "postgres",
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
    read: async () => {
      const { rows } = await client.query<{ ids: number[]; standby: boolean }>(
        "select array(select id from drill) as ids, pg_is_in_recovery() as standby",
      );
      return { ids: new Set(rows[0]?.ids), isLeader: rows[0]?.standby === false };
    },
  };
}

function defineTarget(engine: string, unit: string, hosts: DrillTarget["hosts"]): DrillTarget {
  return {
    engine,
    unit,
    hosts,
    switchover: `${engine}/switchover`,
    keptScript: buildPsqlCommand("select id from drill"),
    prepare: async (lab) => {
      for (const host of hosts) {
        const append = `umask 077 && echo "*:*:*:postgres:${password}" >> /var/lib/postgresql/.pgpass`;
        await lab.run(host, `runuser -u postgres -- sh -c '${append}'`);
        if ((await lab.run(host, buildPsqlCommand("select pg_is_in_recovery()"))).trim() === "f")
          await lab.run(
            host,
            buildPsqlCommand(`alter role postgres password '${password}'; create table drill (id int)`),
          );
      }
    },
    connect: (host) => connectToPostgres(host, "postgres"),
  };
}

export const postgresql: DrillTarget = {
  ...defineTarget("postgresql", "postgresql@15-main", ["p1", "p2", "p3"]),
  attestedFailover: "postgresql/failover-on-attestation",
};

export const patroni = defineTarget("patroni", "patroni", ["t1", "t2", "t3"]);
