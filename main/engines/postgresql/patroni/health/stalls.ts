import { findReplicaSilence } from "../silent-replica";
import { createMemberRule, type PatroniHealthRule } from "./rule";

/**
 * Detects a broken replication link while both servers respond. Patroni lists such a replica as streaming, and keeps it
 * synchronous, until `wal_sender_timeout`. `StandbySilent` needs an SQL login.
 */
export const stalledReplicationRules: readonly PatroniHealthRule[] = [
  createMemberRule("patroni/CommitsWaiting", ({ server, hungCommitCount: waiting }) =>
    waiting === 0 ? null : { facts: { waiting }, of: server.kind === "value" ? "server" : "postmaster" },
  ),
  createMemberRule("patroni/StandbySilent", (member, snapshot) => {
    const silence = findReplicaSilence(snapshot, member);
    return silence === null ? null : { facts: { ...silence }, of: "server" };
  }),
];
