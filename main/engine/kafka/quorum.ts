import type { EvidenceId } from "../../../contract/model/figure";
import { unknownAmong } from "../shared/member-process";
import type { Voting } from "../shared/voting";
import { controllersOf, nameOf, usuallyBehindMs, type KafkaSnapshot } from "./snapshot";

/**
 * Controllers that may lead though none is seen to, by name: those that were not asked with success, and those that others follow and that are
 * not in the inventory.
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

/** A voter that lacks something for longer than this does not count. */
const closeMs = 10_000;

/** How the controllers decide, for the rules and conditions of any cluster that does so by a majority. */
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

/** It has all that the leader has, as it is of one that was just started only when it has joined the others. */
export function keepsUp({ quorum }: KafkaSnapshot, nodeId: number): boolean {
  return (quorum?.read.get(nodeId) ?? Infinity) <= usuallyBehindMs;
}

/** What each controller answered, and what brokers fetched where none of them told of the quorum. */
export function quorumEvidence(snapshot: KafkaSnapshot): EvidenceId[] {
  const own = controllersOf(snapshot).map(({ quorum }) => quorum);
  const fetched = own.some(({ kind }) => kind === "value")
    ? []
    : snapshot.servers.map(({ quorumByBroker }) => quorumByBroker).filter(({ kind }) => kind === "value");
  return [...fetched, ...own].map(({ evidence }) => evidence.id);
}
