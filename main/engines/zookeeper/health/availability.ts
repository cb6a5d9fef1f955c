import { createMessage } from "../../../../contract/i18n/message";
import type { FindingCode } from "../../../../contract/model/health";
import type { FindingGroup } from "../../api/findings";
import { checkLinks } from "../../shared/investigate/check-link";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { createDisagreementRule, createProbeFailureRule } from "../../shared/health/member-rule";
import { joinLogCheck, selectWaiting, cutOffChecks } from "./diagnostics";
import { listElectionLinks } from "./diagnostics/links";
import {
  getCurrentEpoch,
  getConfiguredServerList,
  needsServerListFromConfigFile,
  hasHierarchicalQuorum,
  findLeader,
  listLeaders,
  getServerName,
  getQuorumSize,
  listServersServingClients,
  listVoters,
  type EnsembleSnapshot,
  type ZookeeperServer,
} from "../snapshot";
import { clusterSubject, joinMemberNames, createServerRule, hasState, toSubject } from "./common";

const listStateEvidence = ({ servers }: EnsembleSnapshot): readonly string[] =>
  servers.flatMap(({ srvr, ruok, liveness }) => [srvr.evidence.id, ruok.evidence.id, liveness.evidence.id]);

const serverFindingCodes: readonly FindingCode[] = [
  "zookeeper/ServerStopped",
  "zookeeper/ServerHung",
  "zookeeper/ServerCutOff",
  "zookeeper/ReadOnly",
];

export const availabilityFindings = {
  "zookeeper/OnlyServerDown": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: serverFindingCodes,
    checks: "states-its-cause",
    find: (snapshot) => {
      if (!isOnlyServerDown(snapshot)) return [];
      const facts = { member: joinMemberNames(snapshot.servers) };
      return [{ subject: clusterSubject, facts, evidence: listStateEvidence(snapshot) }];
    },
  },
  "zookeeper/QuorumLost": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: serverFindingCodes,
    checks: "states-its-cause",
    find: (snapshot) => {
      if (!isEnsembleUnavailable(snapshot) || !isMajorityLost(snapshot) || isOnlyServerDown(snapshot)) return [];
      const stillReportingOk = snapshot.servers.filter(
        ({ ruok, memberState }) => ruok.kind === "value" && memberState.kind === "waiting",
      );
      const params = {
        gone: joinMemberNames(listFailedVoters(snapshot)),
        voters: listVoters(snapshot).length,
        needs: getQuorumSize(snapshot) ?? 0,
        stillSayOk: joinMemberNames(stillReportingOk),
      };
      return [{ subject: clusterSubject, facts: params, evidence: listStateEvidence(snapshot) }];
    },
  },
  "zookeeper/NoLeader": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: serverFindingCodes,
    checks: [checkLinks(listElectionLinks), joinLogCheck, checkDirectories(selectWaiting)],
    find: (snapshot) => {
      if (!isEnsembleUnavailable(snapshot) || isMajorityLost(snapshot) || isOnlyServerDown(snapshot)) return [];
      const waiting = snapshot.servers.filter(({ memberState }) => memberState.kind === "waiting");
      const detection = {
        subject: clusterSubject,
        facts: { members: joinMemberNames(waiting) },
        evidence: listStateEvidence(snapshot),
      };
      if (!mayHaveUnobservedQuorum(snapshot)) return [detection];
      const members = joinMemberNames(listMembersInUnknownState(snapshot.servers));
      const unconfirmedReason =
        hasHierarchicalQuorum(snapshot) && members === ""
          ? createMessage("zookeeper/votes-weighed")
          : createMessage("zookeeper/not-all-seen", { members });
      return [{ ...detection, unconfirmedReason }];
    },
  },
  "zookeeper/TwoLeaders": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now"],
    explains: ["zookeeper/LeaderViewsDiffer", "zookeeper/EpochsDiffer", "zookeeper/ServerCutOff"],
    checks: [checkLinks(listElectionLinks)],
    find: (snapshot) => {
      const leaders = listLeaders(snapshot);
      if (leaders.length < 2) return [];
      const params = {
        members: leaders.map((server) => `${server.member} (${getCurrentEpoch(server) ?? "?"})`).join(", "),
        newest: findLeader(snapshot)?.member ?? "",
      };
      return [{ subject: clusterSubject, facts: params, evidence: leaders.map(({ srvr }) => srvr.evidence.id) }];
    },
  },
  "zookeeper/LeaderViewsDiffer": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: [checkLinks(listElectionLinks)],
    find: createDisagreementRule(
      (snapshot) =>
        snapshot.servers.flatMap(({ member, leader }) =>
          leader.kind === "value"
            ? [
                {
                  member,
                  says: leader.value,
                  shown: getServerName(snapshot, leader.value),
                  evidence: leader.evidence.id,
                },
              ]
            : [],
        ),
      { fact: "views" },
    ),
  },
  "zookeeper/ServerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    find: createServerRule((server) => (hasState(server, "stopped") ? { of: "liveness" } : null)),
  },
  "zookeeper/ServerHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    find: createServerRule(({ memberState }) =>
      memberState.kind === "hung" ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
    ),
  },
  "zookeeper/ServerNotRead": {
    level: "unknown",
    consequences: [],
    find: (snapshot) =>
      listMembersInUnknownState(snapshot.servers).map((server) => ({
        subject: toSubject(server),
        facts: { member: server.member },
        evidence: [server.srvr.evidence.id],
        unconfirmedReason:
          "reason" in server.memberState ? server.memberState.reason : createMessage("zookeeper/not-serving"),
      })),
  },
  "zookeeper/ServerPartlyRead": {
    level: "unknown",
    consequences: [],
    find: createProbeFailureRule((snapshot) =>
      listServersServingClients(snapshot).map((server) => ({
        member: server.member,
        readings: [
          server.measured,
          server.srvr,
          server.liveness,
          ...(needsServerListFromConfigFile(server) ? [] : [server.list]),
        ],
      })),
    ),
  },
  "zookeeper/ServerCutOff": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: cutOffChecks,
    find: createServerRule((server, snapshot) =>
      hasState(server, "waiting") && !isEnsembleUnavailable(snapshot) ? { of: "srvr" } : null,
    ),
  },
  "zookeeper/ReadOnly": {
    level: "degraded",
    consequences: ["replication-stops now"],
    checks: cutOffChecks,
    find: createServerRule((server) => (hasState(server, "read-only") ? {} : null)),
  },
  "zookeeper/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: createServerRule((server) => (server.keepsRestarting ? { of: "liveness" } : null)),
  },
} satisfies FindingGroup<"zookeeper", EnsembleSnapshot>;

