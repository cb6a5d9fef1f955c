import { createMessage } from "../../../../contract/i18n/message";
import type { DetectedProblem, FindingRule } from "../../api/rules";
import { getMetricNumber } from "../../shared/views/metric-values";
import { formatAddress } from "../server/address";
import { toAffectedMember, createRedisServerRules } from "../server/health";
import { detectReplicaLag, detectReplicationLinkDown } from "../server/replica-health";
import {
  listServerProbeResultIds,
  getServerInfo,
  isServerDown,
  isServerStateUnknown,
  joinMemberNames,
  getReplicationInfo,
  getReplicaState,
} from "../server/server";
import { createUnmonitoredMemberRule } from "../../shared/health/unmonitored";
import { listSwitchoverCandidates } from "./candidates";
import {
  findSoleMaster,
  findReplicationSource,
  isReplicatingFrom,
  isFenced,
  listDirectReplicas,
  listMasters,
  listReplicas,
  findMemberByAddress,
  measureReplicaLagBytes,
  getReplicationSourceName,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "./snapshot";

type Rule = FindingRule<ReplicationSnapshot>;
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

/** Lists the master addresses that replicas use and that match no monitored server. */
export function listUnmonitoredMasters(snapshot: ReplicationSnapshot): readonly string[] {
  const orphans = listReplicas(snapshot).filter(
    (one) => !isFenced(one) && findReplicationSource(snapshot, one) === null,
  );
  return [...new Set(orphans.map((replica) => getReplicationSourceName(snapshot, replica)))];
}

/**
 * Lists the addresses of replicas that are connected to `source` but that Evenkeel does not monitor. Behind NAT, a
 * monitored replica can appear under an unknown address, so nothing is listed unless the unknown addresses outnumber
 * the monitored replicas that they could be.
 */
export function listUnmonitoredReplicas(snapshot: ReplicationSnapshot, source: ReplicationServer): readonly string[] {
  const listed = getReplicationInfo(source)?.replicas ?? [];
  const matched = listed.map((replica) => findMemberByAddress(snapshot.servers, source.memberConfig, replica));
  const unmatched = listed.filter((_, index) => matched[index] === null);
  const unlisted = listDirectReplicas(snapshot, source).filter((follower) => {
    const state = getReplicaState(follower);
    return !matched.includes(follower) && (state?.isLinkUp === true || state?.isSyncing === true);
  });
  return unmatched.length > unlisted.length ? unmatched.map(formatAddress) : [];
}

const noMasterRule: Rule = {
  code: "redis-replication/NoMaster",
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
};

const multipleMastersRule: Rule = {
  code: "redis-replication/SeveralMasters",
  find: (snapshot) => {
    const masters = listMasters(snapshot);
    if (masters.length < 2) return [];
    const evidence = masters.map(({ info }) => info.evidence.id);
    return [{ subject: { kind: "cluster" }, facts: { members: joinMemberNames(masters) }, evidence }];
  },
};

const noCandidateRule: Rule = {
  code: "redis-replication/NoCandidate",
  find: (snapshot) => {
    const master = findSoleMaster(snapshot);
    const replicas = listReplicas(snapshot);
    // True if every replica has `replica-priority` 0, so none can be promoted. This rule reports only that case; other
    // rules report replicas that are down or disconnected.
    const areAllExcluded =
      replicas.length === snapshot.servers.length - 1 && replicas.every((one) => getReplicaState(one)?.priority === 0);
    if (master === null || replicas.length === 0 || !areAllExcluded || listSwitchoverCandidates(snapshot).length > 0)
      return [];
    const evidence = replicas.map(({ info }) => info.evidence.id);
    return [{ subject: { kind: "cluster" }, facts: { master: master.member }, evidence }];
  },
};

const memberNotMonitoredRule = createUnmonitoredMemberRule<ReplicationSnapshot>((snapshot) => {
  const evidence = snapshot.servers.map(({ info }) => info.evidence.id);
  const replicas = snapshot.servers.flatMap((server) => listUnmonitoredReplicas(snapshot, server));
  const addresses = new Set([...listUnmonitoredMasters(snapshot), ...replicas]);
  return [...addresses].map((address) => ({ name: address, address, evidence }));
});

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

export const replicationHealthRules: readonly Rule[] = [
  noMasterRule,
  multipleMastersRule,
  {
    code: "redis-replication/ReplicaAstray",
    find: checkEachServer(detectWrongMaster),
  },
  {
    code: "redis-replication/ServerFenced",
    find: checkEachServer((server) => (isFenced(server) ? { facts: { member: server.member } } : null)),
  },
  {
    code: "redis-replication/ReplicaLinkDown",
    find: checkEachServer((server, snapshot) =>
      isFenced(server)
        ? null
        : detectReplicationLinkDown("redis-replication", server, getReplicationSourceName(snapshot, server)),
    ),
  },
  {
    code: "redis-replication/ReplicaLagging",
    find: checkEachServer((server, snapshot) =>
      detectReplicaLag("redis-replication", server, getMetricNumber(measureReplicaLagBytes(snapshot, server))),
    ),
  },
  {
    code: "redis-replication/SwitchoverPending",
    find: checkEachServer((server) => {
      // FAILOVER normally takes milliseconds, so it is reported only if it was also in progress at the previous poll.
      const states = [getReplicationInfo(server), server.before?.info.replication];
      return states.every((state) => state?.isFailingOver === true) ? { facts: { member: server.member } } : null;
    }),
  },
  memberNotMonitoredRule,
  {
    code: "redis-replication/ManagedBySentinel",
    find: checkEachServer(({ member, sentinelCount }) =>
      sentinelCount.kind === "value" && sentinelCount.value > 0
        ? { facts: { member, count: sentinelCount.value } }
        : null,
    ),
  },
  { code: "redis-replication/MasterWithoutPersistence", find: checkEachServer(detectUnsavedMaster) },
  noCandidateRule,
  ...createRedisServerRules<ReplicationSnapshot>(
    "redis-replication",
    ({ servers }) => servers,
    (snapshot, member) => listMasters(snapshot).some((master) => master.member !== member),
  ),
];
