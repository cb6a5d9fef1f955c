// What the steps of an approved run explain.
import { createMessage } from "../../../../contract/i18n/message";
import { mayBeOutage } from "../../../../contract/logic/findings";
import { actsOnMember, listStepsInEffect, settleMs } from "../../../../contract/logic/run-effects";
import { findSubjectHost } from "../../../../contract/logic/subjects";
import { hasFindingTrait, hasRecoveryTrait, isLeaderChange } from "../../../../contract/logic/traits";
import type { Finding } from "../../../../contract/model/health";
import type { RunRecord } from "../../../../contract/model/recovery";
import { findMember, getAgeMs, isOnLostHost, type Scene } from "../scene";
import { hasCrashed, isFailure } from "./proof";

/** How long a run may keep a finding from alerting. After that, it has overrun. */
const limitsMs = { outage: 60_000, other: 10 * 60_000 };

export function describeRun({ operator }: RunRecord): NonNullable<Finding["expected"]> {
  return { during: "run", work: createMessage("assess/work.run", { operator }) };
}

export function expectFromRun(finding: Finding, others: readonly Finding[], scene: Scene): Finding["expected"] {
  const run = scene.runs
    .filter((one) => isOnCourse(one, scene))
    .find(
      (one) =>
        isStepEffect(one, finding, scene) ||
        isRebootOf(one, finding, scene) ||
        isInterruptionOf(one, finding, others, scene),
    );
  return run && describeRun(run);
}

/** Returns the run that has just succeeded, and whose replicas may still be catching up. */
export function findSettlingRun(finding: Finding, scene: Scene): RunRecord | undefined {
  return scene.runs
    .filter(({ state, endedAt }) => state === "done" && scene.assessment.takenAt - (endedAt ?? 0) <= settleMs)
    .find((run) => isStepEffect(run, finding, scene));
}

/** A poll that began before a run succeeded can still show what the run passed through. */
function isOnCourse({ state, endedAt }: RunRecord, { assessment: { takenAt, tookMs } }: Scene): boolean {
  if (endedAt === null) return state === "running" || state === "verifying";
  return state === "done" && endedAt >= takenAt - tookMs;
}

function isStepEffect(run: RunRecord, finding: Finding, scene: Scene): boolean {
  if (mayBeOutage(finding) || getAgeMs(finding, scene) > limitsMs.other) return false;
  // An urgent forecast could come true before the run ends.
  if (hasFindingTrait(finding, "forecast") && finding.level !== "watch") return false;
  const steps = listStepsInEffect(run, finding.firstSeenAt);
  const member = findMember(finding);
  const isOnMember = member !== null && steps.some((step) => actsOnMember(step, member));
  if (isStoppedOrStarting(finding, scene)) return isOnMember;
  if (steps.length === 0) return false;
  if (hasFindingTrait(finding, "absence-effect")) return true;
  // A change of leader repoints every replica, and an object such as a slot serves a server on another host.
  const isReached = member === null || isOnMember || finding.subject.kind === "object" || isLeaderChange(run);
  return isReached && hasFindingTrait(finding, "run-effect");
}

/** A server that stops or starts slowly has a process, and cannot be read. */
function isStoppedOrStarting(finding: Finding, scene: Scene): boolean {
  if (finding.kind === "stopped") return true;
  const isUnread = finding.level === "unknown" && finding.subject.kind === "member";
  return isUnread && !hasFindingTrait(finding, "run-effect") && !isOnLostHost(finding, scene);
}

function isRebootOf(run: RunRecord, finding: Finding, scene: Scene): boolean {
  if (finding.level !== "unknown" || mayBeOutage(finding) || getAgeMs(finding, scene) > limitsMs.other) return false;
  const host = findSubjectHost(finding.subject, scene.assessment);
  return listStepsInEffect(run, finding.firstSeenAt).some(({ reboots, node }) => reboots && node === host);
}

function isInterruptionOf(run: RunRecord, finding: Finding, others: readonly Finding[], scene: Scene): boolean {
  const { assessment, memory } = scene;
  if (!hasFindingTrait(finding, "interruption") || getAgeMs(finding, scene) > limitsMs.outage) return false;
  const steps = listStepsInEffect(run, finding.firstSeenAt);
  const mayInterrupt = run.risk === "R2" || run.risk === "R3";
  const actsOnLeader = steps.some((step) => memory.leaders.some((leader) => actsOnMember(step, leader)));
  if (steps.length === 0 || !(movesLeader(run) || (mayInterrupt && actsOnLeader))) return false;

  const leaderHosts = assessment.members
    .filter(({ member }) => memory.leaders.includes(member))
    .map(({ node }) => node);
  const lostHosts = assessment.nodes.filter(({ reachability }) => reachability.state !== "reachable");
  if (lostHosts.some(({ node }) => leaderHosts.includes(node))) return false;
  return others
    .filter((one) => isFailure(one) && one.firstSeenAt >= run.approvedAt)
    .every((failure) => wasStoppedBy(run, failure, scene));
}

function movesLeader(run: RunRecord): boolean {
  return hasRecoveryTrait(run, "switchover", "demotion", "pauses-writes");
}

function wasStoppedBy(run: RunRecord, { kind, subject, firstSeenAt }: Finding, scene: Scene): boolean {
  if (kind !== "stopped" || subject.kind !== "member" || hasCrashed(subject.member, scene)) return false;
  if (scene.memory.leaders.includes(subject.member)) return true;
  // No change of leader stops its successor.
  if (movesLeader(run) && subject.member === run.target) return false;
  return listStepsInEffect(run, firstSeenAt).some((step) => actsOnMember(step, subject.member));
}
