import type { FindingCode, AffectedResource } from "../../../contract/model/health";
import { createMessage, type MessageParam, type Message } from "../../../contract/i18n/message";
import type { ConfirmedOrSuspectedProblem, FindingRule, DetectedProblem } from "../api/rules";
import type { FileSystem, KernelState } from "./probes";
import {
  getClockOffsetMs,
  clockToleranceMs,
  getMajorityClockOffsetMs,
  type HostSnapshot,
  type LinuxHostsSnapshot,
} from "./snapshot";

const memoryWatchRatio = 0.1;
const memoryCriticalRatio = 0.05;
const bootWatchRatio = 0.85;
const maxLoadPerCpu = 2;
const clockDegradedMs = 2_000;
const certificateWatchMs = 3_600_000;
const ioStalledRatio = 0.5;
const memoryStalledRatio = 0.1;
const conntrackWatchRatio = 0.75;
const conntrackDegradedRatio = 0.95;

const createNodeSubject = (host: HostSnapshot): AffectedResource => ({ kind: "node", node: host.node });

/** Returns the error of the first probe (monitoring query) that failed on this host, or null if all succeeded. */
function findReadFailure(host: HostSnapshot): Message | null {
  if (host.pulse.kind !== "value") return host.pulse.reason;
  if (host.facts.kind !== "value") return host.facts.reason;
  if (host.kernel.kind !== "value") return host.kernel.reason;
  return host.kills.kind === "value" ? null : host.kills.reason;
}

/** Turns a function that detects problems on one host into a function that checks every host in the snapshot. */
function detectPerHost<D extends ConfirmedOrSuspectedProblem>(
  detect: (host: HostSnapshot) => readonly D[],
): (snapshot: LinuxHostsSnapshot) => readonly D[] {
  return ({ hosts }) => hosts.flatMap(detect);
}

/** Returns true for /boot and /efi. A full boot partition blocks upgrades but does not stop any service. */
export function isBootPartition(mountedOn: string): boolean {
  return /^\/(?:boot|efi)(?:\/|$)/.test(mountedOn);
}

/** Creates a rule that checks the usage ratio (space or inodes) of every data file system. */
function createUsageRule(
  code: FindingCode,
  usedRatio: (system: FileSystem) => number,
): FindingRule<LinuxHostsSnapshot> {
  return {
    code,
    find: detectPerHost((host) =>
      (host.facts.kind === "value" ? host.facts.value.fileSystems : []).flatMap(
        (system): readonly DetectedProblem[] => {
          const ratio = usedRatio(system);
          const { mountedOn, availableBytes } = system;

          const params = { node: host.node, mountedOn, ratio, availableBytes };
          const subject = { kind: "object", object: mountedOn, member: host.node } as const;
          const problem = { subject, facts: params, evidence: [host.facts.evidence.id] };
          if (isBootPartition(mountedOn)) return ratio < bootWatchRatio ? [] : [problem];
          return [{ ...problem, measured: { "disk-use": ratio } }];
        },
      ),
    ),
  };
}

/**
 * Creates a health rule that checks each host's kernel state. `detect` returns one set of message parameters for each
 * problem it finds, and each set becomes one alert.
 */
function createKernelRule(
  code: FindingCode,
  detect: (kernel: KernelState) => readonly Readonly<Record<string, MessageParam>>[],
): FindingRule<LinuxHostsSnapshot> {
  return {
    code,
    find: detectPerHost((host) =>
      (host.kernel.kind === "value" ? detect(host.kernel.value) : []).map((event): DetectedProblem => {
        const object = event["mountedOn"] ?? event["array"];
        const subject: AffectedResource =
          object === undefined
            ? createNodeSubject(host)
            : { kind: "object", object: String(object), member: host.node };
        return { subject, facts: { node: host.node, ...event }, evidence: [host.kernel.evidence.id] };
      }),
    ),
  };
}

