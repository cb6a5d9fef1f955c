// Decides which findings are expected, because declared work causes them and is still on course.
import { createMessage } from "../../contract/i18n/message";
import { leadsTo } from "../../contract/logic/consequences";
import { mayBeOutage } from "../../contract/logic/expected";
import { failsToStart, isServerFailure, listFindingsCausedBy } from "../../contract/logic/findings";
import { actsOnMember, findRunningCause, listStepsInEffect } from "../../contract/logic/run-effects";
import { hasFindingTrait, hasRecoveryTrait } from "../../contract/logic/traits";
import type { Assessment } from "../../contract/model/assessment";
import type { Finding } from "../../contract/model/health";
import type { RunRecord } from "../../contract/model/recovery";
import { findSubjectHost } from "../../contract/logic/subjects";
import { inMaintenanceCode } from "../assess/maintenance";
import type { IntentMemory } from "./memory";

export interface Circumstances extends IntentMemory {
  readonly assessment: Assessment;
  readonly runs: readonly RunRecord[];
}

type Expectation = Finding["expected"];

/** How long each kind of work may keep a finding from alerting. After that, it has overrun. */
const limitsMs = {
  runOutage: 60_000,
  maintenanceOutage: 10 * 60_000,
  reboot: 10 * 60_000,
  handover: 30_000,
  backup: 6 * 3_600_000,
};
/** A dump cannot be seen between two tables, and its replica resumes a moment after its end. */
export const backupGraceMs = 30_000;
/** A cluster notices that a server has gone up to this long after its last absence. */
const absenceDelayMs = 30_000;

export function markExpected(circumstances: Circumstances): Finding[] {
  const marked = circumstances.assessment.findings.map((one) =>
    withExpectation(one, findExpectation(one, circumstances)),
  );
  return marked.map((one) => withExpectation(one, one.expected ?? inheritExpectation(one, marked)));
}

function withExpectation(finding: Finding, expected: Expectation): Finding {
  return expected === undefined ? finding : { ...finding, expected };
}

function findExpectation(finding: Finding, circumstances: Circumstances): Expectation {
  return (
    expectFromRun(finding, circumstances) ??
    expectFromMaintenance(finding, circumstances) ??
    expectFromHandover(finding, circumstances) ??
    expectFromBackup(finding, circumstances)
  );
}

/** The lesser consequences of an expected outage are expected, and so is a platform's summary of it. */
function inheritExpectation(finding: Finding, all: readonly Finding[]): Expectation {
  if (finding.code === "platform/Outage") {
    const parts = listFindingsCausedBy(finding, all).filter(mayBeOutage);
    return parts.every(({ expected }) => expected !== undefined) ? parts[0]?.expected : undefined;
  }
  if (mayBeOutage(finding)) return undefined;
  return all.find((one) => one.code === finding.explainedBy && mayBeOutage(one))?.expected;
}

const getAgeMs = ({ firstSeenAt }: Finding, { takenAt }: Assessment): number => takenAt - firstSeenAt;

function listFailuresSince({ findings, setAside }: Assessment, sinceMs: number): readonly Finding[] {
  return [...findings, ...setAside].filter(
    (one) => one.firstSeenAt >= sinceMs && (isServerFailure(one) || failsToStart(one)),
  );
}

function expectFromRun(finding: Finding, circumstances: Circumstances): Expectation {
  const { assessment, runs } = circumstances;
  const run = runs
    .filter((one) => isOnCourse(one, assessment))
    .find(
      (one) =>
        findRunningCause(finding, [{ ...one, endedAt: null }], assessment.takenAt) !== undefined ||
        isRebootOf(one, finding, assessment) ||
        isInterruptionOf(one, finding, circumstances),
    );
  return run && { during: "run", work: createMessage("assess/work.run", { operator: run.operator }) };
}

/** A poll that began before a run succeeded can still show what the run passed through. */
function isOnCourse({ state, endedAt }: RunRecord, { takenAt, tookMs }: Assessment): boolean {
  if (endedAt === null) return state === "running" || state === "verifying";
  return state === "done" && endedAt >= takenAt - tookMs;
}

function isRebootOf(run: RunRecord, finding: Finding, assessment: Assessment): boolean {
  if (finding.level !== "unknown" || mayBeOutage(finding) || getAgeMs(finding, assessment) > limitsMs.reboot)
    return false;
  const host = findSubjectHost(finding.subject, assessment);
  return listStepsInEffect(run, finding.firstSeenAt).some(({ reboots, node }) => reboots && node === host);
}

