import type { FindingCode, Subject } from "../../../contract/model/health";
import { sentence } from "../../../contract/i18n/message";
import type { Detection, HealthRule } from "../engine";
import { unknownAmong } from "../shared/member-process";
import { ofEachMember, wherePartlyRead, whoDiffersFromMost } from "../shared/member-rule";
import { nameOfPartition } from "./answers";
import { failedOn } from "./directories";
import { groupRules } from "./health/groups";
import { serviceRules } from "./health/service";
import { setupRules } from "./health/setup";
import type { JudgedPartition } from "./partitions";
import { fullShare } from "./placement";
import { kafkaVoting, mayLead, quorumEvidence } from "./quorum";
import { controllersOf, heldBy, nameOf, notPreferred, type KafkaSnapshot, type Server } from "./snapshot";
import { leftBehind } from "./throttle";
import { firstOf, toldOf } from "./told";

type Rule = HealthRule<KafkaSnapshot>;

const cluster: Subject = { kind: "cluster" };
/** The default of Kafka's `leader.imbalance.per.broker.percentage`. */
const notPreferredShare = 0.1;
const fullDegradedShare = 0.95;
const filesWatchShare = 0.8;
const names = (servers: readonly Server[]): string => servers.map(({ member }) => member).join(", ");
const each = ofEachMember<"served" | "liveness" | "directories" | "usage", Server, KafkaSnapshot>(
  ({ servers }) => servers,
  "served",
);

/**
 * Defines a health rule over the partitions in the cluster metadata. The finding names the first few affected
 * partitions.
 */
function ofPartitions(
  code: FindingCode,
  level: "critical" | "degraded" | "watch",
  among: (snapshot: KafkaSnapshot) => readonly JudgedPartition[],
  explains: readonly FindingCode[] = [],
): Rule {
  return {
    code,
    level,
    explains,
    find: (snapshot): readonly Detection[] => {
      const found = among(snapshot);
      if (found.length === 0 || snapshot.layout === null) return [];
      return [{ subject: cluster, facts: toldOf(found), evidence: [snapshot.layout.from.layout.evidence.id] }];
    },
  };
}

const ofMembers: readonly FindingCode[] = ["kafka/ServerStopped", "kafka/ServerHung"];

