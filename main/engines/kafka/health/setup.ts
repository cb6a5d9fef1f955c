import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem, FindingRule } from "../../api/rules";
import { serverFindings } from "../../shared/findings";
import { createDisagreementRule } from "../../shared/health/member-rule";
import { listQuorumResponseIds } from "../model/quorum";
import {
  getServerName,
  listUnmonitoredServerNames,
  usesZooKeeper,
  type KafkaSnapshot,
  isControllerConfirmedByZooKeeper,
} from "../snapshot";
import { formatTruncatedList } from "../model/name-lists";

type Rule = FindingRule<KafkaSnapshot>;

/** Health rules for configuration problems that may cause trouble later. */
export const configurationFindings = {
  "kafka/ServersUnwatched": {
    level: "watch",
    consequences: [],
    findsUnmonitored: true,
    find: defineClusterRule((snapshot) => {
      const unwatched = listUnmonitoredServerNames(snapshot);
      if (unwatched.length === 0) return null;
      const reported = snapshot.layout === null ? [] : [snapshot.layout.from.layout.evidence.id];
      return {
        facts: { members: formatTruncatedList(unwatched) },
        evidence: [...reported, ...listQuorumResponseIds(snapshot)],
      };
    }),
  },
  "kafka/UncleanElectionAllowed": {
    level: "watch",
    consequences: ["data-lost on-failure"],
    find: defineClusterRule(({ layout }) => {
      const configs = layout?.from.configs;
      if (configs?.kind !== "value" || configs.value.unclean.length === 0) return null;
      const { unclean } = configs.value;
      return {
        facts: { count: unclean.length, topics: formatTruncatedList(unclean.toSorted()) },
        evidence: [configs.evidence.id],
      };
    }),
  },
  "kafka/RackMissing": {
    level: "watch",
    consequences: [],
    find: defineClusterRule((snapshot) => {
      const { layout } = snapshot;
      const without = (layout?.brokers ?? []).filter(({ rack }) => rack === null);
      if (layout === null || without.length === 0 || without.length === layout.brokers.length) return null;
      const members = formatTruncatedList(without.map(({ id }) => getServerName(snapshot, id)));
      return { facts: { members }, evidence: [layout.from.layout.evidence.id] };
    }),
  },
  "kafka/VersionsDiffer": {
    ...serverFindings.VersionsDiffer,
    find: createDisagreementRule((snapshot) =>
      listServerVersions(snapshot).map(({ member, release, evidence }) => ({ member, says: release, evidence })),
    ),
  },
  "kafka/UpgradeNotFinalized": {
    level: "watch",
    consequences: [],
    find: defineClusterRule((snapshot) => {
      const reported = listServerVersions(snapshot);
      const [first] = reported;
      // Report an unfinalized upgrade only if every server reported its version. A server whose version is unknown may
      // still run the old release.
      if (first === undefined || reported.length < snapshot.servers.length) return null;
      const { release, finalized } = first;
      if (finalized === null || finalized === release) return null;
      if (reported.some((one) => one.release !== release || one.finalized !== finalized)) return null;
      return { facts: { release, finalized }, evidence: reported.map(({ evidence }) => evidence) };
    }),
  },
  "kafka/RunsWithZooKeeper": {
    level: "watch",
    consequences: [],
    find: defineClusterRule((snapshot) => {
      const { servers, gone, zooKeeperOutage } = snapshot;
      // Without a running broker there is no controller to confirm.
      if (!usesZooKeeper(snapshot) || servers.every(({ nodeId }) => gone.has(nodeId))) return null;
      if (zooKeeperOutage !== null || isControllerConfirmedByZooKeeper(snapshot)) return null;
      return { facts: {}, evidence: servers.map(({ served }) => served.evidence.id) };
    }),
  },
} satisfies FindingGroup<"kafka", KafkaSnapshot>;

function defineClusterRule(
  detect: (snapshot: KafkaSnapshot) => Pick<DetectedProblem, "facts" | "evidence"> | null,
): Rule {
  return (snapshot) => {
    const seen = detect(snapshot);
    return seen === null ? [] : [{ subject: { kind: "cluster" }, ...seen }];
  };
}

function listServerVersions({ servers }: KafkaSnapshot) {
  return servers.flatMap(({ member, versions }) =>
    versions.kind === "value" ? [{ member, ...versions.value, evidence: versions.evidence.id }] : [],
  );
}
