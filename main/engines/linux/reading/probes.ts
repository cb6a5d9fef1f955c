import { createMessage } from "../../../../contract/i18n/message";
import { parseNonNegativeInt, parseDecimal, splitLinesIntoWords } from "../../../remote/probe/parse/key-values";
import {
  ValueUnavailableError,
  ParseError,
  type Probe,
  type Readings,
  type ValueReading,
} from "../../../remote/probe/probe";
import { visitTableScript } from "../../../remote/ssh/visit-table";
import { parseProcessTable, processCountersScript, type ProcessTable } from "./process-counters";

/**
 * A shell script that prints CPU, load, uptime and memory metrics, with each line prefixed by the name of its source.
 * To stay cheap, it uses only builtins, prints once (each print is an SSH packet), and reads only the first lines of
 * each file (the shell reads one byte per system call). It counts CPUs from /sys, or from the longer /proc/stat if /sys
 * is not mounted.
 */
const hostMetricsScript = `
[ -r /proc/stat ] || { echo absent; return 0 2>/dev/null; }
nl='
'
if read -r line </sys/devices/system/cpu/online; then all="online $line$nl"; read -r line </proc/stat; all="\${all}stat $line$nl"
else all=; while read -r line; do case $line in cpu*) all="\${all}stat $line$nl";; *) break;; esac; done </proc/stat; fi
read -r line </proc/loadavg; all="\${all}loadavg $line$nl"
read -r line </proc/uptime; all="\${all}uptime $line$nl"
read -r line </proc/sys/kernel/random/boot_id; all="\${all}boot $line$nl"
while read -r line; do case $line in MemTotal:*) all="\${all}mem $line$nl";;
MemAvailable:*) all="\${all}mem $line$nl"; break;; esac; done </proc/meminfo
printf %s "$all"
`.trim();

export interface HostMetrics {
  /** Total CPU time since boot, in jiffies. `cpuIdle` is the part of it spent idle or waiting for I/O. */
  readonly cpuTotal: number;
  readonly cpuIdle: number;
  readonly cpuCount: number;
  readonly load1: number;
  readonly load15: number;
  readonly uptimeMs: number;
  readonly bootId: string;
  readonly memoryTotalBytes: number;
  readonly memoryAvailableBytes: number;
}

/**
 * Parses output such as:
 * ```
 * online 0-1
 * stat cpu 4705 0 2255 312654 198 0 16 0 0 0
 * loadavg 0.23 0.17 0.10 1/189 42
 * uptime 2460.55 4839.32
 * boot 5f3c0a3e-7c0b-4f0e-9a59-6f2c6c1c2b58
 * mem MemTotal: 24625480 kB
 * mem MemAvailable: 23046676 kB
 * ```
 * If the `online` line is missing, per-CPU lines such as `stat cpu0 2359 0 1120 …` follow the first `stat` line.
 */
export function parseHostMetrics(text: string): HostMetrics {
  const lines = splitLinesIntoWords(text);
  if (lines[0]?.[0] === "absent") throw new ValueUnavailableError(createMessage("linux/not-linux"));
  const requireLine = createLineLookup(lines, text);
  const readMemoryBytes = (key: string): number => parseNonNegativeInt(key, requireLine("mem", key)[0]) * 1024;
  // The columns are user, nice, system, idle, iowait, irq, softirq and steal. Guest time is already included in user.
  const jiffies = requireLine("stat", "cpu")
    .slice(0, 8)
    .map((word) => parseNonNegativeInt("cpu time", word));
  const online = lines.find((words) => words[0] === "online");
  const counted = lines.filter((words) => words[0] === "stat" && /^cpu\d+$/.test(words[1] ?? "")).length;
  if (online === undefined && counted === 0) throw new ParseError("the response lists no CPU", text);
  return {
    cpuTotal: jiffies.reduce((sum, part) => sum + part, 0),
    cpuIdle: (jiffies[3] ?? 0) + (jiffies[4] ?? 0),
    cpuCount: online === undefined ? counted : countCpusInRanges(online[1] ?? ""),
    load1: parseDecimal("load", requireLine("loadavg")[0]),
    load15: parseDecimal("load", requireLine("loadavg")[2]),
    uptimeMs: parseDecimal("uptime", requireLine("uptime")[0]) * 1000,
    bootId: requireLine("boot")[0] ?? "",
    memoryTotalBytes: readMemoryBytes("MemTotal:"),
    memoryAvailableBytes: readMemoryBytes("MemAvailable:"),
  };
}

/**
 * Returns a function that finds an output line by its first one or two words (such as `mem MemTotal:`) and returns the
 * remaining words. The function throws ParseError if there is no such line.
 */
