import type { EngineFindings } from "../../api/findings";
import { addressCheckFindings } from "../../shared/advertised-addresses/findings";
import { clientRoutingFindings } from "../../shared/client-routing/findings";
import { declareFindings } from "../../shared/findings";
import { createRedisServerFindings } from "../server/findings";
import { checkLoggedErrors, checkRefusedCommands } from "../server/investigations";
import { topology } from "./diagnostics";
import type messages from "./messages.en.json";
import type { ReplicationSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, ReplicationSnapshot> = {
  "redis-replication/ManagedBySentinel": { level: "watch", consequences: [] },
  "redis-replication/MasterWithoutPersistence": { level: "watch", consequences: ["data-lost on-restart"] },
  "redis-replication/NoCandidate": {
    level: "watch",
    traits: ["absence-effect"],
    consequences: ["clients-refused on-failure"],
  },
  "redis-replication/NoMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["redis-replication/NodeStopped", "redis-replication/NodeHung", "redis-replication/ReplicaLinkDown"],
    checks: "states-its-cause",
  },
  "redis-replication/ReplicaAstray": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["redis-replication/ReplicaLinkDown"],
    checks: "states-its-cause",
  },
  "redis-replication/ServerFenced": {
    level: "degraded",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
  },
  "redis-replication/SeveralMasters": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
  },
  "redis-replication/SwitchoverPending": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["redis-replication/WritesPaused"],
    checks: "states-its-cause",
  },
  "assess/RequestsFailing": { checks: [checkRefusedCommands(topology)] },
  "logs/NewError": { checks: [checkLoggedErrors(topology.engine)] },
};

export const findings = declareFindings<ReplicationSnapshot>(
  "redis-replication",
  own,
  addressCheckFindings,
  clientRoutingFindings,
  createRedisServerFindings(topology),
);
