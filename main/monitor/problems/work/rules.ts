// Which declared work explains a finding. The rules are tried in the order of this list, and the first that fits wins.
import { createMessage } from "../../../../contract/i18n/message";
import { leadsTo } from "../../../../contract/logic/consequences";
import { mayBeOutage } from "../../../../contract/logic/findings";
import { findSubjectHost } from "../../../../contract/logic/subjects";
import { hasFindingTrait } from "../../../../contract/logic/traits";
import type { Finding } from "../../../../contract/model/health";
import type { ServerExit } from "../events/record";
import { isAboutService } from "../service-fault";
import { comesWithAbsence, findMember, getAgeMs, listServers, type Scene } from "../scene";
import { hasLeftInOrder, isFailure, isOrderly } from "./proof";
import { expectFromRun } from "./runs";
import type { OpenWindow } from "./windows";

export type Expectation = Finding["expected"];

/** `others` are the findings that no window and no planned stop has set aside. */
type WorkRule = (finding: Finding, others: readonly Finding[], scene: Scene) => Expectation;

export const workRules: readonly WorkRule[] = [
  // A step of an approved run stops, starts or moves the server.
  expectFromRun,
  // A platform's plan stops or starts the whole cluster.
  expectFromPlatformRun,
  // The cluster lacks a server that is away for maintenance.
  expectFromMaintenance,
  // No host can be read, and all are in maintenance, as while their jump host reboots.
  expectFromBlindWindow,
  // The cluster changes its leader while every server runs.
  expectFromHandover,
  // A backup has paused the replica.
  expectFromBackup,
];

/** How long each kind of work may keep a finding from alerting. After that, it has overrun. */
const limitsMs = {
  restartInWindow: 10 * 60_000,
  otherOutageInWindow: 60_000,
  handover: 30_000,
  backup: 6 * 3_600_000,
};
/** A dump cannot be seen between two tables, and its replica resumes a moment after its end. */
export const backupGraceMs = 30_000;
/** A cluster notices that a server has gone up to this long after its last absence. */
const absenceDelayMs = 30_000;

export function describeMaintenance({ reason }: OpenWindow): NonNullable<Expectation> {
  return { during: "maintenance", work: createMessage("assess/work.maintenance", { reason }) };
}

/** Returns the window that sets a finding about its own host aside. A recurring one covers no host that just falls silent. */
export function findCoveringWindow(finding: Finding, scene: Scene): OpenWindow | undefined {
  const window = scene.windows.get(findSubjectHost(finding.subject, scene.assessment) ?? "");
  if (window === undefined || !comesWithAbsence(finding)) return undefined;
  const hasVanished = (member: string): boolean =>
    scene.memory.absences.get(member)?.beganSilently === true && !hasLeftInOrder(member, scene);
  return window.isRecurring === true && listServers(finding, scene).some(hasVanished) ? undefined : window;
}

function expectFromPlatformRun(finding: Finding, _others: readonly Finding[], scene: Scene): Expectation {
  const { run } = scene.platform;
  if (run === undefined) return undefined;
  const isOfService = isAboutService(scene.assessment, finding) || /^(?:safety|platform)\//.test(finding.code);
  if (!isOfService && finding.level !== "unknown" && !hasFindingTrait(finding, "run-effect")) return undefined;
  if (hasFindingTrait(finding, "split-brain")) return undefined;
  return { during: "run", work: createMessage("assess/work.run", { operator: run.operator }) };
}

function expectFromMaintenance(finding: Finding, others: readonly Finding[], scene: Scene): Expectation {
  const window = [...scene.windows.values()].find(({ sinceMs }) => sinceMs <= finding.firstSeenAt);
  if (window === undefined || others.some(isFailure)) return undefined;
  const isOutage =
    hasFindingTrait(finding, "interruption") && (mayBeOutage(finding) || !hasFindingTrait(finding, "absence-effect"));
  const isExpected = isOutage
    ? isOutageOfWindow(finding, scene)
    : hasFindingTrait(finding, "maintenance-step") || followsAbsence(finding, scene);
  return isExpected ? describeMaintenance(window) : undefined;
}

