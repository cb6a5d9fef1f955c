import type { FindingCode, Subject } from "../../../contract/model/health";
import { sentence, type Fact, type Sentence } from "../../../contract/i18n/message";
import type { DoubtfulDetection, HealthRule, Detection } from "../engine";
import type { FileSystem, KernelState } from "./probes";
import { clockOffsetMs, clockPlayMs, sharedOffsetMs, type Host, type HostsSnapshot } from "./snapshot";

const memoryWatchRatio = 0.1;
const memoryCriticalRatio = 0.05;
const diskWatchRatio = 0.85;
const diskDegradedRatio = 0.9;
const diskCriticalRatio = 0.97;
const loadPerProcessor = 2;
const clockDegradedMs = 2_000;
const certificateWatchMs = 3_600_000;
const ioStalledRatio = 0.5;
const memoryStalledRatio = 0.1;
const trackedWatchRatio = 0.75;
const trackedDegradedRatio = 0.95;

const node = (host: Host): Subject => ({ kind: "node", node: host.node });

/** Returns the reason for the first failed reading of a host, or null if all readings succeeded. */
function unread(host: Host): Sentence | null {
  if (host.pulse.kind !== "value") return host.pulse.reason;
  if (host.facts.kind !== "value") return host.facts.reason;
  if (host.kernel.kind !== "value") return host.kernel.reason;
  return host.kills.kind === "value" ? null : host.kills.reason;
}

/** Applies a detection function to each host independently. */
function each<D extends DoubtfulDetection>(
  see: (host: Host) => readonly D[],
): (snapshot: HostsSnapshot) => readonly D[] {
  return ({ hosts }) => hosts.flatMap(see);
}

/** Boot partitions hold only kernels and boot loaders. A full one blocks upgrades but does not stop any service. */
export function isForBooting(mountedOn: string): boolean {
  return /^\/(?:boot|efi)(?:\/|$)/.test(mountedOn);
}

/** Creates a rule that checks the usage ratio (space or inodes) of every data file system. */
function fuller(code: FindingCode, usedRatio: (system: FileSystem) => number): HealthRule<HostsSnapshot> {
  return {
    code,
    level: "watch",
    find: each((host) =>
      (host.facts.kind === "value" ? host.facts.value.fileSystems : []).flatMap((system): readonly Detection[] => {
        const ratio = usedRatio(system);
        if (ratio < diskWatchRatio) return [];
        const { mountedOn, availableBytes } = system;
        const full = ratio >= diskCriticalRatio ? "critical" : ratio >= diskDegradedRatio ? "degraded" : "watch";
        const level = isForBooting(mountedOn) ? "watch" : full;
        const facts = { node: host.node, mountedOn, ratio, availableBytes };
        const subject = { kind: "object", object: mountedOn, member: host.node } as const;
        return [{ subject, facts, evidence: [host.facts.evidence.id], level }];
      }),
    ),
  };
}

/**
 * Creates a rule on each host's kernel state. Each set of message parameters that `see` returns becomes one finding.
 */
function ofKernel(
  code: FindingCode,
  level: "watch" | "degraded" | "critical",
  see: (kernel: KernelState) => readonly Readonly<Record<string, Fact>>[],
): HealthRule<HostsSnapshot> {
  return {
    code,
    level,
    find: each((host) =>
      (host.kernel.kind === "value" ? see(host.kernel.value) : []).map((facts): Detection => {
        const object = facts["mountedOn"] ?? facts["array"];
        const subject: Subject =
          object === undefined ? node(host) : { kind: "object", object: String(object), member: host.node };
        return { subject, facts: { node: host.node, ...facts }, evidence: [host.kernel.evidence.id] };
      }),
    ),
  };
}

