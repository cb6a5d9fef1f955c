// The findings about each server's process and disks.
import { createMessage } from "../../../../contract/i18n/message";
import type { OpenFileFacts } from "../../../../contract/model/finding-facts";
import type { FindingGroup } from "../../api/findings";
import { createProbeFailureRule } from "../../shared/health/member-rule";
import { checkFileHolder } from "../../shared/investigate/check-clients";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { controllerChecks, controllersBehindChecks, logDirectoryFailedChecks } from "./diagnostics";
import { checkLogDirectory } from "./diagnostics/disk";
import { listFailedLogDirectories } from "../model/directories";
import { formatTruncatedList } from "../model/name-lists";
import { maxDiskUsageShare } from "../recovery/placement/placement";
import { findLeftoverThrottle } from "../recovery/placement/throttle";
import { kafkaQuorumAdapter, listQuorumResponseIds } from "../model/quorum";
import { getServerName, getPartitionCounts, type KafkaSnapshot } from "../snapshot";
import { defineServerRule, cluster } from "./common";
import type { FullDirectoryFacts } from "./facts";

const diskDegradedShare = 0.95;
const openFilesWatchShare = 0.8;

export const serverStateFindings = {
  "kafka/ServerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    find: defineServerRule(({ memberState }) => (memberState.kind === "stopped" ? { of: "liveness" } : null)),
  },
  "kafka/ServerHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    find: defineServerRule(({ memberState }) =>
      memberState.kind === "hung" && "pid" in memberState ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
    ),
  },
  "kafka/BrokerFenced": {
    level: "degraded",
    consequences: ["replication-stops now"],
    checks: controllerChecks,
    find: defineServerRule(({ memberState }) => (memberState.kind === "fenced" ? {} : null)),
  },
  "kafka/ServerNotRead": {
    level: "unknown",
    consequences: [],
    find: ({ servers }) =>
      listMembersInUnknownState(servers).map(({ member, memberState, served }) => ({
        subject: { kind: "member", member },
        facts: { member },
        evidence: [served.evidence.id],
        unconfirmedReason: "reason" in memberState ? memberState.reason : createMessage("kafka/partitions-untold"),
      })),
  },
  "kafka/ServerPartlyRead": {
    level: "unknown",
    consequences: [],
    find: createProbeFailureRule(({ servers }) =>
      servers
        .filter(({ memberState }) => ["broker", "combined", "fenced"].includes(memberState.kind))
        .map(({ member, memberConfig, layout, directories, configs, moving, groupReadings, openWrites }) => ({
          member,
          readings: [
            layout,
            directories,
            configs,
            // Report a failure of the reassignment query (`moving`) only in KRaft mode. In ZooKeeper mode, only the
            // controller answers that query, so it is expected to fail on other brokers.
            ...(memberConfig.settings.usesZooKeeper ? [] : [moving]),
            ...groupReadings,
            // Include the query for open transactions (`openWrites`) only if the broker rejected it. If the broker did
            // not respond at all, the failed query for end offsets already reports that.
            ...(openWrites.kind === "not-there" ? [openWrites] : []),
          ],
        })),
    ),
  },
  "kafka/ControllersBehind": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["replication-stops now"],
    checks: controllersBehindChecks,
    find: (snapshot) => {
      const voters = snapshot.quorum?.voters ?? [];
      const close = new Set(kafkaQuorumAdapter.inSync(snapshot).map(({ member }) => member));
      // Ignore running controllers whose lag is unknown, because Kafka before 3.3 does not report it.
      const behind = voters
        .filter(({ id, behindMs }) => behindMs !== null || snapshot.gone.has(id))
        .map(({ id }) => getServerName(snapshot, id))
        .filter((name) => !close.has(name));
      if (behind.length === 0) return [];
      const evidence = listQuorumResponseIds(snapshot);
      return [{ subject: cluster, facts: { members: behind.join(", "), voters: voters.length }, evidence }];
    },
  },
  "kafka/LogDirectoryFailed": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: logDirectoryFailedChecks,
    find: defineServerRule((server) => {
      const failed = listFailedLogDirectories(server).map(({ path }) => path);
      return failed.length === 0 ? null : { facts: { directories: failed.join(", ") }, of: "directories" };
    }),
  },
  "kafka/LogDirectoryFull": {
    level: "watch",
    consequences: ["replication-stops eventually"],
    checks: [checkLogDirectory],
    find: defineServerRule(({ directories }) => {
      const shares = (directories.kind === "value" ? directories.value : []).flatMap(({ path, disk }) =>
        disk === null ? [] : [{ path, used: 1 - disk.freeBytes / disk.totalBytes, freeBytes: disk.freeBytes }],
      );
      const [fullest] = shares.sort((one, other) => other.used - one.used);
      if (fullest === undefined || fullest.used < maxDiskUsageShare) return null;
      const { path, freeBytes, used } = fullest;
      return {
        facts: { path, freeBytes } satisfies FullDirectoryFacts,
        level: used < diskDegradedShare ? "watch" : "degraded",
        of: "directories",
      };
    }),
  },
  "kafka/BrokerEmpty": {
    level: "watch",
    kind: "placement",
    consequences: [],
    find: defineServerRule(({ memberState, nodeId }, snapshot) => {
      const { layout, partitions } = snapshot;
      const serves = memberState.kind === "broker" || memberState.kind === "combined";
      // Skip a new cluster, which has too few partitions to give every broker one.
      if (!serves || layout === null || partitions.length < layout.brokers.length) return null;
      return getPartitionCounts(snapshot, nodeId).replicas === 0 ? {} : null;
    }),
  },
  "kafka/ThrottleLeft": {
    level: "watch",
    consequences: ["replication-stops eventually"],
    find: (snapshot) => {
      const left = findLeftoverThrottle(snapshot);
      if (left === null || snapshot.layout === null) return [];
      const { topics, bytesPerSecond } = left;
      const params = { count: topics.length, topics: formatTruncatedList(topics), bytesPerSecond };
      return [{ subject: cluster, facts: params, evidence: [snapshot.layout.from.configs.evidence.id] }];
    },
  },
  "kafka/FilesNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFileHolder],
    find: defineServerRule(({ usage }) => {
      if (usage.kind !== "value") return null;
      const { openFiles, maxFiles } = usage.value;
      return openFiles < openFilesWatchShare * maxFiles
        ? null
        : { facts: { openFiles, maxFiles } satisfies OpenFileFacts, of: "usage" };
    }),
  },
} satisfies FindingGroup<"kafka", KafkaSnapshot>;