/** It explains only doubts. Whatever a reading confirms is judged as usual. */
function expectFromBlindWindow(finding: Finding, _others: readonly Finding[], scene: Scene): Expectation {
  const { assessment, windows } = scene;
  if (finding.level !== "unknown" || getAgeMs(finding, scene) > limitsMs.restartInWindow) return undefined;
  const isDeclared = ({ node }: { readonly node: string }): boolean => {
    const window = windows.get(node);
    return window !== undefined && window.isRecurring !== true && window.sinceMs <= finding.firstSeenAt;
  };
  const isBlind = assessment.members.every((one) => one.role.state === "missing" && isDeclared(one));
  const [window] = windows.values();
  return isBlind && window !== undefined ? describeMaintenance(window) : undefined;
}

/** Work on one host is meant to spare clients, so an outage needs a window for the whole cluster. */
function isOutageOfWindow(finding: Finding, scene: Scene): boolean {
  const { assessment, windows, memory, events } = scene;
  const isCovered = (node: string): boolean => (windows.get(node)?.sinceMs ?? Infinity) <= finding.firstSeenAt;
  const absent = [...memory.absences.keys()];
  if (!assessment.members.every(({ node }) => isCovered(node))) return false;
  if (!absent.every((member) => hasLeftInOrder(member, scene))) return false;
  const isRecent = ({ backAtMs = Infinity }: ServerExit): boolean => backAtMs >= finding.firstSeenAt - absenceDelayMs;
  const isRestart = absent.length > 0 || events.exits.some((exit) => isRecent(exit) && isOrderly(exit, scene));
  return getAgeMs(finding, scene) <= (isRestart ? limitsMs.restartInWindow : limitsMs.otherOutageInWindow);
}

/** Such as partitions that lack a replica. A fault of another member is its own. */
function followsAbsence(finding: Finding, { memory }: Scene): boolean {
  const isClusterState = hasFindingTrait(finding, "run-effect") && finding.subject.kind === "cluster";
  if (mayBeOutage(finding) || !(isClusterState || hasFindingTrait(finding, "absence-effect"))) return false;
  return memory.soundSinceMs === null || finding.firstSeenAt <= memory.soundSinceMs + absenceDelayMs;
}

/**
 * Every server must have been running before it began, because otherwise a failure is the cause. An old leader's return
 * counts only if the engine is about to demote it.
 */
function expectFromHandover(finding: Finding, _others: readonly Finding[], scene: Scene): Expectation {
  if (!hasFindingTrait(finding, "handover") || getAgeMs(finding, scene) > limitsMs.handover) return undefined;
  const { soundSinceMs } = scene.memory;
  const wasSound = soundSinceMs !== null && soundSinceMs < finding.firstSeenAt;
  if (!wasSound && !hasFindingTrait(finding, "rejoining")) return undefined;
  return { during: "handover", work: createMessage("assess/work.handover") };
}

/** Returns the member on which a backup would explain the finding. */
export function findBackupSuspect(finding: Finding): string | null {
  if (!hasFindingTrait(finding, "backup-effect") || hasFindingTrait(finding, "server-error")) return null;
  return mayBeOutage(finding) ? null : findMember(finding);
}

/** After a backup, its replica must resume at once, and may take as long again to catch up. */
function expectFromBackup(finding: Finding, _others: readonly Finding[], scene: Scene): Expectation {
  const member = findBackupSuspect(finding);
  const backup = member === null ? undefined : scene.backups.get(member);
  if (member === null || backup === undefined || getAgeMs(finding, scene) > limitsMs.backup) return undefined;
  // The lag that a backup leaves shows as soon as the replica has resumed. A later one has another cause.
  if (finding.firstSeenAt > backup.lastSeenAtMs + 2 * backupGraceMs) return undefined;
  const catchUpMs = leadsTo(finding, "replication-stops now") ? 0 : backup.lastSeenAtMs - backup.firstSeenAtMs;
  if (scene.assessment.takenAt > backup.lastSeenAtMs + backupGraceMs + catchUpMs) return undefined;
  return { during: "backup", work: createMessage("assess/work.backup", { member, name: backup.name }) };
}
