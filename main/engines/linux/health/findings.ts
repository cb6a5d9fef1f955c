import { readFacts } from "../../../../contract/i18n/facts";
import { type Message, type MessageParam, createMessage } from "../../../../contract/i18n/message";
import type { DiskFacts } from "../../../../contract/model/finding-facts";
import type { AffectedResource } from "../../../../contract/model/health";
import { type EngineFindings, collectInvestigations } from "../../api/findings";
import type { Inquiry, CheckResult } from "../../api/investigation";
import type { ConfirmedOrSuspectedProblem, FindingRule, DetectedProblem } from "../../api/rules";
import { checkDiskUsage } from "../../shared/investigate/check-disk";
import { checkMemory, checkKernelLog, checkInodes } from "./host-checks";
import type { FileSystem, KernelState } from "../reading/probes";
import {
  type HostSnapshot,
  type LinuxHostsSnapshot,
  getMajorityClockOffsetMs,
  getClockOffsetMs,
  clockToleranceMs,
} from "../snapshot";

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
function createUsageRule(usedRatio: (system: FileSystem) => number): FindingRule<LinuxHostsSnapshot> {
  return detectPerHost((host) =>
    (host.facts.kind === "value" ? host.facts.value.fileSystems : []).flatMap((system): readonly DetectedProblem[] => {
      const ratio = usedRatio(system);
      const { mountedOn, availableBytes } = system;

      const params = { node: host.node, mountedOn, ratio, availableBytes } satisfies DiskFacts;
      const subject = { kind: "object", object: mountedOn, member: host.node } as const;
      const problem = { subject, facts: params, evidence: [host.facts.evidence.id] };
      if (isBootPartition(mountedOn)) return ratio < bootWatchRatio ? [] : [problem];
      return [{ ...problem, measured: { "disk-use": ratio } }];
    }),
  );
}

/**
 * Creates a health rule that checks each host's kernel state. `detect` returns one set of message parameters for each
 * problem it finds, and each set becomes one alert.
 */
function createKernelRule(
  detect: (kernel: KernelState) => readonly Readonly<Record<string, MessageParam>>[],
): FindingRule<LinuxHostsSnapshot> {
  return detectPerHost((host) =>
    (host.kernel.kind === "value" ? detect(host.kernel.value) : []).map((event): DetectedProblem => {
      const object = event["mountedOn"] ?? event["array"];
      const subject: AffectedResource =
        object === undefined ? createNodeSubject(host) : { kind: "object", object: String(object), member: host.node };
      return { subject, facts: { node: host.node, ...event }, evidence: [host.kernel.evidence.id] };
    }),
  );
}

function checkFullDisk(inquiry: Inquiry<unknown>): Promise<CheckResult> {
  const { node, mountedOn } = readFacts<DiskFacts>(inquiry.finding.facts);
  return checkDiskUsage(inquiry, String(node), String(mountedOn));
}

const diskErrorPattern =
  /I\/O error|EXT\d-fs error|Remounting filesystem read-only|BTRFS.{0,60}forced readonly|XFS.{0,80}Corruption/;

export const findings = {
  "linux/NodeUnreachable": {
    level: "unknown",
    consequences: [],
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
  "linux/HostNotRead": {
    level: "unknown",
    consequences: [],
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
  "linux/LoginCertificateEnds": {
    level: "watch",
    consequences: [],
    find: detectPerHost((host) => {
      const until = host.reachability.state === "reachable" ? host.reachability.certifiedUntil : null;
      const { id, takenAt } = host.pulse.evidence;
      if (until === null || until - takenAt > certificateWatchMs) return [];
      return [{ subject: createNodeSubject(host), facts: { node: host.node, until }, evidence: [id] }];
    }),
  },
  "linux/MemoryLow": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkMemory],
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
  "linux/OutOfMemoryKill": {
    level: "degraded",
    consequences: [],
    checks: [checkKernelLog(/Killed process \d+ \((?<program>[^)]{1,40})\)/, "linux/cause.killed")],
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
  "linux/LoadHigh": {
    level: "watch",
    consequences: [],
    find: detectPerHost((host) => {
      if (host.pulse.kind !== "value" || host.pulse.value.cpuCount === 0) return [];
      const perProcessor = host.pulse.value.load15 / host.pulse.value.cpuCount;
      if (perProcessor <= maxLoadPerCpu) return [];
      const params = { node: host.node, load: host.pulse.value.load15, processors: host.pulse.value.cpuCount };
      return [{ subject: createNodeSubject(host), facts: params, evidence: [host.pulse.evidence.id] }];
    }),
  },
  // Disk usage excludes the space reserved for root, because database services do not run as root and cannot use it.
  "linux/DiskFull": {
    level: "watch",
    thresholds: ["disk-use"],
    consequences: ["some-clients-refused eventually"],
    checks: [checkFullDisk],
    find: createUsageRule(({ usedBytes, availableBytes }) => usedBytes / Math.max(1, usedBytes + availableBytes)),
  },
  "linux/InodesFew": {
    level: "watch",
    thresholds: ["disk-use"],
    consequences: ["some-clients-refused eventually"],
    checks: [checkInodes],
    find: createUsageRule(({ inodesUsedRatio }) => inodesUsedRatio ?? 0),
  },
  "linux/FileSystemReadOnly": {
    level: "critical",
    consequences: ["some-clients-refused eventually"],
    checks: [checkKernelLog(diskErrorPattern, "linux/cause.disk-error")],
    find: createKernelRule(({ readOnly }) => readOnly.map((mountedOn) => ({ mountedOn }))),
  },
  "linux/RaidDegraded": {
    level: "degraded",
    consequences: ["data-lost on-failure"],
    checks: "states-its-cause",
    find: createKernelRule(({ degradedArrays }) => degradedArrays.map((array) => ({ array }))),
  },
  "linux/RaidInactive": {
    level: "degraded",
    consequences: [],
    checks: "states-its-cause",
    find: createKernelRule(({ inactiveArrays }) => inactiveArrays.map((array) => ({ array }))),
  },
  "linux/IoStalled": {
    level: "watch",
    consequences: [],
    find: createKernelRule(({ stalled: { io } }) => (io !== null && io >= ioStalledRatio ? [{ ratio: io }] : [])),
  },
  "linux/MemoryStalled": {
    level: "watch",
    consequences: [],
    find: createKernelRule(({ stalled: { memory } }) =>
      memory !== null && memory >= memoryStalledRatio ? [{ ratio: memory }] : [],
    ),
  },
  "linux/TrackedConnectionsNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: "states-its-cause",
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
  "linux/ClockOff": {
    level: "watch",
    consequences: [],
    checks: "states-its-cause",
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
  "linux/DesktopClockOff": {
    level: "watch",
    consequences: [],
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
} satisfies EngineFindings<"linux", LinuxHostsSnapshot>;

/** These run with the servers of the cluster that has the finding, so that they can name its files. */
export const hostInvestigations = collectInvestigations<unknown>(findings);
