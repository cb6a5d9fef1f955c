// Measures how much of the processor the machine and each stage use.
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { availableParallelism, cpus, loadavg } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { chooseCgroupPaths } from "../../lab/hosts/cgroups";

type Command = readonly [string, ...string[]];

const minIdleCores = 0.1;
/** Above this load, servers in a lab begin to time out. */
const maxLoadPerCore = 10;

/** Takes a second. One idle second is not enough, because the labs that are running may all be waiting just then. */
export async function hasSpareProcessorTime(): Promise<boolean> {
  const idleCores = await measureIdleCores();
  const [load = 0] = loadavg();
  return idleCores >= minIdleCores && load <= maxLoadPerCore * availableParallelism();
}

async function measureIdleCores(): Promise<number> {
  const readIdleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const idleBeforeMs = readIdleMs();
  const startedAtMs = performance.now();
  await pause(1_000);
  return (readIdleMs() - idleBeforeMs) / (performance.now() - startedAtMs);
}

export interface CpuMeter {
  readonly command: Command;
  /** Returns the CPU time of the command and its labs, or null if this machine cannot measure it. */
  finish(): Promise<number | null>;
}

/**
 * Runs a command in a cgroup of its own. The times that `wait` reports would not do, because they leave out the
 * processes that die with their host. Only on a machine with both versions of cgroups does a lab stay in its caller's.
 */
export function meterCommand(command: Command): CpuMeter {
  const isRoot = process.platform === "linux" && process.getuid?.() === 0;
  const { unified: group, memory } = isRoot ? chooseCgroupPaths(`evenkeel-test-${randomUUID()}`) : {};
  if (group === undefined || memory === undefined) return { command, finish: () => Promise.resolve(null) };
  mkdirSync(group);
  return {
    command: ["sh", "-c", 'echo 0 >"$0/cgroup.procs" && exec "$@"', group, ...command],
    finish: async () => {
      const microseconds = /^usage_usec (\d+)$/m.exec(readFileSync(join(group, "cpu.stat"), "utf8"))?.[1];
      await removeWhenEmpty(group);
      return Math.round(Number(microseconds) / 1e6);
    },
  };
}

/** A lab whose test was killed takes a few seconds to remove itself. */
async function removeWhenEmpty(group: string): Promise<void> {
  const isEmpty = (): boolean => readFileSync(join(group, "cgroup.events"), "utf8").includes("populated 0");
  for (let tries = 0; tries < 50 && !isEmpty(); tries += 1) await pause(200);
  if (isEmpty()) execFileSync("find", [group, "-depth", "-type", "d", "-delete"]);
  else console.error(`The stage left processes running. They are listed in ${group}/cgroup.procs.`);
}
