import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import type { Cluster } from "../../contract/model/inventory";
import { launchApp, type LaunchedApp } from "../../test/app/launch";
import { findFreePort } from "../lab/free-port";
import { ensureDisplay } from "../setup/display";
import { electronProgram } from "../setup/electron-runtime.mjs";
import { computeMedian } from "./measure";
import { measureScrolling } from "./scrolled";
import { writeRecord } from "../lab/saved-state";

const clusterCount = 50;
const hostsPerCluster = 20;

/**
 * Measures the time from launching the built app until it shows the saved state of 1,000 hosts, and how that page
 * scrolls. On the first launch all hosts refuse connections, and the app saves that state. On later launches they
 * accept connections but never respond, so the page shows only saved state.
 */
export async function benchStart(times: number): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-start-"));
  const config = join(directory, "ssh_config");
  const port = await findFreePort(["127.0.0.1"]);
  writeFileSync(
    config,
    `Host *\n  HostName 127.0.0.1\n  Port ${port}\n  UserKnownHostsFile ${join(directory, "known_hosts")}\n`,
  );
  writeRecord(
    directory,
    "inventory",
    Array.from({ length: clusterCount }, (_, at) => buildCluster(at)),
  );
  const unresponsiveServer = createServer({ pauseOnConnect: true }, (socket) => socket.unref());
  const endDisplay = await ensureDisplay();
  try {
    await withApp(directory, config, async ({ page }) => {
      await page.getByText(`Need attention (${clusterCount})`).waitFor({ timeout: 600_000 });
      console.log(
        `\n${clusterCount} clusters with ${clusterCount * hostsPerCluster} hosts: ${await measureScrolling(page)}`,
      );
    });
    await once(unresponsiveServer.listen(port, "127.0.0.1"), "listening");
    await compareWithEmptyApp(directory, config, times);
  } finally {
    unresponsiveServer.close();
    endDisplay?.();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Starts the two apps in turn and in the same way. The first round fills the caches and is not counted. */
async function compareWithEmptyApp(directory: string, config: string, times: number): Promise<void> {
  const emptyApp = writeEmptyApp(join(directory, "empty"));
  const rounds: { readonly own: Start; readonly empty: Start }[] = [];
  for (let round = 0; round <= times; round += 1) {
    const own = await timeStart(".", "Last updated", { EVENKEEL_USER_DATA: directory, EVENKEEL_SSH_CONFIG: config });
    const empty = await timeStart(emptyApp, "Empty", {});
    if (round === 0) continue;
    rounds.push({ own, empty });
    console.log(`  first rows: ${describeStart(own)}\n  empty window: ${describeStart(empty)}`);
  }
  const ownMs = computeMedian(rounds.map(({ own }) => own.shownMs));
  const emptyMs = computeMedian(rounds.map(({ empty }) => empty.shownMs));
  const ratio = computeMedian(rounds.map(({ own, empty }) => own.shownMs / empty.shownMs));
  console.log(`  median: ${ownMs} ms; an empty Electron window: ${emptyMs} ms; ratio ${ratio.toFixed(1)}, target 2.5`);
}

const emptyAppSource = `const { app, BrowserWindow } = require("electron");
app.setPath("userData", __dirname);
app.whenReady().then(() => {
  const window = new BrowserWindow({ show: false, width: 1440, height: 900 });
  window.once("ready-to-show", () => window.show());
  window.loadURL("data:text/html,Empty");
});`;

/** The peer: an app that shows one word in a window of the same size. */
function writeEmptyApp(directory: string): string {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "main.cjs"), emptyAppSource);
  writeFileSync(join(directory, "package.json"), JSON.stringify({ name: "empty", version: "1.0.0", main: "main.cjs" }));
  return directory;
}

interface Start {
  readonly shownMs: number;
  readonly processes: readonly { readonly name: string; readonly cpuMs: number }[];
}

/** Measures from the launch until the window has drawn `text`. No debugger is attached. */
async function timeStart(app: string, text: string, variables: Readonly<Record<string, string>>): Promise<Start> {
  const sandbox = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const args = [...sandbox, "-r", resolve("tools/bench/first-frame.cjs"), app];
  const env = { ...process.env, ...variables, EVENKEEL_BENCH_TEXT: text };
  const launchedAtMs = Date.now();
  const { stdout } = await promisify(execFile)(electronProgram(), args, { env, timeout: 180_000 });
  const { atMs, processes } = JSON.parse(stdout) as Pick<Start, "processes"> & { readonly atMs: number };
  return { shownMs: atMs - launchedAtMs, processes };
}

function describeStart({ shownMs, processes }: Start): string {
  return `${shownMs} ms; CPU time in ms: ${processes.map(({ name, cpuMs }) => `${name} ${cpuMs}`).join(", ")}`;
}

async function withApp(
  directory: string,
  config: string,
  use: (launched: LaunchedApp) => Promise<void>,
): Promise<void> {
  const launched = await launchApp(directory, config);
  launched.page.setDefaultTimeout(180_000);
  try {
    await use(launched);
  } finally {
    await launched.app.close();
  }
}

function buildCluster(at: number): Cluster {
  const names = Array.from({ length: hostsPerCluster }, (_, index) => `cache-${at}-${index}`);
  return {
    clusterId: `cache-${at}`,
    name: `cache-${at}`,
    engine: "redis-cluster",
    nodes: names.map((node) => ({ node, login: { host: node } })),
    members: names.map((node) => ({ member: node, node, settings: { port: 6379 } })),
    addedAt: 0,
  };
}
