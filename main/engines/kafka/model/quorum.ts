import type { EvidenceId } from "../../../../contract/model/metric";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import type { QuorumAdapter } from "../../shared/quorum/voting";
import { listControllers, getServerName, normalMetadataLagMs, type KafkaSnapshot } from "../snapshot";

/**
 * Lists the controllers that might be active, for use when no active controller was found. These are the controllers
 * that could not be queried, plus any unmonitored controller that another controller names as the leader.
 */
export function listPossibleActiveControllers(snapshot: KafkaSnapshot): readonly string[] {
  const controllers = listControllers(snapshot);
  const responding = controllers.filter(
    ({ memberState }) => memberState.kind === "controller" || memberState.kind === "combined",
  );
  const inconclusive = responding.filter(
    ({ quorum }) => quorum.kind === "value" || quorum.reason.code !== "kafka/not-leading",
  );
  const followed = responding.flatMap(({ served, ownView }) => [
    ...(served.kind === "value" && served.value.leader !== null ? [served.value.leader] : []),
    ...(ownView.kind === "value" ? [ownView.value.leader] : []),
  ]);
  const unmonitoredIds = followed.filter((id) => id >= 0 && !snapshot.servers.some(({ nodeId }) => nodeId === id));
  return [
    ...new Set([
      ...[...listMembersInUnknownState(controllers), ...inconclusive].map(({ member }) => member),
      ...unmonitoredIds.map(String),
    ]),
  ];
}

/** A voter that lags longer than this does not count as in sync. */
const maxVoterLagMs = 10_000;

/** Adapts the KRaft controller quorum to the shared rules and conditions for majority-based clusters. */
export const kafkaQuorumAdapter: QuorumAdapter<KafkaSnapshot> = {
  voters: (now) => now.quorum?.voters.length ?? 0,
  quorum: ({ quorum }) => (quorum === null ? null : Math.floor(quorum.voters.length / 2) + 1),
  inSync: (now) =>
    (now.quorum?.voters ?? [])
      .filter(({ id, behindMs }) => behindMs !== null && behindMs <= maxVoterLagMs && !now.gone.has(id))
      .map(({ id }) => ({
        member: getServerName(now, id),
        node: now.servers.find(({ nodeId }) => nodeId === id)?.node ?? String(id),
      })),
  leaders: (now) =>
    now.quorum === null
      ? []
      : now.servers.filter(({ nodeId }) => nodeId === now.quorum?.leader).map(({ member, node }) => ({ member, node })),
  mayMiss: (now) => listMembersInUnknownState(listControllers(now)).length > 0,
};

/**
 * Returns true if the node has caught up with the leader's metadata. A node that has just started passes only after it
 * has joined the quorum.
 */
export function isMetadataCaughtUp({ quorum }: KafkaSnapshot, nodeId: number): boolean {
  return (quorum?.read.get(nodeId) ?? Infinity) <= normalMetadataLagMs;
}

/**
 * Returns the IDs of the recorded Kafka responses that the UI shows as evidence for the controller quorum's state. The
 * controllers' own responses are always included. Responses relayed by brokers are added only if no controller
 * described the quorum.
 */
export function listQuorumResponseIds(snapshot: KafkaSnapshot): EvidenceId[] {
  const own = listControllers(snapshot).map(({ quorum }) => quorum);
  const fetched = own.some(({ kind }) => kind === "value")
    ? []
    : snapshot.servers.map(({ quorumByBroker }) => quorumByBroker).filter(({ kind }) => kind === "value");
  return [...fetched, ...own].map(({ evidence }) => evidence.id);
}
