import { spawn } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { createCore } from "../../main/core/core";
import { unavailableKeyStorage } from "../../main/store/secrets";
import type { RequestOutput, RequestName, RequestInput } from "../../contract/ipc/channels";
import { ensureDisplay } from "../setup/display";
import { electronProgram } from "../setup/electron-runtime.mjs";
import { startEmbeddedCluster, type EmbeddedCluster } from "../lab/embedded/embedded-cluster";
import { describeMissingPostgres, ensurePostgresInstalled } from "../lab/embedded/install-postgres";
import { runFailoverWalkthrough } from "./walkthrough";

/** Opens the app on a real temporary cluster, which is removed when the app closes. */
async function runDemo(): Promise<void> {
  if (!ensurePostgresInstalled()) {
    console.error(`The demo cannot start: ${describeMissingPostgres()}`);
    process.exitCode = 1;
    return;
  }
  console.log("Starting three PostgreSQL servers, each behind its own SSH server on this machine.");
  const lab = await startEmbeddedCluster();
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-demo-"));
  try {
    await addDemoCluster(lab, directory);
    if (process.platform === "linux" && process.env.DISPLAY === undefined && process.env.WAYLAND_DISPLAY === undefined)
      await runHeadlessDemo(lab, directory);
    else await runInteractiveDemo(lab, directory);
  } finally {
    await lab.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Discovers the cluster over SSH and saves it, as a user would in the app. */
async function addDemoCluster(lab: EmbeddedCluster, directory: string): Promise<void> {
  const resolveNull = (): Promise<null> => Promise.resolve(null);
  const core = createCore({
    userDataDirectory: directory,
    version: "demo",
    electron: "none",
    shell: {
      keyStorage: unavailableKeyStorage,
      chooseSavePath: resolveNull,
      chooseOpenPath: resolveNull,
      printPdf: null,
    },
    sshConfigPath: lab.sshConfigPath,
    interactive: false,
    watch: false,
    mayRecover: false,
  });
  const sendRequest = async <N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>> => {
    const reply = await core.handle(name, argument);
    if (!reply.ok) throw new Error(`${name}: ${JSON.stringify(reply.sentence)}`);
    return reply.value;
  };
  try {
    const found = await sendRequest("discovery:start", { discoveryId: "demo", login: { host: "keel-1" } });
    const [cluster] = found.clusters;
    if (cluster === undefined) throw new Error(`no cluster was discovered: ${JSON.stringify(found.problems)}`);
    await sendRequest("discovery:keep", { name: "demo", cluster });
  } finally {
    await core.close();
  }
}

async function runInteractiveDemo(lab: EmbeddedCluster, directory: string): Promise<void> {
  console.log(
    "To inject a fault, type a command and press Enter: 1, 2 or 3 kills that server; h1, h2 or h3 suspends it; r1, r2 or r3 resumes it.\nClose the window to quit.",
  );
  const root = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const environment = { ...process.env, EVENKEEL_USER_DATA: directory, EVENKEEL_SSH_CONFIG: lab.sshConfigPath };
  const app = spawn(electronProgram(), [".", "--quit-on-close", ...root], {
    stdio: ["ignore", "inherit", "inherit"],
    env: environment,
  });
  const keys = createInterface({ input: process.stdin });
  keys.on("line", (line) => injectTypedFault(lab, line.trim()));
  const end = (): void => void app.kill();
  process.once("SIGINT", end);
  process.once("SIGTERM", end);
  await new Promise((ended) => app.once("exit", ended));
  keys.close();
}

function injectTypedFault(lab: EmbeddedCluster, line: string): void {
  const found = /^([hr]?)([123])$/.exec(line);
  if (found === null) return;
  const node = `keel-${found[2] ?? ""}`;
  try {
    if (found[1] === "h") lab.hang(node);
    else if (found[1] === "r") lab.resume(node);
    else lab.kill(node);
    console.log(`${node}: done`);
  } catch (error) {
    console.log(`${node}: ${(error as Error).message}`);
  }
}

async function runHeadlessDemo(lab: EmbeddedCluster, directory: string): Promise<void> {
  console.log("No display was found. Running a failover automatically on a virtual display.");
  const endDisplay = await ensureDisplay();
  const artifacts = resolve("artifacts/demo");
  mkdirSync(artifacts, { recursive: true });
  try {
    const report = join(directory, "demo.html");
    await runFailoverWalkthrough(lab, directory, artifacts, report);
    copyFileSync(report, join(artifacts, "report.html"));
    console.log(`The screenshots and the report are in ${artifacts}.`);
  } finally {
    endDisplay?.();
  }
}

await runDemo();
