import { createMessage } from "../../../../contract/i18n/message";
import type { FailureImpact } from "../../../../contract/model/tolerance";
import { getMasterGroup } from "../recovery/safety";
import { listReceivers, type HbaseSnapshot } from "../snapshot";
import { assessMasterLosses } from "../../shared/prediction/masters";
import { mayMissRegionServer } from "./tolerance";

export function assessHbaseFailureImpact(
  snapshot: HbaseSnapshot,
  ended: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { leader, masters } = snapshot;
  if (leader === null) return [];
  const waitedMs = leader.memberConfig.settings.sessionTimeoutMs;
  const ofMasters = assessMasterLosses("hbase", masters, getMasterGroup(snapshot), { ended, waitedMs });
  return [...ofMasters, ...assessServerLosses(snapshot, ended)];
}

function assessServerLosses(snapshot: HbaseSnapshot, ended: ReadonlySet<string>): readonly FailureImpact[] {
  const receivers = listReceivers(snapshot).filter(({ member }) => !ended.has(member));
  const mayMiss = mayMissRegionServer(snapshot);
  return snapshot.servers
    .filter(({ isServing }) => isServing)
    .flatMap(({ member, memberConfig }): readonly FailureImpact[] => {
      const outcome = createMessage("hbase/gone.server", { waitedMs: memberConfig.settings.sessionTimeoutMs });
      if (receivers.some((one) => one.member !== member)) return [{ member, level: "ok", outcome }];
      return mayMiss ? [] : [{ member, level: "critical", outcome: createMessage("hbase/gone.last-server") }];
    });
}
