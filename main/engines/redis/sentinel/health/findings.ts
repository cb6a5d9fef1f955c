import { type EngineFindings, prefixFindings } from "../../../api/findings";
import { declareRedisServerFindings } from "../../server/health/findings";
import { checkRefusedCommands, checkLoggedErrors } from "../../server/health/diagnostics";
import { topology } from "./diagnostics";
import { addressFindings } from "./addresses";
import { masterFindings, isDeposed } from "./master";
import { quorumFindings } from "./quorum";
import { replicaFindings } from "./replicas";
import { agreementFindings, deadMemberStillListedFindings, sentinelQueryFailedFindings } from "./sentinels";
import { memberNotMonitoredFindings } from "./unmonitored";
import { unreachedReplicaFindings } from "./unreached-replicas";
import { type SentinelSnapshot, listMasters } from "../snapshot";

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
