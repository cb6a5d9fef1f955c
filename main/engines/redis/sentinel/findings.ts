import { type EngineFindings, prefixFindings } from "../../api/findings";
import { declareRedisServerFindings } from "../server/findings";
import { checkRefusedCommands, checkLoggedErrors } from "../server/investigations";
import { topology } from "./diagnostics";
import { addressFindings } from "./health/addresses";
import { masterFindings, isDeposed } from "./health/master";
import { quorumFindings } from "./health/quorum";
import { replicaFindings } from "./health/replicas";
import { agreementFindings, deadMemberStillListedFindings, sentinelQueryFailedFindings } from "./health/sentinels";
import { memberNotMonitoredFindings } from "./health/unmonitored";
import { unreachedReplicaFindings } from "./health/unreached-replicas";
import { type SentinelSnapshot, listMasters } from "./snapshot";

export const findings: EngineFindings<"redis-sentinel", SentinelSnapshot> = {
  ...masterFindings,
  ...agreementFindings,
  ...addressFindings,
  ...quorumFindings,
  ...unreachedReplicaFindings,
  ...deadMemberStillListedFindings,
  ...memberNotMonitoredFindings,
  ...replicaFindings,
  ...sentinelQueryFailedFindings,
  ...prefixFindings(
    "redis-sentinel",
    declareRedisServerFindings<SentinelSnapshot>(
      topology,
      ({ members }) => members,
      (snapshot, member) => listMasters(snapshot).some((master) => master.member !== member),
      isDeposed,
    ),
  ),

  // What differs here for the common findings.
  "assess/RequestsFailing": { checks: [checkRefusedCommands(topology)] },
  "logs/NewError": { checks: [checkLoggedErrors(topology.engine)] },
};
