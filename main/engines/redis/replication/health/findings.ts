import { createMessage } from "../../../../../contract/i18n/message";
import { type EngineFindings, prefixFindings } from "../../../api/findings";
import type { DetectedProblem } from "../../../api/rules";
import { declareUnmonitoredMembers } from "../../../shared/health/unmonitored";
import { getMetricNumber } from "../../../shared/views/metric-values";
import { declareRedisServerFindings, describeMemberFindings } from "../../server/health/findings";
import { toAffectedMember } from "../../server/health/servers";
import { checkRefusedCommands, checkLoggedErrors } from "../../server/health/diagnostics";
import { detectReplicationLinkDown, detectReplicaLag } from "../../server/health/replicas";
import {
  getReplicaState,
  isServerStateUnknown,
  getReplicationInfo,
  getServerInfo,
  joinMemberNames,
  isServerDown,
  listServerProbeResultIds,
} from "../../server/model/server";
import { listSwitchoverCandidates } from "../model/candidates";
import { topology } from "./diagnostics";
import {
  type ReplicationSnapshot,
  type ReplicationServer,
  findSoleMaster,
  isFenced,
  isReplicatingFrom,
  findReplicationSource,
  getReplicationSourceName,
  listMasters,
  measureReplicaLagBytes,
  listReplicas,
} from "../snapshot";
import { listUnmonitoredMasters, listUnmonitoredReplicas } from "../model/unmonitored";

type Detect = (
  server: ReplicationServer,
  snapshot: ReplicationSnapshot,
) => Omit<DetectedProblem, "subject" | "evidence"> | null;

function checkEachServer(detect: Detect): (snapshot: ReplicationSnapshot) => readonly DetectedProblem[] {
  return (snapshot) =>
    snapshot.servers.flatMap((server) => {
      const detected = detect(server, snapshot);
      return detected === null
        ? []
        : [{ subject: toAffectedMember(server), evidence: [server.info.evidence.id], ...detected }];
    });
}

const detectWrongMaster: Detect = (server, snapshot) => {
  const master = findSoleMaster(snapshot);
  const state = getReplicaState(server);
  if (master === null || state === null || isFenced(server) || isReplicatingFrom(snapshot, server, master)) return null;
  const source = findReplicationSource(snapshot, server);
  // Do not report a replica that is connected to a server that Evenkeel cannot read. That server may be a healthy
  // intermediate replica in a chain.
  if (source !== null && isServerStateUnknown(source) && state.isLinkUp) return null;
  return {
    facts: { member: server.member, source: getReplicationSourceName(snapshot, server), master: master.member },
  };
};

const detectUnsavedMaster: Detect = (server) => {
  const replication = getReplicationInfo(server);
  const isSnapshotOff = server.saving?.kind === "value" && server.saving.value.isOff;
  const isAppendOnly = getServerInfo(server)?.persistence?.usesAppendOnlyFile === true;
  return replication?.role === "master" && replication.replicas.length > 0 && isSnapshotOff && !isAppendOnly
    ? { facts: { member: server.member } }
    : null;
};

