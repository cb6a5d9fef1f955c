// Runs the built `evenkeel watch`. Measuring the sources would include tsx, which slows every closure that is created.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import type { RequestInput, RequestName, RequestOutput } from "../../contract/ipc/channels";
import type { Cluster } from "../../contract/model/inventory";
import { connectToJournalHolder } from "../../main/app/cli/remote-core";
import { readProcessUsage } from "./real-app";
import { builtCli, plainEnvironment, runBuiltCli } from "./built-cli";
import { readRecord } from "../lab/saved-state";

export interface BuiltWatch {
  readonly directory: string;
  readonly pid: number;
  ask<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>>;
  readUsage(): ReturnType<typeof readProcessUsage>;
  /** The last level that was printed for each cluster, by name. */
  readonly levels: ReadonlyMap<string, string>;
  stop(): Promise<void>;
}

export const isHealthy = (level: string | undefined): boolean => level === "ok" || level === "watch";

export async function waitUntil(what: string, isReached: () => boolean, limitMs = 120_000): Promise<void> {
  for (const untilMs = performance.now() + limitMs; !isReached(); await pause(50))
    if (performance.now() > untilMs) throw new Error(`waited ${limitMs} ms for ${what}`);
}

export async function discoverCluster(sshConfigPath: string, seedHost: string, engine: string): Promise<Cluster> {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-bench-"));
  try {
    await runBuiltCli(["add", seedHost, "--data", directory, "--ssh-config", sshConfigPath]);
    const stored = readRecord(directory, "inventory") as Cluster[];
    const cluster = stored.find((one) => one.engine === engine);
    if (cluster === undefined) throw new Error(`no ${engine} was found on ${seedHost}`);
    return cluster;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** A measurement would flatter this build if its activity probes had failed. */
export async function requireActivity(watch: BuiltWatch, { clusterId, name }: Cluster): Promise<void> {
  const window = { fromMs: Date.now() - 600_000, untilMs: Date.now() };
  const { state, headline } = await watch.ask("activity:read", { clusterId, window });
  if (state === "unread" && headline.code !== "load/engine-uncounted")
    throw new Error(`${name} recorded no activity: ${JSON.stringify(headline)}`);
}

export function createDataDirectory(clusters: readonly Cluster[]): string {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-bench-"));
  // Every build reads this file, so an earlier one can be run beside this one.
  writeFileSync(join(directory, "inventory.json"), JSON.stringify(clusters));
  return directory;
}

/** With `--profile` among the benchmark's options, the process writes artifacts/NAME.cpuprofile when it stops. */
export async function startBuiltWatch(
  name: string,
  sshConfigPath: string,
  clusters: readonly Cluster[],
  cliPath = builtCli,
): Promise<BuiltWatch> {
  const directory = createDataDirectory(clusters);
  const profiling =
    process.argv.includes("--profile") && cliPath === builtCli
      ? ["--cpu-prof", "--cpu-prof-dir=artifacts", `--cpu-prof-name=${name}.cpuprofile`]
      : [];
  const child = spawn(
    process.execPath,
    [...profiling, cliPath, "watch", "--json", "--data", directory, "--ssh-config", sshConfigPath],
    {
      env: plainEnvironment,
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  const exited = once(child, "exit");
  const levels = new Map<string, string>();
  const lines = createInterface({ input: child.stdout }).on("line", (line) => {
    const { event, cluster, level } = JSON.parse(line) as Record<"event" | "cluster" | "level", string>;
    if (event === "level") levels.set(cluster, level);
  });
  const firstOutput = await Promise.race([once(lines, "line"), exited]);
  const core = await connectToJournalHolder(directory);
  const stop = async (): Promise<void> => {
    await core?.close();
    child.kill();
    await exited;
    rmSync(directory, { recursive: true });
  };
  if (core === null) {
    await stop();
    throw new Error(`watch did not start: ${String(firstOutput)}`);
  }
  return {
    directory,
    pid: Number(child.pid),
    levels,
    stop,
    readUsage: () => readProcessUsage(Number(child.pid)),
    ask: async (request, argument) => {
      const reply = await core.handle(request, argument);
      if (!reply.ok) throw new Error(`${request}: ${JSON.stringify(reply.sentence)}`);
      return reply.value;
    },
  };
}
