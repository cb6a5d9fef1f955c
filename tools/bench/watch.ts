import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { loadavg, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Page } from "@playwright/test";
import type { HealthLevel } from "../../contract/model/health";
import type { Cluster } from "../../contract/model/inventory";
import { downgradeStaleHealthLevel } from "../../contract/logic/level";
import { launchApp, type LaunchedApp } from "../../test/app/launch";
import { getRedisServerPath } from "../lab/redis-process";
import { ensureDisplay } from "../setup/display";
import { computeMedian } from "./measure";
import { requestFromCore, findCorePid, readProcessUsage } from "./real-app";
import {
  getHostAddress,
  buildBenchCluster,
  membersPerCluster,
  startRedisCluster,
  startFleetSshd,
  writeFleetSshConfig,
} from "./watched-fleet";
import { writeRecord } from "../lab/saved-state";

/** How often a host is taken off the network, and how long it stays offline. */
const outageIntervalMs = 30_000;
const outageDurationMs = 60_000;
/** How often one cluster is removed and another is added. */
const replaceIntervalMs = 60_000;
/** The number of clusters that are connected concurrently. */
const concurrentLogins = 3;
const reportIntervalMs = 120_000;
const levelNames: readonly HealthLevel[] = ["ok", "watch", "degraded", "critical", "unknown"];

/**
 * Monitors `hosts` hosts for `minutes` minutes in the built app with its window hidden. The hosts form Redis clusters
 * of six. Each host has its own address, but all share one real OpenSSH server and six real Redis servers. Throughout
 * the run, hosts go offline and return, and clusters are removed and added. CPU time and memory are measured for the
 * core process.
 */