function isInterruptionOf(run: RunRecord, finding: Finding, { assessment, leaders }: Circumstances): boolean {
  if (!hasFindingTrait(finding, "interruption") || getAgeMs(finding, assessment) > limitsMs.runOutage) return false;
  const steps = listStepsInEffect(run, finding.firstSeenAt);
  const movesLeader = hasRecoveryTrait(run, "switchover", "demotion", "pauses-writes");
  const mayInterrupt = run.risk === "R2" || run.risk === "R3";
  const actsOnLeader = steps.some((step) => leaders.some((leader) => actsOnMember(step, leader)));
  if (steps.length === 0 || !(movesLeader || (mayInterrupt && actsOnLeader))) return false;
  const leaderHosts = assessment.members.filter(({ member }) => leaders.includes(member)).map(({ node }) => node);
  if (
    assessment.nodes.some(({ node, reachability }) => leaderHosts.includes(node) && reachability.state !== "reachable")
  )
    return false;

  const isStoppedByRun = ({ kind, subject, firstSeenAt }: Finding): boolean => {
    if (kind !== "stopped" || subject.kind !== "member") return false;
    if (leaders.includes(subject.member)) return true;
    // No change of leader stops its successor.
    if (movesLeader && subject.member === run.target) return false;
    return listStepsInEffect(run, firstSeenAt).some((step) => actsOnMember(step, subject.member));
  };
  return listFailuresSince(assessment, run.approvedAt).every(isStoppedByRun);
}

/**
 * Findings about the maintained hosts themselves are already set aside. This covers what their absence does to the rest.
 * An outage is expected only if the whole cluster is in maintenance, because work on one host is meant to spare clients.
 */
function expectFromMaintenance(finding: Finding, { assessment, soundSinceMs }: Circumstances): Expectation {
  const windows = assessment.findings.filter(
    (one) => one.code === inMaintenanceCode && one.firstSeenAt <= finding.firstSeenAt,
  );
  const [window] = windows;
  if (window === undefined) return undefined;
  const isMaintained = (host: string | undefined): boolean =>
    windows.some(({ subject }) => subject.kind !== "node" || subject.node === host);
  const hasFailed = listFailuresSince(assessment, 0).some(
    (one) => one.kind === "start-failure" || !isMaintained(findSubjectHost(one.subject, assessment)),
  );
  if (hasFailed) return undefined;

  const isOutage =
    hasFindingTrait(finding, "interruption") && (mayBeOutage(finding) || !hasFindingTrait(finding, "absence-effect"));
  const isExpected = isOutage
    ? assessment.members.every(({ node }) => isMaintained(node)) &&
      getAgeMs(finding, assessment) <= limitsMs.maintenanceOutage
    : hasFindingTrait(finding, "maintenance-step") || followsAbsence(finding, soundSinceMs);
  const work = createMessage("assess/work.maintenance", { reason: window.facts["reason"] ?? "" });
  return isExpected ? { during: "maintenance", work } : undefined;
}

/** Such as partitions that lack a replica. A fault of another member is its own. */
function followsAbsence(finding: Finding, soundSinceMs: number | null): boolean {
  const isClusterState = hasFindingTrait(finding, "run-effect") && finding.subject.kind === "cluster";
  if (mayBeOutage(finding) || !(isClusterState || hasFindingTrait(finding, "absence-effect"))) return false;
  return soundSinceMs === null || finding.firstSeenAt <= soundSinceMs + absenceDelayMs;
}

/**
 * Every server must have been running before it began, because otherwise a failure is the cause. An old leader's return
 * counts only if the engine is about to demote it.
 */
function expectFromHandover(finding: Finding, { assessment, soundSinceMs }: Circumstances): Expectation {
  if (!hasFindingTrait(finding, "handover") || getAgeMs(finding, assessment) > limitsMs.handover) return undefined;
  if (finding.facts["hasError"] === "yes") return undefined;
  const wasSound = soundSinceMs !== null && soundSinceMs < finding.firstSeenAt;
  if (!wasSound && finding.facts["isRejoining"] !== "yes") return undefined;
  return { during: "handover", work: createMessage("assess/work.handover") };
}

/** Returns the member on which a backup would explain the finding. A backup causes no error. */
export function findBackupSuspect(finding: Finding): string | null {
  const { subject, facts } = finding;
  if (!hasFindingTrait(finding, "backup-effect") || mayBeOutage(finding) || facts["hasError"] === "yes") return null;
  return "member" in subject ? subject.member : null;
}

/** After a backup, its replica must resume at once, and may take as long again to catch up. */
function expectFromBackup(finding: Finding, { assessment, backups }: Circumstances): Expectation {
  const member = findBackupSuspect(finding);
  const backup = member === null ? undefined : backups.get(member);
  if (member === null || backup === undefined || getAgeMs(finding, assessment) > limitsMs.backup) return undefined;
  const catchUpMs = leadsTo(finding, "replication-stops now") ? 0 : backup.lastSeenAtMs - backup.firstSeenAtMs;
  if (assessment.takenAt > backup.lastSeenAtMs + backupGraceMs + catchUpMs) return undefined;
  return { during: "backup", work: createMessage("assess/work.backup", { member, name: backup.name }) };
}