export const kafkaHealth: readonly Rule[] = [
  {
    code: "kafka/NoQuorum",
    level: "critical",
    explains: ofMembers,
    find: (snapshot) => {
      const controllers = controllersOf(snapshot);
      // Count the live voters, because a leader keeps its role for several seconds after losing its majority, and
      // indefinitely before 3.7.
      const voters = snapshot.quorum?.voters ?? [];
      const hasMajority =
        snapshot.quorum !== null &&
        (voters.length === 0 || voters.filter(({ id }) => !snapshot.gone.has(id)).length * 2 > voters.length);
      if (hasMajority || controllers.length === 0) return [];
      const gone = controllers.filter(({ standing }) => standing.kind === "stopped" || standing.kind === "hung");
      const seen = {
        subject: cluster,
        facts: { controllers: controllers.length, gone: names(gone) },
        evidence: controllers.map(({ quorum }) => quorum.evidence.id),
      };
      const unread = snapshot.quorum === null ? mayLead(snapshot) : [];
      return unread.length === 0
        ? [seen]
        : [{ ...seen, cannotTell: sentence("kafka/controllers-unread", { members: unread.join(", ") }) }];
    },
  },
  whoDiffersFromMost("kafka/OfAnotherCluster", "critical", ({ servers }) =>
    servers.flatMap(({ member, served }) =>
      served.kind === "value" ? [{ member, says: served.value.clusterId, evidence: served.evidence.id }] : [],
    ),
  ),
  {
    code: "kafka/PartitionsNotTold",
    level: "unknown",
    find: ({ layout, servers }) =>
      layout !== null
        ? []
        : [
            {
              subject: cluster,
              facts: {},
              evidence: servers.map((server) => server.layout.evidence.id),
              cannotTell: sentence(
                servers.some((server) => server.layout.kind === "value")
                  ? "kafka/partitions-of-the-past"
                  : "kafka/partitions-untold",
              ),
            },
          ],
  },
  ofPartitions("kafka/PartitionsOffline", "critical", listOfflinePartitions, [
    "kafka/HasLastCopies",
    ...ofMembers,
    "kafka/PartitionsLackReplicas",
  ]),
  ofPartitions(
    "kafka/PartitionsReadOnly",
    "critical",
    ({ partitions }) =>
      partitions.filter((one) => !isOffline(one) && one.least !== null && one.inSync.length < one.least),
    [...ofMembers, "kafka/PartitionsLackReplicas"],
  ),
  ofPartitions(
    "kafka/PartitionsLackReplicas",
    "degraded",
    ({ partitions }) => partitions.filter(({ lacking }) => lacking.length > 0),
    ["kafka/PartitionsAtMinimum"],
  ),
  // Skip partitions that are at the minimum with all replicas in sync. They are configured that way, and the fault
  // tolerance view shows it.
  ofPartitions("kafka/PartitionsAtMinimum", "degraded", ({ partitions }) =>
    partitions.filter((one) => one.lacking.length > 0 && !isOffline(one) && one.inSync.length === one.least),
  ),
  each("kafka/HasLastCopies", "degraded", ({ nodeId, standing }, { offline }) => {
    // If the broker is serving, the replicas were in a failed log directory, which is reported as a separate finding.
    if (standing.kind === "broker" || standing.kind === "combined") return null;
    const own = offline.filter(({ eligible }) => eligible.includes(nodeId));
    return own.length === 0 ? null : { facts: toldOf(own) };
  }),
  ofPartitions("kafka/PartitionsShareRack", "watch", ({ racks, layout }) => {
    const moving = layout?.from.moving;
    // Skip partitions that are being reassigned, because they temporarily have both their old and new replicas.
    return (racks?.crowded ?? []).filter((one) => moving?.kind !== "value" || !moving.value.has(nameOfPartition(one)));
  }),
  ofPartitions("kafka/LeadersNotPreferred", "watch", (snapshot) => {
    const found = notPreferred(snapshot);
    return found.length > notPreferredShare * snapshot.partitions.length ? found : [];
  }),
  each("kafka/ServerStopped", "degraded", ({ standing }) => (standing.kind === "stopped" ? { of: "liveness" } : null)),
  each("kafka/ServerHung", "degraded", ({ standing }) =>
    standing.kind === "hung" && "pid" in standing ? { facts: { pid: standing.pid }, of: "liveness" } : null,
  ),
  each("kafka/BrokerFenced", "degraded", ({ standing }) => (standing.kind === "fenced" ? {} : null)),
  {
    code: "kafka/ServerNotRead",
    level: "unknown",
    find: ({ servers }) =>
      unknownAmong(servers).map(({ member, standing, served }) => ({
        subject: { kind: "member", member },
        facts: { member },
        evidence: [served.evidence.id],
        cannotTell: "reason" in standing ? standing.reason : sentence("kafka/partitions-untold"),
      })),
  },
  wherePartlyRead("kafka/ServerPartlyRead", ({ servers }) =>
    servers
      .filter(({ standing }) => ["broker", "combined", "fenced"].includes(standing.kind))
      .map(({ member, site, layout, directories, configs, moving, groupReadings, openWrites }) => ({
        member,
        readings: [
          layout,
          directories,
          configs,
          // In ZooKeeper mode only the controller reports reassignments.
          ...(site.settings.usesZooKeeper ? [] : [moving]),
          ...groupReadings,
          // If this request got no response, the end offsets request got none either, and that is already reported.
          ...(openWrites.kind === "not-there" ? [openWrites] : []),
        ],
      })),
  ),
  {
    code: "kafka/ControllersBehind",
    level: "degraded",
    find: (snapshot) => {
      const voters = snapshot.quorum?.voters ?? [];
      const close = new Set(kafkaVoting.inSync(snapshot).map(({ member }) => member));
      // Before 3.3 the lag of a voter is not reported.
      const behind = voters
        .filter(({ id, behindMs }) => behindMs !== null || snapshot.gone.has(id))
        .map(({ id }) => nameOf(snapshot, id))
        .filter((name) => !close.has(name));
      if (behind.length === 0) return [];
      const evidence = quorumEvidence(snapshot);
      return [{ subject: cluster, facts: { members: behind.join(", "), voters: voters.length }, evidence }];
    },
  },
  each("kafka/LogDirectoryFailed", "critical", (server) => {
    const failed = failedOn(server).map(({ path }) => path);
    return failed.length === 0 ? null : { facts: { directories: failed.join(", ") }, of: "directories" };
  }),
  each("kafka/LogDirectoryFull", "watch", ({ directories }) => {
    const shares = (directories.kind === "value" ? directories.value : []).flatMap(({ path, disk }) =>
      disk === null ? [] : [{ path, used: 1 - disk.freeBytes / disk.totalBytes, freeBytes: disk.freeBytes }],
    );
    const [fullest] = shares.sort((one, other) => other.used - one.used);
    if (fullest === undefined || fullest.used < fullShare) return null;
    const { path, freeBytes, used } = fullest;
    return { facts: { path, freeBytes }, level: used < fullDegradedShare ? "watch" : "degraded", of: "directories" };
  }),
  each("kafka/BrokerEmpty", "watch", ({ standing, nodeId }, snapshot) => {
    const { layout, partitions } = snapshot;
    const serves = standing.kind === "broker" || standing.kind === "combined";
    // Skip a new cluster, which has too few partitions to give every broker one.
    if (!serves || layout === null || partitions.length < layout.brokers.length) return null;
    return heldBy(snapshot, nodeId).replicas === 0 ? {} : null;
  }),
  {
    code: "kafka/ThrottleLeft",
    level: "watch",
    find: (snapshot) => {
      const left = leftBehind(snapshot);
      if (left === null || snapshot.layout === null) return [];
      const { topics, bytesPerSecond } = left;
      const facts = { count: topics.length, topics: firstOf(topics), bytesPerSecond };
      return [{ subject: cluster, facts, evidence: [snapshot.layout.from.configs.evidence.id] }];
    },
  },
  each("kafka/FilesNearLimit", "watch", ({ usage }) => {
    if (usage.kind !== "value") return null;
    const { openFiles, maxFiles } = usage.value;
    return openFiles < filesWatchShare * maxFiles ? null : { facts: { openFiles, maxFiles }, of: "usage" };
  }),
  ...serviceRules,
  ...setupRules,
  ...groupRules,
  each("kafka/KeepsRestarting", "degraded", (server) => (server.keepsRestarting ? { of: "liveness" } : null)),
];

function isOffline({ leader }: JudgedPartition): boolean {
  return leader < 0;
}

/**
 * Lists the offline partitions. While ZooKeeper is down no new leader is elected, so the metadata may still name a
 * leader that is down.
 */
function listOfflinePartitions({ partitions, gone, zooKeeperOutage }: KafkaSnapshot): readonly JudgedPartition[] {
  return partitions.filter((one) => isOffline(one) || (zooKeeperOutage === "lost" && gone.has(one.leader)));
}
