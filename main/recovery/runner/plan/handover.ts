import { isLeaderChange } from "../../../../contract/logic/traits";
import type { Handover } from "../../../../contract/model/leader-change";
import type { PlannedSteps, RecoveryAction } from "../../../engines/api/recovery";

/** Names the leader that a plan replaces and its successor, as far as the plan declares them. */
export function describeHandover<S>(
  recovery: RecoveryAction<S>,
  snapshot: S,
  target: string,
  { steps, effects = [] }: PlannedSteps,
): Handover | undefined {
  if (!isLeaderChange(recovery)) return undefined;
  const own = recovery.targets(snapshot).find((one) => one.target === target);
  const changes = [...(own === undefined ? [] : [own]), ...steps];
  const [failed] = [
    ...changes.flatMap(({ replaces }) => replaces?.member ?? []),
    ...effects.flatMap(({ unsentBy }) => unsentBy ?? []),
  ];
  const from = own?.replacedLeader ?? failed ?? null;
  const promoted = changes.findLast(({ promotes }) => promotes !== undefined)?.promotes;
  return { from, to: promoted ?? (own?.replacedLeader !== undefined && target !== from ? target : null) };
}
