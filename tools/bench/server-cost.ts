// Measures what monitoring costs a PostgreSQL primary: Evenkeel beside the two Prometheus exporters that cover the same host.
import { setTimeout as pause } from "node:timers/promises";
import type { Cluster } from "../../contract/model/inventory";
import { addCluster, installCanary } from "../drill/operator";
import { buildPsqlCommand, postgresql } from "../drill/targets/postgresql";
import { openLabConsole } from "../lab/console";
import { readCpuTimeMs } from "../lab/hosts/cgroups";
import { checkLabRequirements, startLab, type Lab } from "../lab/start-lab";
import { discoverCluster, isHealthy, requireActivity, startBuiltWatch, waitUntil } from "./built-watch";
import { currentBuild, type Build } from "./earlier-build";
import { printTable } from "./measure";

export const serverCostRecipe = "postgresql-exporters";
const primary = "p1";
/** Evenkeel's default. */
const intervalMs = 5_000;
/** Logins and first reads are over by then, and PostgreSQL has settled on its plans, which takes five executions. */
const warmUpMs = 35_000;
/** The fingerprint and the search for the log are among the first reads, and recur hourly. So the warm-up counts once an hour. */
const minutesPerStart = 60;
const exporterPorts = [9100, 9187];
const startExportersScript = `systemd-run --unit node-exporter prometheus-node-exporter
systemd-run --unit postgres-exporter --uid postgres \
  --setenv 'DATA_SOURCE_NAME=user=postgres host=/run/postgresql dbname=postgres' prometheus-postgres-exporter`;

export async function benchServerCost(builds: readonly Build[], seconds: number): Promise<void> {
  const skipReason = checkLabRequirements(serverCostRecipe);
  if (skipReason !== null) return console.log(`The cost on a server is skipped: ${skipReason}`);
  const lab = await startLab(serverCostRecipe);
  try {
    const cluster = await discoverCluster(lab.sshConfigPath, primary, "postgresql");
    const measure = (): Promise<number> => measureMsPerMinute(lab, seconds);
    const measureWatched = (watched: Cluster, build: Build): Promise<number> => {
      const beforeMs = readCpuTimeMs(lab.record.cgroups, primary);
      return whileWatched(lab, watched, build, async () => {
        const startMs = readCpuTimeMs(lab.record.cgroups, primary) - beforeMs;
        return (await measure()) + startMs / minutesPerStart;
      });
    };
    const watchedMs: number[] = [];
    for (const build of builds) watchedMs.push(await measureWatched(cluster, build));
    const withCanaryMs = await measureWithCanary(lab, cluster, (watched) => measureWatched(watched, currentBuild));
    await pause(intervalMs);
    const idleMs = await measure();
    const exportersMs = (await whileScraped(lab, measure)) - idleMs;
    const toRow = (name: string, ms: number): string[] => [name, `${ms.toFixed(0)} ms`, (ms / exportersMs).toFixed(2)];
    printTable(
      ["Monitor", `CPU per minute, above the idle host's ${idleMs.toFixed(0)} ms`, "Ratio to the exporters"],
      [
        toRow("Node exporter and PostgreSQL exporter", exportersMs),
        ...builds.map(({ name }, at) => toRow(`Evenkeel, ${name}`, Number(watchedMs[at]) - idleMs)),
        toRow("Evenkeel with a canary", withCanaryMs - idleMs),
      ],
    );
  } finally {
    await lab.stop();
  }
}

/** The count of transaction IDs shows that the canary was writing meanwhile. */
async function measureWithCanary(
  lab: Lab,
  cluster: Cluster,
  measure: (cluster: Cluster) => Promise<number>,
): Promise<number> {
  const installer = openLabConsole(lab.sshConfigPath, undefined, true);
  try {
    await installCanary(installer, await addCluster(installer, postgresql));
  } finally {
    await installer.close();
  }
  const readXid = async (): Promise<number> =>
    Number(await lab.run(primary, buildPsqlCommand("select txid_current()")));
  const [firstXid, startedAtMs] = [await readXid(), Date.now()];
  const ms = await measure({ ...cluster, canary: { runId: "", operator: "", approvedAt: startedAtMs } });
  if ((await readXid()) - firstXid < (0.8 * (Date.now() - startedAtMs)) / 1_000)
    throw new Error("the canary did not write");
  return ms;
}

/** Counts every process of the host, so that sshd and short-lived children are included. */
async function measureMsPerMinute(lab: Lab, seconds: number): Promise<number> {
  const beforeMs = readCpuTimeMs(lab.record.cgroups, primary);
  await pause(seconds * 1_000);
  return ((readCpuTimeMs(lab.record.cgroups, primary) - beforeMs) * 60) / seconds;
}

async function whileWatched<T>(lab: Lab, cluster: Cluster, build: Build, work: () => Promise<T>): Promise<T> {
  const watch = await startBuiltWatch("server-cost", lab.sshConfigPath, [cluster], build.cliPath);
  try {
    await waitUntil("a healthy cluster", () => isHealthy(watch.levels.get(cluster.name)));
    await pause(warmUpMs);
    const result = await work();
    if (build === currentBuild) await requireActivity(watch, cluster);
    return result;
  } finally {
    await watch.stop();
  }
}

async function whileScraped<T>(lab: Lab, work: () => Promise<T>): Promise<T> {
  await lab.run(primary, startExportersScript);
  const done = new AbortController();
  const scrapeUntilDone = async (): Promise<void> => {
    for (await pause(intervalMs); !done.signal.aborted; await pause(intervalMs))
      await scrape(lab.host(primary).address);
  };
  const measure = (): Promise<T> => pause(warmUpMs).then(work);
  const [result] = await Promise.all([measure().finally(() => done.abort()), scrapeUntilDone()]);
  return result;
}

/** Like Prometheus, `fetch` asks for gzip. */
async function scrape(address: string): Promise<void> {
  const pages = await Promise.all(
    exporterPorts.map(async (port) => (await fetch(`http://${address}:${port}/metrics`)).text()),
  );
  if (!/^pg_up 1$/m.test(pages.join("\n"))) throw new Error("the PostgreSQL exporter could not read the server");
}
