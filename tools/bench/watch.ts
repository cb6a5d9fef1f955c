import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { loadavg, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Page } from "@playwright/test";
import type { Level } from "../../contract/model/health";
import type { Cluster } from "../../contract/model/inventory";
import { levelNow } from "../../contract/logic/level";
import { launchApp, type Launched } from "../../test/app/launch";
import { systemRedis } from "../lab/redis-process";
import { provideDisplay } from "../setup/display";
import { median } from "./measure";
import { ask, corePid, usedBy } from "./real-app";
import { addressOf, clusterAt, membersEach, startRedisCluster, startServer, writeConfig } from "./watched-fleet";

/** How often a host is taken off the network, and how long it stays offline. */
const leavesEveryMs = 30_000;
const staysAwayMs = 60_000;
/** How often one cluster is removed and another is added. */
const changesEveryMs = 60_000;
/** The number of clusters that are connected concurrently. */
const loginsAtOnce = 3;
const tellsEveryMs = 120_000;
const levelNames: readonly Level[] = ["ok", "watch", "degraded", "critical", "unknown"];

/**
 * Monitors `hosts` hosts for `minutes` minutes in the built app with its window hidden. The hosts form Redis clusters
 * of six. Each host has its own address, but all share one real OpenSSH server and six real Redis servers. Throughout
 * the run, hosts go offline and return, and clusters are removed and added. CPU time and memory are measured for the
 * core process.
 */