export const findings: EngineFindings<"redis-replication", ReplicationSnapshot, "NodePartlyRead"> = {
  "redis-replication/NoMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["redis-replication/NodeStopped", "redis-replication/NodeHung", "redis-replication/ReplicaLinkDown"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const { servers } = snapshot;
      if (listMasters(snapshot).length > 0) return [];
      const unreadable = [
        ...servers.filter(isServerStateUnknown).map(({ member }) => member),
        ...listUnmonitoredMasters(snapshot),
      ];
      return [
        {
          subject: { kind: "cluster" },
          facts: {
            down: joinMemberNames(servers.filter(isServerDown)),
            ...(servers.length === 1 && { topology: "single" }),
          },
          evidence: servers.flatMap(listServerProbeResultIds),
          ...(unreadable.length > 0 && {
            unconfirmedReason: createMessage("redis-replication/not-all-seen", { members: unreadable.join(", ") }),
          }),
        },
      ];
    },
  },
  "redis-replication/SeveralMasters": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const masters = listMasters(snapshot);
      if (masters.length < 2) return [];
      const evidence = masters.map(({ info }) => info.evidence.id);
      return [{ subject: { kind: "cluster" }, facts: { members: joinMemberNames(masters) }, evidence }];
    },
  },
  "redis-replication/ReplicaAstray": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["redis-replication/ReplicaLinkDown"],
    checks: "states-its-cause",
    find: checkEachServer(detectWrongMaster),
  },
  "redis-replication/ServerFenced": {
    level: "degraded",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: checkEachServer((server) => (isFenced(server) ? { facts: { member: server.member } } : null)),
  },
  "redis-replication/ReplicaLinkDown": {
    ...describeMemberFindings(topology).ReplicaLinkDown,
    find: checkEachServer((server, snapshot) =>
      isFenced(server)
        ? null
        : detectReplicationLinkDown("redis-replication", server, getReplicationSourceName(snapshot, server)),
    ),
  },
  "redis-replication/ReplicaLagging": {
    ...describeMemberFindings(topology).ReplicaLagging,
    find: checkEachServer((server, snapshot) =>
      detectReplicaLag("redis-replication", server, getMetricNumber(measureReplicaLagBytes(snapshot, server))),
    ),
  },
  "redis-replication/SwitchoverPending": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["redis-replication/WritesPaused"],
    checks: "states-its-cause",
    find: checkEachServer((server) => {
      // FAILOVER normally takes milliseconds, so it is reported only if it was also in progress at the previous poll.
      const states = [getReplicationInfo(server), server.before?.info.replication];
      return states.every((state) => state?.isFailingOver === true) ? { facts: { member: server.member } } : null;
    }),
  },
  "discover/MemberNotMonitored": declareUnmonitoredMembers<ReplicationSnapshot>((snapshot) => {
    const evidence = snapshot.servers.map(({ info }) => info.evidence.id);
    const replicas = snapshot.servers.flatMap((server) => listUnmonitoredReplicas(snapshot, server));
    const addresses = new Set([...listUnmonitoredMasters(snapshot), ...replicas]);
    return [...addresses].map((address) => ({ name: address, address, evidence }));
  }),
  "redis-replication/ManagedBySentinel": {
    level: "watch",
    consequences: [],
    find: checkEachServer(({ member, sentinelCount }) =>
      sentinelCount.kind === "value" && sentinelCount.value > 0
        ? { facts: { member, count: sentinelCount.value } }
        : null,
    ),
  },
  "redis-replication/MasterWithoutPersistence": {
    level: "watch",
    consequences: ["data-lost on-restart"],
    find: checkEachServer(detectUnsavedMaster),
  },
  "redis-replication/NoCandidate": {
    level: "watch",
    traits: ["absence-effect"],
    consequences: ["clients-refused on-failure"],
    find: (snapshot) => {
      const master = findSoleMaster(snapshot);
      const replicas = listReplicas(snapshot);
      // True if every replica has `replica-priority` 0, so none can be promoted. This rule reports only that case; other
      // rules report replicas that are down or disconnected.
      const areAllExcluded =
        replicas.length === snapshot.servers.length - 1 &&
        replicas.every((one) => getReplicaState(one)?.priority === 0);
      if (master === null || replicas.length === 0 || !areAllExcluded || listSwitchoverCandidates(snapshot).length > 0)
        return [];
      const evidence = replicas.map(({ info }) => info.evidence.id);
      return [{ subject: { kind: "cluster" }, facts: { master: master.member }, evidence }];
    },
  },
  ...prefixFindings(
    "redis-replication",
    declareRedisServerFindings<ReplicationSnapshot>(
      topology,
      ({ servers }) => servers,
      (snapshot, member) => listMasters(snapshot).some((master) => master.member !== member),
    ),
  ),

  // What differs here for the common findings.
  "assess/RequestsFailing": { checks: [checkRefusedCommands(topology)] },
  "logs/NewError": { checks: [checkLoggedErrors(topology.engine)] },
};