export async function benchWatch(hosts: number, minutes: number): Promise<void> {
  if (process.getuid?.() !== 0) throw new Error("--watch needs root, for a network of its own");
  if (getRedisServerPath() === null) throw new Error("--watch needs redis-server (Debian package redis-server)");
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-watch-"));
  const stops: (() => Promise<void>)[] = [];
  try {
    stops.push(...(await startRedisCluster(directory)).map((one) => () => one.stop()));
    const sshd = await startFleetSshd(directory);
    stops.push(() => sshd.stop());
    const clusters = Array.from({ length: Math.ceil(hosts / membersPerCluster) }, (_, at) =>
      buildBenchCluster(directory, at),
    );
    const userData = join(directory, "app");
    mkdirSync(userData);
    writeRecord(userData, "inventory", clusters);
    changeUnreachableRoutes(
      "add",
      clusters.flatMap((_, at) => listClusterAddresses(at)),
    );
    const endDisplay = await ensureDisplay();
    stops.push(() => Promise.resolve(endDisplay?.()));
    const launched = await launchApp(userData, writeFleetSshConfig(directory, sshd, clusters.length * 2));
    stops.push(() => launched.app.close());
    await hideWindow(launched);
    await bringClustersOnline(launched, clusters);
    await monitorFleet(launched, directory, clusters, minutes);
  } finally {
    for (const stop of stops.reverse()) await stop();
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/**
 * Hides the window and resets the priority of the app's processes. With software rendering and the priority it gets as
 * root, the window would starve the core of CPU. The window still receives every reading.
 */
async function hideWindow({ app, page }: LaunchedApp): Promise<void> {
  await page.locator(".side-foot button").dispatchEvent("click", {}, { timeout: 180_000 });
  await page.addStyleTag({ content: "body { display: none }" });
  const processes = await app.evaluate((electron) => {
    electron.BrowserWindow.getAllWindows()[0]?.hide();
    return electron.app.getAppMetrics();
  });
  for (const { pid } of processes) setPriority(pid, 0);
}

/**
 * Brings the clusters online gradually, because all hosts share this machine's CPUs and a login costs the server much
 * more than the client.
 */
async function bringClustersOnline({ app, page }: LaunchedApp, clusters: readonly Cluster[]): Promise<void> {
  const startedAt = performance.now();
  console.log(
    `\n${clusters.length * membersPerCluster} hosts in ${clusters.length} clusters, from the start of the app:`,
  );
  const waiting = clusters.entries();
  const work = async (): Promise<void> => {
    for (const [at, { clusterId }] of waiting) {
      changeUnreachableRoutes("del", listClusterAddresses(at));
      await requestFromCore(page, "cluster:refresh", { clusterId });
      if ((at + 1) % 50 !== 0 && at + 1 < clusters.length) continue;
      const { cpuMs, nowMB } = readProcessUsage(await findCorePid(app));
      console.log(
        `  ${formatSeconds(performance.now() - startedAt)}: ${formatSeconds(cpuMs)} of a processor, ${nowMB} MB, ${await describeFleet(page)}`,
      );
    }
  };
  await Promise.all(Array.from({ length: concurrentLogins }, work));
}

function listClusterAddresses(cluster: number): readonly string[] {
  return Array.from({ length: membersPerCluster }, (_, at) => getHostAddress(cluster * membersPerCluster + at));
}

function changeUnreachableRoutes(verb: "add" | "del", unreachable: readonly string[]): void {
  const input = unreachable.map((address) => `route ${verb} unreachable ${address} table local\n`).join("");
  execFileSync("ip", ["-batch", "-"], { input });
}

async function monitorFleet(
  { app, page }: LaunchedApp,
  directory: string,
  first: readonly Cluster[],
  minutes: number,
): Promise<void> {
  const pid = await findCorePid(app);
  const sampleUsage = () => ({ atMs: performance.now(), ...readProcessUsage(pid) });
  const firstSample = sampleUsage();
  const computeCpuPercent = (from: typeof firstSample, until: typeof firstSample): number =>
    (100 * (until.cpuMs - from.cpuMs)) / (until.atMs - from.atMs);
  const churn = startChurn(
    page,
    directory,
    first.map(({ clusterId }, at) => ({ clusterId, at })),
  );
  const endsAt = firstSample.atMs + minutes * 60_000;
  let last = firstSample;
  let peakCpuPercent = 0;
  try {
    while (endsAt - last.atMs > 1_000) {
      await pause(Math.min(reportIntervalMs, endsAt - last.atMs));
      churn.check();
      const now = sampleUsage();
      peakCpuPercent = Math.max(peakCpuPercent, computeCpuPercent(last, now));
      console.log(
        `  ${formatSeconds(now.atMs - firstSample.atMs)}: ${computeCpuPercent(last, now).toFixed(1)} % of a processor, ${now.nowMB} MB, ${await describeFleet(page)}, ${churn.words()}, load ${loadavg()[0]?.toFixed(0) ?? "unknown"}`,
      );
      last = now;
    }
  } finally {
    churn.stop();
  }
  console.log(
    `  in all ${computeCpuPercent(firstSample, last).toFixed(1)} % of a processor (at most ${peakCpuPercent.toFixed(1)} in two minutes), at most ${last.mostMB} MB resident since the start`,
  );
}

/**
 * Summarizes reachability, health and reading age across the fleet. Low CPU usage is meaningful only if the readings
 * stay current.
 */
async function describeFleet(page: Page): Promise<string> {
  const fleet = await requestFromCore(page, "fleet:read", undefined);
  const levels = levelNames.map(
    (level) => `${fleet.filter((one) => downgradeStaleHealthLevel(one, Date.now()) === level).length} ${level}`,
  );
  const agesMs = fleet.flatMap(({ takenAt }) => (takenAt === null ? [] : [Date.now() - takenAt]));
  const answering = fleet.reduce((sum, one) => sum + (one.reachableNodeCount ?? 0), 0);
  return `${answering} hosts respond, ${levels.join(", ")}, read ${formatSeconds(computeMedian(agesMs))} ago (${formatSeconds(Math.max(...agesMs))} at most)`;
}

interface SavedCluster {
  readonly clusterId: string;
  readonly at: number;
}

async function saveCluster(page: Page, { engine, nodes, members, name }: Cluster): Promise<string> {
  const cluster = { engine, nodes, members, suggestedName: name, problems: [] };
  return (await requestFromCore(page, "discovery:keep", { name, cluster })).clusterId;
}

interface FleetChurn {
  /** Throws if a background change to the fleet has failed. */
  check(): void;
  words(): string;
  stop(): void;
}

/** Starts timers that take hosts off the network without warning, bring them back, and remove and add clusters. */
function startChurn(page: Page, directory: string, savedClusters: SavedCluster[]): FleetChurn {
  const atStart = savedClusters.length;
  let outageCount = 0;
  let changed = 0;
  let failure: Error | null = null;
  const offlineAddresses = new Set<string>();
  const takeHostOffline = (): void => {
    // Spread the outages evenly over the fleet, so that no cluster loses two hosts at once.
    const cluster = savedClusters[(outageCount * 7) % savedClusters.length];
    if (cluster === undefined) return;
    const address = getHostAddress(cluster.at * membersPerCluster + (outageCount % membersPerCluster));
    outageCount += 1;
    if (offlineAddresses.has(address)) return;
    changeUnreachableRoutes("add", [address]);
    offlineAddresses.add(address);
    setTimeout(() => {
      if (offlineAddresses.delete(address)) changeUnreachableRoutes("del", [address]);
    }, outageDurationMs).unref();
  };
  const replaceCluster = async (): Promise<void> => {
    const old = savedClusters.shift();
    if (old === undefined) return;
    await requestFromCore(page, "cluster:forget", { clusterId: old.clusterId });
    // There are twice as many cluster definitions as initial clusters, and they are used in rotation.
    const at = (atStart + changed) % (atStart * 2);
    changed += 1;
    savedClusters.push({ clusterId: await saveCluster(page, buildBenchCluster(directory, at)), at });
  };
  const timers = [
    setInterval(takeHostOffline, outageIntervalMs),
    setInterval(
      () =>
        void replaceCluster().catch(
          (error: unknown) => (failure = new Error("a cluster could not be changed", { cause: error })),
        ),
      replaceIntervalMs,
    ),
  ];
  return {
    check: () => {
      if (failure !== null) throw failure;
    },
    words: () => `${outageCount} hosts went offline, ${changed} clusters changed`,
    stop: () => {
      timers.forEach((timer) => clearInterval(timer));
      changeUnreachableRoutes("del", [...offlineAddresses]);
      offlineAddresses.clear();
    },
  };
}

function formatSeconds(ms: number): string {
  return `${Math.round(ms / 1000)} s`;
}
