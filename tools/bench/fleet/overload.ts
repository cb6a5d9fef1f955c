// Slows the hosts of a monitored fleet, releases them, and measures what Evenkeel did to them meanwhile.
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "../../lab/start-lab";
import { isHealthy, type BuiltWatch } from "../built-watch";
import { printTable } from "../measure";

const slowCpuPercent = 1;
const slowMs = 120_000;
/** Idle connections close and garbage is collected within this time. */
const settleMs = 60_000;
const maxReturnMs = 300_000;

interface Usage {
  readonly processCount: number;
  readonly sessionCount: number;
  readonly startedSessionCount: number;
  readonly memoryMiB: number;
}

export async function measureOverload(lab: Lab, watch: BuiltWatch, hosts: readonly string[]): Promise<void> {
  const intervalMs = await measureIntervalMs(watch);
  const before = await readUsage(lab, watch, hosts);
  for (const host of hosts) lab.faults.slowCpu(host, slowCpuPercent);
  await pause(slowMs);
  const sickCount = [...watch.levels.values()].filter((level) => !isHealthy(level)).length;
  for (const host of hosts) lab.faults.fullCpu(host);
  const { polledMs, healthyMs } = await timeReturn(watch);
  await pause(settleMs);
  const after = await readUsage(lab, watch, hosts);
  const left = (await watch.ask("fleet:read", undefined)).filter(({ level }) => !isHealthy(level));
  const leftCodes = new Set(left.map(({ worstFinding }) => worstFinding?.code));
  const compare = (name: keyof Usage): string => `${before[name]} before, ${after[name]} after`;
  printTable(
    ["Measurement", `${watch.levels.size} clusters`],
    [
      ["Time between two polls of a healthy cluster", formatWait(intervalMs)],
      ["Clusters that were not healthy at the release", String(sickCount)],
      ["Until every cluster was polled again", formatWait(polledMs)],
      ["Until every cluster was healthy again", formatWait(healthyMs)],
      ["Clusters that were not healthy at the end", [left.length, ...leftCodes].join(" ")],
      ["PostgreSQL sessions started", String(after.startedSessionCount - before.startedSessionCount)],
      ["PostgreSQL sessions open", compare("sessionCount")],
      ["Processes on the hosts", compare("processCount")],
      ["Evenkeel's memory in MiB", compare("memoryMiB")],
    ],
  );
}

/** The interval grows with the fleet and with what a poll costs on this machine. */
async function measureIntervalMs(watch: BuiltWatch): Promise<number> {
  const readPollTime = async (): Promise<number> => (await watch.ask("fleet:read", undefined)).at(-1)?.takenAt ?? 0;
  const polledAtMs = await readPollTime();
  while ((await readPollTime()) === polledAtMs) await pause(1_000);
  return (await readPollTime()) - polledAtMs;
}

async function timeReturn(watch: BuiltWatch): Promise<Record<"polledMs" | "healthyMs", number | null>> {
  const releasedAtMs = Date.now();
  let polledMs: number | null = null;
  for (let waitedMs = 0; waitedMs < maxReturnMs; waitedMs = Date.now() - releasedAtMs) {
    const fleet = await watch.ask("fleet:read", undefined);
    if (fleet.every(({ takenAt }) => (takenAt ?? 0) > releasedAtMs)) polledMs ??= waitedMs;
    if (polledMs !== null && fleet.every(({ level }) => isHealthy(level))) return { polledMs, healthyMs: waitedMs };
    await pause(500);
  }
  return { polledMs, healthyMs: null };
}

async function readUsage(lab: Lab, watch: BuiltWatch, hosts: readonly string[]): Promise<Usage> {
  const add = async (names: readonly string[], script: string): Promise<number> => {
    const counts = await Promise.all(names.map((name) => lab.run(name, script)));
    return counts.reduce((sum, count) => sum + Number(count), 0);
  };
  const databases = lab.hosts.filter(({ cluster }) => cluster === "postgresql").map(({ name }) => name);
  const query = (sql: string): Promise<number> => add(databases, `cd / && runuser -u postgres -- psql -AtXc "${sql}"`);
  return {
    processCount: await add(hosts, "ls -d /proc/[0-9]* | wc -l"),
    sessionCount: await query("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'evenkeel'"),
    startedSessionCount: await query("SELECT sum(sessions) FROM pg_stat_database"),
    memoryMiB: Math.round((watch.readUsage().nowMB * 1e6) / 2 ** 20),
  };
}

function formatWait(ms: number | null): string {
  return ms === null ? `over ${maxReturnMs / 1_000} s` : `${(ms / 1_000).toFixed(1)} s`;
}
