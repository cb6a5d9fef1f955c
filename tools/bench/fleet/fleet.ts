import { loadavg } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { groupBy } from "../../../contract/logic/lists";
import type { Cluster } from "../../../contract/model/inventory";
import { startLab, type Lab } from "../../lab/start-lab";
import { discoverCluster, isHealthy, startBuiltWatch, waitUntil, type BuiltWatch } from "../built-watch";
import type { Build } from "../earlier-build";
import { printTable } from "../measure";
import { nameRealHosts, nameReplayedHosts, prepareHosts } from "./host-names";
import { measureOverload } from "./overload";
import { writeRecord } from "../../lab/saved-state";

/** Each engine with a host to discover it from. The last is saved only once, because it is made to fail. */
const seeds = { postgresql: "p1", etcd: "e1", "redis-replication": "g1", patroni: "t1" };
export const fleetRecipes = Object.keys(seeds);
const hostsPerCluster = 3;
/** The servers share this machine's processors, so they could not serve all logins at once. */
const clustersPerBatch = 12;
const sampleMs = 10_000;
/** The polls have spread over their interval by then. */
const settleMs = 60_000;

export interface FleetOptions {
  readonly seconds: number;
  readonly isReplayed: boolean;
  /** Slows the hosts for two minutes, instead of measuring the steady state. */
  readonly isOverloaded: boolean;
  /** Each build is measured in turn, because one of them can fill a processor. */
  readonly builds: readonly Build[];
}

/**
 * Monitors fleets of the given sizes. Three lab clusters are saved many times under different host names, so that every
 * name has its own SSH connection and database sessions. The cluster that is made to fail is never replayed.
 */
export async function benchFleet(hostCounts: readonly number[], options: FleetOptions): Promise<void> {
  const lab = await startLab(fleetRecipes);
  try {
    const copiedNames = listCopiedHosts(lab).map(({ name }) => name);
    await prepareHosts(lab, copiedNames, options.isReplayed ? 0 : Math.max(...hostCounts));
    const originals = await Promise.all(
      Object.entries(seeds).map(([engine, host]) => discoverCluster(lab.sshConfigPath, host, engine)),
    );
    const victims = originals.splice(-1).map((one) => ({ ...one, name: "victim" }));
    for (const hostCount of hostCounts) {
      const length = Math.ceil((hostCount / hostsPerCluster - 1) / originals.length);
      const clusters = [
        ...victims,
        ...Array.from({ length }, (_, at) => originals.map((one) => copyCluster(one, at))).flat(),
      ];
      for (const build of options.builds) await benchBuild(lab, build, clusters, options);
    }
  } finally {
    await lab.stop();
  }
}

const listCopiedHosts = (lab: Lab): Lab["hosts"] => lab.hosts.filter(({ cluster }) => cluster !== "patroni");

/** The first cluster is the one that is made to fail. */
async function benchBuild(lab: Lab, build: Build, clusters: readonly Cluster[], options: FleetOptions): Promise<void> {
  const { seconds, isReplayed, isOverloaded } = options;
  const copied = listCopiedHosts(lab);
  const copiedNames = copied.map(({ name }) => name);
  const names = isReplayed ? await nameReplayedHosts(lab.sshConfigPath, copied) : nameRealHosts(lab.sshConfigPath);
  const saved = isReplayed ? clusters : clusters.slice(0, 1);
  const watch = await startBuiltWatch(`fleet-${clusters.length}`, names.sshConfigPath, saved, build.cliPath);
  try {
    const startedAtMs = Date.now();
    if (isReplayed) await waitUntil("the first polls", () => watch.levels.size === clusters.length, 600_000);
    else await addInBatches(watch, clusters);
    console.log(`  ${build.name}: ${watch.levels.size} clusters polled in ${formatSeconds(Date.now() - startedAtMs)}`);
    await pause(settleMs);
    await (isOverloaded ? measureOverload(lab, watch, copiedNames) : measureFleet(lab, watch, seconds));
  } finally {
    await watch.stop();
    names.stop();
  }
}

export function copyCluster(cluster: Cluster, at: number): Cluster {
  const name = `${cluster.engine}-${at}`;
  const login = cluster.engine === "postgresql" ? { user: "root", peerAccount: "" } : {};
  return {
    ...cluster,
    clusterId: name,
    name,
    nodes: cluster.nodes.map((one) => ({ ...one, node: `${one.node}-${at}`, login: { host: `${one.node}-${at}` } })),
    members: cluster.members.map((one) => ({
      ...one,
      node: `${one.node}-${at}`,
      settings: { ...one.settings, ...login },
    })),
  };
}