export const linuxHealthRules: readonly FindingRule<LinuxHostsSnapshot>[] = [
  {
    code: "linux/NodeUnreachable",
    find: detectPerHost((host) =>
      host.reachability.state === "unreachable"
        ? [
            {
              subject: createNodeSubject(host),
              facts: { node: host.node },
              evidence: [host.pulse.evidence.id],
              unconfirmedReason: host.reachability.reason,
            },
          ]
        : [],
    ),
  },
  {
    code: "linux/HostNotRead",
    find: detectPerHost((host) =>
      host.reachability.state !== "unreachable" && findReadFailure(host) !== null
        ? [
            {
              subject: createNodeSubject(host),
              // A host that drops packets is unreachable only once the login times out, which a single poll does not wait for.
              facts: {
                node: host.node,
                ...(host.reachability.state === "connecting" && { headline: "linux/HostNotRead.connecting" }),
              },
              evidence: [host.pulse, host.facts, host.kernel, host.kills].map(({ evidence }) => evidence.id),
              unconfirmedReason: findReadFailure(host) ?? createMessage("linux/no-clock"),
            },
          ]
        : [],
    ),
  },
  {
    code: "linux/LoginCertificateEnds",
    find: detectPerHost((host) => {
      const until = host.reachability.state === "reachable" ? host.reachability.certifiedUntil : null;
      const { id, takenAt } = host.pulse.evidence;
      if (until === null || until - takenAt > certificateWatchMs) return [];
      return [{ subject: createNodeSubject(host), facts: { node: host.node, until }, evidence: [id] }];
    }),
  },
  {
    code: "linux/MemoryLow",
    find: detectPerHost((host) => {
      if (host.pulse.kind !== "value") return [];
      const { memoryAvailableBytes, memoryTotalBytes } = host.pulse.value;
      const ratio = memoryAvailableBytes / memoryTotalBytes;
      if (ratio >= memoryWatchRatio) return [];
      const params = { node: host.node, availableBytes: memoryAvailableBytes, ratio };
      return [
        {
          subject: createNodeSubject(host),
          facts: params,
          evidence: [host.pulse.evidence.id],
          level: ratio < memoryCriticalRatio ? "degraded" : "watch",
        },
      ];
    }),
  },
  {
    code: "linux/OutOfMemoryKill",
    find: detectPerHost((host) =>
      host.oomKillsSinceLast !== null && host.oomKillsSinceLast > 0
        ? [
            {
              subject: createNodeSubject(host),
              facts: { node: host.node, count: host.oomKillsSinceLast },
              evidence: [host.kills.evidence.id],
            },
          ]
        : [],
    ),
  },
  {
    code: "linux/LoadHigh",
    find: detectPerHost((host) => {
      if (host.pulse.kind !== "value" || host.pulse.value.cpuCount === 0) return [];
      const perProcessor = host.pulse.value.load15 / host.pulse.value.cpuCount;
      if (perProcessor <= maxLoadPerCpu) return [];
      const params = { node: host.node, load: host.pulse.value.load15, processors: host.pulse.value.cpuCount };
      return [{ subject: createNodeSubject(host), facts: params, evidence: [host.pulse.evidence.id] }];
    }),
  },
  // Disk usage excludes the space reserved for root, because database services do not run as root and cannot use it.
  createUsageRule(
    "linux/DiskFull",
    ({ usedBytes, availableBytes }) => usedBytes / Math.max(1, usedBytes + availableBytes),
  ),
  createUsageRule("linux/InodesFew", ({ inodesUsedRatio }) => inodesUsedRatio ?? 0),
  createKernelRule("linux/FileSystemReadOnly", ({ readOnly }) => readOnly.map((mountedOn) => ({ mountedOn }))),
  createKernelRule("linux/RaidDegraded", ({ degradedArrays }) => degradedArrays.map((array) => ({ array }))),
  createKernelRule("linux/RaidInactive", ({ inactiveArrays }) => inactiveArrays.map((array) => ({ array }))),
  createKernelRule("linux/IoStalled", ({ stalled: { io } }) =>
    io !== null && io >= ioStalledRatio ? [{ ratio: io }] : [],
  ),
  createKernelRule("linux/MemoryStalled", ({ stalled: { memory } }) =>
    memory !== null && memory >= memoryStalledRatio ? [{ ratio: memory }] : [],
  ),
  {
    code: "linux/TrackedConnectionsNearLimit",
    find: detectPerHost((host) => {
      const tracked = host.facts.kind === "value" ? host.facts.value.tracked : null;
      if (tracked === null || tracked.count < conntrackWatchRatio * tracked.most) return [];
      const level = tracked.count >= conntrackDegradedRatio * tracked.most ? "degraded" : "watch";
      return [
        {
          subject: createNodeSubject(host),
          facts: { node: host.node, ...tracked },
          evidence: [host.facts.evidence.id],
          level,
        },
      ];
    }),
  },
  {
    code: "linux/ClockOff",
    find: (snapshot) => {
      const sharedMs = getMajorityClockOffsetMs(snapshot);
      const than = `linux/clock.${sharedMs === null ? "desktop" : "hosts"}`;
      return snapshot.hosts.flatMap((host): readonly DetectedProblem[] => {
        const clock = getClockOffsetMs(host.facts);
        if (clock === null) return [];
        const offsetMs = clock.offsetMs - (sharedMs ?? 0);
        // Subtract the measurement uncertainty from the clock offset, so that network delay is not reported as clock
        // skew.
        const certainMs = Math.abs(offsetMs) - clock.uncertainMs;
        if (certainMs < clockToleranceMs) return [];
        const params = { node: host.node, offsetMs, uncertainMs: clock.uncertainMs, than };
        const level = certainMs >= clockDegradedMs ? "degraded" : "watch";
        return [{ subject: createNodeSubject(host), facts: params, evidence: [host.facts.evidence.id], level }];
      });
    },
  },
  {
    code: "linux/DesktopClockOff",
    find: (snapshot) => {
      const offsetMs = getMajorityClockOffsetMs(snapshot);
      if (offsetMs === null) return [];
      return [
        {
          subject: { kind: "cluster" },
          facts: { offsetMs },
          evidence: snapshot.hosts.map((one) => one.facts.evidence.id),
        },
      ];
    },
  },
];
