import type { Findings } from "../../api/findings";
import { checkLinks } from "../../shared/investigate/check-link";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { listRedisExitChecks } from "./exit";
import {
  checkClients,
  checkFullSync,
  checkMemory,
  checkPersistenceLog,
  checkReplicaLog,
  keepOnlyCauses,
  listMasterLink,
  selectUnlinkedReplicas,
  type RedisTopology,
} from "./investigations";
import type messages from "./messages.en.json";

export function createRedisServerFindings<S>(topology: RedisTopology<S>): Findings<keyof typeof messages, S> {
  const { engine } = topology;
  const clients = checkClients(topology);
  return {
    BlockedClientsNotRead: { level: "unknown", consequences: [] },
    ClientsNearLimit: {
      level: "watch",
      thresholds: ["connections"],
      consequences: ["some-clients-refused eventually"],
      checks: [clients],
    },
    ConnectionsRejected: {
      level: "degraded",
      consequences: ["some-clients-refused now"],
      explains: [`${engine}/ClientsNearLimit`],
      checks: [clients],
    },
    ConnectionsUsedUp: {
      level: "critical",
      consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["some-clients-refused now"] },
      checks: [clients],
    },
    ForkSlow: { level: "watch", consequences: [] },
    FullCopies: {
      level: "watch",
      consequences: [],
      checks: [
        keepOnlyCauses(checkFullSync(engine)),
        keepOnlyCauses(checkReplicaLog(engine, selectUnlinkedReplicas(topology))),
        keepOnlyCauses(checkDirectories(selectUnlinkedReplicas(topology))),
      ],
    },
    KeysEvicted: { level: "watch", consequences: [] },
    MemoryFragmented: { level: "watch", consequences: [], checks: "states-its-cause" },
    MemoryNearLimit: {
      level: "watch",
      thresholds: ["maxmemory"],
      consequences: { usually: ["clients-refused eventually"], ifCritical: ["clients-refused now"] },
      checks: [checkMemory(topology)],
    },
    NodeHung: { level: "degraded", kind: "unresponsive", consequences: ["replication-stops now"] },
    NodeLoading: {
      level: "degraded",
      traits: ["run-effect"],
      consequences: ["replication-stops now"],
      checks: "states-its-cause",
    },
    NodeNotRead: { level: "unknown", consequences: [] },
    NodePartlyRead: { level: "unknown", consequences: [] },
    NodeStopped: {
      level: "degraded",
      kind: "stopped",
      consequences: ["replication-stops now"],
      explains: [`${engine}/GhostCounted`],
      checks: listRedisExitChecks(engine),
    },
    PersistenceFails: {
      level: "critical",
      consequences: { usually: ["data-lost on-restart"], ifCritical: ["clients-refused now", "data-lost on-restart"] },
      checks: [checkPersistenceLog(engine), checkDirectories()],
    },
    RemoteClientsRefused: {
      level: "critical",
      consequences: ["some-clients-refused now", "replication-stops on-restart"],
      checks: "states-its-cause",
    },
    ReplicaCopying: {
      level: "watch",
      kind: "data",
      traits: ["run-effect"],
      consequences: [],
      checks: [keepOnlyCauses(checkReplicaLog(engine)), keepOnlyCauses(checkFullSync(engine))],
    },
    ReplicaLagging: {
      level: "watch",
      kind: "data",
      consequences: ["data-lost on-failure"],
      checks: [checkLinks(listMasterLink(topology))],
    },
    ReplicaLinkDown: {
      level: "degraded",
      kind: "data",
      traits: ["run-effect"],
      consequences: ["replication-stops now"],
      checks: [checkLinks(listMasterLink(topology)), checkReplicaLog(engine), checkFullSync(engine)],
    },
    Restarted: { level: "watch", consequences: [], checks: [] },
    ScriptRuns: {
      level: "critical",
      consequences: { usually: ["replication-stops now"], ifCritical: ["clients-refused now"] },
      checks: "states-its-cause",
    },
    SlowCommands: {
      level: "degraded",
      consequences: [],
      explains: ["assess/RequestsSlow"],
      checks: "states-its-cause",
    },
    WritesPaused: {
      level: "critical",
      traits: ["interruption"],
      consequences: ["clients-refused now"],
      checks: "states-its-cause",
    },
    WritesRefused: { level: "critical", consequences: ["clients-refused now"], checks: "states-its-cause" },
  };
}
