import type { EvidenceId } from "../../../contract/model/figure";
import { unknownAmong } from "../shared/member-process";
import type { Voting } from "../shared/voting";
import { controllersOf, nameOf, usuallyBehindMs, type KafkaSnapshot } from "./snapshot";

/**
 * Lists the controllers that could be the leader although no leader was observed: those that could not be queried, and
 * those that others follow but that are not in the inventory.
 */
export function mayLead(snapshot: KafkaSnapshot): readonly string[] {
  const controllers = controllersOf(snapshot);
  const answering = controllers.filter(
    ({ standing }) => standing.kind === "controller" || standing.kind === "combined",
  );
  const unasked = answering.filter(
    ({ quorum }) => quorum.kind === "value" || quorum.reason.code !== "kafka/not-leading",
  );
  const followed = answering.flatMap(({ served, ownView }) => [
    ...(served.kind === "value" && served.value.leader !== null ? [served.value.leader] : []),
    ...(ownView.kind === "value" ? [ownView.value.leader] : []),
  ]);
  const strangers = followed.filter((id) => id >= 0 && !snapshot.servers.some(({ nodeId }) => nodeId === id));
  return [
    ...new Set([...[...unknownAmong(controllers), ...unasked].map(({ member }) => member), ...strangers.map(String)]),
  ];
}

/** A voter that lags longer than this does not count as in sync. */
const closeMs = 10_000;

/** Adapts the KRaft controller quorum to the shared rules and conditions for majority-based clusters. */
export const kafkaVoting: Voting<KafkaSnapshot> = {
  voters: (now) => now.quorum?.voters.length ?? 0,
  quorum: ({ quorum }) => (quorum === null ? null : Math.floor(quorum.voters.length / 2) + 1),
  inSync: (now) =>
    (now.quorum?.voters ?? [])
      .filter(({ id, behindMs }) => behindMs !== null && behindMs <= closeMs && !now.gone.has(id))
      .map(({ id }) => ({
        member: nameOf(now, id),
        node: now.servers.find(({ nodeId }) => nodeId === id)?.node ?? String(id),
      })),
  leaders: (now) =>
    now.quorum === null
      ? []
      : now.servers.filter(({ nodeId }) => nodeId === now.quorum?.leader).map(({ member, node }) => ({ member, node })),
  mayMiss: (now) => unknownAmong(controllersOf(now)).length > 0,
};

/**
 * Returns true if the node has caught up with the leader's metadata. A node that has just started passes only after it
 * has joined the quorum.
 */
export function keepsUp({ quorum }: KafkaSnapshot, nodeId: number): boolean {
  return (quorum?.read.get(nodeId) ?? Infinity) <= usuallyBehindMs;
}

/**
 * Lists the evidence IDs of each controller's quorum response, plus the responses forwarded by brokers if no controller
 * described the quorum.
 */
export function quorumEvidence(snapshot: KafkaSnapshot): EvidenceId[] {
  const own = controllersOf(snapshot).map(({ quorum }) => quorum);
  const fetched = own.some(({ kind }) => kind === "value")
    ? []
    : snapshot.servers.map(({ quorumByBroker }) => quorumByBroker).filter(({ kind }) => kind === "value");
  return [...fetched, ...own].map(({ evidence }) => evidence.id);
}
