import { collectInvestigations, type EngineFindings } from "../api/findings";
import type { CheckResult, Inquiry } from "../api/investigation";
import { declareFindings } from "../shared/findings";
import { checkDiskUsage } from "../shared/investigate/check-disk";
import { checkInodes, checkKernelLog, checkMemory } from "./host-checks";
import type messages from "./messages.en.json";

const diskErrorPattern =
  /I\/O error|EXT\d-fs error|Remounting filesystem read-only|BTRFS.{0,60}forced readonly|XFS.{0,80}Corruption/;

function checkFullDisk(inquiry: Inquiry<unknown>): Promise<CheckResult> {
  const { node, mountedOn } = inquiry.finding.facts;
  return checkDiskUsage(inquiry, String(node), String(mountedOn));
}

const own: EngineFindings<keyof typeof messages> = {
  "linux/ClockOff": { level: "watch", consequences: [], checks: "states-its-cause" },
  "linux/DesktopClockOff": { level: "watch", consequences: [] },
  "linux/DiskFull": {
    level: "watch",
    thresholds: ["disk-use"],
    consequences: ["some-clients-refused eventually"],
    checks: [checkFullDisk],
  },
  "linux/FileSystemReadOnly": {
    level: "critical",
    consequences: ["some-clients-refused eventually"],
    checks: [checkKernelLog(diskErrorPattern, "linux/cause.disk-error")],
  },
  "linux/HostNotRead": { level: "unknown", consequences: [] },
  "linux/InodesFew": {
    level: "watch",
    thresholds: ["disk-use"],
    consequences: ["some-clients-refused eventually"],
    checks: [checkInodes],
  },
  "linux/IoStalled": { level: "watch", consequences: [] },
  "linux/LoadHigh": { level: "watch", consequences: [] },
  "linux/LoginCertificateEnds": { level: "watch", consequences: [] },
  "linux/MemoryLow": { level: "watch", consequences: ["some-clients-refused eventually"], checks: [checkMemory] },
  "linux/MemoryStalled": { level: "watch", consequences: [] },
  "linux/NodeUnreachable": { level: "unknown", consequences: [] },
  "linux/OutOfMemoryKill": {
    level: "degraded",
    consequences: [],
    checks: [checkKernelLog(/Killed process \d+ \((?<program>[^)]{1,40})\)/, "linux/cause.killed")],
  },
  "linux/RaidDegraded": { level: "degraded", consequences: ["data-lost on-failure"], checks: "states-its-cause" },
  "linux/RaidInactive": { level: "degraded", consequences: [], checks: "states-its-cause" },
  "linux/TrackedConnectionsNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: "states-its-cause",
  },
};

export const findings = declareFindings("linux", own);

/** These run with the servers of the cluster that has the finding, so that they can name its files. */
export const hostInvestigations = collectInvestigations(findings);
