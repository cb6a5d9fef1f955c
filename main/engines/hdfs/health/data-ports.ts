import { formatNameList } from "../../../../contract/logic/verdicts";
import { isPortBlocked } from "../../../remote/probe/parse/connection-outcomes";
import type { FindingGroup } from "../../api/findings";
import { parseAddress } from "../../shared/hadoop/configuration";
import { getProcessAgeMs } from "../../shared/hadoop/registration";
import { sendsHeartbeats } from "../reading/data-ports";
import type { ReportedDataNodeStatus } from "../reading/name-node";
import {
  findActiveNameNode,
  findDaemon,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  type HdfsSnapshot,
} from "../snapshot";
import { wholeClusterResource } from "./rules";

/** The tests may be older than a younger process. */
const minProcessAgeMs = 60_000;

/** Two tests in a row must fail while the DataNode sends heartbeats, because a restart closes the port too. */
export const dataPortBlockedFindings = {
  "hdfs/DataPortBlocked": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused now"], ifCritical: ["clients-refused now"] },
    explains: ["hdfs/AdvertisedAddressUnreachable", "access/PortUnreachable"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const active = findActiveNameNode(snapshot);
      const { now, before } = active?.dataPorts ?? {};
      if (active === null || now?.kind !== "value" || before?.kind !== "value") return [];
      const getName = (one: ReportedDataNodeStatus): string => findDataNodeMemberName(snapshot, one) ?? one.name;
      const hasKeptRunning = (one: ReportedDataNodeStatus): boolean => {
        const daemon = findDaemon(snapshot, getName(one));
        if (daemon === null) return true;
        return (
          !["stopped", "hung", "unseen"].includes(daemon.memberState.kind) &&
          (getProcessAgeMs(daemon) ?? Infinity) > minProcessAgeMs
        );
      };
      const blocked = (getActiveNameNodeStatus(snapshot)?.dataNodes ?? [])
        .filter(({ address }) => isPortBlocked(now.value.get(address)) && isPortBlocked(before.value.get(address)))
        .filter((one) => sendsHeartbeats(one) && hasKeptRunning(one));
      const [first] = blocked;
      if (first === undefined) return [];
      const port = String(parseAddress(first.address, 0).port);
      return [
        {
          subject: wholeClusterResource,
          facts: { names: formatNameList(blocked.map(getName).toSorted()), port, node: active.node },
          level: blocked.length === now.value.size ? "critical" : "degraded",
          evidence: [now.evidence.id],
        },
      ];
    },
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
