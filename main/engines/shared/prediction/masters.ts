// The tolerance and failure impact of daemons that elect one active master among themselves.
import type { FailureImpact } from "../../../../contract/model/tolerance";
import type { TakeoverGroup } from "../../api/safety";
import type { BaseDaemonStatus } from "../daemons/daemon-state";
import { listActiveMasters } from "../daemons/masters";
import type { MasterEngine } from "../daemons/messages";
import { isMemberStateUnknown } from "../process/member-process";
import { assessFailoverImpact } from "../safety/failover-impact";
import { listSuccessors, mayMissSuccessor } from "../safety/takeover";
import { countPossibleLeaders } from "./tolerance";

type Masters = readonly BaseDaemonStatus<unknown>[];

export function countPossibleMasters(
  masters: Masters,
  group: TakeoverGroup,
  unmonitored: readonly string[],
): number | null {
  return countPossibleLeaders({
    leaderCount: listActiveMasters(masters).length,
    mayMissLeader: unmonitored.length > 0 || masters.some(({ memberState }) => isMemberStateUnknown(memberState)),
    successorCount: listSuccessors(group).length,
    mayMissSuccessor: mayMissSuccessor(group),
  });
}

export function assessMasterLosses(
  engine: MasterEngine,
  masters: Masters,
  group: TakeoverGroup,
  { ended, waitedMs }: { readonly ended: ReadonlySet<string>; readonly waitedMs?: number },
): readonly FailureImpact[] {
  if (group.leader === null) return [];
  return assessFailoverImpact(engine, {
    leader: group.leader,
    copies: masters.filter(({ memberState }) => memberState.kind === "standby").map(({ member }) => member),
    candidates: listSuccessors(group).filter((member) => !ended.has(member)),
    mayMiss: mayMissSuccessor(group),
    waitedMs,
  });
}
