import type { SharedFindings, SharedProperties } from "../../../api/findings";
import type { DetectedProblem, FindingRule, SuspectedProblem } from "../../../api/rules";
import { checkLinks } from "../../../shared/investigate/check-link";
import { checkDirectories } from "../../../shared/investigate/check-paths";
import { detectSlowCommands } from "../activity/slow-commands";
import {
  type ServerDetection,
  toAffectedMember,
  detectStopped,
  detectHung,
  detectBusyScript,
  detectMaxClientsReached,
  detectUnreadable,
  detectLoading,
  detectFullSyncInProgress,
  detectPersistenceFailure,
  detectTooFewReplicas,
  detectRemoteClientsRefused,
  detectLongWritePause,
  detectUnreadBlockedClients,
  detectMemoryNearLimit,
  detectEvictions,
  detectFragmentation,
  detectClientsNearLimit,
  detectRejectedConnections,
  detectRestart,
  detectFullResyncs,
  detectSlowFork,
} from "./servers";
import {
  type RedisTopology,
  checkClients,
  keepOnlyCauses,
  checkReplicaLog,
  checkFullSync,
  checkPersistenceLog,
  checkMemory,
  selectUnlinkedReplicas,
  listMasterLink,
} from "./diagnostics";
import type messages from "../messages.en.json";
import { type RedisServer, listServerProbeResultIds } from "../model/server";

/**
 * Declares the findings that apply to any Redis server or sentinel.
 * `hasOtherMaster` returns true if another server is known to be the master of this member's data.
 * `isDeposed` returns true for a master to which no client is sent any longer.
 */
