import { createMessage } from "../../../contract/i18n/message";
import type { ProgramUsage } from "../../../contract/model/activity";
import type { Reachability } from "../../../contract/model/health";
import type { MemberProbeResults, SettingFields } from "../api/member";
import type { Reading, Readings } from "../../remote/probe/probe";
import type { HostTimeAndResourceUsage, KernelState, OomKillCount, LinuxProbes, HostMetrics } from "./reading/probes";
import { measurePrograms } from "./activity/programs";

/** The probe results of one host. Each result holds either a value or the reason why the probe failed. */
export interface HostSnapshot {
  readonly node: string;
  readonly reachability: Reachability;
  readonly pulse: Reading<HostMetrics>;
  readonly facts: Reading<HostTimeAndResourceUsage>;
  readonly kills: Reading<OomKillCount>;
  readonly kernel: Reading<KernelState>;
  /** Utilization of all CPUs since the previous poll. Null until the host has been polled twice since its last boot. */
  readonly cpuBusyRatio: number | null;
  /**
   * The number of OOM kills since the counter was last read. Null until it has been read twice since the host's last
   * boot.
   */
  readonly oomKillsSinceLast: number | null;
  /** What each program used between the last two readings of the processes. */
  readonly programs: Reading<readonly ProgramUsage[]>;
}
export interface LinuxHostsSnapshot {
  readonly hosts: readonly HostSnapshot[];
}

export function buildHostsSnapshot(
  members: readonly MemberProbeResults<SettingFields, LinuxProbes>[],
): LinuxHostsSnapshot {
  return {
    hosts: members.map(({ memberConfig, reachability, readings, previous }) => {
      const metricsPair = pairIfSameBoot(readings.pulse, previous?.pulse);
      const kills = pairIfSameBoot(readings.kills, previous?.kills);
      return {
        node: memberConfig.node,
        reachability,
        pulse: readings.pulse,
        facts: readings.facts,
        kills: readings.kills,
        kernel: readings.kernel,
        programs: findPrograms(readings, previous),
        cpuBusyRatio: metricsPair && computeCpuBusyRatio(metricsPair.before, metricsPair.now),
        oomKillsSinceLast:
          kills === null || kills.now.oomKills === null || kills.before.oomKills === null
            ? null
            : kills.now.oomKills - kills.before.oomKills,
      };
    }),
  };
}

/** Several polls share one reading of the processes, of which there may be thousands. */
const measuredPrograms = new WeakMap<Reading<unknown>, Reading<readonly ProgramUsage[]>>();

function findPrograms(
  { processes }: Readings<LinuxProbes>,
  previous: Readings<LinuxProbes> | undefined,
): Reading<readonly ProgramUsage[]> {
  if (processes.kind !== "value") return processes;
  const pair = pairIfSameBoot(processes, previous?.processes);
  if (pair === null || pair.now.uptimeMs <= pair.before.uptimeMs)
    return { kind: "not-there", reason: createMessage("linux/processes-read-once"), evidence: processes.evidence };
  const programs = measuredPrograms.get(processes) ?? { ...processes, value: measurePrograms(pair.before, pair.now) };
  measuredPrograms.set(processes, programs);
  return programs;
}

/**
 * Returns the current and the previous sample of a host's counters. Returns null if either is missing, or if the host
 * rebooted in between, because a reboot resets the counters.
 */
function pairIfSameBoot<T extends { readonly bootId: string }>(
  now: Reading<T>,
  before: Reading<T> | undefined,
): { readonly now: T; readonly before: T } | null {
  if (now.kind !== "value" || before?.kind !== "value" || now.value.bootId !== before.value.bootId) return null;
  return { now: now.value, before: before.value };
}

function computeCpuBusyRatio(before: HostMetrics, now: HostMetrics): number | null {
  const total = now.cpuTotal - before.cpuTotal;
  const idle = now.cpuIdle - before.cpuIdle;
  // Clamp the result, because the kernel's idle counter can decrease slightly on virtual CPUs.
  return total <= 0 ? null : Math.min(1, Math.max(0, 1 - idle / total));
}

/** Clocks that differ by no more than this are treated as equal. */
export const clockToleranceMs = 500;

/**
 * Detects a wrong clock on the computer that runs Evenkeel. If a majority of the hosts (at least two) agree with each
 * other but not with the local clock, returns how far they are ahead of it. Otherwise returns null.
 */
export function getMajorityClockOffsetMs({ hosts }: LinuxHostsSnapshot): number | null {
  const clocks = hosts.flatMap(({ facts }) => getClockOffsetMs(facts) ?? []);
  const agreeingGroups = clocks.map(({ offsetMs, uncertainMs }) =>
    clocks.filter((other) => Math.abs(other.offsetMs - offsetMs) - other.uncertainMs - uncertainMs < clockToleranceMs),
  );
  const majority = agreeingGroups.find((group) => group.length > 1 && group.length * 2 > clocks.length);
  if (
    majority === undefined ||
    majority.some(({ offsetMs, uncertainMs }) => Math.abs(offsetMs) - uncertainMs < clockToleranceMs)
  )
    return null;
  return Math.round(majority.reduce((sum, { offsetMs }) => sum + offsetMs, 0) / majority.length);
}

/** Returns how far the host's clock is ahead of this computer's. The uncertainty is half the round-trip time. */
export function getClockOffsetMs(
  usage: Reading<HostTimeAndResourceUsage>,
): { readonly offsetMs: number; readonly uncertainMs: number } | null {
  if (usage.kind !== "value") return null;
  const { takenAt, tookMs } = usage.evidence;
  const { nodeClockMs, clockUncertainMs = 0 } = usage.value;
  return {
    offsetMs: Math.round(nodeClockMs - (takenAt - tookMs / 2)),
    uncertainMs: Math.ceil(tookMs / 2) + clockUncertainMs,
  };
}
