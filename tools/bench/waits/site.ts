// The clusters on which waiting times are measured.
import { rmSync } from "node:fs";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import { openStores } from "../../../main/app/core/stores";
import { readRecord } from "../../lab/saved-state";
import { startLab, type Lab } from "../../lab/start-lab";
import { runBuiltCli } from "../built-cli";
import { createDataDirectory, isHealthy, startBuiltWatch, waitUntil } from "../built-watch";
import { copyCluster } from "../fleet/fleet";
import { nameRealHosts, prepareHosts } from "../fleet/host-names";

export interface Site {
  readonly title: string;
  readonly lab: Lab;
  readonly sshConfigPath: string;
  readonly clusters: readonly [Cluster, ...Cluster[]];
  /** Returns a new data directory with the clusters and their history. The site removes it when it stops. */
  createDirectory(): Promise<string>;
}

/** What `--scale` multiplies. Only PostgreSQL gets the tables and sessions. */
const usualSize = { clusters: 1, tables: 300, sessions: 30, historyDays: 3 };
const historyStepMs = 10 * 60_000;

export async function withSite(recipe: string, scale: number, use: (site: Site) => Promise<void>): Promise<void> {
  if (scale > 1 && recipe !== "postgresql") throw new Error("--scale needs the cluster postgresql");
  const lab = await startLab(recipe);
  const directories: string[] = [];
  try {
    if (recipe === "postgresql") await loadPostgresql(lab, scale);
    const found = await discoverFirstCluster(lab);
    const { sshConfigPath } = scale > 1 ? nameRealHosts(lab.sshConfigPath) : lab;
    const copies = Array.from({ length: usualSize.clusters * scale - 1 }, (_, at) => copyCluster(found, at));
    const clusters = [found, ...copies] as const;
    const assessment = await readAssessment(sshConfigPath, found);
    const createDirectory = async (): Promise<string> => {
      const directory = createDataDirectory(clusters);
      directories.push(directory);
      await runBuiltCli(["list", "--data", directory]);
      await writeHistory(directory, assessment, usualSize.historyDays * scale);
      return directory;
    };
    await use({ title: `${recipe} × ${scale}`, lab, sshConfigPath, clusters, createDirectory });
  } finally {
    for (const directory of directories) rmSync(directory, { recursive: true });
    await lab.stop();
  }
}

async function loadPostgresql(lab: Lab, scale: number): Promise<void> {
  const sessionCount = usualSize.sessions * scale;
  const hosts = lab.hosts.map(({ name }) => name);
  await prepareHosts(lab, hosts, 8 * sessionCount);
  const bin = "runuser -u postgres -- /usr/lib/postgresql/15/bin";
  // pgbench counts a sleep in 32 bits of microseconds, and spins if that overflows.
  await lab.run(
    "p1",
    `cd /; seq ${usualSize.tables * scale} | sed 's/.*/CREATE TABLE t& (id int);/' | ${bin}/psql -q -v ON_ERROR_STOP=1
echo '\\sleep 600 s' >/tmp/idle.sql
systemd-run -q ${bin}/pgbench -n -c ${sessionCount} -T 7200 -f /tmp/idle.sql postgres`,
  );
}

async function discoverFirstCluster({ hosts: [seed], sshConfigPath }: Lab): Promise<Cluster> {
  const directory = createDataDirectory([]);
  try {
    await runBuiltCli(["add", seed.name, "--no-start-check", "--data", directory, "--ssh-config", sshConfigPath]);
    return (readRecord(directory, "inventory") as Cluster[])[0];
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function readAssessment(sshConfigPath: string, cluster: Cluster): Promise<Assessment> {
  const watch = await startBuiltWatch("waits", sshConfigPath, [cluster]);
  try {
    await waitUntil(`a healthy ${cluster.name}`, () => isHealthy(watch.levels.get(cluster.name)));
    const assessment = await watch.ask("cluster:read", { clusterId: cluster.clusterId });
    if (assessment === null) throw new Error(`${cluster.name} was not polled`);
    return assessment;
  } finally {
    await watch.stop();
  }
}

/** Repeats one poll's metrics over the past days. */
async function writeHistory(directory: string, assessment: Assessment, days: number): Promise<void> {
  const untilMs = Date.now();
  let takenAt = untilMs - days * 86_400_000;
  const stores = openStores(directory, { nowMs: () => takenAt, monotonicMs: () => performance.now() });
  for (let count = 1; takenAt < untilMs; takenAt += historyStepMs, count += 1) {
    stores.history.note({ ...assessment, takenAt });
    if (count % 144 === 0) await stores.history.flush();
  }
  await stores.closeStores();
}
