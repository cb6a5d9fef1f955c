import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { detectOutdatedPeerAddresses } from "../../shared/advertised-addresses/outdated-views";
import { detectDuplicateAddresses } from "../../shared/health/duplicate-addresses";
import { isLocalOnlyAddress } from "../../shared/network/loopback";
import { controllerChecks } from "./diagnostics";
import { formatTruncatedList, summarizePartitionCountAndNames } from "../model/name-lists";
import { formatPartitionName, type Partition } from "../reading/parsers";
import { getServerName, type KafkaServer, type KafkaSnapshot } from "../snapshot";

const cluster = { kind: "cluster" } as const;

/** Health rules that check the addresses and IDs under which clients and other brokers look for a broker. */
export const brokerAddressFindings = {
  "kafka/AdvertisesLoopback": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused now"], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
    find: (snapshot) => {
      const brokers = snapshot.servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
      const found = brokers.flatMap((broker) => detectLocalAddress(snapshot, broker) ?? []);
      // A cluster on a single host may be meant for local clients only.
      if (new Set(snapshot.servers.map(({ node }) => node)).size === 1)
        return found.map((one) => ({ ...one, level: "watch" }));
      return found.length < brokers.length ? found : found.map((one) => ({ ...one, level: "critical" }));
    },
  },
  // KRaft controllers accept such registrations. In ZooKeeper mode the second broker refuses to start.
  "kafka/BrokersShareAddress": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    explains: ["kafka/PartitionsLackReplicas", "kafka/PartitionsReadOnly"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const { layout } = snapshot;
      if (layout === null) return [];
      const evidence = layout.from.layout.evidence.id;
      const advertised = layout.brokers
        .filter(({ host, port }) => port !== null && !isLocalOnlyAddress(host))
        .map(({ id, host, port }) => ({ member: getServerName(snapshot, id), address: `${host}:${port}`, evidence }));
      return detectDuplicateAddresses(advertised, formatTruncatedList);
    },
  },
  "kafka/MetadataOutdated": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: controllerChecks,
    find: ({ layout, servers, zooKeeperOutage }) => {
      if (layout === null || zooKeeperOutage !== null) return [];
      const { from } = layout;
      return servers.flatMap((server): readonly DetectedProblem[] => {
        const { member, memberState } = server;
        const isInService = memberState.kind === "broker" || memberState.kind === "combined";
        const differing = isInService ? listLastingLeaderDifferences(server, from) : [];
        if (differing.length === 0) return [];
        const facts = { member, other: from.member, ...summarizePartitionCountAndNames(differing) };
        const evidence = [server.layout.evidence.id, from.layout.evidence.id];
        return [{ subject: { kind: "member", member }, facts, evidence }];
      });
    },
  },
  "kafka/PeerAddressOutdated": {
    level: "watch",
    consequences: [],
    checks: [],
    find: ({ servers, zooKeeperOutage }) =>
      detectOutdatedPeerAddresses(
        (zooKeeperOutage === null ? servers : [])
          .filter(({ memberState: { kind } }) => kind === "broker" || kind === "combined")
          .map(({ member, nodeId, layout, previous }) => ({
            member,
            id: String(nodeId),
            now: layout,
            before: previous?.layout,
          })),
        ({ brokers }) =>
          new Map(brokers.map(({ id, host, port }) => [String(id), port === null ? host : `${host}:${port}`])),
      ),
  },
  "kafka/ReplicasOnUnknownBroker": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["kafka/PartitionsLackReplicas", "kafka/BrokerEmpty"],
    checks: "states-its-cause",
    find: ({ layout, servers, held }) => {
      if (layout === null) return [];
      const isMonitored = (id: number): boolean => servers.some(({ nodeId }) => nodeId === id);
      // Until the cluster is discovered again, a broker with a new ID appears as fenced, next to an unmonitored broker.
      const hasNewId = ({ memberState, node, memberConfig }: KafkaServer): boolean =>
        memberState.kind === "fenced" &&
        layout.brokers.some(({ id, host }) => !isMonitored(id) && [node, memberConfig.settings.host].includes(host));
      const known = new Set([
        ...layout.brokers.map(({ id }) => id),
        ...servers.filter((one) => !hasNewId(one)).map(({ nodeId }) => nodeId),
      ]);
      const unknown = [...held.keys()].filter((id) => !known.has(id)).toSorted((one, other) => one - other);
      const params = { ids: formatTruncatedList(unknown.map(String)) };
      return unknown.length === 0
        ? []
        : [{ subject: cluster, facts: params, evidence: [layout.from.layout.evidence.id] }];
    },
  },
} satisfies FindingGroup<"kafka", KafkaSnapshot>;

function detectLocalAddress(
  { layout }: KafkaSnapshot,
  { member, nodeId, misadvertised }: KafkaServer,
): DetectedProblem | null {
  const subject = { kind: "member", member } as const;
  if (misadvertised.kind === "value" && misadvertised.value.listeners.length > 0) {
    const address = misadvertised.value.listeners.join(", ");
    return { subject, facts: { member, address }, evidence: [misadvertised.evidence.id] };
  }
  const address = layout?.brokers.find(({ id }) => id === nodeId)?.host ?? "";
  // If every broker advertises a local address, Evenkeel has simply connected to a listener meant for local use.
  if (layout === null || !isLocalOnlyAddress(address) || layout.brokers.every(({ host }) => isLocalOnlyAddress(host)))
    return null;
  return { subject, facts: { member, address }, evidence: [layout.from.layout.evidence.id] };
}

/** A new leader reaches all brokers within this time. */
const maxPropagationMs = 3_000;

/** Lists the partitions for which a broker has named another leader than `reference` in two consecutive polls. */
function listLastingLeaderDifferences(server: KafkaServer, reference: KafkaServer): readonly Partition[] {
  const before = server.previous?.layout;
  if (before === undefined || server.layout.evidence.takenAt - before.evidence.takenAt < maxPropagationMs) return [];
  const differing = listLeaderDifferences(server.layout, reference.layout);
  if (differing.length === 0) return [];
  const describe = (one: Partition): string => `${formatPartitionName(one)} ${one.leader}`;
  const earlier = new Set(listLeaderDifferences(before, reference.previous?.layout).map(describe));
  return differing.filter((one) => earlier.has(describe(one)));
}

/** Lists the partitions of `reference` that `own` lacks or shows with another leader. */
function listLeaderDifferences(
  own: KafkaServer["layout"],
  reference: KafkaServer["layout"] | undefined,
): readonly Partition[] {
  if (own.kind !== "value" || reference?.kind !== "value" || own.value === reference.value) return [];
  const [known, expected] = [own.value.partitions, reference.value.partitions];
  // Brokers normally agree and share their partition objects, which spares a large cluster the map below.
  if (expected.every((one, at) => one === known[at])) return [];
  const leaders = new Map(known.map((one) => [formatPartitionName(one), one.leader]));
  return expected.filter((one) => leaders.get(formatPartitionName(one)) !== one.leader);
}
