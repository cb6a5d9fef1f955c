import { createMessage, type MessageCode } from "../../../contract/i18n/message";
import type { FaultTolerance } from "../../../contract/model/tolerance";
import { listSuccessors, mayMissSuccessor } from "../shared/safety/takeover";
import { getMasterGroup } from "./safety";
import { listReceivers, type HbaseSnapshot } from "./snapshot";
import { isMemberStateUnknown } from "../shared/process/member-process";

/** The data is in HDFS, so any one RegionServer can serve it all. Whether it could carry the load is not judged. */
export function assessHbaseTolerance(snapshot: HbaseSnapshot): readonly FaultTolerance[] {
  const { leader, masters, servers } = snapshot;
  const group = getMasterGroup(snapshot);
  const count = (code: MessageCode, has: number | null): FaultTolerance => ({
    object: createMessage(code),
    needs: 1,
    has,
    tolerates: has === null ? null : has - 1,
    limitingDomain: null,
    evidence: masters.map(({ answer }) => answer.evidence.id),
  });
  const mayMissServer =
    leader === null || servers.some((one) => one.liveName !== null && isMemberStateUnknown(one.memberState));
  const masterCount = leader === null ? 0 : 1 + listSuccessors(group).length;
  return [
    count("hbase/tolerance.masters", mayMissSuccessor(group) ? null : masterCount),
    count("hbase/tolerance.servers", mayMissServer ? null : listReceivers(snapshot).length),
  ];
}
