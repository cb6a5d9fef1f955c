import { createMessage } from "../../../../../contract/i18n/message";
import type { FindingGroup } from "../../../api/findings";
import type { DetectedProblem } from "../../../api/rules";
import { getMetricNumber } from "../../../shared/views/metric-values";
import { describeMemberFindings } from "../../server/health/findings";
import { isFullSyncInProgress, buildLinkDownMessageParams, toAffectedMember } from "../../server/health/servers";
import { detectReplicaLag } from "../../server/health/replicas";
import { getReplicationInfo } from "../../server/model/server";
import { topology } from "./diagnostics";
import { getClusterReplicaLagMetric } from "../views/metrics";
import {
  hasNoFailoverFlag,
  isReplicaStateUnknown,
  getNodeName,
  getNodeNameById,
  findNodeById,
  type ClusterSnapshot,
} from "../snapshot";
import { formatSlotRanges } from "../model/topology";
import { canAutoFailOver, isPromotableReplica } from "../recovery/safety";
import { listShardResponseIds } from "./shards";
import { wholeClusterResource, listClusterStateResponseIds } from "./views";

export const replicaFindings = {
  "redis-cluster/ReplicaLinkDown": {
    ...describeMemberFindings(topology).ReplicaLinkDown,
    find: (snapshot) =>
      snapshot.nodes.flatMap((node): readonly DetectedProblem[] => {
        const replication = getReplicationInfo(node);
        if (replication?.role !== "replica" || replication.isLinkUp || isFullSyncInProgress(replication)) return [];
        const params = {
          member: node.member,
          master: node.own?.masterId == null ? "?" : getNodeNameById(snapshot, node.own.masterId),
          ...buildLinkDownMessageParams("redis-cluster", replication),
        };
        return [{ subject: toAffectedMember(node), facts: params, evidence: [node.info.evidence.id] }];
      }),
  },
  "redis-cluster/ReplicaLagging": {
    ...describeMemberFindings(topology).ReplicaLagging,
    find: (snapshot) =>
      snapshot.nodes.flatMap((node): readonly DetectedProblem[] => {
        const lag = detectReplicaLag(
          "redis-cluster",
          node,
          getMetricNumber(getClusterReplicaLagMetric(snapshot, node)),
        );
        return lag === null ? [] : [{ subject: toAffectedMember(node), evidence: [node.info.evidence.id], ...lag }];
      }),
  },
  "redis-cluster/ShardWithoutReplica": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["some-clients-refused on-failure", "data-lost on-failure"],
    checks: "states-its-cause",
    find: (snapshot) =>
      snapshot.shards
        .filter(({ replicas }) => !replicas.some((one) => isPromotableReplica(snapshot, one)))
        .map(({ master, replicas }) => {
          const unreachable = replicas
            .filter((one) => isReplicaStateUnknown(snapshot, one))
            .map((one) => getNodeName(snapshot, one));
          const spare = snapshot.shards.filter(
            (other) => other.replicas.filter((one) => canAutoFailOver(snapshot, one)).length > 1,
          );
          return {
            subject: { kind: "object", object: formatSlotRanges(master.ranges), member: getNodeName(snapshot, master) },
            facts: {
              member: getNodeName(snapshot, master),
              slots: formatSlotRanges(master.ranges),
              spare: spare.map((other) => getNodeName(snapshot, other.master)).join(", "),
            },
            evidence: listShardResponseIds(snapshot, master),
            ...(unreachable.length > 0 && {
              unconfirmedReason: createMessage("redis-cluster/not-all-seen", { members: unreachable.join(", ") }),
            }),
          };
        }),
  },
  "redis-cluster/FailoverOff": {
    level: "degraded",
    consequences: ["some-clients-refused on-failure"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const replicas = snapshot.shards.flatMap((shard) => shard.replicas.filter((one) => hasNoFailoverFlag(one)));
      if (snapshot.leading === null || replicas.length === 0) return [];
      const members = replicas.map((one) => getNodeName(snapshot, one)).join(", ");
      return [
        {
          subject: wholeClusterResource,
          facts: { members },
          evidence: listClusterStateResponseIds(snapshot.leading.node),
        },
      ];
    },
  },
  // Reports a host that runs at least half of the voting masters. If that host fails, the whole cluster goes down.
  "redis-cluster/VotesOnOneHost": {
    level: "watch",
    kind: "placement",
    consequences: ["clients-refused on-failure"],
    find: (snapshot) => {
      const hosts = new Map<string, string[]>();
      for (const { master } of snapshot.shards) {
        const node = findNodeById(snapshot, master.id);
        if (node !== null) hosts.set(node.node, [...(hosts.get(node.node) ?? []), node.member]);
      }
      if (snapshot.shards.length < 2) return [];
      return [...hosts.entries()]
        .filter(([, masters]) => masters.length >= Math.ceil(snapshot.shards.length / 2) && masters.length > 1)
        .map(([host, masters]) => ({
          subject: { kind: "node", node: host },
          facts: { node: host, masters: masters.join(", "), count: masters.length, all: snapshot.shards.length },
          evidence: snapshot.leading === null ? [] : listClusterStateResponseIds(snapshot.leading.node),
        }));
    },
  },
  "redis-cluster/ReplicaBesideMaster": {
    level: "watch",
    kind: "placement",
    consequences: ["some-clients-refused on-failure", "data-lost on-failure"],
    find: (snapshot) =>
      snapshot.shards.flatMap(({ master, replicas }) => {
        const host = findNodeById(snapshot, master.id)?.node ?? null;
        const eligible = replicas.filter((one) => canAutoFailOver(snapshot, one));
        const isAlone = eligible.length > 0 && eligible.every((one) => findNodeById(snapshot, one.id)?.node === host);
        if (host === null || !isAlone) return [];
        const params = {
          member: getNodeName(snapshot, master),
          node: host,
          replicas: eligible.map((one) => getNodeName(snapshot, one)).join(", "),
        };
        return [
          {
            subject: { kind: "member", member: getNodeName(snapshot, master) },
            facts: params,
            evidence: listShardResponseIds(snapshot, master),
          },
        ];
      }),
  },
} satisfies FindingGroup<"redis-cluster", ClusterSnapshot>;
