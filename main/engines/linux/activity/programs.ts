// Turns two readings of a host's processes into what each program used between them.
import type { ProgramUsage } from "../../../../contract/model/activity";
import type { ProcessCounters, ProcessTable } from "../reading/process-counters";

/** This many programs are kept for each of CPU, disk traffic and memory. */
const keptPerMeasure = 4;

interface Work {
  readonly program: string;
  readonly cpuMs: number;
  readonly diskBytes: number | null;
}

interface NamedUsage extends ProgramUsage {
  cpuCores: number;
  memoryBytes: number;
}

/** The last row is the rest of the CPU use: the kernel, small programs, and processes that the SSH account cannot see. */
export function measurePrograms(before: ProcessTable, now: ProcessTable): readonly ProgramUsage[] {
  const spanMs = now.uptimeMs - before.uptimeMs;
  const byProgram = new Map<string, NamedUsage>();
  const getUsage = (program: string): NamedUsage => {
    const usage = byProgram.get(program) ?? {
      program,
      cpuCores: 0,
      diskBytesPerSecond: null,
      memoryBytes: 0,
    };
    byProgram.set(program, usage);
    return usage;
  };
  for (const { program, memoryBytes } of now.processes.values()) getUsage(program).memoryBytes += memoryBytes;
  for (const { program, cpuMs, diskBytes } of listWork(before, now)) {
    const usage = getUsage(program);
    usage.cpuCores += cpuMs / spanMs;
    if (diskBytes !== null) usage.diskBytesPerSecond = (usage.diskBytesPerSecond ?? 0) + (diskBytes * 1000) / spanMs;
  }
  const programs = selectHeaviest([...byProgram.values()]);
  const listedCores = programs.reduce((sum, { cpuCores }) => sum + cpuCores, 0);
  const cpuCores = Math.max(0, (now.busyMs - before.busyMs) / spanMs - listedCores);
  return [...programs, { program: null, cpuCores, diskBytesPerSecond: null, memoryBytes: null }];
}

function selectHeaviest(all: readonly NamedUsage[]): NamedUsage[] {
  const heaviest = (["cpuCores", "diskBytesPerSecond", "memoryBytes"] as const).flatMap((measure) =>
    all
      .filter((one) => Number(one[measure]) > 0)
      .sort((one, other) => Number(other[measure]) - Number(one[measure]))
      .slice(0, keptPerMeasure),
  );
  return [...new Set(heaviest)];
}

function listWork(before: ProcessTable, now: ProcessTable): readonly Work[] {
  const endedByHeir = groupEndedProcesses(before, now);
  return [...now.processes.values()].flatMap((process) => {
    const earlier = findSameProcess(before, process);
    if (earlier === undefined) return process.startedMs < before.uptimeMs ? [] : [getLifetimeWork(process)];
    const grown = subtractCounters(process, earlier);
    if (!before.isCut && !now.isCut) return divideWork(grown, endedByHeir.get(process.pid) ?? []);
    // An incomplete list does not show which children ended, so what they left to their parent cannot be dated.
    return [{ ...grown, diskBytes: grown.endedChildrenCpuMs > 0 ? null : grown.diskBytes }];
  });
}

/** Process IDs are reused, so the start time must match too. */
function findSameProcess(table: ProcessTable, { pid, startedMs }: ProcessCounters): ProcessCounters | undefined {
  const found = table.processes.get(pid);
  return found?.startedMs === startedMs ? found : undefined;
}

function getLifetimeWork({ program, cpuMs, endedChildrenCpuMs, diskBytes }: ProcessCounters): Work {
  return { program, cpuMs: cpuMs + endedChildrenCpuMs, diskBytes };
}

function subtractCounters(now: ProcessCounters, before: ProcessCounters): ProcessCounters {
  return {
    ...now,
    cpuMs: now.cpuMs - before.cpuMs,
    endedChildrenCpuMs: now.endedChildrenCpuMs - before.endedChildrenCpuMs,
    diskBytes: now.diskBytes === null || before.diskBytes === null ? null : now.diskBytes - before.diskBytes,
  };
}

/** Lists the processes that have ended under the ID of their nearest living ancestor. */
function groupEndedProcesses(before: ProcessTable, now: ProcessTable): ReadonlyMap<number, readonly Work[]> {
  const groups = new Map<number, Work[]>();
  for (const process of before.processes.values()) {
    const ended = new Set<ProcessCounters>();
    let heir: ProcessCounters | undefined = process;
    while (heir !== undefined && !ended.has(heir) && findSameProcess(now, heir) === undefined) {
      ended.add(heir);
      heir = before.processes.get(heir.parentPid);
    }
    if (heir === undefined || heir === process) continue;
    const group = groups.get(heir.pid) ?? [];
    group.push(getLifetimeWork(process));
    groups.set(heir.pid, group);
  }
  return groups;
}

/**
 * Divides the growth of a process's counters between itself and its ended children.
 *
 * Linux adds the whole life of a child to its parent when it ends, so what the children had used by the earlier reading
 * is taken off. The rest goes to the busiest of them, which names `dd` and not the shell that runs it in a loop. Disk
 * traffic has one counter for parent and children, and goes to whichever used more CPU.
 */
function divideWork(grown: ProcessCounters, ended: readonly Work[]): readonly Work[] {
  const sumEnded = (measure: "cpuMs" | "diskBytes"): number => ended.reduce((sum, one) => sum + (one[measure] ?? 0), 0);
  const busiest = ended.toSorted((one, other) => other.cpuMs - one.cpuMs)[0];
  const children = {
    program: busiest !== undefined && busiest.cpuMs > 0 ? busiest.program : grown.program,
    cpuMs: Math.max(0, grown.endedChildrenCpuMs - sumEnded("cpuMs")),
  };
  const diskBytes = grown.diskBytes === null ? null : Math.max(0, grown.diskBytes - sumEnded("diskBytes"));
  const [busier, other] = children.cpuMs > grown.cpuMs ? [children, grown] : [grown, children];
  return [
    { ...busier, diskBytes },
    { ...other, diskBytes: diskBytes === null ? null : 0 },
  ];
}