async function addInBatches(watch: BuiltWatch, clusters: readonly Cluster[]): Promise<void> {
  while (watch.levels.size < clusters.length) {
    const saved = clusters.slice(0, watch.levels.size + clustersPerBatch);
    writeRecord(watch.directory, "inventory", saved);
    await watch.ask("status:read", { cluster: "victim", polls: "never" });
    await waitUntil("the first polls", () => watch.levels.size === saved.length);
    if (
      [...watch.levels.values()].filter((level) => !isHealthy(level)).length >
      Math.max(2 * clustersPerBatch, saved.length / 2)
    )
      break;
  }
}

async function measureFleet(lab: Lab, watch: BuiltWatch, seconds: number): Promise<void> {
  const [steady, faults] = await Promise.all([measureSteadyState(watch, seconds), measureFaults(lab, watch)]);
  printTable(["Measurement", `${watch.levels.size * hostsPerCluster} hosts`], [...steady, ...faults]);
}

async function measureSteadyState(watch: BuiltWatch, seconds: number): Promise<string[][]> {
  const [before, fromMs] = [watch.readUsage(), Date.now()];
  const polledAt = new Map<string, number>();
  let longestGapMs = 0;
  for (; ; await pause(sampleMs)) {
    const fleet = await watch.ask("fleet:read", undefined);
    for (const { name, takenAt: atMs } of fleet) {
      if (atMs === null) continue;
      longestGapMs = Math.max(longestGapMs, Date.now() - atMs, atMs - (polledAt.get(name) ?? atMs));
      polledAt.set(name, atMs);
    }
    const codes = fleet
      .filter(({ level }) => !isHealthy(level))
      .map(({ level, worstFinding }) => `${level} ${worstFinding?.code ?? "without a finding"}`);
    const counts = groupBy(codes, (code) => code).map((same) => `${same.length} ${same[0]}`);
    console.log(
      `  load ${loadavg()[0]?.toFixed(1)}, ${watch.readUsage().cpuMs} ms of CPU, ${counts.join(", ") || "all healthy"}`,
    );
    for (const { name, level, worstFinding } of fleet)
      if (name !== "victim" && (level === "degraded" || level === "critical"))
        console.log(`    ${name}: ${JSON.stringify(worstFinding?.facts)}`);
    if (codes.length > fleet.length / 2) throw new Error("this machine cannot serve so many hosts");
    if (Date.now() - fromMs >= seconds * 1_000) break;
  }
  const { cpuMs, mostMB } = watch.readUsage();
  return [
    ["Clusters that were never polled", String(watch.levels.size - polledAt.size)],
    ["Longest time between two polls of a cluster, at most", formatSeconds(longestGapMs)],
    ["Use of one processor", `${((100 * (cpuMs - before.cpuMs)) / (Date.now() - fromMs)).toFixed(1)}%`],
    ["Peak memory", `${((mostMB * 1e6) / 2 ** 20).toFixed(0)} MiB`],
  ];
}

async function measureFaults(lab: Lab, watch: BuiltWatch): Promise<string[][]> {
  const { clusterId = "" } = (await watch.ask("fleet:read", undefined)).find(({ name }) => name === "victim") ?? {};
  const isStandby =
    (await lab.run("t3", "runuser -u postgres -- psql -AtXc 'select pg_is_in_recovery()'")).trim() === "t";
  const host = isStandby ? "t3" : "t2";
  const time = async (inject: () => Promise<void>, repair: () => Promise<void>): Promise<string> => {
    await waitUntil("a healthy cluster", () => isHealthy(watch.levels.get("victim")));
    // A fault just after a poll has the longest wait for the next check.
    await watch.ask("cluster:refresh", { clusterId });
    await inject();
    const fromMs = Date.now();
    await waitUntil("the fault to be shown", () => !isHealthy(watch.levels.get("victim")));
    const tookMs = Date.now() - fromMs;
    await repair();
    return formatSeconds(tookMs);
  };
  const { faults } = lab;
  return [
    [
      "Until a hung server is shown",
      await time(
        () => faults.hang(host, "patroni"),
        () => faults.resume(host, "patroni"),
      ),
    ],
    [
      "Until a dead server is shown",
      await time(
        () => faults.kill(host, "patroni"),
        () => faults.revive(host, "patroni"),
      ),
    ],
  ];
}

const formatSeconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
