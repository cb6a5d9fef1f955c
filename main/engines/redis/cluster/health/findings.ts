import { type EngineFindings, prefixFindings } from "../../../api/findings";
import { declareRedisServerFindings } from "../../server/health/findings";
import { checkRefusedCommands, checkLoggedErrors } from "../../server/health/diagnostics";
import { topology } from "./diagnostics";
import { membershipFindings, peerFindings } from "./nodes";
import { replicaFindings } from "./replicas";
import { shardFindings } from "./shards";
import { slotMapFindings } from "./slot-map";
import { clusterStateFindings } from "./views";
import { type ClusterSnapshot, isListedAsReplica } from "../snapshot";

const serverFindings = prefixFindings(
  "redis-cluster",
  declareRedisServerFindings<ClusterSnapshot>(topology, ({ nodes }) => nodes, isListedAsReplica),
);

export const findings: EngineFindings<"redis-cluster", ClusterSnapshot> = {
  ...clusterStateFindings,
  ...shardFindings,
  ...membershipFindings,
  ...slotMapFindings,
  ...peerFindings,
  ...replicaFindings,
  ...serverFindings,
  // A master that refuses writes stops only its own slots.
  "redis-cluster/MemoryNearLimit": {
    ...serverFindings["redis-cluster/MemoryNearLimit"],
    consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["some-clients-refused now"] },
  },
  "redis-cluster/PersistenceFails": {
    ...serverFindings["redis-cluster/PersistenceFails"],
    consequences: {
      usually: ["data-lost on-restart"],
      ifCritical: ["some-clients-refused now", "data-lost on-restart"],
    },
  },
  "redis-cluster/ScriptRuns": {
    ...serverFindings["redis-cluster/ScriptRuns"],
    consequences: { usually: ["replication-stops now"], ifCritical: ["some-clients-refused now"] },
  },
  "redis-cluster/WritesPaused": {
    ...serverFindings["redis-cluster/WritesPaused"],
    consequences: ["some-clients-refused now"],
  },
  "redis-cluster/WritesRefused": {
    ...serverFindings["redis-cluster/WritesRefused"],
    consequences: ["some-clients-refused now"],
  },

  // What differs here for the common findings.
  "assess/RequestsFailing": { checks: [checkRefusedCommands(topology)] },
  "logs/NewError": { checks: [checkLoggedErrors(topology.engine)] },
};
