// Holding back needs proof. Work explains an orderly stop, and never a kill, a crash, a hang or damage.
import { leadsTo } from "../../../../contract/logic/consequences";
import { failsToStart, isCrash, isServerFailure } from "../../../../contract/logic/findings";
import { endsServer, listStepsInEffect } from "../../../../contract/logic/run-effects";
import { hasFindingTrait, hasRoleTrait, isSharedMessage } from "../../../../contract/logic/traits";
import type { Finding } from "../../../../contract/model/health";
import { findOpenExit, type ServerExit } from "../events/record";
import { findMember, type Scene } from "../scene";

/** A fence kills on purpose. */
function wasEndedByRun({ member, noticedAtMs }: Pick<ServerExit, "member" | "noticedAtMs">, { runs }: Scene): boolean {
  return runs.some((run) => listStepsInEffect(run, noticedAtMs).some((step) => endsServer(step, member)));
}

export function hasCrashed(member: string, scene: Scene): boolean {
  const exit = findOpenExit(scene.events, member);
  if (exit !== undefined && isCrash(exit.kind)) return !wasEndedByRun(exit, scene);
  return scene.assessment.members.some((one) => one.member === member && hasRoleTrait(one, "hung"));
}

/** Two polls see two young processes also if a run has started the server twice. That is no crash loop. */
export function isRestartByRun(finding: Finding, scene: Scene): boolean {
  const member = findMember(finding);
  if (member === null || !isSharedMessage(finding, "KeepsRestarting") || hasCrashed(member, scene)) return false;
  return wasEndedByRun({ member, noticedAtMs: scene.assessment.takenAt }, scene);
}

/** An exit counts while its log is being read, which takes a few seconds at most. */
export function isOrderly(exit: ServerExit, scene: Scene): boolean {
  return exit.kind === "orderly" || exit.kind === "pending" || wasEndedByRun(exit, scene);
}

/** A server whose host is shutting down may be out of reach before a poll has seen it stop. */
export function hasLeftInOrder(member: string, scene: Scene): boolean {
  if (hasCrashed(member, scene)) return false;
  const exit = findOpenExit(scene.events, member);
  if (exit !== undefined && isOrderly(exit, scene)) return true;
  const isUnread = scene.assessment.members.some((one) => one.member === member && one.role.state === "missing");
  return isUnread && scene.memory.absences.get(member)?.beganSilently === false;
}

/** No work explains these, whatever it is and wherever it runs. */
export function isFault(finding: Finding, scene: Scene): boolean {
  if (hasFindingTrait(finding, "server-error") || hasFindingTrait(finding, "past-event")) return true;
  if (finding.level !== "unknown" && leadsTo(finding, "data-lost now") && !hasFindingTrait(finding, "handover"))
    return true;
  const member = findMember(finding);
  return member !== null && hasCrashed(member, scene);
}

export function isFailure(finding: Finding): boolean {
  return isServerFailure(finding) || failsToStart(finding);
}
