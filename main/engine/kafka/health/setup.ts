import type { FindingCode } from "../../../../contract/model/health";
import type { Detection, HealthRule } from "../../engine";
import { whereAnswersDiffer } from "../../shared/member-rule";
import { markUnmonitoredRule } from "../../shared/unmonitored";
import { quorumEvidence } from "../quorum";
import { nameOf, unwatchedIn, usesZooKeeper, type KafkaSnapshot, isControllerConfirmed } from "../snapshot";
import { firstOf } from "../told";

type Rule = HealthRule<KafkaSnapshot>;

/** Health rules for configuration problems that may cause trouble later. */
export const setupRules: readonly Rule[] = [
  markUnmonitoredRule(
    ofCluster("kafka/ServersUnwatched", (snapshot) => {
      const unwatched = unwatchedIn(snapshot);
      if (unwatched.length === 0) return null;
      const told = snapshot.layout === null ? [] : [snapshot.layout.from.layout.evidence.id];
      return { facts: { members: firstOf(unwatched) }, evidence: [...told, ...quorumEvidence(snapshot)] };
    }),
  ),
  ofCluster("kafka/UncleanElectionAllowed", ({ layout }) => {
    const configs = layout?.from.configs;
    if (configs?.kind !== "value" || configs.value.unclean.length === 0) return null;
    const { unclean } = configs.value;
    return { facts: { count: unclean.length, topics: firstOf(unclean.toSorted()) }, evidence: [configs.evidence.id] };
  }),
  ofCluster("kafka/RackMissing", (snapshot) => {
    const { layout } = snapshot;
    const without = (layout?.brokers ?? []).filter(({ rack }) => rack === null);
    if (layout === null || without.length === 0 || without.length === layout.brokers.length) return null;
    const members = firstOf(without.map(({ id }) => nameOf(snapshot, id)));
    return { facts: { members }, evidence: [layout.from.layout.evidence.id] };
  }),
  whereAnswersDiffer("kafka/VersionsDiffer", "watch", (snapshot) =>
    versionsIn(snapshot).map(({ member, release, evidence }) => ({ member, says: release, evidence })),
  ),
  ofCluster("kafka/UpgradeNotFinalized", (snapshot) => {
    const told = versionsIn(snapshot);
    const [first] = told;
    // Require a version from every server, because a server that reports none may not be upgraded yet.
    if (first === undefined || told.length < snapshot.servers.length) return null;
    const { release, finalized } = first;
    if (finalized === null || finalized === release) return null;
    if (told.some((one) => one.release !== release || one.finalized !== finalized)) return null;
    return { facts: { release, finalized }, evidence: told.map(({ evidence }) => evidence) };
  }),
  ofCluster("kafka/RunsWithZooKeeper", (snapshot) =>
    usesZooKeeper(snapshot) && snapshot.zooKeeperOutage === null && !isControllerConfirmed(snapshot)
      ? { facts: {}, evidence: snapshot.servers.map(({ served }) => served.evidence.id) }
      : null,
  ),
];

function ofCluster(
  code: FindingCode,
  see: (snapshot: KafkaSnapshot) => Pick<Detection, "facts" | "evidence"> | null,
): Rule {
  return {
    code,
    level: "watch",
    find: (snapshot) => {
      const seen = see(snapshot);
      return seen === null ? [] : [{ subject: { kind: "cluster" }, ...seen }];
    },
  };
}

function versionsIn({ servers }: KafkaSnapshot) {
  return servers.flatMap(({ member, versions }) =>
    versions.kind === "value" ? [{ member, ...versions.value, evidence: versions.evidence.id }] : [],
  );
}