function createLineLookup(lines: readonly (readonly string[])[], text: string) {
  return (source: string, key?: string): readonly string[] => {
    const words = lines.find((one) => one[0] === source && (key === undefined || one[1] === key));
    if (words === undefined) throw new ParseError(`the response has no ${source} ${key ?? ""}`, text);
    return words.slice(key === undefined ? 1 : 2);
  };
}

/** Counts the CPUs in a range list. For example, `0-3,6` gives 5. */
function countCpusInRanges(list: string): number {
  return list.split(",").reduce((sum, range) => {
    const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
    if (from === undefined) throw new ParseError("the processors online", list);
    return sum + Number(to) - Number(from) + 1;
  }, 0);
}

/**
 * Reads the OOM kill counter. It is about 2,000 bytes into /proc/vmstat and the shell reads one byte per system call,
 * so this script runs less often than the basic host metrics.
 */
const oomKillsScript = `
[ -r /proc/stat ] || { echo absent; return 0 2>/dev/null; }
read -r line </proc/sys/kernel/random/boot_id; echo "boot $line"
${visitTableScript}
ek_counter() { [ "$1" = oom_kill ] || return 0; echo "vmstat $*"; return 1; }
ek_table /proc/vmstat ek_counter
`.trim();
const oomKillsIntervalMs = 30_000;

export interface OomKillCount {
  readonly bootId: string;
  /**
   * Number of processes killed by the OOM killer since boot. Null on kernels before 4.13, which have no such counter.
   */
  readonly oomKills: number | null;
}

/**
 * Parses the boot ID and the OOM kill counter from output such as:
 * ```
 * boot 5f3c0a3e-7c0b-4f0e-9a59-6f2c6c1c2b58
 * vmstat oom_kill 0
 * ```
 */
export function parseOomKills(text: string): OomKillCount {
  const lines = splitLinesIntoWords(text);
  if (lines[0]?.[0] === "absent") throw new ValueUnavailableError(createMessage("linux/not-linux"));
  const counted = lines.find((words) => words[0] === "vmstat" && words[1] === "oom_kill");
  return {
    bootId: createLineLookup(lines, text)("boot")[0] ?? "",
    oomKills: counted === undefined ? null : parseNonNegativeInt("oom_kill", counted[2]),
  };
}

/**
 * A shell script that reads the clock, disk usage and conntrack counters. It runs only once a minute, because it starts
 * processes. Shell builtins are not enough: they cannot get the time or free space, and they read only the first digit
 * of a number under /proc/sys.
 */
const hostDetailsScript = `date +%s%N; df -PkT 2>/dev/null; echo inodes; df -Pi 2>/dev/null
cd /proc/sys/net/netfilter 2>/dev/null && echo tracked $(cat nf_conntrack_count nf_conntrack_max) || :`;
const slowProbeIntervalMs = 60_000;

export interface FileSystem {
  readonly mountedOn: string;
  readonly type: string;
  readonly sizeBytes: number;
  readonly usedBytes: number;
  readonly availableBytes: number;
  /** Null if the file system has no fixed number of inodes. */
  readonly inodesUsedRatio: number | null;
}

export interface HostTimeAndResourceUsage {
  /** The host's clock at the time of the response, in milliseconds since the Unix epoch. */
  readonly nodeClockMs: number;
  /** Set if the host tells only whole seconds. */
  readonly clockUncertainMs?: number;
  readonly fileSystems: readonly FileSystem[];
  /** Set if `df` listed only file systems that are skipped, as in a container. A failed `df` lists none. */
  readonly isDiskless?: true;
  /** The current and maximum number of conntrack entries. Null if connection tracking is not enabled. */
  readonly tracked: { readonly count: number; readonly most: number } | null;
}

/**
 * File system types that disk usage checks skip: those without persistent data, and read-only images, which always
 * appear full.
 */
const ignoredFileSystemTypes = new Set([
  "iso9660",
  "udf",
  "erofs",
  "cramfs",
  "fuse.squashfuse",
  "fuse.snapfuse",
  "tmpfs",
  "devtmpfs",
  "overlay",
  "squashfs",
  "proc",
  "sysfs",
  "cgroup",
  "cgroup2",
  "efivarfs",
  "devfs",
  "fuse.lxcfs",
]);

/**
 * Parses the host's clock, disk usage, inode usage and conntrack counters from output such as:
 * ```
 * 1795496961229123456
 * Filesystem Type 1024-blocks Used Available Capacity Mounted on
 * /dev/vda ext4 263112772 12018700 83000000 13% /
 * inodes
 * Filesystem Inodes IUsed IFree IUse% Mounted on
 * /dev/vda 16777216 312000 16465216 2% /
 * tracked 12 262144
 * ```
 */
