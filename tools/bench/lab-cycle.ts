import { setTimeout as pause } from "node:timers/promises";
import type { Cluster } from "../../contract/model/inventory";
import { getClusterRecipe } from "../lab/clusters/recipes";
import { buildClusterLayers } from "../lab/hosts/layers";
import { ensureRootFileSystem } from "../lab/hosts/root-filesystem";
import { startLab, checkLabRequirements, type Lab } from "../lab/start-lab";
import { discoverCluster, startBuiltWatch, type BuiltWatch } from "./built-watch";
import { printTable } from "./measure";

/**
 * Prints the first shell that sshd started (the second runs `df`), with the page fault count of its finished children. Every new process causes page
 * faults, so an unchanged count means that the shell started none.
 */
const listShellsScript = "for p in $(pgrep -o -x sh -P $(pgrep -d, -x sshd)); do cut -d' ' -f1,11 /proc/$p/stat; done";

/** Ten minutes of monitoring. Before that, much of the time is spent in the JIT compiler. */
const warmUpPolls = 120;

export interface LabCycleBenchmark {
  /** The command-line option that selects this benchmark. */
  readonly option: string;
  /** The name of the lab cluster. */
  readonly name: string;
  /** The engine's ID, if it differs from that name. */
  readonly engine?: string;
  readonly title: string;
  readonly seedHost: string;
}

const benchmarks: readonly LabCycleBenchmark[] = [
  { option: "--postgresql-cycle", name: "postgresql", title: "PostgreSQL, a primary and two standbys", seedHost: "p1" },
  { option: "--kafka-cycle", name: "kafka", title: "Kafka, three brokers and three controllers", seedHost: "k1" },
  {
    option: "--mysql-cycle",
    name: "mariadb",
    engine: "mysql",
    title: "MariaDB, a primary and two replicas",
    seedHost: "ma1",
  },
  { option: "--mysql-cycle", name: "mysql", title: "MySQL, a primary and two replicas", seedHost: "my1" },
  { option: "--flink-cycle", name: "flink", title: "Flink, two JobManagers and two TaskManagers", seedHost: "f1" },
  {
    option: "--spark-cycle",
    name: "spark-job",
    engine: "spark",
    title: "Spark, two masters, two workers and a job",
    seedHost: "sp1",
  },
];

export function selectLabCycleBenchmarks(args: readonly string[]): readonly LabCycleBenchmark[] {
  return benchmarks.filter(({ option }) => args.includes(option));
}

/** Downloads and builds what the hosts of these benchmarks run on. */
export async function buildLabImages(names: readonly string[]): Promise<void> {
  for (const name of names.filter((one) => checkLabRequirements(one) === null))
    await buildClusterLayers(getClusterRecipe(name), await ensureRootFileSystem(console.log), console.log);
}

/** Monitors each real cluster with its own `watch`, at the default interval, and divides all its CPU time by its polls. */
export async function benchLabCycles(selected: readonly LabCycleBenchmark[], seconds: number): Promise<void> {
  const names = selected.map(({ name }) => name);
  const skipReason = checkLabRequirements(...names);
  if (skipReason !== null) return console.log(`The polling benchmarks are skipped: ${skipReason}`);
  const lab = await startLab(names);
  const watches: BuiltWatch[] = [];
  try {
    const measurements = await Promise.all(
      selected.map(async ({ name, engine = name, title, seedHost }) => {
        const cluster = await discoverCluster(lab.sshConfigPath, seedHost, engine);
        const watch = await startBuiltWatch(name, lab.sshConfigPath, [cluster]);
        watches.push(watch);
        for (let count = 0; count < warmUpPolls; count += 1)
          await watch.ask("cluster:refresh", { clusterId: cluster.clusterId });
        return async () => [title, ...(await measurePolls(lab, watch, cluster, seconds))];
      }),
    );
    printTable(
      ["Cluster", "CPU per poll", "Memory", "Hosts whose shell started a process"],
      await Promise.all(measurements.map((run) => run())),
    );
  } finally {
    await Promise.all(watches.map((watch) => watch.stop()));
    await lab.stop();
  }
}

async function measurePolls(
  lab: Lab,
  watch: BuiltWatch,
  { clusterId, nodes }: Cluster,
  seconds: number,
): Promise<readonly string[]> {
  const read = async () => {
    const shells = await Promise.all(nodes.map(({ node }) => lab.run(node, listShellsScript)));
    return { shells, ...watch.readUsage(), pollCount: Number((await watch.ask("cluster:read", { clusterId }))?.cycle) };
  };
  const before = await read();
  if (before.shells.includes("")) throw new Error("the shell of a host was not found");
  await pause(seconds * 1_000);
  const after = await read();
  return [
    `${((after.cpuMs - before.cpuMs) / (after.pollCount - before.pollCount)).toFixed(0)} ms`,
    `${((after.nowMB * 1e6) / 2 ** 20).toFixed(0)} MiB`,
    String(after.shells.filter((output, at) => output !== before.shells[at]).length),
  ];
}
