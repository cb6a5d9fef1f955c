import { createMessage } from "../../../contract/i18n/message";
import type { FailureImpact } from "../../../contract/model/tolerance";
import { isMemberStateUnknown } from "../shared/process/member-process";
import { assessFailoverImpact } from "../shared/safety/failover-impact";
import { listSuccessors, mayMissSuccessor } from "../shared/safety/takeover";
import { getMasterGroup } from "./safety";
import { listReceivers, type HbaseSnapshot } from "./snapshot";

export function assessHbaseFailureImpact(
  snapshot: HbaseSnapshot,
  ended: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { leader, masters } = snapshot;
  if (leader === null) return [];
  const group = getMasterGroup(snapshot);
  const ofMasters = assessFailoverImpact("hbase", {
    leader: leader.member,
    copies: masters.filter(({ memberState }) => memberState.kind === "standby").map(({ member }) => member),
    candidates: listSuccessors(group).filter((member) => !ended.has(member)),
    mayMiss: mayMissSuccessor(group),
    waitedMs: leader.memberConfig.settings.sessionTimeoutMs,
  });
  return [...ofMasters, ...assessServerLosses(snapshot, ended)];
}

function assessServerLosses(snapshot: HbaseSnapshot, ended: ReadonlySet<string>): readonly FailureImpact[] {
  const receivers = listReceivers(snapshot).filter(({ member }) => !ended.has(member));
  const mayMiss = snapshot.servers.some((one) => one.liveName !== null && isMemberStateUnknown(one.memberState));
  return snapshot.servers
    .filter(({ isServing }) => isServing)
    .flatMap(({ member, memberConfig }): readonly FailureImpact[] => {
      const outcome = createMessage("hbase/gone.server", { waitedMs: memberConfig.settings.sessionTimeoutMs });
      if (receivers.some((one) => one.member !== member)) return [{ member, level: "ok", outcome }];
      return mayMiss ? [] : [{ member, level: "critical", outcome: createMessage("hbase/gone.last-server") }];
    });
}
