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

/** One host leaves this often, and is back after that long. */
const leavesEveryMs = 30_000;
const staysAwayMs = 60_000;
/** One cluster is forgotten this often, and another one added. */
const changesEveryMs = 60_000;
/** In clusters. */
const loginsAtOnce = 3;
const tellsEveryMs = 120_000;
const levelNames: readonly Level[] = ["ok", "watch", "degraded", "critical", "unknown"];

/**
 * Watches `hosts` hosts for some minutes in the built app, its window hidden: Redis clusters of six, each host an address of its own
 * before one real OpenSSH server and one of six real Redis servers. All the time hosts fall off the network and come back, and clusters are
 * forgotten and added. Processor time and memory are those of the core's process.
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

/** Drawn without a graphics card, and with the priority that it takes as root, it would leave the core no processor. It is still told of every reading. */
async function putWindowAside({ app, page }: Launched): Promise<void> {
  await page.locator(".side-foot button").dispatchEvent("click", {}, { timeout: 180_000 });
  await page.addStyleTag({ content: "body { display: none }" });
  const processes = await app.evaluate((electron) => {
    electron.BrowserWindow.getAllWindows()[0]?.hide();
    return electron.app.getAppMetrics();
  });
  for (const { pid } of processes) setPriority(pid, 0);
}

/** One cluster after the other comes on the network: all hosts share this machine's processors, and a login costs a host much more than the desktop. */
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

/** Little processor time is worth nothing where nothing is read for it. */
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
  /** Throws what went wrong meanwhile. */
  check(): void;
  words(): string;
  stop(): void;
}

/** Hosts fall off the network without a word and come back; clusters are forgotten, and others added. */
function comeAndGo(page: Page, directory: string, kept: Kept[]): Coming {
  const atStart = kept.length;
  let gone = 0;
  let changed = 0;
  let failure: Error | null = null;
  const away = new Set<string>();
  const leave = (): void => {
    // Evenly over the fleet, never two of one cluster at once.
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
    // Beyond those of the start there are as many again, taken in turn.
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