export function parseHostTimeAndResourceUsage(text: string): HostTimeAndResourceUsage {
  const lines = splitLinesIntoWords(text);
  const clock = lines[0]?.[0] ?? "";
  // BusyBox may be built without %N.
  const hasNanoseconds = /^\d{19}$/.test(clock);
  if (!hasNanoseconds && !/^\d{10}(%?N)?$/.test(clock)) throw new ParseError("the node's clock in nanoseconds", clock);
  const divide = lines.findIndex((words) => words.length === 1 && words[0] === "inodes");
  if (divide < 0) throw new ParseError("the line between blocks and inodes", text.slice(-80));
  const inodeRatios = new Map(
    lines.slice(divide + 2).map((words) => [words.slice(5).join(" "), parseUsageRatio(words[2], words[1])] as const),
  );
  const fileSystems = lines.slice(2, divide).flatMap((words): readonly FileSystem[] => {
    const [, type = "", blocks, used, available] = words;
    const mountedOn = words.slice(6).join(" ");
    if (ignoredFileSystemTypes.has(type)) return [];
    const bytes = (count: string | undefined): number => parseNonNegativeInt(`blocks of ${mountedOn}`, count) * 1024;
    const shared = { mountedOn, type, inodesUsedRatio: inodeRatios.get(mountedOn) ?? null };
    return [{ ...shared, sizeBytes: bytes(blocks), usedBytes: bytes(used), availableBytes: bytes(available) }];
  });
  const [, count, max] = lines.slice(divide).find(([first]) => first === "tracked") ?? [];
  return {
    nodeClockMs: hasNanoseconds ? Number(clock.slice(0, 13)) : Number(clock.slice(0, 10)) * 1_000 + 500,
    ...(!hasNanoseconds && { clockUncertainMs: 500 }),
    fileSystems,
    ...(divide > 2 && fileSystems.length === 0 && { isDiskless: true }),
    tracked:
      count === undefined
        ? null
        : {
            count: parseNonNegativeInt("tracked connections", count),
            most: parseNonNegativeInt("the most that can be tracked", max),
          },
  };
}

function parseUsageRatio(used: string | undefined, total: string | undefined): number | null {
  if (used === undefined || total === undefined || !/^\d+$/.test(used) || !/^[1-9]\d*$/.test(total)) return null;
  return Number(used) / Number(total);
}

/**
 * Reads mounts, pressure stall information and software RAID state using only shell builtins. Files that the kernel
 * does not provide are skipped. The output is printed once with `printf`, because `echo` in some shells turns the
 * `\\040` in a mount point into a space.
 */
const kernelScript = `
[ -r /proc/self/mountinfo ] || { echo absent; return 0 2>/dev/null; }
nl='
'
all=
while read -r line; do case $line in *' - ext'[234]' '*|*' - xfs '*|*' - btrfs '*) all="\${all}mount $line$nl";; esac; done </proc/self/mountinfo
[ ! -r /etc/fstab ] || while read -r device point _ options _; do case $device in '#'*|'') ;; *) all="\${all}fstab $point $options$nl";; esac; done </etc/fstab
for part in io memory; do
 [ ! -r "/proc/pressure/$part" ] || while read -r line; do all="\${all}pressure $part $line$nl"; done <"/proc/pressure/$part"
done 2>/dev/null
[ ! -r /proc/mdstat ] || while read -r line; do all="\${all}raid $line$nl"; done </proc/mdstat
printf %s "$all"
`.trim();

export interface KernelState {
  /** Mount points that are read-only although /etc/fstab configures them as writable. */
  readonly readOnly: readonly string[];
  /**
   * The fraction of the last minute in which all tasks were stalled on I/O or on memory. Null if the kernel does not
   * measure it.
   */
  readonly stalled: { readonly io: number | null; readonly memory: number | null };
  /** Software RAID arrays with missing disks, formatted as `md0 1/2`. */
  readonly degradedArrays: readonly string[];
  /** Software RAID arrays that are inactive although some of their disks are present. */
  readonly inactiveArrays: readonly string[];
}

/**
 * Parses output such as:
 * ```
 * mount 36 35 98:0 / /var/lib/data rw,relatime - ext4 /dev/sdb1 ro,errors=remount-ro
 * fstab /var/lib/data defaults
 * pressure io full avg10=0.00 avg60=1.65 avg300=2.44 total=17768458
 * raid md0 : active raid1 sdb1[1] sda1[0]
 * raid 1953382464 blocks super 1.2 [2/1] [U_]
 * raid md1 : inactive sdc1[0](S)
 * ```
 * The options before the dash apply to one mount point. The options at the end apply to the file system itself.
 */