export function declareRedisServerFindings<S>(
  topology: RedisTopology<S>,
  listServers: (snapshot: S) => readonly RedisServer[],
  hasOtherMaster: (snapshot: S, member: string) => boolean,
  isDeposed: (snapshot: S, member: string) => boolean = () => false,
) {
  const { engine } = topology;
  const clients = checkClients(topology);
  const detectPerServer =
    <D>(detect: (server: RedisServer, snapshot: S) => ServerDetection<D> | null) =>
    (snapshot: S) =>
      listServers(snapshot).flatMap((server) => {
        const detected = detect(server, snapshot);
        return detected === null
          ? []
          : [{ subject: toAffectedMember(server), evidence: listServerProbeResultIds(server), ...detected }];
      });

  const createRule = detectPerServer<DetectedProblem>;

  // A server that refuses clients does not report its role, so it counts as a master unless something shows otherwise.
  const createRefusalRule = (detect: (server: RedisServer) => ServerDetection | null): FindingRule<S> =>
    createRule((server, snapshot) => {
      const detected = detect(server);
      if (detected === null) return null;
      const wasReplica = server.before !== null && server.before.info.replication?.role !== "master";
      return { ...detected, level: wasReplica || hasOtherMaster(snapshot, server.member) ? "degraded" : "critical" };
    });

  return {
    NodeStopped: {
      level: "degraded",
      kind: "stopped",
      consequences: ["replication-stops now"],
      explains: [`${engine}/GhostCounted`],
      find: createRule(detectStopped),
    },
    NodeHung: {
      level: "degraded",
      kind: "unresponsive",
      consequences: ["replication-stops now"],
      find: createRule(detectHung),
    },
    ScriptRuns: {
      level: "critical",
      consequences: { usually: ["replication-stops now"], ifCritical: ["clients-refused now"] },
      checks: "states-its-cause",
      find: createRefusalRule(detectBusyScript),
    },
    ConnectionsUsedUp: {
      level: "critical",
      consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["some-clients-refused now"] },
      checks: [clients],
      find: createRefusalRule(detectMaxClientsReached),
    },
    NodeNotRead: {
      level: "unknown",
      consequences: [],
      find: detectPerServer<SuspectedProblem>(detectUnreadable),
    },
    NodeLoading: {
      level: "degraded",
      traits: ["run-effect"],
      consequences: ["replication-stops now"],
      checks: "states-its-cause",
      find: createRule(detectLoading),
    },
    ReplicaCopying: {
      level: "watch",
      kind: "data",
      traits: ["run-effect"],
      consequences: [],
      checks: [keepOnlyCauses(checkReplicaLog(engine)), keepOnlyCauses(checkFullSync(engine))],
      find: createRule(detectFullSyncInProgress),
    },
    PersistenceFails: {
      level: "critical",
      consequences: { usually: ["data-lost on-restart"], ifCritical: ["clients-refused now", "data-lost on-restart"] },
      checks: [checkPersistenceLog(engine), checkDirectories()],
      find: createRule((server) => detectPersistenceFailure(engine, server)),
    },
    WritesRefused: {
      level: "critical",
      consequences: ["clients-refused now"],
      checks: "states-its-cause",
      find: createRule((server, snapshot) =>
        isDeposed(snapshot, server.member) ? null : detectTooFewReplicas(server),
      ),
    },
    RemoteClientsRefused: {
      level: "critical",
      consequences: ["some-clients-refused now", "replication-stops on-restart"],
      checks: "states-its-cause",
      find: createRule(detectRemoteClientsRefused),
    },
    WritesPaused: {
      level: "critical",
      traits: ["interruption"],
      consequences: ["clients-refused now"],
      checks: "states-its-cause",
      find: createRule(detectLongWritePause),
    },
    BlockedClientsNotRead: {
      level: "unknown",
      consequences: [],
      find: detectPerServer<SuspectedProblem>(detectUnreadBlockedClients),
    },
    MemoryNearLimit: {
      level: "watch",
      thresholds: ["maxmemory"],
      consequences: { usually: ["clients-refused eventually"], ifCritical: ["clients-refused now"] },
      checks: [checkMemory(topology)],
      find: createRule((server) => detectMemoryNearLimit(engine, server)),
    },
    SlowCommands: {
      level: "degraded",
      consequences: [],
      explains: ["assess/RequestsSlow"],
      checks: "states-its-cause",
      find: createRule((server) => detectSlowCommands(engine, server)),
    },
    KeysEvicted: { level: "watch", consequences: [], find: createRule(detectEvictions) },
    MemoryFragmented: {
      level: "watch",
      consequences: [],
      checks: "states-its-cause",
      find: createRule((server) => detectFragmentation(engine, server)),
    },
    ClientsNearLimit: {
      level: "watch",
      thresholds: ["connections"],
      consequences: ["some-clients-refused eventually"],
      checks: [clients],
      find: createRule(detectClientsNearLimit),
    },
    ConnectionsRejected: {
      level: "degraded",
      consequences: ["some-clients-refused now"],
      explains: [`${engine}/ClientsNearLimit`],
      checks: [clients],
      find: createRule(detectRejectedConnections),
    },
    Restarted: { level: "watch", consequences: [], checks: [], find: createRule(detectRestart) },
    FullCopies: {
      level: "watch",
      consequences: [],
      checks: [
        keepOnlyCauses(checkFullSync(engine)),
        keepOnlyCauses(checkReplicaLog(engine, selectUnlinkedReplicas(topology))),
        keepOnlyCauses(checkDirectories(selectUnlinkedReplicas(topology))),
      ],
      find: createRule(detectFullResyncs),
    },
    ForkSlow: { level: "watch", consequences: [], find: createRule(detectSlowFork) },
  } satisfies SharedFindings<keyof typeof messages, S>;
}

/** Each engine adds its own rule to these, because it knows a replica's master and its readings in its own way. */
export function describeMemberFindings<S>(topology: RedisTopology<S>) {
  const { engine } = topology;
  return {
    NodePartlyRead: { level: "unknown", consequences: [] },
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
  } satisfies SharedProperties<keyof typeof messages, S>;
}
