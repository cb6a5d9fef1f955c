import { createMessage } from "../../../../contract/i18n/message";
import { parseDecimal, parseNonNegativeInt } from "../../../remote/probe/parse/key-values";
import { ParseError, ValueUnavailableError } from "../../../remote/probe/probe";
import { loadScript } from "../../../remote/ssh/script";

export const processCountersScript = loadScript(new URL("./process-counters.sh", import.meta.url));

/** /proc counts in hundredths of a second, whatever the kernel's own timer. */
const tickMs = 10;
/** For kernels that are built without /proc/PID/smaps. */
const usualPageKiB = "4";

export interface ProcessCounters {
  readonly pid: number;
  readonly parentPid: number;
  readonly program: string;
  /** The host's uptime when the process started. */
  readonly startedMs: number;
  readonly cpuMs: number;
  readonly endedChildrenCpuMs: number;
  /** Includes the children that have ended. Null if the SSH account may not read it. */
  readonly diskBytes: number | null;
  readonly memoryBytes: number;
}

export interface ProcessTable {
  readonly bootId: string;
  readonly uptimeMs: number;
  /** The CPU time that the whole host has used. */
  readonly busyMs: number;
  /** True if there was no time to read every process. */
  readonly isCut: boolean;
  readonly processes: ReadonlyMap<number, ProcessCounters>;
}

/**
 * Parses output such as the following. A process has its ID, parent, start, CPU time, ended children's CPU time, private
 * pages, bytes read and written, and name.
 * ```
 * boot 5f3c0a3e-7c0b-4f0e-9a59-6f2c6c1c2b58
 * uptime 2460.55
 * cpu  4705 0 2255 312654 198 0 16 0 0 0
 * page 4
 * 412 1 2210 37 905 610 8192+40960 postgres
 * 977 1 9120 2 0 180 - tmux: server
 * ```
 */
export function parseProcessTable(text: string): ProcessTable {
  const lines = text.split("\n");
  if (lines[0] === "absent") throw new ValueUnavailableError(createMessage("linux/not-linux"));
  const findWords = (key: string): readonly string[] =>
    (lines.find((line) => line.startsWith(`${key} `)) ?? "").split(/ +/).slice(1);
  const pageBytes = parseNonNegativeInt("page size", findWords("page")[0] ?? usualPageKiB) * 1024;
  const processes = lines.filter((line) => /^\d/.test(line)).map((line) => parseProcess(line, pageBytes));
  const [user, nice, system, , , irq, softIrq] = findWords("cpu");
  const busyTicks = [user, nice, system, irq, softIrq].map((word) => parseNonNegativeInt("cpu time", word));
  return {
    bootId: findWords("boot")[0] ?? "",
    uptimeMs: parseDecimal("uptime", findWords("uptime")[0]) * 1000,
    busyMs: busyTicks.reduce((sum, ticks) => sum + ticks) * tickMs,
    isCut: lines.includes("cut"),
    processes: new Map(processes.map((one) => [one.pid, one])),
  };
}

function parseProcess(line: string, pageBytes: number): ProcessCounters {
  const found = /^(\d+) (\d+) (\d+) (\d+) (\d+) (\d+) (?:-|(\d+)\+(\d+)) ?(.*)$/s.exec(line);
  if (found === null) throw new ParseError("the counters of a process", line);
  const [, pid, parentPid, started, own, ofChildren, pages, read, written, program = ""] = found;
  return {
    pid: Number(pid),
    parentPid: Number(parentPid),
    program,
    startedMs: Number(started) * tickMs,
    cpuMs: Number(own) * tickMs,
    endedChildrenCpuMs: Number(ofChildren) * tickMs,
    diskBytes: read === undefined ? null : Number(read) + Number(written),
    memoryBytes: Number(pages) * pageBytes,
  };
}