export function parseKernelState(text: string): KernelState {
  const lines = splitLinesIntoWords(text);
  if (lines[0]?.[0] === "absent") throw new ValueUnavailableError(createMessage("linux/not-linux"));
  const of = (source: string): readonly (readonly string[])[] =>
    lines.filter(([first]) => first === source).map((words) => words.slice(1));
  const writableMounts = new Set(
    of("fstab").flatMap(([point = "", options = ""]) => (isReadOnly(options) ? [] : [point])),
  );
  const readOnly = of("mount").flatMap((words) => {
    const [point, own] = [words[4], words[words.indexOf("-") + 3]];
    if (point === undefined || own === undefined) throw new ParseError("a mounted file system", words.join(" "));
    return isReadOnly(own) && writableMounts.has(point) ? [point.replaceAll("\\040", " ")] : [];
  });
  return {
    readOnly: [...new Set(readOnly)],
    stalled: { io: parsePressureRatio(of("pressure"), "io"), memory: parsePressureRatio(of("pressure"), "memory") },
    degradedArrays: findDegradedArrays(of("raid")),
    inactiveArrays: of("raid").flatMap(([array = "", , state]) => (state === "inactive" ? [array] : [])),
  };
}

function isReadOnly(options: string): boolean {
  return options.split(",").includes("ro");
}

function parsePressureRatio(lines: readonly (readonly string[])[], part: string): number | null {
  const percent = lines.find(([of, kind]) => of === part && kind === "full")?.[3];
  return percent === undefined ? null : parseDecimal("pressure", percent.replace("avg60=", "")) / 100;
}

/**
 * Lists the RAID arrays that have fewer working disks than expected. /proc/mdstat shows both numbers, such as `[2/1]`,
 * on the second line of each array.
 */
function findDegradedArrays(lines: readonly (readonly string[])[]): readonly string[] {
  let array = "";
  return lines.flatMap((words) => {
    if (words[1] === ":") array = words[0] ?? "";
    const [, wants, has] = words.map((word) => /^\[(\d+)\/(\d+)\]$/.exec(word)).find((found) => found !== null) ?? [];
    return wants !== undefined && Number(has) < Number(wants) ? [`${array} ${has}/${wants}`] : [];
  });
}

/** Reading a process takes about half a millisecond, so this pause keeps the cost near a thousandth of a processor. */
const pausePerProcessMs = 400;
const quietHostPauseMs = 120_000;
/** The load average also counts processes that wait for a disk. */
const quietLoad = 0.5;

/** A steady cluster's processes are read less often if there are many, or if the host has next to nothing to do. */
function isProcessTableRecent(earlier: ValueReading<ProcessTable>, { pulse }: Readings<LinuxProbes>): boolean {
  if (pulse.kind !== "value") return false;
  const ageMs = pulse.evidence.takenAt - earlier.evidence.takenAt;
  if (ageMs < earlier.value.processes.size * pausePerProcessMs) return true;
  return ageMs < quietHostPauseMs && pulse.value.load1 < quietLoad;
}

export interface LinuxProbes extends Readonly<Record<string, Probe<unknown>>> {
  readonly pulse: Probe<HostMetrics>;
  readonly kills: Probe<OomKillCount>;
  readonly facts: Probe<HostTimeAndResourceUsage>;
  readonly kernel: Probe<KernelState>;
  readonly processes: Probe<ProcessTable>;
}

export const linuxProbes: LinuxProbes = {
  pulse: { ask: { kind: "read", script: hostMetricsScript }, parse: parseHostMetrics },
  kills: { ask: { kind: "read", script: oomKillsScript }, everyMs: oomKillsIntervalMs, parse: parseOomKills },
  facts: {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", hostDetailsScript] } },
    everyMs: slowProbeIntervalMs,
    deadlineMs: 8_000,
    parse: parseHostTimeAndResourceUsage,
  },
  kernel: { ask: { kind: "read", script: kernelScript }, everyMs: slowProbeIntervalMs, parse: parseKernelState },
  processes: {
    ask: { kind: "read", script: processCountersScript },
    everyMs: 30_000,
    reuse: { forMs: 300_000, isUnchanged: isProcessTableRecent },
    asked: "in-cycles",
    cachesFailure: true,
    deadlineMs: 8_000,
    parse: parseProcessTable,
  },
};
