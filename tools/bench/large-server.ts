// Shows that a poll's reads do not grow with a server's tables and sessions, by measuring at two sizes.
import { setTimeout as pause } from "node:timers/promises";
import { createConnection } from "mysql2/promise";
import pg from "pg";
import type { Cluster } from "../../contract/model/inventory";
import type { Evidence } from "../../contract/model/metric";
import { setMemoryLimit } from "../lab/hosts/cgroups";
import { checkLabRequirements, startLab, type Lab } from "../lab/start-lab";
import { discoverCluster, requireActivity, startBuiltWatch } from "./built-watch";
import { readTraffic } from "./lab-cycle";
import { printTable } from "./measure";

/** Every host has PostgreSQL's programs too. */
export const largeServerRecipe = "mariadb";
const sizes = [
  { tables: 1_000, sessions: 100 },
  { tables: 10_000, sessions: 1_000 },
];
const memoryMb = 6_000;
const intervalMs = 5_000;

interface Connection {
  query(statement: string): Promise<unknown>;
  end(): Promise<unknown>;
}

interface Subject {
  readonly title: string;
  readonly engine: string;
  readonly host: string;
  readonly setUpScript: string;
  /** Creates the table whose number stands for `&`. */
  readonly tableStatement: string;
  readonly client: string;
  readonly sleepFunction: string;
  connect(address: string): Promise<Connection>;
}

const subjects: readonly Subject[] = [
  {
    title: "PostgreSQL",
    engine: "postgresql",
    host: "ma2",
    setUpScript: `mount -t tmpfs -o size=2g tmpfs /var/lib/postgresql
pg_createcluster 15 large -p 5432 -o listen_addresses='*' -o max_connections=2000
echo 'host all shop samenet trust' >>/etc/postgresql/15/large/pg_hba.conf
systemctl start postgresql@15-large
runuser -u postgres -- psql -c 'CREATE USER shop' -c 'CREATE DATABASE shop'`,
    tableStatement: "CREATE TABLE t& (id serial PRIMARY KEY); INSERT INTO t& DEFAULT VALUES;",
    client: "runuser -u postgres -- psql -q -v ON_ERROR_STOP=1 shop",
    sleepFunction: "pg_sleep",
    connect: async (host) => {
      const client = new pg.Client({ host, user: "shop", database: "shop" });
      await client.connect();
      return client;
    },
  },
  {
    title: "MariaDB",
    engine: "mysql",
    host: "ma1",
    setUpScript: `mysql -e "SET GLOBAL max_connections = 2000; CREATE USER shop IDENTIFIED BY 'x'; CREATE DATABASE shop"
nsenter --mount --target "$(pidof mariadbd)" mount -t tmpfs -o size=2g tmpfs /var/lib/mysql/shop`,
    tableStatement: "CREATE TABLE t& (id int AUTO_INCREMENT PRIMARY KEY); INSERT INTO t& VALUES ();",
    client: "mysql --init-command 'SET sql_log_bin = 0' shop",
    sleepFunction: "sleep",
    connect: async (host) => {
      const connection = await createConnection({ host, user: "shop", password: "x" });
      return { query: (statement) => connection.query(statement), end: () => Promise.resolve(connection.destroy()) };
    },
  },
];

export async function benchLargeServers(seconds: number): Promise<void> {
  const skipReason = checkLabRequirements(largeServerRecipe);
  if (skipReason !== null) return console.log(`The large servers are skipped: ${skipReason}`);
  const lab = await startLab(largeServerRecipe);
  try {
    const rows = await Promise.all(subjects.map((subject) => measureSizes(lab, subject, seconds)));
    const headings = ["add", "Received per poll", "Largest reading", "Slowest reading", "Failed readings"];
    printTable(["Server", "Tables", "Sessions", ...headings], rows.flat());
  } finally {
    await lab.stop();
  }
}

async function measureSizes(lab: Lab, subject: Subject, seconds: number): Promise<string[][]> {
  const { title, host, tableStatement, client } = subject;
  setMemoryLimit(lab.record.cgroups, host, memoryMb);
  await lab.run(host, `set -e; cd /\n${subject.setUpScript}`);
  const rows: string[][] = [];
  const connections: Connection[] = [];
  const running: Promise<unknown>[] = [];
  let tableCount = 0;
  try {
    for (const { tables, sessions } of sizes) {
      for (; tableCount < tables; tableCount += 1_000)
        await lab.run(host, `seq ${tableCount + 1} ${tableCount + 1_000} | sed 's/.*/${tableStatement}/' | ${client}`);
      while (connections.length < sessions) {
        const connection = await subject.connect(lab.host(host).address);
        connections.push(connection);
        running.push(startStatement(connection, subject, connections.length));
      }
      const startedAtMs = performance.now();
      const cluster = await discoverCluster(lab.sshConfigPath, host, subject.engine);
      const addSeconds = (performance.now() - startedAtMs) / 1_000;
      const cells = await Promise.race([measureReads(lab, cluster, subject, seconds), ...running]);
      if (!Array.isArray(cells)) throw new Error(`a session of ${title} ended early: ${String(cells)}`);
      rows.push([title, String(tables), String(sessions), `${addSeconds.toFixed(0)} s`, ...cells]);
    }
    return rows;
  } finally {
    await Promise.all(connections.map((connection) => connection.end()));
  }
}

/** Each session is active with a shape of its own, which is the most that a sample can meet. Resolves with how it ended. */
function startStatement(connection: Connection, { sleepFunction }: Subject, number: number): Promise<string> {
  const alias = String(number).replaceAll(/\d/g, (digit) => "abcdefghij".charAt(Number(digit)));
  return connection.query(`SELECT ${sleepFunction}(3600) AS x${alias}`).then(() => "finished", String);
}

/** Starts with the first poll, which reads everything. */
async function measureReads(lab: Lab, cluster: Cluster, { host, engine }: Subject, seconds: number): Promise<string[]> {
  const watch = await startBuiltWatch(`large-${engine}`, lab.sshConfigPath, [cluster]);
  try {
    const readings: Evidence[] = [];
    let pollCount = 0;
    for (let elapsedMs = 0; elapsedMs < seconds * 1_000; elapsedMs += intervalMs) {
      await pause(intervalMs);
      const assessment = await watch.ask("cluster:read", { clusterId: cluster.clusterId });
      readings.push(...(assessment?.evidence ?? []).filter(({ node }) => node === host));
      pollCount = assessment?.cycle ?? 0;
    }
    await requireActivity(watch, cluster);
    const [slowest] = readings.toSorted((one, other) => other.tookMs - one.tookMs);
    const [largest] = readings.toSorted((one, other) => other.rawBytes - one.rawBytes);
    const failed = new Set(readings.filter(({ outcome }) => outcome === "failed").map(({ id }) => id));
    return [
      formatKiB(readTraffic(watch.pid).receivedBytes / pollCount),
      `${formatKiB(largest.rawBytes)} (${largest.id})`,
      `${slowest.tookMs.toFixed(0)} ms (${slowest.id})`,
      [...failed].join(", ") || "none",
    ];
  } finally {
    await watch.stop();
  }
}

const formatKiB = (bytes: number): string => `${(bytes / 1_024).toFixed(0)} KiB`;
