import { createMessage } from "../../../../../contract/i18n/message";
import type { FindingGroup } from "../../../api/findings";
import type { DetectedProblem } from "../../../api/rules";
import { stateUnderSummary } from "../../../shared/health/hidden-findings";
import { getMetricNumber } from "../../../shared/views/metric-values";
import { describeMemberFindings } from "../../server/health/findings";
import { toAffectedMember } from "../../server/health/servers";
import { detectReplicaLag, detectReplicationLinkDown } from "../../server/health/replicas";
import { isServerStateUnknown, joinMemberNames, getReplicationInfo } from "../../server/model/server";
import { topology } from "./diagnostics";
import { getReplicaLagMetric } from "../views/metrics";
import {
  findDataServerByAddress,
  isChainedReplica,
  getServerNameByAddress,
  listReplicas,
  getReplicationSource,
  type RedisDataServer,
  type SentinelSnapshot,
} from "../snapshot";
import { isSelectableReplica } from "../recovery/safety/selection";
import { wholeClusterResource } from "./master";
import { listUnknownReplicas } from "./unmonitored";

function detectPerReplica(
  detect: (server: RedisDataServer, snapshot: SentinelSnapshot) => Omit<DetectedProblem, "subject" | "evidence"> | null,
): (snapshot: SentinelSnapshot) => readonly DetectedProblem[] {
  return (snapshot) =>
    listReplicas(snapshot).flatMap((server) => {
      const detected = detect(server, snapshot);
      return detected === null
        ? []
        : [{ subject: toAffectedMember(server), evidence: [server.info.evidence.id], ...detected }];
    });
}

/**
 * Such a replica misses no write, and the sentinels will repoint it. A switchover leaves the old master so if they
 * promote another replica than the expected one.
 */
function isFedThroughReplica(
  snapshot: SentinelSnapshot,
  server: RedisDataServer,
  master: RedisDataServer | null,
): boolean {
  const findLiveSource = (one: RedisDataServer | null): RedisDataServer | null =>
    one === null || hasLostLink(one) ? null : findDataServerByAddress(snapshot, getReplicationSource(one) ?? "");
  return master !== null && findLiveSource(findLiveSource(server)) === master;
}

function hasLostLink(server: RedisDataServer): boolean {
  const replication = getReplicationInfo(server);
  return replication?.role === "replica" && !replication.isLinkUp;
}

export const replicaFindings = {
  // Reports a replica that replicates from a server other than the master that the sentinels advertise.
  "redis-sentinel/ReplicaAstray": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: detectPerReplica((server, snapshot) => {
      const source = getReplicationSource(server);
      const { advertisedMaster } = snapshot;
      const master = advertisedMaster === null ? null : findDataServerByAddress(snapshot, advertisedMaster.address);
      if (advertisedMaster === null || source === advertisedMaster.address || master === server) return null;
      // Do not report a replica that follows the right master under another address. If Evenkeel monitors neither
      // address, both sides are null and nothing is reported, because the addresses may belong to one server.
      if (findDataServerByAddress(snapshot, source ?? "") === master) return null;
      if (isChainedReplica(snapshot, server)) return null;
      return {
        ...(isFedThroughReplica(snapshot, server, master) && { level: "watch", consequences: [] }),
        facts: {
          member: server.member,
          copies: getServerNameByAddress(snapshot, source ?? "?"),
          told: getServerNameByAddress(snapshot, advertisedMaster.address),
        },
      };
    }),
  },
  "redis-sentinel/ReplicaLinkDown": {
    ...describeMemberFindings(topology).ReplicaLinkDown,
    find: detectPerReplica((server, snapshot) =>
      detectReplicationLinkDown(
        "redis-sentinel",
        server,
        getServerNameByAddress(snapshot, getReplicationSource(server) ?? "?"),
      ),
    ),
  },
  "redis-sentinel/ReplicaLagging": {
    ...describeMemberFindings(topology).ReplicaLagging,
    find: detectPerReplica((server, snapshot) =>
      detectReplicaLag("redis-sentinel", server, getMetricNumber(getReplicaLagMetric(snapshot, server))),
    ),
  },
  "redis-sentinel/NoGoodReplica": {
    level: "degraded",
    traits: ["blocks-takeover", "absence-effect"],
    consequences: ["clients-refused on-failure"],
    checks: [stateUnderSummary],
    find: (snapshot) => {
      if (snapshot.data.some((one) => isSelectableReplica(snapshot, one))) return [];
      // Only the sentinels know whether a disconnected replica can still be promoted. So if a replica is disconnected and
      // a sentinel is unreachable, the "no replica to promote" problem is marked as unconfirmed.
      const requiredSentinels = listReplicas(snapshot).some(hasLostLink) ? snapshot.sentinels : [];
      const unread = [
        ...[...snapshot.data, ...requiredSentinels].filter(isServerStateUnknown).map(({ member }) => member),
        ...snapshot.data.flatMap((server) => listUnknownReplicas(snapshot, server)).map(({ address }) => address),
      ];
      return [
        {
          subject: wholeClusterResource,
          facts: { replicas: joinMemberNames(listReplicas(snapshot)) },
          evidence: snapshot.data.map(({ info }) => info.evidence.id),
          ...(unread.length > 0 && {
            unconfirmedReason: createMessage("redis-sentinel/not-all-seen", { members: unread.join(", ") }),
          }),
        },
      ];
    },
  },
} satisfies FindingGroup<"redis-sentinel", SentinelSnapshot>;
