import { createMessage } from "../../../../contract/i18n/message";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { getMasterGroup } from "../recovery/safety";
import { listReceivers, listUnmonitoredMasters, type HbaseSnapshot } from "../snapshot";
import { isMemberStateUnknown } from "../../shared/process/member-process";
import { buildTolerance, countInterchangeable } from "../../shared/prediction/tolerance";
import { countPossibleMasters } from "../../shared/prediction/masters";

/** The data is in HDFS, so any one RegionServer can serve it all. Whether it could carry the load is not judged. */
export function assessHbaseTolerance(snapshot: HbaseSnapshot): readonly FaultTolerance[] {
  const { leader, masters } = snapshot;
  const evidence = masters.map(({ answer }) => answer.evidence.id);
  const masterCount = countPossibleMasters(masters, getMasterGroup(snapshot), listUnmonitoredMasters(snapshot));
  const serverCount =
    leader === null ? null : countInterchangeable(listReceivers(snapshot).length, mayMissRegionServer(snapshot));
  return [
    buildTolerance(createMessage("hbase/tolerance.masters"), { has: masterCount, evidence }),
    buildTolerance(createMessage("hbase/tolerance.servers"), { has: serverCount, evidence }),
  ];
}

/** Returns true if the Master lists a RegionServer as live that Evenkeel could not read. */
export function mayMissRegionServer({ servers }: HbaseSnapshot): boolean {
  return servers.some((one) => one.liveName !== null && isMemberStateUnknown(one.memberState));
}
