import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const mountPoint = "/sys/fs/cgroup";
/**
 * The cgroup v1 hierarchies in which each host gets a group. The v2 hierarchy (`unified`) is always needed as well, for
 * systemd and for freezing.
 */
const versionOneControllers = ["memory", "cpu", "cpuacct", "pids"] as const;

/**
 * The cgroup directories of one lab, keyed by hierarchy. Each host has a subdirectory with its name in each of them.
 */
export type LabCgroups = Readonly<Record<string, string>>;

/** Chooses the paths of a lab's cgroups: under the caller's cgroups with cgroup v1, or under the root with v2. */
export function chooseCgroupPaths(labName: string): LabCgroups {
  if (existsSync(join(mountPoint, "cgroup.controllers"))) return { unified: join(mountPoint, labName) };
  const own = new Map(
    readFileSync("/proc/self/cgroup", "utf8")
      .trim()
      .split("\n")
      .map((line) => line.split(":"))
      .map(([, controllers = "", path = "/"]) => [controllers === "" ? "unified" : controllers, path] as const),
  );
  const present = [...versionOneControllers, "unified"].filter((name) => existsSync(join(mountPoint, name)));
  return Object.fromEntries(present.map((name) => [name, join(mountPoint, name, own.get(name) ?? "/", labName)]));
}

export function makeCgroups(groups: LabCgroups, hosts: readonly { name: string; memoryMb: number }[]): void {
  for (const group of Object.values(groups)) mkdirSync(group, { recursive: true });
  const isVersionTwo = groups["memory"] === undefined;
  if (isVersionTwo)
    for (const parent of [mountPoint, groups["unified"] ?? mountPoint])
      writeFileSync(join(parent, "cgroup.subtree_control"), "+cpu +memory +pids");
  for (const host of hosts) {
    for (const group of Object.values(groups)) mkdirSync(join(group, host.name), { recursive: true });
    setMemoryLimit(groups, host.name, host.memoryMb);
  }
}

export function setMemoryLimit(groups: LabCgroups, host: string, megabytes: number): void {
  const bytes = String(megabytes * 1024 * 1024);
  if (groups["memory"] !== undefined) writeFileSync(join(groups["memory"], host, "memory.limit_in_bytes"), bytes);
  else writeFileSync(join(getUnifiedPath(groups), host, "memory.max"), bytes);
}

/** Limits the host to a percentage of one CPU. Null removes the limit. */
export function setCpuShare(groups: LabCgroups, host: string, percent: number | null): void {
  const periodUs = 100_000;
  const quotaUs = percent === null ? null : Math.max(1_000, Math.round((periodUs * percent) / 100));
  if (groups["cpu"] !== undefined) writeFileSync(join(groups["cpu"], host, "cpu.cfs_quota_us"), String(quotaUs ?? -1));
  else writeFileSync(join(getUnifiedPath(groups), host, "cpu.max"), `${quotaUs ?? "max"} ${periodUs}`);
}

/** Returns the CPU time that all processes of the host have used, including those that have exited. */
export function readCpuTimeMs(groups: LabCgroups, host: string): number {
  const stat = readFileSync(join(getUnifiedPath(groups), host, "cpu.stat"), "utf8");
  return Number(/^usage_usec (\d+)$/m.exec(stat)?.[1]) / 1_000;
}

export function setHostFrozen(groups: LabCgroups, host: string, frozen: boolean): void {
  writeFileSync(join(getUnifiedPath(groups), host, "cgroup.freeze"), frozen ? "1" : "0");
}

function getUnifiedPath(groups: LabCgroups): string {
  const path = groups["unified"];
  if (path === undefined) throw new Error(`this machine has no cgroup version 2 hierarchy under ${mountPoint}`);
  return path;
}
