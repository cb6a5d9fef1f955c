// Without the start check, a replaced primary takes writes when its host boots.
import { getNamedMember } from "../i18n/facts";
import { createMessage, type Message } from "../i18n/message";
import type { Assessment } from "../model/assessment";
import type { AutoRecoveryKind, AutoRecoveryPolicy } from "../model/automatic";
import type { RunRecord } from "../model/recovery";
import type { MemberStartCheck, StartCheckStatus } from "../model/start-check";
import { findOffer, hasRecoveryTrait } from "./traits";
import { formatNameList } from "./verdicts";

export function allowsAutomaticFailover(allowed: AutoRecoveryPolicy): boolean {
  return allowed["fail-over"] === "on" || allowed["power-off"] === "on";
}

/** A kind that is on already stays on, whatever has become of the check. */
export function turnsOnFailover(before: AutoRecoveryPolicy, kind: AutoRecoveryKind, mode: string | null): boolean {
  return mode === "on" && before[kind] !== "on" && allowsAutomaticFailover({ [kind]: mode });
}

/** A host that could not be read counts as lacking the check. */
export function listUncheckedMembers({ members }: StartCheckStatus): readonly string[] {
  return members.filter(({ state }) => state !== "installed").map(({ member }) => member);
}

/** Returns true unless the check is installed on all members, or somebody has declined it. */
export function isStartCheckUndecided(status: StartCheckStatus): boolean {
  return !status.isDeclined && listUncheckedMembers(status).length > 0;
}

/** Lists the members that an installation would protect. It covers all members, so there are none if one cannot have it. */
export function listInstallableMembers(members: readonly MemberStartCheck[]): readonly MemberStartCheck[] {
  if (members.some(({ state }) => state === "unsupported")) return [];
  return members.filter(({ state }) => state === "missing" || state === "outdated");
}

export function shouldOfferStartCheck({ isDeclined, members }: StartCheckStatus): boolean {
  return !isDeclined && listInstallableMembers(members).length > 0;
}

/** Returns why automatic failover may not be turned on, or null if it may. `cluster` is the name as a shell word. */
export function findFailoverObjection(status: StartCheckStatus, cluster: string): Message | null {
  if (!isStartCheckUndecided(status)) return null;
  const members = formatNameList(listUncheckedMembers(status));
  return createMessage("recovery/start-check.required", { members, cluster });
}

/** Returns the recovery that installs the check, or null if the cluster cannot have it. Its plan may still be refused. */
export function findStartCheckOffer(
  assessment: Pick<Assessment, "recoveries">,
): { readonly action: string; readonly target: string } | null {
  const offer = findOffer(assessment, "start-check");
  const target = offer?.targets[0]?.target;
  if (offer === undefined || target === undefined || offer.objections.length > 0) return null;
  return { action: offer.action, target };
}

/**
 * Returns true if the journal shows a start check on a replaced leader, whose host cannot be asked. The check knows only
 * the members that it was installed with, so the successor must be among them.
 */
export function isGuardedByStartCheck(runs: readonly RunRecord[], member: string, successor: string): boolean {
  const last = runs
    .filter(({ state }) => state !== "refused")
    .toSorted((one, other) => one.approvedAt - other.approvedAt)
    .findLast(
      (run) =>
        hasRecoveryTrait(run, "start-check") || (run.target === member && hasRecoveryTrait(run, "removes-start-check")),
    );
  if (last?.state !== "done" || !hasRecoveryTrait(last, "start-check")) return false;
  const covered = new Set(last.steps.map(({ step }) => getNamedMember(step.title.facts)));
  return covered.has(member) && covered.has(successor);
}