export async function benchWatch(hosts: number, minutes: number): Promise<void> {
  if (process.getuid?.() !== 0) throw new Error("--watch needs root, for a network of its own");
  if (systemRedis() === null) throw new Error("--watch needs redis-server (Debian package redis-server)");
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-watch-"));
  const stops: (() => Promise<void>)[] = [];
  try {
    stops.push(...(await startRedisCluster(directory)).map((one) => () => one.stop()));
    const sshd = await startServer(directory);
    stops.push(() => sshd.stop());
    const clusters = Array.from({ length: Math.ceil(hosts / membersEach) }, (_, at) => clusterAt(directory, at));
    const userData = join(directory, "app");
    mkdirSync(userData);
    writeFileSync(join(userData, "inventory.json"), JSON.stringify(clusters));
    route(
      "add",
      clusters.flatMap((_, at) => addressesOf(at)),
    );
    const endDisplay = await provideDisplay();
    stops.push(() => Promise.resolve(endDisplay?.()));
    const launched = await launchApp(userData, writeConfig(directory, sshd, clusters.length * 2));
    stops.push(() => launched.app.close());
    await putWindowAside(launched);
    await bringUp(launched, clusters);
    await watch(launched, directory, clusters, minutes);
  } finally {
    for (const stop of stops.reverse()) await stop();
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/**
 * Hides the window and resets the priority of the app's processes. With software rendering and the priority it gets as
 * root, the window would starve the core of CPU. The window still receives every reading.
 */
async function putWindowAside({ app, page }: Launched): Promise<void> {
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
async function bringUp({ app, page }: Launched, clusters: readonly Cluster[]): Promise<void> {
  const startedAt = performance.now();
  console.log(`\n${clusters.length * membersEach} hosts in ${clusters.length} clusters, from the start of the app:`);
  const waiting = clusters.entries();
  const work = async (): Promise<void> => {
    for (const [at, { clusterId }] of waiting) {
      route("del", addressesOf(at));
      await ask(page, "cluster:refresh", { clusterId });
      if ((at + 1) % 50 !== 0 && at + 1 < clusters.length) continue;
      const { cpuMs, nowMB } = usedBy(await corePid(app));
      console.log(
        `  ${seconds(performance.now() - startedAt)}: ${seconds(cpuMs)} of a processor, ${nowMB} MB, ${await fleetWords(page)}`,
      );
    }
  };
  await Promise.all(Array.from({ length: loginsAtOnce }, work));
}

function addressesOf(cluster: number): readonly string[] {
  return Array.from({ length: membersEach }, (_, at) => addressOf(cluster * membersEach + at));
}

function route(verb: "add" | "del", unreachable: readonly string[]): void {
  const input = unreachable.map((address) => `route ${verb} unreachable ${address} table local\n`).join("");
  execFileSync("ip", ["-batch", "-"], { input });
}

async function watch(
  { app, page }: Launched,
  directory: string,
  first: readonly Cluster[],
  minutes: number,
): Promise<void> {
  const pid = await corePid(app);
  const mark = () => ({ atMs: performance.now(), ...usedBy(pid) });
  const began = mark();
  const share = (from: typeof began, until: typeof began): number =>
    (100 * (until.cpuMs - from.cpuMs)) / (until.atMs - from.atMs);
  const came = comeAndGo(
    page,
    directory,
    first.map(({ clusterId }, at) => ({ clusterId, at })),
  );
  const endsAt = began.atMs + minutes * 60_000;
  let last = began;
  let most = 0;
  try {
    while (endsAt - last.atMs > 1_000) {
      await pause(Math.min(tellsEveryMs, endsAt - last.atMs));
      came.check();
      const now = mark();
      most = Math.max(most, share(last, now));
      console.log(
        `  ${seconds(now.atMs - began.atMs)}: ${share(last, now).toFixed(1)} % of a processor, ${now.nowMB} MB, ${await fleetWords(page)}, ${came.words()}, load ${loadavg()[0]?.toFixed(0) ?? "unknown"}`,
      );
      last = now;
    }
  } finally {
    came.stop();
  }
  console.log(
    `  in all ${share(began, last).toFixed(1)} % of a processor (at most ${most.toFixed(1)} in two minutes), at most ${last.mostMB} MB resident since the start`,
  );
}

/**
 * Summarizes reachability, health and reading age across the fleet. Low CPU usage is meaningful only if the readings
 * stay current.
 */
async function fleetWords(page: Page): Promise<string> {
  const fleet = await ask(page, "fleet:read", undefined);
  const levels = levelNames.map(
    (level) => `${fleet.filter((one) => levelNow(one, Date.now()) === level).length} ${level}`,
  );
  const agesMs = fleet.flatMap(({ takenAt }) => (takenAt === null ? [] : [Date.now() - takenAt]));
  const answering = fleet.reduce((sum, one) => sum + (one.reachableNodeCount ?? 0), 0);
  return `${answering} hosts answer, ${levels.join(", ")}, read ${seconds(median(agesMs))} ago (${seconds(Math.max(...agesMs))} at most)`;
}

interface Kept {
  readonly clusterId: string;
  readonly at: number;
}

async function keep(page: Page, { engine, nodes, members, name }: Cluster): Promise<string> {
  const cluster = { engine, nodes, members, suggestedName: name, problems: [] };
  return (await ask(page, "discovery:keep", { name, cluster })).clusterId;
}

interface Coming {
  /** Throws if a background change to the fleet has failed. */
  check(): void;
  words(): string;
  stop(): void;
}

/** Starts timers that take hosts off the network without warning, bring them back, and remove and add clusters. */
function comeAndGo(page: Page, directory: string, kept: Kept[]): Coming {
  const atStart = kept.length;
  let gone = 0;
  let changed = 0;
  let failure: Error | null = null;
  const away = new Set<string>();
  const leave = (): void => {
    // Spread the outages evenly over the fleet, so that no cluster loses two hosts at once.
    const cluster = kept[(gone * 7) % kept.length];
    if (cluster === undefined) return;
    const address = addressOf(cluster.at * membersEach + (gone % membersEach));
    gone += 1;
    if (away.has(address)) return;
    route("add", [address]);
    away.add(address);
    setTimeout(() => {
      if (away.delete(address)) route("del", [address]);
    }, staysAwayMs).unref();
  };
  const change = async (): Promise<void> => {
    const old = kept.shift();
    if (old === undefined) return;
    await ask(page, "cluster:forget", { clusterId: old.clusterId });
    // There are twice as many cluster definitions as initial clusters, and they are used in rotation.
    const at = (atStart + changed) % (atStart * 2);
    changed += 1;
    kept.push({ clusterId: await keep(page, clusterAt(directory, at)), at });
  };
  const timers = [
    setInterval(leave, leavesEveryMs),
    setInterval(
      () =>
        void change().catch(
          (error: unknown) => (failure = new Error("a cluster could not be changed", { cause: error })),
        ),
      changesEveryMs,
    ),
  ];
  return {
    check: () => {
      if (failure !== null) throw failure;
    },
    words: () => `${gone} hosts fell silent, ${changed} clusters changed`,
    stop: () => {
      timers.forEach((timer) => clearInterval(timer));
      route("del", [...away]);
      away.clear();
    },
  };
}

function seconds(ms: number): string {
  return `${Math.round(ms / 1000)} s`;
}
