// Each cluster has a process, a network namespace and a lab of its own. Evenkeel distrusts its readings when its process
// stalls, and budgets its polls by the process's CPU time, so cores that shared a process would disturb each other.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build, type Plugin } from "vite";
import { toRecipe } from "../lab/clusters/recipes";
import type { HostProfile } from "../lab/hosts/host-profile";
import { checkoutDirectory } from "../lab/hosts/labs";
import { buildClusterLayers } from "../lab/hosts/layers";
import { ensureRootFileSystem } from "../lab/hosts/root-filesystem";
import { checkLabRequirements } from "../lab/lab-requirements";
import { isolateNetwork } from "../setup/isolation/network";
import type { RoundOptions } from "./options";
import { breakOff, type PlayedRound } from "./results";

export interface WorkerRequest {
  readonly kind: string;
  readonly cluster: string;
  readonly recipe: string;
  readonly profile: HostProfile;
  readonly options: RoundOptions;
}

export interface Worker {
  play(seed: number): Promise<PlayedRound>;
  /** Resolves when the worker's lab is gone. */
  stop(): Promise<void>;
}

/** A worker has no route to other machines, so what its lab needs is downloaded first. */
export async function buildLayers(recipe: string, profile: HostProfile): Promise<void> {
  const unmet = checkLabRequirements(recipe);
  if (unmet !== null) throw new Error(unmet);
  const base = await ensureRootFileSystem(console.log, profile.debian);
  await buildClusterLayers(toRecipe(recipe), base, console.log, profile);
}

/**
 * Bundles the worker and returns the bundle's path. Module by module, each worker would spend over ten seconds on loading
 * Evenkeel, and one that starts later would see the sources as they are by then.
 */
export async function buildWorker(): Promise<string> {
  // Node finds the bundle's packages from here.
  const cache = join(checkoutDirectory, "node_modules/.cache");
  mkdirSync(cache, { recursive: true });
  const outDir = mkdtempSync(join(cache, "drill-"));
  process.on("exit", () => rmSync(outDir, { recursive: true }));
  await build({
    configFile: false,
    logLevel: "error",
    plugins: [keepModuleUrls],
    build: {
      ssr: fileURLToPath(new URL("worker.ts", import.meta.url)),
      outDir,
      rolldownOptions: { output: { entryFileNames: "worker.mjs", codeSplitting: false } },
    },
  });
  return join(outDir, "worker.mjs");
}

/** Modules find their shell scripts beside their source. */
const keepModuleUrls: Plugin = {
  name: "keep-module-urls",
  transform: {
    filter: { code: "import.meta.url" },
    handler: (code, id) => code.replaceAll("import.meta.url", JSON.stringify(pathToFileURL(id))),
  },
};

/** Resolves when the worker's cluster is ready for a round. */
export async function startWorker(bundlePath: string, request: WorkerRequest): Promise<Worker> {
  const [program, ...args] = isolateNetwork([process.execPath, bundlePath, JSON.stringify(request)]);
  if (program === process.execPath) throw new Error("A drill starts its own labs. Unset EVENKEEL_SITE.");
  const env = { EVENKEEL_LAB_LOGS: join("artifacts/drill/logs", request.cluster), ...process.env };
  const child = spawn(program, args, { env, stdio: ["ignore", "inherit", "inherit", "ipc"] });
  const exited = once(child, "exit").then(() => null);
  /** Resolves to null if the worker exits instead. */
  const receive = <Message>(): Promise<Message | null> =>
    Promise.race([once(child, "message").then(([message]) => message as Message), exited]);
  if ((await receive()) === null) throw new Error(`The cluster ${request.cluster} could not be prepared.`);
  return {
    play: async (seed) => {
      if (child.connected) child.send(seed);
      return (await receive<PlayedRound>()) ?? breakOff(`the worker exited with ${child.exitCode ?? child.signalCode}`);
    },
    stop: async () => {
      if (child.connected) child.disconnect();
      await exited;
    },
  };
}
