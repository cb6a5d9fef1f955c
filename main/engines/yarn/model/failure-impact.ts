import type { FailureImpact } from "../../../../contract/model/tolerance";
import { createMessage } from "../../../../contract/i18n/message";
import { listKnownNodeManagers, findNodeManagerMember, isNodeManagerServing, type YarnSnapshot } from "../snapshot";
import { getResourceManagerGroup } from "../recovery/safety/candidates";
import type { NodeManagerReport } from "../reading/resource-manager";
import { assessMasterLosses } from "../../shared/prediction/masters";

export function assessYarnFailureImpact(
  snapshot: YarnSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const group = getResourceManagerGroup(snapshot);
  return [
    ...assessMasterLosses("yarn", snapshot.resourceManagers, group, { ended: failedMembers }),
    ...assessNodeManagerLoss(snapshot, failedMembers),
  ];
}

/**
 * Predicts the effect of losing each running NodeManager. Its containers can be restarted only if the remaining
 * NodeManagers have enough free memory.
 */
function assessNodeManagerLoss(snapshot: YarnSnapshot, failedMembers: ReadonlySet<string>): readonly FailureImpact[] {
  const running = (listKnownNodeManagers(snapshot) ?? [])
    .filter((one) => one.state === "RUNNING" || isRetiring(snapshot, one))
    .map((one) => ({ ...one, member: findNodeManagerMember(snapshot, one)?.member ?? null }));
  const surviving = running.filter(
    (one) => isNodeManagerServing(snapshot, one) && (one.member === null || !failedMembers.has(one.member)),
  );
  const survivingMembers = new Set(surviving.map(({ member }) => member));
  const sum = (all: typeof running, name: "availableMb" | "usedMb"): number =>
    all.reduce((total, one) => total + one[name], 0);
  const [survivingFreeMb, failedUsedMb] = [
    sum(surviving, "availableMb"),
    sum(running, "usedMb") - sum(surviving, "usedMb"),
  ];
  return running.flatMap(({ member, containers, availableMb, usedMb }): readonly FailureImpact[] => {
    if (member === null) return [];
    const isAdditionalFailure = survivingMembers.has(member);
    if (surviving.length === (isAdditionalFailure ? 1 : 0))
      return [{ member, level: "critical", outcome: createMessage("yarn/gone.nothing-runs") }];
    if (containers === 0) return [{ member, level: "ok", outcome: createMessage("yarn/gone.idle") }];
    const [freeMb, neededMb] = isAdditionalFailure
      ? [survivingFreeMb - availableMb, failedUsedMb + usedMb]
      : [survivingFreeMb, failedUsedMb];
    return [
      freeMb >= neededMb
        ? { member, level: "ok", outcome: createMessage("yarn/gone.started-again", { containers }) }
        : { member, level: "watch", outcome: createMessage("yarn/gone.no-room", { containers }) },
    ];
  });
}

/** Such a NodeManager runs, but gets no new containers. */
function isRetiring(snapshot: YarnSnapshot, report: NodeManagerReport): boolean {
  const isRunning = findNodeManagerMember(snapshot, report)?.answer.kind === "value";
  return isRunning && ["DECOMMISSIONING", "UNHEALTHY", "LOST"].includes(report.state);
}