/** Lists the voters that are confirmed stopped or hung on their hosts. */
function listFailedVoters(snapshot: EnsembleSnapshot): readonly ZookeeperServer[] {
  const voters = new Set(listVoters(snapshot).map(({ id }) => id));
  return snapshot.servers.filter((server) => voters.has(server.serverId) && hasState(server, "stopped", "hung"));
}

/** Returns true if no readable server is serving with a quorum. A read-only server has no quorum. */
function isEnsembleUnavailable(snapshot: EnsembleSnapshot): boolean {
  const serving = listServersServingClients(snapshot).filter((server) => !hasState(server, "read-only"));
  // A leader or follower keeps its role for up to `syncLimit` ticks after the majority is gone, but commits nothing.
  return serving.length === 0 || (isMajorityLost(snapshot) && !serving.some((one) => hasState(one, "standalone")));
}

function isMajorityLost(snapshot: EnsembleSnapshot): boolean {
  const quorum = getQuorumSize(snapshot);
  return quorum !== null && listVoters(snapshot).length - listFailedVoters(snapshot).length < quorum;
}

/**
 * Returns true if the servers whose state is unknown (unreachable, unreadable or not monitored) could form a quorum by
 * themselves.
 */
function mayHaveUnobservedQuorum(snapshot: EnsembleSnapshot): boolean {
  const quorum = getQuorumSize(snapshot);
  const known = new Set(snapshot.servers.map(({ serverId }) => serverId));
  const unmonitoredCount = listVoters(snapshot).filter(({ id }) => !known.has(id)).length;
  return quorum === null || listMembersInUnknownState(snapshot.servers).length + unmonitoredCount >= quorum;
}

/** Returns true if the only server is down and its configuration names no other server. */
function isOnlyServerDown({ servers: [server, ...others] }: EnsembleSnapshot): boolean {
  if (server === undefined || others.length > 0 || !hasState(server, "stopped", "hung")) return false;
  const configured = getConfiguredServerList(server);
  return configured !== null && configured.servers.length <= 1;
}