export const linuxHealth: readonly HealthRule<HostsSnapshot>[] = [
  {
    code: "linux/NodeUnreachable",
    level: "unknown",
    find: each((host) =>
      host.reachability.state === "unreachable"
        ? [
            {
              subject: node(host),
              facts: { node: host.node },
              evidence: [host.pulse.evidence.id],
              cannotTell: host.reachability.reason,
            },
          ]
        : [],
    ),
  },
  {
    code: "linux/HostNotRead",
    level: "unknown",
    find: each((host) =>
      host.reachability.state !== "unreachable" && unread(host) !== null
        ? [
            {
              subject: node(host),
              facts: { node: host.node },
              evidence: [host.pulse, host.facts, host.kernel, host.kills].map(({ evidence }) => evidence.id),
              cannotTell: unread(host) ?? sentence("linux/no-clock"),
            },
          ]
        : [],
    ),
  },
  {
    code: "linux/LoginCertificateEnds",
    level: "watch",
    find: each((host) => {
      const until = host.reachability.state === "reachable" ? host.reachability.certifiedUntil : null;
      const { id, takenAt } = host.pulse.evidence;
      if (until === null || until - takenAt > certificateWatchMs) return [];
      return [{ subject: node(host), facts: { node: host.node, until }, evidence: [id] }];
    }),
  },
  {
    code: "linux/MemoryLow",
    level: "watch",
    find: each((host) => {
      if (host.pulse.kind !== "value") return [];
      const { memoryAvailableBytes, memoryTotalBytes } = host.pulse.value;
      const ratio = memoryAvailableBytes / memoryTotalBytes;
      if (ratio >= memoryWatchRatio) return [];
      const facts = { node: host.node, availableBytes: memoryAvailableBytes, ratio };
      return [
        {
          subject: node(host),
          facts,
          evidence: [host.pulse.evidence.id],
          level: ratio < memoryCriticalRatio ? "degraded" : "watch",
        },
      ];
    }),
  },
  {
    code: "linux/OutOfMemoryKill",
    level: "degraded",
    find: each((host) =>
      host.oomKillsSinceLast !== null && host.oomKillsSinceLast > 0
        ? [
            {
              subject: node(host),
              facts: { node: host.node, count: host.oomKillsSinceLast },
              evidence: [host.kills.evidence.id],
            },
          ]
        : [],
    ),
  },
  {
    code: "linux/LoadHigh",
    level: "watch",
    find: each((host) => {
      if (host.pulse.kind !== "value" || host.pulse.value.cpuCount === 0) return [];
      const perProcessor = host.pulse.value.load15 / host.pulse.value.cpuCount;
      if (perProcessor <= loadPerProcessor) return [];
      const facts = { node: host.node, load: host.pulse.value.load15, processors: host.pulse.value.cpuCount };
      return [{ subject: node(host), facts, evidence: [host.pulse.evidence.id] }];
    }),
  },
  // Space reserved for root counts as unavailable, because the engines do not run as root.
  fuller("linux/DiskFull", ({ usedBytes, availableBytes }) => usedBytes / Math.max(1, usedBytes + availableBytes)),
  fuller("linux/InodesFew", ({ inodesUsedRatio }) => inodesUsedRatio ?? 0),
  ofKernel("linux/FileSystemReadOnly", "critical", ({ readOnly }) => readOnly.map((mountedOn) => ({ mountedOn }))),
  ofKernel("linux/RaidDegraded", "degraded", ({ degradedArrays }) => degradedArrays.map((array) => ({ array }))),
  ofKernel("linux/RaidInactive", "degraded", ({ inactiveArrays }) => inactiveArrays.map((array) => ({ array }))),
  ofKernel("linux/IoStalled", "watch", ({ stalled: { io } }) =>
    io !== null && io >= ioStalledRatio ? [{ ratio: io }] : [],
  ),
  ofKernel("linux/MemoryStalled", "watch", ({ stalled: { memory } }) =>
    memory !== null && memory >= memoryStalledRatio ? [{ ratio: memory }] : [],
  ),
  {
    code: "linux/TrackedConnectionsNearLimit",
    level: "watch",
    find: each((host) => {
      const tracked = host.facts.kind === "value" ? host.facts.value.tracked : null;
      if (tracked === null || tracked.count < trackedWatchRatio * tracked.most) return [];
      const level = tracked.count >= trackedDegradedRatio * tracked.most ? "degraded" : "watch";
      return [
        { subject: node(host), facts: { node: host.node, ...tracked }, evidence: [host.facts.evidence.id], level },
      ];
    }),
  },
  {
    code: "linux/ClockOff",
    level: "watch",
    find: (snapshot) => {
      const sharedMs = sharedOffsetMs(snapshot);
      const than = `linux/clock.${sharedMs === null ? "desktop" : "hosts"}`;
      return snapshot.hosts.flatMap((host): readonly Detection[] => {
        const clock = clockOffsetMs(host.facts);
        if (clock === null) return [];
        const offsetMs = clock.offsetMs - (sharedMs ?? 0);
        // Only the part of the offset that exceeds the measurement uncertainty is compared with the thresholds.
        const certainMs = Math.abs(offsetMs) - clock.uncertainMs;
        if (certainMs < clockPlayMs) return [];
        const facts = { node: host.node, offsetMs, uncertainMs: clock.uncertainMs, than };
        const level = certainMs >= clockDegradedMs ? "degraded" : "watch";
        return [{ subject: node(host), facts, evidence: [host.facts.evidence.id], level }];
      });
    },
  },
  {
    code: "linux/DesktopClockOff",
    level: "watch",
    find: (snapshot) => {
      const offsetMs = sharedOffsetMs(snapshot);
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
