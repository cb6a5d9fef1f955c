import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Cluster } from "../../contract/model/inventory";
import { launchApp, type LaunchedApp } from "../../test/app/launch";
import { findFreePort } from "../lab/free-port";
import { ensureDisplay } from "../setup/display";
import { electronProgram } from "../setup/electron-runtime.mjs";
import { computeMedian } from "./measure";
import { readProcessUsage } from "./real-app";
import { measureScrolling } from "./scrolled";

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
  writeFileSync(
    join(directory, "inventory.json"),
    JSON.stringify(Array.from({ length: clusterCount }, (_, at) => buildCluster(at))),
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
    const shownMs: number[] = [];
    const emptyMs: number[] = [];
    while (shownMs.length < times) {
      await withApp(directory, config, async (app) => void shownMs.push(await reportFirstPaint(app)));
      emptyMs.push(await timeEmptyApp(join(directory, "empty")));
    }
    console.log(`  median: ${computeMedian(shownMs)} ms; an empty Electron window: ${computeMedian(emptyMs)} ms`);
  } finally {
    unresponsiveServer.close();
    endDisplay?.();
    rmSync(directory, { recursive: true, force: true });
  }
}

const emptyAppSource = `const { app, BrowserWindow } = require("electron");
app.setPath("userData", __dirname);
app.whenReady().then(() => {
  const window = new BrowserWindow({ show: false });
  window.once("ready-to-show", () => (console.log(Math.round(process.uptime() * 1000)), app.exit()));
  window.loadURL("data:text/html,Empty");
});`;

/** The peer: the time that Electron takes to paint one word. */
async function timeEmptyApp(directory: string): Promise<number> {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "main.cjs"), emptyAppSource);
  writeFileSync(join(directory, "package.json"), JSON.stringify({ name: "empty", version: "1.0.0", main: "main.cjs" }));
  const sandbox = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const { stdout } = await promisify(execFile)(electronProgram(), [...sandbox, directory], { timeout: 30_000 });
  return Number(stdout);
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

async function reportFirstPaint({ app, page }: LaunchedApp): Promise<number> {
  // The condition is checked on every frame.
  const shown = await page.waitForFunction(
    () => document.querySelector("main")?.textContent.includes("Last updated") === true && Date.now(),
  );
  const { startedAt, processes } = await app.evaluate((electron) => ({
    startedAt: Date.now() - process.uptime() * 1_000,
    processes: electron.app.getAppMetrics(),
  }));
  const usage = processes.map(({ pid, name, type }) => `${name ?? type} ${readProcessUsage(pid).cpuMs}`);
  const shownMs = Math.round(Number(await shown.jsonValue()) - startedAt);
  console.log(`  shown ${shownMs} ms after the start; CPU time in ms: ${usage.join(", ")}`);
  return shownMs;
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
